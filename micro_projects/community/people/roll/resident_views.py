"""Staff views for a single resident: search, add, correct, remove and create an account."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import OpenResidentAccount, RemoveFromRoll, ResetPassword
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import households, search
from micro_projects.community.people.roll.blind_index_rules import field_of
from micro_projects.community.people.roll.forms import AddResident, AddResidentWithoutId, CorrectResidentForm
from micro_projects.community.people.roll.resident_rules import REASONS, SAY_IF_REMOVED
from micro_projects.community.people.roll.views import get_managed_community, load_full_names
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel import text
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web import slips
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.messages import build_message, translate_message
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.community.people.roll import actions as roll_actions
lazy from micro_projects.community.people.roll import resident_actions
lazy from micro_projects.community.people.roll.namesake_rules import SOMEBODY_ELSE

_REMOVAL = N_("%(name)s（%(household)s）将被移出名册，此后无法以本社区居民身份提案和附议。")


@bp.post("/c/<place>/roll/find")
@allow("people.roll")
def find_on_roll(place: str) -> ResponseReturnValue:
    """Search the roll, and redirect if there is one match.

    This is a POST, so that the query stays out of URLs and logs.
    """
    community = get_managed_community(place)
    search_text = text.clean_line(request.form.get("q", ""))[:80]
    result = search.search(community.id, search_text)
    if result.only:
        code = result.only.entry.code
        return redirect(url_for("people.roll_entry", place=community.code, code=code), 303)
    return render_template(
        "community/people/roll/found.html", place=community, results=result, query=search_text
    )


@bp.get("/c/<place>/roll/new")
@allow("people.add_resident")
def add_resident(place: str) -> ResponseReturnValue:
    community = get_managed_community(place)
    return _render_add_page(community, _get_add_form(community)())


def _get_add_form(community: Place) -> type[AddResident]:
    return AddResident if community.needs_id_number else AddResidentWithoutId


@bp.post("/c/<place>/roll/new")
@allow("people.add_resident")
def add_resident_post(place: str) -> ResponseReturnValue:
    """Add a resident and continue to assisted service. With `begun`, only prefill the form from a failed search."""
    community = get_managed_community(place)
    if "begun" in request.form:
        field, search_text = field_of(request.form["begun"])
        return _render_add_page(community, _get_add_form(community)(formdata=None, **{field: search_text}))
    form = _get_add_form(community)()
    _set_grid_choices(form, community)

    def build_next_url(entry: RollEntry) -> str:
        """Return the URL of the new resident's service counter page, noting whether their ID number was stored."""
        number = form.national_id.data
        outcome = "added" if not number or queries.person_with("national_id", number) else "without_number"
        return url_for("counter.person", place=community.code, code=entry.code, done=outcome)

    def add_or_restore(at: datetime) -> RollEntry:
        """Add the resident, once staff have said whether a removed namesake is the same person."""
        details = form.details()
        removed = {str(each.entry_id) for each in resident_actions.list_removed_namesakes(community, details)}
        answer = request.form.get("removed", "")
        if answer in removed:
            return resident_actions.restore_with_details(get_actor(), community, int(answer), details, at)
        require(not removed or answer == SOMEBODY_ELSE, SAY_IF_REMOVED)
        return resident_actions.add_resident(get_actor(), community, details, at)

    return handle_form(
        form,
        add_or_restore,
        lambda refused: _render_add_page(community, form, format_refusal_lines(refused)),
        build_next_url,
        within=partial(publish, optional=True),
    )


def _set_grid_choices(form: AddResident | CorrectResidentForm, community: Place) -> None:
    form.choose(
        place_queries.grids(community.id), _("不变") if isinstance(form, CorrectResidentForm) else _("不详")
    )


def _render_add_page(community: Place, form: AddResident, extra: Any = ()) -> str:
    _set_grid_choices(form, community)
    removed = resident_actions.list_removed_namesakes(community, form.details()) if extra else []
    return render_template(
        "community/people/roll/add.html",
        place=community,
        form=form,
        extra=list(extra),
        removed={resident.entry_id: resident for resident in removed},
        removals=[translate_message(resident.describe()) for resident in removed],
        somebody_else=SOMEBODY_ELSE,
    )


@bp.get("/c/<place>/roll/<code>")
@allow("people.roll")
def roll_entry(place: str, code: str) -> ResponseReturnValue:
    return _render_entry_page(get_managed_community(place), code)


