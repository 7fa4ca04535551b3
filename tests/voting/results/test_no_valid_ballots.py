"""A round whose ballots are all invalid chooses nothing, also by a rule that would fund all that fits."""

from __future__ import annotations

from pathlib import Path

import pytest
from verification.verifying.conftest import finding_codes, run_verifier
from voting.reconciliation.test_differences import disclosed, doctor, explain, vote_and_enter_paper

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.verification.evidence import bundle
from micro_projects.voting import hooks
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support.lookups import find_result_notice
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

BLANK = "0"


@pytest.fixture
def greedy(story: VotingScenario) -> VotingScenario:
    story.open_cycle(min_turnout=0, rule="greedy")
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    return story


def test_council_decides_when_no_ballot_is_valid(greedy: VotingScenario, client) -> None:
    vote_and_enter_paper(greedy, [], 2, BLANK, 2)
    round_ = greedy.round
    assert (round_.state, round_.resolve_by) == ("reconciled", "council")
    assert (round_.ballots, round_.invalid) == (None, 2)
    assert [proposal.state for proposal in queries.proposals_of(round_.id)] == ["on_ballot"]
    assert disclosed(greedy, "round.reconciled")[0]["ballots"] == 2
    [entry] = [
        log_entry for log_entry in log_queries.entries_of(round_.ref) if log_entry.kind == "round.too_few"
    ]
    assert "没有一张有效" in b"".join(part.body for part in log_queries.parts(entry)).decode()
    page = client.get(f"/rounds/{round_.code}").text
    assert ("第1轮居民投票" in page, "收到的选票均无效" in page, "延长" in page) == (True, True, False)
    [due] = hooks.proposals_due(round_.place_id, greedy.clock.now())
    with begin_write() as now:
        hooks.proposal_decided(due.subject.id, "lose", greedy.actor("moderator"), now)
    greedy.to(greedy.clock.now())
    assert (greedy.round.state, greedy.round.key_destroyed_at is None) == ("adopted", False)
    assert find_result_notice(round_.id) is not None
    assert client.get(f"/rounds/{round_.code}/result").status_code == 200
    assert doctor(greedy) == []


def test_disclosure_cites_invalid_ballots_not_low_turnout(greedy: VotingScenario, client) -> None:
    vote_and_enter_paper(greedy, [], 2, BLANK, 2)
    [entry] = [
        log_entry
        for log_entry in log_queries.entries_of(greedy.round.ref)
        if log_entry.kind == "round.too_few"
    ]
    page = client.get(f"/disclosures/QH/{entry.index}").text
    assert ("没有一张有效" in page, "投票率不足" in page) == (True, False)


def test_verifier_notes_council_decision_and_expects_no_ballot_records(
    greedy: VotingScenario, tmp_path: Path
) -> None:
    vote_and_enter_paper(greedy, [], 2, BLANK, 2)
    [proposal] = queries.proposals_of(greedy.round.id)
    with begin_write() as now:
        hooks.proposal_decided(proposal.id, "carry", greedy.actor("moderator"), now)
    greedy.to(greedy.clock.now())
    (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    report = run_verifier(tmp_path / "bundle.zip")[1]
    assert finding_codes(report) == set()
    assert {code for check, code in finding_codes(report, "cannot") if check == "tally"} == {"by_council"}


@pytest.mark.parametrize(("on_web", "typed"), [(1, BLANK), (0, "1")])
def test_one_valid_ballot_is_counted(greedy: VotingScenario, on_web: int, typed: str) -> None:
    vote_and_enter_paper(greedy, [greedy.codes] * on_web, 1, typed, 1)
    assert (greedy.round.state, greedy.round.ballots) == ("counted", 1)


def test_round_with_no_valid_and_one_missing_ballot_must_be_voided(greedy: VotingScenario, client) -> None:
    vote_and_enter_paper(greedy, [], 3, BLANK, 2)
    explain(greedy, paper="票箱里少了一张，没有找到。")
    greedy.to(greedy.clock.now())
    round_, now = greedy.round, greedy.clock.now()
    assert hooks.results_due(round_.place_id, now) == hooks.proposals_due(round_.place_id, now) == []
    assert len(hooks.voids_due(round_.place_id, now)) == 1
    with pytest.raises(Refused):
        greedy.adopt()
    page = client.get(f"/rounds/{round_.code}/result").text
    assert ("须作废后重新投票" in page, "确认后公示" in page) == (True, False)
    assert doctor(greedy) == []


def test_result_notice_includes_invalid_ballots_in_number_received(greedy: VotingScenario) -> None:
    vote_and_enter_paper(greedy, [greedy.codes] * 3, 2, BLANK, 2)
    greedy.adopt()
    [entry] = [
        log_entry for log_entry in log_queries.entries_of(greedy.cycle.ref) if log_entry.kind == "notice.D3"
    ]
    parts = {part.name: part.body.decode() for part in log_queries.parts(entry)}
    assert "收到选票5张" in parts["text"]
    assert '"ballots":3' in parts["facts"]
    assert "有效选票 3 张" in "".join(parts.values())
