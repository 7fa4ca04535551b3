"""Proposal pages over HTTP: forms, refusals and query counts."""

from __future__ import annotations

import fcntl
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
import sqlalchemy as sa
from flask import Flask

from builders.proposals import TEXT, Story
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from support.client import Client
from support.founded import PASSWORD
from support.statements import PROPOSAL, record_statements

pytestmark = [pytest.mark.founded, pytest.mark.fast]
LIST = "/c/FT-LH/2026/proposals"


def sign_in(client: Client, login: str) -> None:
    client.get("/")
    answer = client.post("/sign-in", data={"login": login, "password": PASSWORD})
    assert answer.status_code == 303, answer.get_data(as_text=True)


def sign_out(client: Client) -> None:
    assert client.post("/sign-out").status_code == 303


def proposal_fields(**more: str) -> dict[str, str]:
    return {
        "title": TEXT.title,
        "problem": TEXT.problem,
        "wish": TEXT.wish,
        "location": TEXT.location,
        "beneficiaries": TEXT.beneficiaries,
        "kind": "goods",
        "estimate": "18,000",
        **more,
    }


def test_proposal_is_submitted_seconded_screened_and_appealed_through_pages(
    story: Story, client: Client
) -> None:
    assert "暂无提案" in client.get(LIST).text
    assert client.get(f"{LIST}/new").status_code == 302
    sign_in(client, "resident01")
    assert client.get(f"{LIST}/new").status_code == 200
    short = client.post(f"{LIST}/new", data=proposal_fields(problem="", go_on="1"))
    assert short.status_code == 422
    assert TEXT.wish.split("，")[0] in short.text
    going = client.post(f"{LIST}/new", data=proposal_fields(go_on="1"))
    assert going.status_code == 303
    assert going.location.endswith("/submit")
    looked = client.get(going.location)
    assert "未发现相似提案" in looked.text
    code = going.location.split("/")[2]
    assert client.get(f"/proposals/{code}/edit").status_code == 200
    sent = client.post(going.location)
    assert sent.status_code == 303
    assert sent.location == "/proposals/FT-LH-2026-001/receipt"
    assert "已收到" in client.get(sent.location).text
    for old in (
        client.post(going.location),
        client.get(going.location),
        client.get(f"/proposals/{code}/edit"),
    ):
        assert old.location == sent.location  # the back button, or a second tab
    page = client.get("/proposals/FT-LH-2026-001")
    assert TEXT.title in page.text
    assert "/second" not in page.text
    assert client.post("/proposals/FT-LH-2026-001/second").status_code == 409
    sign_out(client)
    sign_in(client, "resident02")
    assert client.get(f"/proposals/{code}").status_code == 404
    sign_out(client)
    for n in range(10, 15):
        sign_in(client, f"resident{n}")
        assert "附议" in client.get("/proposals/FT-LH-2026-001").text
        assert client.post("/proposals/FT-LH-2026-001/second").status_code == 303
        assert client.post("/proposals/FT-LH-2026-001/second").status_code == 409
        sign_out(client)
    assert queries.by_code("FT-LH-2026-001").state == "seconded"
    sign_in(client, "worker1")
    assert client.get("/proposals/FT-LH-2026-001/screening").status_code == 200
    done = client.post("/proposals/FT-LH-2026-001/screening/prepare", data={"ground": "", "note": "齐备"})
    assert done.status_code == 303
    assert client.post("/proposals/FT-LH-2026-001/screening", data={"passed": "yes"}).status_code == 403
    sign_out(client)
    sign_in(client, "officer")
    bad = client.post("/proposals/FT-LH-2026-001/screening", data={"passed": "no", "reason": "理由文字"})
    assert bad.status_code == 422
    assert "理由文字" in bad.text
    good = client.post(
        "/proposals/FT-LH-2026-001/screening", data={"passed": "no", "ground": "illegal", "reason": "理由"}
    )
    assert good.status_code == 303
    sign_out(client)
    assert_can_appeal_once(client)


