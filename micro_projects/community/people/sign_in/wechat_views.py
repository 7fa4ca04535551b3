"""Sign in with WeChat, and link or unlink it."""

from __future__ import annotations

import secrets
from datetime import timedelta
from hmac import compare_digest

import segno
from flask import current_app, redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user

from micro_projects.community.people import queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.sign_in import two_step_views, wechat_actions, wechat_client
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

NOT_OFFERED = Refusal("no_wechat_sign_in", N_("本站未开通微信登录。"), N_("请用账号和密码登录。"), 404)
STALE = Refusal(
    "wechat_stale", N_("本次微信授权已失效。"), N_("请重试；如仍未成功，请用账号和密码登录。"), 403
)
LINK_WITHIN = timedelta(minutes=15)
"""Linking needs a recent sign-in, so that a borrowed session cannot be made permanent."""
_PENDING = "wechat"


@bp.get("/sign-in/wechat")
@allow("people.sign_in")
def sign_in_by_wechat() -> ResponseReturnValue:
    _require_configured()
    return redirect(_start_authorisation(linking=False))


@bp.get("/sign-in/wechat/back")
@allow("people.sign_in")
def finish_wechat_authorisation() -> ResponseReturnValue:
    """Sign in or link. An unknown WeChat user first signs in another way, and is then offered the link."""
    _require_configured()
    state, next_page, linking = session.pop(_PENDING, ("", "", False))
    require(state and compare_digest(state.encode(), request.args.get("state", "").encode()), STALE)
    require(request.args.get("code") and (not linking or _is_recently_signed_in()), STALE)
    openid = wechat_client.fetch_openid(request.args["code"])
    if linking:
        with begin_write() as at:
            wechat_actions.link_wechat(get_actor(), openid, at)
        return redirect(next_page or url_for("people.show_wechat_link"), 303)
    account = wechat_actions.find_account(openid)
    if account is None:
        offer = url_for("people.show_wechat_link", next=next_page or None)
        return redirect(url_for("people.sign_in", next=offer), 303)
    return two_step_views.continue_sign_in(account, next_page)


@bp.get("/account/wechat")
@allow("people.link_wechat")
def show_wechat_link() -> str:
    _require_configured()
    linked = bool(queries.secret(get_actor().id, "wechat"))
    settings = current_app.extensions["settings"]
    follow_url = settings.wechat_follow_url
    return render_template(
        "community/people/wechat.html",
        linked=linked,
        account_name=settings.wechat_name,
        # An image, not inline SVG, so that a long press in WeChat recognises it.
        follow_code=segno.make_qr(follow_url).png_data_uri(scale=8) if follow_url else "",
        # A link, not a form: the content security policy stops forms from redirecting to other sites.
        link_url=_start_authorisation(linking=True) if not linked and _is_recently_signed_in() else "",
        next_page=same_site(request.args.get("next"), url_for("front.desk")),
    )


@bp.post("/account/wechat/unlink")
@allow("people.link_wechat")
def unlink_wechat() -> ResponseReturnValue:
    with begin_write() as at:
        wechat_actions.unlink_wechat(get_actor(), at)
    return redirect(url_for("people.show_wechat_link"), 303)


def _start_authorisation(*, linking: bool) -> str:
    """Return WeChat's URL, with a state that only this session can complete."""
    state = secrets.token_hex(16)
    session[_PENDING] = [state, same_site(request.args.get("next"), ""), linking]
    return wechat_client.build_authorize_url(url_for("people.finish_wechat_authorisation"), state)


def _is_recently_signed_in() -> bool:
    age = now().timestamp() - session.get(two_step_views.SIGNED_IN_AT, 0)
    return bool(current_user.is_authenticated and age < LINK_WITHIN.total_seconds())


def _require_configured() -> None:
    require(current_app.extensions["settings"].wechat_app, NOT_OFFERED)
