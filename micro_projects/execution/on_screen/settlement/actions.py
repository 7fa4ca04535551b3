"""Commands to draft the final account and for finance to close it after the contractor's review (X9, E4)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.settlement import claims, rules
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.claims import earned, owed
from micro_projects.execution.on_screen.settlement.models import Settlement, SettlementDraft
from micro_projects.execution.on_screen.settlement.queries import Penalty
from micro_projects.execution.project import award_queries, parties, queries, refusals, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import KEPT, MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import ACCOUNT_DRAFTED, TO_ASK_IN_TIME, TO_ASK_LEFT, url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.execution.money.funds import project_actions
lazy from micro_projects.execution.on_screen.payments.conditions import unrequested_amount
lazy from micro_projects.execution.on_screen.settlement import reply_actions

DRAFTED = N_(
    "项目%(code)s“%(title)s”验收公示期满，开始决算：应付承接单位%(due)s，已付%(paid)s。承接单位可以在%(at)s前核对。"
)
DRAFTED_LATE = N_(
    "项目%(code)s“%(title)s”验收公示期满，开始决算：逾期%(days)d天，违约金%(penalty)s，应付承接单位%(due)s，"
    "已付%(paid)s。承接单位可以在%(at)s前核对。"
)
TAKEN_UP = N_("项目%(code)s“%(title)s”重新验收的公示期满，继续决算。")
SETTLED = N_("项目%(code)s“%(title)s”决算：已拨付%(paid)s，质保金%(retention)s另存，结余%(remainder)s退回。")
SETTLED_EVEN = N_("项目%(code)s“%(title)s”决算：已拨付%(paid)s，质保金%(retention)s另存，没有结余。")
SETTLED_OWING = N_(
    "项目%(code)s“%(title)s”决算：已拨付%(paid)s，质保金%(retention)s另存，核实了还没有请款的%(owed)s留给承接单位，"
    "结余%(remainder)s退回。"
)
SETTLED_OWING_EVEN = N_(
    "项目%(code)s“%(title)s”决算：已拨付%(paid)s，质保金%(retention)s另存，核实了还没有请款的%(owed)s留给承接单位，"
    "没有结余。"
)
SETTLED_NO_RETENTION = N_("项目%(code)s“%(title)s”决算：已拨付%(paid)s，结余%(remainder)s退回。")
REMAINDER = N_("项目%(code)s“%(title)s”决算结余%(remainder)s退回。")
PENALTY = N_("项目%(code)s“%(title)s”逾期%(days)d天完成，按合同扣违约金%(amount)s，转入年度资金。")


def begin_settling(by: Actor, project: Project, now: datetime) -> None:
    """Start settlement once notice E3 has taken effect: draft the final account, or resume an existing draft."""
    permit(by, "project.begin_settling", project.place_id, project.path)
    notice_actions.require_gate(project.ref, "E3", now)
    apply_transition(project, MACHINE, "begin_settling", by=by, at=now)
    if draft := settlement_queries.draft(project.id):
        _resume_draft(project, draft, now)
    else:
        _create_and_publish_draft(project, now)


def _resume_draft(project: Project, draft: SettlementDraft, now: datetime) -> None:
    """After a repeated acceptance, reopen the draft's tasks with new deadlines, notify and publish."""
    days = get_ruleset(project).settle_days
    task_actions.open_task(project, "settle", "finance", now, due=place_queries.due_after(now, days))
    if draft.state in rules.TURNS:
        draft.due_at = place_queries.due_after(now, rules.reply_days(days))
        task_actions.open_task(project, *rules.TURNS[draft.state], now, due=draft.due_at)
    if draft.state in rules.SILENT:
        representative_id = award_queries.get_representative_id(
            parties.contract_in_force(project).contractor_id
        )
        message = build_message(ACCOUNT_DRAFTED, title=project.title, at=draft.due_at)
        inbox.send_notification([representative_id], message, f"/projects/{project.code}/account", now)
    elif draft.state in rules.TURNS:
        reply_actions.assign_dispute(project, draft, now)
    message = build_message(TAKEN_UP, code=project.code, title=project.title)
    disclose(
        project, "moved", message, now, {"became": project.state, "project": project.code, "was": "accepted"}
    )


