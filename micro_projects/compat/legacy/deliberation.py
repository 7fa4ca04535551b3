"""Former definitions of `micro_projects.deliberation`."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import Any

from flask_babel import lazy_gettext as _l
from sqlalchemy import func, select
from wtforms import DateField, SelectField, StringField, SubmitField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.community.journal.models import JournalEntry, SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.deliberation.conduct.models import HiddenReading
from micro_projects.deliberation.council.motions.vote_effects import void_about_each
from micro_projects.deliberation.council.recusals.actions import interests_in_each
from micro_projects.deliberation.council.recusals.finding import Asked, grounds_of
from micro_projects.deliberation.council.refusals import NO_SESSION
from micro_projects.deliberation.council.seats.models import ByElection, CouncilSeat, Vacancy
from micro_projects.deliberation.council.seats.queries import vacancies_in, waiting_in
from micro_projects.deliberation.council.sessions.actions import check_in_all
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    CouncilSession,
    CouncilVote,
    Motion,
)
from micro_projects.deliberation.council.sessions.queries import decided_about_each, name, named
from micro_projects.deliberation.council.sessions.rules import CHOSEN
from micro_projects.deliberation.discussion.comments.forms import SayingForm
from micro_projects.deliberation.discussion.opinions import price_rows
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.deliberation.discussion.opinions.queries import blocked, held
from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.models import Statement
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.tables.workbook import pasted
from micro_projects.web.forms import Form, at_most, required

# From deliberation.conduct.review_queries


def readings(review_id: int) -> int:
    """How often somebody looked at the hidden words."""
    query = select(func.count()).where(HiddenReading.review_id == review_id)
    return db.session.scalar(query) or 0


# From deliberation.council.hooks


def proposal_moved(proposal: Any, act: str, now: datetime) -> None:
    """Void the council's result on a proposal that was sent back."""
    if act == "return":
        void_about(who_took(proposal.ref, "proposal.return"), proposal.id, now)


# From deliberation.council.minutes.drafting_words

TO_RESIDENTS_BEFORE = N_("扣除回避后应到不足五人，不经议事会表决，交居民投票决定。")
"""As minutes of earlier versions say it; they are read in English too."""


# From deliberation.council.minutes.rules

LONGEST = 4000


# From deliberation.council.motions.vote_effects

VOTE_EFFECTS_TO_RESIDENTS_BEFORE = N_(
    "会议%(session)s第%(item)d项：扣除回避后应到人数只有%(base)d人，不足五人，不经议事会表决，直接交居民投票。"
)
"""As entries of earlier versions say it; the log is read in English too."""


def void_about(by: Actor, subject_id: int, now: datetime) -> None:
    """A proposal went back to be decided anew: the newest result on advancing it is void."""
    void_about_each(by, [subject_id], now)


# From deliberation.council.recusals.actions


def interests(session: CouncilSession, item: AgendaItem, people: Collection[int], on: date) -> dict[int, str]:
    """Who of these people, members or who decides instead, has an interest in an item's subject, and the ground."""
    return interests_in_each(session, [item], people, on).get(item, {})


# From deliberation.council.recusals.finding


def grounds(asked: Asked, members: Collection[int], on: date) -> dict[int, str]:
    """Members with an interest in a subject on a day, each with the first ground that holds."""
    return grounds_of([asked], members, on)[0]


# From deliberation.council.seats.queries


def waiting(place_ids: Sequence[int]) -> list[tuple[str, ByElection, int]]:
    """As `waiting_in`, by the places' ids and with their codes."""
    return [(place.code, row, number) for place, row, number in waiting_in(_paths(place_ids))]


def vacancies_below(place_ids: Sequence[int]) -> list[tuple[str, CouncilSeat, Vacancy]]:
    """As `vacancies_in`, by the places' ids and with their codes."""
    return [(place.code, seat_, vacancy) for place, seat_, vacancy in vacancies_in(_paths(place_ids))]


def _paths(place_ids: Sequence[int]) -> Sequence[str]:
    return db.session.scalars(select(Place.path).where(Place.id.in_(place_ids))).all()


# From deliberation.council.sessions.actions


def check_in(by: Actor, session: CouncilSession, person_id: int, channel: str, now: datetime) -> None:
    """A member is here: recorded by the moderator, or by oneself online. No proxies."""
    check_in_all(by, session, [person_id], channel, now)


# From deliberation.council.sessions.forms


