"""The program, the database and doctor agree on which notice a step waits for; the log says who may go on."""

from __future__ import annotations

import io
from pathlib import Path

import pytest
import sqlalchemy as sa

from makers.objecting import Objecting, newest
from micro_projects.community.journal import actions as journal
from micro_projects.db.triggers import TRIGGERS
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.facts.own_parts import whole_facts
from micro_projects.disclosure.log import queries as notices
from micro_projects.disclosure.log.disclosing import current_log
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import showing
from micro_projects.disclosure.objections import queries as objections
from micro_projects.disclosure.redactions import actions as redactions
from micro_projects.disclosure.signing import actions as log_actions
from micro_projects.disclosure.signing import queries as heads
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import checks, due_queries
from micro_projects.proposals.proposal import actions, disclosure_actions, queries
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.screening import decision_actions
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from micro_projects.web.transactions import begin_write
from support import voids
from support.voting import Story

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded) -> Story:
    story = Story(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    return story


def result(year: Story) -> tuple[Notice, str, str]:
    """A D3, its winner, and one that is not funded."""
    year.freeze()
    wins, loses, _ = year.codes
    return voids.adopted(year, [[wins]] * 20), wins, loses


def in_force(code: str, kind: str = "D3") -> Notice:
    return newest(queries.by_code(code), kind)


def goes_on(code: str, notice: Notice) -> bool:
    """What the log says when the notice is over."""
    entries = notices.entries_of(queries.by_code(code).ref)
    ended = [showing.sentence(entry) for entry in entries if entry.kind == "notice.released"]
    [release_text] = [sentence for sentence in ended if f"{notice.code}期满" in sentence]
    return "可以进入下一步" in release_text


def selected_anew(year: Story) -> tuple[Notice, str]:
    """The first round's D3, and what the second round has counted as selected."""
    notice, wins, loses = result(year)
    year.to(notice.gate_unconfirmed_at)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(notice, loses)), "procedure")
    counted_again(year, wins)
    return notice, wins


def counted_again(year: Story, wins: str) -> None:
    year.pass_days(1)
    year.to(year.round.opens_at)
    year.cast_many([[wins]] * 20)
    year.close()
    assert (year.round.number, queries.by_code(wins).state) == (2, "selected")


def withheld(year: Story, notice: Notice) -> None:
    with begin_write() as now:
        entry, log = notices.entry_of(notice), current_log()
        row = redactions.request(
            year.actor("officer"), entry, log, ["text"], "personal", "个人信息保护法", now
        )
        redactions.confirm(year.actor("district"), row, log, now)


@pytest.mark.each_database
def test_corrections_in_a_later_log_of_notices_that_are_withheld_lead_to_approval(year: Story) -> None:
    code = "FT-LH-2026-001"
    d2 = in_force(code, "D2")
    withheld(year, d2)
    voids.uphold(year, voids.object_to(year, d2), "fact")
    notice, wins, _ = result(year)
    objection = voids.object_to(year, notice, wins)
    withheld(year, notice)
    year.to(year.clock.now())
    last = heads.last_signed(heads.head())
    with begin_write() as now:
        log_actions.succeed(CLOCK_ACTOR, current_log(), "lost_key", last, "example.org", now)
    voids.uphold(year, objection, "fact")
    year.to(in_force(wins).gate_unconfirmed_at)
    voids.approve(year, wins)
    assert (wins, queries.by_code(wins).state, [*checks.gates()]) == (code, "approved", [])


@pytest.mark.each_database
def test_a_stored_correction_of_a_void_rounds_notice_is_no_notice_of_the_next(year: Story) -> None:
    _, wins = selected_anew(year)
    with begin_write() as now:  # as the first release posted it
        late = disclosure_actions.supplement(CLOCK_ACTOR, "D3", queries.by_code(wins), now, why="fact")
    year.to(late.gate_unconfirmed_at)
    with pytest.raises(Refused, match="no_notice"):
        voids.approve(year, wins)
    assert (due_queries.approvals(), goes_on(wins, late)) == ({}, False)
    year.adopt()
    year.to(in_force(wins).gate_unconfirmed_at)
    voids.approve(year, wins)
    assert [*checks.gates()] == []


