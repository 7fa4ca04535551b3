"""Administrators' views for managing roles and accounts."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import actions, queries, rules, term_queries
from micro_projects.community.people.activation import queries as codes
from micro_projects.community.people.alike import may_be_one_name
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import AddAccount, CloseAccount, EndRole, GiveRole, ResetAccount
from micro_projects.community.people.identity import Newcomer, match_people, person_for
from micro_projects.community.people.invitations import actions as invitations
from micro_projects.community.people.models import Account
from micro_projects.community.people.own_data.actions import close_account_for, require_closable
from micro_projects.community.people.role_conflict_queries import format_warnings, list_conflicts
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.kernel.text import told_apart
from micro_projects.tables import kinds
from micro_projects.tables.columns import CellError, ColumnFormat
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import day
from micro_projects.web.transactions import begin_write

LEAST_DIGITS = 5
"""Minimum digits of an ID number, so that a mistyped login does not create a new person."""


@bp.get("/people")
@allow("people.give_role")
def administration() -> Any:
    """List the areas that the user administers; grids are linked from their community's page."""
    paths = [h.path for h in get_actor().holdings if h.role == "admin"]
    return render_template("community/people/administration.html", places=places.below(paths, grids=False))


@bp.get("/people/<place>")
@allow("people.give_role")
def place_roles(place: str) -> Any:
    """Show an area's role holders, with the forms for granting and ending roles."""
    return _page(_mine(place))


def _page(place: Place, **forms: Any) -> str:
    """Render an area's roles page; `forms` passes a submitted form and its errors."""
    blank = {"giving": GiveRole, "ending": EndRole, "closing": CloseAccount}
    made = {name: forms.get(name) or form(None, prefix=name) for name, form in blank.items()}
    terms = term_queries.terms_in(place.id, now())
    made["giving"].role.choices = [
        SelectChoice("", _("请选择")),
        *(SelectChoice(role, _(name)) for role, name in rules.ROLES.items() if role not in rules.BY_SEATS),
    ]
    made["ending"].holding.choices = _choices([one for one in terms if one.role not in rules.BY_SEATS])
    return render_template(
        "community/people/place_roles.html",
        place=place,
        grids=places.grids(place.id),
        terms=terms,
        roles=rules.ROLES,
        extra=forms.get("extra", {}),
        sends=codes.open_channels(),
        without=len(codes.own_officials(get_actor(), place.path, now())),
        helped=_helped(place, terms),
        conflicts=format_warnings(list_conflicts([place.path]), now()),
        **made,
    )


def _helped(place: Place, terms: list[term_queries.RoleTerm]) -> set[str]:
    """Return the person tokens of those role holders whose account access the current user may restore."""
    people = codes.of_tokens([one.token for one in terms])
    return {people[one] for one in codes.helped_by(get_actor(), place.path, list(people), now())}


@bp.post("/people/<place>/give")
@allow("people.give_role")
def give_role(place: str) -> Any:
    """Process the form for granting a role."""
    found_place, form = _mine(place), GiveRole(prefix="giving")
    return handle_form(
        form,
        lambda at: actions.give_role(
            get_actor(),
            found_place,
            _who(form, found_place, at),
            form.role.data,
            form.from_on.data,
            form.until_on.data,
            at,
        ),
        lambda refused: _page(found_place, giving=form, extra={"giving": format_refusal_lines(refused)}),
        lambda _: _back(found_place),
    )


def _who(form: GiveRole, place: Place, at: datetime) -> int:
    """Return the id of the person with the form's login or ID number, creating them if they are new and a name is
    given.
    """
    account = queries.account(form.login.data)
    if account is not None:
        return _named(account.person_id, form.name.data or "")
    if form.name.data and not place.needs_id_number and not RESIDENT_ID.fullmatch(form.login.data):
        newcomer = Newcomer(form.name.data, phone=kinds.compact(form.phone.data or ""))
        return invitations.reserve_account(get_actor(), place, newcomer, form.login.data, at)
    try:
        number = kinds.IDENTITY.read(form.login.data, ColumnFormat(str(form.login.label.text), typed=True))
        phone = kinds.PHONE.read(form.phone.data or "", ColumnFormat(str(form.phone.label.text), typed=True))
    except CellError as wrong:
        raise Refused(rules.NO_ACCOUNT) from wrong
    said = Newcomer(form.name.data or "", number, phone)
    if said.name and sum(char.isdigit() for char in number) >= LEAST_DIGITS:
        return _named(person_for(get_actor(), said, at), said.name)
    return _named(require_found(match_people([said])[0], rules.WHO_IS_IT), said.name)


