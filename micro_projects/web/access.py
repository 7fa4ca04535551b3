"""Authorization. Each package lists its permissions in ``access.ACTS``; an unlisted name is never allowed."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import wraps
from typing import Any

from flask import current_app, g, redirect, request, url_for
from flask_login import current_user

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.security import came_from, if_a_page

NOT_ALLOWED = Refusal(
    "not_allowed",
    N_("您的角色无权进行此操作。"),
    N_("如有疑问，请联系社区管理员核对您的角色、所在辖区和任期。"),
    403,
)
NOT_ON_ROLL = Refusal(
    "not_on_roll",
    N_("仅本社区名册上的居民可以办理。"),
    N_("请到社区服务窗口核对名册；工作人员也可以现场代办。"),
    403,
)


@dataclass(frozen=True, slots=True)
class Allowed:
    """Who holds a permission: anyone, signed-in users, residents on the roll, holders of `roles`, or the scheduler."""

    who: str
    roles: frozenset[str] = frozenset()


ANYONE = Allowed("anyone")
SIGNED_IN = Allowed("signed_in")
ON_ROLL = Allowed("on_roll")
THE_CLOCK = Allowed("clock")


@dataclass(frozen=True, slots=True)
class Limit:
    """The only permissions, and further views, that a sign-in may use. Other public pages treat it as a visitor."""

    refusal: Refusal
    acts: frozenset[str]
    endpoints: frozenset[str]
    ends_with_sign_in: bool = False
    """Whether a link to any other page leads through the sign-in page, as a visitor's does."""

    def admits(self, endpoint: str | None) -> bool:
        return endpoint in self.endpoints or find_view_act(endpoint) in self.acts

    def hides_user(self) -> bool:
        """Return whether the requested view is open to anyone, but must not learn who is signed in."""
        return TABLE.get(find_view_act(request.endpoint)) == ANYONE and not self.admits(request.endpoint)


def role(*roles: str) -> Allowed:
    """Return a rule that allows holders of any of `roles` in the subject's area or an area above it."""
    return Allowed("role", frozenset(roles))


def on_roll_or(*roles: str) -> Allowed:
    """Return a rule that allows residents on the roll, or holders of any of `roles` (staff assisting a resident)."""
    return Allowed("on_roll_or_role", frozenset(roles))


TABLE: dict[str, Allowed] = {}
"""All permissions by name; filled by `create_app`."""


def register_permissions(acts: Mapping[str, Allowed]) -> None:
    """Register a package's permissions. Raises `ValueError` if a name already has a different rule."""
    for name, allowed in acts.items():
        if TABLE.setdefault(name, allowed) != allowed:
            raise ValueError(f"act {name} is listed twice")


def permit(by: Actor, act: str, place_id: int, path: str) -> None:
    """Raise `Refused` (403) unless `by` may do `act` in the area. Every action calls this first."""
    allowed = TABLE[act]
    if allowed.who == "anyone":
        return
    if allowed.who == "clock":
        require(by.person_id is None, NOT_ALLOWED)
        return
    require(by.person_id is not None, NOT_ALLOWED)
    if allowed.who == "signed_in":
        return
    is_on_roll = by.roll_entry(place_id) is not None
    if allowed.who == "on_roll":
        require(is_on_roll, NOT_ON_ROLL)
    elif allowed.who == "role":
        require(by.holds(allowed.roles, path), NOT_ALLOWED, roles=allowed.roles)
    else:
        require(is_on_roll or by.holds(allowed.roles, path), NOT_ON_ROLL)


def may(by: Actor | None, act: str, place_id: int, path: str) -> bool:
    """Return whether `permit` would allow `by`.

    Use this to show or hide controls, never to enforce; `by` is None if anonymous.
    """
    from micro_projects.kernel.refusal import Refused

    if by is None:
        return TABLE[act].who == "anyone"
    try:
        permit(by, act, place_id, path)
    except Refused:
        return False
    return True


def is_offered(act: str, place: Any = None) -> bool:
    """Return whether a page links to an action, in this area if it needs one. A visitor signs in on the way."""
    if not current_user.is_authenticated or TABLE[act] == ANYONE:
        return True
    area = (place.id, place.path) if place else (0, "")
    return is_within_limit(act) and may(current_user.actor, act, *area)


def is_within_limit(act: str) -> bool:
    """Return False if the reader's phone may not do this, whatever their own rights."""
    limit = current_user.limit if current_user.is_authenticated else None
    return limit is None or act in limit.acts


GUARDED: dict[Callable[..., Any], str] = {}
"""The permission name of each view decorated with `allow`; tests iterate over it."""


def allow[View: Callable[..., Any]](
    act: str, *, first: Callable[..., Any] | None = None
) -> Callable[[View], View]:
    """Decorate a view to require the permission `act` in at least one area; the action checks the specific area.

    Anonymous users are redirected to sign in; others without the permission get `Refused` (403). `first` is a fast
    path for ballots that runs before the user is loaded and must authenticate by itself; if it returns None, the
    view runs.
    """

    def decorate(view: View) -> View:
        @wraps(view)
        def guarded(*args: Any, **kwargs: Any) -> object:
            """Try any fast path first; otherwise require sign-in and the permission before calling the view."""
            if first and (response := first(*args, **kwargs)) is not None:
                return response
            allowed = TABLE[act]
            if allowed.who != "anyone":
                if _must_sign_in():
                    g.signed_out = True
                    return redirect(_build_sign_in_url())
                if limit := current_user.limit:
                    require(limit.admits(request.endpoint), limit.refusal)
                actor: Actor = current_user.actor
                require(allowed.who != "role" or actor.roles & allowed.roles, NOT_ALLOWED)
                require(allowed.who != "on_roll" or actor.rolls, NOT_ON_ROLL)
                on_roll_or_staff = actor.rolls or actor.roles & allowed.roles
                require(allowed.who != "on_roll_or_role" or on_roll_or_staff, NOT_ON_ROLL)
                require(allowed.who != "clock", NOT_ALLOWED)
            return view(*args, **kwargs)

        GUARDED[guarded] = act
        return guarded  # type: ignore[return-value]

    return decorate


def get_view_roles() -> frozenset[str]:
    """Return the roles to which the requested view is restricted; empty if it needs none."""
    allowed = TABLE.get(find_view_act(request.endpoint), ANYONE)
    return allowed.roles if allowed.who == "role" else frozenset()


def find_view_act(endpoint: str | None) -> str:
    view = current_app.view_functions.get(endpoint or "")
    return GUARDED.get(view, "") if view else ""


def _must_sign_in() -> bool:
    if not current_user.is_authenticated:
        return True
    limit = current_user.limit
    return bool(
        limit and limit.ends_with_sign_in and request.method == "GET" and not limit.admits(request.endpoint)
    )


def _build_sign_in_url() -> str:
    """Return the sign-in URL that leads back to the current page, flagging a POST as not submitted."""
    if request.method != "POST":
        return url_for("people.sign_in", next=request.full_path.rstrip("?"))
    return url_for("people.sign_in", next=came_from() or if_a_page(request.path) or None, unsent=1)
