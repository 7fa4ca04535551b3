"""The top of a project's page: where it stands, what it costs and its line of stages, in the words of its kind."""

from __future__ import annotations

from datetime import date

from flask_babel import gettext as _
from flask_babel import pgettext
from sqlalchemy import select

from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.purchases.rules import METHODS
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.card_queries import FINISHED
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.updates.wording import describe_status
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import day, format_yuan

_UNDER_WAY = {
    "works": N_("已完成%(done)d%%，计划%(day)s完工"),
    "goods": N_("已完成%(done)d%%，计划%(day)s前交付"),
    "service": N_("已开展%(done)d%%，计划服务至%(day)s"),
}
_CURRENT_STAGE = {
    **dict.fromkeys(("approved", "funded", "procuring", "contracted"), 0),
    **dict.fromkeys(("executing", "suspended"), 1),
    **dict.fromkeys(("acceptance", "rectifying", "accepted"), 2),
    "settling": 3,
    **dict.fromkeys(("settled", "evaluating"), 4),
    **dict.fromkeys(("closed", "closed_with_reservations"), 5),
}


def build_stage_line(state: str, kind: str) -> list[tuple[str, str]]:
    """Return each stage's name with ``past``, ``now`` or ``next``; nothing for a terminated project."""
    if (current := _CURRENT_STAGE.get(state)) is None:
        return []
    delivery = {
        "works": pgettext("stage", "施工"),
        "goods": pgettext("stage", "供货"),
        "service": pgettext("stage", "开展"),
    }
    names = (
        pgettext("stage", "准备"),
        delivery[kind],
        pgettext("stage", "验收"),
        pgettext("stage", "决算"),
        pgettext("stage", "评价"),
    )
    return [
        (name, "past" if index < current else "now" if index == current else "next")
        for index, name in enumerate(names)
    ]


def build_headline(page: ProjectPage, percent_done: int, today: date) -> str:
    """Return where the project stands; empty if the name of its state says it all."""
    project = page.project
    if project.state == "terminated":
        return ""
    if project.state in FINISHED:
        return _describe_finished(page)
    headline = ""
    if project.stopped_at:
        headline = _("该应急项目已叫停")
    elif page.situation.status:
        headline = describe_status(page.situation, today)
    elif page.standing:
        headline = _describe_papers(page.standing)
    elif project.state == "funded" and project.planned_on:
        headline = _("已立项，定于%(day)s实施", day=day(project.planned_on))
    elif project.state == "funded":
        headline = _("已立项，正在筹备")
    elif project.state == "procuring" and page.award:
        headline = (
            _("已选定承接单位，尚未签订合同")
            if project.urgent_start
            else _("已选定承接单位，公示期满后签订合同")
        )
    elif project.state in ("contracted", "executing"):
        headline = _describe_delivery(page, percent_done, today)
    elif project.state == "acceptance":
        headline = _("已完成，正在验收")
    elif project.state == "rectifying":
        headline = _("验收发现问题，待整改后复验")
    return headline


def _describe_papers(standing: Standing) -> str:
    """Say only what the papers show: the next one may exist, and not be typed yet."""
    days = {kind: day(on, weekday=False) for kind, on in standing.days.items()}
    if standing.stage == "rectifying":
        return str(_("验收发现问题，待整改后复验"))
    if standing.is_partly_delivered:
        return str(_("截至%(day)s只交付了一部分", day=days["delivery"]))
    if standing.contracts and not standing.in_force:
        return str(_("合同已提前终止"))
    if "delivery" in days:
        return str(_("最近一次完工或交付是在%(day)s", day=days["delivery"]))
    if "contract" in days and standing.due_on:
        return str(_("已签订合同，约定%(day)s完成", day=day(standing.due_on, weekday=False)))
    if "contract" in days:
        return str(_("已于%(day)s签订合同", day=days["contract"]))
    return str(_("已选定承接单位")) if standing.stage == "procuring" else ""


