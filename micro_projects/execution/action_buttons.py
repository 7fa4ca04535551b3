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
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contracts.models import Variation
from micro_projects.execution.contracts.variation_actions import VARIABLE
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
class ActionButton:
    """An action offered to the user: its label, URL and any reasons it is blocked."""

    label: str
    url: str
    blocked: tuple[str, ...] = ()
    optional: bool = False
    """Whether the action is merely available, with no task waiting for it."""
    apart: bool = False
    """Whether it is withheld from people with a conflict of interest in the project."""


@dataclass(frozen=True, slots=True)
class ButtonContext:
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
        is_objected = any(notice.kind == kind and notice.id in self.objected for notice in self.notices)
        return (_("还有异议没有了结。"),) if is_objected else ()

    def released(self, kind: str, now: datetime) -> bool:
        """Return whether the period of the latest notice of this kind has ended."""
        newest = next((notice for notice in reversed(self.notices) if notice.kind == kind), None)
        return newest is not None and newest.ends_at is not None and newest.ends_at <= now


def list_buttons(seen: ButtonContext, by: Actor | None, now: datetime) -> list[ActionButton]:
    """Return the action buttons for user `by` on a project's page, one per URL; empty for anonymous visitors.

    `seen` is the page's loaded data. The order is fixed, by role, not by urgency. Actions that require
    impartiality are omitted if the user has a conflict of interest.
    """
    if by is None:
        return []
    project = seen.whole.project

    def has_permission(act: str) -> bool:
        """Return whether the user has the permission `act` in the project's area."""
        return may(by, act, project.place_id, project.path)

    buttons: list[ActionButton] = []
    for rule in (
        _list_resident_buttons,
        _list_purchase_buttons,
        _list_officer_buttons,
        _list_contractor_buttons,
        _list_paper_entry_buttons,
        _list_supervisor_buttons,
        _list_worker_buttons,
        _list_finance_buttons,
        _list_termination_buttons,
    ):
        buttons += rule(seen, by, now, has_permission)
    by_url: dict[str, ActionButton] = {}
    for button in buttons:
        if not (button.apart and seen.whole.stands_aside):
            by_url.setdefault(button.url, button)
    return list(by_url.values())


Can = Callable[[str], bool]


def _build_project_url(context: ButtonContext, endpoint: str, **args: Any) -> str:
    """Return the URL of a `projects` endpoint for the project being viewed."""
    return url_for(f"projects.{endpoint}", code=context.whole.project.code, **args)


def _list_resident_buttons(context: ButtonContext, by: Actor, now: datetime, can: Can) -> list[ActionButton]:
    """Return a resident's action buttons: evaluate the project or give feedback on it."""
    evaluation = context.whole.evaluation
    if (
        evaluation
        and evaluation.closed_at is None
        and now < evaluation.closes_at
        and can("evaluation.answer")
    ):
        return [ActionButton(_("评价：问题解决了吗？"), f"/projects/{context.whole.project.code}/evaluate")]
    if context.whole.project.state in HEARD and by.roll_entry(context.whole.project.place_id) is not None:
        return [
            ActionButton(_("反馈使用感受"), _build_project_url(context, "acceptance", _anchor="impressions"))
        ]
    return []


def _list_officer_buttons(context: ButtonContext, by: Actor, now: datetime, can: Can) -> list[ActionButton]:
    """Return the action buttons for a sub-district officer in the project's current state."""
    if not can("project.award"):
        return []
    page, state = context.whole, context.whole.project.state
    buttons: list[ActionButton] = []
    # Replacing an imported contractor leaves the project procuring, without any invitation yet.
    if state == "funded" or (state == "procuring" and page.procurement is None):
        buttons.append(
            ActionButton(
                _("邀请报价"),
                _build_project_url(context, "procure"),
                optional=page.project.by_kind and can_purchase(page.project),
            )
        )
    if state == "procuring" and page.award:
        blockers = context.gate("E1", now, _("中选公示还没有结束。")) or _list_termination_blockers(context)
        buttons.append(
            ActionButton(_("签订合同"), _build_project_url(context, "contract"), blockers, apart=True)
        )
    elif state == "procuring" and page.procurement:
        changing = (_("内容或金额正在调整。"),) if context.variation else ()
        buttons.append(
            _build_open_bids_button(context, now)
            or ActionButton(_("查看报价、确定中选单位"), _build_project_url(context, "procurement"), changing)
        )
    if state == "contracted":
        buttons.append(_build_start_button(context))
    if state == "settling" and page.settlement is None and not page.project.purchase:
        buttons.append(ActionButton(_("查看决算和违约金"), _build_project_url(context, "account")))
    if state == "acceptance":
        buttons += _list_acceptance_buttons(context, by)
    variation = context.variation
    if variation and variation.state != "noticed" and state != "terminated":
        buttons += _list_variation_buttons(context, variation, by)
    termination = page.termination
    if termination and termination.closed_at is None and termination.contract_id is None:
        blocked = () if termination.carried else (_("要先由议事会表决。"),)
        buttons.append(ActionButton(_("确认终止"), _build_project_url(context, "terminate"), blocked))
    if state == "executing":
        buttons += _list_pause_buttons(context)
    if state == "suspended":
        buttons += [
            ActionButton(_("恢复实施"), _build_project_url(context, "resume")),
            *_list_replacement_buttons(context),
        ]
    return buttons + _list_invite_buttons(context) + _list_reversal_buttons(context, by, can)


