"""Find existing corrections of a notice, so that an upheld factual objection is not corrected twice."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.disclosure.log.models import LogEntry, Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.objections.queries import upheld
from micro_projects.extensions import db


def corrected_by(notice: Notice, subject_id: int) -> Notice | None:
    """Return the newest notice that directly or indirectly corrects `notice` for a subject, or None."""
    return corrected_each(notice, [subject_id]).get(subject_id)


def corrected_each(notice: Notice, subject_ids: Sequence[int]) -> dict[int, Notice]:
    """Return the newest correction of `notice` by subject id, omitting subjects that have none.

    This takes one query, or two if several logs are involved. Entries cannot reference another log, so there a
    correction is matched by the time its objection was upheld. That objection may be against an earlier notice in
    the chain, so those are read too.
    """
    query = (
        select(NoticeSubject.subject_id, Notice, LogEntry.supersedes)
        .select_from(Notice)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(Notice.kind == notice.kind, NoticeSubject.subject_id.in_(subject_ids))
        .order_by(Notice.id)
    )
    rows = db.session.execute(query).all()
    all_notices = {notice, *(row[1] for row in rows)}
    upheld_times = (
        _load_upheld_times(all_notices)
        if any(other.log_id != notice.log_id for other in all_notices)
        else set()
    )
    chains: dict[int, list[list[Notice]]] = {key: [] for key in subject_ids}
    for subject_id, later, corrects in rows:
        for chain in reversed(chains[subject_id]):
            if any(
                (earlier.id, later.posted_at) in upheld_times
                if earlier.log_id != later.log_id
                else earlier.log_index == corrects
                for earlier in chain
            ):
                chain.append(later)
                break
        else:
            chains[subject_id].append([later])
    return {
        key: chain[-1]
        for key, subject_chains in chains.items()
        for chain in subject_chains
        if notice in chain[:-1]
    }


def _load_upheld_times(notices: Iterable[Notice]) -> set[tuple[int, datetime | None]]:
    """Return (notice id, decision time) of the factual objections upheld against these notices."""
    query = select(Objection.notice_id, Objection.decided_at).where(
        Objection.notice_id.in_([notice.id for notice in notices]), Objection.outcome == "fact"
    )
    return {(row[0], row[1]) for row in db.session.execute(query)}


def was_upheld_with_same_reply(
    objection: Objection, notice: Notice, subject_id: int, together: Sequence[Objection] = ()
) -> bool:
    """Return whether a factual objection to the notice, outside `together`, was already upheld with the same reply."""
    answers = select(Objection.answer).where(
        Objection.notice_id == notice.id,
        upheld(subject_id),
        Objection.decided_at <= objection.decided_at,
        Objection.id.not_in([excluded.id for excluded in (objection, *together)]),
    )
    reply = (objection.answer or "").strip()
    return any((answer or "").strip() == reply for answer in db.session.scalars(answers))