def _render_entry_page(community: Place, code: str, **overrides: Any) -> str:
    listing = queries.get_roll_listing(code, community.id)
    correction_form = overrides.pop("mending", None) or CorrectResidentForm(formdata=None)
    _set_grid_choices(correction_form, community)
    blank_forms = {
        "removing": RemoveFromRoll(formdata=None),
        "opening": OpenResidentAccount(formdata=None),
        "resetting": ResetPassword(formdata=None),
    }
    return render_template(
        "community/people/roll/roll_entry.html",
        place=community,
        listing=listing,
        resident=search.get_by_code(community.id, code),
        is_reachable=activation_queries.reached_by([listing.entry.person_id]),
        may_manage_account=bool(
            activation_queries.helped_by(get_actor(), community.path, [listing.entry.person_id], now())
        ),
        other_grids=households.other_grids(listing.entry) if "done" in request.args else [],
        mending=correction_form,
        reasons=REASONS,
        **blank_forms | overrides,
    )


@bp.post("/c/<place>/roll/<code>/mend")
@allow("people.mend_resident")
def mend_resident(place: str, code: str) -> ResponseReturnValue:
    community = get_managed_community(place)
    form = CorrectResidentForm()
    entry = queries.get_roll_listing(code, community.id).entry
    _set_grid_choices(form, community)

    def apply_correction(at: datetime) -> None:
        details = form.details()
        reason = form.why.data or ""
        resident_actions.correct_resident(get_actor(), community, entry, details, at, why=reason)

    return handle_form(
        form,
        apply_correction,
        lambda refused: _render_entry_page(
            community, code, mending=form, mending_extra=format_refusal_lines(refused)
        ),
        url_for("people.roll_entry", place=community.code, code=code, done="mended"),
    )


@bp.post("/c/<place>/roll/<code>/remove")
@allow("people.remove_from_roll")
def remove_from_roll(place: str, code: str) -> ResponseReturnValue:
    community = get_managed_community(place)
    form = RemoveFromRoll()
    listing = queries.get_roll_listing(code, community.id)
    entry = listing.entry

    def remove_resident(at: datetime) -> None:
        name = load_full_names(community, [entry.person_id]).get(entry.person_id, listing.name)
        slips.warn(build_message(_REMOVAL, name=name, household=entry.household))
        roll_actions.remove_from_roll(get_actor(), community, entry, form.reason.data, at)

    return handle_form(
        form,
        remove_resident,
        lambda refused: _render_entry_page(
            community, code, removing=form, removing_extra=format_refusal_lines(refused)
        ),
        url_for("people.roll", place=community.code),
        within=partial(publish, optional=True),
    )


@bp.post("/c/<place>/roll/<code>/account")
@allow("people.open_resident_account")
def open_resident_account(place: str, code: str) -> ResponseReturnValue:
    community = get_managed_community(place)
    form = OpenResidentAccount()
    entry = queries.get_roll_listing(code, community.id).entry
    return handle_form(
        form,
        lambda at, hashed: roll_actions.open_resident_account(
            get_actor(), community, entry, form.login.data, hashed, at
        ),
        lambda refused: _render_entry_page(
            community, code, opening=form, opening_extra=format_refusal_lines(refused)
        ),
        url_for("people.roll_entry", place=community.code, code=code),
        ahead=lambda: actions.hash_if_strong(form.password.data),
        within=begin_write,
    )


@bp.post("/c/<place>/roll/<code>/password")
@allow("people.reset_password")
def reset_resident_password(place: str, code: str) -> ResponseReturnValue:
    community = get_managed_community(place)
    form = ResetPassword()
    listing = queries.get_roll_listing(code, community.id)

    def set_password(at: datetime, hashed: str) -> None:
        account = require_found(queries.account(listing.login or ""), rules.NO_ACCOUNT)
        actions.reset_password(get_actor(), community, account, hashed, at)

    return handle_form(
        form,
        set_password,
        lambda refused: _render_entry_page(
            community, code, resetting=form, resetting_extra=format_refusal_lines(refused)
        ),
        url_for("people.roll_entry", place=community.code, code=code, reset=1),
        ahead=lambda: actions.hash_if_strong(form.password.data),
        within=begin_write,
    )
