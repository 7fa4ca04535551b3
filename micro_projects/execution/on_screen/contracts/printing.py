"""The printable draft contract: standard clauses combined with the values from the contract form."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.cycles.ruleset.definition import KINDS, Ruleset
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.template import PlannedMilestone, Terms
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO
from micro_projects.web.formatting import day
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document


def build_draft(
    project: Project,
    office: str,
    firm: Contractor,
    wish: str,
    terms: Terms,
    parts: Sequence[PlannedMilestone],
    pack: Ruleset,
    now: datetime,
) -> Document:
    columns = [
        (_("节点"), "text"),
        (_("所需佐证"), "text"),
        (_("比重（%）"), "number"),
        (_("付款"), "money"),
        (_("期限"), "text"),
    ]
    rows = [[part.title, part.evidence, part.weight, part.amount, day(part.due_on)] for part in parts]
    pieces = [
        documents.facts(
            [
                (_("合同编号"), terms.number),
                (_("甲方"), office),
                (_("乙方"), f"{firm.name}（{firm.credit_code}）"),
                (_("法定代表人"), firm.owner),
                (_("项目"), f"{project.code} {project.title}"),
                (_("地点"), project.location),
                (_("合同金额"), terms.amount),
                (_("预付款"), terms.advance if terms.advance > ZERO else ""),
                (_("实施期限"), f"{day(terms.starts_on)} — {day(terms.ends_on)}"),
            ]
        ),
        documents.heading(_("居民决议的内容")),
        documents.blanks("", 4) if wish == WITHHELD else documents.prose(wish),
        documents.table(_("节点和付款计划"), columns, rows),
        documents.heading(_("条款")),
        documents.numbered(
            _build_clauses(
                project.kind,
                pack,
                warranty=project.paperwork != "service",
                retains_advance=terms.retains_advance,
            )
        ),
        documents.signatures([_("甲方（盖章）"), _("乙方（盖章）"), _("签字"), _("日期")]),
    ]
    title = _("%(kind)s合同", kind=_(KINDS[project.kind]))
    return Document(title, office, project.code, now, pieces, watermark=_("待签"))


def _build_retention_clause(ruleset: Ruleset, *, retains_advance: bool) -> str:
    """Return the retention and warranty clause. The warranty starts at first use, which may precede acceptance."""
    if not ruleset.retention:
        return str(_("不留质保金；质保期自启用之日起%(months)d个月。", months=ruleset.retention_months))
    if retains_advance:
        return str(
            _(
                "按合同总额（含预付款）的%(share)s%%从节点款中暂扣质保金。质保期为自启用之日起%(months)d个月，"
                "期满且无未修复缺陷的，退还质保金。",
                share=f"{ruleset.retention / 100:g}",
                months=ruleset.retention_months,
            )
        )
    return str(
        _(
            "每笔节点款暂扣%(share)s%%作为质保金，预付款不扣。质保期为自启用之日起%(months)d个月，"
            "期满且无未修复缺陷的，退还质保金。",
            share=f"{ruleset.retention / 100:g}",
            months=ruleset.retention_months,
        )
    )


def _build_clauses(
    kind: str, ruleset: Ruleset, *, warranty: bool = True, retains_advance: bool = False
) -> list[str]:
    kind_clause = {
        "service": _("乙方应安排具备相应资格的人员到场；人员变动须提前告知社区，服务次数和时长不得减少。"),
        "goods": _("货物应当全新、合格，与报价的品牌和型号一致；开箱时甲方、监督员和乙方均应在场。"),
        "works": _("乙方负责施工安全和围挡，不得占用消防通道；隐蔽工程须拍照并经监督员查验后方可覆盖。"),
    }[kind]
    return [
        _(
            "乙方应按居民决议的内容履约。如需改变内容、金额或期限，须先按规定办理变更并公示，变更生效前不得改变。"
        ),
        kind_clause,
        _("每个节点完成后，乙方应提交表中所列佐证，经居民监督员查验、甲方核实后，方可支付该节点款项。")
        if ruleset.small_council
        else _(
            "每个节点完成后，乙方应提交表中所列佐证，经居民监督员查验、社区工作者核实后，方可支付该节点款项。"
        ),
        _build_retention_clause(ruleset, retains_advance=retains_advance)
        if warranty
        else _("服务项目不涉及实物保修，不适用质保金条款。"),
        _(
            "因乙方原因迟延完成的，每天按合同金额的%(day)s%%计违约金，最多%(most)s%%，从结算款中扣除。",
            day=f"{ruleset.penalty / 100:g}",
            most=f"{ruleset.penalty_most / 100:g}",
        )
        if ruleset.penalty
        else _("迟延完成不按天计违约金。"),
        _("质保期内出现的缺陷，乙方应在接到通知后%(days)d个工作日内免费修复。", days=ruleset.defect_days)
        if warranty and ruleset.defect_days
        else _("质保期内出现的缺陷，乙方应免费修复。")
        if warranty
        else _("乙方应记录每场服务的日期和人数，留存照片，并收集参加者的反馈。"),
        _("节点、付款、变更、验收和决算情况均予公开，个人信息作遮盖处理。乙方不得向居民另行收费。"),
        _("如发生争议，双方应先行协商；协商不成的，向项目所在地人民法院起诉。"),
    ]
