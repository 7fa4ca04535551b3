"""The board, its public version, ``status`` and the `doctor` check ``stuck`` tell the same story."""

import json
import re
from dataclasses import replace
from datetime import timedelta
from types import SimpleNamespace

import pytest
from click.testing import CliRunner
from cycles.test_simplified_rounds import select_small_beside_large
from sqlalchemy import select

from builders import batches, cycles, papers
from builders.page_navigation import Person
from builders.proposals import OTHER, TEXT
from builders.simplified import Batch
from builders.visitors import Visits
from micro_projects.cli.main import register_commands
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.cycles.models import Phase
from micro_projects.execution.project.hook_queries import of_proposal
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.ops.stuck_records import check_stuck_records
from micro_projects.portal import pages
from micro_projects.portal.board import cache
from micro_projects.portal.board.status import list_status
from micro_projects.portal.cycle_diagram import draw_batch
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.drawings import read_cycle
from support.founded import PASSWORD
from support.hook_registration import register_for_test
from support.statements import record_statements
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]
BOARD, BATCH = "/board/FT-LH", "/c/FT-LH/2026"


@pytest.fixture
def batch(app, clock, founded, inside):
    return Batch(app, clock, founded)


@pytest.fixture
def visits(inside, clock):
    return Visits(inside, clock)


def read_rows(visits, login, path=f"{BOARD}?part=records"):
    return dict(re.findall(r'data-row="([^"]+)">(.*?)</li>', visits.opens(login, path).html, re.S))


@pytest.mark.fast
def test_moderators_workers_and_officers_start_from_their_board(app):
    starts = {
        "moderator": BOARD,
        "worker1": BOARD,
        "officer": "/board/FT",
        "district": "/board/QH",
        "finance": "/desk",
    }
    for login, start in starts.items():
        client = app.test_client()
        assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).location == start
        assert client.get(start).status_code == 200


def test_board_is_only_for_the_areas_staff(visits, founded):
    takes_office(founded, "resident02", "worker", "FT-LH-G1")
    for login, path in (("resident01", BOARD), ("worker9", BOARD), ("worker1", "/board/QH")):
        assert visits.browser(login).get(path).status_code == 403
    assert visits.browser("resident02").get("/board").location == "/desk"
    assert visits.browser("officer").get("/board/nowhere").status_code == 404


def test_staff_see_names_the_public_roles_and_only_the_responsible_a_button(batch, visits):
    code, name = batch.begin().seconded().code, batch.as_("officer").name
    batch.draft(OTHER, "resident02")
    own, other = (read_rows(visits, login)[code] for login in ("officer", "moderator"))
    public = read_rows(visits, "", BATCH)[code]
    assert all(TEXT.title in row and "等待初审" in row and "街道专员" in row for row in (own, other, public))
    assert [name in row for row in (own, other, public)] == [True, True, False]
    assert ["去办理" in row for row in (own, other, public)] == [True, False, False]
    assert OTHER.title not in visits.sees("", BATCH) + visits.sees("moderator", BOARD)
    page = visits.opens("officer", BATCH).html
    assert re.findall(r'class="button act"[^>]*>([^<]+)', page) == ["去办理"]
    assert "我要提案" not in page
    assert TEXT.title in visits.sees("officer", f"{BOARD}?part=mine&after=999")
    assert TEXT.title not in visits.sees("moderator", f"{BOARD}?part=mine")


def test_batch_page_shows_a_shared_step_once(batch, visits, monkeypatch):
    codes = (batch.begin().seconded().code, batch.cycle.code)
    record = OpenRecord(
        "session", "S1", "会议", "", batch.cycle.place_id, Link("front.home"), batch.cycle_id, concerns=codes
    )
    step = NextStep("session.hold", record, "共同的一步", roles=frozenset({"moderator"}))
    monkeypatch.setattr(next_step_hookspecs.list_next_steps, "functions", {})
    register_for_test(monkeypatch, next_step_hookspecs.list_next_steps.bind("test", lambda scope: [step]))
    (row,) = read_rows(visits, "worker1", BATCH).values()
    assert row.count("共同的一步") == 1
    assert all(f">{code}<" in row for code in codes)


def test_confidential_record_shows_its_title_only_to_those_who_act(batch, visits, monkeypatch):
    batch.begin()
    record = OpenRecord(
        "case",
        "M1",
        "楼上漏水",
        "办理中",
        batch.cycle.place_id,
        Link("front.home"),
        batch.cycle_id,
        confidential=True,
    )
    worker = batch.as_("worker1")
    step = NextStep("case.reply", record, "答复", roles=frozenset({"party"}), people=frozenset({worker.id}))
    register_for_test(monkeypatch, next_step_hookspecs.list_next_steps.bind("test", lambda scope: [step]))
    assert "楼上漏水" in read_rows(visits, "worker1")["M1"]
    assert "M1" not in read_rows(visits, "moderator")
    assert ["楼上漏水" in visits.sees(login, BOARD) for login in ("worker1", "moderator")] == [True, False]
    with batch.app.test_request_context():
        hidden = str(next(row for row in list_status("", batch.now) if row["code"] == "M1"))
    assert "楼上漏水" not in hidden
    assert worker.name not in hidden
    assert "M1" not in read_rows(visits, "", BATCH)


