"""The updates in a project's monthly notice (E2), on paper or on screen."""

from datetime import date, datetime, timedelta
from typing import Any

from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.execution.project.updates.rules import NO_STATUS, History, Situation, Update
from micro_projects.execution.project.updates.wording import build_status
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_WITH_SITUATION = N_("%(notice)s现场情况：%(situation)s。")


class MonthUpdates:
    """What happened or was typed in a month, and what still held at its end."""

    def __init__(self, project: Project, start: datetime, end: datetime) -> None:
        history = load_histories([project.id])[project.id]
        first_day = start.astimezone(ZONE).date()
        self._last_day = end.astimezone(ZONE).date() - timedelta(days=1)
        self.situation = history.find_situation(until=self._last_day)
        posted = [update for update in history.list_visible() if update.code and update.day <= self._last_day]
        self.news = [update for update in posted if update.day >= first_day or update.at >= start]
        standing = (self.situation.onset, self.situation.explanation) if self.situation.is_paused else ()
        self._listed = [update for update in posted if update in self.news or update in standing]

    @property
    def is_told(self) -> bool:
        """Whether a posted update gives the status."""
        return bool(self.situation.explanation and self.situation.explanation.code)

    def add_status(self, notice: Sentence) -> Sentence:
        """The summary holds no user text. The officer's pause is for the caller to describe."""
        if not self.is_told:
            return notice
        situation = _describe(self.situation, self._last_day)
        return build_message(_WITH_SITUATION, notice=notice, situation=situation)

    def to_facts(self) -> dict[str, Any]:
        rows = [_to_facts(update) | {"text": mark_user_text(update.text)} for update in self._listed]
        return {"updates": rows} if rows else {}


def rebuild_updates(project: Project, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Put the corrected values of the updates that a notice lists into its facts and its summary."""
    current = {update.code: update for update in load_histories([project.id])[project.id].updates}
    listed = [current[row["visit"]] for row in facts["updates"]]
    for row, update in zip(facts["updates"], listed, strict=True):
        row |= (
            {"work_status": NO_STATUS} | _to_facts(update) | ({} if update.is_void else {"text": update.text})
        )
    if "situation" in arguments:
        next_month = date.fromisoformat(f"{facts['month']}-28") + timedelta(days=4)
        last_day = next_month - timedelta(days=next_month.day)
        situation = _describe(History(listed, []).find_situation(), last_day)
        arguments |= Sentence("", {"situation": situation}).kept()


def _describe(situation: Situation, last_day: date) -> Sentence:
    status = build_status(situation, last_day, to_date_argument)
    return status or build_message(N_("详见项目页"))


def _to_facts(update: Update) -> dict[str, str]:
    days = {
        "happened_on": update.day,
        "entered_on": update.at.astimezone(ZONE).date(),
        "resume_on": update.resumes_on,
        "finish_on": update.finishes_on,
    }
    return {
        **{key: day.isoformat() for key, day in days.items() if day},
        **({"work_status": update.status} if update.status else {}),
        "visit": update.code,
    }
