"""Views for ballot conditions (P10): status pages, risk assessments and staff forms."""

from __future__ import annotations

from contextlib import AbstractContextManager
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files import actions as file_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions.forms import (
    PROMISES,
    ActivityRiskForm,
    NotApplicableForm,
    RiskForm,
    TakeBackForm,
    suggest_assessor,
)
from micro_projects.proposals.proposal import deferrals, display, page_queries, queries, rules
from micro_projects.proposals.proposal.forms import PlainForm
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.proposals.proposal.transitions import require_no_interest
from micro_projects.proposals.views import WORDS
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
    record_version,
    require_unchanged,
)
from micro_projects.web.preview import publish
lazy from micro_projects.proposals.conditions import actions, risk_actions
lazy from micro_projects.proposals.conditions.actions import Promise
lazy from micro_projects.proposals.conditions.activities import is_activity

SHOWN = {
    "condition_names": condition_rules.CONDITIONS,
    "condition_states": condition_rules.STATES,
    "levels": condition_rules.LEVELS,
    "aspects": condition_rules.ASPECTS,
    "likelihoods": condition_rules.LIKELIHOODS,
    "severities": condition_rules.SEVERITIES,
    "parties": condition_rules.PARTIES,
}


@bp.get("/c/<place>/<cycle:year>/conditions")
@allow("proposal.read")
def cycle_conditions(place: str, year: Slug) -> str:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    rows = queries.of_cycle(cycle.id, condition_rules.OPEN)
    return render_template(
        "proposals/conditions/cycle_conditions.html",
        place=community,
        cycle=cycle,
        rows=rows,
        lines=condition_queries.load_conditions(rows),
        until=condition_queries.freeze_by(cycle),
        at=now(),
        **{**WORDS, **SHOWN},
    )


@bp.get("/proposals/<code>/conditions")
@allow("proposal.read")
def conditions(code: str) -> str:
    actor = get_actor_or_none()
    details = page_queries.load_proposal_page(code, judge_id=actor.id if actor and actor.roles else 0)
    proposal = details.proposal
    require(proposal.number is not None, rules.NO_PROPOSAL)
    deferred = deferrals.explain_deferral(details)
    is_open = condition_rules.can_record(proposal.state)
    may_judge = is_open and not details.stands_aside
    area = proposal.place_id, proposal.path
    return render_template(
        "proposals/conditions/conditions.html",
        sheet=details,
        proposal=proposal,
        lines=condition_queries.load_conditions([proposal])[proposal.id],
        promises=condition_queries.promises(proposal.id),
        until=condition_queries.freeze_by(details.cycle),
        at=now(),
        deferred=display.translate_sentence(deferred) if deferred else "",
        may_record=is_open and may(actor, "proposal.condition", *area),
        may_assess=may_judge and may(actor, "proposal.assess_risk", *area),
        may_advise=may_judge and may(actor, "deliberation.opinion", *area),
        may_not_apply=condition_rules.may_not_apply,
        **{**WORDS, **SHOWN},
    )


@bp.get("/proposals/<code>/risk")
@allow("proposal.read")
def risk(code: str) -> ResponseReturnValue:
    return _render_risk_page(code)


def _render_risk_page(code: str, extra: Any = ()) -> str:
    actor = get_actor_or_none()
    details = page_queries.load_proposal_page(code, judge_id=actor.id if actor and actor.roles else 0)
    proposal = details.proposal
    require(proposal.number is not None, rules.NO_PROPOSAL)
    is_open = condition_rules.can_record(proposal.state) and may(
        actor, "proposal.assess_risk", proposal.place_id, proposal.path
    )
    line = next(
        condition
        for condition in condition_queries.load_conditions([proposal])[proposal.id]
        if condition.kind == "risk"
    )
    record_version(proposal.version)
    return render_template(
        "proposals/conditions/risk.html",
        sheet=details,
        proposal=proposal,
        line=line,
        assessments=condition_queries.assessments(proposal.id),
        may_assess=is_open and not details.stands_aside,
        stands_aside=is_open and details.stands_aside,
        hearing=risk_actions.hearing_of(proposal) if is_open and line.state == "hearing" else "",
        form=PlainForm(formdata=None),
        extra=list(extra),
        **{**WORDS, **SHOWN},
    )


