"""The next steps of notices, objections, random draws and redactions."""

from __future__ import annotations

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.disclosure.boards.next_steps import list_proof_steps
from micro_projects.disclosure.masks.next_steps import list_mask_steps
from micro_projects.disclosure.notices.draw_steps import list_draw_steps
from micro_projects.disclosure.notices.next_steps import list_notice_steps
from micro_projects.disclosure.objections.next_steps import list_objection_steps
from micro_projects.disclosure.redactions.next_steps import list_redaction_steps
from micro_projects.kernel.next_steps import NextStep


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the package's steps. Only objections can concern a viewer who is not on the staff."""
    steps = [*list_objection_steps(scope), *list_proof_steps(scope)]
    if scope.is_for({"worker", *leave_rules.APPOINTERS}):
        steps += [*list_notice_steps(scope), *list_draw_steps(scope), *list_redaction_steps(scope)]
    if scope.is_for(get_roles("redaction.request")):
        steps += list_mask_steps(scope)
    return steps
