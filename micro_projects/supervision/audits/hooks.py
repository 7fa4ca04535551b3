"""Hook implementations for audits."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import g, url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import SubjectLink
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.supervision.audits import follow_up_actions, queries, rules, stored_results
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.exceptions.contractor_section import render_contractor_exceptions
from micro_projects.supervision.audits.flags import audit_trail_queries
from micro_projects.supervision.audits.flags.limit_queries import render_split_warning
from micro_projects.supervision.audits.flags.reason_views import prepare_lead_reason
from micro_projects.supervision.audits.flags.spending.review import render_review
from micro_projects.supervision.audits.models import Audit
from micro_projects.supervision.audits.next_steps import list_steps
from micro_projects.supervision.audits.queue.finding_drafts import draft_finding
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs
from micro_projects.web import context
from micro_projects.web import hookspecs as web_hookspecs


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(select(Audit).where(Audit.id.in_(ids)))
    return {
        audit.id: SubjectLink(_("审计%(code)s", code=audit.code), f"/audits/{audit.code}") for audit in rows
    }


@bp.app_template_global()
def is_auditing(path: str) -> bool:
    """Return whether the reader's audit `covers` an area. A page asks once for all its files."""
    known = g.setdefault("audited_paths", {})
    if path not in known:
        known[path] = covers(context.get_actor(), path, context.now())
    return bool(known[path])


def covers(by: Actor, path: str, now: datetime) -> bool:
    """Return whether the actor is auditing the area.

    An independent auditor with a running audit of the area may see its non-public content.
    """
    is_independent = rules.independent(path, [(holding.role, holding.path) for holding in by.bound_by])
    return is_independent and queries.covering(by, path, now) is not None


def get_start_page(who: Actor) -> str:
    return url_for("audits.desk") if who.roles == {"auditor"} else ""


def forget_results_of_person(person_id: int) -> None:
    """Outdate the stored leads, which may quote what an erased person wrote."""
    stored_results.outdate_results(context.now())


def forget_results_since(backup_time: datetime, now: datetime) -> None:
    """Outdate the stored leads, which may name records that the backup lacks."""
    stored_results.outdate_results(now)


BINDINGS = (
    people_hookspecs.person_erased.bind(forget_results_of_person),
    web_hookspecs.backup_restored.bind(forget_results_since),
    execution_hookspecs.render_spending_review.bind(render_review),
    execution_hookspecs.render_contractor_exceptions.bind(render_contractor_exceptions),
    proposal_hookspecs.render_proposal_sections.bind(render_split_warning),
    moderation_hookspecs.check_audit_covers_place.bind(covers),
    inbox_hookspecs.describe_subjects.bind("audit", describe),
    proposal_hookspecs.prepare_lead_reason.bind(prepare_lead_reason),
    next_step_hookspecs.list_next_steps.bind("audits", list_steps),
    file_hookspecs.select_sole_file_reader.bind("audit", queries.attachment_only_for),
    oversight_hookspecs.count_unmaskings.bind(audit_trail_queries.unmasked),
    people_hookspecs.suggest_start_page.bind(get_start_page),
    oversight_hookspecs.draft_finding.bind(draft_finding),
    oversight_hookspecs.finding_raised.bind(follow_up_actions.link_finding_to_audit),
)
