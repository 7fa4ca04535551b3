"""Notifications of what was recorded in somebody's name, their disputes, and who examines them."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, select

from micro_projects.community.inbox.disputes import rules
from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments.queries import find_doubted
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.extensions import db
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import format_message


@dataclass(frozen=True, slots=True)
class OwnRecord:
    """A notification from `mark_disputable`, with its dispute."""

    letter: Notification
    facts: dict[str, Any]
    dispute: OwnDispute | None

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
        """The public name of whoever answered it."""
        if not (self.dispute and self.dispute.answered_by):
            return ""
        ids = filter(None, (self.dispute.proposed_by, self.dispute.answered_by))
        return str(_("、")).join(db.session.get_one(Person, person_id).public_name for person_id in ids)

    @property
    def text(self) -> str:
        """The notification, in the reader's language."""
        return format_message(_(self.letter.msgid), self.facts, language())


def list_records(*conditions: ColumnElement[bool]) -> list[OwnRecord]:
    """Return the disputable notifications that meet the conditions, newest first."""
    query = (
        select(Notification, OwnDispute)
        .outerjoin(OwnDispute, OwnDispute.letter_id == Notification.id)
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


def find_examiners(scope: Scope, dispute: OwnDispute) -> tuple[str, frozenset[int]]:
    """Return the examining role and its people. Whoever keeps the roll or the accounts could be behind any record."""
    excluded = {dispute.person_id, dispute.recorder_id, *map(int, dispute.involved.split())}
    excluded |= scope.load_once(_load_doubted)
    for keeper in ("worker", "admin"):
        excluded |= scope.find_holders(keeper, dispute.place_id)
    roles = rules.list_examining_roles(dispute.kind)
    for role in roles:
        people = scope.find_people([role], dispute.place_id, excluding=excluded)
        if role == rules.MEMBER:
            people -= {dispute.proposed_by}
        if people:
            return role, people
    return roles[0], frozenset()


def _load_doubted(scope: Scope) -> set[int]:
    return find_doubted(list(scope.actors), scope.now)
