"""Find and describe the open objections that are holding back a subject."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from flask import render_template
from markupsafe import Markup
from sqlalchemy import Executable, Select, and_, or_, select

from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections import rules
from micro_projects.disclosure.objections.hold_messages import holds_nothing
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.web.i18n.messages import Sentence, build_message


class SubjectHolds(NamedTuple):
    """A subject's notices, oldest first, the open objections that hold it, and the closed ones."""

    notices: Sequence[Notice]
    objections: Sequence[Objection]
    closed: Sequence[Objection] = ()


def of_subject(subject_id: int) -> SubjectHolds:
    """Return a subject's notices and the objections to it, in one query."""
    notices: dict[int, Notice] = {}
    objections: list[Objection] = []
    closed: list[Objection] = []
    for notice, objection in db.session.execute(*_select_subject_holds(subject_id)):
        notices.setdefault(notice.id, notice)
        if objection is not None:
            (objections if objection.state in rules.OPEN else closed).append(objection)
    return SubjectHolds(list(notices.values()), objections, closed)


@built_once
def _select_subject_holds(subject_id: int) -> Executable:
    concerns = and_(Objection.notice_id == Notice.id, Objection.concerns(subject_id))
    return (
        select(Notice, Objection)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .outerjoin(Objection, concerns)
        .where(NoticeSubject.subject_id == subject_id)
        .order_by(Notice.id, Objection.number)
    )


def select_at(subject_id: object, kind: object, then: object) -> Select[Objection]:
    """Return a query for the objections to `kind` notices that were holding a subject at the time `then`."""
    return (
        select(Objection)
        .select_from(Objection)
        .join(Notice, Notice.id == Objection.notice_id)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(
            NoticeSubject.subject_id == subject_id,
            Notice.kind == kind,
            Objection.concerns(subject_id),
            Objection.entered_at <= then,
            or_(Objection.state.in_(rules.OPEN), Objection.state_since > then),
        )
    )


def describe_next_actor(objection: Objection) -> Sentence:
    """Return a message saying who must act next on an open objection, and by when."""
    office = build_message(rules.OFFICES[objection.office])
    facts = {"due": objection.due_at} | ({} if objection.state == "rejected" else {"office": office})
    return build_message(rules.WAITS_FOR[objection.state], **facts)


def render_holds(objections: Sequence[Objection]) -> Markup:
    """Render the list of objections holding a subject, for its page. Return empty markup if there are none."""
    if not objections:
        return Markup()
    goes_on = all(
        holds_nothing(db.session.get_one(Notice, key)) for key in {row.notice_id for row in objections}
    )
    page = render_template(
        "disclosure/objections/held.html", objections=objections, goes_on=goes_on, words=rules
    )
    return Markup(page)  # nosec B704 - a template of ours, escaped there