def _named(person_id: int, name: str) -> int:
    """Return `person_id`, or raise `Refused` if `name` clearly differs from theirs, as after a mistyped digit."""
    require(may_be_one_name(name, queries.secret(person_id, "name") or ""), rules.OTHER_NAME)
    return person_id


@bp.post("/people/<place>/end")
@allow("people.end_role")
def end_role(place: str) -> Any:
    """Process the form for ending a role."""
    found_place, form = _mine(place), EndRole(prefix="ending")
    form.holding.choices = _choices(term_queries.terms_in(found_place.id, now()))
    return handle_form(
        form,
        lambda at: actions.end_role(
            get_actor(), found_place, queries.holding(form.holding.data), form.on.data, at
        ),
        lambda refused: _page(found_place, ending=form, extra={"ending": format_refusal_lines(refused)}),
        lambda _: _back(found_place),
    )


@bp.post("/people/<place>/close")
@allow("people.close_account_for")
def close_account(place: str) -> Any:
    """Close the account of someone who died or left, after a page that confirms whose it is."""
    found_place, form = _mine(place), CloseAccount(prefix="closing")

    def page(refused: Refused | None) -> str:
        """Render the roles page with the close-account form and its errors."""
        return _page(found_place, closing=form, extra={"closing": format_refusal_lines(refused)})

    if token := request.form.get("person"):
        return handle_form(
            None,
            lambda at: close_account_for(get_actor(), found_place, queries.by_token(token).id, at),
            page,
            url_for("people.place_roles", place=found_place.code, closed=1),
        )
    if not form.validate():
        return page(None), 422
    try:
        return _whose(found_place, _known(form.login.data))
    except Refused as refused:
        return page(refused), refused.refusal.status


def _whose(place: Place, person_id: int) -> str:
    """Render the page that confirms whose account will be closed."""
    require_closable(get_actor(), place, person_id, now())
    return render_template(
        "community/people/close_account.html",
        place=place,
        person=queries.persons([person_id])[0],
        theirs=db.session.get(Account, person_id),
        were=codes.ever_at(person_id),
    )


def _known(typed: str) -> int:
    """Return the id of the person with this login or ID number. Raises `Refused` (422) if there is none."""
    if (account := queries.account(typed)) is not None:
        return account.person_id
    try:
        number = kinds.IDENTITY.read(typed, ColumnFormat("", typed=True))
    except CellError as wrong:
        raise Refused(rules.NO_ACCOUNT) from wrong
    return require_found(queries.person_with("national_id", number), rules.NO_ACCOUNT)


@bp.post("/people/<place>/accounts")
@allow("people.add_account")
def add_account(place: str) -> Any:
    """Create an account with an initial password.

    For scripted clients; the interface issues activation slips instead.
    """
    found_place, form = _mine(place), AddAccount(prefix="adding")
    require(form.validate(), rules.FORM_INCOMPLETE)
    new_hash = actions.hash_if_strong(form.password.data)
    with begin_write() as at:
        actions.open_account(
            get_actor(), found_place, form.name.data, form.login.data, new_hash, at, in_full=form.in_full.data
        )
    return _back(found_place)


@bp.post("/people/<place>/password")
@allow("people.reset_password")
def reset_password(place: str) -> Any:
    """Set an account's password by login. For scripted clients; the interface issues activation slips instead."""
    found_place, form = _mine(place), ResetAccount(prefix="resetting")
    require(form.validate(), rules.FORM_INCOMPLETE)
    new_hash = actions.hash_if_strong(form.password.data)
    with begin_write() as at:
        account = require_found(queries.account(form.login.data), rules.NO_SUCH_LOGIN)
        actions.reset_password(get_actor(), found_place, account, new_hash, at)
    return _back(found_place)


def _choices(terms: list[term_queries.RoleTerm]) -> list[SelectChoice]:
    """Return select choices for role terms, distinguishing equal names by login."""
    names = told_apart(
        [f"{_(rules.ROLES[h.role])} · {h.name}" for h in terms], [h.login or "—" for h in terms]
    )
    return [SelectChoice(h.id, f"{name} · {day(h.from_on)}") for h, name in zip(terms, names, strict=True)]


def _back(place: Place) -> Any:
    """Redirect to the area's roles page."""
    return redirect(url_for("people.place_roles", place=place.code), 303)


def _mine(code: str) -> Place:
    """Return the area with this code. Raises `Refused` (403) unless the user may grant roles there."""
    place = places.place(code)
    require(may(get_actor(), "people.give_role", place.id, place.path), NOT_ALLOWED)
    return place
