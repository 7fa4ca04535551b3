"""Commands for petitions to convene a session, by a fifth of the members or the cycle's set number of residents."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.petitions import rules as petition_rules
from micro_projects.deliberation.council.petitions.models import Petition, PetitionSignature
from micro_projects.deliberation.council.petitions.rules import MEMBERS, RESIDENTS
from micro_projects.deliberation.council.sessions import petition_queries, queries, rules
from micro_projects.deliberation.moderation.holding import hold_if_required
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.writer import disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

REACHED = {
    MEMBERS: N_("%(signed)d名议事会成员（五分之一以上）要求就“%(topic)s”开会，召集人应在%(until)s前召集。"),
    RESIDENTS: N_("%(signed)d名居民联名要求议事会就“%(topic)s”开会，召集人应在%(until)s前召集。"),
}
OVERDUE = {
    MEMBERS: N_(
        "议事会成员要求就“%(topic)s”开会，期限%(until)s已过，尚无召集会议的记录，由召集人负责；街道可以代为召集。"
    ),
    RESIDENTS: N_(
        "居民联名要求议事会就“%(topic)s”开会，期限%(until)s已过，尚无召集会议的记录，由召集人负责；街道可以代为召集。"
    ),
}

_NAME_THE_RESIDENT = Refusal("name_the_resident", N_("代办时须写明居民姓名。"), N_("请填写后再提交。"), 422)


def start(
    by: Actor, place: Place, topic: str, now: datetime, *, who: str = MEMBERS, entry_code: str = ""
) -> Petition:
    """Start a petition with its first signature; `who` is `members` or `residents`."""
    permit(by, "requirement.start", place.id, place.path)
    require(who in petition_rules.BY, refusals.WRONG_CHOICE)
    require(topic, refusals.EMPTY_TEXT)
    existing = petition_queries.requirement(place.id, who)
    require(existing is None or existing[0].state != "open", refusals.ONE_AT_A_TIME)
    ruleset = cycle_queries.ruleset_of(place.id)
    members = len(queries.members(place.id, now.astimezone(ZONE).date()))
    petition = Petition(
        place_id=place.id,
        path=place.path,
        by=who,
        needed=petition_rules.needed(who, members, ruleset.residents_require),
        days=ruleset.require_days,
        topic=topic,
        started_at=now,
        state=rules.REQUIREMENT.start,
        state_since=now,
    )
    db.session.add(petition)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "requirement.start", None, now, requirement=petition.id, place=place.id, required_by=who
    )
    sign(by, petition, now, entry_code=entry_code)
    if who != "members":
        hold_if_required("petition", petition.id, place.id, now)
    return petition


def sign(by: Actor, requirement: Petition, now: datetime, *, entry_code: str = "") -> None:
    """Sign an open petition, once per person. A community worker passes `entry_code` to sign for a resident.

    The signature that reaches the threshold publishes the petition and starts the moderator's deadline to convene.
    """
    permit(by, "requirement.sign", requirement.place_id, requirement.path)
    require(requirement.state == "open", refusals.NO_REQUIREMENT)
    person = _get_signer_id(by, requirement, entry_code)
    require(not petition_queries.has_signed(requirement.id, person), refusals.ALREADY_SIGNED)
    db.session.add(
        PetitionSignature(requirement_id=requirement.id, person_id=person, at=now, entered_by=by.id)
    )
    db.session.flush()
    behalf = person if person != by.id else None
    place_id = requirement.place_id
    audit_trail.write_audit_entry(
        by, "requirement.sign", None, now, on_behalf_of=behalf, place=place_id, requirement=requirement.id
    )
    signed = petition_queries.signatures(requirement.id)
    if signed >= requirement.needed:
        _mark_threshold_reached(by, requirement, signed, now)


def _get_signer_id(by: Actor, petition: Petition, entry_code: str) -> int:
    """Return `by`, or the resident whom a worker names by roll code, if they are entitled to sign."""
    if petition.by == MEMBERS:
        require(by.holds(frozenset({"council_member"}), petition.path), refusals.MEMBERS_SIGN)
        return by.id
    if entry_code:
        require(by.holds(frozenset({"worker"}), petition.path), refusals.COUNTER_ONLY)
        entry = directory.get_typed_entry(by, petition.place_id, entry_code)
        require(entry.removed_at is None, NOT_ON_ROLL)
        return entry.person_id
    if by.roll_entry(petition.place_id) is None:
        raise Refused(_NAME_THE_RESIDENT if by.holds(frozenset({"worker"}), petition.path) else NOT_ON_ROLL)
    return by.id


def _mark_threshold_reached(by: Actor, petition: Petition, signed: int, now: datetime) -> None:
    """Mark a petition as having enough signatures, set the deadline to convene, notify moderators and publish it."""
    until = place_queries.due_after(now, petition.days)
    petition.due_at = until
    audit_trail.apply_transition(petition, rules.REQUIREMENT, "reach", by=by, at=now, signed=signed)
    moderators = people_queries.holders(petition.path, now, ["moderator"])
    place = db.session.get_one(Place, petition.place_id)
    msgid = notifications.REQUIRED if petition.by == MEMBERS else notifications.REQUIRED_BY_RESIDENTS
    inbox.send_notification(
        (moderator.person_id for moderator in moderators),
        build_message(msgid, until=until),
        f"/c/{place.code}/sessions/new",
        now,
    )
    _disclose_petition(
        petition,
        "session.required",
        build_message(REACHED[petition.by], signed=signed, topic=petition.topic, until=until),
        now,
        signed,
    )


def overdue(by: Actor, requirement: Petition, now: datetime) -> None:
    """Publish that a petitioned session was not convened in time, which lets an officer convene it."""
    permit(by, "requirement.overdue", requirement.place_id, requirement.path)
    assert requirement.due_at is not None
    requirement.overdue_at = now
    audit_trail.write_audit_entry(
        by, "requirement.overdue", None, now, place=requirement.place_id, requirement=requirement.id
    )
    message = build_message(OVERDUE[requirement.by], topic=requirement.topic_told, until=requirement.due_at)
    _disclose_petition(
        requirement,
        "session.requirement_overdue",
        message,
        now,
        petition_queries.signatures(requirement.id),
    )


def lapse(by: Actor, requirement: Petition, now: datetime) -> None:
    """Mark a petition as lapsed because too few signed within 30 days; run by the scheduler."""
    permit(by, "requirement.lapse", requirement.place_id, requirement.path)
    audit_trail.apply_transition(requirement, rules.REQUIREMENT, "lapse", by=by, at=now)


def _disclose_petition(petition: Petition, kind: str, sentence: Sentence, now: datetime, signed: int) -> None:
    disclose(
        kind,
        sentence,
        place_id=petition.place_id,
        path=petition.path,
        at=now,
        facts={
            "due_at": petition.due_at.isoformat() if petition.due_at else None,
            "needed": petition.needed,
            "required_by": petition.by,
            "signed": signed,
            "topic": mark_user_text(petition.topic if kind == "session.required" else petition.topic_told),
        },
    )
