"""Views for audits: the public pages, and the forms for auditors and audited staff."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.supervision.audits import (
    actions,
    follow_up_actions,
    forms,
    population_queries,
    queries,
    rules,
    sample_actions,
)
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags import audit_trail_queries
from micro_projects.supervision.audits.machine import STATES, TONES
from micro_projects.supervision.audits.models import Audit
from micro_projects.supervision.oversight.machine import FINDING_STATES, FINDING_TONES
from micro_projects.supervision.oversight.rules import SEVERITIES
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE, get_place_name
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish


@bp.get("/audits")
@allow("audits.read")
def audits() -> str:
    rows = queries.listed("", paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, lambda row: row.audit.id)
    return render_template(
        "supervision/audits/list.html",
        page=page,
        after=paging.after(),
        unmasked=audit_trail_queries.unmasked_everywhere(),
        states=STATES,
        tones=TONES,
    )


@bp.get("/audits/new")
@allow("audit.open")
def new() -> ResponseReturnValue:
    return _render_new_page(_build_open_form())


def _build_open_form() -> forms.OpenAuditForm:
    areas = queries.places_below(audit_trail_queries.list_audited_paths(get_actor()))
    return forms.OpenAuditForm(places=list(place_queries.choices(areas, get_place_name).items()))


def _render_new_page(
    form: forms.OpenAuditForm, refused: Refused | None = None, status: int = 200
) -> ResponseReturnValue:
    return render_template(
        "supervision/audits/new.html", form=form, extra=format_refusal_lines(refused)
    ), status


@bp.post("/audits/new")
@allow("audit.open")
def open_audit() -> ResponseReturnValue:
    form = _build_open_form()
    return handle_form(
        form,
        lambda at: actions.open_audit(
            get_actor(),
            place_queries.place(form.place.data),
            form.title.data,
            form.questions.data,
            form.since.data,
            form.until.data,
            form.ends.data,
            at,
        ),
        lambda refused: _render_new_page(form, refused),
        lambda audit: url_for("audits.audit", code=audit.code),
        within=publish,
    )


@bp.get("/audits/<code>")
@allow("audits.read")
def audit(code: str) -> ResponseReturnValue:
    return _render_audit_page(queries.audit(code))


OWN_FORMS = {
    "open": ("sample", "hear", "extend", "end"),
    "hearing": ("report", "extend"),
    "reported": (),
    "ended": (),
}
"""The forms offered to the auditor in each audit state."""
KINDS = {
    "sample": forms.Sample,
    "hear": forms.DraftReportForm,
    "extend": forms.Extend,
    "end": forms.End,
    "report": forms.Report,
    "respond": forms.Respond,
    "follow_up": forms.SetFollowUp,
    "look": forms.FollowUpResultForm,
}


def _render_audit_page(
    audit_row: Audit, *, form: Any = None, refused: Refused | None = None, status: int = 200
) -> ResponseReturnValue:
    """Return the page and its status; `form` and `refused` redisplay a failed submission."""
    actor = get_actor_or_none()
    is_auditor = queries.is_independent_auditor(actor, audit_row)
    is_auditee = (
        audit_row.state == "hearing"
        and actor is not None
        and queries.find_auditee_role(actor, audit_row) is not None
    )
    names = OWN_FORMS[audit_row.state] if is_auditor else ()
    in_time = is_auditee and not rules.is_hearing_complete(0, audit_row.hear_until, now())
    just_over = (
        audit_row.state == "hearing"
        and rules.is_hearing_complete(0, audit_row.hear_until, now())
        and audit_row.reminded_at is None
    )
    days_owed = just_over and outage_deadlines.is_owed(audit_row.state_since, rules.HEARING_DAYS, now())
    open_forms = [*names, *(("respond",) if in_time or (is_auditee and days_owed) else ())]
    audit_findings = queries.findings(audit_row.id)
    papers = queries.papers(audit_row.id) if is_auditor or audit_row.report else []
    if is_auditee or is_auditor:
        record_version(audit_row.draft or "")
    page = render_template(
        "supervision/audits/audit.html",
        audit=audit_row,
        place=queries.place_of(audit_row),
        is_auditor=is_auditor,
        is_recused=audit_row.state in queries.RUNNING
        and not is_auditor
        and may(actor, "audit.sample", audit_row.place_id, audit_row.path),
        is_auditee=is_auditee,
        days_owed=days_owed,
        forms={
            name: form if isinstance(form, KINDS[name]) else _build_blank_form(name, audit_row)
            for name in open_forms
        },
        follow_up_forms=_build_follow_up_forms(audit_row, form, is_auditor),
        blank_result_form=_build_blank_form("look", audit_row) if is_auditor else None,
        why_ended=queries.why_ended(audit_row) if audit_row.state == "ended" else "",
        samples=queries.samples(audit_row.id),
        items=queries.items(audit_row.id),
        papers=papers if is_auditor else [],
        outcomes=queries.outcomes(papers),
        responses=queries.responses(audit_row.id) if is_auditor or is_auditee or audit_row.report else [],
        findings=audit_findings,
        follow_ups=queries.follow_ups(audit_row.id) if audit_findings else [],
        unmasked=queries.unmaskings(audit_row.id),
        populations=population_queries.POPULATIONS,
        most_exceptions=rules.most_exceptions,
        rules=rules,
        states=STATES,
        tones=TONES,
        finding_states=FINDING_STATES,
        finding_tones=FINDING_TONES,
        severities=SEVERITIES,
        extras={_get_form_name(form): format_refusal_lines(refused)},
        offers=_list_sample_options(audit_row) if "sample" in names else [],
        today=now().astimezone(ZONE).date(),
        now=now(),
    )
    return page, status


def _get_form_name(form: Any) -> str:
    """Return the name of a submitted audit form.

    The name decides where an error is displayed; anything but an audit form gives `page`.
    """
    return next((name for name, kind in KINDS.items() if type(form) is kind), "page")


def _list_sample_options(audit_row: Audit) -> list[tuple[str, int, int]]:
    """Return (kind, population size, suggested sample size) for each non-empty population in the audit's scope."""
    sizes = population_queries.counts(audit_row.path, *actions.period(audit_row))
    return [(kind, size, rules.offered_size(size)) for kind, size in sizes if size]


