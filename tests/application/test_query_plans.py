"""Lookups of one person, household or entry do not scan tables that grow with the district.

SQLite has no statistics here, so it plans for these empty tables as it does for full ones.
"""

import re
from types import SimpleNamespace

import pytest
from sqlalchemy import event

from micro_projects.assisted_service import queries as assisted_service_queries
from micro_projects.community.files import queries as file_queries
from micro_projects.community.messaging import jobs as messaging_jobs
from micro_projects.community.messaging import notice_slip_queries
from micro_projects.community.messaging import queries as messaging_queries
from micro_projects.community.people import merge_actions, office_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.data_retention import queries as data_retention_queries
from micro_projects.deliberation.council.recusals import interest_queries
from micro_projects.deliberation.viewpoints.arguments import queries as argument_queries
from micro_projects.disclosure import task_queries as disclosure_task_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices import correction_history, page_queries
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.open_data import queries as open_data_queries
from micro_projects.execution.contractors import conflict_queries
from micro_projects.execution.money.bank.differences import queries as difference_queries
from micro_projects.execution.money.bank.orders import double_payment_queries
from micro_projects.execution.money.bank.orders.double_payment_rules import Attempts
from micro_projects.execution.money.bank.statements import (
    explain_queries,
    ledger_queries,
    returned_payment_queries,
)
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.indicators import queries as indicator_queries
from micro_projects.neighbourhood.mediation import jobs as mediation_jobs
from micro_projects.neighbourhood.service_requests import data_erasure
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.verification.evidence import queries as evidence_queries
from micro_projects.voting import channel_steps
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.results import notice_queries
from micro_projects.voting.rounds import casting_queries, households
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.context import now

