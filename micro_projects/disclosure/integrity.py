"""Data integrity checks for invariants 2, 10 and 12: notice holds, the Merkle tree and published content."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import zip_longest
from typing import Any

from sqlalchemy import ColumnElement, and_, exists, or_, select
from sqlalchemy.orm import Session, defer

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.places.queries import find_sole_community
from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.corrections.integrity import check_corrections
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.extensions.uptime_queries import current_outage
from micro_projects.disclosure.log.models import (
    ContentPart,
    DrawEntrant,
    Log,
    LogEntry,
    LogNode,
    Notice,
    NoticeSubject,
    RandomDraw,
)
from micro_projects.disclosure.log.queries import select_full_notice_times
from micro_projects.disclosure.log.rules import gate_at
from micro_projects.disclosure.log.writer import part_hash
from micro_projects.disclosure.notices.ruleset_reuse import check_skipped_periods
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.disclosure.printouts.integrity import CHECKS as SHEET_CHECKS
from micro_projects.disclosure.redactions.integrity import CHECKS as REDACTION_CHECKS
from micro_projects.disclosure.signing.integrity import CHECKS as LOG_CHECKS
from micro_projects.extensions import db
from micro_projects.kernel import canonical, random_draw
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.tlog import merkle
from micro_projects.web import sole_community
from micro_projects.web.i18n.messages import format_message

GATES = "2 gates"
LOG = "10 log"
DISCLOSED = "12 disclosed"
Parts = dict[int, dict[str, ContentPart]]
AT_ONCE = 1_000
"""The number of log entries loaded per batch."""


# Invariant 2


def check_notice_holds() -> Iterator[Finding]:
    """Yield a finding for each notice hold released too early or while an objection was open.

    If the period was extended after the release, the release is compared with the end that applied at the time.
    """
    earlier_end: Any = select(NoticeExtension.ended_at).where(
        NoticeExtension.notice_id == Notice.id, NoticeExtension.at > NoticeSubject.released_at
    )
    query = select(Notice, NoticeSubject, earlier_end.order_by(NoticeExtension.id).limit(1).scalar_subquery())
    query = query.join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
    for notice, notice_subject, ended_at in db.session.execute(
        query.where(NoticeSubject.released_at.is_not(None))
    ):
        box_checked = notice.letter_box_at is not None
        at = ended_at or gate_at(notice.gate_confirmed_at, notice.gate_unconfirmed_at, box_checked)
        if at is None or (notice_subject.released_at is not None and notice_subject.released_at < at):
            yield Finding(
                GATES,
                f"notice {notice.code} released subject {notice_subject.subject_id} before the notice "
                "period ended",
            )
    open_then = or_(
        Objection.state.in_(OPEN_STATES),
        Objection.state == "upheld",
        Objection.state_since > NoticeSubject.released_at,
    )
    released_despite_objection = (
        select(Notice.code, NoticeSubject.subject_id, Objection.code)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .join(Objection, Objection.notice_id == Notice.id)
        .where(
            or_(Objection.subject_id.is_(None), Objection.subject_id == NoticeSubject.subject_id),
            Objection.entered_at <= NoticeSubject.released_at,
            open_then,
        )
    )
    for code, subject, objection in db.session.execute(released_despite_objection):
        yield Finding(
            GATES, f"notice {code} released subject {subject} despite the open objection {objection}"
        )


def check_actions_during_holds(
    acts: Mapping[str, str],
    *,
    votes: Mapping[str, str] | None = None,
    reviews: Sequence[str] = (),
    exempt: Sequence[int] = (),
) -> Iterator[Finding]:
    """Yield an integrity finding for each audited action taken while a public notice was still holding its subject
    back.

    `acts` maps an action to the notice kind it must wait for. `votes` maps a notice kind to the vote action after
    which a new notice is required. Actions taken from a state in `reviews`, or on subjects with
    ids in `exempt`, are not checked.
    """
    for kind in sorted(set(acts.values())):
        was_released = _was_released_by_notice(kind)
        if votes and kind in votes:
            was_released &= ~_has_vote_since_notice(kind, votes[kind])
        query = select(AuditEntry.act, AuditEntry.subject_kind, AuditEntry.subject_id)
        query = query.where(AuditEntry.act.in_([act for act, notice in acts.items() if notice == kind]))
        query = query.where(*(~AuditEntry.facts.contains(f'"from":"{state}"') for state in reviews))
        query = query.where(AuditEntry.subject_id.not_in(exempt))
        for act, subject_kind, subject_id in db.session.execute(query.where(~was_released)):
            yield Finding(
                GATES,
                f"{subject_kind} {subject_id}: {act} was performed before its {kind} notice took effect",
            )


def _was_released_by_notice(kind: str) -> ColumnElement[bool]:
    """Match an `AuditEntry` made after the latest notice of `kind` had released the subject."""
    released = (
        select(NoticeSubject.released_at)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(NoticeSubject.subject_id == AuditEntry.subject_id, Notice.kind == kind)
        .where(Notice.posted_at < AuditEntry.at)
        .order_by(Notice.id.desc())
        .limit(1)
        .scalar_subquery()
    )
    return released.is_not(None) & (released <= AuditEntry.at)


def _has_vote_since_notice(kind: str, act: str) -> ColumnElement[bool]:
    """Match an `AuditEntry` after a vote (`act`) with no notice of `kind` between, bar supplements."""
    vote = get_alias(AuditEntry, "vote")
    full_notices = select_full_notice_times(kind, vote.subject_id).where(
        Notice.posted_at.between(vote.at, AuditEntry.at)
    )
    before = (vote.subject_id == AuditEntry.subject_id) & (vote.id < AuditEntry.id)
    return exists().where(before, vote.act == act, ~full_notices.exists()).correlate(AuditEntry)


# Invariants 10 and 12


def log_findings(session: Session | None = None) -> Iterator[Finding]:
    """Yield a finding for each inconsistency between a log's entries, Merkle tree and content.

    Entries are read in batches, because a district's log can hold a million. Masked copies are not read:
    a backup is checked before it is migrated, and may lack their table. Texts are rebuilt in the wording of the
    database that is checked, which need not be this process's own.
    """
    session = session or db.session()
    community = find_sole_community(session) or sole_community.IN_DISTRICT
    for log in session.scalars(select(Log).order_by(Log.id)).all():
        leaves: list[bytes] = []
        gap = False
        for entries in _iter_entry_batches(session, log):
            gap = gap or [entry.index for entry in entries] != list(
                range(len(leaves), len(leaves) + len(entries))
            )
            parts = _load_content_parts(session, log, entries[0].index, entries[-1].index)
            for entry in entries:
                if merkle.leaf_hash(entry.entry) != entry.leaf:
                    yield Finding(LOG, f"log {log.code}: entry {entry.index} does not match its leaf hash")
                yield from _check_entry_content(log, entry, parts[entry.index], community)
            leaves += [entry.leaf for entry in entries]
        if gap or len(leaves) != log.size:
            yield Finding(
                LOG,
                f"log {log.code}: entries are missing or misnumbered ({len(leaves)} stored, {log.size} expected)",
            )
        yield from _check_merkle_tree(session, log, leaves)


def _iter_entry_batches(session: Session, log: Log) -> Iterator[Sequence[LogEntry]]:
    query = select(LogEntry).where(LogEntry.log_id == log.id).order_by(LogEntry.index).limit(AT_ONCE)
    query = query.options(defer(LogEntry.shown_instead))
    after = -1
    while entries := session.scalars(query.where(LogEntry.index > after)).all():
        yield entries
        after = entries[-1].index


def _check_merkle_tree(session: Session, log: Log, leaves: list[bytes]) -> Iterator[Finding]:
    nodes = select(LogNode.level, LogNode.index, LogNode.hash).where(LogNode.log_id == log.id)
    stored_nodes = session.execute(
        nodes.order_by(LogNode.level, LogNode.index).execution_options(yield_per=AT_ONCE)
    )
    if any(
        stored is None or tuple(stored) != computed
        for stored, computed in zip_longest(stored_nodes, _compute_merkle_nodes(leaves))
    ):
        yield Finding(LOG, f"log {log.code}: the stored Merkle tree does not match the entries")


def _compute_merkle_nodes(leaves: list[bytes]) -> Iterator[tuple[int, int, bytes]]:
    """Yield (level, index, hash) for every complete Merkle node over `leaves`, lowest level first."""
    level = 0
    while leaves:
        yield from ((level, index, digest) for index, digest in enumerate(leaves))
        leaves = [merkle.node_hash(*pair) for pair in zip(leaves[::2], leaves[1::2], strict=False)]
        level += 1


def _load_content_parts(session: Session, log: Log, first: int, last: int) -> Parts:
    """Load the parts of entries `first` to `last` inclusive, by index and name."""
    parts: Parts = defaultdict(dict)
    within = (ContentPart.log_id == log.id, ContentPart.index >= first, ContentPart.index <= last)
    for part in session.scalars(select(ContentPart).where(*within).options(defer(ContentPart.shown_instead))):
        parts[part.index][part.name] = part
    return parts


def _check_entry_content(
    log: Log, entry: LogEntry, parts: Mapping[str, ContentPart], community: sole_community.SoleCommunity
) -> Iterator[Finding]:
    """Yield a finding for each mismatch between an entry's hashed JSON and its manifest, columns and parts."""
    where = f"log {log.code}: entry {entry.index}"
    fields: Any = canonical.load(entry.entry)
    if fields["content"] != f"sha256:{hashlib.sha256(entry.manifest).hexdigest()}" or (
        entry.content != hashlib.sha256(entry.manifest).digest()
    ):
        yield Finding(DISCLOSED, f"{where}: its manifest does not match the published hash")
    subject = (
        f"{entry.subject_kind}:{entry.subject_code}" if entry.subject_kind and entry.subject_code else None
    )
    columns = (entry.kind, subject, entry.supersedes)
    if columns != (fields["kind"], fields["subject"], fields["supersedes"]):
        yield Finding(
            DISCLOSED, f"{where}: its stored kind, subject or correction link differs from the published one"
        )
    if entry.supersedes is not None and not 0 <= entry.supersedes < entry.index:
        yield Finding(
            DISCLOSED, f"{where}: it corrects entry {entry.supersedes}, which is not an earlier entry"
        )
    manifest_hashes = {part["name"]: part["hash"] for part in canonical_parts(entry)}
    if set(parts) != set(manifest_hashes):
        yield Finding(DISCLOSED, f"{where}: its stored parts differ from its manifest")
    for name, part in parts.items():
        if (
            part.body is not None
            and part.salt is not None
            and part_hash(part.salt, part.body).hex() != manifest_hashes.get(name)
        ):
            yield Finding(DISCLOSED, f"{where}: part {name} was changed after publication")
    text = parts.get("text")
    if (
        text is not None
        and text.body is not None
        and text.body.decode() != _rebuild_entry_message(entry, community)
    ):
        yield Finding(DISCLOSED, f"{where}: its displayed text differs from the published text")


