"""Views for audits: the public pages, and the forms for auditors and audited staff."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template, url_for

from micro_projects.community.places import queries as places
from micro_projects.disclosure.periods import making_up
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
from micro_projects.supervision.audits.flags import desk_reading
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
def audits() -> Any:
    """Show the public list of audits."""
    rows = queries.listed("", paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, lambda row: row.audit.id)
    return render_template(
        "supervision/audits/list.html",
        page=page,
        after=paging.after(),
        unmasked=desk_reading.unmasked_everywhere(),
        states=STATES,
        tones=TONES,
    )


@bp.get("/audits/new")
@allow("audit.open")
def new() -> Any:
    """Show the form for opening an audit."""
    return _new(_open_form())


def _open_form() -> forms.Open:
    """Build the form for opening an audit, offering the areas that the current user audits."""
    below = queries.places_below(desk_reading.audited(get_actor()))
    return forms.Open(places=list(places.choices(below, get_place_name).items()))


def _new(form: forms.Open, refused: Refused | None = None, status: int = 200) -> Any:
    """Return the new-audit page with any error, and the HTTP status."""
    return render_template(
        "supervision/audits/new.html", form=form, extra=format_refusal_lines(refused)
    ), status


@bp.post("/audits/new")
@allow("audit.open")
def open_audit() -> Any:
    """Open an audit from the submitted form, after previewing what will be published."""
    form = _open_form()
    return handle_form(
        form,
        lambda at: actions.open_audit(
            get_actor(),
            places.place(form.place.data),
            form.title.data,
            form.questions.data,
            form.since.data,
            form.until.data,
            form.ends.data,
            at,
        ),
        lambda refused: _new(form, refused),
        lambda audit: url_for("audits.audit", code=audit.code),
        within=publish,
    )


@bp.get("/audits/<code>")
@allow("audits.read")
def audit(code: str) -> Any:
    """Show an audit's page."""
    return _page(queries.audit(code))


OWN_FORMS = {
    "open": ("sample", "hear", "extend", "end"),
    "hearing": ("report", "extend"),
    "reported": (),
    "ended": (),
}
"""The forms offered to the auditor in each audit state."""
KINDS = {
    "sample": forms.Sample,
    "hear": forms.Hear,
    "extend": forms.Extend,
    "end": forms.End,
    "report": forms.Report,
    "respond": forms.Respond,
    "follow_up": forms.SetFollowUp,
    "look": forms.Look,
}


def _page(one: Audit, *, form: Any = None, refused: Refused | None = None, status: int = 200) -> Any:
    """Return an audit's page with the forms the current user may use, and the HTTP status.

    `form` and `refused` redisplay a failed submission.
    """
    who = get_actor_or_none()
    audits_it = queries.audits(who, one)
    heard = one.state == "hearing" and who is not None and queries.heard_as(who, one) is not None
    names = OWN_FORMS[one.state] if audits_it else ()
    in_time = heard and not rules.heard(0, one.hear_until, now())
    just_over = one.state == "hearing" and rules.heard(0, one.hear_until, now()) and one.reminded_at is None
    days_owed = just_over and making_up.is_owed(one.state_since, rules.HEARING_DAYS, now())
    open_forms = [*names, *(("respond",) if in_time or (heard and days_owed) else ())]
    found_here = queries.findings(one.id)
    papers = queries.papers(one.id) if audits_it or one.report else []
    if heard or audits_it:
        record_version(one.draft or "")
    page = render_template(
        "supervision/audits/audit.html",
        audit=one,
        place=queries.place_of(one),
        audits_it=audits_it,
        stands_aside=one.state in queries.RUNNING
        and not audits_it
        and may(who, "audit.sample", one.place_id, one.path),
        heard=heard,
        days_owed=days_owed,
        forms={name: form if isinstance(form, KINDS[name]) else _blank(name, one) for name in open_forms},
        looks=_looks(one, form, audits_it),
        blank_look=_blank("look", one) if audits_it else None,
        why_ended=queries.why_ended(one) if one.state == "ended" else "",
        samples=queries.samples(one.id),
        items=queries.items(one.id),
        papers=papers if audits_it else [],
        known=queries.outcomes(papers),
        responses=queries.responses(one.id) if audits_it or heard or one.report else [],
        findings=found_here,
        follow_ups=queries.follow_ups(one.id) if found_here else [],
        unmasked=queries.unmaskings(one.id),
        populations=population_queries.POPULATIONS,
        most_exceptions=rules.most_exceptions,
        rules=rules,
        states=STATES,
        tones=TONES,
        finding_states=FINDING_STATES,
        finding_tones=FINDING_TONES,
        severities=SEVERITIES,
        extras={_name(form): format_refusal_lines(refused)},
        offers=_offers(one) if "sample" in names else [],
        today=now().astimezone(ZONE).date(),
        now=now(),
    )
    return page, status


def _name(form: Any) -> str:
    """Return the name of a submitted audit form, or ``page`` if it is not one, to decide where its error is
    displayed.
    """
    return next((name for name, kind in KINDS.items() if type(form) is kind), "page")