FULL_SCAN = re.compile(
    r"SCAN (journal|letter|roll_entry|log_entry|proposal|notice|posting|voting_code|dispatch|argument_mark|bank_\w+"
    r"|service_rating|contract|termination|payment_\w+|quotation|firm_mark|bidder_tie|legal_question)\b"
    r"|\(log_id[=<]\?\)|ix_journal_(helped_)?at|ix_objection_state|dispatch USING AUTOMATIC"
)
WORKER = Actor(1, "", (Holding("worker", 3, "QH/FT/FT-LH/"),), ())
LOOKUPS = {
    "letters to send on": lambda: list(messaging_jobs.list_due_notifications(now())),
    "staff to forget": lambda: db.session.scalars(
        data_retention_queries.select_forgotten_staff(now().date())
    ).all(),
    "whether an account was closed": lambda: data_retention_queries.was_closed(1),
    "which announcements are over": lambda: messaging_queries.find_expired_announcements(["1-began"], now()),
    "whether somebody has acted": lambda: merge_actions.has_acted(1),
    "who set a payer's password": lambda: office_queries.load_barred_signers(now(), 1),
    "who typed somebody's password": lambda: office_queries.password_typed_by_other(1),
    "what became of a draft": lambda: proposal_page_queries.submitted_from("draft", 1),
    "a household's voters": lambda: code_queries.voters(1, household="3栋201"),
    "an entry's corrections": lambda: correction_history.chain(SimpleNamespace(log_id=1, index=1)),
    "entries of a kind": lambda: page_queries.entries(1, None, 30, "redaction"),
    "the last redaction": evidence_queries.last_redaction,
    "whether a cycle has a bundle": lambda: evidence_queries._has_cycle_entries(
        SimpleNamespace(cycle_id=1), SimpleNamespace(log_id=1, size=9)
    ),
    "a bundle's data, with sessions of other years": lambda: open_data_queries.of_cycle(
        1,
        also=[
            evidence_queries.match_related_sessions(
                SimpleNamespace(cycle_id=1), SimpleNamespace(log=SimpleNamespace(id=1), size=9)
            )
        ],
    ),
    "who of some seconds it": lambda: seconding_queries.seconding(1, [1, 2]),
    "a proposal's authors": lambda: proposal_page_queries.authors(1),
    "a community's notices": lambda: page_queries.listed("QH/FT/FT-LH/", now(), None, 30),
    "what a worker must hang": lambda: disclosure_task_queries.list_board_tasks(WORKER, now()),
    "what the bank has not shown": lambda: ledger_queries.movements("QH/FT/FT-LH/"),
    "which refund may have come back": lambda: returned_payment_queries.refunds_out("QH/FT/FT-LH/", Money(1)),
    "what a payment that came back went out with": lambda: returned_payment_queries.went_out_with(
        SimpleNamespace(returned_id=1, booked_on=now().date())
    ),
    "which order may have come back whole": lambda: returned_payment_queries._find_returned_orders(
        "QH/FT/FT-LH/", SimpleNamespace(amount=Money(1), booked_on=now().date())
    ),
    "whose return was undone": lambda: returned_payment_queries.in_doubt([1]),
    "which orders held a payment or a refund": lambda: double_payment_queries._load_attempts(
        {1: "P1"}, {1: "R1"}
    ),
    "which lines may be theirs": lambda: double_payment_queries._load_related_lines(
        "QH/FT/FT-LH/", [Attempts("P1", 1, Money(1), now().date(), {}, None)]
    ),
    "what the bank may book as one sum": lambda: ledger_queries.lump_sum_orders(1, []),
    "what is withheld of a result": lambda: notice_queries.load_result_notice(
        SimpleNamespace(id=1, state="adopted")
    ),
    "a round's codes": lambda: code_queries.count_codes(1),
    "who of a few waits for a slip": lambda: notice_slip_queries.waiting(SimpleNamespace(id=1), [1, 2]),
    "who of a few waits for a code": lambda: activation_queries.residents(3, now(), None, among=[1, 2]),
    "slips that were printed": lambda: notice_slip_queries.batches(1, now()),
    "messages that did not arrive": lambda: messaging_queries.given_up(now(), 30),
    "arguments for who is not signed in": lambda: argument_queries.ranked([1]),
    "how communities did": lambda: indicator_queries.of_year(2026),
    "whether an invoice was used": lambda: payment_queries.invoice_use("91440300DEM000003A", "1"),
    "how a firm's invoices are kept": lambda: payment_queries.numbered_like("91440300DEM000003A", "1"),
    "which firms somebody is tied to": lambda: conflict_queries.find_tied_contractor_ids(1, now()),
    "what the bank's statements cover": lambda: difference_queries.coverage("QH/FT/FT-LH/"),
    "what finance said once": lambda: explain_queries.list_saved_rules(1),
    "whether a letter comes too late": lambda: objection_queries.moved_on(1, None),
    "strangers to forget": lambda: list(data_erasure.forgotten(now())),
    "legal questions to forget": lambda: [list(job.due(now())) for job in mediation_jobs.JOBS],
    "what members declared, but for what is withheld": lambda: interest_queries.register(3, now().date()),
    "a community's feed": lambda: open_data_queries.place_state("QH/FT/FT-LH/"),
}


def plan_of(work):
    statements = []
    event.listen(db.engine, "before_cursor_execute", lambda *event_args: statements.append(event_args[2:4]))
    work()
    ask = db.session.connection().exec_driver_sql
    selects = [executed for executed in statements if executed[0].startswith(("SELECT", "WITH"))]
    plan = [
        row[3]
        for statement, parameters in selects
        for row in ask(f"EXPLAIN QUERY PLAN {statement}", parameters)
    ]
    assert plan
    return plan


@pytest.mark.parametrize("what", LOOKUPS)
def test_lookup_uses_index_instead_of_scanning_large_table(inside, what):
    assert [step for step in plan_of(LOOKUPS[what]) if FULL_SCAN.search(step)] == []


def test_unfinished_notices_query_searches_only_own_cycle(inside):
    """Every tick runs this for every cycle, and notices without a period are never released, so they accumulate."""
    assert [step for step in plan_of(lambda: log_queries.unfinished(1)) if "released_at" in step] == []


