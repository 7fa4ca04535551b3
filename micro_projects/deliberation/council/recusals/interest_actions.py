"""Commands for members' declarations of interest. Declarations are ended, never edited, and changes are published."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import map_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import hookspecs, refusals
from micro_projects.deliberation.council.recusals import conflict_detection, interest_queries, interest_rules
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.recusals.interest_rules import KINDS
from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.deliberation.council.sessions import queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import disclose, has_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

CHANGED = N_("议事会成员%(name)s更新了利害关系申报，现有%(n)d条，供大家判断哪些议题应当回避。")


def declare(
    by: Actor,
    place: Place,
    kind: str,
    text: str,
    now: datetime,
    *,
    since_on: date | None = None,
    organisation: str = "",
    credit_code: str = "",
    relation: str = "",
    kin: tuple[str, str] | None = None,
) -> Interest:
    """Record, publish and return a member's declaration of interest.

    `kin` is a relative's (roll code, name); both must match. Kind ``none`` ends all earlier declarations, and any
    other kind ends an earlier ``none``.
    """
    permit(by, "council.declare_interests", place.id, place.path)
    today = now.astimezone(ZONE).date()
    require_found(queries.holding(place.id, by.id, today), refusals.NO_SUCH_MEMBER)
    description = text or {"none": KINDS["none"], "property": interest_rules.PROPERTY_TEXT}.get(kind, "")
    require(kind in KINDS and description, interest_rules.NOTHING_SAID)
    code = credit_code.strip().upper()
    require(not code or interest_rules.is_credit_code(code), interest_rules.WRONG_CREDIT_CODE)
    kin_id = None
    if kind == "kin" and kin and any(kin):
        kin_id = require_found(interest_queries.find_relative(place, *kin), interest_rules.NO_SUCH_KIN)
        require(kin_id != by.id, interest_rules.NO_SUCH_KIN)
    for row in interest_queries.running(place.id, by.id):
        if kind == "none" or row.kind == "none":
            row.until_on = max(today, row.since_on)
    has_organisation = kind in interest_rules.OF_FIRMS
    row = Interest(
        place_id=place.id,
        person_id=by.id,
        kind=kind,
        text=description,
        organisation=organisation if has_organisation else "",
        credit_code=code if has_organisation else "",
        relation=relation if kind == "kin" else "",
        kin_id=kin_id,
        since_on=min(since_on or today, today),
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "council.declare_interests", None, now, place=place.id, interest=row.id)
    _disclose_interests(by, place, now)
    if row.organisation or row.credit_code or kin_id:
        hookspecs.interest_declared.emit(place.id, by.id, now)
    return row


def end(by: Actor, place: Place, interest_id: int, now: datetime) -> None:
    """End one of the member's own declarations of interest as of today, and publish the change."""
    permit(by, "council.declare_interests", place.id, place.path)
    row = interest_queries.get_own_interest(place.id, by.id, interest_id)
    row.until_on = max(now.astimezone(ZONE).date(), row.since_on)
    db.session.flush()
    audit_trail.write_audit_entry(by, "council.declare_interests", None, now, place=place.id, interest=row.id)
    _disclose_interests(by, place, now)


def put_on_map(by: Actor, place: Place, interest_id: int, at: Location, now: datetime) -> None:
    """Store where a member's declared property is.

    The property's location is encrypted with the member's key and used only to measure distances.
    """
    permit(by, "council.declare_interests", place.id, place.path)
    row = interest_queries.get_own_interest(place.id, by.id, interest_id)
    require(row.kind == "property", interest_rules.NO_INTEREST)
    require(row.point is None, interest_rules.HAS_POINT)
    map_ = require_found(map_queries.in_force(place.id), interest_rules.NO_MAP)
    require(map_.map.extent.holds(at.lon, at.lat), interest_rules.OFF_THE_MAP)
    wrapped = require_found(people_queries.key_of(by.id), interest_rules.NO_INTEREST)
    row.point = conflict_detection.encrypt_location(wrapped, at)
    db.session.flush()
    audit_trail.write_audit_entry(by, "council.declare_interests", None, now, place=place.id, interest=row.id)


def _disclose_interests(by: Actor, place: Place, now: datetime) -> None:
    if not has_log():
        return
    today = now.astimezone(ZONE).date()
    lines = interest_queries.register(place.id, today).get(by.id, [])
    disclose(
        "member.interests",
        build_message(
            CHANGED, name=by.name, n=len([interest for interest in lines if interest.kind != "none"])
        ),
        place_id=place.id,
        path=place.path,
        at=now,
        facts={
            "interests": [
                {
                    "credit_code": interest.credit_code,
                    "interest_kind": interest.kind,
                    "organisation": interest.organisation,
                    "since_on": interest.since_on.isoformat(),
                    "text": mark_user_text(interest.text),
                }
                for interest in lines
            ],
            "person": mark_person_name(by.name),
        },
    )
