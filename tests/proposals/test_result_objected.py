"""Objections to the notice of a result, and the end of the year."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import literal, select, text

from builders import conditions
from builders.objections import Objecting, latest_notice
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.tables import proposal_rows
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import due_queries, hooks, notice_queries
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.screening import decision_actions
from micro_projects.voting.freezing.queries import roll_until
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.i18n.messages import format_message
from micro_projects.web.transactions import begin_write
from support import integrity_checks, voids
from support.client import read_refusal
from support.lookups import find_result_notice
from support.voting import CONDITIONS, VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded) -> VotingScenario:
    return VotingScenario(inside, clock, founded)


def vote_and_post_result(year: VotingScenario, *votes: int) -> Notice:
    """The notice of a round's result."""
    year.to(year.round.opens_at)
    year.cast_many([[code] for code, count in zip(year.codes, votes, strict=False) for _ in range(count)])
    year.close()
    year.adopt()
    notice = find_result_notice(year.round.id)
    assert notice is not None
    return notice


def freeze_round(year: VotingScenario, **pack: int) -> Objecting:
    year.open_cycle(**pack)
    year.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    year.freeze()
    return Objecting(year)


def acknowledge_near_deadline(year: VotingScenario, visits: Objecting, at: str) -> None:
    year.to(objection_queries.find(at.rpartition("/")[2]).objection.due_at - timedelta(hours=1))
    visits.takes_up(at)


@pytest.mark.each_database
def test_cycle_does_not_end_while_objection_is_open(year: VotingScenario) -> None:
    visits = freeze_round(year, min_score_floor=10)
    notice = vote_and_post_result(year, 9, 5, 4)
    at = visits.objects("resident02", notice, year.codes[0])
    acknowledge_near_deadline(year, visits, at)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(1)
    assert year.cycle.state == "open"
    visits.decides(at, "procedure")
    year.pass_days(35)
    assert year.round.number == 2


def test_upheld_procedure_objection_to_one_winner_voids_round(year: VotingScenario) -> None:
    freeze_round(year)
    notice = vote_and_post_result(year, 7, 7, 6)
    round_id, winner = year.round.id, queries.by_code(year.codes[0])
    assert winner.state == "selected"
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", winner.id, notice, "procedure", year.actor("officer2"), now
        )
    assert round_queries.by_id(round_id).state == "void"


def test_approval_is_refused_when_text_differs_from_ballot(year: VotingScenario) -> None:
    freeze_round(year)
    year.to(vote_and_post_result(year, 7, 7, 6).gate_unconfirmed_at)
    changed, same = year.codes[:2]
    with begin_write():
        db.session.execute(text("DROP TRIGGER round_project_fixed"))
        db.session.execute(
            text("UPDATE round_project SET text_hash = X'00' WHERE code = :code"), {"code": changed}
        )
    with pytest.raises(Refused, match="text_changed"):
        voids.approve(year, changed)
    voids.approve(year, same)


def test_paper_objection_is_refused_after_cycle_ends(year: VotingScenario) -> None:
    visits = freeze_round(year, min_score_floor=10)
    notice = vote_and_post_result(year, 9, 5, 4)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(1)
    assert year.cycle.state == "ended"
    assert read_refusal(visits.letter(notice, year.codes[0], 409)) == "moved_on"


def test_cycle_ends_when_all_winners_are_deferred(year: VotingScenario) -> None:
    visits = freeze_round(year)
    notice = vote_and_post_result(year, 7, 7, 6)
    visits.decides(visits.takes_up(visits.objects("resident02", notice, "procedure")))
    codes = year.codes
    assert {queries.by_code(code).state for code in codes} <= {"deferred", "lapsed"}
    year.pass_days(30)
    assert not hooks.unfinished(year.cycle.id)
    assert not db.session.scalar(select(due_queries.cycle_waits(literal(year.cycle.id))))
    assert year.cycle.state == "ended"
    assert all(queries.waits_to_be_carried(queries.by_code(code)) for code in codes)


