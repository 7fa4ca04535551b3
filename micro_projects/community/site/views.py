"""The privacy notice, the terms, the operator's pages and its logo."""

from __future__ import annotations

from flask import Response, abort, render_template, request, session, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.sign_in.two_step_views import POLICY, POLICY_DUE
from micro_projects.community.site import actions, queries, rules
from micro_projects.community.site.blueprint import bp
from micro_projects.community.site.models import PolicyVersion
from micro_projects.community.site.policy import Policy, build_policy, build_shown_policy, get_page_text
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web import site_identity
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.locale import language


@bp.app_template_global()
def get_policy_version() -> str:
    return build_policy().version


@bp.get("/<any(about, rules):name>")
@allow("site.read")
def show_page(name: str) -> str:
    lines = rules.parse_page(get_page_text(name, language()))
    return render_template("community/site/page.html", name=name, title=rules.PAGES[name], lines=lines)


@bp.get("/<any(privacy, terms):name>")
@allow("site.read")
def show_policy(name: str) -> str:
    """Show the privacy notice or the terms; with ``?version=``, as somebody once accepted them."""
    version = request.args.get("version")
    if not version or version == get_policy_version():
        return _render_policy(name, None)
    lines = rules.parse_page(getattr(db.get_or_404(PolicyVersion, version), name))
    return render_template(
        "community/site/former_policy.html", name=name, title=rules.PAGES[name], lines=lines, version=version
    )


@bp.post("/privacy/accept")
@allow("people.accept_policy")
def accept_policy() -> ResponseReturnValue:
    def stop_asking(_result: None) -> str:
        """Remove the reminder and return the next page's URL."""
        session.pop(POLICY_DUE, None)
        return url_for("site.show_policy", name="privacy", _anchor="acceptance")

    return handle_form(
        None,
        lambda at: actions.accept_policy(get_actor(), request.form.get(POLICY, ""), at),
        lambda refused: _render_policy("privacy", refused),
        stop_asking,
    )


def _render_policy(name: str, refused: Refused | None) -> str:
    """Render the text in force, with what the user accepted and what has changed since."""
    actor = get_actor_or_none()
    policy = build_policy()
    acceptances = queries.list_acceptances(actor.id) if actor else ()
    is_accepted = any(acceptance.version == policy.version for acceptance in acceptances)
    if is_accepted:
        session.pop(POLICY_DUE, None)  # accepted on another device
    added, removed = (
        _list_changes(acceptances[0].version, policy) if acceptances and not is_accepted else ([], [])
    )
    return render_template(
        "community/site/policy.html",
        name=name,
        title=rules.PAGES[name],
        lines=rules.parse_page(getattr(build_shown_policy(language()), name)),
        version=policy.version,
        acceptances=acceptances,
        is_accepted=is_accepted,
        added=added,
        removed=removed,
        extra=format_refusal_lines(refused),
    )


def _list_changes(version: str, policy: Policy) -> tuple[list[str], list[str]]:
    """Return the lines of either text that were added and removed since `version`."""
    former = db.session.get_one(PolicyVersion, version)
    before, after = (
        dict.fromkeys(line.text for line in rules.parse_page("\n".join(texts)))
        for texts in ((former.privacy, former.terms), policy)
    )
    return [line for line in after if line not in before], [line for line in before if line not in after]


@bp.get("/logo.jpg")
@allow("site.read")
def send_logo() -> Response:
    """Serve the operator's logo. Browsers keep it if the URL has its fingerprint."""
    identity = site_identity.get()
    response = Response(identity.logo or abort(404), mimetype="image/jpeg")
    if request.args.get("v") == identity.logo_hash:
        response.headers["Cache-Control"] = "private, max-age=31536000, immutable"
    return response
