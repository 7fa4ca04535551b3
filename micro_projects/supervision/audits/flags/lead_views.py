"""One red flag's complete list, and the page on which an auditor examines one of its rows."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask import abort, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import N_, Refusal, Refused, require_found
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags import audit_trail_queries, catalogue, examination_actions
from micro_projects.supervision.audits.flags.examination_queries import Entry, attach_notes
from micro_projects.supervision.audits.flags.forms import ExaminationForm, ScopeForm
from micro_projects.supervision.audits.flags.peers.catalogue import ROLES, TOPICS
from micro_projects.supervision.audits.flags.period import Period
from micro_projects.supervision.audits.flags.row_keys import list_codes
from micro_projects.web import paging
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form

CHANGED = Refusal(
    "flag_changed", N_("这条疑点已经变化或不再出现。"), N_("请回到审计工作台，查看最新的数字。"), 404
)


@dataclass(frozen=True, slots=True)
class Selection:
    """The areas and period that the query string selects."""

    form: ScopeForm
    place: Place | None
    paths: list[str]
    period: Period

    @property
    def args(self) -> dict[str, Any]:
        """The URL arguments that keep this selection."""
        return {field.name: str(field.data) for field in self.form if field.data}

    @property
    def context(self) -> dict[str, Any]:
        """What the tables of flags need."""
        return {"url_args": self.args, "subject": catalogue.subject, "party_roles": ROLES, "topics": TOPICS}


def read_selection() -> Selection:
    """Return the requested selection. Raises `Refused` for an area that the user does not audit."""
    form = ScopeForm(request.args)
    place = None
    paths = audit_trail_queries.outermost(audit_trail_queries.list_audited_paths(get_actor()))
    if code := request.args.get("place"):
        place = place_queries.place(code)
        permit(get_actor(), "audit.read", place.id, place.path)
        paths = [place.path]
    return Selection(form, place, paths, form.read_period())


@bp.route("/audit/flags/<flag>", methods=["GET", "POST"])
@allow("audit.read")
def show_flag(flag: str) -> ResponseReturnValue:
    """List all of a flag's rows, examined or not; with ``lead``, show one row and take a note on it."""
    if all(check.code != flag for check in catalogue.CHECKS):
        abort(404)
    selection = read_selection()
    form = ExaminationForm()
    results = catalogue.evaluate_flags(selection.paths, now(), selection.period, only=flag)
    entries = attach_notes(results.flags, get_actor())[flag]
    if request.method == "POST" or "lead" in request.args:
        entry = next((candidate for candidate in entries if candidate.key == request.args.get("lead")), None)
        return _examine_lead(require_found(entry, CHANGED), results, selection, form)
    start = max(paging.after_id(), 0)
    return render_template(
        "supervision/audits/flags/flag.html",
        check=results.flags[0].check,
        entries=entries,
        start=start,
        end=start + paging.SIZE,
        **selection.context,
    )


def _examine_lead(
    entry: Entry, results: catalogue.FlagResults, selection: Selection, form: ExaminationForm
) -> ResponseReturnValue:
    """Show a row with its evidence and notes, or save a note."""
    check = results.flags[0].check
    subjects = {code: results.subjects.get(code) for code in list_codes(entry.row)}

    def save_note(at: datetime) -> None:
        """File the note under the row's first area within the selection."""
        subject_paths = (
            subject.path
            for subject in subjects.values()
            if subject and subject.path.startswith(tuple(selection.paths))
        )
        place = place_queries.below([next(subject_paths, selection.paths[0])], grids=False)[0]
        examination_actions.record_examination(
            get_actor(),
            place,
            check.code,
            entry.key,
            form.note.data,
            at,
            examined="reopen" not in request.form,
        )

    def render(refused: Refused | None) -> str:
        """Render the page with any error."""
        return render_template(
            "supervision/audits/flags/lead.html",
            check=check,
            entry=entry,
            subjects=subjects,
            form=form,
            extra=format_refusal_lines(refused),
            **selection.context,
        )

    return handle_form(form, save_note, render, url_for("audits.desk", **selection.args))
