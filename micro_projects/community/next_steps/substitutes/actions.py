"""Name a substitute. They get an ordinary term in the role, so every rule about its holders applies to them."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.next_steps.substitutes import queries
from micro_projects.community.next_steps.substitutes.queries import Purpose
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

YOU_STAND_IN = N_(
    "%(name)s请您在%(place)s代行%(role)s职责，%(until)s起不再代理。请在“待办”中查看需办理的事项。"
)
COLLEAGUE_STANDS_IN = N_(
    "%(name)s现于%(place)s代行%(role)s职责，%(until)s起不再代理。如已无需代理，您可提前终止。"
)


def name_substitute(
    by: Actor, place: Place, purpose: Purpose, person_id: int, until_on: date, now: datetime
) -> Substitution:
    """Lend a role in one area until `until_on` and publish that, if the person can then really act."""
    permit(by, "substitution.appoint", place.id, place.path)
    require(person_id != by.id, leave_rules.NOT_ONESELF)
    opening = require_found(queries.find_opening(by, place, purpose, now), leave_rules.NOT_NEEDED)
    chosen = [person for person in opening.candidates if person.id == person_id]
    require(chosen, leave_rules.UNSUITABLE)
    today = now.astimezone(ZONE).date()
    leave_rules.require_end_date(until_on, today, leave_rules.LONGEST_TERM)
    holder_ids = {holder.person_id for holder in people_queries.holders(place.path, now, [opening.role])}
    holding = people_actions.add_role_holding(
        by, place.id, person_id, opening.role, from_on=today, until_on=until_on, now=now, acting=True
    )
    db.session.flush()
    substitution = Substitution(
        holding_id=holding.id,
        person_id=person_id,
        named_by=by.id,
        cause=opening.cause,
        leave_id=opening.leave.id if opening.leave else None,
        state=leave_rules.MACHINE.start,
        state_since=now,
    )
    db.session.add(substitution)
    db.session.flush()
    step = opening.step
    code = step.record.code if step and not step.record.confidential else ""
    audit_trail.apply_transition(
        substitution,
        leave_rules.MACHINE,
        "appoint",
        by=by,
        at=now,
        place=place.id,
        person=person_id,
        role=opening.role,
        code=code,
    )
    people_hookspecs.substitute_named.emit(holding, opening.cause, by, now)
    # Taking a role can itself bring a conflict to light, such as a tie to the contractor.
    require(
        not step or queries.filter_able(chosen, step, Scope({place.id: place.path}, now)),
        leave_rules.UNSUITABLE,
    )
    facts = {
        "place": place.name,
        "role": build_message(ROLES[opening.role]),
        "until": {"day": until_on.isoformat()},
    }
    people_hookspecs.notify_people.emit(
        [person_id], build_message(YOU_STAND_IN, name=by.name, **facts), "/desk", now
    )
    message = build_message(COLLEAGUE_STANDS_IN, name=chosen[0].name, **facts)
    people_hookspecs.notify_people.emit(holder_ids - {by.id}, message, f"/people/{place.code}/leave", now)
    return substitution