def _describe_delivery(page: ProjectPage, percent_done: int, today: date) -> str:
    contract = page.contract
    if contract is None:
        return ""
    ends = day(contract.ends_on, weekday=False)
    if percent_done == 100:
        return str(_("已完成，待申请验收"))
    if contract.ends_on < today:
        return str(_("原定%(day)s完成，目前已核实%(done)d%%", day=ends, done=percent_done))
    if page.project.state == "contracted":
        return str(_("计划%(day)s开始", day=day(contract.starts_on, weekday=False)))
    if not percent_done:  # progress counts only verified milestones, so 0% would suggest idleness
        return str(_("已开始实施，计划%(day)s完成", day=ends))
    return str(_(_UNDER_WAY[page.project.kind], done=percent_done, day=ends))


def _describe_finished(page: ProjectPage) -> str:
    if page.standing and page.standing.is_stopped:
        return str(_("已停止，未完成"))
    if page.result and page.result.yes is not None:
        return str(
            _(
                "已办结，参与评价的%(answers)d位居民中，%(yes)d位认为问题已解决",
                answers=page.result.answers,
                yes=page.result.yes,
            )
        )
    if page.result and page.acceptance and page.acceptance.participants_asked:
        return str(
            _(
                "现场询问%(asked)d位参加者，%(satisfied)d位表示满意",
                asked=page.acceptance.participants_asked,
                satisfied=page.acceptance.participants_satisfied,
            )
        )
    if page.standing and not page.standing.done_on:
        return str(_("已决算，没有验收合格的记录"))
    if page.standing and page.standing.is_partly_delivered:
        return str(_("验收合格，但记录中只交付了一部分"))
    if page.standing:  # the papers need not say whether it is in use
        return str(_("已完成"))
    return str(_("服务已完成") if page.project.kind == "service" else _("已完成并交付使用"))


def describe_concern(project: Project) -> str:
    """Return why a project closed with reservations, which its first evaluation decided; empty for any other."""
    if project.state != "closed_with_reservations":
        return ""
    solved = db.session.scalar(
        select(Evaluation.solved).filter_by(project_id=project.id).order_by(Evaluation.number)
    )
    if solved is False:
        return str(_("结项时，认为问题已解决的居民未达到规定比例。"))
    if solved is None and not get_ruleset(project).evaluation_by_roll:
        return str(_("结项时，参与评价的居民太少，无法确认问题已解决。"))
    return str(_("结项时，监督中发现的问题尚未全部办结。"))


def describe_cost(page: ProjectPage) -> str:
    if page.standing:
        return _describe_cost_on_paper(page, page.standing)
    project = page.project
    contract = page.contract
    firm = page.contractor.name if page.contractor else ""
    approved = format_yuan(project.approved)
    paid = format_yuan(page.balances["paid"])
    if project.state == "terminated":
        sentence = _summarise_terminated_project(page, page.signer.name if page.signer else "")
    elif project.purchase and page.supplements > ZERO:
        sentence = _(
            "%(method)s，立项金额%(amount)s，经同意追加%(added)s，已报销%(paid)s。",
            method=_(METHODS[project.purchase]),
            amount=approved,
            added=format_yuan(page.supplements),
            paid=paid,
        )
    elif project.purchase:
        sentence = _(
            "%(method)s，立项金额%(amount)s，已报销%(paid)s。",
            method=_(METHODS[project.purchase]),
            amount=approved,
            paid=paid,
        )
    elif page.award and project.state == "procuring":
        sentence = _("立项金额%(amount)s，%(firm)s中选。", amount=approved, firm=firm)
    elif contract is None or project.state in ("funded", "procuring"):
        sentence = _("立项金额%(amount)s。", amount=approved)
    else:
        amount = _format_contract_amount(contract.amount, page.variations)
        sentence = _("由%(firm)s承接，合同金额%(amount)s。", firm=firm, amount=amount)
    return sentence


