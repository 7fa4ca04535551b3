"""Taking a proposal from the project pool into a batch (P2). `proposal.actions.submit` puts it there."""

from __future__ import annotations

from datetime import datetime

from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import actions, notifications, queries, rules
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.access import permit

ADMITTED = N_(
    "您的提案《%(title)s》已纳入%(year)d年第%(batch)d批，新编号%(code)s。附议人数已达标，等待初审。"
)
ADMITTED_SHORT = N_(
    "您的提案《%(title)s》已纳入%(year)d年第%(batch)d批，新编号%(code)s。还差%(lacking)d人附议，%(until)s截止。"
)
PASSED_OVER = N_(
    "因提案金额或您的提案数量超出%(year)d年第%(batch)d批的上限，您的提案《%(title)s》将留在项目库等待下一批。"
    "您也可以撤回，修改后重新提交。"
)


def admit_proposal(by: Actor, proposal: Proposal, cycle: Cycle, now: datetime) -> None:
    """Move a pooled proposal into a batch.

    A proposal that the batch's cost cap or per-resident limit excludes stays in the pool.
    """
    permit(by, "proposal.admit", proposal.place_id, proposal.path)
    MACHINE.target(proposal.state, "admit")
    author = [proposal.author_id]
    ruleset = cycle.pack
    facts: dict[str, object] = {"year": cycle.year, "batch": cycle.batch}
    try:
        actions.require_within_cap(cycle, proposal)
        require(
            proposal.by_committee
            or queries.submitted_by(proposal.author_id, cycle.id) < ruleset.proposals_per_resident,
            rules.LIMIT_REACHED,
            most=ruleset.proposals_per_resident,
        )
    except Refused:
        notifications.send(author, PASSED_OVER, proposal, now, **facts)
        return

    pool_code = proposal.code
    actions.move_to_cycle(proposal, cycle)
    actions.give_number(proposal, cycle, queries.next_number(cycle.id), now)
    transition_proposal(proposal, "admit", by=by, at=now, code=proposal.code, pool_code=pool_code)
    proposal_hookspecs.proposal_renumbered.emit(proposal, pool_code, now)
    if proposal.by_committee:
        actions.skip_seconding(by, proposal, now)
        return
    if (lacking := ruleset.seconders - proposal.seconds) > 0:
        facts |= {"lacking": lacking, "until": queries.seconding_until(cycle)}
    else:
        transition_proposal(proposal, "second", by=by, at=now, seconds=proposal.seconds)
    notifications.send(
        author, ADMITTED_SHORT if lacking > 0 else ADMITTED, proposal, now, code=proposal.code, **facts
    )
