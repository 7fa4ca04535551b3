"""Commands that maintain the library from final accounts, evaluations and lessons learnt."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import delete, insert

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.discussion.opinions.rules import quantity
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.papers.queries import find_maintainer
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.proposals.similar import rules as similar_rules
from micro_projects.supervision.library import queries, rules
from micro_projects.supervision.library.models import PastProject, PastTerm
from micro_projects.supervision.library.rules import Measure
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

LEARNED = N_("项目%(code)s“%(title)s”的经验：%(lesson)s")


def enter(project_id: int, now: datetime) -> None:
    """Add a settled project to the library with its actual cost, and index its text for search."""
    source = queries.source(project_id)
    project = source.project
    text = source.text
    if source.settlement and source.started and source.acceptance and not project.on_paper:
        cost = source.settlement.paid + source.settlement.retention + source.settlement.owed
        started_on, maintainer = source.started.starts_on, source.acceptance.maintainer or ""
    else:
        standing = load_standing(project_id)
        cost, maintainer = standing.cost, find_maintainer(project_id)
        started_on = standing.days.get("contract") or min(standing.days.values())
    if past := db.session.get(PastProject, project_id):  # its final account was corrected
        past.cost = cost
        if project.on_paper:
            past.started_on, past.in_use_on = started_on, project.in_use_on or past.in_use_on
        return
    if project.in_use_on is None:  # unfinished work is no guide to prices
        return
    measure = queries.measured(project.proposal_id or 0)
    db.session.add(
        PastProject(
            project_id=project.id,
            place_id=project.place_id,
            path=project.path,
            kind=project.kind,
            title=project.title,
            wish=text.wish if text else "",
            what=measure.what if measure else "",
            unit=measure.unit if measure else "",
            quantity=measure.quantity if measure else None,
            resolved=project.approved,
            cost=cost,
            started_on=started_on,
            in_use_on=project.in_use_on,
            maintainer=maintainer,
            solved=None,
            asked=False,
            lesson="",
            listed_at=now,
        )
    )
    db.session.flush()
    _index_text(project_id, project.kind, project.title, text.wish if text else "")


def reindex(project_id: int, now: datetime) -> None:
    """Index a library entry's text after it was masked or put back."""
    if past := db.session.get(PastProject, project_id):
        db.session.execute(delete(PastTerm).filter_by(project_id=project_id))
        _index_text(project_id, past.kind, past.title, past.wish)


def retitle_entry(project_id: int, now: datetime) -> None:
    """Give a library entry its project's corrected title, unless its own is hidden."""
    if (past := db.session.get(PastProject, project_id)) and past.title != HIDDEN:
        past.title = queries.source(project_id).project.title
        reindex(project_id, now)


def _index_text(project_id: int, project_kind: str, title: str, wish: str) -> None:
    if terms := similar_rules.weights(title, wish):
        kinds = (project_kind, "")
        rows = [{"term": term, "kind": kind, "project_id": project_id} for term in terms for kind in kinds]
        db.session.execute(insert(PastTerm), rows)


def record_verdict(made: Evaluation) -> None:
    """Copy an evaluation's verdict to the project's library entry. An inconclusive one leaves the earlier verdict."""
    row = db.session.get(PastProject, made.project_id)
    if row is not None:
        row.asked = True
        row.solved = made.solved if made.solved is not None else row.solved
        db.session.flush()


def enter_missing(now: datetime) -> int:
    """Add settled projects that lack an entry and count them, for upgrades from before the library."""
    missing = queries.unlisted()
    for project_id in missing:
        enter(project_id, now)
        evaluation = queries.evaluated(project_id)
        if evaluation is not None:
            record_verdict(evaluation)
    return len(missing)


def write_lesson(by: Actor, project: Project, lesson: str, measure: Measure | None, now: datetime) -> None:
    """Store and publish the lesson learnt from a project, and its measured quantity, replacing earlier ones."""
    permit(by, "library.write_lesson", project.place_id, project.path)
    row = queries.past(project.code).past
    require(lesson.strip(), rules.LESSON_NEEDED)
    is_hidden = mask_queries.read_original(row, "lesson") != (row.lesson or "")
    require(not is_hidden or lesson == row.lesson, rules.LESSON_HIDDEN)
    row.lesson = lesson
    row.what, row.unit, row.quantity = measure or ("", "", None)
    db.session.flush()
    audit_trail.write_audit_entry(by, "library.write_lesson", project.ref, now)
    facts: dict[str, object] = {"lesson": lesson, "project": project.code}
    if measure:
        facts |= {"quantity": quantity(measure.quantity), "unit": measure.unit, "what": measure.what}
    message = build_message(LEARNED, code=project.code, title=project.title, lesson=lesson)
    disclose_about(project, "library.lesson", message, at=now, facts=facts)


def copy(by: Actor, past: PastProject, cycle: Cycle, now: datetime) -> Proposal:
    """Draft from a past project's text and capped actual cost, without location or beneficiaries."""
    permit(by, "library.copy", cycle.place_id, cycle.path)
    source = queries.source(past.project_id)
    text = redact_version(source.text) if source.text else None
    problem, wish = (or_blank(text.problem), or_blank(text.wish)) if text else ("", "")
    cost = min(past.spent, cycle.pack.cap(past.kind))
    draft_text = Text(past.title, problem, wish, location="", beneficiaries="", kind=past.kind, estimate=cost)
    proposal = proposal_actions.draft(by, cycle, draft_text, now)
    proposal.copied_from_id = past.project_id
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "library.copy", Subject("project", past.project_id), now, proposal=proposal.id
    )
    return proposal