def describe_excess(page: ProjectPage, overspent: Money) -> str:
    """Say where the money above the approved amount comes from; empty if the project has kept within it."""
    excess = page.cost - page.project.approved
    if excess <= ZERO:
        return ""
    unfunded = min(overspent, excess)
    contributed = min(page.contributed, excess - unfunded)
    added = excess - unfunded - contributed
    sources = (
        (contributed, _("%(amount)s由居民和单位出资补足", amount=format_yuan(contributed))),
        (added, _("%(amount)s从本批次的资金中追加", amount=format_yuan(added))),
        (unfunded, _("%(amount)s尚无资金安排", amount=format_yuan(unfunded))),
    )
    sentence = _(
        "费用比立项金额多%(excess)s：%(sources)s。",
        excess=format_yuan(excess),
        sources=_("、").join(words for amount, words in sources if amount),
    )
    return f"{sentence} {_describe_sharing(page)}" if ZERO < contributed < page.contributed else str(sentence)


def _describe_sharing(page: ProjectPage) -> str:
    """A remainder returns to all sources in proportion, so more of a gift is used than the gap that it closed."""
    given, used = page.contributed, -funds_queries.balance(page.project.id, "contributed")
    if used == given:
        return str(_("出资共%(given)s，剩余资金将按各方出资比例退回。", given=format_yuan(given)))
    amounts = {"given": format_yuan(given), "used": format_yuan(used), "back": format_yuan(given - used)}
    return str(
        _(
            "剩余资金按各方出资比例退回，因此出资%(given)s中实际使用%(used)s，其余%(back)s归还出资人。",
            **amounts,
        )
    )


def _describe_cost_on_paper(page: ProjectPage, standing: Standing) -> str:
    if page.project.state == "terminated":
        return str(_("项目已终止，支出%(sum)s。", sum=format_yuan(page.cost)))
    if standing.contracts:
        return " ".join(map(_describe_contract, standing.contracts))
    approved = format_yuan(page.project.approved)
    if standing.paid:
        return str(
            _("立项金额%(amount)s，已支付%(paid)s。", amount=approved, paid=format_yuan(standing.paid))
        )
    return str(_("立项金额%(amount)s。", amount=approved))


def _describe_contract(balance: Balance) -> str:
    amount = _format_contract_amount(balance.signed, balance.changes)
    if balance.ended_on:
        words = {"firm": balance.party, "amount": amount, "paid": format_yuan(balance.spent)}
        return str(_("与%(firm)s的合同金额%(amount)s，已提前终止，按已付的%(paid)s计。", **words))
    return str(_("由%(firm)s承接，合同金额%(amount)s。", firm=balance.party, amount=amount))


def _format_contract_amount(signed: Money, variations: Money) -> str:
    if not variations:
        return format_yuan(signed)
    return str(
        _(
            "%(signed)s（变更后%(varied)s）",
            signed=format_yuan(signed),
            varied=format_yuan(signed + variations),
        )
    )


def _summarise_terminated_project(page: ProjectPage, contractor_name: str) -> str:
    """Return the summary sentence of a terminated project; advances owed back do not count as spent."""
    if not (page.contract and contractor_name):
        return str(_("项目在签订合同前终止，%(amount)s已全部退回。", amount=format_yuan(page.back)))
    owed = page.advances_owed
    spent = page.contracted_now - owed - Money.sum(debt.unsent for debt in page.debts)
    if owed:
        return str(
            _(
                "项目已终止，支出%(sum)s；另有预付款%(owed)s尚未退回。",
                sum=format_yuan(spent),
                owed=format_yuan(owed),
            )
        )
    if written_off := Money.sum(debt.written_off for debt in page.debts):
        amounts = {"sum": format_yuan(spent), "lost": format_yuan(written_off)}
        return str(_("项目已终止，支出%(sum)s，其中预付款%(lost)s无法收回，已核销。", **amounts))
    if not spent:
        return str(_("项目在与%(firm)s签订合同后终止，未发生支出。", firm=contractor_name))
    return str(
        _("项目由%(firm)s完成部分工作后终止，支出%(sum)s。", firm=contractor_name, sum=format_yuan(spent))
    )
