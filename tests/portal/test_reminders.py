"""Staff are reminded of what they owe, and not of what nobody will do."""

import sqlite3
from contextlib import closing
from dataclasses import replace
from datetime import timedelta

import pytest

from builders.page_navigation import Person
from builders.simplified import Batch
from builders.sole_community import PLACE, run_wizard
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.portal.board.reminder import write_reminder
from support.code import ROOT
from support.hook_registration import register_for_test
from support.statements import record_statements

pytestmark = pytest.mark.integration


@pytest.mark.founded
def test_the_message_says_who_owes_what_by_when_and_nothing_confidential(inside, clock, founded, monkeypatch):
    place = place_queries.place("FT-LH")
    finance = people_queries.actor(people_queries.account("finance").person_id, clock.now())
    record = OpenRecord("project", "P-1", "修台阶", "实施中", place.id, Link("front.home"))
    duty = frozenset({"finance"}), frozenset({finance.id})
    late = NextStep("pay", record, "拨付", Link("front.search"), {}, *duty, clock.now() - timedelta(days=1))
    steps = [
        late,
        replace(late, name="report", record=replace(record, title="举报", confidential=True)),
        replace(late, name="appeal", record=replace(record, title="异议"), roles=frozenset({"objector"})),
        replace(late, name="offer", record=replace(record, title="可选"), optional=True),
        replace(late, name="blocked", record=replace(record, title="稍后"), blocked=("最后一步",)),
    ]
    register_for_test(monkeypatch, next_step_hookspecs.list_next_steps.bind("test", lambda scope: steps))
    site = inside.extensions["settings"].base_url
    with inside.test_request_context():
        assert write_reminder(place, clock.now()).split("\n\n")[1:] == [
            f"{finance.name}：\n- 拨付 · 修台阶 · 已逾期，原定3月1日 周日 09:00\n{site}/search",
            f"其他事项请看各自的待办：{site}/desk",
        ]
    assert "修台阶" in Person(inside, "worker1").follow("/board/FT-LH", "发到工作群").html
    Person(inside, "resident01").open("/board/FT-LH?part=reminder", 403)


@pytest.mark.founded
def test_interests_are_asked_for_before_a_meeting_on_proposals(inside, clock, founded):
    batch = Batch(inside, clock, founded).begin(Ruleset(procedure="simplified"))
    tea = batch.review()
    batch.close_window()
    batch.clear_notice(tea, "D1")
    assert "申报利害关系" not in Person(inside, "council21").open("/desk").text
    batch.council.convene()
    assert "申报利害关系" in Person(inside, "council21").open("/desk").text


@pytest.mark.parametrize(("decided_by", "has_tab"), [("council", False), ("residents", True)])
def test_a_standalone_council_has_a_tab_for_votes_only_if_residents_vote(app, decided_by, has_tab):
    admin = run_wizard(app, decided_by=decided_by)
    assert (f'href="/c/{PLACE}/votes"' in admin.get(f"/c/{PLACE}").text) == has_tab


@pytest.mark.founded
def test_a_task_lists_queries_do_not_grow_with_the_communities(
    app, clock, founded, database_url, tmp_path, monkeypatch
):
    monkeypatch.syspath_prepend(str(ROOT / "benchmarks"))
    from filled import Size, copy_communities

    with app.app_context():
        batch = Batch(app, clock, founded).begin()
        batch.close_window()
        batch.go_to(clock.now() + timedelta(days=30))
        batch.go_to(clock.now() + timedelta(days=300))
    assert "登记结余退回" in Person(app, "finance").open("/desk").text
    people = [Person(app, login) for login in ("finance", "district", "officer")]

    def count_queries(person):
        person.open("/desk")  # fills the caches
        with record_statements() as statements:
            person.open("/desk")
        return len(statements)

    before = [count_queries(person) for person in people]
    with closing(sqlite3.connect(database_url.removeprefix("sqlite:///"))) as connection:
        for (name,) in connection.execute("SELECT name FROM sqlite_master WHERE type = 'trigger'").fetchall():
            connection.execute(f'DROP TRIGGER "{name}"')
        copy_communities(connection, tmp_path, Size(5), {})
    after = [count_queries(person) for person in people]
    assert after[0] == before[0]
    # An empty list shows five communities at most, and asks once which.
    assert max(now - earlier for now, earlier in zip(after, before, strict=True)) <= 1
    assert "4号社区" in people[0].open("/desk").text
