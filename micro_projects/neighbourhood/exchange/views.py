"""Views for the exchange overview and partner agreements."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people.models import Account
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.base32 import grouped
from micro_projects.kernel.refusal import Refused, require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.confirmation import require_confirmation
from micro_projects.neighbourhood.exchange import actions, forms, queries, rules
from micro_projects.neighbourhood.exchange.models import Partner
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.preview import publish
from micro_projects.web.secret_flash import read_secret, store_secret
from micro_projects.web.transactions import begin_create

OVER = ("confirmed", "silent", "proposed")


@bp.get("/c/<place>/exchange")
@allow("exchange.read")
def exchange(place: str) -> str:
    community = place_queries.community(place)
    tab = request.args.get("show", "")
    at = now()
    states = OVER if tab == "over" else rules.OPEN
    rows = queries.needs(community.id, states, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.need.id)
    page_url = url_for("neighbourhood.exchange", place=place)
    partner_stats = queries.partners(community.id)
    actor = get_actor_or_none()
    topic, deputy = _get_assembly_topic_and_deputy(partner_stats, at)
    is_on_roll = actor is not None and actor.roll_entry(community.id) is not None
    return render_template(
        "neighbourhood/exchange/exchange.html",
        place=community,
        page=page,
        tab=tab,
        list_url=page_url,
        next_url=f"{page_url}?show={tab}&after={page.next_key}" if page.next_key else "",
        offers=queries.offers(community.id, at),
        partners=queries.organisations(partner_stats),
        own_needs=queries.list_own_needs(actor.id, community.id) if actor and is_on_roll else (),
        counts=queries.counts(community.id),
        rules=rules,
        deputy=deputy,
        topic=topic,
        topics=f"{topic}\n轮值副主席：{deputy}" if deputy else topic,  # zh only
        session=queries.assembly(community.id, topic) if partner_stats else None,
        may_convene=bool(partner_stats) and may(actor, "session.convene", community.id, community.path),
        is_assisting=not is_on_roll and may(actor, "need.help", community.id, community.path),
        may_draft=may(actor, "partner.draft", community.id, community.path),
    )


def _get_assembly_topic_and_deputy(
    partner_stats: list[queries.PartnerStats], at: datetime
) -> tuple[str, str]:
    """Return the topic of this half-year's partner meeting, and the name of its deputy chair."""
    today = at.astimezone(ZONE).date()
    half = rules.half_of(today)
    topic = f"大邻里联盟{half.year}年{'下' if half.second else '上'}半年会议"  # zh only
    return topic, rules.deputy(queries.build_deputy_rota(partner_stats), today)


# Agreements


@bp.get("/c/<place>/partners/new")
@allow("partner.draft")
def draft_partner(place: str) -> ResponseReturnValue:
    """Show the form for drafting a partner agreement, filled from the one named by ``copy``."""
    community = place_queries.community(place)
    code = request.args.get("copy")
    earlier = queries.partner(code) if code else None
    require(earlier is None or earlier.place_id == community.id, rules.NO_PARTNER)
    account = db.session.get(Account, earlier.person_id) if earlier else None
    return _render_draft_page(community, forms.Agreement(obj=earlier, login=account.login if account else ""))


def _render_draft_page(place: Place, form: forms.Agreement, refused: Refused | None = None) -> str:
    require(may(get_actor(), "partner.draft", place.id, place.path), NOT_ALLOWED)
    return render_template(
        "neighbourhood/exchange/draft.html", place=place, form=form, extra=format_refusal_lines(refused)
    )


