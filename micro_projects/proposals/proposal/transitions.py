"""State transitions of proposals, with their audit entries, public log entries and events; shared preconditions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.community.inbox.queries import preload_followers
from micro_projects.disclosure.log.writer import batch_log_writes, disclose_about
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.conditions.queries import interested
from micro_projects.proposals.proposal import authorship, rules
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import build_message

STEPPED = {
    "begin": N_("提案%(code)s《%(title)s》开始商议，居民可以发表意见、提问。"),
    "merge": N_("提案%(code)s《%(title)s》经提案人同意，与别的提案合并。"),
    "return": N_("提案%(code)s《%(title)s》因异议成立退回商议，要重新听取意见和表决。"),
    "defer": N_("提案%(code)s《%(title)s》顺延，不进入这一轮；条件具备后可以再表决。"),
    "vote_down": N_("提案%(code)s《%(title)s》被议事会否决，不予实施。"),
    "ask_district": N_("提案%(code)s《%(title)s》由议事会提请区里复议。"),
    "expire": N_(
        "提案%(code)s《%(title)s》因异议成立要修改文本，到期未登记修改后的文本，就此终止；下一批可以重新提出。"
    ),
    "lapse": N_("提案%(code)s《%(title)s》到这一批结束时没有交付表决，就此终止；下一批可以重新提出。"),
}
"""Log messages for transitions that no other public entry reports."""
BY_OFFICE = STEPPED | {
    "vote_down": N_("议事会应到不足五人，由街道代为决定：提案%(code)s《%(title)s》不予实施。"),
    "ask_district": N_("议事会应到不足五人，由街道代为决定：提案%(code)s《%(title)s》提请区里复议。"),
}
"""Log messages for when the sub-district decided in the council's place."""
QUIET = (
    ("draft", "withdraw"),
    ("draft", "lapse"),
    ("pooled", "withdraw"),
    ("pooled", "lapse"),
    ("refused", "lapse"),
    ("deliberating", "defer"),
)
"""(state, transition) pairs with no log entry of their own.

Drafts are private, and a pooled proposal enters the log with its batch. The last two appear as
``proposal.refused_finally`` and in the minutes. A deferral because the vote is ``counted`` is in no minutes, so it
is logged.
"""
MINUTED_ELSEWHERE = {
    "not_advance": N_("议事会没有同意提案%(code)s《%(title)s》交付表决。"),
    "refer": N_("提案%(code)s《%(title)s》经议事会表决，转为诉求办理。"),
    "defer": STEPPED["defer"],
}
"""Log messages used when the session's minutes belong to another cycle."""
NOT_VOTED_AGAIN = N_("提案%(code)s《%(title)s》不再表决：异议成立以后文本没有修改，不能审定。")
AFTER_COUNT = N_("提案%(code)s《%(title)s》没有赶上这一批的表决，顺延；附议保留，可以带到下一批。")
AFTER_CORRECTION = N_("提案%(code)s《%(title)s》因记录更正退回商议，要重新听取意见和表决。")
AFTER_UPHELD = N_("提案%(code)s《%(title)s》因对决议公开的异议成立而顺延；附议保留，可以带到下一批。")
PLACE_TAKEN = N_("提案%(code)s《%(title)s》不再表决：和它互斥的提案已经立项，或者还可能经复议立项。")


def transition_proposal(proposal: Proposal, act: str, *, by: Actor, at: datetime, **facts: Any) -> None:
    """Apply transition `act` to a proposal, log it and emit the transition events. The caller checks permission."""
    transition_all([proposal], act, by=by, at=at, **facts)


def who_decides(proposal: Proposal, now: datetime) -> dict[str, Any]:
    """Return `by_office` as True if the sub-district decides in the council's place, else no keys."""
    return {"by_office": True} if proposal_hookspecs.check_decided_by_office(proposal.id, now) else {}