def assert_can_appeal_once(client: Client) -> None:
    sign_in(client, "resident01")
    assert "申诉" in client.get("/proposals/FT-LH-2026-001").text
    form = client.get("/proposals/FT-LH-2026-001/appeal")
    assert form.status_code == 200
    assert client.post("/proposals/FT-LH-2026-001/appeal", data={"text": "请再议"}).status_code == 303
    for page in (form, client.get("/letters")):
        assert "由街道代为决定" in page.text
    assert client.post("/proposals/FT-LH-2026-001/appeal", data={"text": "请再议"}).status_code == 409


def test_passing_screening_with_rejection_ground_is_refused(story: Story, client: Client) -> None:
    code, both = story.seconded().code, {"passed": "yes", "ground": "illegal", "reason": "理由"}
    sign_in(client, "officer")
    assert "请将结果改为“不通过”" in client.post(f"/proposals/{code}/screening", data=both).text


def test_worker_can_propose_and_second_on_behalf_of_residents(story: Story, client: Client) -> None:
    sign_in(client, "worker1")
    assert "委托填写的居民" in client.get(f"{LIST}/new").text
    nobody = client.post(f"{LIST}/new", data=proposal_fields(save="1", resident="未找到此人"))
    assert nobody.status_code == 422
    created = client.post(f"{LIST}/new", data=proposal_fields(go_on="1", resident="DEMO00000000"))
    assert created.status_code == 303
    client.post(created.location)
    proposal = queries.by_code("FT-LH-2026-001")
    assert proposal.author_id == story.as_("resident01").id
    assert proposal.entered_by == story.as_("worker1").id
    seconded = client.post("/proposals/FT-LH-2026-001/second-for", data={"resident": "DEMO00000001"})
    assert seconded.status_code == 303
    twice = client.post("/proposals/FT-LH-2026-001/second-for", data={"resident": "DEMO00000001"})
    assert twice.status_code == 409
    assert "DEMO00000001" in twice.text


def test_draft_page_says_workers_can_read_it(story: Story, client: Client) -> None:
    code = story.draft().code
    sign_in(client, "worker1")
    assert "仅提案人和社区工作者可见" in client.get(f"/proposals/{code}").text


def test_draft_is_inaccessible_to_visitors_and_other_residents(story: Story, client: Client) -> None:
    code = story.draft().code
    assert client.get(f"/proposals/{code}").status_code == 404
    sign_in(client, "resident02")
    assert client.get(f"/proposals/{code}").status_code == 404
    assert client.get(f"/proposals/{code}/edit").status_code == 403
    assert client.post(f"/proposals/{code}/submit").status_code == 403
    sign_out(client)
    sign_in(client, "resident01")
    assert client.get(f"/proposals/{code}").status_code == 200
    assert client.get(f"/proposals/{code}/withdraw").status_code == 200
    assert client.post(f"/proposals/{code}/withdraw").status_code == 303


def test_draft_that_is_submitted_while_a_request_waits_leads_it_to_the_receipt(
    story: Story, client: Client
) -> None:
    sign_in(client, "resident01")
    url = client.post(f"{LIST}/new", data=proposal_fields(go_on="1")).location
    client.get(url)
    other = story.app.test_client()
    sign_in(other, "resident01")
    submitted = []

    def lock_after_the_other(*arguments):
        patch.undo()
        with ThreadPoolExecutor() as pool:
            assert pool.submit(other.post, url).result().status_code == 303
        submitted.append(url)
        return fcntl.flock(*arguments)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(fcntl, "flock", lock_after_the_other)
        assert client.post(url).location == "/proposals/FT-LH-2026-001/receipt"
    assert submitted == [url]


def test_proposal_list_filters_searches_and_paginates(story: Story, client: Client) -> None:
    insert_proposals(story, 45)
    first = client.get(LIST)
    assert first.text.count("/proposals/FT-LH-2026-0") == 30
    assert f"{LIST}?after=30" in first.text.replace("&amp;", "&")
    assert client.get(f"{LIST}?after=30").text.count("/proposals/FT-LH-2026-0") == 15
    assert "没有符合条件的提案" in client.get(f"{LIST}?part=voting").text
    assert client.get(f"{LIST}?q=第7件").text.count("/proposals/FT-LH-2026-007") == 1
    assert client.get(f"{LIST}?kind=works&after=x").status_code == 200


