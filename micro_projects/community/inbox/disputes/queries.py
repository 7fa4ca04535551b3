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
from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments.queries import find_doubted
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.extensions import db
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
        if not (self.dispute and self.dispute.answered_by):
            return ""
        ids = filter(None, (self.dispute.proposed_by, self.dispute.answered_by))
        return str(_("、")).join(db.session.get_one(Person, person_id).public_name for person_id in ids)

    @property
    def code(self) -> str:
        """The meeting, project or round that it is about; else empty."""
        return self.letter.url.split("/")[2] if self.kind in ("meeting", "paper", "ballot") else ""

    @property
    def repair(self) -> str:
        """How an upheld dispute stands, as a message id; else empty."""
        if not self.dispute or self.dispute.outcome != "upheld":
            return ""
        return (
            rules.MARKED
            if self.dispute.is_marked
            else rules.REPAIRED
            if self.dispute.closed_at
            else rules.AWAITS_REPAIR
        )

    @property
    def text(self) -> str:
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


def find_examiners(scope: Scope, dispute: OwnDispute) -> Examiners:
    """Return the examining role and its people. Whoever keeps the roll or the accounts could be behind any record."""
    barred = {dispute.person_id, dispute.recorder_id, *map(int, dispute.involved.split())}
    barred |= scope.load_once(_load_doubted)
    for keeper in ("worker", "admin"):
        barred |= scope.find_holders(keeper, dispute.place_id)
    offices = [frozenset({role}) for role in rules.list_examining_roles(dispute.kind)]
    proposer_id = None if dispute.outcome else dispute.proposed_by
    return choose_examiners(scope, dispute.place_id, offices, barred, barred, proposer_id)


def choose_examiners(
    scope: Scope,
    place_id: int,
    offices: Sequence[frozenset[str]],
    barred: Collection[int | None],
    barred_members: Collection[int | None],
    proposer_id: int | None,
) -> Examiners:
    """Return the first of `offices` in which somebody may examine a dispute or, failing all, two or more members."""
    for roles in offices:
        if people := scope.find_people(roles, place_id, excluding=barred):
            return Examiners(roles, people)
    members = scope.find_people(rules.MEMBERS, place_id, excluding={*barred_members, proposer_id})
    if len(members) >= (1 if proposer_id else 2):
        return Examiners(rules.MEMBERS, members)
    return Examiners(offices[0], frozenset())


def _load_doubted(scope: Scope) -> set[int]:
    return find_doubted(list(scope.actors), scope.now)
