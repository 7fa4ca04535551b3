"""Views for a cycle's public financial statement, as a page and a PDF."""

from __future__ import annotations

from typing import Any

from flask import render_template, url_for
from flask_babel import gettext as _

from micro_projects.community.places import queries as places
from micro_projects.cycles import queries as cycles
from micro_projects.cycles.labels import format_period
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.funds import rules
from micro_projects.execution.funds.answering import build_breadcrumbs, titles
from micro_projects.execution.funds.blueprint import bp
from micro_projects.execution.funds.statement import closing_queries as queries
from micro_projects.execution.funds.statement import total_queries
from micro_projects.execution.funds.statement.adding_up import Statement, add_up
from micro_projects.execution.funds.statement.words import (
    came_in,
    describe_unconfirmed,
    received,
    used,
    where,
)
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.money import Money
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.formatting import day
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document


def _read(place: str, year: Slug) -> dict[str, Any]:
    """Return the template context of a cycle's financial statement: as published for a closed year, otherwise as of
    now.
    """
    community, cycle = places.place(place), cycles.cycle(place, year)
    closed = next((one for one in queries.closings(cycle.id) if one.closing.kind == "year"), None)
    before, after = queries.moved_until(cycle.id, closed.closing.ends_at if closed else None)
    balances = {kind: money.fen for kind, money in ledger.balances_by_kind(cycle.id).items()}
    return {
        "place": community,
        "cycle": cycle,
        "closed": closed,
        "at": closed.closing.ends_at if closed else now(),
        "made": add_up(before),
        "later": bool(after),
        "balanced": add_up([*before, *after]).balances == dict.fromkeys(rules.ACCOUNTS, 0) | balances,
        "unconfirmed": describe_unconfirmed(total_queries.find_unconfirmed_grant(cycle.id)),
        "titles": titles(cycle.id),
    }


@bp.get("/c/<place>/<cycle:year>/money/statement")
@allow("funds.read")
def statement(place: str, year: Slug) -> Any:
    """Show a cycle's annual financial statement."""
    read = _read(place, year)
    made: Statement = read["made"]
    return render_template(
        "execution/funds/statement.html",
        **read,
        trail=build_breadcrumbs(read["place"], year),
        where=where(made, year),
        used=used(made),
        total=received(made),
        came_in=came_in(made),
        accounts=rules.ACCOUNTS,
        acts=rules.ACT_WORDS,
        money=Money,
        pdf=url_for("funds.statement_pdf", place=place, year=year),
    )


@bp.get("/c/<place>/<cycle:year>/money/statement.pdf")
@allow("funds.read")
def statement_pdf(place: str, year: Slug) -> Any:
    """Return a cycle's annual financial statement as a PDF."""
    return documents.send_pdf(lambda: _document(_read(place, year), year), f"{place}-{year}-money")


def _document(read: dict[str, Any], year: Slug) -> Document:
    """Build the printable financial statement of a cycle, final or to date."""
    made: Statement = read["made"]
    sums, total = [(_("变动"), "text"), (_("金额"), "money")], (_("合计"), received(made))
    columns = [
        (_("项目"), "text"),
        (_("公共资金"), "money"),
        (_("其他出资"), "money"),
        (_("已付"), "money"),
        (_("质保金"), "money"),
        (_("退回"), "money"),
    ]
    rows = [
        [
            f"{read['titles'].get(one.code, '')} {one.code}".strip(),
            *(Money(fen) for fen in (one.public, one.others, one.paid, one.retention, one.back)),
        ]
        for one in made.projects
    ]
    acts = [
        [_(rules.ACT_WORDS[act]), f"{_(rules.ACCOUNTS[gives])} → {_(rules.ACCOUNTS[receives])}", Money(fen)]
        for act, gives, receives, fen in made.by_act
    ]
    closed, at = read["closed"], read["at"]
    said = _("公开日志%(log)s第%(n)d条", log=closed.log, n=closed.closing.index) if closed else ""
    pieces = [
        documents.lead(where(made, year)),
        *([documents.prose(read["unconfirmed"])] if read["unconfirmed"] else []),
        documents.facts([(_("截至"), day(at)), (_("公开记录"), said)]),
        documents.table(_("收入来源"), sums, [*came_in(made), total]),
        documents.table(_("资金现状"), sums, [*used(made), total]),
        *([documents.table(_("每个项目用了多少"), columns, rows)] if rows else []),
        documents.table(_("全年按事由合计"), [sums[0], (_("转出和转入科目"), "text"), sums[1]], acts),
        documents.signatures([_("财务"), _("区专员"), _("日期")]),
    ]
    title = (
        _("%(cycle)s资金决算", cycle=format_period(year))
        if closed
        else _("%(cycle)s到现在为止的账", cycle=format_period(year))
    )
    return Document(title, read["place"].name, read["cycle"].code, at, pieces)
