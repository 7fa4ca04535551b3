"""Who may confirm papers, and what confirming does to the project."""

from datetime import date, timedelta

import pytest
from sqlalchemy import select

from builders import papers
from builders.objections import Objecting, latest_notice
from builders.papers import paper
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.encrypted_field_queries import secrets
from micro_projects.community.people.models import RoleHolding
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.execution.papers import actions
from micro_projects.execution.papers.jobs import OUTCOMES_JOB
from micro_projects.execution.papers.models import PaperOutcome
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import list_candidate_jobs
from micro_projects.supervision.oversight.models import Finding
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings
from support.plain_sql import assert_sql_rejected
from support.statements import record_statements

pytestmark = pytest.mark.founded


def refusal(step, *args, **options):
    with pytest.raises(Refused) as refused:
        step(*args, **options)
    return refused.value.refusal.code


def name_of(works, login):
    person_id = works.as_(login).id
    return secrets([person_id], "name")[person_id]


def appoint(works, login):
    with begin_write():
        holder = {"person_id": works.as_(login).id, "place_id": works.project.place_id}
        db.session.add(RoleHolding(**holder, role="committee", from_on=date(2026, 1, 1)))


def notices(works):
    query = select(Notice.code).filter_by(owner_code=works.code).order_by(Notice.id)
    return [code.removeprefix(f"{works.code}-") for code in db.session.scalars(query)]


def test_confirming_makes_no_query_for_each_earlier_paper(approved):
    def count_queries():
        papers.enter(approved, papers.paper(approved, "delivery"))
        with record_statements() as statements:
            papers.confirm(approved)
        return len(statements)

    count_queries()
    few = count_queries()
    papers.record(approved, *(papers.paper(approved, "delivery") for _ in range(10)))
    assert count_queries() <= few


def test_a_future_day_and_a_missing_scan_are_refused(approved):
    future = paper(approved, "delivery", approved.today() + timedelta(days=1))
    assert refusal(papers.enter, approved, future) == "paper_future"
    bare = paper(approved, "delivery")
    bare.scans = []
    assert refusal(papers.enter, approved, bare) == "paper_no_scan"


def test_a_refund_waits_as_a_draft_and_keeps_its_payment_from_being_withdrawn(approved):
    (refund,) = papers.enter(approved, paper(approved, "refund", yuan=500))
    assert refund.entered_at is None
    payment, _refund = papers.record(approved, paper(approved, "payment", yuan=800), refund)
    assert load_standing(approved.project.id).paid == Money.yuan(300)
    assert refusal(papers.withdraw, approved, payment) == "paper_excess"


def test_a_signer_may_confirm_but_nobody_who_typed(approved):
    delivery = paper(approved, "delivery")
    with begin_write() as now:
        actions.save_drafts(approved.as_("finance"), approved.project, [delivery], now)
    papers.enter(approved, delivery)
    assert refusal(papers.confirm, approved, by="worker1") == "paper_not_independent"
    assert refusal(papers.confirm, approved, by="finance") == "paper_not_independent"
    papers.confirm(approved, by="officer")
    assert approved.project.state == "executing"


def test_a_payee_typed_by_name_cannot_confirm(approved):
    papers.enter(
        approved, paper(approved, "payment", yuan=800, party=name_of(approved, "finance") + "五金店")
    )
    assert refusal(papers.confirm, approved, by="finance") == "paper_not_independent"
    papers.confirm(approved, by="officer")


def test_the_payees_household_cannot_confirm(approved):
    appoint(approved, "resident05")
    with begin_write():
        for login in ("resident05", "resident06"):
            people_queries.entry_of(approved.as_(login).id).household = "9栋901"
    papers.enter(approved, paper(approved, "reimbursement", yuan=80, party=name_of(approved, "resident06")))
    assert refusal(papers.confirm, approved, by="resident05") == "paper_not_independent"


def test_the_suppliers_representative_cannot_confirm_even_its_acceptance(approved):
    approved.registered(1)
    appoint(approved, "contractor1")
    papers.record(approved, paper(approved, "contract", yuan=80_000, party=approved.firm(1).name))
    papers.enter(approved, paper(approved, "acceptance"))
    assert refusal(papers.confirm, approved, by="contractor1") == "paper_not_independent"


def test_a_signer_entered_as_an_outsider_is_told_and_can_dispute(approved):
    signer = name_of(approved, "affairs")
    papers.record(
        approved, paper(approved, "payment", date(2026, 4, 9), 26_400, signers=(), outsiders=[signer])
    )
    inbox = Objecting(approved).opens("affairs", "/letters")
    assert "4月9日" in inbox.text
    assert "¥26,400.00" in inbox.text
    assert papers.FIRM in inbox.text
    assert "dispute" in inbox.html


def test_a_withdrawn_acceptance_takes_the_project_back(approved):
    papers.record(approved, paper(approved, "contract", yuan=88_000))
    (acceptance,) = papers.record(approved, paper(approved, "acceptance"))
    assert approved.project.state == "accepted"
    papers.withdraw(approved, acceptance)
    assert (approved.project.state, approved.project.in_use_on) == ("contracted", None)


def test_notices_hold_nothing_and_an_untrue_one_is_replaced(approved):
    comparison, _board, contract, advance, *rest = papers.ramp(approved)
    papers.record(approved, comparison)
    papers.record(approved, contract)
    approved.pass_days(35)
    assert notices(approved) == ["E1", "E2", "E2.2"]
    papers.record(approved, *rest)
    papers.record(approved, advance)
    assert notices(approved)[3:] == ["E3", "E4", "E4.2"]
    read = {
        kind: Objecting(approved).sees("", f"/notices/{approved.code}-{kind}") for kind in notices(approved)
    }
    assert "最近一次录入单据" in read["E2"]
    assert "¥91,180.00" in read["E4.2"]
    assert [kind for kind, text in read.items() if "依据已失效" in text] == ["E4"]