@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure"])
def test_objection_to_voided_round_does_not_affect_next_round(year: VotingScenario, outcome: str) -> None:
    visits = freeze_round(year)
    notice, winner = vote_and_post_result(year, 20), year.codes[0]
    first, second = (visits.objects(who, notice, winner) for who in ("resident02", "resident03"))
    visits.decides(visits.takes_up(first), "procedure")
    assert "如有提案恢复为待投票状态，则重新组织一轮投票。" in visits.sees("", first)
    year.to(objection_queries.find(second.rpartition("/")[2]).objection.due_at)
    acknowledge_near_deadline(year, visits, second)
    year.cast_many([[winner]] * 20)
    year.close()
    year.adopt()
    in_force = latest_notice(queries.by_code(winner), "D3")
    visits.decides(second, outcome)
    assert (queries.by_code(winner).state, year.round.number, year.round.state) == ("selected", 2, "adopted")
    assert latest_notice(queries.by_code(winner), "D3") == in_force
    assert "此前已作废" in visits.sees("", second)


def test_cycle_stays_open_when_round_with_deferred_winners_is_voided(year: VotingScenario) -> None:
    freeze_round(year)
    codes, notice = year.codes, vote_and_post_result(year, 7, 7, 7)
    one, other = voids.object_to(year, notice), voids.object_to(year, notice, "", "resident03")
    voids.uphold(year, one, "substance")
    voids.uphold(year, other, "procedure")
    for proposal in map(queries.by_code, codes):
        with begin_write() as now:
            conditions.give_opinions(year.actor("officer"), proposal, proposal.estimate, now)
    year.pass_days(3)
    due = cycle_hookspecs.list_due_motions("proposal.advance", year.founded.community, year.clock.now())
    assert (sorted(one.code for one in due), year.cycle.state) == (sorted(codes), "open")


def test_unamended_text_with_upheld_objection_is_not_approved_despite_winning(year: VotingScenario) -> None:
    year.open_cycle()
    stays, goes = year.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    visits, d2 = Objecting(year), latest_notice(stays, "D2")
    with begin_write() as now:
        residents = (year.actor(f"resident{n:02d}") for n in range(1, 30))
        actions.withdraw(next(one for one in residents if one.id == goes.author_id), goes, now)
    year.freeze()
    [code] = year.codes
    visits.decides(visits.takes_up(visits.letter(d2, "procedure")), "substance")
    year.to(vote_and_post_result(year, 20).gate_unconfirmed_at)
    year.pass_days(12)
    with pytest.raises(Refused, match="never_rewritten"):
        voids.approve(year, code)
    refusal = decision_actions.Ruling(False, "街办〔2026〕1号", None, "异议成立", ground="procedure")
    with begin_write() as now:
        decision_actions.decide(year.actor("officer"), queries.by_code(code), refusal, now)
    assert queries.by_code(code).state == "refused"


def deferred_and_voted_without(year: VotingScenario) -> tuple[Notice, str]:
    """Of three on one D1, one wins, one lacks the conditions and is deferred, one is still deliberated."""
    year.open_cycle()
    wins, lacks, _ = made = [year.propose(title, 40_000) for title in ("长者饭堂", "夜间照明", "健身角")]
    year.deliberate(made)
    with begin_write() as now:
        audit_trail.transition_all([wins, lacks], MACHINE, "advance", by=CLOCK_ACTOR, at=now)
        year.meet([wins], CONDITIONS, now)
    year.disclose("D2", [wins, lacks])
    year.freeze()
    return vote_and_post_result(year, 20), lacks.code


def test_deferred_proposal_stays_deferred_when_objection_is_upheld_after_vote(year: VotingScenario) -> None:
    (_result, code), visits = deferred_and_voted_without(year), Objecting(year)
    visits.decides(visits.takes_up(visits.letter(latest_notice(queries.by_code(code), "D1"), "procedure")))
    deferred = queries.by_code(code)
    assert (queries.waits_to_be_carried(deferred), queries.never_rewritten(deferred.id)) == (True, True)
    assert "退回商议" not in visits.sees("resident01", f"/proposals/{code}")


