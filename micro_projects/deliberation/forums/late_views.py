"""Pages for recording a forum after it was held."""

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.forums import late_actions, queries, refusals
from micro_projects.deliberation.forums.blueprint import bp
from micro_projects.deliberation.forums.forms import HeldForumForm, UnannouncedForumForm
from micro_projects.deliberation.forums.models import Forum
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish


@bp.route("/c/<place>/forums/held", methods=["GET", "POST"])
@allow("forum.call")
def record_unannounced(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    permit(get_actor(), "forum.call", community.id, community.path)
    form = UnannouncedForumForm()
    return handle_form(
        form,
        lambda at: late_actions.record_unannounced(
            get_actor(),
            community,
            _read_proceedings(form),
            at,
            form=form.form.data,
            topic=form.topic.data,
            host=form.host.data,
            responsible=form.responsible.data,
        ),
        lambda refused: _render_form(community, None, form, refused),
        lambda forum: url_for("forums.forum", code=forum.code),
        within=publish,
    )


@bp.route("/forums/<code>/record", methods=["GET", "POST"])
@allow("forum.hold")
def record_announced(code: str) -> ResponseReturnValue:
    details = queries.page(code)
    forum = details.forum
    permit(get_actor(), "forum.hold", forum.place_id, forum.path)
    require(late_actions.may_be_recorded(forum, now()), refusals.NOT_RECORDABLE)
    form = HeldForumForm(data={"starts_at": forum.starts_at.astimezone(ZONE), "venue": forum.venue})
    return handle_form(
        form,
        lambda at: late_actions.record_announced(
            get_actor(), queries.forum(code), _read_proceedings(form), at
        ),
        lambda refused: _render_form(details.place, forum, form, refused),
        url_for("forums.forum", code=code),
        within=publish,
    )


def _read_proceedings(form: HeldForumForm) -> late_actions.Proceedings:
    starts_at = form.starts_at.data.replace(tzinfo=ZONE)
    return late_actions.Proceedings(starts_at, form.venue.data, form.attendance.data, form.read_points())


def _render_form(place: Place, forum: Forum | None, form: HeldForumForm, refused: Refused | None) -> str:
    return render_template(
        "deliberation/forums/record.html",
        place=place,
        forum=forum,
        form=form,
        extra=format_refusal_lines(refused),
    )