def _list_invite_buttons(context: ButtonContext) -> list[ActionButton]:
    """Return the actions to add a provider and to record an award made elsewhere, until there is an award."""
    if context.whole.project.state not in ("funded", "procuring") or context.whole.award:
        return []
    buttons = [ActionButton(_("邀请承接单位"), url_for("projects.invite_provider"), optional=True)]
    invitation = context.whole.procurement
    if context.variation is None and (invitation is None or invitation.opened_at):
        url = _build_project_url(context, "record_external_award")
        buttons.append(ActionButton(_("登记系统外的采购结果"), url, optional=True, apart=True))
    return buttons


def _build_start_button(context: ButtonContext) -> ActionButton:
    """Return the action to record the start, worded for the project's kind."""
    return ActionButton(
        _("登记开工") if context.whole.project.paperwork == "works" else _("登记开始实施"),
        _build_project_url(context, "start"),
    )


def _list_variation_buttons(context: ButtonContext, variation: Variation, by: Actor) -> list[ActionButton]:
    """Return an officer's action on a variation: confirm it or, as its proposer, only reject it."""
    if variation.proposed_by != by.id:
        blocked = (_("要先由议事会表决。"),) if variation.waits_for_council else ()
        return [
            ActionButton(_("确认变更"), _build_project_url(context, "decide_variation"), blocked, apart=True)
        ]
    refuse = ActionButton(
        _("不确认变更"), _build_project_url(context, "refuse_variation"), optional=True, apart=True
    )
    return [] if variation.waits_for_council else [refuse]


def _list_acceptance_buttons(context: ButtonContext, by: Actor) -> list[ActionButton]:
    """Return the button to confirm acceptance, or none if `by` requested or co-signed it."""
    acceptance = context.whole.acceptance
    if acceptance and by.id in (acceptance.requested_by, acceptance.cosigned_by):
        return []
    blocked = (
        _list_termination_blockers(context)
        if acceptance and acceptance.cosigned_at
        else (_("监督员还没有会签。"),)
    )
    return [ActionButton(_("确认验收"), _build_project_url(context, "accept"), blocked, apart=True)]


def _list_termination_blockers(context: ButtonContext) -> tuple[str, ...]:
    """Return the reason that blocks an action while a termination is pending, or an empty tuple."""
    termination = context.whole.termination
    return (_("已有一项终止提议正在办理。"),) if termination and termination.closed_at is None else ()


def _list_pause_buttons(context: ButtonContext) -> list[ActionButton]:
    """Return the actions to pause the work and, unless an end is already proposed, to replace the contractor."""
    return [
        ActionButton(_("暂停实施"), _build_project_url(context, "suspend"), optional=True, apart=True),
        *_list_replacement_buttons(context),
    ]


def _list_replacement_buttons(context: ButtonContext) -> list[ActionButton]:
    """Return the button to propose replacing the contractor, or none while a termination is pending."""
    termination = context.whole.termination
    if termination is not None and termination.closed_at is None:
        return []
    return [
        ActionButton(_("提请更换承接单位"), _build_project_url(context, "propose_replacement"), optional=True)
    ]


