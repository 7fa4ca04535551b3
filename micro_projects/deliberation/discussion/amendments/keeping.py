"""Carry opinions and ballot conditions over to an amended text, where the change leaves them true."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime

from sqlalchemy import select

from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput, give_opinion
from micro_projects.deliberation.discussion.opinions.models import Opinion
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.deliberation.discussion.rules import takes_opinions
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions.actions import Promise, record_promise
from micro_projects.proposals.conditions.risk_actions import confirm_risk
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.transitions import require_no_interest
from micro_projects.web.access import permit

_RESTS_ON = {
    "legality": (),
    "feasibility": (),
    "price": ("kind", "estimate"),
    **condition_rules.RESTS_ON,
}
"""The fields whose change calls for a new answer, in the order in which answers are kept."""
_NOTHING_TO_KEEP = Refusal("nothing_to_keep", N_("该提案无可沿用的意见或条件。"), N_("请取消勾选该行。"))


@dataclass(slots=True)
class OutdatedAnswers:
    """The kinds of opinion and condition that were last recorded for an earlier text."""

    keepable: list[str] = field(default_factory=list)
    to_renew: list[str] = field(default_factory=list)
    oldest_version: int = 0


def load_outdated(by: Actor, proposals: Sequence[Proposal]) -> dict[int, OutdatedAnswers]:
    """Return what this person could keep for each proposal, by id, in a fixed number of queries."""
    outdated = {proposal.id: OutdatedAnswers() for proposal in proposals}
    amended = [
        proposal
        for proposal in proposals
        if proposal.version > 1 and condition_rules.can_record(proposal.state)
    ]
    ids = [proposal.id for proposal in amended]
    texts = {
        (text.proposal_id, text.number): text
        for text in db.session.scalars(select(ProposalVersion).where(ProposalVersion.proposal_id.in_(ids)))
    }
    opinions: dict[int, dict[str, Opinion]] = {proposal_id: {} for proposal_id in ids}
    for opinion in db.session.scalars(
        select(Opinion).where(Opinion.proposal_id.in_(ids)).order_by(Opinion.id)
    ):
        opinions[opinion.proposal_id][opinion.kind] = opinion
    conditions = condition_queries.load_conditions(amended)
    for proposal in amended:
        versions = {
            line.kind: line.standing.version
            for line in conditions[proposal.id]
            if line.standing and line.state == "outdated"
        }
        versions |= {
            kind: opinion.version
            for kind, opinion in opinions[proposal.id].items()
            if opinion.version != proposal.version
        }
        barred = opinion_rules.KINDS.keys() - _list_own_opinions(by, proposal, opinions[proposal.id])
        answers = outdated[proposal.id]
        answers.oldest_version = min(versions.values(), default=0)
        current = texts[proposal.id, proposal.version]
        for kind in filter(versions.__contains__, _RESTS_ON):
            earlier = texts[proposal.id, versions[kind]]
            is_unchanged = condition_rules.is_unchanged(earlier, current, _RESTS_ON[kind])
            (answers.keepable if is_unchanged and kind not in barred else answers.to_renew).append(kind)
    return outdated


def _list_own_opinions(by: Actor, proposal: Proposal, newest: dict[str, Opinion]) -> set[str]:
    """Return the kinds that an officer may repeat: the office's own, and none after an unfavourable one."""
    may_repeat = (
        opinion_rules.gives_all(by, proposal.path)
        and takes_opinions(proposal.state)
        and all(opinion.favourable for opinion in newest.values())
    )
    return {kind for kind, opinion in newest.items() if may_repeat and opinion.capacity == "officer"}


def keep_answers(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Record and publish every keepable answer again, for the current text and in the actor's name."""
    permit(by, "proposal.condition", proposal.place_id, proposal.path)
    require_no_interest(by, proposal)
    kinds = load_outdated(by, [proposal])[proposal.id].keepable
    require(kinds, _NOTHING_TO_KEEP)
    repeat_answers(by, proposal, kinds, now)


def sort_conditions(proposal: Proposal, changed_field: str) -> tuple[list[str], list[str]]:
    """Return the recorded conditions that would still hold if this field of the text changed, and those that lapse."""
    states = {line.kind: line.state for line in condition_queries.load_conditions([proposal])[proposal.id]}
    recorded = [kind for kind in condition_rules.RESTS_ON if states[kind] in ("met", "hearing")]
    lapsing = [kind for kind in recorded if changed_field in condition_rules.RESTS_ON[kind]]
    return [kind for kind in recorded if kind not in lapsing], lapsing


def repeat_answers(by: Actor, proposal: Proposal, kinds: Sequence[str], now: datetime) -> None:
    for kind in kinds:
        if kind == "risk":
            confirm_risk(by, proposal, now)
        elif kind in condition_rules.WRITTEN:
            record_promise(by, proposal, _copy_promise(proposal, kind), now)
        else:
            give_opinion(by, proposal, _copy_opinion(proposal, kind), now)


def _copy_opinion(proposal: Proposal, kind: str) -> OpinionInput:
    """Return the verdict and price. The explanation is referred to, since a copy would escape its redaction."""
    old = opinion_queries.newest(proposal.id)[kind].opinion
    items = opinion_queries.items([old.id])[old.id]
    return OpinionInput(
        kind,
        explanation=f"沿用对第{old.version}版的意见。",  # zh only
        items=[Item(item.item, item.unit, item.quantity, item.unit_price) for item in items],
        file_ids=[file.id for file in opinion_queries.files([old.id])[old.id]],
    )


def _copy_promise(proposal: Proposal, kind: str) -> Promise:
    """Return the same document, saying for which text it was given. That record keeps the signer's conditions."""
    old = condition_queries.promise(proposal.id, kind)
    assert old is not None
    return Promise(
        kind,
        old.party,
        old.who_told,
        conditions=f"沿用第{old.version}版的登记，条件和说明不变。",  # zh only
        site=old.site,
        yearly_cost=old.yearly_cost,
        starts_on=old.starts_on,
        signed_by=old.signed_by,
        signed_on=old.signed_on,
        file_id=old.file_id,
    )
