"""PDF views of a project's contract summary and acceptance checklist."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.acceptance import rules as acceptance_rules
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project import page_queries, queries
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.refusals import NO_SUCH_PART
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Data, Document


@bp.get("/projects/<code>/contract.pdf")
@allow("project.read")
def contract_pdf(code: str) -> ResponseReturnValue:
    """Return the public contract summary as a PDF, without personal data."""
    return documents.send_pdf(
        lambda: _build_contract_summary(page_queries.load_project_page(code)), f"{code}-contract"
    )


@bp.get("/projects/<code>/acceptance.pdf")
@allow("project.read")
def acceptance_pdf(code: str) -> ResponseReturnValue:
    """Return the blank acceptance checklist as a PDF, for use on site."""
    return documents.send_pdf(
        lambda: _build_acceptance_checklist(page_queries.load_project_page(code)), f"{code}-acceptance"
    )


def _require_contract(page: ProjectPage) -> Contract:
    require(page.contract is not None, NO_SUCH_PART)
    assert page.contract is not None
    return page.contract


def _build_heading_rows(page: ProjectPage) -> list[tuple[Any, Any]]:
    return [
        (_("项目"), f"{page.project.code} {page.project.title}"),
        (_("地点"), page.project.location),
        (_(page.project.payee_label), page.signer.name if page.signer else ""),
    ]


def _build_contract_summary(page: ProjectPage) -> Document:
    contract = _require_contract(page)
    project = page.project
    milestones = queries.milestones(contract.id)
    columns = [
        (_("节点"), "text"),
        (_("节点内容"), "text"),
        (_("所需佐证"), "text"),
        (_("比重（%）"), "number"),
        (_("付款"), "money"),
        (_("期限"), "text"),
    ]
    rows = [
        [
            milestone.number,
            milestone.title,
            milestone.evidence,
            milestone.weight,
            milestone.amount,
            day(milestone.due_on),
        ]
        for milestone in milestones
    ]
    pieces = [
        documents.lead(
            _(
                "“%(title)s”由%(firm)s承接，合同金额%(amount)s，%(start)s开始，%(end)s前完成。",
                title=project.title,
                firm=page.signer.name if page.signer else "—",
                amount=contract.amount,
                start=day(contract.starts_on),
                end=day(contract.ends_on),
            )
        ),
        documents.facts(
            [
                *_build_heading_rows(page),
                (_("合同编号"), contract.number),
                (_("立项金额"), project.approved),
                (_("合同金额"), contract.amount),
                (_("预付款"), contract.advance if contract.advance > ZERO else ""),
                (
                    _("质保金"),
                    _("合同总额（含预付款）的%(share)s%%", share=f"{contract.retention / 100:g}")
                    if contract.retains_advance
                    else _("每笔节点款暂扣%(share)s%%，预付款不扣", share=f"{contract.retention / 100:g}")
                    if contract.retention
                    else "",
                ),
                (_("逾期违约金"), _describe_late_penalty(contract)),
                (_("签订"), day(contract.signed_on)),
                (_("实施期限"), f"{day(contract.starts_on)} — {day(contract.ends_on)}"),
            ]
        ),
        documents.table(_("节点和付款计划"), columns, rows),
        *_build_variations_table(contract),
        documents.prose(_("联系人、电话、账号等信息已遮盖。合同由街道签订，原件可到社区服务窗口查阅。")),
    ]
    return Document(_("合同摘要"), page.place_name, project.code, contract.at, pieces)


def _describe_late_penalty(contract: Contract) -> str:
    if not contract.penalty:
        return ""
    return str(
        _(
            "每逾期一天扣合同金额的%(day)s%%，最多扣%(most)s%%",
            day=f"{contract.penalty / 100:g}",
            most=f"{contract.penalty_most / 100:g}",
        )
    )


def _build_variations_table(contract: Contract) -> list[Data]:
    variations = queries.effective_variations(contract.id)
    if not variations:
        return []
    columns = [
        (_("变更"), "text"),
        (_("金额变化"), "money"),
        (_("工期变化（天）"), "number"),
        (_("理由"), "text"),
    ]
    rows = [
        [_("第%(n)d号变更", n=variation.number), variation.amount, variation.days, variation.reason_told]
        for variation in variations
    ]
    return [documents.table(_("已生效的变更"), columns, rows)]


def _build_acceptance_checklist(page: ProjectPage) -> Document:
    contract = _require_contract(page)
    project = page.project
    titles = [milestone.title for milestone in queries.milestones(contract.id)]
    recipients = {"works": [_("管养单位")], "goods": [_("保管人")], "service": []}[project.paperwork]
    items = [
        _(item.text)
        for item in acceptance_rules.build_checklist(project.checklist_kind, titles, by_kind=project.by_kind)
    ]
    columns = [
        (_("序号"), "text"),
        (_("检查内容"), "text"),
        (_("合格"), "text"),
        (_("不合格"), "text"),
        (_("说明"), "blank"),
    ]
    pieces = [
        documents.lead(_("请到现场逐项查验，勾选“合格”或“不合格”。任何一项不合格，即退回整改。")),
        documents.facts(
            [
                *_build_heading_rows(page),
                (_("合同编号"), contract.number),
                (_("计划完成"), day(contract.ends_on)),
            ]
        ),
        documents.table(
            "", columns, [[number, text, "□", "□", ""] for number, text in enumerate(items, 1)], by_hand=True
        ),
        documents.blanks(_("其他情况"), 3),
        documents.signatures(
            [_("居民监督员"), _(page.project.payee_label), *recipients, _("街道专员"), _("日期")]
        ),
    ]
    return Document(_("验收清单"), page.place_name, project.code, _get_checklist_date(page, contract), pieces)


def _get_checklist_date(page: ProjectPage, contract: Contract) -> datetime:
    if page.acceptance:
        return page.acceptance.requested_at
    return midnight(contract.signed_on, ZONE)