def _list_contractor_buttons(
    context: ButtonContext, by: Actor, now: datetime, can: Can
) -> list[ActionButton]:
    """Return the action buttons for a bidder or the project's contractor in its current state."""
    if not can("project.quote"):
        return []
    page, state = context.whole, context.whole.project.state
    invitation = page.procurement if state == "procuring" and page.award is None else None
    if invitation and invitation.opened_at is None and now < invitation.opens_at:
        return [*_list_quote_buttons(context, by, now), *_list_other_bidder_buttons(context, now)]
    if page.contractor is None or page.contractor.person_id != by.person_id:
        return _list_other_bidder_buttons(context, now)
    return _list_contract_steps(context, now)


def _list_purchase_buttons(context: ButtonContext, by: Actor, now: datetime, can: Can) -> list[ActionButton]:
    """Return the actions of a small purchase: record it, then correct it or verify corrected receipts."""
    project = context.whole.project
    if project.by_kind and can("project.purchase") and can_purchase(project):
        blocked = () if parties.supervisors(project) else (_("要先有居民监督员。"),)
        return [
            *(
                [ActionButton(_("查看监督员的安排"), f"/projects/{project.code}/oversight")]
                if blocked
                else []
            ),
            ActionButton(
                _("登记完成情况并报销"), _build_project_url(context, "record_purchase"), blocked, apart=True
            ),
            ActionButton(
                _("预告维修日期") if project.small_repair else _("预告活动或到货日期"),
                _build_project_url(context, "announce_date"),
                optional=True,
            ),
        ]
    if not project.purchase:
        return []
    buttons = _list_verify_payment_buttons(context, by) if can("project.accept") else []
    if not (can("project.claim_receipts") and parties.acts_for(by, project, context.whole.contractor)):
        return buttons
    if context.whole.balances["contracted"] and not (context.payments or context.whole.balances["paid"]):
        buttons.append(ActionButton(_("更正票据，重新报销"), _build_project_url(context, "claim_receipts")))
    return [
        *buttons,
        *_list_contract_steps(context, now),
        ActionButton(_("登记收款账户"), _build_project_url(context, "enter_payee_account"), optional=True),
    ]


def _list_paper_entry_buttons(
    context: ButtonContext, by: Actor, now: datetime, can: Can
) -> list[ActionButton]:
    """Return the actions with which staff enter a provider's paper documents."""
    page, invitation = context.whole, context.whole.procurement
    if not can("project.enter_paper") or page.project.purchase:
        return []
    if page.project.state == "procuring":
        is_open = invitation and invitation.method == "single" and now < invitation.opens_at
        return (
            [ActionButton(_("代录纸质报价"), _build_project_url(context, "enter_quotation"), optional=True)]
            if is_open
            else []
        )
    if not (page.contract and page.contractor and parties.is_clerk(by, page.project, page.contractor)):
        return []
    steps = [
        button
        for button in _list_contract_steps(context, now)
        if button.url != _build_project_url(context, "vary")
    ]
    steps.append(
        ActionButton(_("登记收款账户"), _build_project_url(context, "enter_payee_account"), optional=True)
    )
    return [replace(button, label=_("代录：%(step)s", step=button.label)) for button in steps]


def _list_contract_steps(context: ButtonContext, now: datetime) -> list[ActionButton]:
    """Return what the project's contractor can do in its current state."""
    page, state = context.whole, context.whole.project.state
    buttons: list[ActionButton] = []
    if state == "executing":
        buttons += [
            ActionButton(
                _("提交节点“%(title)s”", title=line.milestone.title),
                _build_project_url(context, "deliver", number=line.milestone.number),
            )
            for line in context.milestones
            if line.milestone.state == "planned"
        ][:3]
    if state == "rectifying":
        buttons.append(ActionButton(_("逐项整改，附上照片"), _build_project_url(context, "acceptance")))
    if state == "settling" and not page.project.purchase:
        buttons.append(ActionButton(_("核对决算草案"), _build_project_url(context, "account")))
    termination = page.termination
    running = page.contract is not None and page.contract.ended_at is None
    if running and termination and termination.carried is None and termination.heard_at is None:
        buttons.append(
            ActionButton(_("说明情况（有人提请终止合同）"), _build_project_url(context, "say_its_side"))
        )
    if page.project.purchase:
        return buttons
    if state == "executing":
        buttons.append(_build_request_acceptance_button(context))
    until = page.project.retention_until
    retention_due = until and until <= now.astimezone(ZONE).date() and page.balances["retention"]
    under_contract = state in RUNNING or page.balances["contracted"] or retention_due
    may_ask = under_contract if page.signer is page.contractor else context.claim
    if may_ask:
        buttons.append(ActionButton(_("请款"), _build_project_url(context, "request_payment"), optional=True))
    if state in VARIABLE and context.variation is None:
        buttons.append(ActionButton(_("提出变更"), _build_project_url(context, "vary"), optional=True))
    return buttons


