"""Builders that submit and answer objections over HTTP."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from builders.visitors import Visits
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import queries
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from support.client import Client

OFFICERS = ("officer", "officer2", "district")


class Objecting(Visits):
    """Visits that span weeks, so users sign in again on each new day."""

    def __init__(self, story: Any) -> None:
        super().__init__(story.app, story.clock)
        self.founded, self.at = story.founded, story.clock.now()

    def browser(self, who: str) -> Client:
        """Return a user's own client."""
        if self.at != self.clock.now():
            self.at, self._browsers = self.clock.now(), {}
        return super().browser(who)

    def sends(self, who: str, path: str, status: int = 303, **typed: Any) -> str:
        """Submit a form and refresh the rows that the test has loaded."""
        answer = super().sends(who, path, status, **typed)
        db.session.rollback()
        db.session.expire_all()
        return answer

    def objects(self, who: str, notice: Notice, about: str) -> str:
        """Submit an objection and return its URL."""
        return self.sends(who, f"/notices/{notice.code}/object", about=about, text="我不同意。")

    def letter(self, notice: Notice, about: str, status: int = 303) -> str:
        """A worker enters a letter that was put in the box in time."""
        day = notice.posted_at.astimezone(ZONE).date() + timedelta(days=1)
        fields = {"about": about, "text": "不同意。", "name": "赵六", "affected": "住在旁边"}
        at = f"/notices/{notice.code}/enter"
        return self.sends("worker2", at, status, **fields, channel="letter", box_on=day.isoformat())

    def handler(self, at: str) -> str:
        """Return the objection's handler."""
        objection = queries.find(at.rpartition("/")[2]).objection
        return next(n for n in OFFICERS if self.founded.actor(n, self.clock.now()).id == objection.handler_id)

    def takes_up(self, at: str) -> str:
        """Have the handler acknowledge the objection."""
        self.sends(self.handler(at), f"{at}/acknowledge")
        return at

    def decides(self, at: str, outcome: str = "substance") -> None:
        """Have the handler decide the objection."""
        self.sends(self.handler(at), f"{at}/decide", outcome=outcome, answer="经查属实。")


def latest_notice(subject: Any, kind: str) -> Notice:
    """The notice of a kind that is in force for a subject."""
    found = log_queries.newest(subject.id, kind)
    assert found is not None
    return found[0]
