"""Put somebody who was removed back on the roll."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs, queries
from micro_projects.community.people.deaths.queries import find_undecided, list_remaining_terms, load_deceased
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.community.people.roll import blind_index, resident_rules
from micro_projects.community.people.roll.growth import record_growth
from micro_projects.community.people.roll.removed_queries import find_removed_people
from micro_projects.community.people.sign_in.resident_actions import end_access
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_RESTORED = N_("您已重新列入名册，此前的登录随之结束。如本机未登录，请找回账号。")


def restore_resident(by: Actor, place: Place, entry: RollEntry, now: datetime) -> None:
    """Restore a removed entry, which counts as an addition by the actor. See `reinstate_entry`."""
    permit(by, "people.add_resident", place.id, place.path)
    removed = find_removed_people(place.id, [entry.person_id]).get(entry.person_id)
    require(removed and removed.entry_id == entry.id, resident_rules.NOT_RESTORABLE)
    reinstate_entry(by, entry, now)
    blind_index.put(blind_index.prepare([entry]))
    record_growth(place, by.person_id, "counter", 1, now)


def reinstate_entry(by: Actor, entry: RollEntry, now: datetime) -> None:
    """Put the same entry back in force, so that whatever it has supported or voted on cannot be done again.

    Every earlier way into the account ends, unless it rests on an office. The caller checks permission and counts
    the addition.
    """
    person_id = entry.person_id
    require_restorable(person_id)
    entry.removed_at = None
    entry.removed_reason = None
    entry.has_clues = None
    if not list_remaining_terms(person_id, now):
        end_access(person_id, now)
        message = mark_disputable(build_message(_RESTORED), "answer", entry.place_id)
        hookspecs.notify_people.emit([person_id], message, "/roll", now)
    audit_trail.write_audit_entry(
        by,
        "people.add_resident",
        None,
        now,
        on_behalf_of=person_id,
        entry=entry.id,
        place=entry.place_id,
        restored=True,
    )
    db.session.flush()


def require_restorable(person_id: int) -> None:
    """Refuse somebody who is on another roll, or whose death as an office holder is on record."""
    if (other := queries.entry_of(person_id)) is not None:
        raise Refused(resident_rules.ON_ANOTHER_ROLL, place=db.session.get_one(Place, other.place_id).name)
    require(not (load_deceased([person_id]) or find_undecided(person_id)), resident_rules.DEATH_ON_RECORD)