def _list_quote_buttons(context: ButtonContext, by: Actor, now: datetime) -> list[ActionButton]:
    """Return the action to quote; a suspended or recused bidder may only withdraw an earlier quotation."""
    if context.whole.stands_aside or contractor_queries.own_suspended_until(by.id, now):
        return (
            [ActionButton(_("撤回这份报价"), _build_project_url(context, "quote"), optional=True)]
            if context.quoted
            else []
        )
    label = _("更换或撤回报价") if context.quoted else _("提交密封报价")
    return [ActionButton(label, _build_project_url(context, "quote"), optional=context.quoted)]


def _build_request_acceptance_button(context: ButtonContext) -> ActionButton:
    """Return the button to request acceptance, blocked by unverified milestones or a pending variation."""
    unverified = sum(line.milestone.state != "verified" for line in context.milestones)
    blocked = [_("还有%(n)d个节点没有核实。", n=unverified)] if unverified else []
    if context.variation:
        blocked.append(_("已有一项变更正在办理。"))
    return ActionButton(_("申请验收"), _build_project_url(context, "request_acceptance"), tuple(blocked[:1]))


def _list_other_bidder_buttons(context: ButtonContext, now: datetime) -> list[ActionButton]:
    """Return the actions of a company without the contract: claim money owed, or review and object to the award."""
    buttons = (
        [ActionButton(_("请款"), _build_project_url(context, "request_payment"))] if context.claim else []
    )
    if context.quoted and context.whole.award and not context.released("E1", now):
        buttons.append(
            ActionButton(
                _("查看中选结果和全部报价，可以提异议"),
                _build_project_url(context, "procurement"),
                optional=True,
            )
        )
    return buttons


def _list_supervisor_buttons(
    context: ButtonContext, by: Actor, now: datetime, can: Can
) -> list[ActionButton]:
    """Return the action buttons for one of the project's resident supervisors; none if recused."""
    project = context.whole.project
    if context.whole.stands_aside or not can("project.inspect") or by.id not in parties.supervisors(project):
        return []
    buttons = [
        ActionButton(
            _("查验节点“%(title)s”", title=line.milestone.title),
            _build_project_url(context, "inspect", number=line.milestone.number),
        )
        for line in context.milestones
        if line.milestone.state == "delivered" and not project.purchase
    ]
    acceptance = context.whole.acceptance
    if project.state in ("acceptance", "rectifying") and acceptance and acceptance.cosigned_at is None:
        buttons.append(ActionButton(_("逐项验收"), _build_project_url(context, "cosign")))
    return buttons + _list_verify_payment_buttons(context, by)


def _build_open_bids_button(context: ButtonContext, now: datetime) -> ActionButton | None:
    """Return the action to open the quotations, or None if no invitation is waiting to be opened."""
    invitation = context.whole.procurement
    if invitation is None or invitation.opened_at is not None:
        return None
    blocked = (_("%(at)s才能开启。", at=moment(invitation.opens_at)),) if now < invitation.opens_at else ()
    return ActionButton(_("开启报价"), _build_project_url(context, "procurement"), blocked)


def _list_reversal_buttons(context: ButtonContext, by: Actor, can: Can) -> list[ActionButton]:
    """Return the actions to confirm payment reversals in which `by` has had no part."""
    if not can("project.confirm_reversal") or "admin" in by.roles:
        return []
    return [
        ActionButton(
            _("确认第%(n)d号付款已经冲回", n=payment.number),
            _build_project_url(context, "payment", number=payment.number),
            apart=True,
        )
        for payment in context.payments
        if payment.state == "released"
        and payment.id not in context.tied
        and (reversal := payment_queries.reversal(payment.id))
        and not payment_queries.was_involved(by.person_id, payment, reversal)
    ]


