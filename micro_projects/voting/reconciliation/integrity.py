"""Check invariant 4 by channel: reconciled ballots are those opened, and differences are explained and harmless."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.reconciliation import queries
from micro_projects.voting.reconciliation.models import RoundAccount
from micro_projects.voting.reconciliation.rules import PileCount, count_missing_and_surplus, differing
from micro_projects.voting.rounds.models import RollMark, Round

ONE_BALLOT = "4 one ballot"


def reconciled() -> Iterator[Finding]:
    """Yield a finding for each decrypted round whose numbers of voters, ballots and reconciled totals disagree
    without an explanation, or that was adopted with a discrepancy that could change a winner.
    """
    accounts = _load_pile_counts()
    channels = _count_marks_by_channel()
    query = select(Round, SubjectRow.code).join(SubjectRow, SubjectRow.id == Round.id)
    query = query.where(Round.opened_at.is_not(None), Round.imported.is_(False)).order_by(Round.id)
    for round_, code in db.session.execute(query).all():
        marks = channels[round_.id]
        lines = accounts.get(round_.id, [])
        on_paper = marks["paper"]
        by_pile = {"sealed": marks.total() - on_paper, "paper": on_paper}
        opened_count = (round_.ballots or 0) + round_.invalid
        ballot_piles = {line.pile: line for line in lines if line.pile != "sheets"}
        if sum(line.actual for line in ballot_piles.values()) != opened_count and (
            ballot_piles or marks.total() != opened_count
        ):
            yield Finding(
                ONE_BALLOT,
                f"round {code}: the {opened_count} ballots opened differ from the reconciled total",
            )
        for pile, line in ballot_piles.items():
            if line.expected != by_pile[pile]:
                yield Finding(
                    ONE_BALLOT,
                    f"round {code}: {by_pile[pile]} people cast {pile} ballots, but the reconciliation "
                    f"expected {line.expected}",
                )
        discrepancies = differing(lines)
        if discrepancies and not _are_explained(round_, discrepancies):
            yield Finding(
                ONE_BALLOT, f"round {code}: the numbers of ballots and voters differ without an explanation"
            )
        if discrepancies and round_.state == "adopted" and not _is_harmless(round_, discrepancies):
            yield Finding(
                ONE_BALLOT, f"round {code} was adopted with a difference that could change a winner"
            )


def _load_pile_counts() -> dict[int, list[PileCount]]:
    by_round: dict[int, list[PileCount]] = {}
    for row in db.session.scalars(select(RoundAccount)):
        by_round.setdefault(row.round_id, []).append(PileCount(row.pile, row.expected, row.actual))
    return by_round


def _count_marks_by_channel() -> defaultdict[int, Counter[str]]:
    query = select(RollMark.round_id, RollMark.channel, func.count())
    counts: defaultdict[int, Counter[str]] = defaultdict(Counter)
    for round_id, channel, marks in db.session.execute(query.group_by(RollMark.round_id, RollMark.channel)):
        counts[round_id][channel] = marks
    return counts


def _are_explained(round_: Round, discrepancies: list[PileCount]) -> bool:
    """Return whether exactly these discrepancies are on record for the round and all have been explained."""
    differences = queries.in_force(round_.id)
    return queries.matches_recorded(differences, discrepancies) and queries.explained(differences)


def _is_harmless(round_: Round, discrepancies: list[PileCount]) -> bool:
    """Recompute from stored data whether these differences cannot change a winner."""
    return not decryption_queries.could_change(round_, *count_missing_and_surplus(discrepancies)).could
