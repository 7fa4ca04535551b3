"""Lead a visitor who wants to propose to the joining form, and let a recovered resident review their account."""

from __future__ import annotations

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user
from werkzeug.wrappers import Response

from micro_projects.assisted_service.blueprint import bp
from micro_projects.community.people.requests.join_queries import joins_by_link
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.audit_labels import AUDIT_LABELS
from micro_projects.kernel.refusal import Refused, require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.voting.rounds.pages import title_of
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.security import referring_path, same_site
lazy from micro_projects.assisted_service import disowning

_NOT_CONFIDENTIAL = ("proposal.", "deliberation.", "ballot.")


@bp.app_template_global("has_actions_to_review")
def _has_actions_to_review() -> bool:
    return bool(disowning.list_own_actions(get_actor().id))


@bp.before_app_request
def _offer_proposing_by_link() -> Response | None:
    """Send a visitor who taps Propose to the joining form, which takes the proposal too."""
    if request.endpoint != "proposals.new" or get_actor_or_none():
        return None
    community = place_queries.community((request.view_args or {})["place"])
    # Where residents register by ID number, a saved address most likely belongs to somebody with a password.
    if not joins_by_link(community) or (community.needs_id_number and not referring_path()):
        return None
    own_page = request.full_path.rstrip("?")
    return redirect(url_for("people.join", do="propose", about=community.code, next=own_page))


@bp.route("/account/review", methods=["GET", "POST"])
@allow("counter.disown")
def review_own_actions() -> ResponseReturnValue:
    """List what was done with the user's account before they recovered it, and let them disown each."""
    next_page = same_site(request.args.get("next"), "") or None
    entry_id = parse_integer(request.form.get("entry", "")) or 0

    own_actions = disowning.list_own_actions(get_actor().id)
    if limit := current_user.limit:  # the others on a shared phone must not learn of an objection or a report
        own_actions = [row for row in own_actions if row.entry.act.startswith(_NOT_CONFIDENTIAL)]
        require(not entry_id or any(row.entry.id == entry_id for row in own_actions), limit.refusal)

    def render_page(refused: Refused | None) -> str:
        return render_template(
            "assisted_service/own_actions.html",
            own_actions=own_actions,
            titles=proposal_queries.titles([row.subject.code for row in own_actions]),
            labels=AUDIT_LABELS,
            rounds=[
                (round_, title_of(round_))
                for round_ in disowning.list_own_rounds(get_actor().id, own_actions)
            ],
            at=now(),
            next_page=next_page,
            extra=format_refusal_lines(refused),
        )

    return handle_form(
        None,
        lambda at: disowning.disown_action(get_actor(), entry_id, at),
        render_page,
        lambda is_undone: url_for(
            "counter.review_own_actions",
            next=next_page,
            done="undone" if is_undone else "ballot" if "ballot" in request.form else "recorded",
        ),
    )
