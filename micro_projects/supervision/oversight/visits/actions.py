"""The commands that publish a supervisor's site visit, or one dated photo."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.supervisors.supervision_actions import related
from micro_projects.supervision.oversight.visits.models import Inspection, InspectionItem, InspectionPhoto
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

VISITED = N_(
    "居民监督员到项目%(code)s“%(title)s”现场查看：%(seen)d项看过，%(wrong)d项不符合，照片%(photos)d张。"
)
POSTED = N_("项目%(code)s“%(title)s”有一张新的现场照片。")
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
    """`found` maps checklist items to `yes`, `no` or `unseen`; `photos` are (file, description)."""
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


def post_photo(
    by: Actor, project: Project, taken_on: date, shows: str, text: str, photo: StoredUpload, now: datetime
) -> Inspection:
    """Publish one photo and one line at any stage of a project. It counts as no inspection and moves nothing."""
    require_poster(by, project)
    earliest = project.born_at.astimezone(ZONE).date() - timedelta(days=366)
    require(earliest <= taken_on <= now.astimezone(ZONE).date(), rules.WRONG_PHOTO_DAY)
    require(text.strip() and shows in rules.STAGES, rules.NOTHING_SEEN)
    by_staff = by.id not in queries.serving(project.id)
    post = Inspection(visited_on=taken_on, text=text, shows=shows, by_staff=by_staff)
    # The line is not copied into the file's description, where its redaction would miss it.
    [file] = _store(by, project, post, [(photo, project.title)], now)
    audit_trail.write_audit_entry(by, "inspection.post_photo", project.ref, now, visit=post.code)
    disclose_about(
        project,
        "inspection.photo",
        build_message(POSTED, code=project.code, title=project.title),
        at=now,
        facts={
            "by_staff": by_staff,
            "photos": [file.sha256.hex()],
            "taken_on": taken_on.isoformat(),
            "visit": post.code,
        },
        attachments={"visit": ("text/plain", text.encode())},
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
