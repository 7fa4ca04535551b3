"""Views for first-run setup and for later additions from a workbook."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from flask import Response, current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import pending_files
from micro_projects.community.people import rules as people_rules
from micro_projects.community.people.role_conflict_queries import format_warnings
from micro_projects.community.people.sign_in.two_step_views import complete_sign_in
from micro_projects.kernel.refusal import Refused, require
from micro_projects.onboarding import queries, rules, setup_code
from micro_projects.onboarding.blueprint import bp
from micro_projects.onboarding.forms import (
    ConfirmAdditionsForm,
    ConfirmSetupForm,
    MinimalSetupForm,
    SetupCodeForm,
    WorkbookUploadForm,
)
from micro_projects.onboarding.plan import NO_DISTRICT, Plan
from micro_projects.onboarding.plan_builder import BESIDE, NO_TERM
from micro_projects.tables import read_workbook
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal, format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import build_preview
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.import_questions import ColumnQuestions
from micro_projects.web.transactions import begin_write
lazy from micro_projects.onboarding import actions, administrator, summary
lazy from micro_projects.onboarding import template as onboarding_template
lazy from micro_projects.onboarding.columns import COLUMNS

_SETUP_KEY = "founding"
_ENTRANCES = frozenset({"front.home", "front.help_page", "people.sign_in", "notices.logs"})
"""Entry pages that redirect to setup while there is no district."""
_XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"


@bp.before_app_request
def redirect_to_setup() -> ResponseReturnValue | None:
    """Redirect entry pages to setup until a district exists. Once it does, the process stops checking."""
    if request.endpoint not in _ENTRANCES or current_app.extensions.get(_SETUP_KEY):
        return None
    if queries.is_founded():
        current_app.extensions[_SETUP_KEY] = True
        return None
    return redirect(url_for("founding.start"))


@bp.get("/start")
@allow("founding.found")
def start() -> ResponseReturnValue:
    if queries.is_founded():
        return redirect(url_for("front.home"))
    return (
        _render_upload_page(WorkbookUploadForm())
        if setup_code.is_open()
        else render_template("onboarding/open.html", form=SetupCodeForm())
    )


@bp.post("/start")
@allow("founding.found")
def open_start() -> ResponseReturnValue:
    form = SetupCodeForm()
    try:
        require(form.validate(), people_rules.FORM_INCOMPLETE)
        setup_code.verify_code(form.code.data, request.remote_addr or "")
    except Refused as refused:
        form.code.errors = form.code.errors or format_refusal_lines(refused)
        return render_template("onboarding/open.html", form=form), refused.refusal.status
    return redirect(url_for("founding.start"), 303)


@bp.get("/start/template.xlsx")
@allow("founding.found")
def template() -> Response:
    response = Response(onboarding_template.template(), mimetype=_XLSX)
    save_as(response, onboarding_template.NAME)
    return response


@bp.post("/start/check")
@allow("founding.found")
def check() -> ResponseReturnValue:
    _require_setup_session()
    return _handle_upload(WorkbookUploadForm())


@bp.post("/start/typed")
@allow("founding.found")
def check_typed() -> ResponseReturnValue:
    _require_setup_session()
    form = MinimalSetupForm(prefix="typed")
    if not form.validate():
        return _render_upload_page(WorkbookUploadForm(None), form), 422
    grids = [line.strip() for line in (form.grids.data or "").splitlines() if line.strip()]
    area_names = [form[name].data for name in ("district", "subdistrict", "community")]
    data = onboarding_template.build_minimal_workbook(area_names, grids, form.name.data, form.phone.data)
    return _preview_workbook(WorkbookUploadForm(None), data, form)


@bp.post("/start/found")
@allow("founding.found")
def found() -> ResponseReturnValue:
    _require_setup_session()
    form = ConfirmSetupForm()
    data = pending_files.load_pending_file(form.token.data or "", _SETUP_KEY).encode("latin-1")
    options = {"district": form.district.data or "", "term": form.term.data or ""}
    choices = read_column_choices(COLUMNS)
    plan, _existing_count = queries.build_plan(read_workbook(data), now(), told=choices, **options)
    try:
        require(form.validate(), people_rules.FORM_INCOMPLETE)
        new_hash = people_actions.hash_if_strong(form.password.data)
        first, rest = plan.begun(now().astimezone(ZONE).date())
        with begin_write() as at:
            account = actions.set_up_with_account(first, form.login.data, new_hash, at)
    except Refused as refused:
        extra = [] if form.errors else format_refusal_lines(refused)
        return _render_preview(plan, 0, form, choices, extra), refused.refusal.status
    pending_files.drop(form.token.data)
    setup_code.close()
    response = complete_sign_in(account, url_for("front.desk"))
    actions.add_rest(rest, account.person_id)
    remember_choices(COLUMNS, choices)
    return response


@bp.get("/people/add")
@allow("founding.add")
def bring() -> ResponseReturnValue:
    return _render_upload_page(WorkbookUploadForm())


@bp.post("/people/add")
@allow("founding.add")
def check_added() -> ResponseReturnValue:
    return _handle_upload(WorkbookUploadForm())


@bp.post("/people/add/confirm")
@allow("founding.add")
def add() -> ResponseReturnValue:
    form = ConfirmAdditionsForm()
    data = pending_files.load_pending_file(form.token.data or "", _SETUP_KEY).encode("latin-1")
    choices = read_column_choices(COLUMNS)
    plan, existing_count = queries.build_plan(
        read_workbook(data), now(), term=form.term.data or "", told=choices
    )
    try:
        actions.add_in_turns(plan, partial(actions.add, get_actor()))
    except Refused as refused:
        return _render_preview(
            plan, existing_count, form, choices, format_refusal_lines(refused)
        ), refused.refusal.status
    pending_files.drop(form.token.data)
    remember_choices(COLUMNS, choices)
    return redirect(url_for("people.administration", added=1), 303)


def _require_setup_session() -> None:
    require(not queries.is_founded(), rules.ALREADY)
    require(setup_code.is_open(), rules.NOT_OPEN)


def _handle_upload(form: WorkbookUploadForm) -> ResponseReturnValue:
    if not form.validate():
        return _render_upload_page(form), 422
    data, form.token.data = pending_files.read_upload(form.file, _SETUP_KEY)
    return _preview_workbook(form, data)


def _preview_workbook(
    form: WorkbookUploadForm, data: bytes, minimal_form: MinimalSetupForm | None = None
) -> ResponseReturnValue:
    """Show the preview, or the upload form with its errors; the file is kept for the next attempt."""
    options = {"district": form.district.data or "", "term": form.term.data or ""}
    choices = read_column_choices(COLUMNS)
    try:
        plan, existing_count = queries.build_plan(read_workbook(data), now(), told=choices, **options)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return _render_upload_page(
            form, minimal_form, questions=summary.build_questions(refused, choices)
        ), refused.refusal.status
    needs_administrator = not (
        plan.faults or queries.is_founded() or plan.administrators(now().astimezone(ZONE).date())
    )
    if plan.faults or needs_administrator:
        return _render_upload_page(
            form,
            minimal_form,
            plan,
            summary.build_questions(plan, choices, needs_administrator=needs_administrator),
        ), 422
    token = form.token.data or pending_files.keep(data.decode("latin-1"), _SETUP_KEY)
    if queries.is_founded():
        return _render_preview(
            plan, existing_count, ConfirmAdditionsForm(None, token=token, term=options["term"]), choices
        )
    return _render_preview(plan, existing_count, ConfirmSetupForm(None, token=token, **options), choices)


_MISSING = {NO_DISTRICT: "district", NO_TERM: "term", **dict.fromkeys(BESIDE.values(), "term")}
"""Faults that an extra form field can fix without editing the file, mapped to that field."""


def _render_upload_page(
    form: WorkbookUploadForm,
    minimal_form: MinimalSetupForm | None = None,
    plan: Plan | None = None,
    questions: ColumnQuestions | None = None,
) -> str:
    plan_faults = plan.faults if plan and form.token.data else ()
    missing = {_MISSING[fault.why] for fault in plan_faults if fault.why in _MISSING}
    # the typed term may be why there is no current administrator
    if plan and not plan.faults and form.term.data:
        missing.add("term")
    faults = summary.faults(plan.faults if plan else ())
    if plan and not faults:
        faults = [format_refusal(administrator.explain_absence(plan, now().astimezone(ZONE).date()))]
    return render_template(
        "onboarding/upload.html",
        form=form,
        minimal_form=minimal_form or MinimalSetupForm(None, prefix="typed"),
        faults=faults[: summary.MOST],
        unlisted_count=len(faults) - summary.MOST,
        missing=sorted(missing),
        left_out=summary.remarks(plan.left_out if plan else ()),
        column_questions=questions,
        founded=queries.is_founded(),
    )


def _render_preview(
    plan: Plan,
    existing_count: int,
    form: ConfirmSetupForm | ConfirmAdditionsForm,
    choices: Mapping[str, str],
    extra: list[str] | None = None,
) -> str:
    """Render the page that confirms a setup plan.

    `existing_count` counts roles and seats already there; `choices` holds manual column mappings.
    """
    admin_office = next(iter(plan.administrators(now().astimezone(ZONE).date())), None)
    return render_template(
        "onboarding/preview.html",
        form=form,
        extra=extra,
        district=plan.district[-1],
        additions=summary.summarize_plan(plan),
        shows_codes=any(place.level != "grid" for place in plan.places),
        existing_count=existing_count,
        warnings=format_warnings(plan.conflicts, now()),
        interpretations=summary.remarks(plan.taken_as),
        left_out=summary.remarks(plan.left_out),
        administrator=admin_office.who.name if admin_office else "",
        sheets=[(table.sheet, build_preview(table.read, COLUMNS)) for table in plan.lists],
        column_questions=summary.build_questions(plan, choices),
        founded=queries.is_founded(),
    )
