"""The program, the database and doctor agree on which notice a step waits for; the log says who may go on."""

from __future__ import annotations

import io
from datetime import timedelta
from pathlib import Path

import pytest
import sqlalchemy as sa

from builders.objections import Objecting, latest_notice
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.next_steps.substitutes.actions import name_substitute
from micro_projects.community.next_steps.substitutes.queries import Purpose
from micro_projects.community.people.leave import actions as leave_actions
from micro_projects.db.triggers import TRIGGERS
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.facts.redactable_parts import whole_facts
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.writer import current_log
from micro_projects.disclosure.notices import display
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.signing import actions as signing_actions
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import due_queries, integrity
from micro_projects.proposals.proposal import actions, disclosure_actions, queries
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.screening import decision_actions
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from micro_projects.web.transactions import begin_write
from support import voids
from support.notifications import count_notifications
from support.task_lists import find_task_lines
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded) -> VotingScenario:
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    return story


def post_result_notice(year: VotingScenario) -> tuple[Notice, str, str]:
    """A D3, its winner, and one that is not funded."""
    year.freeze()
    wins, loses, _ = year.codes
    return voids.adopted(year, [[wins]] * 20), wins, loses


def current_notice(code: str, kind: str = "D3") -> Notice:
    return latest_notice(queries.by_code(code), kind)


def log_says_may_proceed(code: str, notice: Notice) -> bool:
    """What the log says when the notice is over."""
    entries = log_queries.entries_of(queries.by_code(code).ref)
    ended = [display.sentence(entry) for entry in entries if entry.kind == "notice.released"]
    [release_text] = [sentence for sentence in ended if f"{notice.code}期满" in sentence]
    return "可以进入下一步" in release_text


def select_in_second_round(year: VotingScenario) -> tuple[Notice, str]:
    """The first round's D3, and what the second round has counted as selected."""
    notice, wins, loses = post_result_notice(year)
    year.to(notice.gate_unconfirmed_at)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(notice, loses)), "procedure")
    count_second_round(year, wins)
    return notice, wins


def count_second_round(year: VotingScenario, wins: str) -> None:
    year.pass_days(1)
    year.to(year.round.opens_at)
    year.cast_many([[wins]] * 20)
    year.close()
    assert (year.round.number, queries.by_code(wins).state) == (2, "selected")


def redact_notice(year: VotingScenario, notice: Notice) -> None:
    with begin_write() as now:
        entry, log = log_queries.entry_of(notice), current_log()
        row = redaction_actions.request(
            year.actor("officer"), entry, log, ["text"], "personal", "个人信息保护法", now
        )
        redaction_actions.confirm(year.actor("district"), row, log, now)


@pytest.mark.each_database
def test_approval_succeeds_after_redacted_notice_is_corrected_in_successor_log(year: VotingScenario) -> None:
    code = "FT-LH-2026-001"
    d2 = current_notice(code, "D2")
    redact_notice(year, d2)
    voids.uphold(year, voids.object_to(year, d2), "fact")
    notice, wins, _ = post_result_notice(year)
    objection = voids.object_to(year, notice, wins)
    redact_notice(year, notice)
    year.to(year.clock.now())
    last = signing_queries.last_signed(signing_queries.head())
    with begin_write() as now:
        signing_actions.succeed(CLOCK_ACTOR, current_log(), "lost_key", last, "example.org", now)
    voids.uphold(year, objection, "fact")
    year.to(current_notice(wins).gate_unconfirmed_at)
    voids.approve(year, wins)
    assert (wins, queries.by_code(wins).state, [*integrity.gates()]) == (code, "approved", [])


