"""Integrity checks for paper ballots: stubs against roll marks, serials against the log, and double entry."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

from sqlalchemy import ColumnElement, and_, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.voting.paper import queries, sheet_queries
from micro_projects.voting.paper.models import PaperEntry, PaperRun, PaperSettlement, PaperStub
from micro_projects.voting.paper.run_actions import serials_hash
from micro_projects.voting.rounds.models import RollMark, Round

PAPER = "4 paper"


def stubs() -> Iterator[Finding]:
    """Report rounds where used stubs and paper voters, or stubs and serial numbers, differ in number."""
    marks = _count_rows_by(RollMark.round_id, RollMark.channel == "paper")
    used = _count_rows_by(PaperStub.round_id, PaperStub.ended == "used")
    for round_id in sorted(marks.keys() | used.keys()):
        if marks[round_id] != used[round_id]:
            detail = f"{marks[round_id]} people voted on paper, but there are {used[round_id]} used stubs"
            yield Finding(PAPER, f"round {_get_round_code(round_id)}: {detail}")
    for round_id, sheets in sorted(_count_rows_by(PaperStub.round_id, PaperStub.number > 0).items()):
        serial_count = len(sheet_queries.serials(round_id))
        if serial_count != sheets:
            yield Finding(
                PAPER,
                f"round {_get_round_code(round_id)} has {sheets} stubs, but {serial_count} serial numbers",
            )


def fingerprints() -> Iterator[Finding]:
    """Report serial numbers that do not match the hash published when the latest run was counted."""
    newest = select(func.max(PaperRun.counted_at)).group_by(PaperRun.round_id)
    for run in db.session.scalars(select(PaperRun).where(PaperRun.counted_at.in_(newest))):
        computed_hash = serials_hash(run.salt or b"", sheet_queries.serials(run.round_id))
        if computed_hash != run.serials_hash:
            yield Finding(
                PAPER,
                f"round {_get_round_code(run.round_id)}: its serial numbers changed after the print run "
                "was counted",
            )
        published = _load_published_hashes(run.round_id)
        if published and run.serials_hash is not None and run.serials_hash.hex() not in published:
            yield Finding(
                PAPER,
                f"round {_get_round_code(run.round_id)}: the hash of its serial numbers differs from the "
                "published one",
            )


def readings() -> Iterator[Finding]:
    """Report ballots entered twice by one person or ruled on by an enterer, and wrong invalid counts."""
    query = (
        select(PaperSettlement.round_id, PaperSettlement.serial)
        .join(
            PaperEntry,
            and_(
                PaperEntry.round_id == PaperSettlement.round_id,
                PaperEntry.serial == PaperSettlement.serial,
                PaperEntry.by_id == PaperSettlement.by_id,
            ),
        )
        .where(PaperEntry.undone_at.is_(None))
    )
    for round_id, serial in db.session.execute(query):
        yield Finding(
            PAPER,
            f"round {_get_round_code(round_id)}: ballot {serial} was ruled on by a person who entered it",
        )
    first = aliased(PaperEntry)
    second = aliased(PaperEntry)
    same_worker = and_(
        second.round_id == first.round_id,
        second.serial == first.serial,
        second.by_id == first.by_id,
        second.id > first.id,
        second.undone_at.is_(None),
    )
    entered_twice = (
        select(first.round_id, first.serial).join(second, same_worker).where(first.undone_at.is_(None))
    )
    for round_id, serial in db.session.execute(entered_twice):
        yield Finding(
            PAPER, f"round {_get_round_code(round_id)}: ballot {serial} was entered twice by the same person"
        )
    finished = select(PaperEntry.round_id).distinct()
    for round_ in db.session.scalars(
        select(Round).where(Round.id.in_(finished), Round.opened_at.is_not(None))
    ):
        invalid = queries.entered(round_.id).invalid
        if invalid != round_.invalid:
            yield Finding(
                PAPER,
                f"round {_get_round_code(round_.id)}: {invalid} invalid ballots were entered, but "
                f"{round_.invalid} counted",
            )


def _count_rows_by(column: Any, condition: ColumnElement[bool]) -> Counter[int]:
    query = select(column, func.count()).where(condition).group_by(column)
    return Counter({row[0]: row[1] for row in db.session.execute(query)})


def _load_published_hashes(round_id: int) -> set[str]:
    """Return the hashes of the serial numbers that the round has published.

    Read back to the last redacted entry. Unparsable entries are left to the log's own check.
    """
    query = (
        select(ContentPart.body)
        .join(LogEntry, and_(LogEntry.log_id == ContentPart.log_id, LogEntry.index == ContentPart.index))
        .where(LogEntry.kind == "round.paper_printed", LogEntry.subject_id == round_id)
        .where(ContentPart.name == "facts")
        .order_by(LogEntry.log_id, LogEntry.index)
    )
    hashes: set[str] = set()
    for body in db.session.scalars(query):
        if body is None:
            hashes.clear()
            continue
        try:
            facts: Any = canonical.load(body)
        except ValueError:
            continue
        hashes.add(facts["serials_hash"])
    return hashes


def _get_round_code(round_id: int) -> str:
    return db.session.scalar(select(SubjectRow.code).where(SubjectRow.id == round_id)) or str(round_id)


CHECKS = (stubs, fingerprints, readings)
