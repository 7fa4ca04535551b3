"""Pages for registering a session that was announced on paper and has been held."""

from datetime import datetime

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.convening.actions import due_motions
from micro_projects.deliberation.council.convening.obstacles import list_left_off
from micro_projects.deliberation.council.convening.queries import find_last_venue
from micro_projects.deliberation.council.paper_notices import rules
from micro_projects.deliberation.council.paper_notices.forms import HeldMeetingForm, PaperNoticeForm
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.stored_messages import sentence_shown
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import context
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
from micro_projects.web.preview import publish
lazy from micro_projects.deliberation.council.paper_notices import actions


@bp.route("/c/<place>/sessions/held", methods=["GET", "POST"])
@allow("session.enter_record")
def register_meeting(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    permit(get_actor(), "session.enter_record", community.id, community.path)
    if request.method == "POST":
        form = HeldMeetingForm()
    else:  # the form that calls a meeting passes on what was typed there
        form = HeldMeetingForm(request.args)
        form.venue.data = form.venue.data or find_last_venue(community.id)

    def register(now: datetime) -> CouncilSession:
        assert form.scan.prepared is not None
        return actions.register_meeting(
            get_actor(),
            community,
            form.read_notice(),
            form.scan.prepared,
            now,
            keys=form.motions.data or (),
            topics=form.read_topics(),
            committee=form.committee.data,
        )

    return handle_form(
        form,
        register,
        lambda refused: _render_form(community, None, form, refused),
        lambda session: url_for("council.enter_record", code=session.code),
        within=publish,
    )


@bp.route("/sessions/<code>/paper-notice", methods=["GET", "POST"])
@allow("session.enter_record")
def replace_paper_notice(code: str) -> ResponseReturnValue:
    session, community = queries.session_and_place(code)
    permit(get_actor(), "session.enter_record", community.id, community.path)
    require(session.awaits_paper_record, rules.NOT_REPLACEABLE)
    form = PaperNoticeForm(data=record_values(_read_notice(session)))

    @guard_edit(form, lambda: _read_notice(queries.session(code)))
    def replace_notice(now: datetime) -> None:
        actions.replace_notice(
            get_actor(),
            session,
            form.read_notice(),
            form.scan.prepared,
            now,
            keys=form.motions.data or (),
            topics=form.read_topics(),
        )

    return handle_form(
        form,
        replace_notice,
        lambda refused: _render_form(community, session, form, refused),
        url_for("council.enter_record", code=code),
        within=publish,
    )


def _read_notice(session: CouncilSession) -> Values:
    starts_at = session.starts_at.astimezone(ZONE).replace(tzinfo=None)
    return {"starts_at": starts_at, "venue": session.venue, "announced_on": session.announced_on}


def _render_form(
    community: Place, session: CouncilSession | None, form: PaperNoticeForm, refused: Refused | None
) -> str:
    now = context.now()
    due = due_motions(community.id, now)
    form.motions.choices = [SelectChoice(motion.key, sentence_shown(motion.due.title)) for motion in due]
    errors = format_refusal_lines(refused)
    if refused and (code := refused.facts.get("subject_code")):
        title = next((sentence_shown(motion.due.title) for motion in due if motion.due.code == code), code)
        errors = [f"{title}{_('：')}{line}" for line in errors]
    return render_template(
        "deliberation/council/paper/notice.html",
        place=community,
        session=session,
        form=form,
        extra=errors,
        notice_days=session.notice_days if session else cycle_queries.ruleset_of(community.id).convene_days,
        unrecorded=[] if session else queries.list_unopened(community.id),
        left_off=list_left_off(community, due, now),
        has_committee=committee_queries.in_force(community.id, now.astimezone(ZONE).date()) is not None,
    )
