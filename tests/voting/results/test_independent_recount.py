"""A recount from the published ballots and frozen rules alone matches the application's."""

from __future__ import annotations

import json
from pathlib import Path
from random import Random
from typing import Any
from zipfile import ZipFile

import pytest
from verification.verifying.bench import with_manifest, zipped
from verification.verifying.conftest import finding_codes, run_verifier
from voting.reconciliation.test_differences import doctor

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.kernel.random_draw import draw
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.recount import ballots_of, count_again
from micro_projects.voting.counting import Ballot
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.results import files as result_files
from micro_projects.voting.rounds import actions, queries
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

ROUNDS: list[dict[str, Any]] = [
    {"ballot_form": "approval", "rule": "mes_add1+greedy", "add_step": 7_00},
    {"ballot_form": "ranked", "rule": "greedy_no_skip", "ballot_choices": 3},
    {"ballot_form": "points", "rule": "mes", "ballot_points": 9, "receipts": False},
    {"ballot_form": "budgeted", "rule": "greedy_threshold", "overshoot": 400},
]


def ballot(form: str, codes: list[str], chance: Random) -> Ballot:
    chosen = tuple(chance.sample(codes, chance.randint(1, 2)))
    return Ballot(chosen, tuple(chance.randint(1, 4) for _ in chosen) if form == "points" else ())


@pytest.mark.parametrize("pack", ROUNDS, ids=lambda pack: f"{pack['ballot_form']} {pack['rule']}")
def test_published_records_and_frozen_terms_reproduce_result(
    story: VotingScenario, pack: dict[str, Any]
) -> None:
    chance = Random(pack["rule"])
    story.open_cycle(
        pool=300_000_00, caps={"service": 200_000_00, "goods": 200_000_00, "works": 200_000_00}, **pack
    )
    story.advance({"长者饭堂": 130_000, "夜间照明": 95_000, "健身角": 60_000, "遮雨棚": 48_000})
    story.freeze()
    story.to(story.round.opens_at)
    for n in range(1, 31):
        by, round_ = story.actor(f"resident{n:02d}"), story.round
        with begin_write(shared=True) as now:
            actions.cast(by, round_, ballot(round_.form, story.codes, chance), "", now)
    round_ = story.close()
    frozen = json.loads(round_.frozen_json)
    ours = decryption_queries.counted(round_)
    ballots, fault = ballots_of(result_files.records_csv(round_).encode(), frozen)
    assert not fault
    draw_ranks = dict(ours.standing.ties.lot)
    found = count_again(frozen, ballots, draw_ranks)
    assert found.ballots == 30
    assert found.winners == list(ours.winners)
    assert found.order == list(ours.order)
    assert found.votes == dict(ours.votes)
    assert found.scores == dict(ours.scores)
    assert found.spent == ours.spent


def hold_ranked_vote(story: VotingScenario, **counts: int) -> list[Ballot]:
    """Two of a, b, c, d can be funded, by equal shares and a completion; `said`: how many rank them so."""
    caps = {"service": 200_000_00, "goods": 200_000_00, "works": 200_000_00}
    story.open_cycle(pool=300_000_00, caps=caps, ballot_form="ranked", rule="mes+greedy", ballot_choices=2)
    story.advance(dict.fromkeys(("长者饭堂", "夜间照明", "健身角", "遮雨棚"), 110_000))
    story.freeze()
    story.to(story.round.opens_at)
    codes = dict(zip("abcd", sorted(story.codes), strict=True))
    ballots = [Ballot(tuple(codes[key] for key in order)) for order, n in counts.items() for _ in range(n)]
    for n, vote in enumerate(ballots, start=1):
        by, round_ = story.actor(f"resident{n:02d}"), story.round
        with begin_write(shared=True) as now:
            actions.cast(by, round_, vote, "", now)
    story.close()
    return ballots


