"""A cycle whose rules are on notice, and its users."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from sqlalchemy import update

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.actions import new_subject
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.notices import actions
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.hook_registration import register_for_test

KIND = "notice_test"
"""A kind of subject only these tests know: they hear what happens to it."""


class HookCalls:
    """What the notices package told about subjects of `KIND`."""

    def __init__(self) -> None:
        self.upheld: list[tuple[int, str, str]] = []
        self.opened: list[tuple[int, str]] = []
        self.interested: dict[int, set[int]] = {}


@pytest.fixture
def heard(app, monkeypatch):
    calls = HookCalls()
    bindings = [
        disclosure_hookspecs.apply_upheld_objection.bind(
            KIND, lambda i, n, outcome, by, now: calls.upheld.append((i, n.code, outcome))
        ),
        audit_trail_hookspecs.find_interested_people.bind(KIND, lambda i: calls.interested.get(i, set())),
        inbox_hookspecs.describe_subjects.bind(
            KIND, lambda ids: {i: SubjectLink(f"事项{i}", f"/t/{i}") for i in ids}
        ),
    ]
    register_for_test(
        monkeypatch,
        *bindings,
        disclosure_hookspecs.notice_released.bind(
            KIND, lambda i, kind, by, now: calls.opened.append((i, kind))
        ),
    )
    return calls


class Story:
    """One cycle, three subjects of `KIND` in it, and the clock."""

    def __init__(self, app, founded, clock) -> None:
        self.app, self.founded, self.clock = app, founded, clock

    def actor(self, login: str):
        return self.founded.actor(login, self.clock.now())

    def do(self, function, login: str, *args, **kwargs):
        """One act by somebody."""
        with begin_write() as now:
            return function(self.actor(login), *args, now, **kwargs)

    def begin(self) -> None:
        place = self.founded.place()
        start = self.clock.now() + timedelta(days=20)
        dates = {
            "proposing": (start, start + timedelta(days=20)),
            "deliberating": (start + timedelta(days=40), None),
            "voting": (start + timedelta(days=60), None),
            "executing": (start + timedelta(days=80), None),
        }
        with begin_write() as now:
            self.cycle = cycle_actions.plan(self.actor("moderator"), place, 2026, Ruleset(), dates, now)
        with begin_write() as now:
            cycle_actions.apply_council_decision(self.cycle.id, True, self.actor("moderator"), now)
        with begin_write() as now:
            cycle_actions.open_cycle(self.actor("officer"), self.cycle, now)

    def subjects(self, n: int = 3, first: int = 1) -> list[Subject]:
        with begin_write():
            rows = [
                new_subject(KIND, f"FT-LH-2026-{i:03d}", self.cycle.place_id, self.cycle.path, self.cycle.id)
                for i in range(first, first + n)
            ]
            return [Subject(KIND, row.id) for row in rows]

    def subjects_again(self, n: int) -> list[Subject]:
        """Fresh ones, after any made before."""
        self.made = getattr(self, "made", 1) + n
        return self.subjects(n, self.made)

    def plain_week(self) -> bool:
        """Whether this week and the next have five working days each, Monday to Friday."""
        calendar, today = place_queries.calendar(), self.clock.now().astimezone(ZONE).date()
        days = [today + timedelta(days=n) for n in range(14)]
        return all(calendar.is_working_day(day) == (day.weekday() < 5) for day in days)

    def post(self, kind: str, subjects: list[Subject], **facts):
        with begin_write() as now:
            notice = actions.post_notice(
                self.actor("worker1"),
                kind,
                self.cycle.subject,
                subjects,
                build_message("测试公示"),
                now,
                facts=facts,
            )
        return notice.code

    def notice(self, code: str):
        return queries.notice(code)

    def tick(self) -> int:
        from micro_projects.disclosure.signing.signer import sign_due
        from micro_projects.server.scheduler import tick

        done = tick(self.app)
        sign_due(self.app)
        db.session.rollback()  # the tick has a session of its own; what was read before is forgotten
        return done

    def leaves(self, login: str) -> None:
        """All of somebody's terms end today, and it is tomorrow."""
        with begin_write() as now:
            theirs = update(RoleHolding).filter_by(person_id=self.actor(login).id)
            db.session.execute(theirs.values(until_on=now.astimezone(ZONE).date()))
        self.clock.forward(timedelta(days=1))

    def at(self, when: str) -> None:
        self.clock.move_to(datetime.fromisoformat(when))


@pytest.fixture
def story(inside, founded, clock, heard) -> Story:
    scenario = Story(inside, founded, clock)
    scenario.begin()
    return scenario
