"""Commands to record a forum after it was held, whether or not it was announced here."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.deliberation.forums import actions, feedback_actions, queries, refusals, rules
from micro_projects.deliberation.forums.models import Forum
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import NOT_YET, check_real_day
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

TIME_TO_RECORD = timedelta(days=60)
_RECORDED = N_("补录：协商会%(forum)s已于%(at)s在%(venue)s举行。")


@dataclass(frozen=True, slots=True)
class Proceedings:
    """When and where a forum was held, how many came and what residents said."""

    starts_at: datetime
    venue: str
    attendance: int
    points: Sequence[str]


def record_unannounced(
    by: Actor,
    place: Place,
    proceedings: Proceedings,
    now: datetime,
    *,
    form: str,
    topic: str,
    host: str,
    responsible: str,
) -> Forum:
    """Create and conclude a forum. It cannot be a hearing, on which a high risk's confirmation would rest."""
    permit(by, "forum.call", place.id, place.path)
    require(form in rules.UNANNOUNCED_FORMS and responsible in rules.RESPONSIBLE, refusals.UNKNOWN)
    _check_proceedings(proceedings, now, date.min)
    plan = actions.Plan(
        form=form,
        topic=topic,
        starts_at=proceedings.starts_at,
        venue=proceedings.venue,
        method="",
        chosen="open",
        places=min(proceedings.attendance, rules.MOST_PLACES),
        responsible=responsible,
        parts=[("moderator", host)],
    )
    forum = actions.create_forum(by, place, plan, None, now)
    _publish(by, forum, proceedings, now)
    return forum


def record_announced(by: Actor, forum: Forum, proceedings: Proceedings, now: datetime) -> None:
    """Conclude a forum that nobody opened here, even if it has lapsed for that reason."""
    permit(by, "forum.hold", forum.place_id, forum.path)
    require(may_be_recorded(forum, now), refusals.NOT_RECORDABLE)
    _check_proceedings(proceedings, now, forum.starts_at.astimezone(ZONE).date())
    forum.starts_at, forum.venue = proceedings.starts_at, proceedings.venue
    _publish(by, forum, proceedings, now)


def may_be_recorded(forum: Forum, now: datetime) -> bool:
    """Return whether its time has come, and it was neither opened nor called off."""
    has_lapsed = forum.state == "cancelled" and forum.cancelled_reason == actions.NOT_HELD
    is_drawn = forum.chosen != "lot" or forum.drawn_at is not None
    return (has_lapsed or forum.state in ("called", "drawing")) and is_drawn and forum.starts_at <= now


def _check_proceedings(proceedings: Proceedings, now: datetime, announced_for: date) -> None:
    today = now.astimezone(ZONE).date()
    require(proceedings.starts_at <= now, NOT_YET)
    earliest = max(announced_for, today - TIME_TO_RECORD)
    check_real_day(proceedings.starts_at.astimezone(ZONE).date(), today, earliest)


def _publish(by: Actor, forum: Forum, proceedings: Proceedings, now: datetime) -> None:
    """Feedback is due from now, since nobody could answer the points earlier."""
    act = "resume" if forum.state == "cancelled" else "open"
    forum.cancelled_reason, forum.stated_attendance = "", proceedings.attendance
    audit_trail.apply_transition(forum, rules.FORUM, act, by=by, at=now)
    db.session.flush()
    starts = {"moment": forum.starts_at.isoformat()}
    message = build_message(_RECORDED, forum=forum.code, at=starts, venue=forum.venue)
    hosts = [(host.part, host.name_told) for host in queries.parts(forum.id)]
    guests = [
        (guest.row.name_told, guest.row.why_told) for guest in queries.numbered(forum.id) if guest.row.name
    ]
    about = queries.page(forum.code).about_code
    actions.disclose_call(forum, message, now, about=about, hosts=hosts, guests=guests)
    for text in proceedings.points:
        feedback_actions.record_point(by, forum, text, "resident", "", now)
    actions.hold(by, forum, now)
