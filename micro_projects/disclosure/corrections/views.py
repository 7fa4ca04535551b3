"""A record's history of corrections, the correction form, and the second person's answer."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import Any, NamedTuple

from flask import g, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.previews import show_photo
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import ROLES
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.corrections import actions, queries, rules
from micro_projects.disclosure.corrections.answers import AnswerText
from micro_projects.disclosure.corrections.forms import PREFIX, DecideCorrectionForm, build_correction_form
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.next_steps import compute_deadline
from micro_projects.disclosure.corrections.prices import mark_price_of
from micro_projects.disclosure.corrections.rebuilding import list_offered_records
from micro_projects.disclosure.corrections.records import (
    FILE_TYPES,
    TEXT_TYPES,
    Assessment,
    Correctable,
    Field,
)
from micro_projects.disclosure.corrections.rows import RowRecord
from micro_projects.disclosure.corrections.values import decode_value, describe_change
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.notices import display as notice_display
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import Refusal, Refused, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal, format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.messages import Sentence, translate_message
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
)
from micro_projects.web.preview import DECLINE_IS_FINAL, add_warning, publish


class PendingCorrection(NamedTuple):
    """A correction that waits, as staff see it."""

    correction: Correction
    requester: str
    due_at: datetime
    changes: list[dict[str, Any]]
    files: list[File]
    obstacle: str
    """Why the viewer cannot confirm it."""
    replaced: Sequence[File | None] = ()
    """The present file for each of `files`."""
    effects: Sequence[Sentence] = ()
    refusal: str = ""
    """Why it can only be declined."""


@bp.get("/corrections/<code>")
@allow("disclosure.read")
def show_corrections(code: str) -> ResponseReturnValue:
    """Show a record's corrections and, to staff, what they can correct or confirm."""
    return _render_history(code, DecideCorrectionForm())


@bp.route("/corrections/<code>/<kind>/<int:number>", methods=["GET", "POST"])
@allow("correction.request")
def correct_record(code: str, kind: str, number: int) -> ResponseReturnValue:
    """Show the correction form, or make or request the correction after a preview."""
    records = list_offered_records(code)
    by = get_actor()
    record = require_found(queries.pick_record(records, kind, number), rules.NO_RECORD)
    require(by.holds(record.roles, record.subject.path), NOT_ALLOWED, roles=record.roles)
    if obstacle := record.find_obstacle():
        raise Refused(obstacle)
    fields = _list_inputs(record)
    is_draft = record.is_own_draft(by)
    form = build_correction_form(
        fields, is_draft=is_draft or not record.needs_reason, allows_clerical=record.allows_clerical
    )

    def reload() -> Correctable:
        return require_found(queries.pick_record(list_offered_records(code), kind, number), rules.NO_RECORD)

    @guard_edit(form, lambda: _read_inputs(_list_inputs(reload())))
    def save(at: datetime) -> str:
        current = reload()  # as it is under the write lock
        values = {field.name: _read_value(current, field, form[PREFIX + field.name], at) for field in fields}
        reason = form.data.get("reason") or ""
        is_material = bool(form.data.get("is_material"))
        correction = actions.request_correction(by, current, values, reason, at, is_material=is_material)
        if correction is None:
            changed = [field for field in fields if values[field.name] != field.value]
            g.preview_table = fact_layout.build_changes_table(
                [describe_change(field, values[field.name]) for field in changed]
            )
            return url_for(current.page.endpoint, **current.page.args)
        if not correction.accepted:
            g.preview_table = fact_layout.build_changes_table(_present_pending(correction, [current]).changes)
            add_warning(_describe_wait(correction))
        return url_for("notices.show_corrections", code=code)

    def render(refused: Refused | None) -> str:
        record_values(_read_inputs(fields))
        return render_template(
            "disclosure/corrections/form.html",
            record=record,
            subject_title=_find_title(records),
            others=[other for other in _filter_offered(records) if other is not record],
            form=form,
            has_inputs=bool(fields),
            is_draft=is_draft,
            pending=rules.PENDING if refused is None and queries.is_pending(record) else None,
            photos={PREFIX + name: photo for name, photo in queries.load_photos(fields).items()},
            extra=format_refusal_lines(refused),
            translate=translate_message,
        )

    return handle_form(form, save, render, lambda url: url, within=partial(publish, always=not is_draft))


@bp.post("/corrections/<code>/<int:number>")
@allow("correction.decide")
def decide_correction(code: str, number: int) -> ResponseReturnValue:
    """Confirm a correction after a preview, or decline or withdraw it."""
    form = DecideCorrectionForm()

    def save(at: datetime) -> None:
        correction = queries.get_correction(code, number)
        if form.choice.data == "confirm":
            actions.confirm_correction(get_actor(), correction, at)
        else:
            add_warning(_(DECLINE_IS_FINAL))
            actions.decline_correction(get_actor(), correction, form.note.data or "", at)

    url = url_for("notices.show_corrections", code=code)
    return handle_form(form, save, partial(_render_history, code, form), url, within=publish)


@bp.app_template_global()
def may_correct(path: str, roles: Sequence[str] = ("worker", "officer", "moderator")) -> bool:
    """Return whether to offer the current user a link to the correction form."""
    viewer = get_actor_or_none()
    return viewer is not None and viewer.holds(frozenset(roles), path)


