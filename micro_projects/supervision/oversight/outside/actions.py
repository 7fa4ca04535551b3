"""One person copies an outside office's paper, and another confirms it. Only that publishes anything."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from operator import attrgetter

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.actions import StoredUpload, attach_file
from micro_projects.community.people import second_person
from micro_projects.community.people.queries import names
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.supervision.oversight.outside import queries, rectification_actions, rules
from micro_projects.supervision.oversight.outside.models import (
    InspectedProject,
    InspectionScan,
    OutsideInspection,
)
from micro_projects.supervision.oversight.rules import SAYS_NOTHING
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_OF_YEAR = N_("%(office)s于%(day)s检查了%(year)d年度的工作：%(result)s。记录编号%(code)s。")
_OF_PROJECTS = N_("%(office)s于%(day)s检查了项目%(projects)s：%(result)s。记录编号%(code)s。")
_SCAN_TITLE = "上级检查原件"  # zh only


@dataclass(frozen=True, slots=True)
class InspectionCopy:
    """What the paper says. Without `project_ids`, it concerns the whole of `year`."""

    office_name: str
    happened_on: date | None
    result: str
    text: str = ""
    deadline_on: date | None = None
    year: int | None = None
    project_ids: Collection[int] = ()


def enter_inspection(
    by: Actor,
    place: Place,
    copy: InspectionCopy,
    scans: Sequence[StoredUpload],
    now: datetime,
    *,
    draft: OutsideInspection | None = None,
) -> OutsideInspection:
    """Store a copy for a colleague to confirm, or rewrite one's own `draft`. New scans replace its old ones."""
    permit(by, "outside_inspection.enter", place.id, place.path)
    if draft:
        require_own_draft(by, draft)
    require(scans or draft, rules.NO_SCAN)
    require(copy.office_name.strip() and copy.result in rules.RESULTS, SAYS_NOTHING)
    require(copy.text.strip() or copy.result == "clean", rules.NOTHING_FOUND)
    require(copy.result == "rectify" or not copy.deadline_on, rules.NEEDLESS_DEADLINE)
    pii.require_no_personal_numbers(f"{copy.office_name}\n{copy.text}")
    named = queries.list_projects(place.id, Project.id.in_(copy.project_ids))
    require(len(named) == len(set(copy.project_ids)), rules.NOT_OUR_PROJECT)
    year = named[0][1] if named else copy.year or 0
    batch = require_found(
        min(cycle_queries.list_batches(place.id, year), key=attrgetter("batch"), default=None), rules.NO_YEAR
    )
    day = check_inspection_day(copy.happened_on, year, now)
    rules.check_deadline(copy.deadline_on, day)
    covered = [project for project, _year in named] or [
        project
        for project, _year in queries.list_projects(place.id, Cycle.year == year)
        if project.born_at.astimezone(ZONE).date() <= day
    ]
    files = [
        attach_file(by, scan, None, place.id, place.path, _SCAN_TITLE, now, public=False) for scan in scans
    ]
    number = draft.number if draft else queries.get_next_number(place.id)
    inspection = draft or OutsideInspection(place_id=place.id, number=number, code=f"{place.code}-J{number}")
    with db.session.no_autoflush:
        inspection.about = covered[0].subject if len(named) == 1 else batch.subject
        inspection.about_kind = inspection.about.kind
        inspection.year, inspection.is_whole_year = year, not named
        inspection.office_name, inspection.text = copy.office_name.strip(), copy.text.strip()
        inspection.happened_on, inspection.deadline_on = day, copy.deadline_on
        inspection.result = copy.result
        inspection.entered_by, inspection.entered_at, inspection.returned_reason = by.id, now, ""
        kept = {link.project_id: link for link in inspection.projects}
        inspection.projects = [kept.get(row.id) or InspectedProject(project_id=row.id) for row in covered]
        if files:
            inspection.scans = [InspectionScan(file_id=file.id) for file in files]
    db.session.add(inspection)
    db.session.flush()
    write_audit_entry(by, "outside_inspection.enter", inspection.ref, now, code=inspection.code)
    return inspection