@pytest.mark.each_database
def test_untouched_batch_is_stalled_on_the_districts_board_and_overview(batch, visits):
    code = batch.begin().seconded().code
    assert "已停滞" not in visits.sees("officer", "/board/FT") + visits.sees("", "/reports/QH/2026")
    visits.days(180)
    page = visits.opens("district", "/board/QH").html
    assert "已停滞180天" in page
    assert f'href="{BOARD}"' in page
    assert "已逾期" in read_rows(visits, "district", "/board/QH?part=records")[code]
    assert TEXT.title in visits.sees("auditor", "/board/QH?part=late")
    assert "已停滞180天" in visits.sees("", "/reports/QH/2026")


def test_step_that_nobody_can_take_is_stuck_everywhere_and_a_task_for_its_remedy(batch, visits, environment):
    code = batch.begin().seconded().code
    assert list(check_stuck_records()) == []
    for login in ("officer", "officer2", "district"):
        end_staff_role(batch.founded, login, login.removesuffix("2"))
    assert [finding.check for finding in check_stuck_records() if code in finding.what] == ["stuck"]
    rows = read_rows(visits, "admin")
    assert "无人可办" in rows[code]
    assert "去解决" in rows[code]
    assert re.search(rf'data-code="{code}"[^>]*data-stuck="true"', visits.opens("admin", "/desk").html)
    db.session.rollback()
    environment = environment | {"MICRO_PROJECTS_CLOCK": batch.now.isoformat()}

    def run_status(*arguments):
        return CliRunner().invoke(register_commands(), ["status", *arguments], env=environment)

    printed = {row["code"]: row for row in json.loads(run_status("FT-LH", "--json").stdout)}
    assert list(printed) == list(rows)
    assert printed[code].keys() >= {"code", "stage", "next_step", "waits_for", "due", "stuck"}
    assert (printed[code]["stage"], printed[code]["stuck"]) == ("等待初审", True)
    assert re.search(rf"^{code}\t.*\tSTUCK\t", run_status().stdout, re.M)
    assert run_status("nowhere").exit_code == 1


def test_doctor_reports_an_open_record_that_states_no_step(batch, monkeypatch):
    code = batch.begin().seconded().code
    monkeypatch.setattr(next_step_hookspecs.list_next_steps, "functions", {})
    assert any(
        f"proposal {code} is seconded but has no next step" in finding.what
        for finding in check_stuck_records()
    )


def test_query_count_does_not_grow_with_the_rows(batch, visits):
    def count_queries(login, path):
        visits.sees(login, path)
        with record_statements() as statements:
            visits.sees(login, path)
        return len(statements)

    batch.begin()
    counts = []
    for authors in ((1, 2), (3, 4, 5, 6)):
        for number in authors:
            batch.seconded(replace(TEXT, title=f"第{number}栋加装扶手"), f"resident0{number}")
        counts.append(
            [
                count_queries(*visit)
                for visit in (("officer", BOARD), ("district", "/board/QH"), ("officer", BATCH))
            ]
        )
    assert counts[0] == counts[1]


def test_a_batch_whose_only_project_is_settled_is_not_under_way(batch, visits):
    small, large = select_small_beside_large(batch)
    with begin_write() as now:
        proposal_actions.withdraw(batch.as_("resident02"), large, now)
    batch.clear_notice(small, "D3")
    batch.approve(small)
    assert "正在审定和实施" in visits.sees("", BATCH)
    works = SimpleNamespace(
        project=of_proposal(small.id), as_=batch.as_, today=lambda: batch.now.astimezone(ZONE).date()
    )
    papers.record(
        works, papers.paper(works, "payment", yuan=1_000), papers.paper(works, "account", yuan=1_000)
    )
    for url in (BATCH, "/c/FT-LH"):
        assert "均已决算或终止" in visits.sees("", url)


def test_batch_page_follows_both_procedures(batch, visits):
    small, large = select_small_beside_large(batch)
    batch.clear_notice(small, "D3")
    batch.approve(small)
    page, rows = visits.sees("", BATCH), read_rows(visits, "", BATCH)
    assert "简易程序的提案已完成决议" in page
    assert "部分已开始" in page
    assert "资金已预留" in rows[small.code]
    assert "待交付表决" in rows[large.code]
    with begin_write() as now:
        proposal_actions.withdraw(batch.as_("resident02"), large, now)
    assert "入选的项目正在审定和实施" in visits.sees("", BATCH)

    with batch.app.test_request_context():
        line = pages.cycle(batch.founded.place(), batch.cycle.slug, None, batch.now)["line"]
        standard_result = SimpleNamespace(notice=SimpleNamespace(kind="D3", simplified=False))
        diagrams = [draw_batch(line), draw_batch(replace(line, shown=[standard_result, *line.shown]))]
    assert ["kind=D3" in diagram.steps[5].url for diagram in diagrams] == [False, True]