def draft_missing(now: datetime) -> None:
    """Draft final accounts for projects that entered settlement before drafts were introduced."""
    for project in settlement_queries.undrafted():
        task_actions.complete_task(project, "settle", now)
        _create_and_publish_draft(project, now)


def _add_draft(project: Project, contract: Contract, now: datetime) -> datetime:
    due = place_queries.due_after(now, rules.reply_days(get_ruleset(project).settle_days))
    draft = SettlementDraft(
        project_id=project.id,
        contract_id=contract.id,
        due_at=due,
        state=rules.DRAFT.start,
        state_since=now,
    )
    db.session.add(draft)
    db.session.flush()
    return due


def _create_and_publish_draft(project: Project, now: datetime) -> None:
    contract = parties.contract_in_force(project)
    days = get_ruleset(project).settle_days
    due = _add_draft(project, contract, now)
    task_actions.open_task(project, "reply_account", "contractor", now, due=due)
    task_actions.open_task(project, "settle", "finance", now, due=place_queries.due_after(now, days))
    representative_id = award_queries.get_representative_id(contract.contractor_id)
    message = build_message(ACCOUNT_DRAFTED, title=project.title, at=due)
    inbox.send_notification([representative_id], message, f"/projects/{project.code}/account", now)
    if unclaimed := unrequested_amount(project, contract, now):
        message = build_message(TO_ASK_IN_TIME, title=project.title, amount=unclaimed, at=due)
        inbox.send_notification([representative_id], message, f"/projects/{project.code}/payments/new", now)
    _disclose_draft(project, contract, due, now)


def _disclose_draft(project: Project, contract: Contract, due: datetime, now: datetime) -> None:
    late_penalty = claims.penalty_taken(contract, now)
    plan = settlement_queries.plan(contract.id)
    params: dict[str, Any] = {
        "code": project.code,
        "title": project.title,
        "due": plan.whole - late_penalty.stands,
        "paid": plan.released,
        "at": due,
    }
    message = build_message(DRAFTED, **params)
    if late_penalty.stands:
        message = build_message(
            DRAFTED_LATE, **params, days=late_penalty.delay.days, penalty=late_penalty.stands
        )
    facts = {
        "contracted": contract.amount.fen,
        "days_late": late_penalty.delay.days,
        "paid": plan.released.fen,
        "penalty": late_penalty.stands.fen,
        "planned": plan.whole.fen,
        "reply_until": due.isoformat(),
        "variations": [
            {"days": variation.days, "fen": variation.amount.fen, "number": variation.number}
            for variation in queries.effective_variations(contract.id)
        ],
    }
    disclose(project, "account_drafted", message, now, facts)


def settle(by: Actor, project: Project, text: str, now: datetime) -> Settlement:
    """Close the final account as finance staff, post notice E4 and return the settlement.

    Takes the late penalty and returns unused money; the retention stays. Raises `Refused` if a condition is unmet.
    """
    permit_step(by, "project.settle", project)
    notice_actions.require_gate(project.ref, "E3", now)
    require_unblocked(project, "settle")
    contract = parties.contract_in_force(project)
    late_penalty = claims.penalty_taken(contract, now)
    draft = require_found(settlement_queries.draft(project.id), rules.NO_DRAFT)
    for condition in conditions(project, late_penalty.stands, draft, now):
        require(condition.met, condition.refusal, **condition.facts)
    apply_transition(project, MACHINE, "settle", by=by, at=now)
    task_actions.complete_all_tasks(project, now)
    if draft.state in rules.SILENT:
        apply_transition(draft, rules.DRAFT, "stand", by=by, at=now, project=project.id)
    return _close_final_account(by, project, contract, late_penalty, reply=draft.state, text=text, now=now)