def check_inspection_day(day: date | None, year: int, now: datetime) -> date:
    return check_real_day(day, now.astimezone(ZONE).date(), date(year, 1, 1), rules.BEFORE_YEAR)


def require_own_draft(by: Actor, inspection: OutsideInspection) -> None:
    require(inspection.confirmed_at is None, rules.PUBLISHED)
    require(by.id == inspection.entered_by, rules.NOT_TYPIST)


def delete_draft(by: Actor, inspection: OutsideInspection, now: datetime) -> None:
    permit(by, "outside_inspection.enter", inspection.place_id, inspection.path)
    require_own_draft(by, inspection)
    write_audit_entry(by, "outside_inspection.delete", inspection.ref, now, code=inspection.code)
    db.session.delete(inspection)


def return_inspection(by: Actor, inspection: OutsideInspection, reason: str, now: datetime) -> None:
    """Send a copy back to its typist. Nothing is published."""
    _require_second_person(by, inspection, now)
    require(reason.strip(), SAYS_NOTHING)
    inspection.returned_reason = reason.strip()
    write_audit_entry(by, "outside_inspection.return", inspection.ref, now, code=inspection.code)


def confirm_inspection(by: Actor, inspection: OutsideInspection, now: datetime) -> None:
    """Publish a copy as the office's own. A notice to rectify also becomes a finding."""
    _require_second_person(by, inspection, now)
    text = inspection.text
    if inspection.result == "rectify":
        inspection.text = ""
    inspection.confirmed_by, inspection.confirmed_at = by.id, now
    db.session.flush()
    write_audit_entry(by, "outside_inspection.confirm", inspection.ref, now, code=inspection.code)
    _disclose(by, inspection, now)
    if inspection.result == "rectify":
        rectification_actions.open_rectification(by, inspection, text, now)


def _require_second_person(by: Actor, inspection: OutsideInspection, now: datetime) -> None:
    permit(by, "outside_inspection.confirm", inspection.place_id, inspection.path)
    require(inspection.confirmed_at is None, rules.PUBLISHED)
    require(not inspection.returned_reason, rules.RETURNED)
    second_person.require_independent(by, [inspection.entered_by], now, rules.OWN_ENTRY)


def _disclose(by: Actor, inspection: OutsideInspection, now: datetime) -> None:
    codes = [project.code for project in queries.list_named_projects(inspection)]
    files = file_queries.by_ids(scan.file_id for scan in inspection.scans)
    words = {
        "office": inspection.office_name,
        "day": to_date_argument(inspection.happened_on),
        "result": build_message(rules.RESULTS[inspection.result]),
        "code": inspection.code,
    }
    message = (
        build_message(_OF_PROJECTS, projects={"names": codes}, **words)
        if codes
        else build_message(_OF_YEAR, year=inspection.year, **words)
    )
    facts = {
        "code": inspection.code,
        "confirmed_by": mark_person_name(by.name),
        "documents": [files[key].sha256.hex() for key in sorted(files)],
        "entered_on": inspection.entered_at.astimezone(ZONE).date().isoformat(),
        "happened_on": inspection.happened_on.isoformat(),
        "inspected_projects": codes,
        "inspecting_office": mark_user_text(inspection.office_name),
        "inspection_result": inspection.result,
        "typed_by": mark_person_name(names([inspection.entered_by])[inspection.entered_by]),
        "year": inspection.year,
    }
    disclose(
        "outside_inspection",
        message,
        place_id=inspection.place_id,
        path=inspection.path,
        at=now,
        ref=inspection.ref,
        code=inspection.about.code,
        facts=facts,
        attachments={"words": ("text/plain", inspection.text.encode())} if inspection.text else None,
    )
