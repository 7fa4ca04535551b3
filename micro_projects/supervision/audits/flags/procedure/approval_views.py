"""The leads that an approver reads before deciding."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from micro_projects.disclosure.objections.rules import STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.queries import cycle_of
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags.limit_queries import list_splits
from micro_projects.web.context import get_actor, now
lazy from micro_projects.supervision.audits.flags.catalogue import CHECKS as OTHER_CHECKS
lazy from micro_projects.supervision.audits.flags.procedure.catalogue import CHECKS, find_procedure_leads
lazy from micro_projects.supervision.audits.flags.procedure.queries import list_objections
lazy from micro_projects.supervision.audits.flags.queries import find_late_postings, list_notice_postings
lazy from micro_projects.supervision.audits.flags.row_keys import list_codes
lazy from micro_projects.supervision.audits.flags.shown_leads import ShownLead, word_lead


@bp.app_template_global()
def list_approval_leads(proposals: Sequence[Proposal]) -> list[ShownLead]:
    """Return the current leads on proposals of one batch, except those about the reader."""
    if not proposals:
        return []
    actor = get_actor()
    cycle = cycle_of(proposals[0])
    paths = [cycle.path]
    found = find_procedure_leads(paths)
    rows = [(check, lead) for check in CHECKS for lead in found[check.code] if actor.id not in lead.about]
    others: dict[str, Sequence[Any]] = {"limit_split": list_splits(paths, {cycle.id: cycle.pack})}
    if not actor.holds(frozenset({"worker"}), cycle.path):  # posting is the worker's duty
        late, hung = find_late_postings(list_notice_postings(paths, now()), now())
        others |= {"late": late, "hung": hung}
    rows += [(check, row) for check in OTHER_CHECKS for row in others.get(check.code, ())]
    return [
        word_lead(check, row, concerned)
        for check, row in rows
        if (concerned := [own for own in proposals if {own.code, cycle.code} & {*list_codes(row)}])
    ]


@bp.app_template_global()
def list_approval_objections(proposals: Sequence[Proposal]) -> list[tuple[str, str, str]]:
    """Return (code, state's label, proposal's title) of the objections to the proposals or to their notices."""
    rows = list_objections([proposal.id for proposal in proposals])
    return [(code, STATES[state], title) for code, state, title in rows]
