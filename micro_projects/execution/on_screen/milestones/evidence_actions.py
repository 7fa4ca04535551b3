"""Commands to upload and withdraw a milestone's evidence files before it is submitted (X5)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.exif import ExifData
from micro_projects.community.files.models import File
from micro_projects.community.files.previews import show_photo
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.execution.on_screen.milestones import queries
from micro_projects.execution.on_screen.milestones.models import Evidence, EvidenceFile, Milestone
from micro_projects.execution.project import parties, refusals
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE

MOST = 20
"""The maximum number of files in one submission."""


def add(
    by: Actor,
    project: Project,
    milestone: Milestone,
    prepared: StoredUpload,
    alt: str,
    told: ExifData,
    show_spot: bool,
    now: datetime,
) -> EvidenceFile:
    """Add a photo or document to a milestone's draft evidence.

    The photo's GPS position from `told` is stored only if `show_spot` is set.
    """
    _require_can_edit_evidence(by, project, milestone)
    file_count = len(queries.draft_files(milestone.id))
    require(file_count < MOST, refusals.ENOUGH_FILES, most=MOST)
    file = file_actions.attach_file(
        by, prepared, project.ref, project.place_id, project.path, alt, now, public=False
    )
    lon, lat = told.spot if told.spot and show_spot else (None, None)
    row = EvidenceFile(
        file_id=file.id,
        milestone_id=milestone.id,
        evidence_id=None,
        taken_at=told.taken_at,
        lon=lon,
        lat=lat,
        withdrawn_at=None,
    )
    db.session.add(row)
    db.session.flush()
    return row


def withdraw(by: Actor, project: Project, milestone: Milestone, token: str, now: datetime) -> None:
    _require_can_edit_evidence(by, project, milestone)
    rows = {file.token: row for row, file in queries.draft_files(milestone.id)}
    row = require_found(rows.get(token), refusals.NO_SUCH_PART)
    row.withdrawn_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.withdraw_file", project.ref, now, file=row.file_id)


def _require_can_edit_evidence(by: Actor, project: Project, milestone: Milestone) -> None:
    permit_step(by, "project.deliver", project)
    parties.require_contractor(by, project)
    require(project.state == "executing", refusals.NOT_RUNNING)
    require(milestone.state == "planned", WRONG_STATE, state=milestone.state, act="deliver")


def hand_in(evidence: Evidence) -> list[File]:
    """Attach the milestone's draft files to the submitted evidence, make them public and return them."""
    submitted = []
    for row, file in queries.draft_files(evidence.milestone_id):
        row.evidence_id = evidence.id
        file.public = True
        show_photo(file)
        submitted.append(file)
    db.session.flush()
    return submitted