def test_deferred_proposal_can_be_carried_over_after_upheld_procedure_objection(year: VotingScenario) -> None:
    deferred = queries.by_code(deferred_and_voted_without(year)[1])
    with begin_write() as now:
        upheld = (latest_notice(deferred, "D2"), "procedure", year.actor("officer"), now)
        disclosure_hookspecs.apply_upheld_objection("proposal", deferred.id, *upheld)
    assert (queries.waits_to_be_carried(deferred), queries.never_rewritten(deferred.id)) == (True, False)


def test_repeat_round_budget_excludes_proposal_under_district_review(year: VotingScenario) -> None:
    year.open_cycle(pool=500_000_00)
    a, b = (one.code for one in year.advance({"长者饭堂": 300_000, "夜间照明": 150_000}))
    year.freeze()
    notice = vote_and_post_result(year, 20)
    voids.acknowledge_at_deadline(year, objection := voids.object_to(year, notice, b))
    year.to(notice.gate_unconfirmed_at)
    with begin_write() as now:
        no = decision_actions.Ruling(False, "街办〔2026〕1号", None, "权属不清", ground="title")
        decision_actions.decide(year.actor("officer"), queries.by_code(a), no, now)
        decision_actions.record_referral_vote(queries.by_code(a).id, True, year.actor("moderator"), now)
    voids.uphold(year, objection)
    year.pass_days(1)
    assert year.round.budget.fen == 150_000_00
    year.to(voids.adopted(year, [[b]] * 20).gate_unconfirmed_at)
    with begin_write() as now:
        yes = decision_actions.Ruling(True, "区办〔2026〕2号", None, "同意")
        decision_actions.decide_finally(year.actor("district"), queries.by_code(a), yes, now)
    assert queries.by_code(a).state == "approved"


@pytest.mark.each_database
@pytest.mark.parametrize("corrected", [False, True])
def test_result_notice_of_voided_round_never_takes_effect(year: VotingScenario, corrected: bool) -> None:
    visits = freeze_round(year)
    notice, (a, b, _c), void = vote_and_post_result(year, 20), year.codes, year.round
    if corrected:
        voids.uphold(year, voids.object_to(year, notice, a, "resident03"), "fact")
    voids.uphold(year, voids.object_to(year, notice, b))
    year.pass_days(1)
    year.to(notice.gate_unconfirmed_at + timedelta(days=1))
    for ref in (void.ref, queries.by_code(a).ref):
        said = [one.sentence_facts for one in entries_of(ref) if one.kind == "notice.released"]
        assert not any("-D3" in one for one in said)
    assert "已生效" not in visits.sees("", f"/notices/{notice.code}")


@pytest.mark.parametrize("outcomes", [["procedure"], ["substance"], ["fact", "procedure"]])
def test_district_can_decide_review_after_objections_to_result_are_decided(
    year: VotingScenario, outcomes: list[str]
) -> None:
    visits = freeze_round(year)
    notice, code = vote_and_post_result(year, 20), year.codes[0]
    year.to(notice.gate_unconfirmed_at)
    with begin_write() as now:
        no = decision_actions.Ruling(False, "街办〔2026〕1号", None, "权属不清", ground="title")
        decision_actions.decide(year.actor("officer"), queries.by_code(code), no, now)
        decision_actions.record_referral_vote(queries.by_code(code).id, True, year.actor("moderator"), now)

    def approve() -> None:
        with begin_write() as now:
            yes = decision_actions.Ruling(True, "区办〔2026〕2号", None, "同意")
            decision_actions.decide_finally(year.actor("district"), queries.by_code(code), yes, now)

    letters = [visits.takes_up(visits.letter(notice, "procedure")) for _ in outcomes]
    with pytest.raises(Refused, match="held"):
        approve()
    for at, outcome in zip(letters, outcomes, strict=True):
        visits.decides(at, outcome)
    approve()
    assert queries.by_code(code).state == "approved"


def frozen_with_one_withdrawn(year: VotingScenario) -> tuple[Objecting, Notice]:
    """And its D2, against which a timely letter can still be entered."""
    year.open_cycle()
    *_, goes = year.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    d2 = latest_notice(goes, "D2")
    with begin_write() as now:
        actions.withdraw(year.actor("worker1"), goes, now)
    year.freeze()
    return Objecting(year), d2


