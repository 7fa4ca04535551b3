"""The pages on which a resident authorizes an app and withdraws that consent."""

from __future__ import annotations

from urllib.parse import urlencode, urlsplit

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user

from micro_projects.api.blueprint import bp
from micro_projects.api.errors import BAD_AUTHORIZATION
from micro_projects.api.tokens import actions, queries, rules
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.security import build_policy
from micro_projects.web.transactions import begin_write


@bp.route("/oauth/authorize", methods=["GET", "POST"])
@allow("api.authorize")
def authorize() -> ResponseReturnValue:
    """Ask for consent, then send the resident back to the app with a code or a refusal."""
    query = request.args
    apps = queries.get_apps()
    invalid = rules.list_invalid_parameters(query, apps)
    if invalid:
        names = ", ".join(invalid)
        error = rules.name_authorization_error(query, invalid)
        require(error, BAD_AUTHORIZATION, fields=names)
        return _return_to_app(error=error, error_description=f"Missing or invalid: {names}.")
    app = query["client_id"]
    target = urlsplit(apps[app])
    scopes = {scope: label for scope, label in rules.SCOPES.items() if scope in query["scope"].split()}
    if request.method != "POST":
        page = render_template("api/authorize.html", app=app, scopes=scopes, days=rules.TOKEN_LIFETIME.days)
        # Browsers apply form-action to the redirect that follows the form too.
        origin = (
            f"{target.scheme}://{target.netloc}" if target.scheme.startswith("http") else f"{target.scheme}:"
        )
        return page, {"Content-Security-Policy": build_policy(form_target=origin)}
    granted = [scope for scope in scopes if scope in request.form.getlist("scope")]
    if not granted or request.form.get("decision") != "allow":
        return _return_to_app(error="access_denied")
    by = get_actor()
    epoch = current_user.epoch
    with begin_write() as at:
        code = actions.authorize_app(by, epoch, app, granted, query["code_challenge"], at)
    return _return_to_app(code=code)


def _return_to_app(**reply: str | None) -> ResponseReturnValue:
    """Redirect to the app's registered URI with its state and `reply`."""
    uri = queries.get_apps()[request.args["client_id"]]
    state = {"state": request.args["state"]} if "state" in request.args else {}
    return redirect(f"{uri}{'&' if urlsplit(uri).query else '?'}{urlencode({**state, **reply})}", 303)


@bp.app_template_global()
def has_api_apps() -> bool:
    """Return whether there is any app to authorize."""
    return bool(queries.get_apps())


@bp.get("/account/apps")
@allow("api.revoke")
def show_apps() -> str:
    """List the apps that the user has authorized."""
    return render_template(
        "api/apps.html", tokens=queries.list_tokens(get_actor().id, now()), scopes=rules.SCOPES
    )


@bp.post("/account/apps/revoke")
@allow("api.revoke")
def revoke_app() -> ResponseReturnValue:
    """Revoke an app's tokens on all of the user's devices."""
    with begin_write() as at:
        actions.revoke_tokens(get_actor(), at, app=request.form.get("app", ""))
    return redirect(url_for("api.show_apps"), 303)
