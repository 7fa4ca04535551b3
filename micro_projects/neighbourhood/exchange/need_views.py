"""Views for registering, listing, claiming, finishing and confirming needs."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people.roll.assisted_resident import require_assisted_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.confirmation import require_confirmation
from micro_projects.neighbourhood.exchange import forms, need_actions, queries, rules
from micro_projects.neighbourhood.exchange.models import Need, NeedTurn, Partner
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.transactions import begin_create


@bp.get("/c/<place>/needs/new")
@allow("need.register")
def register_need(place: str) -> ResponseReturnValue:
    form = forms.Register(resident=request.args.get("resident"))
    return _render_register_page(place_queries.community(place), form)


def _render_register_page(place: Place, form: forms.Register, refused: Refused | None = None) -> str:
    if form.resident.data:
        form.text.description = _("不公开，仅社区和认领单位可见；填写联系方式须经居民本人同意。")
    return render_template(
        "neighbourhood/exchange/register.html", place=place, form=form, extra=format_refusal_lines(refused)
    )


@bp.post("/c/<place>/needs/new")
@allow("need.register")
def register_need_post(place: str) -> ResponseReturnValue:
    """Register a need for the current user, or for the resident being assisted at the counter."""
    community = place_queries.community(place)
    form = forms.Register()

    def register(at: datetime) -> Need:
        resident = require_assisted_resident(form.resident.data)
        entry = resident.entry if resident else None
        return need_actions.register(
            get_actor(),
            community,
            form.category.data,
            form.text.data,
            at,
            resident=entry,
            shares_contact=True,
        )

    return handle_form(
        form,
        register,
        lambda refused: _render_register_page(community, form, refused),
        lambda need: url_for("neighbourhood.need", code=need.code),
        within=begin_create,
    )


@bp.get("/needs/<code>")
@allow("exchange.read")
def need(code: str) -> ResponseReturnValue:
    """Show a need. Its private text is visible only to the resident, staff and the claiming partner."""
    return _render_need_page(code)


def _render_need_page(code: str, refused: Refused | None = None, **submitted_forms: Any) -> str:
    row = queries.need(code)
    actor = get_actor_or_none()
    taker = db.session.get(Partner, row.partner_id) if row.partner_id else None
    is_owner = actor is not None and actor.person_id == row.person_id
    is_staff = may(actor, "need.list", row.place_id, row.path)
    is_taker = actor is not None and taker is not None and taker.person_id == actor.person_id
    require(row.state in rules.PUBLIC or is_owner or is_staff, rules.NO_NEED)
    is_assisting = is_staff and not is_taker and may(actor, "need.help", row.place_id, row.path)
    is_claimable = row.state in ("listed", "unclaimed")
    takers = queries.takers(actor.id, row, now()) if actor and is_claimable and not is_owner else ()
    unclaimed = row.state == "unclaimed" and (is_owner or is_assisting)
    history = queries.load_history(row.id)
    replaceable = is_owner and need_actions.is_reply_replaceable(row, history)
    is_working = is_taker and row.state == "taken"
    must_contact = (is_staff and row.state not in rules.NEED.finals) or (is_working and row.shares_contact)
    record_version(_count_completions(history))
    return render_template(
        "neighbourhood/exchange/need.html",
        need=row,
        place=db.session.get_one(Place, row.place_id),
        taker=taker,
        is_owner=is_owner,
        is_assisting=is_assisting,
        description=queries.decrypt_need_text(row) if is_owner or is_staff or is_working else "",
        history=history,
        asks_worker=is_working and not must_contact,
        resident=queries.describe_resident(row) if must_contact and not is_owner else (),
        due=queries.get_deadlines([row])[row.id],
        replaceable=replaceable,
        proposal=_find_visible_proposal(
            row, can_see_draft=is_owner or (actor is not None and is_worker(actor, row.path))
        ),
        rules=rules,
        extra=format_refusal_lines(refused),
        submitted_form=next(iter(submitted_forms), ""),
        forms=_build_forms(
            row,
            submitted_forms,
            is_staff=is_staff,
            is_taker=is_taker,
            can_reply=replaceable or (row.state == "done" and (is_owner or is_assisting)),
        ),
        takers=[partner for partner in takers if not queries.is_dismissed(partner, row)],
        unclaimed=unclaimed,
        proposal_obstacle=queries.why_no_proposal(row, now()) if unclaimed else None,
    )


def _count_completions(history: Sequence[NeedTurn]) -> int:
    """Count how often the need was reported as done; used as its version for optimistic locking."""
    return sum(turn.act == "finish" for turn in history)


def _find_visible_proposal(row: Need, *, can_see_draft: bool) -> Proposal | None:
    """Return the proposal made from a resident's need, or None.

    A draft is returned only if `can_see_draft`, meaning the viewer is that resident or a worker.
    """
    proposal = db.session.get(Proposal, row.proposal_id) if row.proposal_id else None
    return proposal if proposal is not None and (can_see_draft or proposal.number is not None) else None


def _build_forms(
    row: Need, submitted_forms: dict[str, Any], *, is_staff: bool, is_taker: bool, can_reply: bool
) -> dict[str, Any]:
    """Return the forms the viewer can use on a resident's need, by name, reusing a submitted form from
    `submitted_forms`.

    The flags say whether the viewer is staff, represents the claiming partner (`is_taker`) or may confirm completion
    (`can_reply`).
    """
    factories: dict[str, Callable[[], Any]] = {}
    if row.state == "registered" and is_staff:
        factories["listing"] = lambda: _build_listing_form(row, category=row.category)
        factories["declining"] = forms.ReasonForm
    if row.state == "taken" and is_taker:
        factories["finishing"] = forms.CompletionForm
        factories["giving_up"] = lambda: forms.ReasonForm(public=True)
    if can_reply:
        factories["rating"] = lambda: _build_rating_form(row)
    return {name: submitted_forms.get(name) or make() for name, make in factories.items()}


def _build_rating_form(row: Need) -> forms.Rating:
    return forms.Rating(assisted=get_actor().id != row.person_id)


def _build_listing_form(row: Need, **defaults: Any) -> forms.Listing:
    return forms.Listing(offers=queries.offers(row.place_id, now()), **defaults)


def _handle_need_form(
    code: str,
    action: Callable[[Need, datetime], Any],
    form: Any = None,
    name: str = "",
    consequence: str = "",
) -> ResponseReturnValue:
    """Run `action` on the resident's need with this code in a write transaction, then redirect to its page.

    On error, re-render the page with `form` under `name`. A `consequence` must be confirmed first.
    """
    submitted_forms = {name: form} if name else {}
    return handle_form(
        form,
        lambda at: action(queries.need(code), at),
        lambda refused: _render_need_page(code, refused, **submitted_forms),
        url_for("neighbourhood.need", code=code),
        within=require_confirmation(consequence),
    )


@bp.post("/needs/<code>/list")
@allow("need.list")
def list_need(code: str) -> ResponseReturnValue:
    form = _build_listing_form(queries.need(code))

    def publish_need(row: Need, at: datetime) -> None:
        need_actions.list_(get_actor(), row, form.title.data, form.category.data, form.offer.data or None, at)

    return _handle_need_form(code, publish_need, form, "listing")


@bp.post("/needs/<code>/decline")
@allow("need.list")
def decline_need(code: str) -> ResponseReturnValue:
    form = forms.ReasonForm()
    return _handle_need_form(
        code,
        lambda row, at: need_actions.decline(get_actor(), row, form.text.data, at),
        form,
        "declining",
        _("如不予列入，该需求将关闭，且无法恢复。"),
    )


@bp.post("/needs/<code>/withdraw")
@allow("need.withdraw")
def withdraw_need(code: str) -> ResponseReturnValue:
    forget_submissions()
    return _handle_need_form(
        code,
        lambda row, at: need_actions.withdraw(get_actor(), row, at),
        consequence=_("撤回后，单位将不再办理该需求。"),
    )


@bp.post("/needs/<code>/restore")
@allow("need.withdraw")
def restore_need(code: str) -> ResponseReturnValue:
    return _handle_need_form(code, lambda row, at: need_actions.restore(get_actor(), row, at))


@bp.post("/needs/<code>/take")
@allow("need.take")
def take_need(code: str) -> ResponseReturnValue:
    return _handle_need_form(code, lambda row, at: need_actions.take(get_actor(), row, at))


@bp.post("/needs/<code>/give-up")
@allow("need.take")
def give_up_need(code: str) -> ResponseReturnValue:
    form = forms.ReasonForm(public=True)
    return _handle_need_form(
        code, lambda row, at: need_actions.give_up(get_actor(), row, form.text.data, at), form, "giving_up"
    )


@bp.post("/needs/<code>/finish")
@allow("need.take")
def finish_need(code: str) -> ResponseReturnValue:
    form = forms.CompletionForm()
    return _handle_need_form(
        code,
        lambda row, at: need_actions.finish(get_actor(), row, form.text.data, at, form.happened_on.data),
        form,
        "finishing",
    )


@bp.post("/needs/<code>/reply")
@allow("need.reply")
def reply_need(code: str) -> ResponseReturnValue:
    form = _build_rating_form(queries.need(code))

    def save_reply(row: Need, at: datetime) -> None:
        require_unchanged(_count_completions(queries.load_history(row.id)))
        if form.done.data == "unreached":
            need_actions.record_unreached(get_actor(), row, at)
        elif rating := int(form.done.data):
            need_actions.confirm(get_actor(), row, rating, at)
        else:
            need_actions.deny(get_actor(), row, at)

    is_taken = queries.need(code).state == "taken"
    consequence = _("该需求将退回列表，并计入该单位的未完成记录。") if is_taken else ""
    return _handle_need_form(code, save_reply, form, "rating", consequence)


@bp.post("/needs/<code>/propose")
@allow("need.propose")
def propose_need(code: str) -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: need_actions.propose(get_actor(), queries.need(code), at),
        lambda refused: _render_need_page(code, refused),
        lambda proposal: url_for("proposals.edit", code=proposal.code),
    )
