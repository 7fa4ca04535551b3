"""Pages for listing, viewing, requesting, confirming and appealing redactions."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import SelectChoice

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.facts.part_labels import part_name, part_sort_key
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.notices import display
from micro_projects.disclosure.redactions import actions, overdue, queries, rules
from micro_projects.disclosure.redactions.forms import AppealRedaction, DecideRedaction, RequestRedaction
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import moment
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import DECLINE_IS_FINAL, ask_first
from micro_projects.web.transactions import begin_form_write, begin_write

EXCERPT = 60


@bp.get("/redactions")
@allow("redaction.read")
def redactions() -> str:
    before = paging.after_id() if paging.after() else None
    page = paging.page(queries.listed(before, paging.SIZE + 1), lambda case: case.redaction.id)
    return render_template(
        "disclosure/redactions.html", page=page, rules=rules, showing=display, first=before is None
    )


@bp.get("/redactions/<code>")
@allow("redaction.read")
def redaction(code: str) -> ResponseReturnValue:
    return _render_redaction_page(code)


def _render_redaction_page(
    code: str, form: Any = None, refused: Refused | None = None, sealed: bool = False
) -> str:
    """Render a redaction's page, including the sealed content if `sealed`. Only officers see unconfirmed requests."""
    case = queries.case(code)
    row = case.redaction
    actor = get_actor_or_none()
    is_officer = may(actor, "redaction.confirm", row.place_id, row.path)
    require(is_officer or row.state in rules.SHOWN_STATES, rules.NO_REDACTION)
    appeals = queries.appeals(row.id)
    open_appeals = [appeal for appeal in appeals if appeal.decided_at is None]
    record_version(max((appeal.id for appeal in open_appeals), default=0))
    appeal_period_over = row.state == "hidden" and row.appeal_until is not None and row.appeal_until <= now()
    return render_template(
        "disclosure/redaction.html",
        **case._asdict(),
        named=queries.parts(row.id),
        companions=describe_parts(
            {
                queries.case(companion.code).entry: {part.name for part in queries.parts(companion.id)}
                for companion in queries.list_companions(row)
            }
        ),
        files=queries.files(row),
        archived=queries.archived(row),
        within_page=file_queries.to_data_url,
        content=queries.content(row.log_id, row.index) if is_officer and row.state == "requested" else {},
        sentence=display.sentence(case.entry),
        appeals=appeals,
        waiting=open_appeals,
        days_owed=appeal_period_over
        and row.confirmed_at
        and outage_deadlines.is_owed(row.confirmed_at, rules.APPEAL_DAYS, now()),
        due=min((overdue.due_of(appeal) for appeal in open_appeals), default=None),
        works=is_officer,
        took_part=actor is not None and queries.took_part(row, actor.person_id),
        confirms=actor is not None and queries.may_confirm(row, actor),
        appealed=actor is not None and any(appeal.person_id == actor.person_id for appeal in open_appeals),
        form=form,
        appeal_form=form if isinstance(form, AppealRedaction) else AppealRedaction(),
        decide_form=form if isinstance(form, DecideRedaction) else DecideRedaction(),
        extra=format_refusal_lines(refused),
        sealed=sealed,
        rules=rules,
        part_name=part_name,
        at=now(),
    )


def describe_parts(parts: Mapping[LogEntry, set[str]]) -> list[dict[str, Any]]:
    """Hidden text stays masked: it is read on its review's page, where each reading is counted."""
    return [
        {
            "url": url_for(
                "notices.disclosure", log=db.session.get_one(Log, entry.log_id).code, index=entry.index
            ),
            "index": entry.index,
            "kind": display.kind_name(entry.kind),
            "parts": [
                _("：").join((part_name(name), _build_excerpt(name, part.media, part.shown_body or b"")))
                for name, part in queries.content(entry.log_id, entry.index).items()
                if name in parts[entry]
            ],
        }
        for entry in sorted(parts, key=lambda entry: (entry.log_id, entry.index))
    ]


# Requesting a redaction


@bp.app_template_global()
def may_withhold_file(file: File, *, even_private: bool = False) -> bool:
    is_visible = (file.public or even_private) and not file.is_withheld
    return is_visible and may(get_actor_or_none(), "redaction.request", file.place_id, file.path)


@bp.get("/files/<token>/withhold")
@allow("redaction.request")
def withhold_file(token: str) -> ResponseReturnValue:
    """Redirect from a file to the redaction form of its log entry, with the file selected."""
    file = file_queries.openable(token, get_actor())
    require(may(get_actor(), "redaction.request", file.place_id, file.path), NOT_ALLOWED)
    log, index = queries.find_entry_for_file(file)
    return redirect(url_for("notices.withhold_form", log=log, index=index, part=rules.FILE + token))