@pytest.mark.each_database
def test_correction_for_voided_round_does_not_count_as_next_round_notice(year: VotingScenario) -> None:
    _, wins = select_in_second_round(year)
    with begin_write() as now:  # as the first release posted it
        late = disclosure_actions.supplement(CLOCK_ACTOR, "D3", queries.by_code(wins), now, why="fact")
    year.to(late.gate_unconfirmed_at)
    with pytest.raises(Refused, match="no_notice"):
        voids.approve(year, wins)
    assert (due_queries.approvals(), log_says_may_proceed(wins, late)) == ({}, False)
    year.adopt()
    year.to(current_notice(wins).gate_unconfirmed_at)
    voids.approve(year, wins)
    assert [*integrity.gates()] == []


@pytest.mark.parametrize("outcome", ["fact", "substance"])
def test_objection_to_voided_round_supplement_does_not_affect_next_round(
    year: VotingScenario, outcome: str
) -> None:
    notice, wins, loses = post_result_notice(year)
    with begin_write() as now:
        supplement = disclosure_actions.supplement(CLOCK_ACTOR, "D3", queries.by_code(wins), now, why="fact")
    voids.uphold(year, voids.object_to(year, supplement, wins), "substance")
    voids.uphold(year, voids.object_to(year, notice, loses))
    with begin_write() as now:
        audit_trail.apply_transition(queries.by_code(wins), MACHINE, "advance", by=CLOCK_ACTOR, at=now)
    year.to(year.disclose("D2", [queries.by_code(wins)]).gate_unconfirmed_at)
    count_second_round(year, wins)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(supplement, wins)), outcome)
    assert (queries.by_code(wins).state, current_notice(wins)) == ("selected", supplement)


def force_approval_and_check(year: VotingScenario, code: str) -> list[str]:
    """What doctor finds once it is approved with the guards taken away."""
    with begin_write() as now:
        for name in TRIGGERS:
            db.session.execute(sa.text(f"DROP TRIGGER IF EXISTS {name}"))
        audit_trail.apply_transition(queries.by_code(code), MACHINE, "approve", by=CLOCK_ACTOR, at=now)
    return [finding.what.partition(": ")[2] for finding in integrity.gates()]


EXPECTED_FINDINGS = ["proposal.approve was performed before its D3 notice took effect"]


def test_doctor_reports_approval_based_on_voided_round_notice(year: VotingScenario) -> None:
    assert force_approval_and_check(year, select_in_second_round(year)[1]) == EXPECTED_FINDINGS


def test_doctor_reports_approval_while_correction_notice_is_running(year: VotingScenario) -> None:
    notice, wins, _ = post_result_notice(year)
    year.to(notice.gate_unconfirmed_at)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(notice, wins)), "fact")
    year.pass_days(1)
    assert force_approval_and_check(year, wins) == EXPECTED_FINDINGS


@pytest.mark.each_database
def test_doctor_accepts_district_review_after_correction_was_set_aside(year: VotingScenario) -> None:
    notice, wins, _ = post_result_notice(year)
    year.to(notice.gate_unconfirmed_at)
    with begin_write() as now:
        no = decision_actions.Ruling(False, "街办〔2026〕1号", None, "权属不清", ground="title")
        decision_actions.decide(year.actor("officer"), queries.by_code(wins), no, now)
        decision_actions.record_referral_vote(queries.by_code(wins).id, True, year.actor("moderator"), now)
    visits = Objecting(year)
    objection_urls = [visits.takes_up(visits.letter(notice, "procedure")) for _ in range(2)]
    for at, outcome in zip(objection_urls, ("fact", "procedure"), strict=True):
        visits.decides(at, outcome)
    year.pass_days(1)
    with begin_write() as now:
        yes = decision_actions.Ruling(True, "区办〔2026〕2号", None, "同意")
        decision_actions.decide_finally(year.actor("district"), queries.by_code(wins), yes, now)
    assert [*integrity.gates()] == []


def test_objection_to_round_blocks_approval_and_defers_winners_if_upheld(year: VotingScenario) -> None:
    (notice, wins, _), visits = post_result_notice(year), Objecting(year)
    assert "全部结果" in visits.sees("resident02", f"/notices/{notice.code}/object")
    at = visits.objects("resident02", notice, year.round.code)
    voids.acknowledge_at_deadline(year, objection_queries.find(at.rpartition("/")[2]).objection)
    year.to(notice.gate_unconfirmed_at)
    with pytest.raises(Refused, match="held"):
        voids.approve(year, wins)
    visits.decides(at, "substance")
    assert queries.by_code(wins).state == "deferred"


