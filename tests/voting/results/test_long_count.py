"""A long count blocks neither user actions nor other scheduled jobs."""

from __future__ import annotations

from contextvars import copy_context
from datetime import timedelta

import pytest
from sqlalchemy import event, select

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import Person
from micro_projects.disclosure.log import random_draws
from micro_projects.extensions import db
from micro_projects.kernel.jobs import meanwhile
from micro_projects.server.scheduler import tick
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.decryption import progress
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.rounds import queries
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.lookups import list_done_work
from support.voting import VotingScenario

pytestmark = [pytest.mark.each_database, pytest.mark.integration]


def voted(story: VotingScenario, rule: str, first: int, second: int) -> None:
    story.open_cycle(pool=500_000_00, rule=rule)  # 450,000 to decide over
    story.advance({"一": 300_000, "二": 300_000})
    story.freeze()
    story.to(story.round.opens_at)
    code_a, code_b = story.codes
    story.cast_many([[code_a]] * first + [[code_b]] * second)


def draw(story: VotingScenario) -> None:
    story.to(queries.tie_lot(story.round.id).number_due_at)
    for login in ("moderator", "affairs"):
        by = story.actor(login)
        with begin_write() as now:
            random_draws.enter_number(by, queries.tie_lot(story.round.id), "042", now)


def test_scheduler_runs_other_jobs_while_computing_explanations(story: VotingScenario) -> None:
    voted(story, "mes_add1+greedy", 12, 8)
    code, seen = story.round.code, []
    story.clock.move_to(story.round.closes_at)
    db.session.rollback()

    def alive() -> None:
        explained = progress.read(code)
        if explained == (0, 2) and not seen:
            everybody = db.session.scalars(select(Person.id)).all()
            with begin_write() as now:
                inbox.send_notification(everybody, build_message("停水通知"), "/", now)
        if explained:
            seen.append(
                (
                    explained,
                    db.session.scalar(select(Notification.id).filter_by(msgid="停水通知")) is not None,
                )
            )

    tick(story.app, alive, pace=0)
    assert seen[0] == ((0, 2), False), "letters to many are left to the clock"
    assert seen[-1] == ((1, 2), True), "which made them before the last project was explained"
    db.session.rollback()
    db.session.expire_all()
    assert story.round.state == "counted"
    assert len(list_done_work("round.count")) == 1


@pytest.mark.parametrize(
    ("rule", "most", "at_once"), [("greedy", 20, True), ("greedy", 19, False), ("mes+greedy", 20, False)]
)
def test_only_small_count_runs_in_same_transaction_as_tie_draw(
    story: VotingScenario, client, monkeypatch: pytest.MonkeyPatch, rule: str, most: int, at_once: bool
) -> None:
    monkeypatch.setattr(decryption_actions, "COUNTED_AT_ONCE", most)
    voted(story, rule, 10, 10)
    page = f"/rounds/{story.close().code}"
    assert "等待公开抽签" in client.get(page).text
    draw(story)
    assert story.round.state == ("counted" if at_once else "reconciled")
    assert "等待公开抽签" not in client.get(page).text
    drawn_at = queries.tie_lot(story.round.id).drawn_at
    story.to(story.clock.now() + timedelta(seconds=5))
    assert story.round.state == "counted"
    assert sum(line.allocation.funded for line in queries.result(story.round.id)) == 1
    assert [work.due_at for work in list_done_work("round.count")][1:] == ([] if at_once else [drawn_at])


def test_round_awaiting_tie_draw_is_not_recounted_on_every_tick(story: VotingScenario) -> None:
    voted(story, "greedy", 10, 10)
    story.close()
    asked: list[str] = []

    def note(connection, cursor, statement, *more) -> None:
        asked.append(statement)

    event.listen(db.engine, "before_cursor_execute", note)
    try:
        assert tick(story.app) == 0
    finally:
        event.remove(db.engine, "before_cursor_execute", note)
    assert asked
    assert not [statement for statement in asked if "FROM cast_vote_record" in statement]


def test_could_change_check_yields_before_each_recount(story: VotingScenario) -> None:
    voted(story, "mes+greedy", 14, 6)
    round_, pauses = story.close(), []
    context = copy_context()
    context.run(meanwhile.set, lambda: pauses.append(db.session.rollback()))
    assert not context.run(decryption_queries.could_change, round_, 1, 0).could
    assert len(pauses) == 4, "no ballot more, or one for either project, or for both"