@pytest.mark.parametrize("outcome", ["fact", "substance"])
def test_a_letter_against_a_void_rounds_supplement_leaves_the_next_round_alone(
    year: Story, outcome: str
) -> None:
    notice, wins, loses = result(year)
    with begin_write() as now:
        supplement = disclosure_actions.supplement(CLOCK_ACTOR, "D3", queries.by_code(wins), now, why="fact")
    voids.uphold(year, voids.object_to(year, supplement, wins), "substance")
    voids.uphold(year, voids.object_to(year, notice, loses))
    with begin_write() as now:
        journal.apply_transition(queries.by_code(wins), MACHINE, "advance", by=CLOCK_ACTOR, at=now)
    year.to(year.disclose("D2", [queries.by_code(wins)]).gate_unconfirmed_at)
    counted_again(year, wins)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(supplement, wins)), outcome)
    assert (queries.by_code(wins).state, in_force(wins)) == ("selected", supplement)


def forced(year: Story, code: str) -> list[str]:
    """What doctor finds once it is approved with the guards taken away."""
    with begin_write() as now:
        for name in TRIGGERS:
            db.session.execute(sa.text(f"DROP TRIGGER IF EXISTS {name}"))
        journal.apply_transition(queries.by_code(code), MACHINE, "approve", by=CLOCK_ACTOR, at=now)
    return [finding.what.partition(": ")[2] for finding in checks.gates()]


FOUND = ["proposal.approve was taken, though the D3 in force had never let it go"]


def test_doctor_takes_no_void_rounds_notice_for_the_next(year: Story) -> None:
    assert forced(year, selected_anew(year)[1]) == FOUND


def test_doctor_takes_no_notice_for_its_correction_that_still_runs(year: Story) -> None:
    notice, wins, _ = result(year)
    year.to(notice.gate_unconfirmed_at)
    visits = Objecting(year)
    visits.decides(visits.takes_up(visits.letter(notice, wins)), "fact")
    year.pass_days(1)
    assert forced(year, wins) == FOUND


@pytest.mark.each_database
def test_doctor_finds_nothing_in_a_review_after_a_correction_that_was_set_aside(year: Story) -> None:
    notice, wins, _ = result(year)
    year.to(notice.gate_unconfirmed_at)
    with begin_write() as now:
        no = decision_actions.Ruling(False, "街办〔2026〕1号", now.date(), "权属不清", ground="title")
        decision_actions.decide(year.actor("officer"), queries.by_code(wins), no, now)
        decision_actions.asked(queries.by_code(wins).id, True, year.actor("moderator"), now)
    visits = Objecting(year)
    objection_urls = [visits.takes_up(visits.letter(notice, "procedure")) for _ in range(2)]
    for at, outcome in zip(objection_urls, ("fact", "procedure"), strict=True):
        visits.decides(at, outcome)
    year.pass_days(1)
    with begin_write() as now:
        yes = decision_actions.Ruling(True, "区办〔2026〕2号", now.date(), "同意")
        decision_actions.decide_finally(year.actor("district"), queries.by_code(wins), yes, now)
    assert [*checks.gates()] == []


def test_an_objection_to_the_round_holds_its_proposals_and_defers_its_winners(year: Story) -> None:
    (notice, wins, _), visits = result(year), Objecting(year)
    assert "整个结果" in visits.sees("resident02", f"/notices/{notice.code}/object")
    at = visits.objects("resident02", notice, year.round.code)
    voids.take_up_last(year, objections.find(at.rpartition("/")[2]).objection)
    year.to(notice.gate_unconfirmed_at)
    with pytest.raises(Refused, match="held"):
        voids.approve(year, wins)
    visits.decides(at, "substance")
    assert queries.by_code(wins).state == "deferred"


def test_one_that_is_stored_as_naming_the_round_defers_them_too(year: Story) -> None:
    notice, wins, loses = result(year)
    with begin_write() as now:
        disclosure_hooks.apply_upheld_objection(
            "round", year.round.id, notice, "substance", year.actor("officer"), now
        )
    assert [queries.by_code(code).state for code in (wins, loses)] == ["deferred", "not_funded"]


@pytest.mark.each_database
def test_a_whole_result_is_corrected_by_one_notice_that_holds_the_answer(year: Story, tmp_path: Path) -> None:
    notice, wins, _ = result(year)
    voids.uphold(year, voids.object_to(year, notice), "fact")
    correction = in_force(wins)
    facts = whole_facts({part.name: part.body for part in notices.parts(notices.entry_of(correction))})
    assert (correction.number, facts["correction"], facts["round"]) == (2, "属实。", year.round.code)
    assert "属实。" in Objecting(year).sees("", f"/notices/{correction.code}")
    year.to(correction.gate_unconfirmed_at)
    voids.approve(year, wins)
    year.pass_days(1)
    bundle_path, output = tmp_path / "year.zip", io.StringIO()
    bundle_path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(bundle_path)], output, output) == 0, output.getvalue()


