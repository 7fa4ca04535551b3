"""Views for the public contractor register and contractors' self-registration."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors import actions, queries, rules
from micro_projects.execution.project import award_queries, page_queries
from micro_projects.execution.project.forms import RegisterContractor
from micro_projects.execution.project.machine import STATES, TONES
from micro_projects.kernel import text
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
lazy from micro_projects.execution.contractors import performance_records
lazy from micro_projects.execution.on_screen.procurement import pages as procurement_pages
lazy from micro_projects.execution.on_screen.purchases import seller_queries


@bp.route("/contractor", methods=["GET", "POST"])
@allow("project.register_contractor")
def register_contractor() -> ResponseReturnValue:
    company = award_queries.contractor_of(get_actor().id)

    def read_details() -> Values:
        current = award_queries.contractor_of(get_actor().id)
        return queries.registration_data(current) if current else {}

    form = RegisterContractor(data=record_values(queries.registration_data(company) if company else {}))

    @guard_edit(form, read_details)
    def save(at: datetime) -> None:
        actions.register_contractor(get_actor(), form.said(), at)

    return handle_form(
        form,
        save,
        lambda refused: render_template(
            "execution/register.html", form=form, contractor=company, extra=format_refusal_lines(refused)
        ),
        lambda _: url_for("projects.contractor", credit_code=form.said().credit_code),
    )


@bp.get("/contractors")
@allow("project.read")
def contractors() -> str:
    search = text.clean_line(request.args.get("q", ""))[:80]
    page = paging.page(
        queries.listed(search, now(), paging.after_id(), paging.SIZE + 1), lambda row: row[0].id
    )
    search_param = search or None
    return render_template(
        "execution/contractors.html",
        query=search,
        rows=page.rows,
        records=performance_records.records([company.id for company, _until in page.rows]),
        next_url=url_for("projects.contractors", after=page.next_key, q=search_param)
        if page.next_key
        else "",
        first_url=url_for("projects.contractors", q=search_param) if paging.after_id() else "",
        describe_record=procurement_pages.describe_track_record,
    )


@bp.get("/contractors/<credit_code>")
@allow("project.read")
def contractor(credit_code: str) -> ResponseReturnValue:
    company = award_queries.contractor(credit_code)
    if company.kind == "seller":  # named in public only on its receipts, which follow redactions
        code, number = seller_queries.locate_latest_claim(company)
        return redirect(url_for("projects.payment", code=code, number=number))
    rows = page_queries.of_contractor(company.id, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda row: row[1].id)
    by = get_actor_or_none()
    page_url = url_for("projects.contractor", credit_code=credit_code)
    return render_template(
        "execution/contractor.html",
        contractor=company,
        record=performance_records.records([company.id])[company.id],
        defects=performance_records.defects(company.id),
        suspensions=queries.suspensions(company.id),
        exceptions=execution_hookspecs.render_contractor_exceptions(company.id),
        may_review=lambda project: may(by, "project.review_suspension", project.place_id, project.path),
        kinds=rules.KINDS,
        grounds=rules.GROUNDS,
        rows=page.rows,
        next_url=f"{page_url}?after={page.next_key}" if page.next_key else "",
        states=STATES,
        tones=TONES,
        in_office=by is not None and bool(by.roles & {"officer", "finance"}),
        now=now(),
    )
