"""The action buttons on a project's page for the current user, with reasons for those still blocked."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.acceptance.rules import HEARD
from micro_projects.execution.contracts.models import Variation
from micro_projects.execution.contracts.variation_actions import VARIABLE
from micro_projects.execution.firms import queries as firm_queries
from micro_projects.execution.payments import advance_actions
from micro_projects.execution.payments import queries as payment_queries
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.project import parties
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.page_queries import MilestoneLine, ProjectPage
from micro_projects.execution.project.rules import BEING_ACCEPTED, RUNNING
from micro_projects.execution.purchases.actions import can_purchase
from micro_projects.kernel.actor import Actor
from micro_projects.web.access import may
from micro_projects.web.formatting import ZONE, moment


@dataclass(frozen=True, slots=True)
class Offer:
    """An action offered to the user: its label, URL and any reasons it is blocked."""

    label: str
    url: str
    blocked: tuple[str, ...] = ()
    optional: bool = False
    """Whether the action is merely available, with no task waiting for it."""
    apart: bool = False
    """Whether it is withheld from people with a conflict of interest in the project."""


@dataclass(frozen=True, slots=True)
class Seen:
    """Data already loaded for the project page, so that building the actions needs few further queries."""

    whole: ProjectPage
    milestones: list[MilestoneLine]
    payments: list[PaymentRequest]
    """Payment requests that await action."""
    variation: Variation | None
    """The open variation, if any."""
    notices: list[Notice]
    claim: bool = False
    """Whether the user's company may request payment although it is not the current contractor."""
    quoted: bool = False
    """Whether the user's company has submitted a quotation."""
    objected: frozenset[int] = frozenset()
    """Ids of notices with an open objection."""
    tied: frozenset[int] = frozenset()
    """Ids of payments to a replaced or repairing company with which the user has a conflict of interest."""

    def gate(self, kind: str, now: datetime, running: str) -> tuple[str, ...]:
        """Return the reasons why the project step after the public notice of `kind` is blocked: the message
        `running` while its period lasts, an open objection, or an empty tuple.
        """
        if not self.released(kind, now):
            return (running,)
        held = any(one.kind == kind and one.id in self.objected for one in self.notices)
        return (_("还有异议没有了结。"),) if held else ()

    def released(self, kind: str, now: datetime) -> bool:
        """Return whether the period of the latest notice of this kind has ended."""
        newest = next((n for n in reversed(self.notices) if n.kind == kind), None)
        return newest is not None and newest.ends_at is not None and newest.ends_at <= now


def offers(seen: Seen, by: Actor | None, now: datetime) -> list[Offer]:
    """Return the action buttons for user `by` on a project's page, one per URL; empty for anonymous visitors.

    `seen` is the page's loaded data. The order is fixed, by role, not by urgency. Actions that require
    impartiality are omitted if the user has a conflict of interest.
    """
    if by is None:
        return []
    project = seen.whole.project

    def can(act: str) -> bool:
        """Return whether the user has the permission `act` in the project's area."""
        return may(by, act, project.place_id, project.path)

    found: list[Offer] = []
    for rule in (
        _resident,
        _purchase,
        _officer,
        _contractor,
        _clerk,
        _supervisor,
        _worker,
        _finance,
        _ending,
    ):
        found += rule(seen, by, now, can)
    known: dict[str, Offer] = {}
    for offer in found:
        if not (offer.apart and seen.whole.stands_aside):
            known.setdefault(offer.url, offer)
    return list(known.values())


Can = Callable[[str], bool]


def _at(seen: Seen, endpoint: str, **args: Any) -> str:
    """Return the URL of a `projects` endpoint for the project being viewed."""
    return url_for(f"projects.{endpoint}", code=seen.whole.project.code, **args)


