"""Correcting why a by-election was voided, or why a member left. The voiding and the vacancy stay."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.deaths.queries import is_deceased
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.seats import queries, rules
from micro_projects.deliberation.council.seats.election_actions import SYSTEM_REASONS
from micro_projects.deliberation.council.seats.models import ByElection, CouncilMember
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.i18n.messages import build_message

ROLES = frozenset({"worker", "officer", "moderator"})
_VOIDED = N_("%(day)s补选的无效原因")
_LEFT = N_("第%(number)d任成员的离任原因")
_TELL_CORRECTED = N_("您不再担任议事会成员的原因已更正为：%(reason)s。")
_DEATH_UNRECORDED = Refusal(
    "death_unrecorded",
    N_("该成员去世的情况尚未登记确认。"),
    N_("请先登记去世并由另一人确认，再更正离任原因。"),
    422,
)


class _VoidReason(RowRecord):
    kind = "void_reason"
    roles = ROLES
    hint = N_("补选无效的结论不能更正，席位须重新补选。")

    def list_cells(self) -> Sequence[Cell]:
        return [build_cell(self.row, "reason", N_("无效原因"), "line")]

    def list_interested(self) -> Collection[int]:
        return with_households([nominee.row.person_id for nominee in queries.candidates(self.row.id)])


class _LeavingReason(RowRecord):
    kind = "leaving_reason"
    roles = ROLES
    allows_clerical = False
    hint = N_("离任日期和席位空缺不变。如并未离任，请本人在消息中提出记录不实。")

    def list_cells(self) -> Sequence[Cell]:
        return [build_cell(self.row, "left_why", N_("离任原因"), "choice", choices=tuple(rules.LEFT.items()))]

    def list_interested(self) -> Collection[int]:
        return with_households([self.row.person_id])

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Require of the new reason what registering it would have required."""
        member: CouncilMember = self.row
        if edit.values["left_why"] == "off_roll":
            entry = people_queries.entry_of(member.person_id)
            require(entry is None or entry.place_id != member.place_id, rules.NOT_OFF_ROLL)
        if edit.values["left_why"] == "deceased":
            query = select(is_deceased(CouncilMember.person_id)).select_from(CouncilMember)
            require(db.session.scalar(query.filter_by(holding_id=member.holding_id)), _DEATH_UNRECORDED)
        return Assessment()

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Also tell the member, who would know if it were false."""
        super().apply(by, edit, now)
        if self.row.left_why != "deceased":
            message = build_message(_TELL_CORRECTED, reason=build_message(rules.LEFT[self.row.left_why]))
            inbox.send_notification([self.row.person_id], message, f"/corrections/{self.code}", now)


def list_seat_records(subject: SubjectRow) -> list[Correctable]:
    """Return the reasons that people gave, numbered by the seat's by-elections and by its terms."""
    seat = queries.seat(subject.place_id, rules.read_seat_number(subject.code))
    place = db.session.get_one(Place, subject.place_id)
    page = Link("council.council_seat", {"place": place.code, "number": seat.number})
    owner = (subject, subject.code)
    records: list[Correctable] = []
    elections = db.session.scalars(select(ByElection).filter_by(seat_id=seat.id).order_by(ByElection.id))
    for number, election in enumerate(elections, 1):
        if election.reason and election.reason not in SYSTEM_REASONS:
            label = build_message(_VOIDED, day={"day": election.held_on.isoformat()})
            records.append(_VoidReason(*owner, election.id, label, page, election, number=number))
    terms = select(CouncilMember).filter_by(seat_id=seat.id).order_by(CouncilMember.holding_id)
    for number, member in enumerate(db.session.scalars(terms), 1):
        if member.left_why:
            label = build_message(_LEFT, number=number)
            records.append(_LeavingReason(*owner, member.holding_id, label, page, member, number=number))
    return records
