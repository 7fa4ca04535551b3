"""Keeping the authors of merged proposals informed. Only the surviving proposal's author acts for the joint one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.inbox.milestones import ROUTINE_TRANSITIONS
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.machine import STATES
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.page_queries import authors, authors_of
from micro_projects.web.i18n.messages import build_message

_MOVED = N_("您共同提出的提案《%(title)s》有新进展：%(state)s。")
_AMENDED = N_("您共同提出的提案《%(title)s》已修改文本，请查看改动。")
_CARRIED = N_("您共同提出的提案《%(title)s》已转入下一批。")
_QUIET = ROUTINE_TRANSITIONS - {"approve"}
"""Steps that all authors learn of with the next notice."""


def notify_co_authors_of_transition(
    proposals: Sequence[Proposal], act: str, by: Actor, now: datetime
) -> None:
    """Tell co-authors of whatever approves, delays or ends their joint proposal."""
    if act in _QUIET or not proposals:
        return
    author_ids = authors_of([proposal.id for proposal in proposals])
    for proposal in proposals:
        if co_author_ids := author_ids[proposal.id] - {proposal.author_id}:
            message = build_message(_MOVED, title=proposal.title, state=build_message(STATES[proposal.state]))
            send_notification(co_author_ids, message, f"/proposals/{proposal.code}", now)


def notify_co_authors_of_version(proposal: Proposal, version: ProposalVersion, now: datetime) -> None:
    """Tell co-authors that the joint text was changed, or carried into another batch."""
    is_amended = version.number > 1
    if not is_amended and proposal.carried_from_id is None:
        return
    if co_author_ids := authors(proposal.id) - {proposal.author_id}:
        message = build_message(_AMENDED if is_amended else _CARRIED, title=proposal.title)
        url = f"/proposals/{proposal.code}" + (f"/versions/{version.number}" if is_amended else "")
        send_notification(co_author_ids, message, url, now, at_once=is_amended)