@bp.get("/proposals/<code>/risk/assess")
@allow("proposal.assess_risk")
def assessing(code: str) -> ResponseReturnValue:
    proposal = queries.by_code(code)
    require_no_interest(get_actor(), proposal)
    form = _build_risk_form(proposal)
    form.who.data = suggest_assessor(get_actor())
    assessments = condition_queries.assessments(proposal.id)
    if assessments:
        form.fill(assessments[0].assessment.who, assessments[0].aspects)
    return _render_assessment_form(code, form)


@bp.post("/proposals/<code>/risk/assess")
@allow("proposal.assess_risk")
def assess(code: str) -> ResponseReturnValue:
    proposal = queries.by_code(code)
    form = _build_risk_form(proposal)
    if assessments := condition_queries.assessments(proposal.id):
        form.began_with(assessments[0].aspects)

    @guard_edit(form, lambda: _read_assessment(proposal), version=lambda: proposal.version)
    def save_assessment(at: datetime) -> None:
        risk_actions.assess_risk(
            get_actor(), proposal, form.who.data, form.aspects(), at, form.assessed_on.data
        )

    return handle_form(
        form,
        save_assessment,
        lambda refused: _render_assessment_form(code, form, format_refusal_lines(refused)),
        url_for("proposals.risk", code=code),
        within=publish,
    )


@bp.post("/proposals/<code>/risk/confirm")
@allow("proposal.assess_risk")
def confirm_risk(code: str) -> ResponseReturnValue:
    proposal = queries.by_code(code)

    def confirm_assessment(at: datetime) -> None:
        require_unchanged(proposal.version)
        risk_actions.confirm_risk(get_actor(), proposal, at)

    return handle_form(
        None,
        confirm_assessment,
        lambda refused: _render_risk_page(code, format_refusal_lines(refused)),
        url_for("proposals.risk", code=code),
        within=publish,
    )


def _build_risk_form(proposal: Proposal) -> RiskForm:
    return (
        ActivityRiskForm()
        if proposal.cycle_id and is_activity(proposal, queries.cycle_of(proposal).pack)
        else RiskForm()
    )


def _read_assessment(proposal: Proposal) -> Values:
    form = RiskForm(formdata=None, meta={"csrf": False})
    if assessments := condition_queries.assessments(proposal.id):
        form.fill(assessments[0].assessment.who, assessments[0].aspects)
    return dict(form.data)


def _read_promise(proposal: Proposal, kind: str) -> Values:
    """Return the newest answer to a condition, which a further one supersedes."""
    row = condition_queries.promise(proposal.id, kind)
    parts = (f"{row.at.astimezone(ZONE):%Y-%m-%d %H:%M}", row.who_told, row.conditions_told) if row else ()
    withdrawn_at = row and row.withdrawn_at and row.withdrawn_at.astimezone(ZONE)
    return {"row": row and row.id, "answer": " · ".join(filter(None, parts)), "withdrawn": withdrawn_at}


def _guard_promise(form: Form, proposal: Proposal, kind: str) -> AbstractContextManager[None]:
    """Refuse if the condition was answered, or the proposal's text changed, since the page was loaded."""
    return guard_edit(
        form,
        lambda: _read_promise(proposal, kind),
        version=lambda: proposal.version,
        labels={"answer": _(condition_rules.CONDITIONS[kind]), "withdrawn": _("已撤回")},
    )


def _render_assessment_form(code: str, form: Any, extra: Any = ()) -> str:
    return _render_condition_form(
        "proposal.assess_risk", "proposals/conditions/assess_risk.html", code, form, extra
    )


@bp.get("/proposals/<code>/conditions/<promise_kind>")
@allow("proposal.condition")
def promise(code: str, promise_kind: str) -> ResponseReturnValue:
    require(promise_kind in PROMISES, condition_rules.NO_CONDITION)
    return _render_promise_form(code, promise_kind, PROMISES[promise_kind]())


@bp.post("/proposals/<code>/conditions/<promise_kind>")
@allow("proposal.condition")
def promise_post(code: str, promise_kind: str) -> ResponseReturnValue:
    require(promise_kind in PROMISES, condition_rules.NO_CONDITION)
    form = PROMISES[promise_kind]()
    proposal = queries.by_code(code)

    def save_promise(at: datetime) -> None:
        with _guard_promise(form, proposal, promise_kind):
            actions.record_promise(
                get_actor(), proposal, _read_promise_form(promise_kind, form, proposal, at), at
            )

    return handle_form(
        form,
        save_promise,
        lambda refused: _render_promise_form(code, promise_kind, form, format_refusal_lines(refused)),
        url_for("proposals.conditions", code=code),
        within=publish,
    )


