"""Views for importing a roll: upload, preview and confirm."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import pending_files
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import ConfirmRoll, ImportRoll
from micro_projects.community.people.roll import household_rules
from micro_projects.community.people.roll.rules import (
    NO_IMPORT,
    PENDING_GONE,
    ROLL_BROKEN_OFF,
    ROLL_MOVED,
)
from micro_projects.community.people.roll.views import get_managed_community
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.kernel.text import public_name
from micro_projects.tables.rows import Fault
from micro_projects.web.access import NOT_ALLOWED, allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import format_faults, note
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.import_questions import ColumnQuestions, build_column_questions
from micro_projects.web.transactions import begin_write
lazy from micro_projects.community.people.roll import (
    batched_import,
    file_parser,
    import_actions,
    import_comparison,
    importer,
    namesake_rules,
)
lazy from micro_projects.community.people.roll.file_columns import WITH_HOME
lazy from micro_projects.community.people.roll.file_parser import ParsedRoll
lazy from micro_projects.community.people.roll.import_comparison import Renewal
lazy from micro_projects.community.people.roll.import_worker import may_transfer_residents, purpose

MOST_FAULTS = 200
"""Maximum errors shown."""
_MOST_FLATS = 5000
"""Maximum flats listed in the preview; further buildings are left out."""
MOST_NAMED = 100
"""Maximum residents listed per kind of change."""
SMALL = 128 * 1024
"""Largest file, in bytes, that is imported within the request: about 2,000 people."""
_REFUSALS_BY_CODE = {refusal.code: refusal for refusal in (ROLL_MOVED, PENDING_GONE, NOT_ALLOWED)}
"""Failures of a background import that have a specific message."""


@bp.get("/c/<place>/roll/import")
@allow("people.import_roll")
def import_roll(place: str) -> ResponseReturnValue:
    return _render_upload_page(get_managed_community(place), ImportRoll(), 200)


def _render_upload_page(
    community: Place,
    form: ImportRoll,
    status: int,
    faults: Sequence[Fault] = (),
    questions: ColumnQuestions | None = None,
    token: str = "",
) -> ResponseReturnValue:
    lines = format_faults(faults, questions.sheet if questions else "")
    if questions:
        questions = replace(questions, blocked=True)
    page = render_template(
        "community/people/roll/roll_import.html",
        place=community,
        form=form,
        faults=lines[:MOST_FAULTS],
        unlisted_count=len(lines) - MOST_FAULTS,
        column_questions=questions,
        token=token,
    )
    return page, status


@bp.post("/c/<place>/roll/import")
@allow("people.import_roll")
def import_roll_post(place: str) -> ResponseReturnValue:
    """Validate an uploaded roll and show its errors or a preview of the changes, without changing the roll."""
    community = get_managed_community(place)
    form = ImportRoll()
    if "token" not in request.form and not form.validate():
        return _render_upload_page(community, form, 422)
    data, token = pending_files.read_upload(form.file, purpose(community))
    choices = read_column_choices(WITH_HOME)
    try:
        parsed = file_parser.read(community, data, now(), choices)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return _render_upload_page(
            community,
            form,
            refused.refusal.status,
            (),
            build_column_questions(file_parser.get_table(community), refused, choices),
            token,
        )
    renewal = _compare(community, parsed)
    questions = parsed.questions[:MOST_NAMED]
    keys = {
        *((question.key, question.value) for question in parsed.list_open_kinds()),
        *((file_parser.SAME_AS, question.key) for question in questions),
        *((file_parser.SAME_AS, doubt.line.label) for doubt in renewal.undecided[:MOST_NAMED]),
    }
    seen = zip(request.form.getlist("value_column"), request.form.getlist("value_from"), strict=False)
    if keys - set(seen):  # what staff saw and left open is set aside
        return _render_question_page(parsed, renewal, token)
    faults = [*parsed.faults, *renewal.set_aside.faults]
    if faults and not keys and all(line.label in renewal.unused for line in renewal.lines):
        return _render_upload_page(
            community, form, 422, faults, parsed.shown.asked if parsed.shown else None, token
        )
    return _render_preview(parsed, renewal, token)


def _compare(community: Place, parsed: ParsedRoll) -> Renewal:
    return import_comparison.compare_with_roll(community, parsed.lines, get_actor(), parsed.doubtful)


def _render_question_page(parsed: ParsedRoll, renewal: Renewal, token: str) -> str:
    """Ask about the file's doubtful rows and namesakes. The answers return with the other choices about the file."""
    kinds, reading = parsed.list_open_kinds(), parsed.shown.asked if parsed.shown else None
    if kinds and reading:  # they are asked at the top of the page
        others = [question for question in reading.values if question not in kinds]
        reading = replace(reading, values=others, blocked=not all(each.answer for each in others))
    return render_template(
        "community/people/roll/roll_questions.html",
        place=renewal.place,
        kinds=kinds,
        reading=reading,
        questions=parsed.questions[:MOST_NAMED],
        doubts=renewal.undecided[:MOST_NAMED],
        open_count=len(kinds) + len(parsed.questions) + len(renewal.undecided),
        namesake_count=sum(map(namesake_rules.is_about_namesakes, renewal.undecided)),
        returning=renewal.returning,
        answer_fields=_list_answer_fields(parsed),
        token=token,
        answer_key=file_parser.SAME_AS,
        all_namesakes=file_parser.ALL_NAMESAKES,
        answers=namesake_rules,
        word_note=note,
        word_message=translate_message,
    )