def _list_processable_payments(context: ButtonContext, by: Actor, state: str) -> list[PaymentRequest]:
    """Return the project's payment requests in `state` that `by` may process: not ones they requested, verified or
    have a conflict of interest in; none for administrators.
    """
    return [
        payment
        for payment in context.payments
        if payment.state == state
        and payment.id not in context.tied
        and by.id not in (payment.requested_by, payment.verified_by)
        and "admin" not in by.roles
    ]


def _list_verify_payment_buttons(context: ButtonContext, by: Actor) -> list[ActionButton]:
    """Return a button for each payment request that `by` may verify."""
    if context.whole.project.purchase and context.whole.project.state in BEING_ACCEPTED:
        return []  # part of confirming the acceptance
    return [
        ActionButton(
            _("核对第%(n)d号请款", n=payment.number),
            _build_project_url(context, "payment", number=payment.number),
            apart=True,
        )
        for payment in _list_processable_payments(context, by, "requested")
    ]


def _list_worker_buttons(context: ButtonContext, by: Actor, now: datetime, can: Can) -> list[ActionButton]:
    """Return the action buttons for a community worker in the project's current state."""
    if not can("project.verify"):
        return []
    state = context.whole.project.state
    buttons = [
        ActionButton(
            _("核实节点“%(title)s”", title=line.milestone.title),
            _build_project_url(context, "verify", number=line.milestone.number),
            apart=True,
        )
        for line in context.milestones
        if line.milestone.state == "inspected"
        and not context.whole.project.purchase
        and by.id not in (line.milestone.delivered_by, line.milestone.inspected_by)
    ]
    if state == "procuring" and (opening := _build_open_bids_button(context, now)):
        buttons.append(opening)
    if state == "contracted":
        buttons.append(_build_start_button(context))
    buttons += _list_verify_payment_buttons(context, by)
    if state in VARIABLE and context.variation is None and not context.whole.project.purchase:
        buttons.append(ActionButton(_("提出变更"), _build_project_url(context, "vary"), optional=True))
    return buttons


def _list_termination_buttons(
    context: ButtonContext, by: Actor, now: datetime, can: Can
) -> list[ActionButton]:
    """Return the action to propose termination, for workers, officers and the council moderator."""
    termination = context.whole.termination
    none_pending = termination is None or termination.closed_at is not None
    if (
        none_pending
        and MACHINE.can(context.whole.project.state, "terminate")
        and can("project.propose_termination")
    ):
        return [
            ActionButton(_("提请终止"), _build_project_url(context, "propose_termination"), optional=True)
        ]
    return []


def _list_finance_buttons(context: ButtonContext, by: Actor, now: datetime, can: Can) -> list[ActionButton]:
    """Return the action buttons for finance staff in the project's current state."""
    if not can("project.release_payment"):
        return []
    page = context.whole
    buttons = [
        ActionButton(
            _("拨付第%(n)d号请款", n=payment.number),
            _build_project_url(context, "payment", number=payment.number),
            apart=True,
        )
        for payment in _list_processable_payments(context, by, "verified")
        if not page.project.purchase or page.project.state in AFTER_SETTLEMENT
    ]
    if page.project.state == "settling" and page.project.purchase:
        buttons.append(
            ActionButton(
                _("报销并决算"),
                _build_project_url(context, "settle_purchase"),
                context.gate("E3", now, _("验收公示还没有结束。")),
            )
        )
    elif page.project.state == "settling":
        paying = (_("还有%(n)d笔请款没有办完。", n=len(context.payments)),) if context.payments else ()
        blocked = context.gate("E3", now, _("验收公示还没有结束。")) or paying
        buttons.append(ActionButton(_("办理决算"), _build_project_url(context, "settle"), blocked))
    termination = page.termination
    if (
        termination
        and termination.contract_id
        and termination.closed_at is None
        and termination.proposed_by != by.id
    ):
        hearing = termination.heard_at is None and termination.hear_until and now < termination.hear_until
        blocked = (_("承接单位还可以说明情况。"),) if hearing else ()
        buttons.append(
            ActionButton(
                _("决定要不要更换承接单位"), _build_project_url(context, "replace"), blocked, apart=True
            )
        )
    owed = page.owed or (termination and termination.reclaim and termination.reclaimed_at is None)
    if owed and advance_actions.may_record(by, page.project, now):
        buttons.append(ActionButton(_("登记收回的预付款"), _build_project_url(context, "record_reclaim")))
    return buttons + _list_reversal_buttons(context, by, can)