@bp.post("/c/<place>/partners/new")
@allow("partner.draft")
def draft_partner_post(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = forms.Agreement()

    def save_draft(at: datetime) -> tuple[str, str]:
        """Return the new agreement's code, and an activation code if its representative has no account."""
        details = (form.name.data, form.login.data or "", form.terms.data, form.contact.data)
        row = actions.draft(
            get_actor(),
            community,
            *details,
            form.from_on.data,
            form.until_on.data,
            at,
            representative=form.representative.data or "",
        )
        return row.code, actions.issue_activation_code(get_actor(), row, at)

    return handle_form(
        form,
        save_draft,
        lambda refused: _render_draft_page(community, form, refused),
        lambda codes: _build_draft_url(*codes),
        within=begin_create,
    )


def _build_draft_url(code: str, activation_code: str) -> str:
    """Return the URL of a draft agreement, which shows any activation code for a few minutes."""
    path = url_for("neighbourhood.partner", code=code)
    return store_secret(path, grouped(activation_code, 4), now()) if activation_code else path


@bp.post("/partners/<code>/retract")
@allow("partner.draft")
def retract_partner(code: str) -> ResponseReturnValue:
    """Take back an unsigned agreement; its page then offers to copy it into a new draft."""
    return handle_form(
        None,
        lambda at: actions.retract(get_actor(), queries.partner(code), at),
        lambda refused: _render_partner_page(queries.partner(code), refused),
        url_for("neighbourhood.partner", code=code),
        within=require_confirmation(_("撤回后，该协议草稿将无法签署。如仍需合作，须由社区重新起草。")),
    )


@bp.get("/partners/<code>")
@allow("exchange.read")
def partner(code: str) -> ResponseReturnValue:
    return _render_partner_page(queries.partner(code))


def _render_partner_page(
    row: Partner, refused: Refused | None = None, resource: Any = None, ending: Any = None
) -> str:
    actor = get_actor_or_none()
    is_representative = actor is not None and actor.person_id == row.person_id
    committee = may(actor, "partner.draft", row.place_id, row.path)
    require(
        row.signed_at or is_representative or committee, rules.NO_PARTNER
    )  # an unsigned draft is not public
    in_force = row.state == "in_force"
    can_end = in_force and (
        is_representative or (actor is not None and actor.holds(frozenset({"committee"}), row.path))
    )
    return render_template(
        "neighbourhood/exchange/partner.html",
        partner=row,
        place=db.session.get_one(Place, row.place_id),
        is_representative=is_representative,
        may_draft=committee,
        activation_code=read_secret(request.path, now()) if committee and row.state == "drafted" else None,
        unmet_needs=queries.split_unmet_needs(row.id),
        offers=queries.offers_of(row.id),
        page=paging.page(queries.done_by(row.id, paging.after_id(), paging.SIZE + 1), lambda need: need.id),
        after=paging.after_id(),
        rules=rules,
        extra=format_refusal_lines(refused),
        resource_form=(resource or forms.Resource()) if is_representative and in_force else None,
        ending_form=(ending or forms.EndAgreementForm()) if can_end else None,
        submitted_form="ending" if ending else "resource" if resource else "",
    )


@bp.post("/partners/<code>/sign")
@allow("partner.sign")
def sign_partner(code: str) -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: actions.sign(get_actor(), queries.partner(code), at),
        lambda refused: _render_partner_page(queries.partner(code), refused),
        url_for("neighbourhood.partner", code=code),
        within=publish,
    )


@bp.post("/partners/<code>/decline")
@allow("partner.sign")
def decline_partner(code: str) -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: actions.decline(get_actor(), queries.partner(code), at),
        lambda refused: _render_partner_page(queries.partner(code), refused),
        url_for("neighbourhood.partner", code=code),
        within=require_confirmation(_("撤回后，该协议草稿将无法签署。如仍需合作，须由社区重新起草。")),
    )


@bp.post("/partners/<code>/end")
@allow("partner.end")
def end_partner(code: str) -> ResponseReturnValue:
    form = forms.EndAgreementForm()
    return handle_form(
        form,
        lambda at: actions.end(get_actor(), queries.partner(code), form.reason.data, at),
        lambda refused: _render_partner_page(queries.partner(code), refused, ending=form),
        url_for("neighbourhood.partner", code=code),
        within=publish,
    )


@bp.post("/partners/<code>/offers")
@allow("partner.offer")
def offer(code: str) -> ResponseReturnValue:
    form = forms.Resource()
    return handle_form(
        form,
        lambda at: actions.offer(get_actor(), queries.partner(code), form.category.data, form.text.data, at),
        lambda refused: _render_partner_page(queries.partner(code), refused, resource=form),
        url_for("neighbourhood.partner", code=code),
        within=begin_create,
    )


@bp.post("/partners/<code>/offers/<int:number>/withdraw")
@allow("partner.offer")
def withdraw_offer(code: str, number: int) -> ResponseReturnValue:
    forget_submissions()
    return handle_form(
        None,
        lambda at: actions.withdraw_offer(get_actor(), queries.partner(code), number, at),
        lambda refused: _render_partner_page(queries.partner(code), refused),
        url_for("neighbourhood.partner", code=code),
    )