@bp.get("/disclosures/<log>/<int:index>/withhold")
@allow("redaction.request")
def withhold_form(log: str, index: int) -> ResponseReturnValue:
    """Show the redaction request form for a log entry. `?part=` preselects parts."""
    return _render_request_form(log, index, RequestRedaction(parts=request.args.getlist("part")))


@bp.post("/disclosures/<log>/<int:index>/withhold")
@allow("redaction.request")
def withhold(log: str, index: int) -> ResponseReturnValue:
    entry, log_row = queries.entry(log, index)
    form = _fill_part_choices(RequestRedaction(), entry)
    return handle_form(
        form,
        lambda at: actions.request(
            get_actor(), entry, log_row, form.parts.data, form.ground.data, form.reference.data, at
        ),
        lambda refused: _render_request_form(log, index, form, refused),
        lambda created: url_for("notices.redaction", code=created.code),
    )


def _fill_part_choices(form: RequestRedaction, entry: LogEntry) -> RequestRedaction:
    content = queries.content(entry.log_id, entry.index)
    form.parts.choices = [
        SelectChoice(
            name, _("：").join((part_name(name), _build_excerpt(name, part.media, part.shown_body or b"")))
        )
        for name, part in sorted(content.items(), key=lambda item: part_sort_key(item[0]))
        if part.body is not None
    ]
    for file in queries.redactable_files(entry, rules.tokens(form.parts.data or ())):
        file_type = _("照片") if file.is_photo else file.suffix.upper()
        label = _("%(what)s：%(alt)s（%(at)s）", what=file_type, alt=file.alt, at=moment(file.uploaded_at))
        form.parts.choices.append(SelectChoice(rules.FILE + file.token, label))
    return form


def _build_excerpt(name: str, media: str, body: bytes) -> str:
    if name == "facts":
        return str(_("数字、编号和日期，不含单列的姓名和原话"))
    if not media.startswith("text/"):
        return media
    text = body.decode(errors="replace")
    return text if len(text) <= EXCERPT else text[:EXCERPT] + "…"


def _render_request_form(log: str, index: int, form: RequestRedaction, refused: Refused | None = None) -> str:
    entry, log_row = queries.entry(log, index)
    require(may(get_actor(), "redaction.request", entry.place_id, entry.path), NOT_ALLOWED)
    if form.parts.choices is None:
        _fill_part_choices(form, entry)
    return render_template(
        "disclosure/withhold.html",
        entry=entry,
        log=log_row,
        sentence=display.sentence(entry),
        form=form,
        extra=format_refusal_lines(refused),
    )


# Confirmation and appeals


def _load_redaction(code: str) -> Redaction:
    return queries.case(code).redaction


@bp.post("/redactions/<code>/confirm")
@allow("redaction.confirm")
def confirm_redaction(code: str) -> ResponseReturnValue:
    with begin_form_write() as at:
        case = queries.case(code)
        actions.confirm(get_actor(), case.redaction, case.log, at)
    return redirect(url_for("notices.redaction", code=code), 303)


@bp.post("/redactions/<code>/decline")
@allow("redaction.decline")
@ask_first(DECLINE_IS_FINAL)
def decline_redaction(code: str) -> ResponseReturnValue:
    with begin_form_write() as at:
        actions.decline(get_actor(), _load_redaction(code), at)
    return redirect(url_for("notices.redaction", code=code), 303)


@bp.post("/redactions/<code>/appeal")
@allow("redaction.appeal")
def appeal_redaction(code: str) -> ResponseReturnValue:
    form = AppealRedaction()
    return handle_form(
        form,
        lambda at: actions.appeal(get_actor(), _load_redaction(code), form.text.data, at),
        lambda refused: _render_redaction_page(code, form, refused),
        url_for("notices.redaction", code=code),
    )


@bp.post("/redactions/<code>/reveal")
@allow("redaction.reveal")
def reveal_redaction(code: str) -> ResponseReturnValue:
    with begin_write() as at:
        actions.reveal(get_actor(), _load_redaction(code), at)
    return _render_redaction_page(code, sealed=True)


@bp.post("/redactions/<code>/decide")
@allow("redaction.decide_appeal")
def decide_redaction(code: str) -> ResponseReturnValue:
    form = DecideRedaction()

    def decide_appeals(at: datetime) -> None:
        """Decide the redaction's open appeals, unless another was filed since the page was loaded."""
        row = _load_redaction(code)
        if open_appeals := queries.open_appeals(row.id):
            require_unchanged(max(appeal.id for appeal in open_appeals))
        actions.decide_appeal(get_actor(), row, form.upheld.data == "yes", at)

    return handle_form(
        form,
        decide_appeals,
        lambda refused: _render_redaction_page(code, form, refused),
        url_for("notices.redaction", code=code),
    )
