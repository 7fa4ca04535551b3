"""Load the year's notices with their posting, objection box and objections."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import Select, case, func, or_, select

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.summaries.models import DiscussionSummary
from micro_projects.disclosure.boards.queries import is_proof_awaited
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.reports.compliance import rules
from micro_projects.reports.compliance.rules import Check, Disclosure
from micro_projects.reports.rules import group_rows
from micro_projects.reports.scope import Scope
from micro_projects.supervision.audits.flags.rules import POSTING_DAYS

Disclosures = defaultdict[tuple[int, str], list[Disclosure]]
"""Notices by subject id and kind, oldest first."""


class NoticeFailure(NamedTuple):
    code: str
    """The notice's or the objection's."""
    kind: str
    label: str
    url: str
    days: rules.PostingDays | None = None


def load_notices(
    scope: Scope, verified: Mapping[str, Check], now: datetime
) -> tuple[Disclosures, list[NoticeFailure]]:
    """Return each subject's notices, and the failures of all notices, whether or not they led to a project."""
    query = (
        select(
            NoticeSubject.notice_id, NoticeSubject.subject_id, NoticeSubject.released_at, NoticeSubject.gated
        )
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(Notice.cycle_id.in_(scope.select_cycles()))
    )
    subjects = group_rows(db.session.execute(query).all(), lambda row: row[0])
    notices = group_rows(db.session.execute(_select_notices(scope, now)).all(), lambda row: row[0])
    calendar = place_queries.calendar()
    get_edition = cache(place_queries.edition)
    get_period = cache(_read_period)
    disclosures: Disclosures = defaultdict(list)
    failures: list[NoticeFailure] = []
    for notice_id, rows in notices.items():
        notice = rows[0]
        code, kind, posted_at, ends_at = notice[1:5]
        url = f"/notices/{code}"
        required_end = posted_at
        board_due_at = posted_at
        if ends_at:
            days = get_period(notice.pack_json, notice.simplified, kind)
            required_end = add_working_days(posted_at, days, get_edition(notice.calendar_version))
            board_due_at = add_working_days(posted_at, POSTING_DAYS, calendar)
        dates = (posted_at, ends_at, required_end, board_due_at, notice.on_board_at)
        objections = rows if notice.objection else []
        # Most subjects of a notice fare alike, and share one value.
        variants: dict[tuple[object, ...], Disclosure] = {}
        for _notice_id, subject_id, released_at, gated in subjects[notice_id]:
            unanswered, overdue = _find_objections(objections, subject_id) if objections else ("", "")
            key = (released_at, gated, unanswered, overdue)
            if key not in variants:
                box_due_at = released_at or (
                    max(now, notice.gate_unconfirmed_at) if gated and ends_at else None
                )
                variants[key] = Disclosure(
                    url,
                    *dates,
                    verified.get(code) or Check(False, url),
                    released_at,
                    unanswered,
                    is_summary=notice.is_summary,
                    overdue=overdue,
                    box_checked=rules.was_box_checked(notice.box_checked_at, box_due_at, now),
                    is_binding=bool(released_at or gated),
                    has_box=bool(notice.has_box),
                    box_checked_at=notice.box_checked_at,
                    posted_on=notice.posted_on,
                    awaits_proof=bool(notice.awaits_proof),
                )
            disclosures[subject_id, kind].append(variants[key])
        failures += [
            NoticeFailure(
                row.objection, kind, rules.CHECKS["answered_in_time"][1], f"/objections/{row.objection}"
            )
            for row in objections
            if row.is_overdue
        ]
        if ends_at:
            failures += [
                NoticeFailure(code, kind, omission.label, url, omission.days)
                for omission in rules.list_omissions(variants.values(), now)
            ]
    return disclosures, failures


def _read_period(pack_json: str, simplified: bool, kind: str) -> int:
    return Ruleset.thawed(pack_json.encode()).for_procedure(simplified).get_notice_days(kind) or 0


def _find_objections(objections: Sequence[Any], subject_id: int) -> tuple[str, str]:
    """Return the URLs of a subject's first unanswered and first overdue objection, or empty strings."""
    own = [row for row in objections if row.objected_id in (None, subject_id)]
    return (
        next((f"/objections/{row.objection}" for row in own if row.is_unanswered), ""),
        next((f"/objections/{row.objection}" for row in own if row.is_overdue), ""),
    )


def _select_notices(scope: Scope, now: datetime) -> Select[*tuple[Any, ...]]:
    on_board = select(func.min(PostingReport.on_board_at)).where(PostingReport.notice_id == Notice.id)
    posted_on = select(func.min(PostingReport.happened_on)).where(PostingReport.notice_id == Notice.id)
    unanswered = Objection.state.in_(("received", "acknowledged"))
    overdue = or_(Objection.missed_at.is_not(None), unanswered & (Objection.due_at < now))
    return (
        select(Notice.id, Notice.code, Notice.kind, Notice.posted_at, Notice.ends_at)
        .add_columns(
            Notice.simplified,
            Notice.calendar_version,
            Notice.has_box,
            Notice.box_checked_at.label("box_checked_at"),
            Notice.gate_unconfirmed_at,
            case((Notice.ends_at.is_not(None), Cycle.pack_json)).label("pack_json"),
            on_board.scalar_subquery().label("on_board_at"),
            posted_on.scalar_subquery().label("posted_on"),
            is_proof_awaited(now).label("awaits_proof"),
            DiscussionSummary.by_id.is_not(None).label("is_summary"),
            Objection.code.label("objection"),
            Objection.subject_id.label("objected_id"),
            unanswered.label("is_unanswered"),
            overdue.label("is_overdue"),
        )
        .join_from(Notice, Cycle, Cycle.id == Notice.cycle_id)
        .outerjoin(DiscussionSummary, DiscussionSummary.notice_id == Notice.id)
        .outerjoin(Objection, (Objection.notice_id == Notice.id) & (unanswered | overdue))
        .where(Notice.cycle_id.in_(scope.select_cycles()))
        .order_by(Notice.id, Objection.id)
    )
