"""Staff views for screening (P4) and approval (P14)."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import flash, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files import actions as file_actions
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.photos.queries import list_photos
from micro_projects.proposals.proposal import display, page_queries, queries, rules
from micro_projects.proposals.proposal.forms import DecisionForm, PrepareForm, offer_grounds
from micro_projects.proposals.proposal.models import Proposal, Screening
from micro_projects.proposals.proposal.transitions import require_no_interest
from micro_projects.proposals.screening import actions, decision_actions, queue
from micro_projects.proposals.screening.decision_actions import Ruling
from micro_projects.proposals.screening.forms import ReviewForm
from micro_projects.proposals.views import WORDS, address
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
    record_version,
)
from micro_projects.web.preview import publish


@bp.get("/proposals/<code>/screening")
@allow("proposal.screening")
def screening(code: str) -> ResponseReturnValue:
    return _render_screening_page(code, None, ReviewForm())


@bp.post("/proposals/<code>/screening/prepare")
@allow("proposal.prepare_screening")
def prepare(code: str) -> ResponseReturnValue:
    form = PrepareForm()
    proposal = queries.by_code(code)
    offer_grounds(form, queries.cycle_of(proposal).pack)

    @guard_edit(form, lambda: _read_notes(queries.screening(proposal.id)), version=lambda: proposal.version)
    def save_notes(at: datetime) -> None:
        actions.prepare_screening(
            get_actor(), proposal, form.ground.data, form.note.data, at, **form.get_filled()
        )

    return handle_form(
        form,
        save_notes,
        lambda refused: _render_screening_page(
            code, form, ReviewForm(formdata=None), format_refusal_lines(refused)
        ),
        lambda _saved: _lead_on(proposal, "proposal.prepare_screening"),
    )


@bp.post("/proposals/<code>/screening")
@allow("proposal.screen")
def screen(code: str) -> ResponseReturnValue:
    """Submit the officer's screening decision (P4)."""
    form = ReviewForm()
    proposal = queries.by_code(code)
    offer_grounds(form, queries.cycle_of(proposal).pack)

    @guard_edit(
        form,
        lambda: _read_findings(queries.screening(proposal.id)),
        version=lambda: proposal.version,
        labels={"noted_text": _("社区核对情况")},
    )
    def save_screening(at: datetime) -> None:
        passed = form.passed.data == "yes"
        actions.screen(
            get_actor(),
            proposal,
            passed,
            form.ground.data,
            form.get_reason(),
            at,
            day=form.decided_on.data,
            **form.get_filled(),
        )
        if passed:
            feasible = form.feasible.data != "no"
            proposal_hookspecs.assess_screened_proposal(
                get_actor(), proposal, form.price.data, feasible, form.get_reason(), at
            )

    return handle_form(
        form,
        save_screening,
        lambda refused: _render_screening_page(code, None, form, format_refusal_lines(refused)),
        lambda _saved: _lead_on(proposal, "proposal.screen"),
        within=publish,
    )


def _read_notes(row: Screening | None) -> Values:
    return {"ground": row.prepared_ground, "note": row.prepared_note} if row else {"ground": "", "note": ""}


def _read_findings(row: Screening | None) -> Values:
    """Return the notes that a decision rests on, under names that its own fields do not have."""
    notes = _read_notes(row)
    return {"noted_ground": notes["ground"], "noted_text": notes["note"]}


def _lead_on(proposal: Proposal, step_name: str) -> str:
    """Return where a saved form leads. After "Save and next", that page confirms it and counts what is left."""
    if "assess" in request.form and proposal.state == "screened_in":
        return url_for("deliberation.opinions", code=proposal.code)
    if "go_on" not in request.form:
        return address(proposal.code)
    codes = queue.list_waiting_codes(get_actor(), step_name, proposal, now())
    if not codes:
        flash(_("“%(title)s”已保存，没有其他待初审的提案。", title=proposal.title), "screening-done")
        return url_for("proposals.screening", code=proposal.code)
    flash(_("“%(title)s”已保存，还有%(n)d件待办。", title=proposal.title, n=len(codes)), "screening")
    return url_for("proposals.screening", code=codes[0])