def open_data_stage(year: VotingScenario, code: str) -> str:
    """As the open data have it; the story's D1 names nobody, so it is made to name this one."""
    data, named = export.dataset(year.founded.place(), 2026), {"proposals": [{"proposal": code}]}
    told = [replace(one, facts=named) if one.kind == "notice.D1" else one for one in data.told]
    [row] = proposal_rows.proposals(replace(data, told=told))
    return str(row["stage"])


@pytest.mark.each_database
@pytest.mark.parametrize("won", [False, True])
def test_unapprovable_text_is_excluded_from_repeat_round(year: VotingScenario, won: bool) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    other, faulty = reversed(year.codes) if won else year.codes
    notice, proposal = vote_and_post_result(year, 20), queries.by_code(faulty)
    void = year.round
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", proposal.id, d2, "substance", year.actor("district"), now
        )
        upheld = (notice, "procedure", year.actor("district"), now)
        disclosure_hookspecs.apply_upheld_objection("proposal", queries.by_code(other).id, *upheld)
    year.pass_days(1)
    assert (year.codes, proposal.state) == ([other], "not_funded")
    [said] = [one for one in entries_of(void.ref) if one.kind == "round.voided"]
    assert f"重新投票。{faulty}不再表决" in format_message(
        said.sentence, json.loads(said.sentence_facts), "zh"
    )
    assert "该文本无法审定" in visits.sees("", f"/proposals/{faulty}")
    assert (open_data_stage(year, faulty), open_data_stage(year, other)) == ("not_funded", "on_ballot")
    assert "不参加重新表决" in " ".join(
        db.session.scalars(select(Notification.msgid).where(Notification.person_id == proposal.author_id))
    )
    assert not [one for one in integrity_checks.findings() if "not_fund" in one or "round" in one]


@pytest.mark.each_database
@pytest.mark.parametrize("void", [True, False])
def test_objection_upheld_between_rounds_excludes_text_from_repeat_round(
    year: VotingScenario, void: bool
) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    other, faulty = year.codes
    proposal = queries.by_code(faulty)
    if void:
        voids.void(year, "roll")
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", proposal.id, d2, "substance", year.actor("district"), now
        )
    if not void:  # a ballot that is frozen stays as it is
        assert (proposal.state, open_data_stage(year, faulty)) == ("on_ballot", "on_ballot")
        return
    assert "该文本无法审定" in visits.sees("", f"/proposals/{faulty}")
    assert "再重新交付表决" in visits.sees("", f"/proposals/{other}")
    year.to(roll_until(year.round))
    assert (year.round.number, year.codes, proposal.state) == (2, [other], "not_funded")
    assert open_data_stage(year, faulty) == "not_funded"
    assert "该文本无法审定" in visits.sees("", f"/proposals/{faulty}")
    theirs = select(Notification.msgid).where(Notification.person_id == proposal.author_id)
    assert sum("不参加重新表决" in one for one in db.session.scalars(theirs)) == 1
    assert not [one for one in integrity_checks.findings() if "not_fund" in one or "round" in one]


def test_pages_promise_no_repeat_round_when_no_eligible_proposal_remains(year: VotingScenario) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    voids.void(year, "roll")
    visits.decides(visits.takes_up(visits.letter(d2, "procedure")), "substance")
    year.pass_days(1)
    assert year.clock.now() < roll_until(year.round)
    assert "本批次已结束，无项目立项。" in visits.sees("", "/c/FT-LH/2026")
    page = visits.sees("", f"/rounds/{year.round.code}")
    assert ("重新投票" in page, "下一轮" in page) == (False, False)
    for code in year.codes:
        assert "重新交付表决" not in visits.sees("", f"/proposals/{code}")
        assert open_data_stage(year, code) == "not_funded"