def _offers(one: Audit) -> list[tuple[str, int, int]]:
    """Return (kind, population size, suggested sample size) for each non-empty population in the audit's scope."""
    counted = population_queries.counts(one.path, *actions.period(one))
    return [(what, n, rules.offered_size(n)) for what, n in counted if n]


def _blank(name: str, one: Audit) -> Any:
    """Build the unsubmitted audit form `name`, prefilled with the draft report."""
    return KINDS[name](formdata=None, data={"report": one.draft, "draft": one.draft})


def _looks(one: Audit, form: Any, audits_it: bool) -> dict[str, Any]:
    """Return the forms for scheduling and recording follow-up checks of an audit's findings, by name, reusing the
    submitted `form`. Empty unless the user is its auditor (`audits_it`).
    """
    if not audits_it:
        return {}
    return {
        name: form if isinstance(form, KINDS[name]) else _blank(name, one) for name in ("follow_up", "look")
    }


def _done(code: str, form: Any, work: Callable[[Audit, datetime], Any]) -> Any:
    """Process a form by running `work` on the audit, previewing anything it publishes, then redirect to the audit."""
    one = queries.audit(code)
    return handle_form(
        form,
        lambda at: work(one, at),
        lambda refused: _page(queries.audit(code), form=form, refused=refused),
        url_for("audits.audit", code=code),
        within=publish,
    )


def _of_draft(code: str, form: Any, work: Callable[[Audit, datetime], Any]) -> Any:
    """Process a form by running `work` on the audit with this code and redirect to it.

    Rejects the submission if the draft report changed after the page was shown.
    """

    def do(one: Audit, at: datetime) -> None:
        """Run `work` if the draft report is unchanged."""
        require_unchanged(one.draft or "")
        work(one, at)

    return _done(code, form, do)


@bp.post("/audits/<code>/extend")
@allow("audit.extend")
def extend(code: str) -> Any:
    """Process the form that extends an audit's term."""
    form = forms.Extend()
    return _done(code, form, lambda one, at: actions.extend(get_actor(), one, form.ends.data, at))


@bp.post("/audits/<code>/samples")
@allow("audit.sample")
def draw(code: str) -> Any:
    """Draw a random sample for an audit. There is no preview, so nobody can see a sample and then abandon it."""
    form, one = forms.Sample(), queries.audit(code)
    return handle_form(
        form,
        lambda at, things: sample_actions.sample(
            get_actor(), one, form.what.data, form.size.data, at, things
        ),
        lambda refused: _page(queries.audit(code), form=form, refused=refused),
        url_for("audits.audit", code=code),
        ahead=lambda: sample_actions.population(get_actor(), one, form.what.data),
    )


@bp.post("/audits/<code>/hear")
@allow("audit.hear")
def hear(code: str) -> Any:
    """Process the form that sends the draft report for comment."""
    form = forms.Hear()
    return _done(code, form, lambda one, at: actions.hear(get_actor(), one, form.draft.data, at))


@bp.post("/audits/<code>/resume")
@allow("audit.resume")
def resume(code: str) -> Any:
    """Withdraw the audit's draft report and reopen the audit."""
    return _of_draft(code, None, lambda one, at: actions.resume(get_actor(), one, at))


@bp.post("/audits/<code>/respond")
@allow("audit.respond")
def respond(code: str) -> Any:
    """Process an audited staff member's response to the draft report."""
    form = forms.Respond()
    return _of_draft(code, form, lambda one, at: actions.respond(get_actor(), one, form.text.data, at))


@bp.post("/audits/<code>/report")
@allow("audit.report")
def report(code: str) -> Any:
    """Process the form that publishes the audit report."""
    form = forms.Report()
    return _of_draft(code, form, lambda one, at: actions.report(get_actor(), one, form.report.data, at))


@bp.post("/audits/<code>/end")
@allow("audit.end")
def end(code: str) -> Any:
    """Process the form that ends an audit without a report."""
    form = forms.End()
    return _done(code, form, lambda one, at: actions.end(get_actor(), one, form.reason.data, at))


@bp.post("/audits/<code>/follow-ups/<finding>")
@allow("audit.set_follow_up")
def set_follow_up(code: str, finding: str) -> Any:
    """Process the form that schedules a follow-up check of a closed finding."""
    form = forms.SetFollowUp()

    def work(one: Audit, at: datetime) -> None:
        """Schedule the follow-up check for the submitted date."""
        follow_up_actions.set_follow_up(
            get_actor(), one, queries.finding_of(one.id, finding), form.due.data, at
        )

    return _done(code, form, work)


@bp.post("/audits/<code>/looks/<int:look>")
@allow("audit.follow_up")
def look(code: str, look: int) -> Any:
    """Process the form that records the result of a follow-up check."""
    form = forms.Look()

    def work(one: Audit, at: datetime) -> None:
        """Record the submitted result. Raises `Refused` (404) if the follow-up is not this audit's."""
        row = next((f for f in queries.follow_ups(one.id) if f.id == look), None)
        follow_up_actions.follow_up(
            get_actor(), one, require_found(row, rules.NO_FINDING), form.outcome.data, form.text.data, at
        )

    return _done(code, form, work)