def test_file_access_check_does_not_scan_moderation_reviews(inside):
    def ask():
        with pytest.raises(Refused):
            file_queries.openable("none", None)

    plan = plan_of(ask)
    assert [step for step in plan if step.startswith("SCAN")] == []
    assert [step for step in plan if "words_review" in step and "said_id=?" not in step] == []


def test_assisted_service_code_lookup_does_not_scan_subjects(inside):
    assert [
        step
        for step in plan_of(lambda: assisted_service_queries.find_subject_by_code("FT-LH-2026-001"))
        if "SCAN" in step
    ] == []


def test_moved_residents_query_uses_audit_trail_subject_index(inside):
    plan = plan_of(lambda: households._moved_since_freezing(1))
    assert [step for step in plan if "journal" in step and "subject_id=?" not in step] == []


def steps(plan):
    yield plan
    for inner in plan.get("Plans", ()):
        yield from steps(inner)


@pytest.mark.postgres
def test_postgresql_finds_household_members_by_index(inside):
    """This query runs for each paper ballot handed in."""
    statements = []
    event.listen(db.engine, "before_cursor_execute", lambda *event_args: statements.append(event_args[2:4]))
    households.people_of(1, [1])
    (statement, parameters), ask = statements[-1], db.session.connection().exec_driver_sql
    for method in ("seqscan", "hashjoin", "mergejoin"):  # forces the plan used for a large roll
        ask(f"SET LOCAL enable_{method} = off")
    [explanation] = ask(f"EXPLAIN (FORMAT JSON) {statement}", parameters).scalar_one()
    of_roll = [step for step in steps(explanation["Plan"]) if step.get("Relation Name") == "roll_entry"]
    assert of_roll
    assert [step["Node Type"] for step in of_roll if not {"Index Cond", "Recheck Cond"} & step.keys()] == []


VOTERS, NEW = 1000, 99


def insert_round_after_analyze(earlier):
    """Insert rounds with 50% turnout; PostgreSQL has statistics for all but the last."""
    ask = db.session.connection().exec_driver_sql
    ask("SET LOCAL session_replication_role = replica")  # skips foreign key checks
    for number in (*range(1, earlier + 1), NEW):
        if number == NEW:
            ask("ANALYZE round_voter, roll_mark")
        ask("INSERT INTO round_voter SELECT %s, generate_series(1, %s)", (number, VOTERS))
        ask("INSERT INTO roll_mark SELECT %s, generate_series(1, %s, 2), 'web', ''", (number, VOTERS))
    return ask


@pytest.mark.postgres
def test_postgresql_estimates_new_rounds_size_from_earlier_rounds(inside):
    ask = insert_round_after_analyze(3)
    [explanation] = ask(
        "EXPLAIN (FORMAT JSON) SELECT * FROM round_voter WHERE round_id = %s", (NEW,)
    ).scalar_one()
    assert VOTERS / 2 < explanation["Plan"]["Plan Rows"] < VOTERS * 2


WHO_VOTED = {
    "a voter's own page": lambda: casting_queries.get_voter_status(NEW, 1),
    "who is reminded": lambda: round_queries.need_not_vote(NEW, range(1, 301)),
    "whether letters wait": lambda: db.session.execute(*channel_steps._select_channels([1])),
    "who may have a letter": lambda: code_actions._count_eligible(NEW, [*range(1, 301)]),
}


@pytest.mark.postgres
@pytest.mark.parametrize("what", WHO_VOTED)
def test_postgresql_finds_voter_mark_by_index_with_stale_statistics(inside, what):
    ask, statements = insert_round_after_analyze(1), []
    event.listen(db.engine, "before_cursor_execute", lambda *event_args: statements.append(event_args[2:4]))
    WHO_VOTED[what]()
    statement, parameters = statements[-1]
    [explanation] = ask(f"EXPLAIN (FORMAT JSON) {statement}", parameters).scalar_one()
    of_marks = [step for step in steps(explanation["Plan"]) if step.get("Relation Name") == "roll_mark"]
    assert [step for step in steps(explanation["Plan"]) if step.get("Join Type") == "Anti"] == []
    assert of_marks
    assert all("entry_id" in step.get("Index Cond", "") for step in of_marks)
