"""What the rules need next of a project on paper, so that nothing will be missing."""

from collections.abc import Iterator, Sequence
from datetime import date

from flask_babel import gettext as _

from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.case import Setting, find_notice_end, find_retention_end
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.papers.settings import load_settings
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import open_variation
from micro_projects.kernel.money import Money
from micro_projects.web import context, formatting


def advise(project: Project, known: Sequence[ProjectFact], supervisors: Sequence[str] = ()) -> list[str]:
    """Return what the rules need before the project's next papers are signed."""
    setting = load_settings([project.id])[project.id]
    standing, today = rules.add_up(known), to_day(context.now())
    advice = []
    if variation := open_variation(project.id):
        advice.append(_("第%(number)d号变更正在办理，进展见项目页。", number=variation.number))
    elif setting.overspent and project.state != "terminated":
        advice.append(
            _(
                "超支%(amount)s。单据无误的，请社区工作者或街道点击“提请议事会表决变更”，申请追加资金。",
                amount=formatting.money(setting.overspent),
            )
        )
    if standing.in_force[1:] and standing.final is None and standing.cost > project.approved:
        advice.append(_("现有多份合同同时计入。其中有中途退出或被更换的，请录入“合同提前终止”。"))
    if standing.final is not None and not (standing.done_on or standing.is_stopped):
        advice.append(_("项目做完了的，请补录完工或验收单据；已停止的，请更正决算表并勾选“未完成”。"))
    if standing.final is None and project.state != "terminated":
        advice += [
            *_advise_award(known, standing, setting, today),
            *_advise_work(standing, setting, supervisors),
        ]
    holders = (balance for balance in standing.contracts if balance.retained)
    for ends_on in sorted(set(filter(None, (find_retention_end(standing, balance) for balance in holders)))):
        if ends_on == date.max:
            advice.append(_("质保金须在验收合格、质保期满后退还。"))
        elif today < ends_on:
            advice.append(_("质保金自%(day)s起才能退还。", day=formatting.day(ends_on)))
    if standing.retention and any(until > today for _since, until in setting.periods.get("defect", ())):
        advice.append(_("尚有问题未整改，请暂缓退还质保金。"))
    if any(until > today for _since, until in setting.periods.get("hold", ())):
        advice.append(_("付款现已暂停（公示未满、监督员叫停或资金冻结），解除前请勿付款。"))
    if standing.final is None or standing.retention or standing.paid < standing.cost:
        advice.append(_("每张付款凭证、报销单须有三人签字。"))
    return advice


def _advise_award(
    known: Sequence[ProjectFact], standing: Standing, setting: Setting, today: date
) -> Iterator[str]:
    has_contract = "contract" in standing.days
    if setting.is_small:
        if not standing.days:
            yield _("本项目金额较小，可以直接购买或自办，无需比价、中选公示和合同。")
        return
    if standing.days.keys() & {*rules.SPENDING, "comparison", "contract"} == {"reimbursement"}:
        return
    if not has_contract and "comparison" not in standing.days:
        if setting.quotations > 1:
            yield _("先取得至少%(count)d家互不关联的报价；未选最低价的，写明理由。", count=setting.quotations)
        yield _("选定承接单位后，请先录入比价记录（只有一家报价也要录入），确认后本站即发布中选公示。")
    if has_contract and not setting.is_urgent:
        return
    step = _("付款") if setting.is_urgent else _("签订合同")
    ends_on = find_notice_end(known, setting, today)
    if ends_on is None:
        days = setting.ruleset.notice_days["E1"]
        yield _("中选结果须在本站或公告栏公示%(days)d个工作日，期满后才能%(step)s。", days=days, step=step)
    elif today < ends_on:
        yield _("中选公示尚未期满，%(day)s起才能%(step)s。", day=formatting.day(ends_on), step=step)
    if any(until > today for _since, until in setting.periods.get("objection", ())):
        yield _("尚有异议未办结，办结后才能%(step)s。", step=step)
    if not has_contract:
        yield _("付款前须签订合同。")


def _advise_work(standing: Standing, setting: Setting, supervisors: Sequence[str]) -> Iterator[str]:
    if standing.accepted_on:
        yield _("决算总额按结算单填写（含质保金）；低于合同金额的，差额即为节余。")
        return
    if "delivery" not in standing.days and setting.needs_acceptance:
        contracts: Sequence[Balance | None] = standing.in_force or [None]
        advance = formatting.money(Money.sum(map(setting.compute_advance, contracts)))
        yield _("完工、到货或活动举办之前，累计最多付款%(amount)s。", amount=advance)
    if standing.contracted:
        limit = formatting.money(setting.ruleset.share(setting.ruleset.variation, standing.contracted))
        yield _(
            "改变项目内容，或增减金额累计超过%(amount)s的，须先经议事会表决：请点击“提请议事会表决变更”。",
            amount=limit,
        )
    if setting.needs_acceptance:
        yield _("决算前须验收合格，验收单须有居民监督员签字。")
    else:
        yield _("本项目有完工或送货单即可决算；如另有验收单，须有居民监督员签字。")
    if supervisors:
        yield _("本项目的居民监督员是%(names)s，验收时请其到场签字。", names=_("、").join(supervisors))
