"""Mark the notices whose basis became void, such as a result whose adoption lost its quorum.

The mark only repeats what the log says of that basis, so it needs no entry, and goes if a new vote restores it.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.notices import display
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

_REPOST = N_("公示%(notice)s已更正，请重新打印并替换公告栏上的原公示。")


def review_notices(subject_ids: Collection[int | None], now: datetime) -> None:
    """Bring the marks on these subjects' notices up to date."""
    listing = select(NoticeSubject.notice_id).where(NoticeSubject.subject_id.in_(subject_ids))
    query = select(Notice).where(Notice.id.in_(listing), Notice.kind.in_(("C1", "D2", "D3")))
    for notice in db.session.scalars(query).all():
        listed = {row.subject.id: row for row in log_queries.subjects(notice.id)}
        answers = disclosure_hookspecs.find_void_subjects.emit(notice.kind, notice, list(listed))
        void = {key for answer in answers for key in answer}
        is_final = any(not may_return for answer in answers for may_return in answer.values())
        is_whole = void == listed.keys() or any(listed[key].subject.kind != "proposal" for key in void)
        notice.awaits_vote = is_whole and not is_final
        mark_void(notice, [notice.code] if is_whole else [listed[key].code for key in void], now)


def mark_void(notice: Notice, codes: Collection[str], now: datetime) -> None:
    """Say on a notice that it is void for these subjects, or, given its own code, for all."""
    if set(codes) != set(notice.void_codes.split()):
        notice.void_codes = " ".join(sorted(codes))
        notice.void_changed_at = now
        disclosure_hookspecs.title_corrected.emit("notice", notice.id, now)
        ask_to_repost(notice, now)


def ask_to_repost(notice: Notice, now: datetime) -> None:
    """Tell the workers to replace a sheet that must still hang."""
    keep_until = display.get_keep_until(notice, None)
    if keep_until and now < keep_until:
        workers = {holder.person_id for holder in people_queries.holders(notice.path, now, ("worker",))}
        message = build_message(_REPOST, notice=notice.code)
        inbox.send_notification(workers, message, f"/notices/{notice.code}", now)
