"""Report an office holder's death. It changes nothing until a second office holder confirms it."""

from __future__ import annotations

from datetime import datetime
from posixpath import commonpath

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.deaths import queries, rules
from micro_projects.community.people.deaths.models import DeathReport
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_AWAITS_SECOND = N_("%(name)s的去世登记须经另一位任职人员确认；确认后，其席位、职务和账号方才终止。")
_ABOUT_YOU = N_("%(name)s已将您登记为去世，尚待确认。如登记有误，请立即联系其他任职人员退回。")


def report_death(
    by: Actor, place: Place, person_id: int, now: datetime, *, entry_id: int | None = None
) -> DeathReport:
    """Put an office holder's death to a second person, and alert the holder in case it is untrue.

    `entry_id` is a roll entry just removed for this reason. A repeated report joins the first.
    """
    permit(by, "people.report_death", place.id, place.path)
    terms = queries.list_remaining_terms(person_id, now)
    require(terms and person_id != by.id, rules.NOT_IN_OFFICE)
    require(not queries.load_deceased([person_id]), rules.DECIDED)
    slips.warn(build_message(_AWAITS_SECOND, name=people_queries.names([person_id])[person_id]))
    report = queries.find_undecided(person_id)
    if report is None:
        area = _find_common_area({term.place_id for term in terms})
        report = DeathReport(person_id=person_id, place_id=area.id, reported_by=by.id, reported_at=now)
        db.session.add(report)
        audit_trail.write_audit_entry(by, "people.report_death", None, now, person=person_id, place=area.id)
        message = build_message(_ABOUT_YOU, name=by.name, alert=True)
        url = f"/people/{area.code}/deaths" if any(term.role in CONFIRMERS for term in terms) else "/account"
        people_hookspecs.notify_people.emit([person_id], message, url, now, at_once=True)
    report.entry_id = entry_id or report.entry_id
    return report


def _find_common_area(place_ids: set[int]) -> Place:
    paths = db.session.scalars(select(Place.path).where(Place.id.in_(place_ids))).all()
    enclosing = people_queries.list_ancestor_paths(commonpath(paths) or paths[0])
    query = select(Place).where(Place.path.in_(enclosing), Place.level != "grid")
    return max(db.session.scalars(query), key=lambda area: len(area.path))