def _build_blank_form(name: str, audit_row: Audit) -> Any:
    return KINDS[name](formdata=None, data={"report": audit_row.draft, "draft": audit_row.draft})


def _build_follow_up_forms(audit_row: Audit, form: Any, is_auditor: bool) -> dict[str, Any]:
    """Return the forms by name, reusing the submitted `form`; there are none unless `is_auditor`."""
    if not is_auditor:
        return {}
    return {
        name: form if isinstance(form, KINDS[name]) else _build_blank_form(name, audit_row)
        for name in ("follow_up", "look")
    }


def _handle_audit_form(code: str, form: Any, action: Callable[[Audit, datetime], Any]) -> ResponseReturnValue:
    audit_row = queries.audit(code)
    return handle_form(
        form,
        lambda at: action(audit_row, at),
        lambda refused: _render_audit_page(queries.audit(code), form=form, refused=refused),
        url_for("audits.audit", code=code),
        within=publish,
    )


def _handle_draft_form(code: str, form: Any, action: Callable[[Audit, datetime], Any]) -> ResponseReturnValue:
    """Handle a form that acts on an audit's draft report.

    Reject the submission if the draft report changed after the page was shown.
    """

    def run_if_unchanged(audit_row: Audit, at: datetime) -> None:
        require_unchanged(audit_row.draft or "")
        action(audit_row, at)

    return _handle_audit_form(code, form, run_if_unchanged)


@bp.post("/audits/<code>/extend")
@allow("audit.extend")
def extend(code: str) -> ResponseReturnValue:
    form = forms.Extend()
    return _handle_audit_form(
        code, form, lambda audit_row, at: actions.extend(get_actor(), audit_row, form.ends.data, at)
    )


@bp.post("/audits/<code>/samples")
@allow("audit.sample")
def draw(code: str) -> ResponseReturnValue:
    """Draw a random sample for an audit. There is no preview, so nobody can see a sample and then abandon it."""
    form = forms.Sample()
    audit_row = queries.audit(code)
    return handle_form(
        form,
        lambda at, population: sample_actions.sample(
            get_actor(), audit_row, form.what.data, form.size.data, at, population
        ),
        lambda refused: _render_audit_page(queries.audit(code), form=form, refused=refused),
        url_for("audits.audit", code=code),
        ahead=lambda: sample_actions.population(get_actor(), audit_row, form.what.data),
    )


@bp.post("/audits/<code>/hear")
@allow("audit.hear")
def hear(code: str) -> ResponseReturnValue:
    form = forms.DraftReportForm()
    return _handle_audit_form(
        code,
        form,
        lambda audit_row, at: actions.send_draft_for_comment(get_actor(), audit_row, form.draft.data, at),
    )


@bp.post("/audits/<code>/resume")
@allow("audit.resume")
def resume(code: str) -> ResponseReturnValue:
    return _handle_draft_form(code, None, lambda audit_row, at: actions.resume(get_actor(), audit_row, at))


@bp.post("/audits/<code>/respond")
@allow("audit.respond")
def respond(code: str) -> ResponseReturnValue:
    form = forms.Respond()
    return _handle_draft_form(
        code, form, lambda audit_row, at: actions.respond(get_actor(), audit_row, form.text.data, at)
    )


@bp.post("/audits/<code>/report")
@allow("audit.report")
def report(code: str) -> ResponseReturnValue:
    form = forms.Report()
    return _handle_draft_form(
        code, form, lambda audit_row, at: actions.report(get_actor(), audit_row, form.report.data, at)
    )


@bp.post("/audits/<code>/end")
@allow("audit.end")
def end(code: str) -> ResponseReturnValue:
    form = forms.End()
    return _handle_audit_form(
        code, form, lambda audit_row, at: actions.end(get_actor(), audit_row, form.reason.data, at)
    )


@bp.post("/audits/<code>/follow-ups/<finding>")
@allow("audit.set_follow_up")
def set_follow_up(code: str, finding: str) -> ResponseReturnValue:
    form = forms.SetFollowUp()

    def schedule_follow_up(audit_row: Audit, at: datetime) -> None:
        follow_up_actions.set_follow_up(
            get_actor(), audit_row, queries.finding_of(audit_row.id, finding), form.due.data, at
        )

    return _handle_audit_form(code, form, schedule_follow_up)


@bp.post("/audits/<code>/looks/<int:look>")
@allow("audit.follow_up")
def look(code: str, look: int) -> ResponseReturnValue:
    form = forms.FollowUpResultForm()

    def record_result(audit_row: Audit, at: datetime) -> None:
        row = next(
            (follow_up for follow_up in queries.follow_ups(audit_row.id) if follow_up.id == look), None
        )
        follow_up_actions.follow_up(
            get_actor(),
            audit_row,
            require_found(row, rules.NO_FINDING),
            form.outcome.data,
            form.text.data,
            at,
            form.checked_on.data,
        )

    return _handle_audit_form(code, form, record_result)