@pytest.mark.each_database
def test_announced_repeat_round_is_cancelled_when_last_proposal_drops_out(year: VotingScenario) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    voids.void(year, "roll")
    year.pass_days(1)
    assert "重新投票开始时将另行通知" in visits.sees("resident05", "/letters")
    for code, last in zip(year.codes, (False, True), strict=True):
        with begin_write() as now:
            upheld = (d2, "substance", year.actor("district"), now)
            disclosure_hookspecs.apply_upheld_objection("proposal", queries.by_code(code).id, *upheld)
        year.to(year.clock.now())
        assert [one.kind for one in entries_of(year.round.ref)].count("round.not_repeated") == last
        assert ("不再重新投票" in visits.sees("resident05", "/letters")) == last
        assert "该文本无法审定" in visits.sees("", f"/proposals/{code}")
    assert not [one for one in integrity_checks.findings() if "not_fund" in one or "round" in one]


def test_voided_round_is_not_repeated_when_no_text_is_approvable(year: VotingScenario) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    visits.decides(visits.takes_up(visits.letter(d2, "procedure")), "substance")
    void = year.round
    voids.void(year)
    year.pass_days(1)
    assert (year.round, {queries.by_code(code).state for code in year.codes}) == (void, {"not_funded"})
    assert not [one for one in integrity_checks.findings() if "not_fund" in one or "round" in one]


@pytest.mark.parametrize("asked_before", [False, True])
def test_district_cannot_approve_text_with_objection_upheld_after_refusal(
    year: VotingScenario, asked_before: bool
) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    notice, code = vote_and_post_result(year, 20), year.codes[0]
    year.to(notice.gate_unconfirmed_at)
    with begin_write() as now:
        no = decision_actions.Ruling(False, "街办〔2026〕1号", None, "权属不清", ground="title")
        decision_actions.decide(year.actor("officer"), queries.by_code(code), no, now)

    def ask() -> None:
        with begin_write() as now:
            decision_actions.record_referral_vote(
                queries.by_code(code).id, True, year.actor("moderator"), now
            )

    def uphold() -> None:
        visits.decides(visits.takes_up(visits.letter(d2, "procedure")), "substance")

    for step in (ask, uphold) if asked_before else (uphold, ask):
        step()
    yes = decision_actions.Ruling(True, "区办〔2026〕2号", None, "同意")
    with pytest.raises(Refused, match="never_rewritten"), begin_write() as now:
        decision_actions.decide_finally(year.actor("district"), queries.by_code(code), yes, now)
    with begin_write() as now:
        decision_actions.decide_finally(year.actor("district"), queries.by_code(code), no, now)


@pytest.mark.parametrize("kind", ["D1", "D2"])
def test_timely_paper_objection_to_earlier_notice_blocks_approval(year: VotingScenario, kind: str) -> None:
    visits, _d2 = frozen_with_one_withdrawn(year)
    notice, code = vote_and_post_result(year, 20), year.codes[0]
    year.to(notice.gate_unconfirmed_at)
    proposal = queries.by_code(code)
    at = visits.takes_up(visits.letter(latest_notice(proposal, kind), "procedure"))
    with pytest.raises(Refused, match="held"):
        voids.approve(year, code)
    assert due_queries.approvals() == {}
    assert "暂无法审定" in visits.sees("officer", f"/proposals/{code}/decision")
    assert "街道暂时不能审定" in visits.sees("", f"/proposals/{code}")
    year.pass_days(2)
    visits.sends("worker2", f"{at}/withdraw")
    assert notice_queries.get_result_release_time(proposal.id) == year.clock.now()
    voids.approve(year, code)


def test_timely_paper_objection_to_earlier_notice_blocks_district_review(year: VotingScenario) -> None:
    visits, d2 = frozen_with_one_withdrawn(year)
    notice, code = vote_and_post_result(year, 20), year.codes[0]
    year.to(notice.gate_unconfirmed_at)
    with begin_write() as now:
        no = decision_actions.Ruling(False, "街办〔2026〕1号", None, "权属不清", ground="title")
        decision_actions.decide(year.actor("officer"), queries.by_code(code), no, now)
        decision_actions.record_referral_vote(queries.by_code(code).id, True, year.actor("moderator"), now)
    visits.letter(d2, "procedure")
    yes = decision_actions.Ruling(True, "区办〔2026〕2号", None, "同意")
    with pytest.raises(Refused, match="held"), begin_write() as now:
        decision_actions.decide_finally(year.actor("district"), queries.by_code(code), yes, now)