def test_progress_notice_is_void_once_a_payment_that_it_counted_is_withdrawn(approved):
    papers.record(approved, paper(approved, "contract", yuan=88_000))
    (payment,) = papers.record(approved, paper(approved, "payment", yuan=3_000))
    approved.pass_days(35)
    path = f"/notices/{approved.code}-E2"
    assert "依据已失效" not in Objecting(approved).sees("", path)
    papers.withdraw(approved, payment)
    assert "依据已失效" in Objecting(approved).sees("", path)


def test_an_upheld_objection_opens_a_finding(approved):
    papers.record(approved, paper(approved, "acceptance"))
    visits = Objecting(approved)
    url = visits.objects("resident02", latest_notice(approved.project, "E3"), approved.code)
    visits.decides(visits.takes_up(url))
    finding = db.session.scalars(select(Finding)).one()
    assert (finding.about_code, finding.state, approved.project.state) == (
        approved.code,
        "raised",
        "accepted",
    )
    assert "经查属实" in visits.sees("", f"/findings/{finding.code}")
    assert "列为发现事项" in visits.sees("resident02", url)


def test_retention_is_released_after_the_evaluation(approved):
    papers.record(approved, *papers.ramp(approved))
    approved.pass_days(30)
    approved.evaluating()
    papers.record(approved, paper(approved, "release", yuan=2_820))
    assert approved.project.state == "evaluating"
    assert load_standing(approved.project.id).paid == Money.yuan(94_000)


def test_a_refund_follows_a_termination_on_screen(works):
    works.to_execution().paid("advance", 4_000).terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    papers.record(works, paper(works, "refund", yuan=4_000))
    assert (works.project.state, load_standing(works.project.id).paid) == ("terminated", Money(0))
    assert project_queries.list_open_tasks(works.project.id) == []


def test_a_running_contract_finishes_on_paper(works, pages):
    works.to_execution().paid("advance", 4_000).verified(1)
    works.requested("milestone", 3_000, 1)
    pages.vary(500)
    papers.record(works, paper(works, "payment", yuan=12_000), paper(works, "acceptance"))
    project = works.project
    assert (project.state, load_standing(project.id).paid) == ("accepted", Money.yuan(16_000))
    assert [claim.state for claim in project_queries.payments(project.id)] == ["released", "returned"]
    assert (pages.waits(), project_queries.open_variation(project.id)) == ([], None)
    assert not pages.offers("contractor1", "/payments/new")


def pause(works):
    works.to_execution()
    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "连日暴雨", works.today() + timedelta(9), now
        )


def propose_replacement(works):
    works.to_execution()
    with begin_write() as now:
        replacement_actions.propose_replacement(works.as_("officer"), works.project, "停工", "nobody", now)


RUNNING = {
    "awarded": lambda works: works.born().registered().procuring().quoted().awarded(),
    "paused": pause,
    "being replaced": propose_replacement,
    "being accepted": lambda works: works.to_execution().verified(1, 2).asked_to_accept(),
    "accepted": lambda works: works.to_execution().verified(1, 2).asked_to_accept().accepted().pass_days(14),
}


@pytest.mark.parametrize("situation", RUNNING)
def test_any_running_project_can_be_settled_on_paper(works, pages, situation):
    RUNNING[situation](works)
    papers.record(works, paper(works, "payment", yuan=16_000), paper(works, "account", yuan=16_000))
    assert (works.project.state, pages.waits()) == ("settled", [])
    assert pages.offers("officer", "/papers")
    assert "¥16,000" in Objecting(works).sees("", f"/library/{works.code}")
    works.pass_days(0.01)
    assert findings() == []


def test_a_mark_that_another_record_causes_is_logged_within_a_day(approved):
    def list_logged():
        entries = db.session.scalars(select(LogEntry).filter_by(kind="project.paper_marks")).all()
        return len(entries), sorted(db.session.scalars(select(PaperOutcome.code)))

    papers.record(approved, paper(approved, "contract", yuan=88_000))
    count, codes = list_logged()
    assert "tied_supplier" not in codes
    with begin_write() as now:
        member = {"person_id": approved.as_("moderator").id, "place_id": approved.project.place_id}
        db.session.add(
            Interest(
                **member,
                organisation=papers.FIRM,
                since_on=date(2026, 1, 1),
                at=now,
                kind="supplier",
                text="参股",
            )
        )
    approved.pass_days(1)
    approved.pass_days(1)
    assert list_logged() == (count + 1, sorted([*codes, "tied_supplier"]))
    assert OUTCOMES_JOB not in list_candidate_jobs()  # a finished day costs the later passes nothing


def test_sealed_quotations_are_opened_first(works):
    works.born().registered(1).procuring()
    papers.enter(works, paper(works, "contract", yuan=16_000))
    assert refusal(papers.confirm, works) == "paper_sealed_quotations"
    works.quoted()
    papers.confirm(works)
    assert works.project.state == "contracted"


@pytest.mark.each_database
def test_the_database_keeps_the_two_routes_apart(approved):
    assert_sql_rejected("project_on_screen", "UPDATE project SET state = 'settled'")
    papers.record(approved, paper(approved, "delivery"))
    assert_sql_rejected("project_on_screen", "UPDATE project SET on_paper = FALSE")
    assert_sql_rejected("paper_no_update_once_confirmed", "UPDATE paper SET amount = 1")