def draw_tie_in_order(story: VotingScenario, order: str) -> None:
    """The lot between equals is drawn, with a public number that puts a, b, c, d in this order."""
    tie_draw = queries.tie_lot(story.round.id)
    codes = {place.member_id: place.code for place in decryption_queries.lot_places(tie_draw.id)}
    lines = sorted(queries.projects(story.round.id), key=lambda line: line.code)
    wanted = [codes[lines["abcd".index(key)].id] for key in order]
    numbers = (f"{n:03d}" for n in range(1000))
    number = next(
        candidate for candidate in numbers if list(draw(wanted, tie_draw.log_root, candidate).order) == wanted
    )
    story.to(tie_draw.number_due_at)
    for login in ("moderator", "affairs"):
        by = story.actor(login)
        with begin_write() as now:
            random_draws.enter_number(by, queries.tie_lot(story.round.id), number, now)
    story.to(story.clock.now())


def test_draw_is_prepared_for_tie_spanning_equal_shares_and_greedy_completion(story: VotingScenario) -> None:
    ballots, round_ = hold_ranked_vote(story, ba=16, c=8, d=6), story.round
    a, b, c, d = sorted(story.codes)
    assert round_.state == "reconciled"
    assert queries.tie_lot(round_.id) is not None
    frozen = json.loads(round_.frozen_json)
    assert count_again(frozen, ballots, {b: 1, c: 2, a: 3, d: 4}).winners == [b, c]
    published_without = count_again(frozen, ballots, None)
    assert (published_without.winners, published_without.needs_lot) == ([a, b], False)


def test_pb_export_gains_no_tie_comment_for_completion_tie(story: VotingScenario) -> None:
    """In this order only purchase and completion together show a tie: no published file has a comment on that."""
    hold_ranked_vote(story, ba=16, c=8, d=6)
    draw_tie_in_order(story, "abcd")
    assert "how ties were decided" not in result_files.records_pb(story.round)


def test_bundle_missing_tie_draw_is_reported_unchecked_not_wrong(
    story: VotingScenario, tmp_path: Path
) -> None:
    hold_ranked_vote(story, ba=16, c=8, d=6)
    draw_tie_in_order(story, "bcad")
    round_ = story.adopt()
    assert doctor(story) == []
    bundle_path = tmp_path / "whole.zip"
    bundle_path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    report = run_verifier(bundle_path)[1]
    assert finding_codes(report) == set()
    assert "tally" not in {check for check, _ in finding_codes(report, "cannot")}
    [drawn] = [entry.index for entry in log_queries.entries_of(round_.ref) if entry.kind == "lot.drawn"]
    with ZipFile(bundle_path) as read:
        kept = {path: read.read(path) for path in read.namelist() if not path.endswith(f"/{drawn}.json")}
    report = run_verifier(zipped(with_manifest(kept), tmp_path / "part.zip"))[1]
    assert ("tally", "tally_other") not in finding_codes(report)
    assert ("tally", "tie_not_drawn") in finding_codes(report, "cannot")


def test_completion_tie_makes_difference_matter_only_before_adoption(story: VotingScenario) -> None:
    """Without the ballot for a alone it would be needed. The doctor asks this of every adopted difference."""
    hold_ranked_vote(story, ba=16, a=1, c=8, d=5)
    assert decryption_queries.could_change(story.round, 0, 1).witness.undecided
    assert not decryption_queries.could_change(story.adopt(), 0, 1).could


def test_verifier_rejects_invalid_or_duplicate_ballot_records() -> None:
    frozen: dict[str, Any] = {
        "form": "budgeted",
        "most": 3,
        "budget": 80,
        "receipts": True,
        "projects": [{"code": "a", "cost": 50}, {"code": "b", "cost": 40}],
    }
    head = "record_id,choices,points,receipt\n"

    def fault(rows: str) -> str:
        return ballots_of((head + rows).encode(), frozen)[1]

    assert fault("1,a,,x\n2,b,,y\n") == ""
    assert fault("1,a b,,x\n") == "record_wrong"
    assert fault("1,,,x\n") == "record_wrong"
    assert fault("1,a,,x\n1,b,,y\n") == "record_twice"
    assert fault("1,a,,x\n2,b,,x\n") == "receipt_twice"
    assert fault("1,a,\n") == "records_unreadable"
