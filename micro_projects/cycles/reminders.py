"""The scheduled job that notifies residents when proposing starts and shortly before it ends."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from sqlalchemy import Exists, Select, Text, case, cast, exists, false, select

from micro_projects.community.audit_trail.time_placeholders import NOW, Moment, any_of
from micro_projects.community.messaging import actions as messaging_actions
from micro_projects.community.messaging.models import Announcement
from micro_projects.community.messaging.queries import announced
from micro_projects.community.places.models import Place
from micro_projects.cycles import hookspecs, queries
from micro_projects.cycles.labels import name_batch
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

SENTENCES = {
    "proposing-began": N_(
        "%(place)s%(year)d年微实事征集已开始，%(ends)s截止。欢迎您就身边的民生小事提交提案。"
    ),
    "proposing-ends": N_("%(place)s%(year)d年微实事征集将于%(ends)s截止，如有提案，请尽快提交。"),
}
SOON = timedelta(days=3)


def _select_unannounced_phases(now: Moment) -> Select[Phase]:
    """Build the query for running proposing phases whose start or closing reminder has not been announced."""

    def was_announced(occasion: str) -> Exists:
        """Return the SQL condition that residents were told.

        `occasion` is the start or the imminent end of proposing.
        """
        return exists().where(Announcement.key == cast(Phase.cycle_id, Text) + f"-{occasion}")

    ends_soon = (Phase.ends_at <= now + SOON) & ~was_announced("proposing-ends")
    unannounced = ~was_announced("proposing-began") | ends_soon
    return (
        select(Phase)
        .join(Cycle, Cycle.id == Phase.cycle_id)
        .where(Cycle.state == "open", Phase.name == "proposing", Phase.starts_at <= now, Phase.ends_at > now)
        .where(
            case((unannounced, hookspecs.select_rule_pack_released()), else_=false())
        )  # evaluate the costly notice check last
    )


def list_due_announcements(now: datetime) -> Iterator[Due]:
    phases = db.session.scalars(_select_unannounced_phases(now)).all()
    due = {f"{phase.cycle_id}-proposing-began": phase.starts_at for phase in phases}
    due |= {
        f"{phase.cycle_id}-proposing-ends": phase.ends_at - SOON
        for phase in phases
        if phase.ends_at and phase.ends_at - SOON <= now and phase.ends_at - phase.starts_at > 2 * SOON
    }
    announced_keys = announced([*due]) if due else set()
    yield from (Due(key, at) for key, at in due.items() if key not in announced_keys)


def announce_proposing(due: Due, now: datetime) -> None:
    cycle_id, _, occasion = due.key.partition("-")
    cycle = queries.by_id(int(cycle_id))
    until = queries.phases(cycle.id)["proposing"].ends_at
    assert until is not None
    place = db.session.get_one(Place, cycle.place_id)
    sentence = build_message(SENTENCES[occasion], place=place.name, year=cycle.year, ends=until)
    messaging_actions.announce(
        place,
        cycle.ref,
        occasion,
        name_batch(cycle.batch, sentence),
        f"/c/{place.code}/{cycle.slug}/proposals/new",
        until,
        now,
    )
    hookspecs.proposing_announced.emit(cycle, until, now)


JOB = Job(
    "cycle.tell",
    list_due_announcements,
    announce_proposing,
    among=lambda: any_of(_select_unannounced_phases(NOW)),
)
