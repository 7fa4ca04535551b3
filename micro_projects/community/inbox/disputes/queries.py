"""Notifications of what was recorded in somebody's name, their disputes, and who examines them."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, select

from micro_projects.community.inbox.disputes import rules
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.models import Person, RoleHolding, RollEntry
from micro_projects.community.people.queries import in_force
from micro_projects.community.people.rules import THEIRS_AFTER
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import format_message


class Examiners(NamedTuple):
    roles: frozenset[str]
    people: frozenset[int]


@dataclass(frozen=True, slots=True)
class OwnRecord:
    """A notification from `mark_disputable`, with its dispute."""

    letter: Notification
    facts: dict[str, Any]
    dispute: Dispute | None

    @property
    def kind(self) -> str:
        """A key of `rules.KINDS`, or `rules.ANSWER`."""
        return str(self.facts["dispute"])

    @property
    def outcome(self) -> str:
        """What its examiner found, in the reader's language; empty until then."""
        return _(rules.OUTCOMES[self.dispute.outcome]) if self.dispute and self.dispute.outcome else ""

    @property
    def examiner(self) -> str:
        ids = self.dispute.examiner_ids if self.dispute else ()
        return str(_("、")).join(db.session.get_one(Person, person_id).public_name for person_id in ids)

    @property
    def text(self) -> str:
        return format_message(_(self.letter.msgid), self.facts, language())


def list_records(*conditions: ColumnElement[bool]) -> list[OwnRecord]:
    """Return the disputable notifications that meet the conditions, newest first."""
    query = (
        select(Notification, Dispute)
        .outerjoin(Dispute, Dispute.letter_id == Notification.id)
        .where(Notification.facts.contains('"dispute":"'), *conditions)
        .order_by(Notification.id.desc())
    )
    return [
        OwnRecord(letter, json.loads(letter.facts), dispute) for letter, dispute in db.session.execute(query)
    ]


def list_recent_records(whose: ColumnElement[bool], now: datetime) -> list[OwnRecord]:
    """Return those of them that can still be disputed."""
    return list_records(whose, Notification.at > now - rules.SHOWN_FOR)


def find_last_flat(person_id: int) -> str | None:
    """Return where a person is listed, or was before their removal."""
    query = select(RollEntry.household).filter_by(person_id=person_id).order_by(RollEntry.id.desc())
    return db.session.scalar(query.limit(1))


def choose_examiners(
    scope: Scope,
    dispute: Dispute,
    offices: Sequence[frozenset[str]],
    barred: Collection[int | None],
    barred_members: Collection[int | None],
    recorder_id: int | None,
) -> Examiners:
    """Return the first of `offices` in which somebody may examine a dispute or, failing all, two or more members."""
    for roles in offices:
        people = scope.find_people(roles, dispute.place_id, excluding=barred)
        if people and recorder_id:
            people -= _find_appointees(scope, dispute, roles, recorder_id)
        if people:
            return Examiners(roles, people)
    members = scope.find_people(rules.MEMBERS, dispute.place_id, excluding=barred_members)
    answered = {opinion.examiner_id for opinion in dispute.opinions}
    waiting = answered if len(answered) == 1 else set()  # members who differ can each think again
    if len(members | answered) >= 2 and members - waiting:
        return Examiners(rules.MEMBERS, members - waiting)
    return Examiners(offices[0], frozenset())


def _find_appointees(scope: Scope, dispute: Dispute, roles: Collection[str], recorder_id: int) -> set[int]:
    """Return those whom the recorder chose for these roles, or would choose. They can examine only as members."""
    is_chosen = Substitution.named_by == recorder_id
    candidate_ids: set[int] = set()
    if recorder_id in scope.find_holders("admin", dispute.place_id):
        is_chosen |= RoleHolding.granted_alone_at > dispute.at - THEIRS_AFTER
        candidate_ids = {candidate.id for candidate in scope.assumed}
    query = select(RoleHolding.person_id).outerjoin(Substitution, Substitution.holding_id == RoleHolding.id)
    query = query.where(RoleHolding.role.in_(roles), in_force(scope.now.astimezone(ZONE).date()), is_chosen)
    return candidate_ids.union(db.session.scalars(query))


def list_disputes(*conditions: ColumnElement[bool]) -> Sequence[Dispute]:
    return db.session.scalars(select(Dispute).where(*conditions).order_by(Dispute.id)).all()
