"""One line on each running project, and on each that has just been dropped, for a community's weekly news."""

from collections.abc import Sequence
from datetime import date, datetime

from flask_babel import gettext as _
from sqlalchemy import exists, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import sort_facts
from micro_projects.execution.project.card_queries import STAGE
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates import wording
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.execution.project.updates.rules import Situation
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.portal.group_news import WEEK
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.web.formatting import ZONE

_EVENTS = {
    "comparison": N_("%(day)s选定承接单位"),
    "contract": N_("%(day)s签订合同"),
    "ending": N_("%(day)s合同提前终止"),
    "delivery": N_("%(day)s有完工或交付记录"),
    "acceptance": N_("%(day)s验收未通过，待整改后复验"),
}


def list_lines(place_id: int, now: datetime) -> list[str]:
    """Paused projects come first, then the latest news. A finished project appears only with a fresh update."""
    today = now.astimezone(ZONE).date()
    has_news = exists().where(
        Inspection.project_id == Project.id, Inspection.shows != "", Inspection.at > now - WEEK
    )
    query = select(Project, STAGE).join(SubjectRow, SubjectRow.id == Project.id)
    is_dropped = STAGE.in_(("terminated", "unfinished")) & (Project.state_since > now - WEEK)
    rows = db.session.execute(
        query.where(SubjectRow.place_id == place_id, or_(STAGE == "running", is_dropped, has_news))
    ).all()
    if not rows:
        return []
    ids = [project.id for project, _stage in rows]
    histories, facts = load_histories(ids), load_facts(ids, *_EVENTS, with_lines=False)
    held = select(Activity).where(
        Activity.project_id.in_(ids),
        Activity.cancelled_at.is_(None),
        Activity.ends_at.between(now - WEEK, now),
    )
    attended = {
        row.project_id: row for row in db.session.scalars(held.order_by(Activity.ends_at)) if row.attendance
    }
    lines = []
    for project, stage in rows:
        situation = histories[project.id].find_situation(project.state)
        if stage in ("terminated", "unfinished"):
            unfinished = _("已决算，没有完成的记录") if project.in_use_on else _("已停止，未完成")
            news = (today, _("项目已终止") if stage == "terminated" else unfinished)
        else:
            news = _find_news(project, situation, facts[project.id], attended.get(project.id), today)
        if stage == "running" or situation or project.state_since > now - WEEK:
            lines.append((not situation.is_paused, today - news[0], project.title + _("：") + news[1]))
    return [line for *_order, line in sorted(lines)]


def _find_news(
    project: Project,
    situation: Situation,
    facts: Sequence[ProjectFact],
    activity: Activity | None,
    today: date,
) -> tuple[date, str]:
    """Return the day and the words of the latest thing that a resident would notice."""
    news = [(date.min, str(_(STATES[project.state])))]
    for fact in sort_facts(facts)[-1:]:
        text = N_("%(day)s验收合格") if fact.is_passed else _EVENTS[fact.kind]
        news.append((fact.day, _(text, day=wording.format_near_day(fact.day, today))))
    if activity:
        on = wording.format_near_day(activity.day, today)
        news.append((activity.day, _("%(day)s举办活动，%(count)d人参加", day=on, count=activity.attendance)))
    if situation.latest:
        said = (situation.latest.day, wording.join_lines(wording.list_lines(situation, None, today)))
        if situation.is_paused:
            return said
        news.append(said)
    return max(reversed(news), key=lambda item: item[0])
