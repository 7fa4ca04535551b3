"""The consequence of each ground for upholding an objection to notices C1, D1, D2, D3, E1, E3 and E6."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta

import pytest
from sqlalchemy import select

from builders.projects import Works
from builders.proposals import TEXT
from builders.proposals import Story as Proposing
from micro_projects.community.inbox.models import Notification
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.log.writer import current_log
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import corrections, handler_assignment
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.signing import actions as signing_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.project import award_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import STEPPED
from micro_projects.proposals.versions import rerun_actions
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.lookups import may_advance
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ANSWER = "金额应为一万六千元，原公示写错。"
OBJECTOR = "resident25"


def newest(subject: Subject, kind: str) -> Notice:
    found = queries.newest(subject.id, kind)
    assert found is not None
    return found[0]


def uphold(actor: Callable[[str], object], subject: Subject, kind: str, outcome: str) -> Objection:
    """Filed, taken up and upheld by whoever the program found; the notice it was against stays as it was."""
    with begin_write() as now:
        filed = objection_actions.file_objection(
            actor(OBJECTOR), newest(subject, kind), ObjectionInput(subject, "这里不对"), now
        )
    assert filed.office == "officer", "somebody without part is there"
    login = next(n for n in ("officer", "officer2", "district") if actor(n).person_id == filed.handler_id)
    with begin_write() as now:
        objection_decision_actions.acknowledge(actor(login), filed, now)
    with begin_write() as now:
        objection_decision_actions.decide(actor(login), filed, outcome, ANSWER, now)
    assert filed.state == "upheld"
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url == f"/objections/{filed.code}")
    )
    assert filed.person_id in set(notified)
    return filed


def corrected(subject: Subject, kind: str, before: Notice) -> dict:
    """The notice posted again: it points back, says what is right, and its own period runs."""
    again = newest(subject, kind)
    assert again.id != before.id
    entry = queries.entry_of(again)
    assert entry.supersedes == before.log_index
    assert again.ends_at is not None
    facts = page_queries.facts_of(page_queries.parts(entry))
    assert facts is not None
    assert facts["correction"] == ANSWER
    assert ANSWER.encode() in [part.body for part in page_queries.parts(entry).values()]  # withheld alone
    return facts


def assert_gate_refuses(subject: Subject, kind: str, code: str) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        notice_actions.require_gate(subject, kind, now)
    assert caught.value.refusal.code == code


def is_released(notice: Notice, subject: Subject) -> bool:
    db.session.rollback()
    return any(s.released_at for s in queries.subjects(notice.id) if s.subject.id == subject.id)


# -- D1, D2, D3 ------------------------------------------------------------------------------------------


@pytest.fixture
def proposing(inside, clock, founded) -> Proposing:
    return Proposing(inside, clock, founded).begin()


def on_d1(story: Proposing) -> Proposal:
    proposal = story.screened()
    for _ in range(60):
        if queries.newest(proposal.id, "D1"):
            return proposal_queries.by_id(proposal.id)
        story.pass_days(1)
    raise AssertionError("no D1")


def on_d2(story: Proposing) -> Proposal:
    return story.advanced()


def on_d3(story: Proposing) -> Proposal:
    return story.selected(over=False)


@pytest.mark.parametrize(
    ("kind", "begin", "state"),
    [("D1", on_d1, "screened_in"), ("D2", on_d2, "advanced"), ("D3", on_d3, "selected")],
)
def test_upheld_factual_objection_reposts_corrected_proposal_notice(proposing, kind, begin, state):
    proposal = begin(proposing)
    before = newest(proposal.ref, kind)
    text = proposal_queries.version(proposal.id, proposal.version).text_hash
    uphold(proposing.as_, proposal.ref, kind, "fact")
    corrected(proposal.ref, kind, before)
    again = proposal_queries.by_id(proposal.id)
    assert again.state == state
    assert proposal_queries.version(again.id, again.version).text_hash == text  # never text or cost
    assert_gate_refuses(proposal.ref, kind, "notice_running")
    proposing.pass_days(16)
    assert is_released(newest(proposal.ref, kind), proposal.ref)
    assert not is_released(before, proposal.ref)


OTHER = "日期也写错，应为六月。"
OFFICERS = ("officer", "officer2", "district")


@pytest.mark.parametrize("second", [ANSWER + "\n", OTHER])
def test_two_upheld_factual_objections_do_not_duplicate_correction(proposing, second):
    """The same answer again corrects nothing new; another one corrects the correction, and says what."""
    proposal = on_d1(proposing)
    before = newest(proposal.ref, "D1")
    filed = []
    for who in ("resident25", "resident26"):
        with begin_write() as now:
            details = ObjectionInput(proposal.ref, "这里不对")
            filed.append(objection_actions.file_objection(proposing.as_(who), before, details, now))
    codes = [objection.code for objection in filed]
    for code, answer in zip(codes, (ANSWER, second), strict=True):
        decide_by_whoever_may(proposing, code, answer)
    again = [n for n in queries.of_subject(proposal.id) if n.kind == "D1" and n.id > before.id]
    entries = [queries.entry_of(n) for n in again]
    correction_texts = [(page_queries.facts_of(page_queries.parts(e)) or {})["correction"] for e in entries]
    assert correction_texts == ([ANSWER] if second.strip() == ANSWER else [ANSWER, OTHER])
    assert [e.supersedes for e in entries] == [before.log_index, again[0].log_index][: len(entries)]


def object_twice_before_a_new_log(actor: Callable[[str], object], subject: Subject, kind: str) -> list[str]:
    with begin_write() as now:
        notice, details = newest(subject, kind), ObjectionInput(subject, "这里不对")
        codes = [
            objection_actions.file_objection(actor(who), notice, details, now).code
            for who in ("resident25", "resident26")
        ]
        signing_actions.succeed(CLOCK_ACTOR, current_log(), "lost_key", None, "example.org", now)
    return codes


@pytest.mark.each_database
def test_correction_in_successor_log_is_not_duplicated(proposing):
    proposal = on_d1(proposing)
    for code in object_twice_before_a_new_log(proposing.as_, proposal.ref, "D1"):
        decide_by_whoever_may(proposing, code, ANSWER)
    assert newest(proposal.ref, "D1").number == 2


def test_objection_to_first_notice_voids_award_corrected_in_successor_log(works):
    codes = object_twice_before_a_new_log(works.as_, on_e1(works), "E1")
    for code, outcome in zip(codes, ("fact", "substance"), strict=True):
        decide(works, objection_queries.find(code).objection, outcome)
    assert award_queries.award(works.project.id) is None


@pytest.mark.each_database
def test_award_corrections_resolve_to_latest_across_successor_log(works):
    """So an objection to that one still bears on the award."""
    subject = on_e1(works)
    with begin_write() as now:
        first, details = newest(subject, "E1"), ObjectionInput(subject, "这里不对")
        filed = [
            objection_actions.file_objection(works.as_(f"resident{n}"), first, details, now) for n in (25, 26)
        ]
    decide(works, filed[0], "fact")
    second = newest(subject, "E1")
    with begin_write() as now:
        signing_actions.succeed(CLOCK_ACTOR, current_log(), "lost_key", None, "example.org", now)
    works.clock.forward(timedelta(minutes=1))
    decide(works, filed[1], "fact", OTHER)
    third = newest(subject, "E1")
    assert third.number == 3
    assert [corrections.corrected_by(notice, subject.id) for notice in (first, second, third)] == [
        third,
        third,
        None,
    ]


def decide_by_whoever_may(story: Proposing, code: str, answer: str) -> None:
    """Who upheld one has acted on the thing and decides no other: that one waits for the next office."""
    for _ in range(30):
        objection = objection_queries.find(code).objection
        login = next((n for n in OFFICERS if story.as_(n).person_id == objection.handler_id), None)
        if login and story.as_(login).id not in handler_assignment.barred(objection, [story.as_(login).id]):
            with begin_write() as now:
                objection_decision_actions.acknowledge(story.as_(login), objection, now)
            with begin_write() as now:
                objection_decision_actions.decide(story.as_(login), objection, "fact", answer, now)
            return
        story.pass_days(1)
    raise AssertionError("nobody may decide it")


def test_upheld_d1_procedural_objection_repeats_notice(proposing):
    proposal = on_d1(proposing)
    before = newest(proposal.ref, "D1")
    uphold(proposing.as_, proposal.ref, "D1", "procedure")
    again = newest(proposal.ref, "D1")
    assert queries.entry_of(again).supersedes == before.log_index
    proposing.pass_until(proposal, "deliberating")


def test_upheld_d2_procedural_objection_voids_council_vote(proposing):
    proposal = on_d2(proposing)
    uphold(proposing.as_, proposal.ref, "D2", "procedure")
    assert proposal_queries.by_id(proposal.id).state == "deliberating"
    assert may_advance(proposal_queries.by_id(proposal.id))
    proposing.advance(proposal)
    assert newest(proposal.ref, "D2").number == 2


@pytest.mark.parametrize(("kind", "begin"), [("D1", on_d1), ("D2", on_d2)])
def test_upheld_d1_or_d2_substantive_objection_requires_new_version(proposing, kind, begin):
    proposal = begin(proposing)
    uphold(proposing.as_, proposal.ref, kind, "substance")
    assert proposal_queries.by_id(proposal.id).state == ("screened_in" if kind == "D1" else "deliberating")
    assert proposal_queries.rerun_pending(proposal.id)
    better = replace(TEXT, wish="装两张座椅，靠墙放。", estimate=Money.yuan(9_000))
    with begin_write() as now:
        amendment_actions.amend(proposing.as_("resident01"), proposal_queries.by_id(proposal.id), better, now)
    amended = proposal_queries.by_id(proposal.id)
    assert (amended.version, proposal_queries.rerun_pending(amended.id)) == (2, False)
    if kind == "D1":
        assert newest(proposal.ref, "D1").number == 2
    else:
        assert opinion_queries.blocked(amended) == "no_opinion"  # opinion and vote anew


@pytest.mark.parametrize(("kind", "begin"), [("D1", on_d1), ("D2", on_d2)])
def test_required_new_version_has_deadline(proposing, kind, begin):
    """Invariant 14: nobody writes it: reminded, then over, publicly, with the reason."""
    proposal = begin(proposing)
    uphold(proposing.as_, proposal.ref, kind, "substance")
    due = proposal_queries.rerun_until(proposal_queries.pending_reruns(proposal.id)[0])
    proposing.clock.move_to(due - timedelta(seconds=1))
    tick(proposing.app)
    db.session.rollback()
    assert proposal_queries.by_id(proposal.id).state != "lapsed"
    reminded = db.session.scalars(
        select(Notification.person_id).where(Notification.msgid == rerun_actions.REMIND)
    )
    assert list(reminded) == [proposal.author_id]
    proposing.clock.move_to(due)
    tick(proposing.app)
    tick(proposing.app)
    db.session.rollback()
    assert proposal_queries.by_id(proposal.id).state == "lapsed"
    sentences = db.session.scalars(select(LogEntry.sentence).where(LogEntry.subject_id == proposal.id)).all()
    assert sentences.count(STEPPED["expire"]) == 1
    page = proposing.app.test_client().get(f"/proposals/{proposal.code}").text
    assert "未按期提交新文本，提案已失效" in page
    assert "随本批次" not in page


def test_upheld_substantive_result_objection_defers_project(proposing):
    proposal = on_d3(proposing)
    other = proposal_queries.of_cycle(proposing.cycle.id, ("not_funded",))
    uphold(proposing.as_, proposal.ref, "D3", "substance")
    assert proposal_queries.by_id(proposal.id).state == "deferred"
    proposing.pass_days(30)
    assert proposal_queries.of_cycle(proposing.cycle.id, ("not_funded",)) == other  # nobody moves up
    assert proposal_queries.of_cycle(proposing.cycle.id, ("approved",)) == []


def test_upheld_procedural_result_objection_repeats_round(inside, clock, founded):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    story.to(story.round.opens_at)
    story.cast_many([[story.codes[0]]] * 16)
    story.close()
    story.adopt()
    proposal = db.session.scalars(select(Proposal).where(Proposal.state == "selected")).first()
    assert proposal is not None
    first = story.round.code
    uphold(story.actor, proposal.ref, "D3", "procedure")
    db.session.rollback()
    assert {p.state for p in db.session.scalars(select(Proposal))} == {"on_ballot"}
    assert "上一轮投票作废" in story.app.test_client().get(f"/proposals/{proposal.code}").text
    story.pass_days(3)
    assert story.round.code != first
    assert story.round.opens_at <= clock.now() + timedelta(days=30)


# -- E1, E3, E6 ------------------------------------------------------------------------------------------


@pytest.fixture
def works(inside, clock, founded) -> Works:
    scenario = Works(inside, clock, founded)
    scenario.begin()
    scenario.oversee()
    return scenario


def on_e1(works: Works) -> Subject:
    works.born().registered().procuring().quoted()
    works.pass_days = lambda days: None  # type: ignore[method-assign]  # its notice still runs
    works.awarded()
    del works.pass_days
    return works.project.ref


def on_e3(works: Works) -> Subject:
    works.to_execution().verified(1, 2).accepted()
    return works.project.ref


def on_e6(works: Works) -> Subject:
    works.to_execution()
    with begin_write() as now:
        terms = (Money.yuan(1_700), 0, True, "加一张")
        milestone = project_queries.milestone(works.project.id, 2)
        variation_actions.propose_variation(works.as_("worker1"), works.project, milestone, *terms, now)
    with begin_write() as now:
        variation_actions.variation_decided(works.project, True, works.as_("moderator"), now)
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    return works.project.ref


BEGUN = {"E1": on_e1, "E3": on_e3, "E6": on_e6}


@pytest.mark.parametrize("kind", BEGUN)
def test_upheld_factual_objection_reposts_corrected_project_notice(works, kind):
    subject = BEGUN[kind](works)
    before, state = newest(subject, kind), works.project.state
    original_facts = page_queries.facts_of(page_queries.parts(queries.entry_of(before)))
    uphold(works.as_, subject, kind, "fact")
    facts = corrected(subject, kind, before)
    assert {k: v for k, v in facts.items() if k not in ("correction", "notice", "period")} == {
        k: v for k, v in (original_facts or {}).items() if k not in ("notice", "period")
    }
    assert works.project.state == state
    works.pass_days(16)
    assert is_released(newest(subject, kind), subject)
    assert not is_released(before, subject)


@pytest.mark.parametrize("outcome", ["substance", "procedure"])
def test_upheld_award_objection_reopens_procurement(works, outcome):
    subject = on_e1(works)
    uphold(works.as_, subject, "E1", outcome)
    assert works.project.state == "procuring"
    assert award_queries.award(works.project.id) is None
    works.pass_days(16)
    assert works.project.state == "procuring"  # the old notice opens nothing


def test_upheld_substantive_acceptance_objection_requires_rectification(works):
    subject = on_e3(works)
    uphold(works.as_, subject, "E3", "substance")
    assert works.project.state == "rectifying"
    works.accepted()
    assert newest(subject, "E3").number == 2


def test_upheld_procedural_objection_repeats_acceptance(works):
    subject = on_e3(works)
    uphold(works.as_, subject, "E3", "procedure")
    assert works.project.state == "acceptance"
    works.pass_days(16)
    assert works.project.state == "acceptance"  # the old notice opens nothing


def decide(works: Works, filed: Objection, outcome: str, answer: str = ANSWER) -> None:
    login = next(n for n in ("officer", "officer2", "district") if works.as_(n).person_id == filed.handler_id)
    with begin_write() as now:
        objection_decision_actions.acknowledge(works.as_(login), filed, now)
    with begin_write() as now:
        objection_decision_actions.decide(works.as_(login), filed, outcome, answer, now)


@pytest.mark.parametrize("outcome", ["substance", "procedure"])
def test_upheld_objection_voids_variation_without_changing_ledger(works, outcome):
    subject = on_e6(works)
    owed = funds_queries.balance(works.project.id, "contracted")
    uphold(works.as_, subject, "E6", outcome)
    assert [v.state for v in project_queries.variations(works.project.id)] == ["void"]
    works.pass_days(16)
    assert funds_queries.balance(works.project.id, "contracted") == owed


def test_rejected_objection_releases_subject_after_appeal_period(works):
    subject = on_e3(works)
    with begin_write() as now:
        filed = objection_actions.file_objection(
            works.as_(OBJECTOR), newest(subject, "E3"), ObjectionInput(subject, "不对"), now
        )
    decide(works, filed, "rejected")
    assert works.project.state == "accepted"
    assert_gate_refuses(subject, "E3", "notice_running")
    works.pass_days(16)
    assert works.project.state == "settling"
    kinds = db.session.scalars(select(LogEntry).where(LogEntry.kind == "objection.decided")).all()
    assert len(kinds) == 1
    assert canonical.load({p.name: p.body for p in queries.parts(kinds[0])}["facts"])["outcome"] == "rejected"
    assert datetime.fromisoformat(
        canonical.load({p.name: p.body for p in queries.parts(kinds[0])}["facts"])["due_at"]
    )