def insert_proposals(story: Story, count: int) -> None:
    """Rows straight into the tables, as no act does, to have very many."""
    now, cycle = story.now, story.cycle
    author = story.as_("resident01").id
    first = (db.session.scalar(sa.text("SELECT max(id) FROM subject")) or 0) + 1
    have = db.session.scalar(sa.text("SELECT count(*) FROM proposal")) or 0
    subjects, rows, texts = [], [], []
    for n in range(count):
        number, key = have + n + 1, first + n
        subjects.append(
            {
                "id": key,
                "kind": "proposal",
                "code": f"FT-LH-2026-{number:03d}",
                "place_id": cycle.place_id,
                "path": cycle.path,
                "cycle_id": cycle.id,
            }
        )
        shown = {"title": f"第{number}件提案", "kind": "goods", "estimate": TEXT.estimate}
        rows.append(
            {
                "id": key,
                "author_id": author,
                "version": 1,
                "number": number,
                "seconds": 0,
                "submitted_at": now,
                "organisation": "",
                "state": "draft",
                "state_since": now,
                **shown,
            }
        )
        texts.append(
            {
                "proposal_id": key,
                "number": 1,
                "problem": "问题",
                "wish": "办法",
                "location": "这里",
                "beneficiaries": "居民",
                "text_hash": b"0" * 32,
                "made_by": author,
                "made_at": now,
                **shown,
            }
        )
    tables = Proposal.metadata.tables
    for name, values in (("subject", subjects), ("proposal", rows), ("proposal_version", texts)):
        db.session.execute(sa.insert(tables[name]), values)
    db.session.execute(sa.text("UPDATE proposal SET state = 'submitted' WHERE state = 'draft'"))
    db.session.commit()


def test_query_count_is_independent_of_number_of_proposals(story: Story, client: Client) -> None:
    addresses = (
        LIST,
        f"{LIST}?part=seconding&q=提案",
        "/proposals/FT-LH-2026-007",
        "/proposals/FT-LH-2026-007/discussion",
    )
    insert_proposals(story, 50)
    before = [_count_queries(client, address) for address in addresses]
    assert max(before) <= 8
    insert_proposals(story, 4_950)
    assert [_count_queries(client, address) for address in addresses] == before
    sign_in(client, "resident02")
    assert max(_count_queries(client, address) for address in addresses) <= 12


def _count_queries(client: Client, address: str) -> int:
    with record_statements() as statements:
        assert client.get(address).status_code == 200
    return len(statements)


def test_seconding_is_refused_from_exact_deadline(story: Story, client: Client) -> None:
    proposal = story.submitted()
    story.clock.move_to(queries.seconding_until(story.cycle) - timedelta(seconds=1))
    sign_in(client, "resident10")
    assert client.post(f"/proposals/{proposal.code}/second").status_code == 303
    story.clock.forward(timedelta(seconds=1))
    sign_out(client)
    sign_in(client, "resident11")
    late = client.post(f"/proposals/{proposal.code}/second")
    assert late.status_code == 409
    assert "24:00" in late.text


@pytest.mark.integration
def test_selected_proposal_page_stays_within_query_budget(story: Story, client: Client) -> None:
    address = f"/proposals/{story.selected().code}"
    client.get(address)
    assert _count_queries(client, address) <= PROPOSAL + 1  # whether its win is still provisional


def test_proposal_form_shows_cost_cap_per_kind(
    inside: Flask, clock: ManualClock, founded: Founded, client: Client
) -> None:
    caps = {"service": 200_000_00, "goods": 80_000_00, "works": 400_000_00}
    Story(inside, clock, founded).begin(Ruleset(caps=caps))
    sign_in(client, "resident01")
    assert "货物类不超过¥80,000" in client.get(f"{LIST}/new").text
