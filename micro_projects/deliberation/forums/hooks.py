"""Hook implementations and event listeners for forums."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from flask import render_template
from flask_babel import gettext as _
from markupsafe import Markup
from sqlalchemy import ColumnElement, exists, select

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.forums import actions, draw_actions, next_steps, queries, rules
from micro_projects.deliberation.forums.models import Forum
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections.notes import list_own_note
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import SubjectLink
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import may


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    query = select(Forum.id, Forum.form, Forum.topic, SubjectRow.code).join(
        SubjectRow, SubjectRow.id == Forum.id
    )
    rows = db.session.execute(query.where(Forum.id.in_(ids)))
    return {
        row[0]: SubjectLink(
            _("%(form)s：%(topic)s", form=_(rules.FORMS[row[1]]), topic=row[2]), f"/forums/{row[3]}"
        )
        for row in rows
    }


def interested(subject_id: int) -> set[int]:
    """Return an empty set: nobody has a personal interest in a forum itself."""
    return set()


def render_proposal_section(proposal: Proposal, actor: Actor | None, now: datetime) -> Markup:
    """Render the forums section of a proposal's page; empty if it has none and the user cannot announce one."""
    forums = queries.about(proposal.id)
    may_call = proposal.state == "deliberating" and may(actor, "forum.call", proposal.place_id, proposal.path)
    may_call = may_call and place_queries.by_id(proposal.place_id).uses("forums")
    if not forums and not may_call:
        return Markup("")
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "deliberation/forums/_part.html",
            forums=forums,
            proposal=proposal,
            calls_one=may_call,
            place_code=proposal.path.strip("/").rpartition("/")[2],
            forms=rules.FORMS,
            states=rules.STATES,
        )
    )


def is_draw_needed() -> ColumnElement[bool]:
    """Build the SQL condition that a random draw is still needed, because its forum is in state ``drawing``."""
    return exists().where(
        Forum.id == RandomDraw.subject_id, Forum.lot_id == RandomDraw.id, Forum.state == "drawing"
    )


BINDINGS = (
    disclosure_hookspecs.list_correctable.bind("forum", partial(list_own_note, "forums.forum")),
    disclosure_hookspecs.select_lot_needed.bind(draw_actions.PURPOSE, is_draw_needed),
    inbox_hookspecs.describe_subjects.bind("forum", describe),
    audit_trail_hookspecs.find_interested_people.bind("forum", interested),
    proposal_hookspecs.proposals_transitioned.bind(actions.cancel_forums_of_ended),
    proposal_hookspecs.find_completed_hearing.bind(queries.hearing_held),
    next_step_hookspecs.list_next_steps.bind("forums", next_steps.list_steps),
    disclosure_hookspecs.lot_drawn.bind(draw_actions.PURPOSE, draw_actions.invite_drawn_residents),
    proposal_hookspecs.render_proposal_sections.bind(render_proposal_section),
)