PAID = N_("已核实工作的款项均已付清。")
STAYS = N_("承接单位逾期未申请的款项予以保留，可随时申请，不影响决算。")


@dataclass(frozen=True, slots=True)
class Condition:
    """A condition for settlement, with the message `good` for when it is met and the error for when it is not."""

    met: bool
    good: str
    refusal: Refusal
    facts: Mapping[str, Any]


def conditions(project: Project, penalty: Money, draft: SettlementDraft, now: datetime) -> list[Condition]:
    """Return the conditions for settling: no open payments, verified work paid and the contractor's review over."""
    open_count = queries.open_payments(project.id)
    unclaimed = Money.sum(claims.get_overdue_claims(project, now).values())
    due = unpaid(project) - penalty - unclaimed
    base_conditions = [
        Condition(open_count == 0, N_("付款申请均已办结。"), refusals.PAYMENTS_OPEN, {"open": open_count}),
        Condition(due <= ZERO, STAYS if unclaimed else PAID, refusals.WORK_UNPAID, {"amount": due}),
    ]
    if draft.state in rules.SILENT:
        is_expired = now >= draft.due_at
        message = N_("期限内未登记承接单位的回复，决算草案维持不变。")
        return [*base_conditions, Condition(is_expired, message, rules.NO_REPLY_YET, {"at": draft.due_at})]
    state = {"state": rules.DRAFT_STATES[draft.state]}
    ended = draft.state in rules.DRAFT.finals
    return [*base_conditions, Condition(ended, N_("承接单位已同意，或分歧已解决。"), rules.DISPUTED, state)]


def _close_final_account(
    by: Actor,
    project: Project,
    contract: Contract,
    late_penalty: Penalty,
    reply: str,
    text: str,
    now: datetime,
) -> Settlement:
    """Deduct the penalty, release the remaining funds, store the account and post notice E4."""
    params = {"code": project.code, "title": project.title}
    open_claims = claims.get_overdue_claims(project, now)
    reserved = claims.kept_under_contract(project, Money.sum(open_claims.values()))
    penalty = _deduct_penalty(by, project, late_penalty, reserved, now)
    balances = funds_queries.balances(project.id)
    remainder = balances.get("contracted", ZERO) + balances.get("committed", ZERO) - reserved
    project_actions.settle(
        by,
        project.subject,
        build_message(REMAINDER, **params, remainder=remainder),
        facts=None,
        now=now,
        owed=reserved,
    )
    settlement = Settlement(
        project_id=project.id,
        contracted=contract.amount
        + Money.sum(
            earned(earlier_contract)
            for earlier_contract in queries.contracts(project.id)
            if earlier_contract.ended_at
        ),
        supplements=funds_queries.total(project.id, "supplement") - funds_queries.total(project.id, "reduce"),
        paid=balances.get("paid", ZERO),
        retention=balances.get("retention", ZERO),
        penalty=penalty,
        owed=reserved,
        remainder=funds_queries.total(project.id, "settle"),
        text=text,
        by_id=by.id,
        at=now,
    )
    db.session.add(settlement)
    db.session.flush()
    open_claim_tasks(project, open_claims, now)
    message = _build_summary(params, settlement)
    if (project.paperwork != "works" or project.small_repair) and not (
        settlement.retention or settlement.owed
    ):
        message = build_message(
            SETTLED_NO_RETENTION, **params, paid=settlement.paid, remainder=settlement.remainder
        )
    facts = {"days_late": late_penalty.delay.days, "reply": reply}
    facts |= settlement_queries.build_completion_facts(contract, now)
    _post_settlement_notice(by, project, settlement, message, facts, now)
    return settlement


def _build_summary(params: Mapping[str, str], settlement: Settlement) -> Sentence:
    sums = {"paid": settlement.paid, "retention": settlement.retention}
    if settlement.owed and settlement.remainder:
        return build_message(
            SETTLED_OWING, **params, **sums, owed=settlement.owed, remainder=settlement.remainder
        )
    if settlement.owed:
        return build_message(SETTLED_OWING_EVEN, **params, **sums, owed=settlement.owed)
    if settlement.remainder:
        return build_message(SETTLED, **params, **sums, remainder=settlement.remainder)
    return build_message(SETTLED_EVEN, **params, **sums)


