"""One red flag's complete list, and the page on which an auditor examines one of its rows."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask import abort, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags import audit_trail_queries, examination_actions
from micro_projects.supervision.audits.flags.forms import ExaminationForm, ScopeForm
from micro_projects.supervision.audits.flags.period import Period
from micro_projects.web import paging
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
lazy from micro_projects.supervision.audits.flags import catalogue
lazy from micro_projects.supervision.audits.flags.examination_queries import load_notes
lazy from micro_projects.supervision.audits.flags.peers.catalogue import ROLES, TOPICS
lazy from micro_projects.supervision.audits.queue.leads import CHECKS, QueuedLead, load_last_leads, load_leads
lazy from micro_projects.supervision.audits.queue.queries import load_directory
lazy from micro_projects.supervision.audits.queue.ranking import rank_cases

CHANGED = Refusal("flag_changed", N_("该疑点已变化或已不存在。"), N_("请返回审计工作台查看最新数据。"), 404)


@dataclass(frozen=True, slots=True)
class Selection:
    """The areas and period that the query string selects."""

    form: ScopeForm
    place: Place | None
    paths: list[str]
    period: Period

    @property
    def args(self) -> dict[str, Any]:
        return {field.name: str(field.data) for field in self.form if field.data}

    @property
    def context(self) -> dict[str, Any]:
        return {
            "url_args": self.args,
            "reader_id": get_actor().id,
            "subject": catalogue.subject,
            "audited_paths": tuple(self.paths),
            "party_roles": ROLES,
            "topics": TOPICS,
        }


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
    """List a flag's rows; `lead` takes a note on one, and `card` on all the open leads of its card."""
    if flag not in CHECKS:
        abort(404)
    selection = read_selection()
    form = ExaminationForm()
    key = request.args.get("lead")
    if "card" in request.args:
        return _examine_case((flag, key), selection, form)
    leads, found_at = load_last_leads(get_actor(), selection.paths, selection.period, now(), only=flag)
    if (
        found_at and key and all(lead.entry.key != key for lead in leads)
    ):  # another host may have found it since
        leads = load_leads(get_actor(), selection.paths, selection.period, now(), only=flag)
    by_key = {lead.entry.key: lead for lead in leads}
    if key in by_key or request.method == "POST":
        return _examine_lead(require_found(by_key.get(key or ""), CHANGED), selection, form)
    former = {
        note_key: notes
        for (note_flag, note_key), notes in load_notes(get_actor()).items()
        if note_flag == flag
        and note_key not in by_key
        and notes[0][0].path.startswith(tuple(selection.paths))
    }
    require(key is None or key in former, CHANGED)
    start = max(paging.after_id(), 0)
    end = start + paging.SIZE
    return render_template(
        "supervision/audits/flags/flag.html",
        check=CHECKS[flag],
        found_at=found_at,
        leads=leads[start:end],
        directory=load_directory(leads[start:end]),
        former_notes=former[key] if key else [note for notes in former.values() for note in notes],
        start=start,
        next_start=end if leads[end:] else None,
        **selection.context,
    )


def _file_note(
    lead: QueuedLead, selection: Selection, note: str, at: datetime, examined: bool = True
) -> None:
    """File a note under the lead's first area within the selection."""
    path = lead.subjects[lead.code].path if lead.code else selection.paths[0]
    place = place_queries.below([path], grids=False)[0]
    examination_actions.record_examination(
        get_actor(), place, lead.check.code, lead.entry.key, note, at, examined=examined, about=lead.people
    )


def _examine_case(
    named: tuple[str, str | None], selection: Selection, form: ExaminationForm
) -> ResponseReturnValue:
    """Show the card that holds the named lead, or conclude those of its open leads that the page showed."""
    leads = load_last_leads(get_actor(), selection.paths, selection.period, now()).rows
    cards = (
        case
        for case in rank_cases(leads, {})
        for lead in case.leads
        if (lead.check.code, lead.entry.key) == named
    )
    case = require_found(next(cards, None), CHANGED)
    by_name = {f"{lead.check.code}:{lead.entry.key}": lead for lead in case.leads}
    by_name = {name: lead for name, lead in by_name.items() if get_actor().id not in lead.people}

    def save_notes(at: datetime) -> None:
        seen = by_name.keys() & request.form.get("shown", "").split()
        require(seen, CHANGED)
        for name in sorted(seen):
            _file_note(by_name[name], selection, form.note.data, at)

    def render(refused: Refused | None) -> str:
        return render_template(
            "supervision/audits/flags/case.html",
            case=case,
            shown=" ".join(by_name),
            url=url_for("audits.show_flag", flag=named[0], lead=named[1], card=1, **selection.args),
            directory=load_directory(case.leads),
            form=form,
            extra=format_refusal_lines(refused),
            **selection.context,
        )

    return handle_form(form, save_notes, render, url_for("audits.desk", **selection.args))


def _examine_lead(lead: QueuedLead, selection: Selection, form: ExaminationForm) -> ResponseReturnValue:
    def save_note(at: datetime) -> None:
        _file_note(lead, selection, form.note.data, at, examined="reopen" not in request.form)

    def render(refused: Refused | None) -> str:
        return render_template(
            "supervision/audits/flags/lead.html",
            lead=lead,
            directory=load_directory([lead]),
            form=form,
            extra=format_refusal_lines(refused),
            **selection.context,
        )

    return handle_form(form, save_note, render, url_for("audits.desk", **selection.args))