class AddMember(Form):
    """A member's seat."""

    OPEN_ENDED = ("until_on",)

    login = StringField(_l("账号"), [required(), at_most(80)], description=_l("先建立账号，再登记为成员。"))
    seat = StringField(
        _l("席位"), [required(), at_most(40)], description=_l("例如：第一网格居民代表、商户代表。")
    )
    chosen = SelectField(_l("怎样产生"), choices=[SelectChoice(k, _l(v)) for k, v in CHOSEN.items()])
    interests = TextAreaField(
        _l("利害关系"),
        [at_most(400)],
        description=_l("工作单位、职务、物业和亲属里，可能与议题有关的。会公开。"),
    )
    from_on = DateField(_l("任期开始"), [required()])
    until_on = DateField(_l("任期结束（当天不再任职）"), [Optional()])
    submit = SubmitField(_l("登记成员"))


class EndMember(Form):
    """The end of a term."""

    on = DateField(_l("从哪一天起不再任职"), [required()])
    submit = SubmitField(_l("结束任期"))


# From deliberation.council.sessions.queries


def people_of(tokens: Collection[str]) -> dict[str, int]:
    """The people behind tokens of the page's own choices: one statement."""
    return {token: person for token, (person, _) in named(tokens).items()}


def passed_on(place_id: int) -> Sequence[tuple[Motion, str]]:
    """Motions of a community that wait for the sub-district, with their session's code."""
    query = (
        select(Motion, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == Motion.session_id)
        .where(SubjectRow.place_id == place_id, Motion.state == "to_office")
        .order_by(Motion.id)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def decided_about(subject_id: int) -> Sequence[Motion]:
    """Motions on a subject whose result stands, newest first."""
    return decided_about_each([subject_id]).get(subject_id, [])


def version(code: str) -> str:
    """Something that changes with every act on a session: one statement."""
    own = CouncilSession.id
    parts = (
        select(func.max(AgendaItem.state_since)).where(AgendaItem.session_id == own),
        select(func.max(Motion.state_since)).where(Motion.session_id == own),
        select(func.count(Motion.id)).where(Motion.session_id == own),
        select(func.count(Attendance.id)).where(Attendance.session_id == own),
        select(func.count(Attendance.left_at)).where(Attendance.session_id == own),
        select(func.max(CouncilVote.at)).where(CouncilVote.motion_id == Motion.id, Motion.session_id == own),
        select(func.count(CouncilVote.id)).where(
            CouncilVote.motion_id == Motion.id, Motion.session_id == own
        ),
    )
    query = (
        select(
            CouncilSession.state,
            *(part.correlate(CouncilSession).scalar_subquery() for part in parts),
        )
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(SubjectRow.kind == "session", SubjectRow.code == code)
    )
    row = require_found(db.session.execute(query).first(), NO_SESSION)
    return hashlib.sha256("|".join(map(str, row)).encode()).hexdigest()[:16]


def who_took(ref: Subject, act: str) -> Actor:
    """Whoever last took a step of a subject: what follows from it is journalled as theirs."""
    db.session.flush()
    query = select(JournalEntry.person_id).where(
        JournalEntry.subject_id == ref.id, JournalEntry.subject_kind == ref.kind, JournalEntry.act == act
    )
    person = db.session.scalar(query.order_by(JournalEntry.id.desc()).limit(1))
    return Actor(person, name(person)) if person is not None else CLOCK_ACTOR


# From deliberation.discussion.comments.forms


class CommentForm(SayingForm):
    """The name of `SayingForm` in 0.1.0."""


# From deliberation.discussion.opinions.price_rows

SAMPLE = "名称,单位,数量,单价\r\n"  # zh only


# From deliberation.discussion.opinions.queries


def may_advance(proposal: Proposal) -> bool:
    """Whether the council may advance a proposal: opinions on its text, not too dear, nothing owed (P7)."""
    return blocked(proposal) is None and not held(proposal)


# From deliberation.discussion.opinions.rules


def read_items(typed: str) -> tuple[list[Item], list[int]]:
    """Lines of “name, unit, quantity, unit price”, as typed or pasted from a table; and the lines that are not."""
    if not typed.strip():
        return [], []
    found = price_rows.read_prices(pasted(typed))
    return [row.cells["row"] for row in found.rows], [fault.line for fault in found.faults]


# From deliberation.discussion.photos.models

KINDS = ("comment", "question")


# From deliberation.viewpoints.queries


def statement(conversation_id: int, number: int) -> Statement:
    """One of them, hidden or not; refused (404) when there is none."""
    query = select(Statement).where(Statement.conversation_id == conversation_id, Statement.number == number)
    return require_found(db.session.scalar(query), rules.NO_STATEMENT)
