"""Views for a cycle's public financial statement, as a page and a PDF."""

from __future__ import annotations

from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.labels import format_period
from micro_projects.cycles.queries import select_year_ids
from micro_projects.disclosure.corrections.links import describe_history
from micro_projects.execution.money.funds import rules
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.figures import LABELS, SENDING
from micro_projects.execution.money.funds.form_handling import build_breadcrumbs
from micro_projects.execution.money.funds.statement import total_queries
from micro_projects.execution.money.funds.statement.calculation import Statement
from micro_projects.execution.money.funds.statement.summaries import (
    came_in,
    describe_unconfirmed,
    describe_use,
    received,
    used,
)
from micro_projects.execution.money.funds.year.open_items import list_missing_papers
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.formatting import day
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
lazy from micro_projects.execution.money.funds.statement import page_queries

INCOMPLETE = N_("此前公开的决算遗漏了部分批次或欠款，待街道专员或财务更正。此处数据按全部批次的账簿计算。")


def _load_statement_context(place: str, year: Slug) -> dict[str, Any]:
    """Show the statement as published for a closed year, otherwise as of now."""
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    return {
        "place": community,
        "cycle": cycle,
        "unconfirmed": describe_unconfirmed(total_queries.find_unconfirmed_grant(cycle.id))
        if community.uses("bank")
        else "",
        "missing_papers": list_missing_papers(select_year_ids(cycle.id)),
        **page_queries.load_statement(cycle, now()),
    }


@bp.get("/c/<place>/<cycle:year>/money/statement")
@allow("funds.read")
def statement(place: str, year: Slug) -> str:
    context = _load_statement_context(place, year)
    figures: Statement = context["statement"]
    return render_template(
        "execution/funds/statement.html",
        **context,
        trail=build_breadcrumbs(context["place"], year),
        summary=describe_use(figures, year),
        used=used(figures),
        total=received(figures),
        income=came_in(figures, context["gifts"]),
        accounts=rules.ACCOUNTS,
        acts=rules.ACT_WORDS,
        money=Money,
        incomplete=INCOMPLETE,
        pdf=url_for("funds.statement_pdf", place=place, year=year),
    )


@bp.get("/c/<place>/<cycle:year>/money/statement.pdf")
@allow("funds.read")
def statement_pdf(place: str, year: Slug) -> ResponseReturnValue:
    return documents.send_pdf(
        lambda: _build_statement_document(_load_statement_context(place, year), year), f"{place}-{year}-money"
    )


def _build_statement_document(context: dict[str, Any], year: Slug) -> Document:
    figures: Statement = context["statement"]
    sums = [(_("变动"), "text"), (_("金额"), "money")]
    total = (_("合计"), received(figures))
    columns = [
        (_("项目"), "text"),
        (_("公共资金"), "money"),
        (_("居民和单位出资"), "money"),
        (_("已拨付"), "money"),
        (_("质保金"), "money"),
        (_("累计退回"), "money"),
    ]
    rows = [
        [
            f"{context['titles'].get(project.code, '')} {project.code}".strip(),
            *(
                Money(fen)
                for fen in (project.public, project.others, project.paid, project.retention, project.back)
            ),
        ]
        for project in figures.projects
    ]
    acts = [
        [
            _(rules.ACT_WORDS[act]),
            f"{_(rules.ACCOUNTS[source])} → {_(rules.ACCOUNTS[destination])}",
            Money(fen),
        ]
        for act, source, destination, fen in figures.by_act
    ]
    entry = context["entry"]
    at = context["at"]
    log_reference = _("公开日志%(log)s第%(n)d条", log=entry["log"], n=entry["index"]) if entry else ""
    open_rows = [
        [f"{item.title} {item.code}", _(LABELS[item.figure]), item.amount] for item in context["open_items"]
    ]
    open_caption = _("%(day)s未结清的款项", day=day(context["open_at"]))
    missing_columns = [(_("项目"), "text"), (_("材料"), "text"), (_("金额"), "money")]
    missing_rows = [
        [row.project_code, _(row.outcome.label), row.outcome.amount] for row in context["missing_papers"]
    ]
    pieces = [
        documents.lead(describe_use(figures, year)),
        *([documents.prose(context["unconfirmed"])] if context["unconfirmed"] else []),
        *([documents.prose(context["returns"])] if context["returns"] else []),
        *([documents.prose(context["compared"])] if context["compared"] else []),
        *([documents.prose(_(INCOMPLETE))] if context["is_incomplete"] else []),
        *([documents.prose(describe_history(context["cycle"].code))] if context["is_restated"] else []),
        documents.facts([(_("截至"), day(at)), (_("公开记录"), log_reference)]),
        documents.table(_("收入来源"), sums, [*came_in(figures, context["gifts"]), total]),
        documents.table(_("资金现状"), sums, [*used(figures), total]),
        documents.table(
            _("拨付和支付"),
            sums,
            [(_(LABELS[name]), context["sending"][name]) for name in ("paid", *SENDING)],
        ),
        documents.table(open_caption, [columns[0], (_("款项"), "text"), sums[1]], open_rows)
        if open_rows
        else documents.prose(_("没有未结清的款项。")),
        *([documents.table(_("尚未登记的材料"), missing_columns, missing_rows)] if missing_rows else []),
        *([documents.table(_("各项目资金使用情况"), columns, rows)] if rows else []),
        documents.table(_("按事由合计"), [sums[0], (_("转出和转入科目"), "text"), sums[1]], acts),
        documents.signatures([_("财务"), _("区专员"), _("日期")]),
    ]
    title = (
        _("%(cycle)s资金决算", cycle=format_period(year))
        if entry
        else _("%(cycle)s截至目前的账目", cycle=format_period(year))
    )
    return Document(title, context["place"].name, context["cycle"].code, at, pieces)
