"""Administrators' views for managing roles and accounts."""

from __future__ import annotations

from datetime import datetime, timedelta
from functools import partial
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import actions, directory, queries, rules, term_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.appointments import actions as appointment_actions
from micro_projects.community.people.appointments.queries import list_pending
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.data_retention.actions import close_account_for, require_closable
from micro_projects.community.people.forms import AddAccount, CloseAccount, EndRole, GiveRole, ResetAccount
from micro_projects.community.people.identity import Newcomer, match_people, person_for
from micro_projects.community.people.matching import may_be_one_name
from micro_projects.community.people.models import Account
from micro_projects.community.people.role_conflict_queries import format_warnings, list_conflicts
from micro_projects.community.people.role_conflicts import SUPERVISES_ITSELF
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.kernel.text import clean_line, disambiguate_names
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.community.people.invitations import actions as invitation_actions

LEAST_DIGITS = 5
"""Minimum digits of an ID number, so that a mistyped login does not create a new person."""
_EXPIRY_NOTICE = timedelta(days=90)


@bp.get("/people")
@allow("people.give_role")
def administration() -> ResponseReturnValue:
    """Show the administration's home: people, found by name or by their expiring terms, areas and the site."""
    if code := request.args.get("add_to"):
        return redirect(url_for("people.place_roles", place=_get_permitted_place(code).code, add=1))
    paths = get_actor().paths("admin")
    if query := clean_line(request.args.get("q", ""))[:80]:
        roles = [role for role, label in rules.ROLES.items() if query.lower() in _(label).lower()]
        terms = term_queries.search_terms(paths, query, roles, now())
    else:
        terms = term_queries.list_expiring(paths, _EXPIRY_NOTICE, now())
    return render_template(
        "community/people/administration.html",
        query=query,
        terms=terms,
        notice_days=_EXPIRY_NOTICE.days,
        pending=[row for row in list_pending() if row.place.path.startswith(tuple(paths))],
        roles=rules.ROLES,
        places=place_queries.below(paths, grids=False),
    )


@bp.get("/people/<place>")
@allow("people.give_role")
def place_roles(place: str) -> ResponseReturnValue:
    return _render_roles_page(_get_permitted_place(place))


def _render_roles_page(place: Place, **forms: Any) -> str:
    form_classes = {"giving": GiveRole, "ending": EndRole, "closing": CloseAccount}
    page_forms = {name: forms.get(name) or form(None, prefix=name) for name, form in form_classes.items()}
    terms = term_queries.terms_in(place.id, now())
    page_forms["giving"].role.choices = [
        SelectChoice("", _("请选择")),
        *(SelectChoice(role, _(name)) for role, name in rules.ROLES.items() if role not in rules.BY_SEATS),
    ]
    resettable_tokens = _find_resettable_tokens(place, terms)
    out_of_reach = {term.token for term in terms} - resettable_tokens
    page_forms["giving"].person.choices = [
        SelectChoice("", _("请选择")),
        *(
            SelectChoice(person.token, person.label)
            for person in directory.list_choices(place)
            if person.token not in out_of_reach
        ),
    ]
    if own_terms := [term for term in terms if term.token == request.args.get("person")]:
        terms = own_terms
        page_forms["giving"].person.data = terms[0].token
    if not place.needs_id_number:
        page_forms["giving"].login.label.text = _("列表以外的人员：姓名或账号")
    page_forms["ending"].holding.choices = _build_term_choices(
        [term for term in terms if term.role not in rules.BY_SEATS]
    )
    return render_template(
        "community/people/place_roles.html",
        place=place,
        grids=place_queries.grids(place.id),
        terms=terms,
        is_one_person=bool(own_terms),
        expiry_horizon=(now() + _EXPIRY_NOTICE).astimezone(ZONE).date(),
        pending=[row for row in list_pending() if row.place.id == place.id],
        roles=rules.ROLES,
        extra=forms.get("extra", {}),
        can_send=activation_queries.open_channels(),
        without_account=len(activation_queries.own_officials(get_actor(), place.path, now())),
        supervisor_rule=SUPERVISES_ITSELF.why,
        resettable_tokens=resettable_tokens,
        conflicts=format_warnings(list_conflicts([place.path]), now()),
        **page_forms,
    )


