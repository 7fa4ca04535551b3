"""Views for importing holidays from a pasted notice or a table.

Both preview the calendar changes and public log entries before saving.
"""

from __future__ import annotations

from collections.abc import Sequence

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects import tables
from micro_projects.community.people import pending_files
from micro_projects.community.people.rules import FORM_INCOMPLETE
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.notices import preview_page
from micro_projects.kernel.refusal import Refused, require
from micro_projects.onboarding import queries
from micro_projects.onboarding.blueprint import bp
from micro_projects.onboarding.forms import CalendarFile, Holidays
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import ImportPreview, build_preview, format_faults
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.import_questions import ColumnQuestions, build_column_questions
from micro_projects.web.preview import SEEN, PreviewRequired, publish
lazy from micro_projects.community.places import calendar_file, holiday_notice
lazy from micro_projects.community.places.calendar_file import CALENDAR, Day
lazy from micro_projects.onboarding import actions

MOST_FAULTS = 100
"""The maximum number of invalid rows listed. Any invalid row rejects the whole file."""
_UPLOAD_KIND = "calendar"


@bp.get("/people/holidays")
@allow("places.import_calendar")
def holidays() -> ResponseReturnValue:
    return _render_import_page()


def _render_import_page(
    notice: Holidays | None = None,
    table: CalendarFile | None = None,
    faults: Sequence[str] = (),
    extra: Sequence[str] = (),
    questions: ColumnQuestions | None = None,
    token: str = "",
) -> str:
    this_year = now().astimezone(ZONE).year
    provisional = [
        calendar_year.year
        for calendar_year in place_queries.calendar_years()
        if calendar_year.provisional and calendar_year.year >= this_year
    ]
    year, *_ = [*queries.holidays_missing(now()), *provisional, this_year]
    return render_template(
        "onboarding/holidays.html",
        form=notice or Holidays(None, year=year),
        upload_form=table or CalendarFile(None),
        faults=faults[:MOST_FAULTS],
        count=len(faults),
        extra=list(extra),
        column_questions=questions,
        token=token,
    )


@bp.get("/people/holidays/calendar.csv")
@allow("places.import_calendar")
def calendar_sample() -> Response:
    """Send the current calendar, from this year on, as a CSV to edit and upload again."""
    current_calendar = place_queries.standing_calendar()
    from_now = [
        day
        for day_date, day in sorted(current_calendar.days.items())
        if day_date.year >= now().astimezone(ZONE).year
    ]
    response = Response("\ufeff" + calendar_file.to_csv(from_now), mimetype="text/csv")
    save_as(response, "calendar.csv")
    return response


@bp.post("/people/holidays")
@allow("places.import_calendar")
def bring_holidays() -> ResponseReturnValue:
    """Preview or import the holiday notice.

    A pasted notice gives one year's holidays, and possibly days of the previous December.
    """
    form = Holidays()
    try:
        require(form.validate(), FORM_INCOMPLETE)
        days = holiday_notice.read(form.text.data, form.year.data)
        fields = [("year", str(form.year.data)), ("text", form.text.data)]
        return _preview_or_import(days, True, fields, partial_years=[form.year.data - 1])
    except Refused as refused:
        extra = [] if form.errors else format_refusal_lines(refused)
        return _render_import_page(notice=form, extra=extra), refused.refusal.status


@bp.post("/people/holidays/table")
@allow("places.import_calendar")
def bring_calendar() -> ResponseReturnValue:
    """Preview or import a calendar table.

    Only the listed days change, unless `whole` says that the table replaces entire years.
    """
    form = CalendarFile()
    choices = read_column_choices(CALENDAR)
    whole_years = "whole" in request.form
    if "token" not in request.form and not form.validate():
        return _render_import_page(table=form), 422
    data, token = pending_files.read_upload(form.file, _UPLOAD_KIND)
    try:
        table = tables.read(tables.read_workbook(data), CALENDAR, choices)
        days, faults = calendar_file.read(table.rows)
        faults = sorted([*table.faults, *faults], key=lambda fault: fault.line)
        preview = build_preview(table, CALENDAR, choices, faults)
        if faults:
            return _render_import_page(
                faults=format_faults(faults, table.sheet), questions=preview.asked, token=token
            ), 422
        fields = [("token", token), *([("whole", "1")] if whole_years else [])]
        response = _preview_or_import(days, whole_years, fields, preview)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return _render_import_page(
            table=form, questions=build_column_questions(CALENDAR, refused, choices), token=token
        ), refused.refusal.status
    if not isinstance(response, str):
        pending_files.drop(token)
        remember_choices(CALENDAR, choices)
    return response


def _preview_or_import(
    days: Sequence[Day],
    whole_years: bool,
    fields: Sequence[tuple[str, str]],
    preview: ImportPreview | None = None,
    partial_years: Sequence[int] = (),
) -> ResponseReturnValue:
    """Render a preview of the calendar changes or, once it is confirmed, import them and redirect.

    `fields` are the hidden fields that resubmit the same days. If the calendar changed in between, the preview is
    shown again.
    """
    current_calendar = place_queries.standing_calendar()
    changes = calendar_file.merge_days(days, current_calendar, whole_years=whole_years, partly=partial_years)
    try:
        with publish() as at:
            actions.import_holidays(get_actor(), changes.days, at)
    except PreviewRequired as unconfirmed:
        unlisted_days = (
            [] if whole_years else calendar_file.merge_days(days, current_calendar, whole_years=True).gone
        )
        return render_template(
            "onboarding/calendar_check.html",
            changes=changes,
            unlisted_days=unlisted_days,
            log_entries=preview_page.build_previews(unconfirmed.would),
            changed=unconfirmed.changed,
            fields=fields,
            token=dict(fields).get("token", ""),
            digest_field=(SEEN, unconfirmed.digest),
            file_preview=preview,
        )
    return redirect(url_for("front.desk"), 303)
