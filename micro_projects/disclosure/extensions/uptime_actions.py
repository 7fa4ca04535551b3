"""Record uptime heartbeats and outages. Finished outages are published to the log."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.queries import holders
from micro_projects.disclosure.extensions import uptime_queries
from micro_projects.disclosure.extensions.rules import NOTICED_AFTER
from micro_projects.disclosure.extensions.uptime_models import Heartbeat, Outage
from micro_projects.disclosure.log.writer import disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

OUTAGE = N_("系统从%(since)s到%(until)s无法访问，共%(minutes)d分钟；受影响的公示按规则顺延。")
LASTS = N_(
    "系统定时检查发现，首页自%(since)s起无法访问，至今未恢复。恢复前，受影响的公示、投票和申诉均不会截止。"
    "请联系运维人员排查。"
)


def beat(by: Actor, served: bool, now: datetime) -> None:
    """Record a heartbeat, and whether a page was `served`.

    Start or end an outage as needed. The probe is local, so external network faults go unseen.
    """
    permit(by, "uptime.beat", 0, "")
    clock = uptime_queries.heartbeat("clock")
    scheduler_was_down = _is_stale(clock, now)
    last_beat_at = clock.seen_at if clock else now
    _record_heartbeat("clock", now)
    pages = uptime_queries.heartbeat("pages")
    outage = uptime_queries.current_outage()
    if outage is None and pages is not None and _is_stale(pages, now):
        outage = Outage(
            starts_at=pages.seen_at,
            ends_at=None,
            seconds=None,
            cause="all" if scheduler_was_down else "pages",
            found_at=now,
        )
        db.session.add(outage)
        db.session.flush()
    if served:
        _record_heartbeat("pages", now)
        if outage is not None:
            _end_outage(outage, now)
    # alert once, and not during startup
    elif outage is not None and last_beat_at < outage.found_at + NOTICED_AFTER <= now:
        admins = {holder.person_id for holder in holders(uptime_queries.district().path, now, ("admin",))}
        send_notification(
            admins,
            build_message(LASTS, since={"moment": outage.starts_at.isoformat()}),
            "/uptime",
            now,
            at_once=True,
        )


def may_be_down(now: datetime) -> bool:
    """Return whether the site may be down: the uptime probe has succeeded before, but not in the last five minutes."""
    return _is_stale(uptime_queries.heartbeat("pages"), now)


def record_probe(by: Actor, served: bool, now: datetime) -> None:
    """Record a probe made without the scheduler; if `served`, the gap since the last is no outage."""
    permit(by, "uptime.beat", 0, "")
    if served and uptime_queries.current_outage() is None:
        _record_heartbeat("pages", now)
    else:
        beat(by, served, now)


def _is_stale(heartbeat: Heartbeat | None, now: datetime) -> bool:
    """Return whether an uptime heartbeat exists and is at least five minutes old, which counts as an outage."""
    return heartbeat is not None and now - heartbeat.seen_at >= NOTICED_AFTER


def _record_heartbeat(part: str, now: datetime) -> None:
    """Record an uptime heartbeat at `now` for `part`: `clock` (the scheduler) or `pages` (the web server)."""
    row = uptime_queries.heartbeat(part)
    if row is None:
        db.session.add(Heartbeat(part=part, since=now, seen_at=now))
    elif row.seen_at < now:
        row.seen_at = now
    db.session.flush()


def _end_outage(outage: Outage, now: datetime) -> None:
    outage.ends_at = now
    outage.seconds = int((now - outage.starts_at).total_seconds())
    db.session.flush()
    root = uptime_queries.district()
    disclose(
        "uptime.outage",
        build_message(
            OUTAGE,
            since={"moment": outage.starts_at.isoformat()},
            until={"moment": now.isoformat()},
            minutes=outage.seconds // 60,
        ),
        place_id=root.id,
        path=root.path,
        at=now,
        facts={
            "cause": outage.cause,
            "ends_at": now.isoformat(),
            "minutes": outage.seconds // 60,
            "starts_at": outage.starts_at.isoformat(),
        },
    )
