"""Record leave and return, and end a substitute's term."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import queries, rules
from micro_projects.community.people.leave.models import Leave, Substitution
from micro_projects.community.people.leave.queries import ActingTerm
from micro_projects.community.people.rules import NO_PERSON, ROLES
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

RECORDED = N_(
    "%(name)s已为您登记请假，%(until)s返岗，其间您的工作可由他人代理。如登记有误，请打开本消息销假。"
)
TERM_ENDED = N_("您在%(place)s代行%(role)s职责的工作已结束。")


def record_leave(by: Actor, place: Place, person_id: int, until_on: date, now: datetime) -> None:
    """Record that an office holder is away, or change the date of their return.

    The holder keeps their permissions while away, so nobody can be locked out this way.
    """
    holder = _require_colleague(by, "people.record_leave", place, person_id, now)
    today = now.astimezone(ZONE).date()
    rules.require_end_date(until_on, today, rules.LONGEST_LEAVE)
    if current := queries.list_leaves([person_id], now):
        current[0].until_on = until_on
    else:
        db.session.add(Leave(person_id=person_id, from_on=today, until_on=until_on))
    audit_trail.write_audit_entry(
        by, "people.record_leave", None, now, person=person_id, place=place.id, until=until_on.isoformat()
    )
    if person_id != by.id:
        message = build_message(RECORDED, name=by.name, until={"day": until_on.isoformat()}, alert=True)
        own_area = holder.paths(*rules.OFFICES)[0].split("/")[-2]
        people_hookspecs.notify_people.emit([person_id], message, f"/people/{own_area}/leave", now)


def end_leave(by: Actor, place: Place, person_id: int, now: datetime) -> None:
    """Record an office holder's return, which ends the substitutions that covered their leave."""
    _require_colleague(by, "people.end_leave", place, person_id, now)
    leave = require_found(next(iter(queries.list_leaves([person_id], now)), None), rules.NOT_ON_LEAVE)
    leave.until_on = now.astimezone(ZONE).date()
    audit_trail.write_audit_entry(by, "people.end_leave", None, now, person=person_id, place=place.id)
    for term in queries.list_acting_terms(Substitution.leave_id == leave.id):
        _close_term(by, term, "end", now)


def end_substitution(by: Actor, term: ActingTerm, now: datetime) -> None:
    """End a substitute's term early. What they did in it stands."""
    permit(by, "substitution.end", term.place.id, term.place.path)
    require(rules.may_end_term(by, term.holding.person_id, term.holding.role, term.place.path), NOT_ALLOWED)
    _close_term(by, term, "end", now)


def expire_substitution(by: Actor, term: ActingTerm, now: datetime) -> None:
    """Close a substitution whose term, or the leave that it covered, is over. Called by the scheduler."""
    permit(by, "substitution.expire", term.place.id, term.place.path)
    require_due(term in queries.list_expired_terms(now))
    _close_term(by, term, "expire", now)


def _require_colleague(by: Actor, permission: str, place: Place, person_id: int, now: datetime) -> Actor:
    permit(by, permission, place.id, place.path)
    holder = require_found(people_queries.actor(person_id, now), NO_PERSON)
    require(rules.may_record_leave(by, holder), rules.NOT_A_COLLEAGUE)
    return holder


def _close_term(by: Actor, term: ActingTerm, transition: str, now: datetime) -> None:
    """Apply the closing transition, and publish the term's end if it is earlier than announced."""
    holding = term.holding
    place = term.place
    today = now.astimezone(ZONE).date()
    audit_trail.apply_transition(term.substitution, rules.MACHINE, transition, by=by, at=now, place=place.id)
    if (holding.until_on or date.max) > today:
        holding.until_on = today
        people_hookspecs.role_ended.emit(holding, now)
    message = build_message(TERM_ENDED, place=place.name, role=build_message(ROLES[holding.role]))
    people_hookspecs.notify_people.emit([holding.person_id], message, "/account", now)