def _find_resettable_tokens(place: Place, terms: list[term_queries.RoleTerm]) -> set[str]:
    """Return the person tokens of those role holders whose account access the current user may restore."""
    people = activation_queries.of_tokens([term.token for term in terms])
    return {
        people[person_id]
        for person_id in activation_queries.helped_by(get_actor(), place.path, list(people), now())
    }


@bp.post("/people/<place>/give")
@allow("people.give_role")
def give_role(place: str) -> ResponseReturnValue:
    area = _get_permitted_place(place)
    form = GiveRole(prefix="giving")
    form.takes_name_alone = not area.needs_id_number
    return handle_form(
        form,
        lambda at: appointment_actions.appoint_holder(
            get_actor(),
            area,
            _find_or_create_holder(form, area, at),
            form.role.data,
            form.from_on.data,
            form.until_on.data,
            at,
        ),
        lambda refused: _render_roles_page(
            area, giving=form, extra={"giving": format_refusal_lines(refused)}
        ),
        lambda _: _redirect_to_roles(area),
    )


def _find_or_create_holder(form: GiveRole, place: Place, at: datetime) -> int:
    """A new person is created only if a name is given."""
    if form.person.data:
        return _require_matching_name(queries.by_token(form.person.data).id, form.name.data or "")
    newcomer = Newcomer(form.name.data or "", phone=cell_types.compact(form.phone.data or ""))
    if not form.login.data:
        is_distinct = bool(newcomer.phone) or not directory.list_namesakes(place, newcomer.name)
        require(is_distinct, directory.NAME_IN_USE, name=newcomer.name)
        return invitation_actions.reserve_account(get_actor(), place, newcomer, login="", now=at)
    if known := directory.find_by_login_or_name(place, form.login.data):
        return _require_matching_name(known.id, form.name.data or "")
    if form.name.data and not place.needs_id_number and not RESIDENT_ID.fullmatch(form.login.data):
        return invitation_actions.reserve_account(get_actor(), place, newcomer, form.login.data, at)
    try:
        number = cell_types.IDENTITY.read(
            form.login.data, ColumnFormat(str(form.login.label.text), typed=True)
        )
        phone = cell_types.PHONE.read(
            form.phone.data or "", ColumnFormat(str(form.phone.label.text), typed=True)
        )
    except CellError as error:
        raise Refused(rules.NO_ACCOUNT) from error
    identity = Newcomer(form.name.data or "", number, phone)
    if identity.name and sum(char.isdigit() for char in number) >= LEAST_DIGITS:
        return _require_matching_name(person_for(get_actor(), identity, at), identity.name)
    return _require_matching_name(require_found(match_people([identity])[0], rules.WHO_IS_IT), identity.name)


def _require_matching_name(person_id: int, name: str) -> int:
    """Return `person_id`, or raise `Refused` if `name` clearly differs from theirs, as after a mistyped digit."""
    require(may_be_one_name(name, queries.secret(person_id, "name") or ""), rules.OTHER_NAME)
    return person_id


@bp.post("/people/<place>/end")
@allow("people.end_role")
def end_role(place: str) -> ResponseReturnValue:
    area = _get_permitted_place(place)
    form = EndRole(prefix="ending")
    form.holding.choices = _build_term_choices(term_queries.terms_in(area.id, now()))
    return handle_form(
        form,
        lambda at: actions.end_role(get_actor(), area, queries.holding(form.holding.data), form.on.data, at),
        lambda refused: _render_roles_page(
            area, ending=form, extra={"ending": format_refusal_lines(refused)}
        ),
        lambda _: _redirect_after_ending(area),
        within=partial(publish, optional=True),
    )


def _redirect_after_ending(place: Place) -> ResponseReturnValue:
    """Redirect to the roles page or, if the administrator has just ended their own term, to their account."""
    if may(queries.actor(get_actor().id, now()), "people.give_role", place.id, place.path):
        return _redirect_to_roles(place)
    return redirect(url_for("people.account"), 303)


