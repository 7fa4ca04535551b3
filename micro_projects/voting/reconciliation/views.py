"""Routes for the reconciliation page and the auditor's recount."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import Refused
from micro_projects.voting.blueprint import bp
from micro_projects.voting.reconciliation.forms import ExplainForm
from micro_projects.voting.reconciliation.models import RoundDifference
from micro_projects.voting.reconciliation.rules import PILES
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish
lazy from micro_projects.voting.decryption import recounting
lazy from micro_projects.voting.reconciliation import actions
lazy from micro_projects.voting.reconciliation import pages as reconciliation_pages
lazy from micro_projects.voting.reconciliation import queries as reconciliation_queries


@bp.get("/rounds/<code>/reconciliation")
@allow("round.read")
def reconciliation(code: str) -> ResponseReturnValue:
    return _render_reconciliation(queries.round_or_404(code), None, None)


def _render_reconciliation(round_: Round, form: ExplainForm | None, refused: Refused | None) -> str:
    page = reconciliation_pages.page(round_)
    record_version(_encode_version(page.known))
    if not page.open:
        form = None
    if form is None and page.open and may(get_actor_or_none(), "round.explain", round_.place_id, round_.path):
        form = ExplainForm.asking(
            [row.pile for row in page.known], page.finish.because if page.finish else ""
        )
    return render_template(
        "voting/reconcile.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        page=page,
        piles=PILES,
        form=form,
        refused=translate_refusal(refused.refusal, refused.facts) if refused else (),
    )


def _encode_version(differences: Sequence[RoundDifference]) -> str:
    """Encode the discrepancies' counts as a page version, to detect changes before an explanation is saved."""
    return " ".join(f"{row.pile}:{row.expected}:{row.actual}" for row in differences)


@bp.post("/rounds/<code>/reconciliation")
@allow("round.explain")
def explain(code: str) -> ResponseReturnValue:
    round_ = queries.round_or_404(code)
    by = get_actor()
    form = ExplainForm.asking([row.pile for row in reconciliation_pages.page(round_).known])

    def save_explanation(at: datetime) -> None:
        permit(by, "round.explain", round_.place_id, round_.path)
        require_unchanged(_encode_version(reconciliation_queries.in_force(round_.id)))
        actions.explain(by, round_, form.words(), at)

    return handle_form(
        form,
        save_explanation,
        lambda refused: _render_reconciliation(round_, form, refused),
        url_for("voting.reconciliation", code=code),
        within=publish,
    )


@bp.get("/rounds/<code>/recount")
@allow("round.recount")
def recount(code: str) -> str:
    round_ = queries.round_or_404(code)
    permit(get_actor(), "round.recount", round_.place_id, round_.path)
    return render_template(
        "voting/recount.html",
        round=round_,
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        recount=recounting.recount_round(round_),
    )