def _render_screening_page(code: str, notes_form: Any, decision_form: Any, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(code, judge_id=get_actor().id)
    proposal = details.proposal
    is_recused = details.stands_aside
    require(may(get_actor(), "proposal.screening", proposal.place_id, proposal.path), NOT_ALLOWED)
    prepares = may(get_actor(), "proposal.prepare_screening", proposal.place_id, proposal.path)
    require(prepares or not is_recused, rules.OWN_INTEREST)
    record_version(proposal.version)
    notes = record_values(_read_notes(details.screening), url_for("proposals.prepare", code=proposal.code))
    record_values(_read_findings(details.screening), url_for("proposals.screen", code=proposal.code))
    notes_form = notes_form or PrepareForm(formdata=None, data=notes)
    for form in (notes_form, decision_form):
        offer_grounds(form, details.cycle.pack)
    return render_template(
        "proposals/screening.html",
        sheet=details,
        proposal=proposal,
        text=details.version,
        photos=[file for _id, file in list_photos(proposal.id)] if details.has_photos else [],
        limit=Money(details.cycle.pack.simplified_limit),
        preparing=notes_form if prepares else None,
        deciding=decision_form
        if may(get_actor(), "proposal.screen", proposal.place_id, proposal.path) and not is_recused
        else None,
        until=display.deadline(details),
        extra=list(extra),
        **WORDS,
    )


@bp.get("/proposals/<code>/decision")
@allow("proposal.decide")
def decision(code: str) -> ResponseReturnValue:
    """Show the approval form for a selected proposal and anything that blocks it (P14)."""
    return _render_decision_page(code, DecisionForm())


@bp.post("/proposals/<code>/decision")
@allow("proposal.decide")
def decide(code: str) -> ResponseReturnValue:
    """Approve or refuse a selected proposal (P14)."""
    form = DecisionForm()
    proposal = queries.by_code(code)
    final = proposal.state == "reconsidering"
    decide_action = decision_actions.decide_finally if final else decision_actions.decide
    save_reason = proposal_hookspecs.prepare_lead_reason(
        [proposal] if form.approved.data == "yes" else [], []
    )

    def save_decision(at: datetime) -> None:
        file_id = _store_decision_document(form, proposal, at)
        decide_action(get_actor(), proposal, _build_ruling(form, file_id), at)
        save_reason(at)

    return handle_form(
        form,
        save_decision,
        lambda refused: _render_decision_page(code, form, format_refusal_lines(refused)),
        address(code),
        within=publish,
    )


def _build_ruling(form: DecisionForm, file_id: int | None) -> Ruling:
    return Ruling(
        form.approved.data == "yes",
        *form.read_meeting(),
        form.reason.data or "",
        ground=form.ground.data or None,
        file_id=file_id,
    )


def _store_decision_document(form: DecisionForm, proposal: Any, at: datetime) -> int | None:
    prepared = form.document.prepared
    if prepared is None:
        return None
    with force_chinese():
        alt = _("提案%(code)s的会议决定", code=proposal.code)
    owner = proposal.ref, proposal.place_id, proposal.path
    return file_actions.attach_file(get_actor(), prepared, *owner, alt, at, public=False).id


def _render_decision_page(code: str, form: Any, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(code)
    proposal = details.proposal
    act_name = "proposal.decide_finally" if proposal.state == "reconsidering" else "proposal.decide"
    require(may(get_actor(), act_name, proposal.place_id, proposal.path), NOT_ALLOWED)
    require_no_interest(get_actor(), proposal)
    return render_template(
        "proposals/decision.html",
        sheet=details,
        proposal=proposal,
        text=details.version,
        cost=proposal_hookspecs.get_voted_cost(proposal.id),
        council_decisions=proposal_hookspecs.render_council_decisions(proposal),
        form=form,
        sound=proposal.version > 0 and rules.same_text(decision_actions.hashes(proposal)),
        until=display.deadline(details),
        extra=list(extra),
        **WORDS,
    )