def test_what_is_withdrawn_or_not_funded_is_not_said_to_go_on(year: Story) -> None:
    gone = queries.by_code("FT-LH-2026-003")
    with begin_write() as now:
        actions.withdraw(year.actor("resident01"), gone, now)
    year.freeze()
    wins, loses = year.codes
    d2, d3 = in_force(wins, "D2"), voids.adopted(year, [[wins]] * 20)
    year.to(d3.gate_unconfirmed_at)
    assert [goes_on(code, d2) for code in (wins, gone.code)] == [True, False]
    assert [goes_on(code, d3) for code in (wins, loses)] == [True, False]
    assert [(subject.code, subject.only_over) for subject in notices.subjects(d3.id)][:2] == [
        (wins, False),
        (loses, True),
    ]
    assert Objecting(year).sees("", f"/notices/{d3.code}").count("不因此进入下一步") == 1
    inbox_text = Objecting(year).sees("resident01", "/letters")
    assert "“长者饭堂”的决议公开期满" in inbox_text
    assert "“夜间照明”的决议公开期满" not in inbox_text


@pytest.mark.parametrize("counted", [False, True])
def test_a_deferred_one_goes_on_after_d1_while_the_council_may_take_it_up(year: Story, counted: bool) -> None:
    code = "FT-LH-2026-003"
    with begin_write() as now:
        journal.apply_transition(queries.by_code(code), MACHINE, "defer", by=CLOCK_ACTOR, at=now)
    if counted:
        year.freeze()
        voids.adopted(year, [[year.codes[0]]] * 20)
    with begin_write() as now:
        supplement = disclosure_actions.supplement(CLOCK_ACTOR, "D1", queries.by_code(code), now, why="fact")
    year.to(supplement.gate_unconfirmed_at)
    assert goes_on(code, supplement) is not counted


@pytest.mark.parametrize("advanced", [False, True])
def test_nor_is_it_by_the_correction_of_a_vote_that_is_void(year: Story, advanced: bool) -> None:
    code = "FT-LH-2026-001"
    d2 = in_force(code, "D2")
    first, second = (voids.object_to(year, d2, code, who) for who in ("resident02", "resident03"))
    voids.uphold(year, first)
    year.pass_days(1)
    if advanced:
        with begin_write() as now:
            journal.apply_transition(queries.by_code(code), MACHINE, "advance", by=CLOCK_ACTOR, at=now)
    voids.uphold(year, second, "fact")
    year.to((correction := in_force(code, "D2")).gate_unconfirmed_at)
    assert not goes_on(code, correction)


@pytest.mark.each_database
def test_no_approval_is_late_while_a_letter_found_late_holds_it(year: Story) -> None:
    def count_overdue_entries() -> int:
        return [entry.kind for entry in notices.entries_of(queries.by_code(wins).ref)].count(
            "proposal.overdue"
        )

    notice, wins, _ = result(year)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(9)
    visits = Objecting(year)
    at = visits.takes_up(visits.letter(notice, wins))
    year.pass_days(10)
    with pytest.raises(Refused, match="held"):
        voids.approve(year, wins)
    assert count_overdue_entries() == 0
    visits.decides(at, "rejected")
    year.to(objections.find(at.rpartition("/")[2]).objection.due_at)
    year.pass_days(9)
    assert count_overdue_entries() == 0
    with pytest.raises(Refused, match="not_yet_overdue"):
        approved_by_district(year, wins)
    year.pass_days(21)
    assert count_overdue_entries() == 1
    approved_by_district(year, wins)


def test_a_letter_found_after_an_approval_was_late_gives_no_new_time(year: Story) -> None:
    notice, wins, _ = result(year)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(25)
    visits = Objecting(year)
    at = visits.takes_up(visits.letter(notice, wins))
    visits.decides(at, "rejected")
    year.to(objections.find(at.rpartition("/")[2]).objection.due_at)
    approved_by_district(year, wins)
    assert queries.by_code(wins).state == "approved"


def approved_by_district(year: Story, code: str) -> None:
    with begin_write() as now:
        ruling = decision_actions.Ruling(True, "区办〔2026〕1号", now.date(), "同意")
        decision_actions.decide(year.actor("district"), queries.by_code(code), ruling, now)
