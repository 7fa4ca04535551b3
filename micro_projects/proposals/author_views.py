"""Views for authors and seconders: draft, submit, second, appeal, withdraw and carry over."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files.uploads import discard_on_failure
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.notices.postponement import describe_postponement, is_postponed
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals import expired_drafts, hookspecs
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.photos import actions as photo_actions
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.pool.display import describe_next_batch
from micro_projects.proposals.prior_review import queries as prior_review_queries
from micro_projects.proposals.proposal import actions, authorship, display, page_queries, queries, rules
from micro_projects.proposals.proposal.forms import (
    AppealForm,
    DraftForm,
    PlainForm,
    SecondForm,
    WithdrawForm,
    fill_from,
    read_text_values,
)
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.real_days import find_first_entry
from micro_projects.proposals.proposal.submission_form import ProposalForm, finish_draft
from micro_projects.proposals.proposal.transitions import is_worker, require_author
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.similar import display as similar_display
from micro_projects.proposals.similar import queries as similar_queries
from micro_projects.proposals.views import WORDS, address
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    hash_version,
    record_values,
    record_version,
    require_unchanged,
)
from micro_projects.web.page_parts import ask_to_reload, wants_parts
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_create, begin_write


@bp.before_app_request
def restrict_draft_access() -> None:
    """Refuse (404) staff access to any page of an unsubmitted draft, except for its author and community workers."""
    code = str((request.view_args or {}).get("code", ""))
    actor = get_actor_or_none() if code.startswith("draft-") else None
    if actor is not None and actor.bound_by and (draft := queries.find(code)) is not None:
        require(authorship.is_author(actor, draft) or is_worker(actor, draft.path), rules.NO_PROPOSAL)


@bp.before_request
def redirect_submitted_draft() -> ResponseReturnValue | None:
    """Redirect the old URL of a submitted draft to its receipt, and refuse further edits there."""
    code = (request.view_args or {}).get("code", "")
    actor = get_actor_or_none()
    if not code.startswith("draft-") or actor is None or actor.person_id is None:
        return None
    new_code = page_queries.submitted_from(code, actor.person_id)
    if not new_code:
        return None
    is_edit = (
        request.method == "POST" and request.endpoint != "proposals.submit"
    )  # a repeated submit is harmless
    require(not is_edit, rules.SUBMITTED_ALREADY, code=new_code)
    return redirect(url_for("proposals.receipt", code=new_code), 303)


@bp.get("/c/<place>/<cycle:year>/proposals/new")
@allow("proposal.draft")
def new(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    actions.require_opened(cycle)
    form = ProposalForm(cycle.place_id, resident=request.args.get("resident"))
    # A worker usually writes for a resident, and so must choose the staff's name.
    form.by_committee.data = get_actor().roll_entry(cycle.place_id) is None and not is_worker(
        get_actor(), cycle.path
    )
    if earlier_code := request.args.get("again"):
        earlier = queries.by_code(earlier_code)
        require_author(get_actor(), earlier)
        require(not earlier.is_public, rules.NO_PROPOSAL)
        fill_from(form, queries.text_of(queries.draft(earlier.id)))
        form.organisation.data = earlier.organisation
        form.survey_answers.data = earlier.survey_answers
    return _render_draft_page(form, place, year)


@bp.post("/c/<place>/<cycle:year>/proposals/new")
@allow("proposal.draft")
def new_post(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    form = ProposalForm(cycle.place_id)
    if form.prices.data:
        form.photos.validate(form)  # stores them, so that they need not be chosen again
        return _render_draft_page(form, place, year, price_guidance=_render_price_guidance(form, cycle.path))
    if not form.sound():
        return _render_draft_page(form, place, year), 422

    return handle_form(
        None,
        lambda at: finish_draft(get_actor(), _create_draft(form, cycle, at), form, at),
        lambda refused: _render_draft_page(form, place, year, format_refusal_lines(refused)),
        str,
        within=begin_create,
    )


def _create_draft(form: ProposalForm, cycle: Any, at: datetime) -> Proposal:
    return actions.draft(
        get_actor(),
        cycle,
        form.words(),
        at,
        entry=_find_roll_entry(form.resident.data, cycle.place_id),
        organisation=form.organisation.data or "",
        survey_answers=form.survey_answers.data,
        by_committee=form.by_committee.data,
        handed_in_on=form.handed_in_on.data,
    )


def _find_roll_entry(text: str | None, place_id: int) -> RollEntry | None:
    return queries.entry_typed(text, place_id, get_actor()) if text else None


def _render_price_guidance(form: DraftForm, path: str) -> Any:
    """Render the costs of past projects similar to the draft, as a fallback without JavaScript."""
    if not hookspecs.render_price_guidance.is_implemented():
        return ""
    return hookspecs.render_price_guidance(
        path, *(form[name].data or "" for name in ("title", "wish", "kind"))
    )


def _render_draft_page(form: Any, place: str, year: Slug, extra: Any = (), price_guidance: Any = "") -> str:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    return render_template(
        "proposals/draft.html",
        form=form,
        place=community,
        cycle=cycle,
        next_batch=describe_next_batch(cycle.place_id, now()),
        worker=is_worker(get_actor(), cycle.path),
        listed=get_actor().roll_entry(cycle.place_id) is not None,
        extra=list(extra),
        proposal=None,
        for_committee=authorship.may_propose_as_committee(get_actor(), cycle),
        price_guidance=price_guidance,
    )


@bp.get("/proposals/<code>/edit")
@allow("proposal.edit")
def edit(code: str) -> ResponseReturnValue:
    proposal = _require_own_draft(code)
    return _render_edit_page(None, proposal)


def _read_draft(proposal: Proposal) -> Values:
    """Return what the edit form replaces."""
    values = read_text_values(queries.text_of(queries.draft(proposal.id)))
    return {**values, "organisation": proposal.organisation, "survey_answers": proposal.survey_answers}


@bp.post("/proposals/<code>/edit")
@allow("proposal.edit")
def edit_post(code: str) -> ResponseReturnValue:
    proposal = queries.by_code(code)
    form = ProposalForm(proposal.place_id)
    require_author(get_actor(), proposal)
    if expired_drafts.unsent(proposal, now()):
        return expired_drafts.page(form.words(), queries.cycle_of(proposal), now(), proposal)
    require(proposal.state == "draft", rules.NO_PROPOSAL)
    if form.prices.data:
        form.photos.validate(form)  # stores them, so that they need not be chosen again
        return _render_edit_page(form, proposal, price_guidance=_render_price_guidance(form, proposal.path))
    if not form.sound():
        return _render_edit_page(form, proposal), 422

    def save_draft(at: datetime) -> str:
        """Save the draft and return the next URL."""
        organisation = form.organisation.data or ""
        answers = form.survey_answers.data
        with guard_edit(form, lambda: _read_draft(proposal)):
            actions.edit(
                get_actor(), proposal, form.words(), at, organisation=organisation, survey_answers=answers
            )
        return finish_draft(get_actor(), proposal, form, at)

    return handle_form(
        None,
        save_draft,
        lambda refused: _render_edit_page(form, proposal, format_refusal_lines(refused)),
        str,
    )


def _render_edit_page(
    form: DraftForm | None, proposal: Proposal, extra: Any = (), price_guidance: Any = ""
) -> str:
    details = page_queries.load_proposal_page(proposal.code)
    stored = record_values(_read_draft(proposal)) if proposal.state == "draft" else {}
    return render_template(
        "proposals/draft.html",
        form=form or ProposalForm(proposal.place_id, data=stored),
        place=details.place,
        cycle=details.cycle,
        next_batch=describe_next_batch(details.place.id, now()),
        worker=False,
        listed=True,
        for_committee=False,
        extra=list(extra),
        proposal=proposal,
        price_guidance=price_guidance,
        copied_from=details.copied_from,
        photos=[file for _number, file in photo_queries.list_photos(proposal.id)]
        if details.has_photos
        else [],
    )


def _require_own_draft(code: str) -> Proposal:
    proposal = queries.by_code(code)
    require_author(get_actor(), proposal)
    expired_drafts.redirect_if_expired(proposal, now())
    require(proposal.state == "draft", rules.NO_PROPOSAL)
    return proposal


@bp.get("/proposals/<code>/submit")
@allow("proposal.submit")
def submitting(code: str) -> ResponseReturnValue:
    return _render_submit_page(_require_own_draft(code))


@bp.post("/proposals/<code>/submit")
@allow("proposal.submit")
def submit(code: str) -> ResponseReturnValue:
    proposal = queries.by_code(code)
    expired_drafts.redirect_if_expired(proposal, now())
    was_draft = proposal.state == "draft"

    def render_page(refused: Refused | None) -> str:
        require(proposal.state == "draft" and get_actor().person_id is not None, rules.NO_PROPOSAL)
        return _render_submit_page(_require_own_draft(code), format_refusal_lines(refused))

    def submit_if_unchanged(at: datetime) -> None:
        if proposal.state == "draft":
            require_unchanged(queries.draft(proposal.id).words.hash().hex())
        elif was_draft and proposal.version:  # a simultaneous request has submitted it
            require_author(get_actor(), proposal)
            return
        actions.submit(get_actor(), proposal, at, may_wait=True)

    return handle_form(
        None,
        submit_if_unchanged,
        render_page,
        lambda _: url_for("proposals.receipt", code=proposal.code),
        within=begin_write,
    )


def _render_submit_page(proposal: Proposal, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(proposal.code)
    draft = require_found(details.draft, rules.NO_PROPOSAL)
    similar = similar_queries.similar(details.place.id, draft.title, draft.problem, but=proposal.id)
    entry = get_actor().roll_entry(details.place.id) if get_actor().person_id == proposal.author_id else None
    to_second = (
        similar_queries.versions(similar, entry) if entry else {}
    )  # not offered to an assisting worker
    record_version(draft.words.hash().hex())
    return render_template(
        "proposals/submit.html",
        sheet=details,
        proposal=proposal,
        text=draft,
        similar=similar_display.lines(similar, get_actor()),
        marks={address(code): (code, hash_version(version)) for code, version in to_second.items()},
        photos=[file for _number, file in photo_queries.list_photos(proposal.id)]
        if details.has_photos
        else [],
        form=PlainForm(),
        extra=list(extra),
        **WORDS,
    )


@bp.get("/proposals/<code>/receipt")
@allow("proposal.read_draft")
def receipt(code: str) -> str:
    details = page_queries.load_proposal_page(code)
    require_author(get_actor(), details.proposal)
    require(details.version is not None, rules.NO_PROPOSAL)
    if details.proposal.number is None:
        status = display.first_sentence(details, None, now())
        return render_template(
            "proposals/pool_receipt.html", sheet=details, proposal=details.proposal, status=status
        )
    until = queries.seconding_until(details.cycle)
    postponement = describe_postponement(details.cycle.id) if is_postponed(details.cycle.id) else ""
    return render_template(
        "proposals/receipt.html",
        entered_at=find_first_entry(details.proposal),
        sheet=details,
        proposal=details.proposal,
        until=until,
        postponement=postponement,
        **WORDS,
    )


@bp.post("/proposals/<code>/second")
@allow("proposal.second")
def second(code: str) -> ResponseReturnValue:
    """Second a proposal (P3)."""
    proposal = queries.by_code(code)
    with begin_write() as at:
        require_unchanged(proposal.version)
        state = proposal.state
        actions.second(get_actor(), proposal, at)
    if not wants_parts():
        return redirect(address(code), 303)
    if proposal.state != state:
        return ask_to_reload()
    sentence = ""
    if state in ("pooled", "submitted"):
        details = page_queries.load_proposal_page(code)
        sentence = display.first_sentence(details, display.deadline(details), at)
    return render_template("proposals/page/seconded.html", proposal=proposal, status_sentence=sentence)


@bp.post("/proposals/<code>/second/revise")
@allow("proposal.second")
def revise_second(code: str) -> ResponseReturnValue:
    proposal = queries.by_code(code)
    with begin_write() as at:
        supports = request.form.get("supports") == "yes"
        if supports:
            require_unchanged(proposal.version)
        actions.revise_second(get_actor(), proposal, at, supports=supports)
    return redirect(address(code), 303)


@bp.get("/proposals/<code>/second-for")
@allow("proposal.second")
def second_for(code: str) -> ResponseReturnValue:
    return _render_second_page(SecondForm(), code)


@bp.post("/proposals/<code>/second-for")
@allow("proposal.second")
def second_for_post(code: str) -> ResponseReturnValue:
    """Enter a second for a resident (P3, 代办)."""
    form = SecondForm()
    proposal = queries.by_code(code)

    def second_if_unchanged(at: datetime) -> None:
        entry = queries.entry_typed(form.resident.data, proposal.place_id, get_actor())
        require_unchanged(proposal.version)
        if request.form.get("supports") == "no":
            actions.revise_second(get_actor(), proposal, at, supports=False, entry=entry)
        else:
            actions.second(get_actor(), proposal, at, entry=entry)

    return handle_form(
        form,
        second_if_unchanged,
        lambda refused: _render_second_page(form, code, format_refusal_lines(refused)),
        address(code),
        within=begin_write,
    )


def _render_second_page(form: SecondForm, code: str, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(code)
    require(is_worker(get_actor(), details.proposal.path), rules.NOT_AUTHOR)
    record_version(details.proposal.version)
    return render_template(
        "proposals/second_for.html", form=form, sheet=details, proposal=details.proposal, extra=list(extra)
    )


@bp.get("/proposals/<code>/withdraw")
@allow("proposal.withdraw")
def withdrawing(code: str) -> str:
    return _render_withdrawal_page(WithdrawForm(), code)


def _render_withdrawal_page(form: WithdrawForm, code: str, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(code)
    on_behalf_of = require_author(get_actor(), details.proposal)
    return render_template(
        "proposals/withdraw.html",
        sheet=details,
        proposal=details.proposal,
        form=form,
        extra=list(extra),
        on_behalf_of=on_behalf_of,
    )


@bp.post("/proposals/<code>/withdraw")
@allow("proposal.withdraw")
def withdraw(code: str) -> ResponseReturnValue:
    forget_submissions()
    proposal = queries.by_code(code)
    form = WithdrawForm()
    return handle_form(
        form,
        lambda at: actions.withdraw(get_actor(), proposal, at, form.happened_on.data),
        lambda refused: _render_withdrawal_page(form, code, format_refusal_lines(refused)),
        address(code),
        within=publish,
    )


@bp.get("/proposals/<code>/appeal")
@allow("proposal.appeal")
def appealing(code: str) -> ResponseReturnValue:
    return _render_appeal_page(AppealForm(), code)


@bp.post("/proposals/<code>/appeal")
@allow("proposal.appeal")
def appeal(code: str) -> ResponseReturnValue:
    """Submit an appeal against screening (P4)."""
    form = AppealForm()
    proposal = queries.by_code(code)
    return handle_form(
        form,
        lambda at: screening_actions.appeal(get_actor(), proposal, form.text.data, at),
        lambda refused: _render_appeal_page(form, code, format_refusal_lines(refused)),
        address(code),
        within=publish,
    )


def _render_appeal_page(form: AppealForm, code: str, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(code)
    require_author(get_actor(), details.proposal)
    return render_template(
        "proposals/appeal.html",
        form=form,
        sheet=details,
        proposal=details.proposal,
        review=prior_review_queries.find_review(details.proposal),
        days_owed=display.is_appeal_extended(details, now()),
        extra=list(extra),
        **WORDS,
    )


@bp.post("/proposals/<code>/carry")
@allow("proposal.carry")
def carry(code: str) -> ResponseReturnValue:
    """Carry a deferred proposal into the community's next cycle."""
    proposal = queries.by_code(code)
    next_cycle = page_queries.next_cycle(proposal.place_id, queries.cycle_of(proposal).slug)
    cycle = require_found(next_cycle, rules.NO_NEXT_CYCLE)
    photos = photo_actions.copies(get_actor(), proposal)
    with discard_on_failure(*(photo for photo, _caption in photos)), publish() as at:
        carried = actions.carry(get_actor(), proposal, cycle, at, photos=photos)
    return redirect(address(carried.code), 303)