def test_upheld_objection_with_round_as_subject_defers_winners(year: VotingScenario) -> None:
    notice, wins, loses = post_result_notice(year)
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "round", year.round.id, notice, "substance", year.actor("officer"), now
        )
    assert [queries.by_code(code).state for code in (wins, loses)] == ["deferred", "not_funded"]


@pytest.mark.each_database
def test_result_correction_is_single_notice_containing_objection_answer(
    year: VotingScenario, tmp_path: Path
) -> None:
    notice, wins, _ = post_result_notice(year)
    voids.uphold(year, voids.object_to(year, notice), "fact")
    correction = current_notice(wins)
    facts = whole_facts(
        {part.name: part.body for part in log_queries.parts(log_queries.entry_of(correction))}
    )
    assert (correction.number, facts["correction"], facts["round"]) == (2, "属实。", year.round.code)
    assert "属实。" in Objecting(year).sees("", f"/notices/{correction.code}")
    year.to(correction.gate_unconfirmed_at)
    voids.approve(year, wins)
    year.pass_days(1)
    bundle_path, output = tmp_path / "year.zip", io.StringIO()
    bundle_path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(bundle_path)], output, output) == 3, output.getvalue()


def test_notice_end_does_not_say_withdrawn_or_unfunded_proposal_proceeds(year: VotingScenario) -> None:
    gone = queries.by_code("FT-LH-2026-003")
    with begin_write() as now:
        actions.withdraw(year.actor("resident01"), gone, now)
    year.freeze()
    wins, loses = year.codes
    d2, d3 = current_notice(wins, "D2"), voids.adopted(year, [[wins]] * 20)
    objection = voids.object_to(year, d3)  # only the end of an opposed notice is news
    with begin_write() as now:
        objection_actions.withdraw(year.actor("resident02"), objection, now)
    year.to(d3.gate_unconfirmed_at)
    assert [log_says_may_proceed(code, d2) for code in (wins, gone.code)] == [True, False]
    assert [log_says_may_proceed(code, d3) for code in (wins, loses)] == [True, False]
    assert [(subject.code, subject.only_over) for subject in log_queries.subjects(d3.id)][:2] == [
        (wins, False),
        (loses, True),
    ]
    assert Objecting(year).sees("", f"/notices/{d3.code}").count("不涉及后续步骤") == 1
    inbox_text = Objecting(year).sees("resident01", "/letters")
    assert "“长者饭堂”的决议公开已期满" in inbox_text
    assert "“夜间照明”的决议公开已期满" not in inbox_text
    assert count_notifications("resident01", "的商议公开已期满") == 0


def test_author_is_reminded_of_the_end_of_a_corrected_notice_only(year: VotingScenario) -> None:
    proposal = queries.by_code("FT-LH-2026-001")
    first = current_notice(proposal.code, "D2")
    year.to(first.ends_at - timedelta(days=1))
    with begin_write() as now:
        corrected = disclosure_actions.supplement(year.actor("officer"), "D2", proposal, now, why="procedure")
    year.to(corrected.ends_at - timedelta(days=1))
    assert [count_notifications("resident01", f"{notice.code}将于") for notice in (first, corrected)] == [
        0,
        1,
    ]


@pytest.mark.parametrize("counted", [False, True])
def test_log_says_deferred_proposal_may_proceed_only_before_count(
    year: VotingScenario, counted: bool
) -> None:
    code = "FT-LH-2026-003"
    with begin_write() as now:
        audit_trail.apply_transition(queries.by_code(code), MACHINE, "defer", by=CLOCK_ACTOR, at=now)
    if counted:
        year.freeze()
        voids.adopted(year, [[year.codes[0]]] * 20)
    with begin_write() as now:
        supplement = disclosure_actions.supplement(CLOCK_ACTOR, "D1", queries.by_code(code), now, why="fact")
    year.to(supplement.gate_unconfirmed_at)
    assert log_says_may_proceed(code, supplement) is not counted


