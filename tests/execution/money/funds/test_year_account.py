"""The year's account covers every batch, lists what is open, and can replace an incomplete older one."""

from dataclasses import replace
from io import BytesIO

import pytest
from execution.money.funds.test_closing import load_latest_facts
from execution.money.funds.test_shared_budget import verify
from pypdf import PdfReader

from builders.batches import open_batch
from builders.corrections import CorrectionForms
from builders.money_checks import assert_records_are_sound, list_steps, take_step
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.funds import actions, queries, rules
from micro_projects.execution.money.funds.statement import closing_actions, closing_queries
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.closing_models import Closing
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state
from support.walk.walk import walk_after_correction

pytestmark = [pytest.mark.founded, pytest.mark.integration]
RULESET = replace(Ruleset(), pool=244_754_29, caps=dict.fromkeys(Ruleset().caps, 90_000_00), carry_over=2_000)
YEAR, CODE = "/c/FT-LH/2026", "FT-LH-2026"
NOTE = build_message("批次")


def read(works, path):
    return Visits(works.app, works.clock).sees("", path).replace(" ", "")


def add_batch(works, fen):
    """Open a batch that draws money from the first and uses none."""
    subject = open_batch(works).cycle.subject
    with begin_write() as now:
        actions.reserve(CLOCK_ACTOR, subject, Money(fen), now)
        actions.post(CLOCK_ACTOR, "release", subject, [("reserved", "pool", Money(fen))], NOTE, now)


def end_batches(works):
    for _ in range(3):
        works.pass_days(25)


def close_as_release_1_1(works):
    """Close each ledger with its own statement, and no account of the year."""
    with begin_write() as now:
        for batch in cycle_queries.list_batches(works.cycle.place_id, 2026):
            left = {kind: queries.balance(batch.id, kind) for kind in rules.SHARED}
            carried = rules.take(RULESET.share(2_000, Money.sum(left.values())), left)
            for act, moves in (
                ("carry", [(kind, "carried", carried[kind]) for kind in left]),
                ("return", [(kind, "returned", left[kind] - carried[kind]) for kind in left]),
            ):
                actions.post(CLOCK_ACTOR, act, batch.subject, moves, NOTE, now)
            facts = add_up(closing_queries.flow_totals(batch.id)).told()
            facts |= {"cycle": batch.code, "since": now.isoformat(), "until": now.isoformat()}
            entry = disclose_about(batch, "money.year", NOTE, now, facts)
            db.session.add(
                Closing(
                    cycle_id=batch.id,
                    kind="year",
                    starts_at=now,
                    ends_at=now,
                    log_id=entry.log_id,
                    index=entry.index,
                )
            )
    works.pass_days(1)
    return works


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded).begin(RULESET)
    builder.oversee()
    return builder


@cached_state
def leave_debt(works):
    """Terminate a project whose contractor has an advance of ¥16,500."""
    works.born(Money.yuan(60_000), title="修坡道").registered().procuring()
    works.quoted(contractor1=55_000, contractor2=56_000, contractor3=57_000).awarded()
    with begin_write() as now:
        terms, parts = works.terms(55_000, 16_500), works.parts(((100, 38_500),))
        contract_actions.contract(works.as_("officer"), works.project, terms, parts, now)
    ProjectPages(works.executing().paid("advance", 16_500).terminating()).press("officer", "/terminate")
    return works


