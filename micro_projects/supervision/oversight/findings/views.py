"""Views for raising, answering and reviewing findings, and an area's public oversight page."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.queries import by_ids
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.people.queries import names
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.parties import CLERKS
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.subject import SubjectLink
from micro_projects.supervision.oversight import forms, queries, rules
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.findings import addressees, review_queries
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings.rules import OFFICES
from micro_projects.supervision.oversight.hookspecs import FindingDraft
from micro_projects.supervision.oversight.machine import FINDING_STATES, FINDING_TONES
from micro_projects.supervision.oversight.models import Finding
from micro_projects.supervision.oversight.outside import queries as outside_queries
from micro_projects.supervision.oversight.outside.forms import VerdictForm
from micro_projects.web import paging
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish
lazy from micro_projects.execution.facts.recovery_queries import sum_by_finding, sum_for_finding
lazy from micro_projects.execution.on_screen.payments import recovery_queries
lazy from micro_projects.supervision.oversight.findings import actions, recovery_actions
lazy from micro_projects.supervision.oversight.outside import rectification_actions


@bp.app_template_filter()
def name_addressees(offices: list[str]) -> str:
    return str(_("；")).join(_(OFFICES[office]) for office in offices)


@bp.app_template_filter()
def load_unrecovered(findings: Iterable[Finding]) -> dict[int, Money | None]:
    """Return what is outstanding on the findings that name an amount, by id, in at most one query."""
    by_id = {row.id: row for row in findings if row.amount}
    recovered = sum_by_finding(list(by_id)) if by_id else {}
    return {key: row.compute_outstanding(recovered.get(key, ZERO)) for key, row in by_id.items()}


@bp.get("/findings/new/<kind>/<code>")
@allow("finding.raise")
def raise_form(kind: str, code: str) -> ResponseReturnValue:
    subject = finding_queries.get_subject(kind, code)
    form = _raise_form(subject)
    if draft := oversight_hookspecs.draft_finding(subject):
        form.text.data = draft.text
        form.severity.data = draft.severity
        form.amount.data = draft.amount
        form.office.data = draft.office
    return _raise_page(subject, form, draft)


def _raise_form(subject: SubjectRow) -> forms.Raise:
    actor = get_actor()
    permit(actor, "finding.raise", subject.place_id, subject.path)
    office = rules.raises_as(actor, subject.path)
    if office == "auditor":
        return forms.Raise(severities=("note", "defect", "serious"), holds=False)
    if office == "affairs":
        return forms.Raise(severities=("question", "note", "defect", "serious"), holds=False)
    # Keep a submitted "hold" so that it is rejected rather than silently ignored.
    holds = subject.kind == "project" and ("hold" in request.form or _has_hold_left(subject.id))
    return forms.Raise(severities=("note", "defect", "serious"), holds=holds)


def _has_hold_left(project_id: int) -> bool:
    return finding_queries.holds_of(get_actor().id, project_id) < rules.HOLDS_EACH


def _raise_page(
    subject: SubjectRow, form: forms.Raise, draft: FindingDraft | None, refused: Refused | None = None
) -> str:
    return render_template(
        "supervision/oversight/raise.html",
        subject=subject,
        subject_link=_describe_subject(subject.kind, subject.id, subject.code),
        form=form,
        draft=draft,
        is_supervisor=not rules.office_of(get_actor(), subject.path),
        extra=format_refusal_lines(refused),
    )


@bp.post("/findings/new/<kind>/<code>")
@allow("finding.raise")
def raise_finding(kind: str, code: str) -> ResponseReturnValue:
    subject = finding_queries.get_subject(kind, code)
    form = _raise_form(subject)
    draft = oversight_hookspecs.draft_finding(subject)
    return handle_form(
        form,
        lambda at: _create_finding(subject, form, draft, at).code,
        lambda refused: _raise_page(finding_queries.get_subject(kind, code), form, draft, refused),
        lambda made_code: url_for("oversight.finding", code=made_code),
        within=publish,
    )


def _create_finding(
    subject: SubjectRow, form: forms.Raise, draft: FindingDraft | None, at: datetime
) -> Finding:
    visit = request.args.get("visit", "")
    inspection = queries.inspection(visit) if visit else None
    finding = actions.raise_finding(
        get_actor(),
        subject,
        form.severity.data,
        form.text.data,
        at,
        inspection=inspection if inspection and inspection.project_id == subject.id else None,
        photo=form.photo.prepared,
        alt=form.alt.data or "",
        payment=parse_integer(request.args.get("payment", "")),
        amount=form.amount.data,
        office=form.office.data,
        others=form.others.data or (),
        deadline=form.deadline.data,
        documents=form.list_documents(),
    )
    if "hold" in form and form.hold.data:
        actions.hold_payments(get_actor(), finding, at)
    if draft:
        draft.on_raised(finding, at)
    return finding


@bp.get("/findings/<code>")
@allow("oversight.read")
def finding(code: str) -> ResponseReturnValue:
    return _render_finding(finding_queries.finding(code))


def _render_finding(finding: Finding, *, form: Any = None, refused: Refused | None = None) -> str:
    """Render a finding's page with the user's forms. `form` and `refused` redisplay a failed submission."""
    actor = get_actor_or_none()
    answers = finding_queries.list_answers(finding.id)
    reviews = finding_queries.list_reviews(finding.id)
    recoveries = recovery_queries.list_recoveries(finding.id)
    recovered = sum_for_finding(finding.id)
    record_version(finding.rounds)
    review = finding.state != "closed" and actions.may_review(actor, finding, now())
    own = actor is not None and actor.id == finding.raised_by
    serves = (
        actor is not None
        and finding.about_kind == "project"
        and queries.may_supervise(finding.about_id, actor.id)
    )
    holds = (
        serves
        and finding.state != "closed"
        and not (finding.outside_id or finding.unreviewed or rules.hold_ends(finding.rounds))
    )
    return render_template(
        "supervision/oversight/finding.html",
        finding=finding,
        subject=_describe_subject(finding.about_kind, finding.about_id, finding.about_code),
        raiser_name=names([finding.raised_by]).get(finding.raised_by, ""),
        history=sorted([*answers, *reviews], key=lambda row: row[0].number),
        attachments=finding_queries.list_attachments(finding.id),
        recoveries=recoveries,
        recovered=recovered,
        recovery_form=_build_recovery_form(finding, recovered, form),
        recovery_failed=isinstance(form, forms.RecoveryForm),
        files=by_ids([finding.file_id, *(row[0].file_id for row in answers)]),
        hold=finding_queries.hold_of(finding.id) if finding.state != "closed" else None,
        answer_form=_build_answer_form(finding, form),
        review_form=_get_submitted_or_blank_form(form, forms.Review)
        if review and finding.state == "answered"
        else None,
        verdict_form=_get_submitted_or_blank_form(form, VerdictForm)
        if _may_record_verdict(finding)
        else None,
        named_projects=outside_queries.list_named_projects(finding.outside) if finding.outside else [],
        drop_form=_get_submitted_or_blank_form(form, forms.Drop)
        if review and own and finding.state == "raised" and not (finding.answers or recovered)
        else None,
        is_auditor=may(actor, "audit.read", finding.place_id, finding.path),
        may_hold=holds and _has_hold_left(finding.about_id),
        reviewer=review_queries.get_reviewer_role(finding, now()) if finding.state == "answered" else "",
        extra=format_refusal_lines(refused),
        now=now(),
        rules=rules,
        states=FINDING_STATES,
        tones=FINDING_TONES,
    )


def _may_record_verdict(finding: Finding) -> bool:
    return (
        finding.outside_id is not None
        and finding.state == "answered"
        and may(get_actor_or_none(), "outside_inspection.confirm", finding.place_id, finding.path)
        and get_actor().id != finding_queries.get_last_answerer_id(finding)
    )


def _build_answer_form(finding: Finding, submitted: Any) -> forms.Answer | None:
    offices = addressees.list_answerable(get_actor_or_none(), finding)
    if not offices:
        return None
    form: forms.Answer = _get_submitted_or_blank_form(submitted, forms.Answer)
    labels = {office: _(OFFICES[office]).capitalize() for office in offices}
    provider = addressees.find_paper_provider(finding) if "contractor" in offices else None
    if provider and get_actor().holds(CLERKS, finding.path):
        labels["contractor"] = _("为%(firm)s代录（公开记录将注明由您代录）", firm=provider.name)
    form.office.choices = [SelectChoice(office, label) for office, label in labels.items()]
    return form


def _build_recovery_form(finding: Finding, recovered: Money, submitted: Any) -> forms.RecoveryForm | None:
    allowed = may(get_actor_or_none(), "finding.record_recovery", finding.place_id, finding.path)
    if not allowed or finding.dropped or finding.amount == recovered:
        return None
    if finding.about_kind == "project" and project_queries.by_id(finding.about_id).on_paper:
        return None  # a refund paper names the finding
    payers = recovery_queries.list_payers(finding.about_id)
    form: forms.RecoveryForm = _get_submitted_or_blank_form(submitted, forms.RecoveryForm)
    form.contract.choices = [SelectChoice(str(number), name) for number, name in enumerate(payers, 1)][::-1]
    return form if payers else None


def _get_submitted_or_blank_form(typed: Any, kind: type[Any]) -> Any:
    return typed if isinstance(typed, kind) else kind(formdata=None)


@bp.post("/findings/<code>/answer")
@allow("finding.answer")
def answer(code: str) -> ResponseReturnValue:
    form = forms.Answer()

    def write(finding: Finding, at: datetime) -> None:
        require_unchanged(finding.rounds)
        actions.answer(
            get_actor(),
            finding,
            form.text.data,
            at,
            photo=form.photo.prepared,
            alt=form.alt.data or "",
            given_on=form.given_on.data,
            office=form.office.data or "",
            documents=form.list_documents(),
        )

    return _handle_finding_form(code, form, write)


@bp.post("/findings/<code>/review")
@allow("finding.review")
def review(code: str) -> ResponseReturnValue:
    form = forms.Review()

    def write(finding: Finding, at: datetime) -> None:
        require_unchanged(finding.rounds)
        done = actions.close if form.outcome.data == "close" else actions.send_back
        done(get_actor(), finding, form.text.data or "", at, form.given_on.data)

    return _handle_finding_form(code, form, write)


@bp.post("/findings/<code>/verdict")
@allow("outside_inspection.confirm")
def record_verdict(code: str) -> ResponseReturnValue:
    form = VerdictForm()

    def write(finding: Finding, at: datetime) -> None:
        require_unchanged(finding.rounds)
        rectification_actions.record_verdict(
            get_actor(),
            finding,
            form.text.data or "",
            at,
            is_settled=form.outcome.data == "close",
            given_on=form.given_on.data,
            deadline=form.deadline.data,
        )

    return _handle_finding_form(code, form, write)


@bp.post("/findings/<code>/recovery")
@allow("finding.record_recovery")
def record_recovery(code: str) -> ResponseReturnValue:
    form = forms.RecoveryForm()
    return _handle_finding_form(
        code,
        form,
        lambda finding, at: recovery_actions.record_recovery(
            get_actor(),
            finding,
            form.contract.data,
            form.amount.data or ZERO,
            form.reference.data,
            at,
            form.received_on.data,
        ),
    )


@bp.post("/findings/<code>/drop")
@allow("finding.review")
def drop(code: str) -> ResponseReturnValue:
    form = forms.Drop()
    return _handle_finding_form(
        code, form, lambda finding, at: actions.drop(get_actor(), finding, form.text.data, at)
    )


@bp.post("/findings/<code>/hold")
@allow("finding.hold")
def hold(code: str) -> ResponseReturnValue:
    with publish() as at:
        actions.hold_payments(get_actor(), finding_queries.finding(code), at)
    return redirect(url_for("oversight.finding", code=code), 303)


def _handle_finding_form(
    code: str, form: Any, write: Callable[[Finding, datetime], None]
) -> ResponseReturnValue:
    finding = finding_queries.finding(code)
    return handle_form(
        form,
        lambda at: write(finding, at),
        lambda refused: _render_finding(finding_queries.finding(code), form=form, refused=refused),
        url_for("oversight.finding", code=code),
        within=publish,
    )


@bp.get("/c/<place>/oversight")
@allow("oversight.read")
def place(place: str) -> str:
    where = place_queries.place(place)
    rows = finding_queries.below(where.path, paging.SIZE + 1, after=paging.after_id())
    return render_template(
        "supervision/oversight/place.html",
        place=where,
        page=paging.page(rows, lambda row: row[0].id),
        after=paging.after(),
        unmasked=oversight_hookspecs.count_unmaskings(where.path),
        now=now(),
        rules=rules,
        states=FINDING_STATES,
        tones=FINDING_TONES,
    )


def _describe_subject(kind: str, subject_id: int, code: str) -> SubjectLink:
    """Return a subject's title and URL, falling back to its code without a link."""
    if not inbox_hookspecs.describe_subjects.is_implemented(kind):
        return SubjectLink(code, "")
    description: SubjectLink = inbox_hookspecs.describe_subjects(kind, [subject_id]).get(
        subject_id, SubjectLink(code, "")
    )
    return description