def transition_all(proposals: Sequence[Proposal], act: str, *, by: Actor, at: datetime, **facts: Any) -> None:
    """Apply transition `act` to proposals that share one state, then log each and emit the transition events."""
    previous_state = proposals[0].state if proposals else ""
    audit_trail.transition_all(proposals, MACHINE, act, by=by, at=at, **facts)
    for proposal in proposals:
        if "counted" in facts or "unready" in facts:
            _disclose_transition(proposal, AFTER_COUNT, previous_state, at)
        elif facts.get("outcome") == "corrected":
            _disclose_transition(proposal, AFTER_CORRECTION, previous_state, at)
        elif (previous_state, act) == ("selected", "defer"):
            _disclose_transition(proposal, AFTER_UPHELD, previous_state, at)
        elif act in STEPPED and (previous_state, act) not in QUIET:
            _disclose_transition(
                proposal, (BY_OFFICE if "by_office" in facts else STEPPED)[act], previous_state, at
            )
        elif act in MINUTED_ELSEWHERE and proposal_hookspecs.check_minuted_in_other_cycle(proposal):
            _disclose_transition(proposal, MINUTED_ELSEWHERE[act], previous_state, at)
        proposal_hookspecs.proposal_transitioned.emit(proposal, act, at)
    proposal_hookspecs.proposals_transitioned.emit(proposals, act, by, at)


def transition_each(
    proposals: Sequence[Proposal], act: str, *, by: Actor, at: datetime, **facts: Any
) -> None:
    """Apply the transition `act` to several proposals.

    The proposals may be in different states; their log entries and notifications are batched.
    """
    if not proposals:
        return
    by_state: dict[str, list[Proposal]] = {}
    for proposal in proposals:
        by_state.setdefault(proposal.state, []).append(proposal)
    with (
        batch_log_writes(),
        batch_notifications(),
        preload_followers([proposal.id for proposal in proposals]),
    ):
        for group in by_state.values():
            transition_all(group, act, by=by, at=at, **facts)


def disclose_not_voted_again(proposals: Sequence[Proposal], at: datetime, *, excluded: bool = False) -> None:
    """After a void round, publish which proposals get no new vote, being unapprovable or `excluded`."""
    with (
        batch_log_writes(),
        batch_notifications(),
        preload_followers([proposal.id for proposal in proposals]),
    ):
        for proposal in proposals:
            _disclose_transition(proposal, PLACE_TAKEN if excluded else NOT_VOTED_AGAIN, "on_ballot", at)


def _disclose_transition(proposal: Proposal, template: str, previous_state: str, at: datetime) -> None:
    disclose_about(
        proposal,
        "proposal.moved",
        build_message(template, code=proposal.code, title=proposal.title),
        at=at,
        facts={
            "became": proposal.state,
            "proposal": proposal.code,
            "version": proposal.version,
            "was": previous_state,
        },
    )


def is_worker(by: Actor, path: str) -> bool:
    """Return whether the actor is a community worker for the area at `path`, and so may act for residents (代办)."""
    return by.holds(frozenset({"worker"}), path)


def require_author(by: Actor, proposal: Proposal) -> int | None:
    """Allow the author or a local worker; return the author's id for a worker, else None."""
    if authorship.is_author(by, proposal):
        return None
    require(is_worker(by, proposal.path), rules.NOT_AUTHOR)
    return proposal.author_id


def require_no_interest(by: Actor, proposal: Proposal) -> None:
    """Refuse the author, a co-author, their households and the worker who entered the proposal."""
    require(not interested(proposal, by.id), rules.OWN_INTEREST)


def require_no_vote(*proposals: Proposal) -> None:
    """Raise `Refused` if the council is voting on any of the proposals, so nobody can undo a vote in progress."""
    if proposal_hookspecs.check_council_vote_running.is_implemented():
        require(
            not proposal_hookspecs.check_council_vote_running([proposal.id for proposal in proposals]),
            rules.BEING_VOTED_ON,
        )