def _list_answer_fields(parsed: ParsedRoll) -> list[tuple[str, str]]:
    """Return the hidden fields that keep the answers so far while staff change how the file is read."""
    asked = parsed.shown.asked if parsed.shown else None
    answers = asked.choices.meanings.get(file_parser.SAME_AS, {}) if asked else {}
    return [
        field
        for key, answer in answers.items()
        for field in (("value_column", file_parser.SAME_AS), ("value_from", key), ("value_to", answer))
    ]


def _render_preview(
    parsed: ParsedRoll, renewal: Renewal, token: str, refused: Refused | None = None
) -> ResponseReturnValue:
    comparison = renewal.comparison
    may_transfer = may_transfer_residents(get_actor(), renewal)
    roll_size = len(comparison.gone) + len(comparison.changed) + len(comparison.older) + comparison.same
    asked = parsed.shown.asked if parsed.shown else None
    set_aside = format_faults([*parsed.faults, *renewal.set_aside.faults], asked.sheet if asked else "")
    page = render_template(
        "community/people/roll/roll_confirm.html",
        place=renewal.place,
        form=ConfirmRoll(formdata=None, token=token, shown=renewal.digest()),
        comparison=comparison,
        may_transfer=may_transfer,
        arrivals=renewal.arrivals,
        new_count=len(comparison.new) - (0 if may_transfer else len(renewal.arrivals)),
        partial=len(comparison.gone) * 5 > roll_size,
        roll_size=roll_size,
        children=len(parsed.children),
        repeated=len(parsed.lines) - len(renewal.lines),
        outdated=renewal.outdated,
        in_office=renewal.in_office,
        guesses=[note(warning) for warning in renewal.guesses()],
        household_warnings=[note(warning) for warning in renewal.doubts()],
        set_aside=set_aside[:MOST_FAULTS],
        unlisted_count=len(set_aside) - MOST_FAULTS,
        spared=renewal.set_aside.spared,
        has_questions=bool(parsed.list_open_kinds() or parsed.questions or renewal.undecided),
        answer_fields=_list_answer_fields(parsed),
        restored=[translate_message(resident.describe()) for resident in renewal.list_restored()],
        buildings=household_rules.group_by_building(
            line for line in renewal.lines if line.label not in renewal.unused
        ),
        most_flats=_MOST_FLATS,
        file_preview=parsed.shown,
        max_rows=MOST_NAMED,
        masked=public_name,
        extra=format_refusal_lines(refused),
    )
    return page, refused.refusal.status if refused else 200


@bp.post("/c/<place>/roll/confirm")
@allow("people.import_roll")
def confirm_roll(place: str) -> ResponseReturnValue:
    """Preview again if the roll has changed. A large file is imported in the background."""
    community = get_managed_community(place)
    form = ConfirmRoll()
    token = form.token.data or ""
    data = pending_files.load_pending_file(token, purpose(community)).encode("latin-1")
    if len(data) > SMALL:
        return _queue_background_import(community, form, token)
    choices = read_column_choices(WITH_HOME)
    parsed = file_parser.read(community, data, now(), choices)
    try:
        prepared = importer.run_import(
            get_actor(),
            community,
            parsed.lines,
            import_actions.renew_roll,
            leave=bool(form.leave.data),
            arrivals=partial(may_transfer_residents, get_actor()),
            shown=form.shown.data or "-",
            doubtful=parsed.doubtful,
        )
    except Refused as refused:
        if refused.refusal is not ROLL_MOVED:
            raise
        return _render_preview(parsed, _compare(community, parsed), token, refused)
    pending_files.drop(token)
    remember_choices(WITH_HOME, choices)
    return redirect(url_for("people.roll", place=community.code, imported=len(prepared.newcomers)), 303)


def _queue_background_import(community: Place, form: ConfirmRoll, token: str) -> ResponseReturnValue:
    choices = read_column_choices(WITH_HOME)
    leave = bool(form.leave.data)
    preview_digest = form.shown.data or "-"
    with begin_write() as at:
        permit(get_actor(), "people.import_roll", community.id, community.path)
        roll_import = batched_import.under_way(community.id)
        if (
            roll_import is None or roll_import.file != token
        ):  # a duplicate submission leads to the same progress page
            roll_import = batched_import.begin(
                get_actor(),
                community,
                at,
                file=token,
                told=choices.to_json(),
                leave=leave,
                shown=preview_digest,
            )
        code = roll_import.code
    remember_choices(WITH_HOME, choices)
    return redirect(url_for("people.roll_under_way", place=community.code, code=code), 303)


@bp.get("/c/<place>/roll/import/<code>")
@allow("people.import_roll")
def roll_under_way(place: str, code: str) -> str:
    """Show a background import's progress; the page reloads until it ends."""
    community = get_managed_community(place)
    roll_import = require_found(batched_import.find_import(community.id, code), NO_IMPORT)
    return render_template(
        "community/people/roll/roll_under_way.html",
        place=community,
        roll_import=roll_import,
        errors=format_refusal_lines(Refused(_REFUSALS_BY_CODE.get(roll_import.why, ROLL_BROKEN_OFF)))
        if roll_import.why
        else [],
    )
