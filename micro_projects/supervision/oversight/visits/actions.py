"""The commands that publish a supervisor's site visit, or an update."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates.rules import STATUSES
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.visits.models import Inspection, InspectionItem, InspectionPhoto
from micro_projects.supervision.oversight.visits.update_rules import Progress, check_progress
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.supervision.oversight.supervisors.supervision_actions import related

VISITED = N_(
    "居民监督员到项目%(code)s“%(title)s”现场查看：%(seen)d项看过，%(wrong)d项不符合，照片%(photos)d张。"
)
_POSTED = N_("项目%(code)s“%(title)s”%(day)s的进展：%(status)s。")
_POSTED_PLAIN = N_("项目%(code)s“%(title)s”发布了%(day)s的进展。")
_POSTING_STAFF = frozenset({"worker", "officer"})


def require_serving(by: Actor, project: Project) -> None:
    """The actor must be a serving supervisor with no conflict of interest (invariant 9)."""
    require(by.id in queries.serving(project.id), rules.NOT_SERVING)
    require(by.id not in related(project), rules.INTERESTED)


def record(
    by: Actor,
    project: Project,
    visited_on: date,
    found: Mapping[str, str],
    text: str,
    photos: Sequence[tuple[StoredUpload, str]],
    now: datetime,
) -> Inspection:
    """Record and publish a site visit.

    `found` maps checklist items to `yes`, `no` or `unseen`; `photos` are (file, description).
    """
    permit(by, "inspection.record", project.place_id, project.path)
    require_serving(by, project)
    born = project.born_at.astimezone(ZONE).date()
    require(born <= visited_on <= now.astimezone(ZONE).date(), rules.FUTURE_VISIT)
    checklist = {
        item: result
        for item, result in found.items()
        if item in rules.CHECKS_BY_KIND[project.paperwork] and result in rules.FOUND
    }
    require(text.strip() or any(result != "unseen" for result in checklist.values()), rules.NOTHING_SEEN)
    visit = Inspection(visited_on=visited_on, text=text)
    files = _store(by, project, visit, photos, now)
    db.session.add_all(
        InspectionItem(inspection_id=visit.id, item=item, found=result) for item, result in checklist.items()
    )
    db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "inspection.record",
        project.ref,
        now,
        visit=visit.code,
        wrong=list(checklist.values()).count("no"),
    )
    _disclose(project, visit, checklist, files, now)
    return visit


def may_post_photo(by: Actor | None, project: Project, supervisor_ids: Iterable[int]) -> bool:
    """Return whether the actor is among the project's staff or its serving supervisors, whose ids are given."""
    return by is not None and (by.holds(_POSTING_STAFF, project.path) or by.id in supervisor_ids)


def require_poster(by: Actor, project: Project) -> None:
    permit(by, "inspection.post_photo", project.place_id, project.path)
    require(may_post_photo(by, project, queries.serving(project.id)), rules.NOT_SERVING)


def post_update(
    by: Actor,
    project: Project,
    progress: Progress,
    now: datetime,
    *,
    photo: StoredUpload | None = None,
    shows: str = "progress",
    repair_of: SubjectRow | None = None,
) -> Inspection:
    """Publish one sentence at any stage of a project. It counts as no inspection and moves nothing."""
    require_poster(by, project)
    day = check_progress(progress, project.born_at.astimezone(ZONE).date(), now.astimezone(ZONE).date())
    require(shows in rules.STAGES and progress.status in ("", *STATUSES), rules.NOTHING_SEEN)
    post = Inspection(
        visited_on=day,
        text=progress.text,
        status=progress.status,
        resumes_on=progress.resumes_on,
        finishes_on=progress.finishes_on,
        shows=shows,
        by_staff=by.id not in queries.serving(project.id),
        fault_id=repair_of.id if repair_of else None,
    )
    # The line is not copied into the file's description, where its redaction would miss it.
    files = _store(by, project, post, [(photo, project.title)] if photo else [], now)
    audit_trail.write_audit_entry(by, "inspection.post_photo", project.ref, now, visit=post.code)
    days = {"taken_on": day if files else None, "resume_on": post.resumes_on, "finish_on": post.finishes_on}
    disclose_about(
        project,
        "inspection.photo",
        build_message(
            _POSTED,
            code=project.code,
            title=project.title,
            day=to_date_argument(day),
            status=build_message(STATUSES[post.status]),
        )
        if post.status
        else build_message(_POSTED_PLAIN, code=project.code, title=project.title, day=to_date_argument(day)),
        at=now,
        facts={
            "by_staff": post.by_staff,
            "happened_on": day.isoformat(),
            "photos": [file.sha256.hex() for file in files],
            "visit": post.code,
            **{key: on.isoformat() for key, on in days.items() if on},
            **({"work_status": post.status} if post.status else {}),
            **({"repair_of": repair_of.code} if repair_of else {}),
        },
        attachments={"visit": ("text/plain", post.text.encode())},
    )
    return post


def _store(
    by: Actor, project: Project, visit: Inspection, photos: Sequence[tuple[StoredUpload, str]], now: datetime
) -> list[File]:
    visit.number = queries.next_visit(project.id)
    visit.code = f"{project.code}-V{visit.number}"
    visit.project_id = project.id
    visit.by_id = by.id
    visit.at = now
    db.session.add(visit)
    db.session.flush()
    files = [
        attach_file(by, ready, project.ref, project.place_id, project.path, alt, now) for ready, alt in photos
    ]
    db.session.add_all(InspectionPhoto(inspection_id=visit.id, file_id=file.id) for file in files)
    return files


def _disclose(
    project: Project, visit: Inspection, checklist: Mapping[str, str], photos: Sequence[File], now: datetime
) -> None:
    results = list(checklist.values())
    disclose_about(
        project,
        "inspection",
        build_message(
            VISITED,
            code=project.code,
            title=project.title,
            seen=len(results) - results.count("unseen"),
            wrong=results.count("no"),
            photos=len(photos),
        ),
        at=now,
        facts={
            "found": dict(checklist),
            "photos": [photo.sha256.hex() for photo in photos],
            "visit": visit.code,
            "visited_on": visit.visited_on.isoformat(),
        },
        # The notes are a separate part so that names in them can be redacted.
        attachments={"visit": ("text/plain", visit.text.encode())} if visit.text else None,
    )
