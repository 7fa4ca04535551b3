"""Pages for amending and merging proposals (P7)."""

from __future__ import annotations

import re
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion import queries, rules
from micro_projects.deliberation.discussion.amendments import actions
from micro_projects.deliberation.discussion.amendments.forms import AnswerMergeForm
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.forms import AmendForm, MergeForm
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.text import adds_nothing
from micro_projects.proposals.proposal import authorship, hidden_text
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.forms import fill_from
from micro_projects.proposals.proposal.redacted_text import list_redacted_strings, redact_text
from micro_projects.proposals.proposal.transitions import is_worker, require_author
from micro_projects.proposals.versions.correction_views import read_current_text
from micro_projects.proposals.versions.display import field_changes
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import guard_edit, record_values, record_version
from micro_projects.web.preview import publish


@bp.get("/proposals/<code>/amend")
@allow("deliberation.amend")
def amend(code: str) -> ResponseReturnValue:
    proposal_page = proposal_page_queries.load_proposal_page(code)
    form = AmendForm()
    fill_from(
        form, hidden_text.read_original(require_found(proposal_page.version, proposal_rules.NO_PROPOSAL))
    )
    return _render_amend_page(form, code)


@bp.post("/proposals/<code>/amend")
@allow("deliberation.amend")
def amend_post(code: str) -> ResponseReturnValue:
    form = AmendForm()
    proposal = proposal_queries.by_code(code)
    if not form.validate() or not form.complete():
        return _render_amend_page(form, code), 422

    @guard_edit(form, lambda: read_current_text(proposal), version=lambda: proposal.version)
    def save_amendment(at: datetime) -> None:
        """Save the amendment, unless the proposal changed after the page was loaded."""
        actions.amend(get_actor(), proposal, form.words(), at)

    return handle_form(
        None,
        save_amendment,
        lambda refused: _render_amend_page(form, code, format_refusal_lines(refused)),
        lambda _: url_for("proposals.version", code=code, number=proposal.version),
        within=publish,
    )


def _render_amend_page(form: AmendForm, code: str, extra: Any = ()) -> str:
    proposal_page = proposal_page_queries.load_proposal_page(code)
    require_author(get_actor(), proposal_page.proposal)
    record_version(proposal_page.proposal.version)
    record_values(read_current_text(proposal_page.proposal))
    return render_template(
        "deliberation/discussion/texts/amend.html",
        sheet=proposal_page,
        proposal=proposal_page.proposal,
        form=form,
        open=actions.may_amend(proposal_page.proposal),
        extra=list(extra),
    )


@bp.get("/proposals/<code>/merge")
@allow("deliberation.merge")
def offering(code: str) -> ResponseReturnValue:
    """Show the merge offer form, with the proposal's current text as the draft of the joint text."""
    proposal_page = proposal_page_queries.load_proposal_page(code)
    form = MergeForm()
    fill_from(
        form, proposal_queries.text_of(require_found(proposal_page.version, proposal_rules.NO_PROPOSAL))
    )
    return _render_offer_page(form, proposal_page)


@bp.post("/proposals/<code>/merge")
@allow("deliberation.merge")
def offer(code: str) -> ResponseReturnValue:
    form = MergeForm()
    proposal = proposal_queries.by_code(code)
    if not form.validate() or not form.complete():
        return _render_offer_page(form, proposal_page_queries.load_proposal_page(code)), 422
    others = _read_codes(form.others.data, proposal.code)
    return handle_form(
        None,
        guard_edit(form, lambda: read_current_text(proposal))(
            lambda at: actions.offer_merge(
                get_actor(), proposal, [*map(proposal_queries.by_code, others)], form.words(), at
            )
        ),
        lambda refused: _render_offer_page(
            form, proposal_page_queries.load_proposal_page(code), format_refusal_lines(refused)
        ),
        lambda merge_offer: url_for("deliberation.merge", token=merge_offer.token),
        within=publish,
    )


def _read_codes(text: str, own_code: str) -> list[str]:
    """Split typed text into proposal codes. A bare number gets the prefix of `own_code`."""
    prefix = own_code.rpartition("-")[0]
    return [
        f"{prefix}-{code.zfill(3)}" if code.isdigit() else code
        for code in re.split(r"[\s,、;]+", text)
        if code
    ]


def _render_offer_page(
    form: MergeForm, proposal_page: proposal_page_queries.ProposalPage, extra: Any = ()
) -> str:
    require_author(get_actor(), proposal_page.proposal)
    record_values(read_current_text(proposal_page.proposal))
    return render_template(
        "deliberation/discussion/texts/offer_merge.html",
        sheet=proposal_page,
        proposal=proposal_page.proposal,
        form=form,
        open=actions.may_merge(proposal_page.proposal),
        candidates=proposal_queries.of_cycle(proposal_page.cycle.id, rules.MERGEABLE),
        extra=list(extra),
    )


@bp.get("/merges/<token>")
@allow("deliberation.read")
def merge(token: str) -> ResponseReturnValue:
    return _render_merge_page(token)


@bp.post("/merges/<token>")
@allow("deliberation.answer_merge")
def merge_post(token: str) -> ResponseReturnValue:
    form = AnswerMergeForm()
    offer = queries.merge(token)
    proposal = proposal_queries.by_code(form.proposal.data or "")

    def record_answer(at: datetime) -> None:
        reason = form.reason.data or ""
        answer = form.agreed.data
        require(answer in ("yes", "no"), rules.UNKNOWN_CHOICE)
        require(answer == "no" or adds_nothing(reason, *rules.ASSENT), rules.AGREED_WITH_REASON)
        actions.answer_merge(get_actor(), offer, proposal, answer == "yes", at, reason=reason)

    return handle_form(
        form,
        record_answer,
        lambda refused: _render_merge_page(token, form, format_refusal_lines(refused)),
        url_for("deliberation.merge", token=token),
        within=publish,
    )


def _render_merge_page(token: str, form: Any = None, extra: Any = ()) -> str:
    actor = get_actor_or_none()
    offer = queries.merge(token)
    parts = queries.merge_parts(offer.id)
    texts = queries.merged_texts(offer.id)
    redacted = {passage for passages in list_redacted_strings([*texts.values()]) for passage in passages}
    joint = redact_text(actions.words_of(offer), redacted)
    answerable = [
        proposal
        for part, proposal, _ in parts
        if actor
        and part.agreed is None
        and (authorship.is_author(actor, proposal) or is_worker(actor, proposal.path))
    ]
    differences = [
        (proposal, field_changes(redact_text(texts[proposal.id].words, redacted), joint))
        for _, proposal, _ in parts
    ]
    differences.sort(
        key=lambda difference: difference[0] not in answerable
    )  # the viewer's own proposals first
    return render_template(
        "deliberation/discussion/texts/merge.html",
        offer=offer,
        joint=joint,
        parts=parts,
        survivor=parts[0][1],
        mine=answerable if offer.outcome == "open" else [],
        differences=differences,
        form=form or AnswerMergeForm(formdata=None),
        kinds=KINDS,
        extra=list(extra),
    )
