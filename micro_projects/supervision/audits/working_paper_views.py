"""Views for working papers, which only auditors can see."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import queries as file_queries
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.supervision.audits import forms, queries, rules, sample_actions
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.models import Audit
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create


@bp.get("/audits/<code>/papers/new")
@allow("audit.write_paper")
def paper(code: str) -> ResponseReturnValue:
    return _render_paper_page(queries.audit(code), _build_paper_form())


def _read_sampled_item() -> tuple[int, int] | None:
    """Return the (sample number, rank) of the sampled audit item named in the query string, or None."""
    sample, rank = (parse_integer(request.args.get(name, "")) for name in ("sample", "rank"))
    return (sample, rank) if sample is not None and rank is not None else None


def _build_paper_form() -> forms.Paper:
    return forms.ItemPaper() if _read_sampled_item() else forms.Paper()


def _render_paper_page(audit: Audit, form: forms.Paper, refused: Refused | None = None) -> str:
    """Show the item's earlier papers too. A non-auditor gets a 404."""
    require_found(audit if queries.is_independent_auditor(get_actor(), audit) else None, rules.NOT_IN_SCOPE)
    item_key = _read_sampled_item()
    drawn = (
        [sampled for sampled in queries.items(audit.id, item_key[0]) if sampled.rank == item_key[1]]
        if item_key
        else []
    )
    item = require_found(drawn[0] if drawn else None, rules.NO_SAMPLE) if item_key else None
    if item and request.method != "POST":
        form.title.data = item.title if item.title == item.code else f"{item.code} {item.title}"
    earlier = [
        earlier_paper
        for earlier_paper in queries.papers(audit.id)
        if item_key and (earlier_paper.sample, earlier_paper.rank) == item_key
    ]
    return render_template(
        "supervision/audits/paper.html",
        audit=audit,
        form=form,
        item=item,
        earlier=earlier,
        rules=rules,
        extra=format_refusal_lines(refused),
    )


@bp.post("/audits/<code>/papers/new")
@allow("audit.write_paper")
def write_paper(code: str) -> ResponseReturnValue:
    form = _build_paper_form()
    audit = queries.audit(code)
    return handle_form(
        form,
        lambda at: sample_actions.write_paper(
            get_actor(),
            audit,
            form.title.data,
            form.text.data,
            at,
            item=_read_sampled_item(),
            outcome=form.outcome.data if isinstance(form, forms.ItemPaper) else None,
            document=form.document.prepared,
        ),
        lambda refused: _render_paper_page(queries.audit(code), form, refused),
        url_for("audits.audit", code=code, _anchor="papers"),
        within=begin_create,
    )


@bp.get("/audits/<code>/papers")
@allow("audit.read")
def papers(code: str) -> str:
    audit = queries.audit(code)
    require_found(audit if queries.is_independent_auditor(get_actor(), audit) else None, rules.NOT_IN_SCOPE)
    working_papers = queries.papers(audit.id)
    return render_template(
        "supervision/audits/papers.html",
        audit=audit,
        papers=working_papers,
        attached=file_queries.by_ids(paper.file_id for paper in working_papers),
        reader=get_actor().id,
        in_term=queries.covering(get_actor(), audit.path, now()) is not None,
        items=queries.items(audit.id),
        rules=rules,
    )