def _read_promise_form(kind: str, form: Any, proposal: Proposal, at: datetime) -> Promise:
    file_id = None
    if form.document.prepared is not None:
        with force_chinese():
            name = _(condition_rules.CONDITIONS[kind])
            alt = _("提案%(code)s的%(kind)s", code=proposal.code, kind=name)
        file = file_actions.attach_file(
            get_actor(),
            form.document.prepared,
            proposal.ref,
            proposal.place_id,
            proposal.path,
            alt,
            at,
            public=False,
        )
        file_id = file.id
    consent = kind == "consent"
    location = (
        redact_version(queries.version(proposal.id, proposal.version)).location if proposal.version else ""
    )
    return Promise(
        kind,
        form.party.data,
        form.who.data,
        form.conditions.data or "",
        condition_rules.name_site(form.site.data, location) if consent else "",
        None if consent else form.yearly_cost.data,
        None if consent else form.starts_on.data,
        form.signed_by.data or "",
        form.signed_on.data,
        file_id,
    )


def _render_promise_form(code: str, kind: str, form: Any, extra: Any = ()) -> str:
    return _render_condition_form(
        "proposal.condition", "proposals/conditions/promise.html", code, form, extra, kind
    )


@bp.route("/proposals/<code>/conditions/<promise_kind>/not-applicable", methods=["GET", "POST"])
@allow("proposal.condition")
def record_not_applicable(code: str, promise_kind: str) -> ResponseReturnValue:
    require(promise_kind in PROMISES, condition_rules.NO_CONDITION)
    proposal = queries.by_code(code)
    usual = condition_rules.USUAL_REASONS.get((promise_kind, proposal.kind))
    form = NotApplicableForm(reason=_(usual) if usual else "")
    template = "proposals/conditions/not_applicable.html"

    def save(at: datetime) -> None:
        with _guard_promise(form, proposal, promise_kind):
            actions.record_not_applicable(get_actor(), proposal, promise_kind, form.reason.data, at)

    return handle_form(
        form,
        save,
        lambda refused: _render_condition_form(
            "proposal.condition", template, code, form, format_refusal_lines(refused), promise_kind
        ),
        url_for("proposals.conditions", code=code),
        within=publish,
    )


@bp.get("/proposals/<code>/conditions/<promise_kind>/withdraw")
@allow("proposal.withdraw_condition")
def taking_back(code: str, promise_kind: str) -> ResponseReturnValue:
    require(promise_kind in PROMISES, condition_rules.NO_CONDITION)
    return _render_revocation_form(code, promise_kind, TakeBackForm())


@bp.post("/proposals/<code>/conditions/<promise_kind>/withdraw")
@allow("proposal.withdraw_condition")
def take_back(code: str, promise_kind: str) -> ResponseReturnValue:
    require(promise_kind in PROMISES, condition_rules.NO_CONDITION)
    form = TakeBackForm()
    proposal = queries.by_code(code)

    def revoke_promise(at: datetime) -> None:
        row = condition_queries.promise(proposal.id, promise_kind)
        require(row is not None, condition_rules.NO_CONDITION)
        assert row is not None
        with _guard_promise(form, proposal, promise_kind):
            actions.withdraw_promise(get_actor(), proposal, row, form.reason.data, at, form.withdrawn_on.data)

    return handle_form(
        form,
        revoke_promise,
        lambda refused: _render_revocation_form(code, promise_kind, form, format_refusal_lines(refused)),
        url_for("proposals.conditions", code=code),
        within=publish,
    )


def _render_revocation_form(code: str, kind: str, form: Any, extra: Any = ()) -> str:
    name = "proposal.withdraw_condition"
    return _render_condition_form(name, "proposals/conditions/take_back.html", code, form, extra, kind)


def _render_condition_form(
    act_name: str, template: str, code: str, form: Any, extra: Any, kind: str = ""
) -> str:
    details = page_queries.load_proposal_page(code)
    proposal = details.proposal
    require(may(get_actor(), act_name, proposal.place_id, proposal.path), NOT_ALLOWED)
    is_open = condition_rules.can_record(proposal.state)
    if "site" in form and details.version and not form.is_submitted():
        form.site.data = redact_version(details.version).location
    labels = {**WORDS, **SHOWN}
    record_values(_read_promise(proposal, kind) if kind else _read_assessment(proposal))
    record_version(proposal.version)
    return render_template(
        template,
        sheet=details,
        proposal=proposal,
        form=form,
        kind=kind,
        open=is_open,
        extra=list(extra),
        **labels,
    )
