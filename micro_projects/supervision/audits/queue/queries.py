"""The titles and amounts of the records that leads name."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import func, select, union_all
from sqlalchemy.orm import joinedload

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.flags.scope import within
from micro_projects.supervision.audits.queue.leads import QueuedLead
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.web.formatting import get_place_name


class Record(NamedTuple):
    """A project, proposal, round or batch, with its public page."""

    kind: str
    title: str
    place: Place
    url: str


class Directory(NamedTuple):
    """What a page needs to name and link its leads."""

    records: dict[str, Record]
    projects: dict[str, str]
    """For the code of a batch's notice or round, a project whose review page shows it."""

    def find_project(self, lead: QueuedLead) -> str:
        """Return the code of the project on whose review page a lead's evidence is, if there is one."""
        kind = lead.subjects[lead.code].kind if lead.code else ""
        if kind == "project":
            return lead.code
        return self.projects.get(lead.notice or lead.code, "") if kind in ("cycle", "round") else ""


def load_directory(leads: Sequence[QueuedLead]) -> Directory:
    """Look up everything that the leads name, in two queries."""
    codes = {code for lead in leads for code in (lead.code, *lead.related_codes)}
    return Directory(_load_records(codes), _find_projects({lead.notice or lead.code for lead in leads}))


def _load_records(codes: set[str]) -> dict[str, Record]:
    query = (
        select(SubjectRow.code, SubjectRow.kind, func.coalesce(Project.title, Proposal.title), Place, Cycle)
        .join_from(SubjectRow, Place, Place.id == SubjectRow.place_id)
        .outerjoin(Project, Project.id == SubjectRow.id)
        .outerjoin(Proposal, Proposal.id == SubjectRow.id)
        .outerjoin(Cycle, Cycle.id == SubjectRow.id)
        .options(joinedload(Cycle.subject, innerjoin=False))
        .where(SubjectRow.kind.in_(("cycle", "proposal", "round", "project")), SubjectRow.code.in_(codes))
        .order_by(SubjectRow.id)  # a project replaces its proposal
    )
    records = {}
    for code, kind, title, place, cycle in db.session.execute(query):
        if kind == "cycle":
            label = f"{get_place_name(place)} · {cycle.label}"
            records[code] = Record(kind, label, place, url_for("front.cycle", **cycle.url_args))
        else:
            label = title or f"{get_place_name(place)} · {_('投票')}"
            records[code] = Record(kind, label, place, f"/{kind}s/{code}")
    return records


def _find_projects(codes: set[str]) -> dict[str, str]:
    listed = union_all(
        select(Notice.code, NoticeSubject.subject_id)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(Notice.code.in_(codes)),
        select(SubjectRow.code, RoundProject.proposal_id)
        .join(RoundProject, RoundProject.round_id == SubjectRow.id)
        .join(Round, Round.id == SubjectRow.id)
        .where(SubjectRow.kind == "round", SubjectRow.code.in_(codes), Round.state == "adopted"),
    ).subquery()
    query = (
        select(listed.c.code, func.min(SubjectRow.code))
        .join_from(listed, Project, Project.proposal_id == listed.c.subject_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .group_by(listed.c.code)
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def load_approved_amounts(paths: Sequence[str]) -> dict[str, Money]:
    query = select(SubjectRow.code, Project.approved).join(Project, Project.id == SubjectRow.id)
    return {row[0]: row[1] for row in db.session.execute(query.where(within(SubjectRow.path, paths)))}