def test_pages_between_batches_count_the_pool_and_do_not_restart_the_year(batch, visits):
    batch.begin().close_window()
    code = batches.propose(batch).code
    listing = visits.sees("", f"{BATCH}/proposals")
    assert "项目库中有1件提案" in listing
    assert "暂无提案" not in listing
    assert "在项目库" in read_rows(visits, "moderator")[code]
    batches.open_batch(batch)
    assert read_cycle(visits.opens("", f"{BATCH}B2").html).split() == ["next"] * 7  # it starts tomorrow


def test_proposal_page_offers_a_forum_only_where_forums_are_used(batch, visits):
    url = f"/proposals/{batch.begin().deliberating().code}"
    assert "召集协商会" in visits.sees("moderator", url)
    with begin_write():
        batch.founded.place().unused_features = "forums"
    assert "协商会" not in visits.sees("moderator", url)


def test_public_rows_are_reused_until_something_happens_and_longer_in_a_large_batch(
    batch, visits, monkeypatch
):
    batch.begin()
    visits.sees("", BATCH)
    with record_statements() as statements:
        visits.sees("", BATCH)
    assert len(statements) <= 10
    assert batch.seconded().code in read_rows(visits, "", BATCH)
    monkeypatch.setattr(cache, "LARGE_BATCH", 2)
    code = batch.seconded(OTHER, "resident02").code
    assert code not in read_rows(visits, "", BATCH)
    assert code in read_rows(visits, "officer", BATCH)
    batch.go_to(batch.now + cache.LIFETIME)
    assert code in read_rows(visits, "", BATCH)


def test_batch_waits_for_the_notice_of_its_rules_before_its_cut_off(visits, founded, clock):
    cycles.opened(founded, clock.now())
    clock.move_to(db.session.scalar(select(Phase.starts_at).filter_by(name="proposing")) + timedelta(days=1))
    board = visits.sees("moderator", BOARD)
    assert "待实施细则公示生效" in board
    assert "等待提案征集截止" not in board


def test_like_steps_are_one_row_and_the_board_counts_as_the_task_list_does(batch, visits):
    batch.begin().seconded()
    batch.seconded(OTHER, "resident02")
    for login, board in (("officer", "/board/FT"), ("worker1", BOARD)):
        counted = re.search(r"待我办理\s*<span[^>]*>(\d+)", visits.opens(login, board).html)[1]
        assert len(re.findall('<li class="task[ "]', visits.opens(login, "/desk").html)) == int(counted)
    assert visits.sees("officer", "/desk").count("初审提案") == 1
    for login in ("moderator", "auditor"):
        assert visits.sees(login, f"{BOARD}?part=open").count("办理初审（2项）") == 1
    assert TEXT.title not in visits.sees("auditor", "/board/FT")
    scope = build_area_scope("", batch.now)
    auditor = batch.as_("auditor")
    assert collect_steps(replace(scope, viewer=auditor, reader=auditor)) == collect_steps(scope)


def test_finished_task_offers_the_next_and_stays_visible_while_it_waits_for_a_colleague(batch):
    first = batch.begin().seconded()
    batch.seconded(OTHER, "resident02")
    worker = Person(batch.app, "worker1")
    worker.client.environ_base["HTTP_REFERER"] = batch.app.extensions["settings"].base_url + "/desk"
    assert "待他人办理" not in worker.open("/desk").text
    worker.send(worker.open(f"/proposals/{first.code}/screening"), note="没有发现问题。")
    passed_on = worker.open("/desk").text.partition("待他人办理")[2]
    assert f"办理初审 · {TEXT.title}" in passed_on
    assert batch.as_("officer").name in passed_on
    assert OTHER.title not in passed_on
    result = worker.send(worker.follow("/desk", "准备初审"), note="没有发现问题。")
    assert "下一项待办" in result.html
    worker.open("/desk")
    assert "下一项待办" not in worker.open(result.path).html


def test_grouped_card_leads_to_each_of_its_records_and_shows_no_code(batch, visits):
    batch.begin()
    codes = [
        batch.seconded(replace(TEXT, title=f"第{n}栋加装扶手"), f"resident0{n}").code for n in range(1, 6)
    ]
    for path in ("/desk", f"{BOARD}?part=mine", "/board/FT"):
        html = visits.opens("officer", path).html
        assert all(f'href="/proposals/{code}/screening"' in html for code in codes)
        assert "FT-LH" not in visits.sees("officer", path)
