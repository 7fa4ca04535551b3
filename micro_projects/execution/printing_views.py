"""PDF views of a project's contract summary and acceptance checklist."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask_babel import gettext as _

from micro_projects.execution.acceptance import rules as acceptance_rules
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contracts.models import Contract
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
def contract_pdf(code: str) -> Any:
    """Return the public contract summary as a PDF, without personal data."""
    return documents.send_pdf(lambda: _contract(page_queries.load_project_page(code)), f"{code}-contract")


@bp.get("/projects/<code>/acceptance.pdf")
@allow("project.read")
def acceptance_pdf(code: str) -> Any:
    """Return the blank acceptance checklist as a PDF, for use on site."""
    return documents.send_pdf(lambda: _acceptance(page_queries.load_project_page(code)), f"{code}-acceptance")


def _in_force(whole: ProjectPage) -> Contract:
    """Return the project's latest contract; raises `Refused` if it has none."""
    require(whole.contract is not None, NO_SUCH_PART)
    assert whole.contract is not None
    return whole.contract


def _head(whole: ProjectPage) -> list[tuple[Any, Any]]:
    """Return the printed heading rows: project, location and contractor."""
    return [
        (_("项目"), f"{whole.project.code} {whole.project.title}"),
        (_("地点"), whole.project.location),
        (_("承接单位"), whole.signer.name if whole.signer else ""),
    ]


def _contract(whole: ProjectPage) -> Document:
    """Build the printable summary of a project's contract."""
    contract, project = _in_force(whole), whole.project
    parts = queries.milestones(contract.id)
    columns = [
        (_("节点"), "text"),
        (_("做到什么"), "text"),
        (_("要看什么"), "text"),
        (_("比重（%）"), "number"),
        (_("付款"), "money"),
        (_("期限"), "text"),
    ]
    rows = [[m.number, m.title, m.evidence, m.weight, m.amount, day(m.due_on)] for m in parts]
    pieces = [
        documents.lead(
            _(
                "“%(title)s”由%(firm)s承接，合同金额%(amount)s，%(start)s开工，%(end)s前完工。",
                title=project.title,
                firm=whole.signer.name if whole.signer else "—",
                amount=contract.amount,
                start=day(contract.starts_on),
                end=day(contract.ends_on),
            )
        ),
        documents.facts(
            [
                *_head(whole),
                (_("合同编号"), contract.number),
                (_("立项金额"), project.approved),
                (_("合同金额"), contract.amount),
                (_("预付款"), contract.advance if contract.advance > ZERO else ""),
                (
                    _("质保金"),
                    _("每次付节点款留%(share)s%%，预付款不留", share=f"{contract.retention / 100:g}")
                    if contract.retention
                    else "",
                ),
                (_("逾期违约金"), _late(contract)),
                (_("签订"), day(contract.signed_on)),
                (_("工期"), f"{day(contract.starts_on)} — {day(contract.ends_on)}"),
            ]
        ),
        documents.table(_("节点和付款计划"), columns, rows),
        *_varied(contract),
        documents.prose(
            _("联系人、电话和账号等个人和账户信息已遮盖。合同由街道签订，原件可到社区服务窗口查阅。")
        ),
    ]
    return Document(_("合同摘要"), whole.place_name, project.code, contract.at, pieces)


def _late(contract: Contract) -> str:
    """Describe the contract's late penalty, or return "" if it has none."""
    if not contract.penalty:
        return ""
    return str(
        _(
            "每迟一天扣合同金额的%(day)s%%，最多扣%(most)s%%",
            day=f"{contract.penalty / 100:g}",
            most=f"{contract.penalty_most / 100:g}",
        )
    )


def _varied(contract: Contract) -> list[Data]:
    """Return the printed table of a contract's effective variations, or an empty list if there are none."""
    done = queries.effective(contract.id)
    if not done:
        return []
    columns = [
        (_("变更"), "text"),
        (_("金额变化"), "money"),
        (_("工期变化（天）"), "number"),
        (_("理由"), "text"),
    ]
    rows = [[_("第%(n)d号变更", n=v.number), v.amount, v.days, v.reason_told] for v in done]
    return [documents.table(_("已生效的变更"), columns, rows)]


def _acceptance(whole: ProjectPage) -> Document:
    """Build the printable blank acceptance checklist for a project."""
    contract, project = _in_force(whole), whole.project
    titles = [m.title for m in queries.milestones(contract.id)]
    recipients = {"works": [_("管养单位")], "goods": [_("保管人")], "service": []}[project.paperwork]
    items = [_(look.text) for look in acceptance_rules.listed(project.kind, titles, by_kind=project.by_kind)]
    columns = [
        (_("序号"), "text"),
        (_("查什么"), "text"),
        (_("合格"), "text"),
        (_("不合格"), "text"),
        (_("说明"), "blank"),
    ]
    pieces = [
        documents.lead(_("到现场逐项查看，在“合格”或“不合格”里打勾；有一项不合格，就退回整改。")),
        documents.facts(
            [*_head(whole), (_("合同编号"), contract.number), (_("计划完工"), day(contract.ends_on))]
        ),
        documents.table(
            "", columns, [[n, text, "□", "□", ""] for n, text in enumerate(items, 1)], by_hand=True
        ),
        documents.blanks(_("其他情况"), 3),
        documents.signatures([_("居民监督员"), _("承接单位"), *recipients, _("街道专员"), _("日期")]),
    ]
    return Document(_("验收清单"), whole.place_name, project.code, _at(whole, contract), pieces)


def _at(whole: ProjectPage, contract: Contract) -> datetime:
    """Return the checklist's date: when acceptance was requested, or else when the contract was signed."""
    if whole.acceptance:
        return whole.acceptance.requested_at
    return midnight(contract.signed_on, ZONE)