def _deduct_penalty(
    by: Actor, project: Project, late_penalty: Penalty, reserved: Money, now: datetime
) -> Money:
    """Post the late penalty to the pool, up to the contract balance not `reserved` for contractors, and return it."""
    amount = min(late_penalty.stands, funds_queries.balance(project.id, "contracted") - reserved)
    if amount:
        message = build_message(
            PENALTY, code=project.code, title=project.title, days=late_penalty.delay.days, amount=amount
        )
        project_actions.penalize(
            by, project.subject, amount, message, {"days_late": late_penalty.delay.days}, now
        )
    return amount


def _post_settlement_notice(
    by: Actor,
    project: Project,
    settlement: Settlement,
    message: Sentence,
    extra_facts: dict[str, Any],
    now: datetime,
) -> None:
    savings = project_actions.sum_contract_savings(project.subject)
    facts = {
        **extra_facts,
        "contracted": settlement.contracted.fen,
        **({"owed": settlement.owed.fen} if settlement.owed else {}),
        "paid": settlement.paid.fen,
        "penalty": settlement.penalty.fen,
        "postings": [
            {
                "act": posting.act,
                "fen": posting.amount.fen,
                "from": posting.credit,
                "number": posting.number,
                "to": posting.debit,
            }
            for posting in funds_queries.all_of(project.id)
        ],
        "remainder": settlement.remainder.fen,
        **({"signing_savings": savings.fen} if savings else {}),
        "retention": settlement.retention.fen,
        "supplements": settlement.supplements.fen,
        "text": settlement.text,
    }
    notice_actions.post_notice(by, "E4", project.subject, [project.ref], message, now, facts=facts)


def unpaid(project: Project) -> Money:
    """Return the total still owed to all of a project's contractors for verified work, including earned advances."""
    return Money.sum(owed(contract) for contract in queries.contracts(project.id))


def require_paid(project: Project, now: datetime | None = None) -> None:
    """Raise `Refused` if verified work is unpaid; with `now`, claims past their deadline are ignored."""
    due = unpaid(project) - Money.sum(claims.get_overdue_claims(project, now).values() if now else ())
    require(due <= ZERO, refusals.WORK_UNPAID, amount=due)


def open_claim_tasks(project: Project, sums: Mapping[int, Money], now: datetime) -> None:
    """When a project ends, ask each contractor to claim what it is owed.

    `sums` maps contract ids to what is still owed; the other contracts' claim tasks are closed.
    """
    for contract in queries.contracts(project.id):
        if contract.id in sums:
            open_claim_task(project, contract, sums[contract.id], now, TO_ASK_LEFT)
        else:
            close_claim_tasks(project, contract, now)


def close_claim_tasks(project: Project, contract: Contract, now: datetime) -> None:
    """Close a contract's tasks to claim payment, including those to request reversed payments again."""
    task_actions.complete_task(project, "ask_rest", now, contract.id)
    for payment in queries.payments(project.id):
        if payment.contract_id == contract.id and payment.state == "reversed" and payment.kind not in KEPT:
            task_actions.complete_task(project, "request_again", now, payment.id)


def open_claim_task(
    project: Project, contract: Contract, sum_: Money, now: datetime, letter: str = ""
) -> None:
    """Notify only if the message id `letter` is given; skip a zero sum or a task already open."""
    if not sum_ or task_actions.is_open(project, "ask_rest", contract.id):
        return
    due = now + timedelta(days=get_ruleset(project).pay_days)
    task_actions.open_task(project, "ask_rest", "contractor", now, due=due, ref_id=contract.id)
    if letter:
        message = build_message(letter, title=project.title, amount=sum_, at=due)
        inbox.send_notification(
            [award_queries.get_representative_id(contract.contractor_id)], message, url(project), now
        )