def _rebuild_entry_message(entry: LogEntry, community: sole_community.SoleCommunity) -> str | None:
    """Rebuild an entry's Chinese message from its stored arguments; return None if they are missing or invalid."""
    try:
        facts: Any = canonical.load(entry.sentence_facts.encode())
        with sole_community.assume(community):
            return format_message(entry.sentence, facts, "zh")
    except KeyError, TypeError, ValueError:
        return None


def canonical_parts(entry: LogEntry) -> Any:
    """Return the parts listed in an entry's manifest, each with name, media type, size and salted hash."""
    manifest: Any = canonical.load(entry.manifest)
    return manifest["parts"]


def notices_logged() -> Iterator[Finding]:
    query = (
        select(Notice.code)
        .outerjoin(LogEntry, and_(LogEntry.log_id == Notice.log_id, LogEntry.index == Notice.log_index))
        .where(
            or_(
                LogEntry.index.is_(None),
                LogEntry.subject_code != Notice.code,
                LogEntry.kind != "notice." + Notice.kind,
            )
        )
    )
    for code in db.session.scalars(query):
        yield Finding(LOG, f"notice {code} has no matching entry in the public log")


def check_draws() -> Iterator[Finding]:
    """Repeat every completed random draw and yield a finding for each that gives a different result."""
    population: dict[int, dict[str, DrawEntrant]] = defaultdict(dict)
    for place in db.session.scalars(select(DrawEntrant)):
        population[place.lot_id][place.code] = place
    for row in db.session.scalars(select(RandomDraw).where(RandomDraw.drawn_at.is_not(None))):
        places = population[row.id]
        result = random_draw.draw(places, row.log_root, row.number or "")
        ranks = {code: rank for rank, code in enumerate(result.order, 1)}
        if result.seed != row.seed or ranks != {code: place.rank for code, place in places.items()}:
            yield Finding(DISCLOSED, f"random draw {row.code}: repeating it gives a different result")


def outage() -> Iterator[Finding]:
    """Yield a finding while an outage is ongoing, because it stops notice, voting and appeal periods from ending."""
    if (ongoing_outage := current_outage()) is not None:
        yield Finding(
            "uptime",
            f"the scheduler has been unable to load the home page since {ongoing_outage.starts_at}; notice, "
            "voting and appeal periods cannot end until it can",
        )


CHECKS = (
    check_notice_holds,
    check_skipped_periods,
    log_findings,
    notices_logged,
    check_draws,
    check_corrections,
    outage,
    *LOG_CHECKS,
    *REDACTION_CHECKS,
    *SHEET_CHECKS,
)