def _resident(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return a resident's action buttons: evaluate the project or give feedback on it."""
    asked = seen.whole.evaluation
    if asked and asked.closed_at is None and now < asked.closes_at and can("evaluation.answer"):
        return [Offer(_("评价：问题解决了吗？"), f"/projects/{seen.whole.project.code}/evaluate")]
    if seen.whole.project.state in HEARD and by.roll_entry(seen.whole.project.place_id) is not None:
        return [Offer(_("反馈使用感受"), _at(seen, "acceptance", _anchor="impressions"))]
    return []


def _officer(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the action buttons for a sub-district officer in the project's current state."""
    if not can("project.award"):
        return []
    whole, state = seen.whole, seen.whole.project.state
    made: list[Offer] = []
    # Replacing an imported contractor leaves the project procuring, without any invitation yet.
    if state == "funded" or (state == "procuring" and whole.procurement is None):
        made.append(
            Offer(
                _("邀请报价"),
                _at(seen, "procure"),
                optional=whole.project.by_kind and can_purchase(whole.project),
            )
        )
    if state == "procuring" and whole.award:
        held = seen.gate("E1", now, _("中选公示还没有结束。")) or _while_ending(seen)
        made.append(Offer(_("签订合同"), _at(seen, "contract"), held, apart=True))
    elif state == "procuring" and whole.procurement:
        changing = (_("内容或金额正在调整。"),) if seen.variation else ()
        made.append(
            _to_open(seen, now) or Offer(_("查看报价、确定中选单位"), _at(seen, "procurement"), changing)
        )
    if state == "contracted":
        made.append(_to_start(seen))
    if state == "settling" and whole.settlement is None and not whole.project.purchase:
        made.append(Offer(_("查看决算和违约金"), _at(seen, "account")))
    if state == "acceptance":
        made += _to_accept(seen, by)
    variation = seen.variation
    if variation and variation.state != "noticed" and state != "terminated":
        made += _to_vary(seen, variation, by)
    ending = whole.termination
    if ending and ending.closed_at is None and ending.contract_id is None:
        blocked = () if ending.carried else (_("要先由议事会表决。"),)
        made.append(Offer(_("确认终止"), _at(seen, "terminate"), blocked))
    if state == "executing":
        made += _to_stop(seen)
    if state == "suspended":
        made += [Offer(_("恢复实施"), _at(seen, "resume")), *_to_replace(seen)]
    return made + _to_invite(seen) + _to_confirm(seen, by, can)


def _to_invite(seen: Seen) -> list[Offer]:
    """Return the action to add a provider to the register, until the project has one."""
    if seen.whole.project.state not in ("funded", "procuring") or seen.whole.award:
        return []
    return [Offer(_("邀请承接单位"), url_for("projects.invite_provider"), optional=True)]


def _to_start(seen: Seen) -> Offer:
    """Return the action to record the start, worded for the project's kind."""
    return Offer(
        _("登记开工") if seen.whole.project.paperwork == "works" else _("登记开始实施"), _at(seen, "start")
    )


def _to_vary(seen: Seen, variation: Variation, by: Actor) -> list[Offer]:
    """Return an officer's action on a variation: confirm it or, as its proposer, only reject it."""
    if variation.proposed_by != by.id:
        blocked = (_("要先由议事会表决。"),) if variation.waits_for_council else ()
        return [Offer(_("确认变更"), _at(seen, "decide_variation"), blocked, apart=True)]
    refuse = Offer(_("不确认变更"), _at(seen, "refuse_variation"), optional=True, apart=True)
    return [] if variation.waits_for_council else [refuse]


def _to_accept(seen: Seen, by: Actor) -> list[Offer]:
    """Return the button to confirm acceptance, or none if `by` requested or co-signed it."""
    acceptance = seen.whole.acceptance
    if acceptance and by.id in (acceptance.requested_by, acceptance.cosigned_by):
        return []
    blocked = _while_ending(seen) if acceptance and acceptance.cosigned_at else (_("监督员还没有会签。"),)
    return [Offer(_("确认验收"), _at(seen, "accept"), blocked, apart=True)]


def _while_ending(seen: Seen) -> tuple[str, ...]:
    """Return the reason that blocks an action while a termination is pending, or an empty tuple."""
    ending = seen.whole.termination
    return (_("已有一项终止提议正在办理。"),) if ending and ending.closed_at is None else ()


def _to_stop(seen: Seen) -> list[Offer]:
    """Return the actions to pause the work and, unless an end is already proposed, to replace the contractor."""
    return [Offer(_("暂停实施"), _at(seen, "suspend"), optional=True, apart=True), *_to_replace(seen)]


def _to_replace(seen: Seen) -> list[Offer]:
    """Return the button to propose replacing the contractor, or none while a termination is pending."""
    ending = seen.whole.termination
    if ending is not None and ending.closed_at is None:
        return []
    return [Offer(_("提请更换承接单位"), _at(seen, "propose_replacement"), optional=True)]


def _contractor(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the action buttons for a bidder or the project's contractor in its current state."""
    if not can("project.quote"):
        return []
    whole, state = seen.whole, seen.whole.project.state
    invitation = whole.procurement if state == "procuring" and whole.award is None else None
    if invitation and invitation.opened_at is None and now < invitation.opens_at:
        return [*_to_quote(seen, by, now), *_not_chosen(seen, now)]
    if whole.contractor is None or whole.contractor.person_id != by.person_id:
        return _not_chosen(seen, now)
    return _list_contract_steps(seen, now)


def _purchase(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the actions of a small purchase: record it, then correct it or verify corrected receipts."""
    project = seen.whole.project
    if project.by_kind and can("project.purchase") and can_purchase(project):
        blocked = () if parties.supervisors(project) else (_("要先抽出居民监督员。"),)
        return [
            *([Offer(_("抽取居民监督员"), f"/projects/{project.code}/oversight")] if blocked else []),
            Offer(_("登记完成情况并报销"), _at(seen, "record_purchase"), blocked, apart=True),
            Offer(_("预告活动或到货日期"), _at(seen, "announce_date"), optional=True),
        ]
    if not project.purchase:
        return []
    made = _to_verify(seen, by) if can("project.accept") else []
    if not (can("project.claim_receipts") and parties.acts_for(by, project, seen.whole.contractor)):
        return made
    if seen.whole.balances["contracted"] and not (seen.payments or seen.whole.balances["paid"]):
        made.append(Offer(_("更正票据，重新报销"), _at(seen, "claim_receipts")))
    return [
        *made,
        *_list_contract_steps(seen, now),
        Offer(_("登记收款账户"), _at(seen, "enter_payee_account"), optional=True),
    ]


def _clerk(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the actions with which staff enter a provider's paper documents."""
    whole, invitation = seen.whole, seen.whole.procurement
    if not can("project.enter_paper") or whole.project.purchase:
        return []
    if whole.project.state == "procuring":
        is_open = invitation and invitation.method == "single" and now < invitation.opens_at
        return [Offer(_("代录纸质报价"), _at(seen, "enter_quotation"), optional=True)] if is_open else []
    if not (whole.contract and whole.contractor and parties.is_clerk(by, whole.project, whole.contractor)):
        return []
    steps = [one for one in _list_contract_steps(seen, now) if one.url != _at(seen, "vary")]
    steps.append(Offer(_("登记收款账户"), _at(seen, "enter_payee_account"), optional=True))
    return [replace(one, label=_("代录：%(step)s", step=one.label)) for one in steps]


def _list_contract_steps(seen: Seen, now: datetime) -> list[Offer]:
    """Return what the project's contractor can do in its current state."""
    whole, state = seen.whole, seen.whole.project.state
    made: list[Offer] = []
    if state == "executing":
        made += [
            Offer(
                _("提交节点“%(title)s”", title=line.milestone.title),
                _at(seen, "deliver", number=line.milestone.number),
            )
            for line in seen.milestones
            if line.milestone.state == "planned"
        ][:3]
    if state == "rectifying":
        made.append(Offer(_("逐项整改，附上照片"), _at(seen, "acceptance")))
    if state == "settling" and not whole.project.purchase:
        made.append(Offer(_("核对决算草案"), _at(seen, "account")))
    ending = whole.termination
    running = whole.contract is not None and whole.contract.ended_at is None
    if running and ending and ending.carried is None and ending.heard_at is None:
        made.append(Offer(_("说明情况（有人提请终止合同）"), _at(seen, "say_its_side")))
    if whole.project.purchase:
        return made
    if state == "executing":
        made.append(_to_ask_acceptance(seen))
    until = whole.project.retention_until
    kept = until and until <= now.astimezone(ZONE).date() and whole.balances["retention"]
    under_contract = state in RUNNING or whole.balances["contracted"] or kept
    may_ask = under_contract if whole.signer is whole.contractor else seen.claim
    if may_ask:
        made.append(Offer(_("请款"), _at(seen, "request_payment"), optional=True))
    if state in VARIABLE and seen.variation is None:
        made.append(Offer(_("提出变更"), _at(seen, "vary"), optional=True))
    return made


def _to_quote(seen: Seen, by: Actor, now: datetime) -> list[Offer]:
    """Return the action to quote; a suspended or recused bidder may only withdraw an earlier quotation."""
    if seen.whole.stands_aside or firm_queries.own_suspended_until(by.id, now):
        return [Offer(_("撤回这份报价"), _at(seen, "quote"), optional=True)] if seen.quoted else []
    label = _("更换或撤回报价") if seen.quoted else _("提交密封报价")
    return [Offer(label, _at(seen, "quote"), optional=seen.quoted)]


def _to_ask_acceptance(seen: Seen) -> Offer:
    """Return the button to request acceptance, blocked by unverified milestones or a pending variation."""
    left = sum(line.milestone.state != "verified" for line in seen.milestones)
    blocked = [_("还有%(n)d个节点没有核实。", n=left)] if left else []
    if seen.variation:
        blocked.append(_("已有一项变更正在办理。"))
    return Offer(_("申请验收"), _at(seen, "request_acceptance"), tuple(blocked[:1]))


def _not_chosen(seen: Seen, now: datetime) -> list[Offer]:
    """Return the actions of a company without the contract: claim money owed, or review and object to the award."""
    made = [Offer(_("请款"), _at(seen, "request_payment"))] if seen.claim else []
    if seen.quoted and seen.whole.award and not seen.released("E1", now):
        made.append(Offer(_("查看中选结果和全部报价，可以提异议"), _at(seen, "procurement"), optional=True))
    return made


def _supervisor(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the action buttons for one of the project's resident supervisors; none if recused."""
    project = seen.whole.project
    if seen.whole.stands_aside or not can("project.inspect") or by.id not in parties.supervisors(project):
        return []
    made = [
        Offer(
            _("查验节点“%(title)s”", title=line.milestone.title),
            _at(seen, "inspect", number=line.milestone.number),
        )
        for line in seen.milestones
        if line.milestone.state == "delivered" and not project.purchase
    ]
    acceptance = seen.whole.acceptance
    if project.state in ("acceptance", "rectifying") and acceptance and acceptance.cosigned_at is None:
        made.append(Offer(_("逐项验收"), _at(seen, "cosign")))
    return made + _to_verify(seen, by)


def _to_open(seen: Seen, now: datetime) -> Offer | None:
    """Return the action to open the quotations, or None if no invitation is waiting to be opened."""
    invitation = seen.whole.procurement
    if invitation is None or invitation.opened_at is not None:
        return None
    blocked = (_("%(at)s才能开启。", at=moment(invitation.opens_at)),) if now < invitation.opens_at else ()
    return Offer(_("开启报价"), _at(seen, "procurement"), blocked)


def _to_confirm(seen: Seen, by: Actor, can: Can) -> list[Offer]:
    """Return the actions to confirm payment reversals in which `by` has had no part."""
    if not can("project.confirm_reversal") or "admin" in by.roles:
        return []
    return [
        Offer(
            _("确认第%(n)d号付款已经冲回", n=one.number), _at(seen, "payment", number=one.number), apart=True
        )
        for one in seen.payments
        if one.state == "released"
        and one.id not in seen.tied
        and (made := payment_queries.reversal(one.id))
        and not payment_queries.had_a_hand(by.person_id, one, made)
    ]


def _payments(seen: Seen, by: Actor, state: str) -> list[PaymentRequest]:
    """Return the project's payment requests in `state` that `by` may process: not ones they requested, verified or
    have a conflict of interest in; none for administrators.
    """
    return [
        one
        for one in seen.payments
        if one.state == state
        and one.id not in seen.tied
        and by.id not in (one.requested_by, one.verified_by)
        and "admin" not in by.roles
    ]


def _to_verify(seen: Seen, by: Actor) -> list[Offer]:
    """Return a button for each payment request that `by` may verify."""
    if seen.whole.project.purchase and seen.whole.project.state in BEING_ACCEPTED:
        return []  # part of confirming the acceptance
    return [
        Offer(_("核对第%(n)d号请款", n=one.number), _at(seen, "payment", number=one.number), apart=True)
        for one in _payments(seen, by, "requested")
    ]


def _worker(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the action buttons for a community worker in the project's current state."""
    if not can("project.verify"):
        return []
    state = seen.whole.project.state
    made = [
        Offer(
            _("核实节点“%(title)s”", title=line.milestone.title),
            _at(seen, "verify", number=line.milestone.number),
            apart=True,
        )
        for line in seen.milestones
        if line.milestone.state == "inspected"
        and not seen.whole.project.purchase
        and by.id not in (line.milestone.delivered_by, line.milestone.inspected_by)
    ]
    if state == "procuring" and (opening := _to_open(seen, now)):
        made.append(opening)
    if state == "contracted":
        made.append(_to_start(seen))
    made += _to_verify(seen, by)
    if state in VARIABLE and seen.variation is None and not seen.whole.project.purchase:
        made.append(Offer(_("提出变更"), _at(seen, "vary"), optional=True))
    return made


def _ending(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the action to propose termination, for workers, officers and the council moderator."""
    ending = seen.whole.termination
    going_on = ending is None or ending.closed_at is not None
    if going_on and MACHINE.can(seen.whole.project.state, "terminate") and can("project.propose_termination"):
        return [Offer(_("提请终止"), _at(seen, "propose_termination"), optional=True)]
    return []


def _finance(seen: Seen, by: Actor, now: datetime, can: Can) -> list[Offer]:
    """Return the action buttons for finance staff in the project's current state."""
    if not can("project.release_payment"):
        return []
    whole = seen.whole
    made = [
        Offer(_("拨付第%(n)d号请款", n=one.number), _at(seen, "payment", number=one.number), apart=True)
        for one in _payments(seen, by, "verified")
        if not whole.project.purchase or whole.project.state in AFTER_SETTLEMENT
    ]
    if whole.project.state == "settling" and whole.project.purchase:
        made.append(
            Offer(
                _("报销并决算"), _at(seen, "settle_purchase"), seen.gate("E3", now, _("验收公示还没有结束。"))
            )
        )
    elif whole.project.state == "settling":
        paying = (_("还有%(n)d笔请款没有办完。", n=len(seen.payments)),) if seen.payments else ()
        blocked = seen.gate("E3", now, _("验收公示还没有结束。")) or paying
        made.append(Offer(_("办理决算"), _at(seen, "settle"), blocked))
    ending = whole.termination
    if ending and ending.contract_id and ending.closed_at is None and ending.proposed_by != by.id:
        hearing = ending.heard_at is None and ending.hear_until and now < ending.hear_until
        blocked = (_("承接单位还可以说明情况。"),) if hearing else ()
        made.append(Offer(_("决定要不要更换承接单位"), _at(seen, "replace"), blocked, apart=True))
    owed = whole.owed or (ending and ending.reclaim and ending.reclaimed_at is None)
    if owed and advance_actions.may_record(by, whole.project, now):
        made.append(Offer(_("登记收回的预付款"), _at(seen, "record_reclaim")))
    return made + _to_confirm(seen, by, can)
