"""Commands for petitions to convene a session, by a fifth of the members or the cycle's set number of residents."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters import actions as inbox
from micro_projects.community.people import queries as people
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.requirements import rules as requirement_rules
from micro_projects.deliberation.council.requirements.models import Requirement, RequirementSignature
from micro_projects.deliberation.council.requirements.rules import MEMBERS, RESIDENTS
from micro_projects.deliberation.council.sessions import queries, requirement_queries, rules
from micro_projects.disclosure.facts.own_parts import mark_user_text
from micro_projects.disclosure.log.disclosing import disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

REACHED = {
    MEMBERS: N_("%(signed)d名议事会成员（五分之一以上）要求就“%(topic)s”开会，召集人应在%(until)s前召集。"),
    RESIDENTS: N_("%(signed)d名居民联名要求议事会就“%(topic)s”开会，召集人应在%(until)s前召集。"),
}
OVERDUE = {
    MEMBERS: N_("议事会成员要求就“%(topic)s”开会，期限%(until)s已过，召集人还没有召集；街道可以代为召集。"),
    RESIDENTS: N_(
        "居民联名要求议事会就“%(topic)s”开会，期限%(until)s已过，召集人还没有召集；街道可以代为召集。"
    ),
}


def start(
    by: Actor, place: Place, topic: str, now: datetime, *, who: str = MEMBERS, entry_code: str = ""
) -> Requirement:
    """Start and return a petition to convene a session on `topic`, adding the first signature.

    `who` is ``members`` or ``residents``. Raises `Refused` if that group already has an open petition.
    """
    permit(by, "requirement.start", place.id, place.path)
    require(who in requirement_rules.BY, refusals.WRONG_CHOICE)
    require(topic, refusals.EMPTY_TEXT)
    there = requirement_queries.requirement(place.id, who)
    require(there is None or there[0].state != "open", refusals.ONE_AT_A_TIME)
    pack = cycles.pack_of(place.id)
    members = len(queries.members(place.id, now.astimezone(ZONE).date()))
    requirement = Requirement(
        place_id=place.id,
        path=place.path,
        by=who,
        needed=requirement_rules.needed(who, members, pack.residents_require),
        days=pack.require_days,
        topic=topic,
        started_at=now,
        state=rules.REQUIREMENT.start,
        state_since=now,
    )
    db.session.add(requirement)
    db.session.flush()
    journal.write_audit_entry(
        by, "requirement.start", None, now, requirement=requirement.id, place=place.id, required_by=who
    )
    sign(by, requirement, now, entry_code=entry_code)
    return requirement


def sign(by: Actor, requirement: Requirement, now: datetime, *, entry_code: str = "") -> None:
    """Sign an open petition, once per person. A community worker passes `entry_code` to sign for a resident.

    The signature that reaches the threshold publishes the petition and starts the moderator's deadline to convene.
    """
    permit(by, "requirement.sign", requirement.place_id, requirement.path)
    require(requirement.state == "open", refusals.NO_REQUIREMENT)
    person = _signer(by, requirement, entry_code)
    require(not requirement_queries.has_signed(requirement.id, person), refusals.ALREADY_SIGNED)
    db.session.add(
        RequirementSignature(requirement_id=requirement.id, person_id=person, at=now, entered_by=by.id)
    )
    db.session.flush()
    behalf = person if person != by.id else None
    where = requirement.place_id
    journal.write_audit_entry(
        by, "requirement.sign", None, now, on_behalf_of=behalf, place=where, requirement=requirement.id
    )
    signed = requirement_queries.signatures(requirement.id)
    if signed >= requirement.needed:
        _reach(by, requirement, signed, now)


def _signer(by: Actor, requirement: Requirement, entry_code: str) -> int:
    """Return the signer's person id: `by`, or the resident whom a community worker names by roll code.

    Raises `Refused` if that person is not entitled to sign this kind of petition.
    """
    if requirement.by == MEMBERS:
        require(by.holds(frozenset({"council_member"}), requirement.path), refusals.MEMBERS_SIGN)
        return by.id
    if entry_code:
        require(by.holds(frozenset({"worker"}), requirement.path), refusals.COUNTER_ONLY)
        entry = people.listed(entry_code.strip(), requirement.place_id).entry
        require(entry.removed_at is None, NOT_ON_ROLL)
        return entry.person_id
    require(by.roll_entry(requirement.place_id) is not None, NOT_ON_ROLL)
    return by.id


def _reach(by: Actor, requirement: Requirement, signed: int, now: datetime) -> None:
    """Mark a petition as having enough signatures, set the deadline to convene, notify moderators and publish it."""
    until = places.due_after(now, requirement.days)
    requirement.due_at = until
    journal.apply_transition(requirement, rules.REQUIREMENT, "reach", by=by, at=now, signed=signed)
    moderators = people.holders(requirement.path, now, ["moderator"])
    place = db.session.get_one(Place, requirement.place_id)
    letter = notifications.REQUIRED if requirement.by == MEMBERS else notifications.REQUIRED_BY_RESIDENTS
    inbox.send_notification(
        (m.person_id for m in moderators),
        build_message(letter, until=until),
        f"/c/{place.code}/sessions/new",
        now,
    )
    _disclose(
        requirement,
        "session.required",
        build_message(REACHED[requirement.by], signed=signed, topic=requirement.topic, until=until),
        now,
        signed,
    )


def overdue(by: Actor, requirement: Requirement, now: datetime) -> None:
    """Publish that a petitioned session was not convened in time, which lets an officer convene it; run by the
    scheduler.
    """
    permit(by, "requirement.overdue", requirement.place_id, requirement.path)
    assert requirement.due_at is not None
    requirement.overdue_at = now
    journal.write_audit_entry(
        by, "requirement.overdue", None, now, place=requirement.place_id, requirement=requirement.id
    )
    told = build_message(OVERDUE[requirement.by], topic=requirement.topic_told, until=requirement.due_at)
    _disclose(
        requirement, "session.requirement_overdue", told, now, requirement_queries.signatures(requirement.id)
    )


def lapse(by: Actor, requirement: Requirement, now: datetime) -> None:
    """Mark a petition as lapsed because too few signed within 30 days; run by the scheduler."""
    permit(by, "requirement.lapse", requirement.place_id, requirement.path)
    journal.apply_transition(requirement, rules.REQUIREMENT, "lapse", by=by, at=now)


def _disclose(requirement: Requirement, kind: str, sentence: Sentence, now: datetime, signed: int) -> None:
    """Append an entry about a session petition to the public log."""
    disclose(
        kind,
        sentence,
        place_id=requirement.place_id,
        path=requirement.path,
        at=now,
        facts={
            "due_at": requirement.due_at.isoformat() if requirement.due_at else None,
            "needed": requirement.needed,
            "required_by": requirement.by,
            "signed": signed,
            "topic": mark_user_text(
                requirement.topic if kind == "session.required" else requirement.topic_told
            ),
        },
    )
