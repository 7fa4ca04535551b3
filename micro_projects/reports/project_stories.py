"""What really happened in each project, for the annual report: its updates, activities and papers."""

from collections.abc import Collection
from datetime import date

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.execution.activities.models import Activity
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import sort_facts
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates import wording
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.execution.project.updates.rules import Update
from micro_projects.extensions import db
from micro_projects.reports.rules import group_rows

_MOST_UPDATES = 8
_MOST_ACTIVITIES = 3


class Stories:
    """Loads all projects in three queries."""

    def __init__(self, project_ids: Collection[int], today: date) -> None:
        self._today = today
        self._histories = load_histories(project_ids)
        self._facts = load_facts(project_ids, "change", "delivery", "account", "note", with_lines=False)
        held = select(Activity).where(Activity.project_id.in_(project_ids), Activity.cancelled_at.is_(None))
        self._activities = group_rows(
            db.session.scalars(held.order_by(Activity.starts_at)), lambda activity: activity.project_id
        )

    def describe_result(self, project: Project) -> str:
        """Return what was held or delivered; empty if no record says so."""
        deliveries = (self._date(fact) for fact in self._list_facts(project, "delivery") if fact.text)
        finished = [update for update in self._list_updates(project) if update.status == "finished"]
        lines = [*self._describe_activities(project), *deliveries]
        lines += [
            wording.describe_update(update._replace(status=""), self._today) for update in finished[-1:]
        ]
        return wording.join_lines(lines)

    def describe_changes(self, project: Project) -> str:
        return wording.join_lines(
            [self._date(fact) for fact in self._list_facts(project, "change") if fact.text]
        )

    def describe_course(self, project: Project) -> str:
        """Return each change of status and the last update."""
        updates = self._list_updates(project)
        told = [update for update in updates if update.status or update is updates[-1]]
        lines = [
            wording.describe_update(update, self._today) for update in told if update.status != "finished"
        ]
        return wording.join_lines(lines[-_MOST_UPDATES:])

    def describe_situation(self, project: Project) -> str:
        situation = self._histories[project.id].find_situation(project.state)
        return wording.join_lines(
            [*self._describe_activities(project), *wording.list_lines(situation, None, self._today)]
        )

    def find_stop_reason(self, project: Project) -> str:
        """Return what the final account says or, failing that, the last word on the project."""
        if reasons := [fact.text for fact in self._list_facts(project, "account") if fact.text]:
            return reasons[-1]
        notes = [(fact.day, self._date(fact)) for fact in self._list_facts(project, "note")]
        updates = [
            (row.day, wording.describe_update(row, self._today)) for row in self._list_updates(project)
        ]
        return max([*notes[-1:], *updates[-1:]], default=(None, ""))[1]

    def _describe_activities(self, project: Project) -> list[str]:
        """Only a count of those who came shows that an activity was held."""
        held = [activity for activity in self._activities[project.id] if activity.attendance]
        days = [wording.format_near_day(activity.day, self._today) for activity in held]
        if len(held) > _MOST_ACTIVITIES:
            total = sum(activity.attendance or 0 for activity in held)
            figures = {"first": days[0], "last": days[-1], "count": len(held), "total": total}
            return [_("%(first)s至%(last)s举办活动%(count)d场，共%(total)d人次参加", **figures)]
        return [
            _("%(day)s举办活动，%(count)d人参加", day=day, count=activity.attendance)
            for day, activity in zip(days, held, strict=True)
        ]

    def _list_updates(self, project: Project) -> list[Update]:
        return self._histories[project.id].list_visible()

    def _list_facts(self, project: Project, kind: str) -> list[ProjectFact]:
        return sort_facts(fact for fact in self._facts[project.id] if fact.kind == kind)

    def _date(self, fact: ProjectFact) -> str:
        return str(_("%(day)s：%(text)s", day=wording.format_near_day(fact.day, self._today), text=fact.text))