@pytest.mark.each_database
def test_account_covers_both_batches_and_lists_the_debt(works, tmp_path):
    add_batch(leave_debt(works), 181_254_33)
    before = read(works, f"{YEAR}/batches")
    assert "第1批“修坡道”尚待申请付款，或有预付款尚待退回或撤回2026年第2批提案征集至" in before
    assert "修坡道：欠款¥16,500.00" in before
    end_batches(works)
    assert "均无待办事项" in read(works, f"{YEAR}/batches")
    Visits(works.app, works.clock).presses("officer", f"{YEAR}/batches", "/close")

    facts = load_latest_facts("money.year_account")
    assert facts["batches"] == [CODE, f"{CODE}B2"]
    assert {row["figure"]: row["fen"] for row in facts["figures"] if row["fen"]} == {
        "total": 244_754_29,
        **dict.fromkeys(("allocated", "paid", "sent"), 16_500_00),
        "carried": 45_650_85,
        "unspent": 182_603_44,
    }
    assert facts["open_items"] == [{"fen": 16_500_00, "figure": "owed", "project": works.code}]
    pdf = PdfReader(BytesIO(works.app.test_client().get(f"{YEAR}/money/statement.pdf").data))
    printed = "".join("".join(page.extract_text().split()) for page in pdf.pages)
    for text in (printed, read(works, f"{YEAR}/money/statement"), read(works, f"{YEAR}/batches")):
        for line in ("结转下年¥45,650.85", "未使用结余¥182,603.44", "已支付¥16,500.00", "欠款¥16,500.00"):
            assert line in text
    assert "2026年第1批资金合计" in read(works, f"{YEAR}/money")
    assert "结转下年¥36,250.86" in read(works, f"{YEAR}B2/money/statement")
    assert "欠款¥16,500.00" in read(works, YEAR)
    assert list_steps(works, "officer", "funds.") == []

    works.pass_days(1)
    ProjectPages(works).press("finance", "/reclaim", amount="500")
    assert "欠款¥16,500.00" in read(works, f"{YEAR}/money/statement")
    assert "欠款¥16,000.00" in read(works, f"{YEAR}/batches")
    assert_records_are_sound(works, tmp_path)
    for scope in ("FT-LH/2026B2", works.code):
        CorrectionForms(works).assert_sound(tmp_path, scope)


@pytest.mark.each_database
def test_older_account_of_one_batch_becomes_a_task_and_two_people_correct_it(works, tmp_path, database_kind):
    add_batch(leave_debt(works), 181_254_33)
    end_batches(works)
    balances = queries.balances(close_as_release_1_1(works).cycle_id)
    assert "由旧版本自动记账，未经财务登记" in read(works, f"{YEAR}/money/statement")
    assert "此前公开的决算遗漏了" in read(works, f"{YEAR}/money/statement")
    take_step(works, "finance", "funds.correct_account", reason="漏了第2批", **{"new-restated": "y"})
    assert list_steps(works, "officer", "correct") == ["correction.confirm"]
    Visits(works.app, works.clock).sends("finance", f"/corrections/{CODE}/1", 403, choice="confirm")
    CorrectionForms(works).confirm("officer", CODE)
    if database_kind == "sqlite":
        walk_after_correction(works.app, CODE, "year_account")

    changes = load_latest_facts("correction")["changes"]
    assert [(row["old_value"], row["new_value"]) for row in changes if "fen" in row] == [
        ("¥9,399.99", "¥45,650.85"),
        ("¥37,599.97", "¥182,603.44"),
        ("¥0.00", "¥16,500.00"),
    ]
    assert "已更正，查看更正记录" in read(works, f"{YEAR}/money/statement")
    assert (queries.balances(works.cycle_id), list_steps(works, "officer", "correct")) == (balances, [])
    Visits(works.app, works.clock).sees("officer", f"/corrections/{CODE}/year_account/1", 409)
    assert_records_are_sound(works, tmp_path)


@pytest.mark.parametrize("has_debt", [True, False])
def test_older_year_with_one_batch_is_a_task_only_if_money_is_owed(works, has_debt):
    close_as_release_1_1(leave_debt(works) if has_debt else works)
    assert list_steps(works, "officer", "funds.") == ["funds.correct_account"] * has_debt


def test_carry_over_is_rounded_once_and_verify_rejects_one_batch_as_the_year(
    inside, clock, founded, tmp_path
):
    works = Works(inside, clock, founded).begin(replace(RULESET, pool=244_754_30))
    add_batch(works, 1_000_03)
    end_batches(works)
    with begin_write() as now:
        closing_actions.close_year_early(works.as_("officer"), works.cycle, now)
    facts = load_latest_facts("money.year_account")
    (carried,) = (row for row in facts["figures"] if row["figure"] == "carried")
    assert carried["fen"] == 244_754_30 // 5
    carried["fen"] = queries.balance(works.cycle_id, "carried").fen
    with begin_write() as now:
        disclose_about(works.cycle, "money.year_account", NOTE, now, facts | {"batches": [CODE]})
    report = verify(works, "FT-LH/2026", tmp_path)
    assert [finding["code"] for finding in report["findings"]] == ["year_other", "sum_other"]