bp.add_app_template_filter(mark_price_of, "mark_price")
bp.add_app_template_global(queries.list_notes)
bp.add_app_template_global(partial(may_correct, roles=sorted(AnswerText.roles)), "may_correct_answer")


def _find_title(records: Sequence[Correctable]) -> str:
    record = queries.pick_record(records, "description", 1) or queries.pick_record(records, "title", 1)
    return str(record.list_fields()[0].value) if record else ""


def _list_inputs(record: Correctable) -> list[Field]:
    return [field for field in record.list_fields() if not field.derived]


def _read_inputs(fields: Sequence[Field]) -> Values:
    """Return the stored values by input name. A file has none, as its input takes only a replacement."""
    return {("" if field.type in ("photo", "file") else PREFIX) + field.name: field.value for field in fields}


def _read_value(record: Correctable, field: Field, form_field: Any, at: datetime) -> Any:
    """Return a field's submitted value. An upload stays private until the correction takes effect."""
    if field.type in FILE_TYPES:
        if form_field.prepared is None:
            return field.value
        subject = record.subject
        owner = Subject(subject.kind, subject.id), subject.place_id, subject.path
        file = attach_file(get_actor(), form_field.prepared, *owner, field.label, at, public=False)
        if field.type == "photo":
            show_photo(file)
        return file.id
    if field.type not in TEXT_TYPES:
        return form_field.data or ZERO if field.type == "money" else form_field.data
    typed = form_field.data or ""
    if typed in (clean_line(field.value), clean_paragraphs(field.value)):
        return field.value
    pii.require_no_personal_numbers(typed)
    return typed


def _filter_offered(records: Sequence[Correctable]) -> list[Correctable]:
    return [
        record
        for record in records
        if record.is_offered
        and may_correct(record.subject.path, sorted(record.roles))
        and (not isinstance(record, RowRecord) or record.list_fields())
    ]


def _describe_wait(correction: Correction) -> str:
    roles = _("、").join(_(name) for role, name in ROLES.items() if role in correction.confirming_roles)
    return str(_("该项更正须经另一人确认方可生效。可确认的人员：%(roles)s。", roles=roles))


def _present_pending(correction: Correction, records: Sequence[Correctable]) -> PendingCorrection:
    record = queries.pick_record(records, correction.kind, correction.record_number)
    stored = json.loads(correction.changes)
    fields = record.list_fields() if record else ()
    assessment, refusal = _assess_pending(correction, record)
    values = {
        field.name: decode_value(field, stored[field.name][1]) for field in fields if field.name in stored
    }
    values |= assessment.derived
    file_ids = [stored[field.name] for field in fields if field.name in stored and field.type in FILE_TYPES]
    obstacle = ""
    try:
        actions.require_second_person(get_actor(), correction, records[0].subject.path, now())
        actions.require_unconcerned(get_actor(), assessment)
    except Refused as refused:
        obstacle = format_refusal(refused)
    return PendingCorrection(
        correction,
        requester=people_queries.names([correction.requested_by])[correction.requested_by],
        due_at=compute_deadline(Scope({correction.place_id: records[0].subject.path}, now()), correction),
        changes=[describe_change(field, values[field.name]) for field in fields if field.name in values],
        files=[db.session.get_one(File, new) for _old, new in file_ids],
        obstacle=obstacle,
        replaced=[db.session.get(File, old) if old else None for old, _new in file_ids],
        effects=assessment.effects,
        refusal=refusal,
    )


def _assess_pending(correction: Correction, record: Correctable | None) -> tuple[Assessment, str]:
    """Return what confirming would bring about now, or else why it would be refused."""
    try:
        record = require_found(record, rules.OUTDATED)
        return record.assess(actions.load_edit(correction, record, now()), now()), ""
    except Refused as refused:
        return Assessment(), format_refusal(refused)


def _render_history(code: str, form: DecideCorrectionForm, refused: Refused | None = None) -> str:
    records = list_offered_records(code)
    viewer = get_actor_or_none()
    waiting = queries.list_pending(code)
    history = queries.list_published(code)
    if proposal := next((row.subject for row in records if row.subject.kind == "proposal"), None):
        history += queries.list_published_in_notices(proposal)
    elif any(record.kind == "notice" for record in records):
        history += queries.list_price_corrections(code)
    is_staff = records and may(
        viewer, "correction.decide", records[0].subject.place_id, records[0].subject.path
    )
    return render_template(
        "disclosure/corrections/history.html",
        code=code,
        records=records,
        subject_title=_find_title(records),
        offered=_filter_offered(records),
        waiting=waiting,
        pending={row.number: _present_pending(row, records) for row in waiting if is_staff},
        history=sorted(history, key=lambda row: (row.entry.log_id, row.entry.index), reverse=True),
        viewer_id=viewer and viewer.person_id,
        form=form,
        extra=format_refusal_lines(refused),
        layout=fact_layout,
        summarise=notice_display.sentence,
        describe_wait=_describe_wait,
        translate=translate_message,
    )


@bp.app_template_global()
def describe_obstacle(obstacle: Refusal) -> str:
    """Return why a record can no longer be corrected, and what to do instead."""
    return format_refusal(Refused(obstacle))
