"""The records whose disputes are confidential, and those of them that belong to the roll, accounts and offices."""

from __future__ import annotations

from datetime import date, datetime
from typing import ClassVar

from sqlalchemy import select

from micro_projects.community.inbox import hookspecs
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.records import DisputedRecord
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.roll.flat_queries import list_housemates
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

UPHELD = N_("%(name)s已查实一项记录有误：%(what)s。")
_BY_MEMBERS = N_("一项记录（%(what)s）没有可不回避的核查人，经两位议事会成员核实：%(outcome)s。")
_MARKED = N_("一项记录（%(what)s）经核实有误，且无法更正，特此标注。")
_DISTRICT_FIRST = ("district", "affairs", "auditor")


class PersonalRecord(DisputedRecord):
    """A record about one person. Only an answer by two members, or that it cannot be corrected, is published."""

    def announce_answer(self, by: Actor, now: datetime) -> None:
        """If it is upheld, also tell the members and the auditor, without naming the person."""
        dispute = self.dispute
        self.publish_answer(by, now)
        if dispute.outcome == "upheld":
            holders = people_queries.holders(db.session.get_one(Place, dispute.place_id).path, now)
            overseers = {
                holder.person_id for holder in holders if holder.role in ("council_member", "auditor")
            }
            message = build_message(UPHELD, name=by.name, what=build_message(rules.KINDS[dispute.kind]))
            letter = db.session.get(Notification, dispute.letter_id) if dispute.letter_id else None
            url = letter.url if letter and letter.topic else "/"
            send_notification(overseers - {by.id}, message, url, now, at_once=True)

    def publish_answer(self, by: Actor, now: datetime) -> None:
        dispute = self.dispute
        if dispute.agreed_by and dispute.outcome:
            what, outcome = rules.KINDS[dispute.kind], rules.OUTCOMES[dispute.outcome]
            message = build_message(_BY_MEMBERS, what=build_message(what), outcome=build_message(outcome))
            hookspecs.disclose_examination(message, dispute.place_id, self.code, dispute.examiner_ids, now)

    def announce_ending(self, by: Actor, now: datetime) -> None:
        dispute = self.dispute
        if dispute.ending == "marked":
            message = build_message(_MARKED, what=build_message(rules.KINDS[dispute.kind]))
            hookspecs.disclose_examination(message, dispute.place_id, self.code, dispute.examiner_ids, now)


class Ballot(PersonalRecord):
    @property
    def code(self) -> str:
        return self.told.letter.url.split("/")[2]

    def find_ending(self) -> str:
        """A secret ballot cannot be taken out of the box."""
        return "marked"


class Account(PersonalRecord):
    repairing_roles = ("worker",)
    repair_endpoint = "counter.counter"

    def find_ending(self) -> str | None:
        """It is repaired by being recovered or reset anew."""
        dispute = self.dispute
        later = queries.list_records(
            Notification.person_id == dispute.person_id, Notification.at > dispute.at
        )
        return "corrected" if any(record.kind == "account" for record in later) else None


class Flat(PersonalRecord):
    repairing_roles = ("worker", "admin")
    repair_endpoint = "people.roll"

    def find_ending(self) -> str | None:
        return (
            "corrected" if len(list_housemates(self.dispute.person_id)) != self.told.facts["count"] else None
        )


class Removal(PersonalRecord):
    examining_roles = _DISTRICT_FIRST
    repairing_roles = ("worker", "admin")
    repair_endpoint = "people.roll"

    def find_ending(self) -> str | None:
        entry = people_queries.entry_of(self.dispute.person_id)
        return "corrected" if entry and entry.place_id == self.dispute.place_id else None


class EndedRole(PersonalRecord):
    examining_roles = _DISTRICT_FIRST
    repairing_roles: ClassVar[tuple[str, ...]] = ("admin",)
    repair_endpoint = "people.place_roles"

    def find_ending(self) -> str | None:
        dispute, facts = self.dispute, self.told.facts
        ended_on = date.fromisoformat(facts["day"]["day"][:10])
        label = facts["role"]["said"][0]["msgid"] if dispute.kind == "role" else ROLES["council_member"]
        query = select(RoleHolding.role).filter_by(person_id=dispute.person_id, place_id=dispute.place_id)
        query = query.where(
            RoleHolding.until_on.is_(None) | (RoleHolding.until_on > ended_on), ~RoleHolding.acting
        )
        query = query.where(RoleHolding.until_on.is_distinct_from(RoleHolding.from_on))  # a cancelled renewal
        return "corrected" if any(ROLES[role] == label for role in db.session.scalars(query)) else None


class EndedSeat(EndedRole):
    """Upholding its dispute gives the seat back, so nobody has to repair it."""

    repairing_roles = ()

    def announce_answer(self, by: Actor, now: datetime) -> None:
        super().announce_answer(by, now)
        facts = self.told.facts
        if self.dispute.outcome == "upheld" and "holding_id" in facts:
            hookspecs.reinstate_seat(by, facts["holding_id"], facts["term_until"], now)
