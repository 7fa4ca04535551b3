"""The printable site visit checklist."""

from __future__ import annotations

from datetime import datetime

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.project import page_queries
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document


@bp.get("/projects/<code>/visit.pdf")
@allow("oversight.read")
def visit_sheet(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: _build_checklist_document(code), f"{code}-visit")


def _build_checklist_document(code: str) -> Document:
    page = page_queries.load_project_page(code)
    project = page.project
    contract = page.contract
    columns = [
        (_("序号"), "text"),
        (_("查看内容"), "text"),
        *((_(word), "text") for word in rules.FOUND.values()),
        (_("说明"), "blank"),
    ]
    boxes = ["□"] * len(rules.FOUND)
    rows = [
        [n, _(text), *boxes, ""] for n, text in enumerate(rules.CHECKS_BY_KIND[project.paperwork].values(), 1)
    ]
    pieces = [
        documents.lead(
            _(
                "请到现场查看以下六项，无法查看的请勾选“未看到”。查看后请在网上登记，或交由社区工作者代为登记。"
            )
        ),
        documents.facts(
            [
                (_("项目"), f"{project.code} {project.title}"),
                (_("地点"), project.location),
                (_(project.payee_label), page.contractor.name if page.contractor else ""),
                (_("计划完成"), day(contract.ends_on) if contract else ""),
            ]
        ),
        documents.table("", columns, rows, by_hand=True),
        documents.blanks(_("查看情况及发现的问题"), 6),
        documents.prose(_("拍照时请避开他人面部和门牌。")),
        documents.signatures([_("居民监督员"), _("查看日期")]),
    ]
    dated = contract.at if contract else datetime(page.year, 1, 1, tzinfo=ZONE)
    return Document(_("监督员现场查看清单"), page.place_name, project.code, dated, pieces)