@bp.post("/people/<place>/close")
@allow("people.close_account_for")
def close_account(place: str) -> ResponseReturnValue:
    """Close the account of someone who died or left, after a page that confirms whose it is."""
    area = _get_permitted_place(place)
    form = CloseAccount(prefix="closing")

    def render_page(refused: Refused | None) -> str:
        return _render_roles_page(area, closing=form, extra={"closing": format_refusal_lines(refused)})

    if token := request.form.get("person"):
        return handle_form(
            None,
            lambda at: close_account_for(get_actor(), area, queries.by_token(token).id, at),
            render_page,
            url_for("people.place_roles", place=area.code, closed=1),
        )
    if not form.validate():
        return render_page(None), 422
    try:
        return _render_close_confirmation(area, _find_person_id(area, form.login.data))
    except Refused as refused:
        return render_page(refused), refused.refusal.status


def _render_close_confirmation(place: Place, person_id: int) -> str:
    require_closable(get_actor(), place, person_id, now())
    return render_template(
        "community/people/close_account.html",
        place=place,
        person=queries.persons([person_id])[0],
        target_account=db.session.get(Account, person_id),
        places=activation_queries.list_past_and_present_places(person_id),
    )


def _find_person_id(place: Place, typed: str) -> int:
    """Return the id of the person with this name, login or ID number. Raises `Refused` (422) if there is none."""
    if known := directory.find_by_login_or_name(place, typed, with_former=True):
        return known.id
    try:
        number = cell_types.IDENTITY.read(typed, ColumnFormat("", typed=True))
    except CellError as error:
        raise Refused(rules.NO_ACCOUNT) from error
    return require_found(queries.person_with("national_id", number), rules.NO_ACCOUNT)


@bp.post("/people/<place>/accounts")
@allow("people.add_account")
def add_account(place: str) -> ResponseReturnValue:
    """Create an account with a password.

    This is for scripted clients; the interface issues activation slips instead.
    """
    area = _get_permitted_place(place)
    form = AddAccount(prefix="adding")
    require(form.validate(), rules.FORM_INCOMPLETE)
    new_hash = actions.hash_if_strong(form.password.data)
    with begin_write() as at:
        actions.open_account(
            get_actor(), area, form.name.data, form.login.data, new_hash, at, in_full=form.in_full.data
        )
    return _redirect_to_roles(area)


@bp.post("/people/<place>/password")
@allow("people.reset_password")
def reset_password(place: str) -> ResponseReturnValue:
    """Set an account's password by login. For scripted clients; the interface issues activation slips instead."""
    area = _get_permitted_place(place)
    form = ResetAccount(prefix="resetting")
    require(form.validate(), rules.FORM_INCOMPLETE)
    new_hash = actions.hash_if_strong(form.password.data)
    with begin_write() as at:
        person = require_found(directory.find_by_login_or_name(area, form.login.data), rules.NO_SUCH_LOGIN)
        account = require_found(queries.account(person.login), rules.NO_SUCH_LOGIN)
        actions.reset_password(get_actor(), area, account, new_hash, at)
    return _redirect_to_roles(area)


def _build_term_choices(terms: list[term_queries.RoleTerm]) -> list[SelectChoice]:
    """Return select choices for role terms, distinguishing equal names by login."""
    names = disambiguate_names(
        [f"{_(rules.ROLES[term.role])} · {term.name}" for term in terms],
        [term.login or "—" for term in terms],
    )
    return [
        SelectChoice(term.id, f"{name} · {day(term.from_on)}")
        for term, name in zip(terms, names, strict=True)
    ]


def _redirect_to_roles(place: Place) -> ResponseReturnValue:
    return redirect(url_for("people.place_roles", place=place.code), 303)


def _get_permitted_place(code: str) -> Place:
    place = place_queries.place(code)
    require(may(get_actor(), "people.give_role", place.id, place.path), NOT_ALLOWED)
    return place
