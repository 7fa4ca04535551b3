"""Check invariant 4 for voting codes: every mark has a code, and every code belongs to its published run."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from sqlalchemy import and_, exists, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.voting.codes import actions, keys
from micro_projects.voting.codes.models import BoothCheckin, BoothShift, CodeRun, VotingCode
from micro_projects.voting.rounds.models import RollMark, Round

ONE_BALLOT = "4 one ballot"


def codes() -> Iterator[Finding]:
    """Report print runs whose codes differ from those published, and a missing key for active codes."""
    macs: dict[int, list[bytes]] = defaultdict(list)
    for run_id, mac in db.session.execute(select(VotingCode.run_id, VotingCode.mac)):
        macs[run_id].append(mac)
    published = dict(_iter_published_runs())
    query = select(CodeRun, SubjectRow.code).join(SubjectRow, SubjectRow.id == CodeRun.round_id)
    for run, code in db.session.execute(query.order_by(CodeRun.id)):
        stored = macs[run.id]
        figures = (run.letters, run.root.hex())
        if (len(stored), actions.root_of(stored).hex()) != figures:
            yield Finding(
                ONE_BALLOT,
                f"round {code}: the stored voting codes of print run {run.number} differ from those printed",
            )
        if published.get((run.round_id, run.number), figures) != figures:
            yield Finding(
                ONE_BALLOT,
                f"round {code}: print run {run.number} of voting letters differs from the public log",
            )
    running_rounds = select(Round.id).where(Round.state.in_(("frozen", "open")))
    has_active_codes = exists().where(
        VotingCode.cancelled_at.is_(None), VotingCode.round_id.in_(running_rounds)
    )
    if db.session.scalar(select(has_active_codes)) and keys.letter("") is None:
        yield Finding(
            ONE_BALLOT,
            "the voting code key (codes-1.key) is missing: put it back, or reprint the voting letters",
        )


def _iter_published_runs() -> Iterator[tuple[tuple[int, int], tuple[int, str]]]:
    """Yield ((round id, run number), (letter count, Merkle root)) for each readable log entry."""
    query = (
        select(LogEntry.subject_id, ContentPart.body)
        .join(ContentPart, and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index))
        .where(
            LogEntry.kind == "round.codes_issued", ContentPart.name == "facts", ContentPart.body.is_not(None)
        )
    )
    for round_id, body in db.session.execute(query):
        try:
            facts: Any = canonical.load(body or b"")
        except ValueError:
            continue  # Tampered bytes are reported by the check of invariant 12.
        if round_id is not None and isinstance(facts, dict):
            yield (round_id, facts["run"]), (facts["letters"], facts["root"])


def marks() -> Iterator[Finding]:
    """Report letter or booth votes without a used code, and check-ins outside their shift's hours."""
    has_used_letter = exists().where(
        VotingCode.round_id == RollMark.round_id, VotingCode.entry_id == RollMark.entry_id, VotingCode.used
    )
    has_used_checkin = exists().where(
        BoothCheckin.round_id == RollMark.round_id,
        BoothCheckin.entry_id == RollMark.entry_id,
        BoothCheckin.used,
    )
    query = (
        select(SubjectRow.code, RollMark.channel, func.count())
        .join(SubjectRow, SubjectRow.id == RollMark.round_id)
        .where(
            or_(
                and_(RollMark.channel == "letter_code", ~has_used_letter),
                and_(RollMark.channel == "booth", ~has_used_checkin),
            )
        )
        .group_by(SubjectRow.code, RollMark.channel)
    )
    for code, channel, count in db.session.execute(query):
        yield Finding(ONE_BALLOT, f"round {code}: no code was used for {count} of the votes by {channel}")
    outside_hours = (
        select(SubjectRow.code, BoothShift.number, func.count())
        .join(BoothShift, BoothShift.round_id == SubjectRow.id)
        .join(BoothCheckin, BoothCheckin.shift_id == BoothShift.id)
        .where(or_(BoothCheckin.at < BoothShift.starts_at, BoothCheckin.expires_at > BoothShift.ends_at))
        .group_by(SubjectRow.code, BoothShift.number)
    )
    for code, number, count in db.session.execute(outside_hours):
        yield Finding(ONE_BALLOT, f"round {code}: {count} check-ins are outside the hours of booth {number}")


CHECKS = (codes, marks)
