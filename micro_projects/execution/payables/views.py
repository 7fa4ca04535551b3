"""The page of who is owed what, and the cover sheet for several claims."""

from datetime import datetime

from flask import Response, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.blueprint import bp
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.papers.printing.rules import TEMPLATES
from micro_projects.execution.payables import actions, queries, rules
from micro_projects.execution.payables.forms import ClaimsForm, parse_id
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.web import context
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.optimistic_lock import CHANGED
lazy from micro_projects.execution.papers.printing import cover
lazy from micro_projects.execution.papers.printing.downloads import send_form

_NONE_TICKED = Refusal("no_claim_chosen", N_("尚未勾选付款申请。"), N_("请先勾选要一起办理的几份。"), 422)


@bp.get("/c/<place>/payables")
@allow("project.read_payables")
def list_payables(place: str) -> str:
    return _render_page(_get_community(place, "project.read_payables"), ClaimsForm(formdata=None), None)


@bp.post("/c/<place>/payables")
@allow("project.mark_claim")
def mark_claims(place: str) -> ResponseReturnValue:
    community, form = _get_community(place, "project.mark_claim"), ClaimsForm()
    step = next((step for step in rules.FOLLOWED if step in request.form), None)
    chosen = {*(request.form.getlist(step or "", type=parse_id) or form.ticked.data or ())}

    def mark(now: datetime) -> str:
        require(chosen, _NONE_TICKED)
        claims = queries.list_drafts(community.id, chosen)
        require(len(claims) == len(chosen), CHANGED)
        if step is None:
            return url_for("projects.download_cover", place=place, claim=sorted(chosen))
        actions.mark_claims(get_actor(), claims, step, form.happened_on.data, form.remark.data, now)
        forget_submissions()
        return url_for("projects.list_payables", place=place)

    return handle_form(form, mark, lambda refused: _render_page(community, form, refused), lambda url: url)


@bp.get("/c/<place>/payables/cover.docx")
@allow("project.mark_claim")
def download_cover(place: str) -> Response:
    community = _get_community(place, "project.mark_claim")
    claims = queries.list_drafts(community.id, request.args.getlist("claim", type=parse_id))
    require(claims, _NONE_TICKED)
    name = f"{community.code}-{TEMPLATES['cover']}"
    return send_form(community.path, "cover", name, lambda: cover.gather(community, claims))


def _get_community(code: str, permission: str) -> Place:
    community = place_queries.community(code)
    permit(get_actor(), permission, community.id, community.path)
    return community


def _render_page(community: Place, form: ClaimsForm, refused: Refused | None) -> str:
    today = to_day(context.now())
    rows = queries.list_rows(community.id, today)
    due = [row.payable for row in rows if row.payable.is_due(today)]
    return render_template(
        "execution/payables/list.html",
        community=community,
        form=form,
        extra=format_refusal_lines(refused),
        today=today,
        current=[row for row in rows if row.payable.since <= today],
        later=[row for row in rows if row.payable.since > today],
        total_due=Money.sum(payable.amount for payable in due),
        total_advanced=Money.sum(payable.amount for payable in due if KINDS[payable.kind].is_claim),
        total_later=Money.sum(row.payable.amount for row in rows if row.payable.since > today),
        may_mark=may(get_actor(), "project.mark_claim", community.id, community.path),
        STEPS=rules.STEPS,
        FOLLOWED=rules.FOLLOWED,
        KINDS=KINDS,
    )