@pytest.mark.parametrize("advanced", [False, True])
def test_correction_of_voided_council_vote_does_not_say_proposal_proceeds(
    year: VotingScenario, advanced: bool
) -> None:
    code = "FT-LH-2026-001"
    d2 = current_notice(code, "D2")
    first, second = (voids.object_to(year, d2, code, who) for who in ("resident02", "resident03"))
    voids.uphold(year, first)
    year.pass_days(1)
    if advanced:
        with begin_write() as now:
            audit_trail.apply_transition(queries.by_code(code), MACHINE, "advance", by=CLOCK_ACTOR, at=now)
    voids.uphold(year, second, "fact")
    year.to((correction := current_notice(code, "D2")).gate_unconfirmed_at)
    assert not log_says_may_proceed(code, correction)


@pytest.mark.each_database
def test_approval_is_not_overdue_while_late_paper_objection_is_pending(year: VotingScenario) -> None:
    def count_overdue_entries() -> int:
        return [entry.kind for entry in log_queries.entries_of(queries.by_code(wins).ref)].count(
            "proposal.overdue"
        )

    notice, wins, _ = post_result_notice(year)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(9)
    visits = Objecting(year)
    at = visits.takes_up(visits.letter(notice, wins))
    year.pass_days(10)
    with pytest.raises(Refused, match="held"):
        voids.approve(year, wins)
    assert count_overdue_entries() == 0
    visits.decides(at, "rejected")
    year.to(objection_queries.find(at.rpartition("/")[2]).objection.due_at)
    year.pass_days(9)
    assert count_overdue_entries() == 0
    with pytest.raises(Refused, match="not_yet_overdue"):
        approved_by_district(year, wins)
    year.pass_days(21)
    assert count_overdue_entries() == 1
    approved_by_district(year, wins)


def test_paper_objection_found_after_approval_deadline_does_not_extend_it(year: VotingScenario) -> None:
    notice, wins, _ = post_result_notice(year)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(25)
    visits = Objecting(year)
    at = visits.takes_up(visits.letter(notice, wins))
    visits.decides(at, "rejected")
    year.to(objection_queries.find(at.rpartition("/")[2]).objection.due_at)
    approved_by_district(year, wins)
    assert queries.by_code(wins).state == "approved"


def approved_by_district(year: VotingScenario, code: str) -> None:
    with begin_write() as now:
        ruling = decision_actions.Ruling(True, "区办〔2026〕1号", None, "同意")
        decision_actions.decide(year.actor("district"), queries.by_code(code), ruling, now)


def test_substitute_approver_does_not_review_their_own_refusal(year: VotingScenario) -> None:
    notice, code, _ = post_result_notice(year)
    year.to(notice.gate_unconfirmed_at)
    place, admin, proposal = year.founded.place(), year.actor("admin"), queries.by_code(code)
    with begin_write() as now:
        until_on = now.date() + timedelta(days=7)
        for login in ("officer", "officer2"):
            leave_actions.record_leave(admin, place, year.actor(login).id, until_on, now)
        name_substitute(
            admin, place, Purpose(code, "proposal.decide"), year.actor("district").id, until_on, now
        )
        refusal = decision_actions.Ruling(False, "街办〔2026〕1号", None, "权属不清", ground="title")
        decision_actions.decide(year.actor("district"), proposal, refusal, now)
        decision_actions.record_referral_vote(proposal.id, True, year.actor("moderator"), now)
    with pytest.raises(Refused, match="own_decision"), begin_write() as now:
        decision_actions.decide_finally(year.actor("district"), proposal, refusal, now)
    assert [line["stuck"] for line in find_task_lines(admin, now, "proposal.reconsider")] == [True]
