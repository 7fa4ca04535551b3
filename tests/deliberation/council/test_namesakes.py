"""Members with the same name are distinguished, without changing signed records."""

from __future__ import annotations

from datetime import date

import pytest
from sqlalchemy import update

from builders.council import Council
from builders.visitors import Visits
from micro_projects.community.people.models import Person
from micro_projects.deliberation.council.committee import actions as committee_actions
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.sessions import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops import migrations
from micro_projects.web.transactions import begin_write
from support.one_migration import downgrade_alone

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ONE, OTHER = "王伟（第3席）", "王伟（第7席）"


def rename(council: Council, name: str, *members: int) -> None:
    people = [council.member(n).id for n in members]
    with begin_write():
        db.session.execute(update(Person).where(Person.id.in_(people)).values(public_name=name))


@pytest.fixture
def visits(council: Council) -> Visits:
    rename(council, "王伟", 3, 7)
    return Visits(council.app, council.clock)


def assert_disambiguated(text: str) -> str:
    assert "王伟" not in text.replace(ONE, "").replace(OTHER, "")
    return text


def minutes_of(council: Council) -> str:
    return minutes_actions.text_of(
        minutes_actions.minutes_of(council.session), queries.suggestions(council.session.id)
    )


def test_check_in_distinguishes_namesakes(council: Council, visits: Visits) -> None:
    council.convene("楼道堆物")
    council.begin()
    at = f"/sessions/{council.code}"
    page = assert_disambiguated(visits.sees("moderator", f"{at}/chair"))
    assert ONE in page
    assert OTHER in page
    token = next(m.token for m in council.hall.members if m.name == OTHER)
    ticked = {"member": token, "channel": "in_person"}
    visits.sends("moderator", f"{at}/attendance", 409, **ticked, seen=f"{token} {ONE}")
    visits.sends("moderator", f"{at}/attendance", **ticked, seen=f"{token} {OTHER}")
    assert list(council.hall.here) == [council.member(7).id]


def test_votes_recusals_and_minutes_distinguish_namesakes(council: Council, visits: Visits) -> None:
    council.convene("楼道堆物", "电梯停运")
    council.challenge(3, item=2)
    council.open()
    council.recuse(7, item=2)
    council.open_item()
    council.move("main", "请物业清理楼道。", by=3)
    council.second(1, by=7)
    council.call()
    council.vote(yes=[1, 2, 3, *range(8, 17)], no=[7])
    council.declare()
    council.open_item(2)
    at = f"/sessions/{council.code}"
    for page in ("", "/chair", "/recusals"):
        text = assert_disambiguated(visits.sees("moderator", at + page))
        assert ONE in text
        assert OTHER in text
    council.put_off(2)
    council.close()
    with begin_write() as now:
        minutes_actions.suggest(council.member(7), council.session, 1, "会议晚开了五分钟。", now)
        minutes_actions.decide_suggestion(council.moderator, council.session, 1, True, "", now)
    assert f"反对：{OTHER}。" in assert_disambiguated(minutes_of(council))
    assert f"{OTHER}提出更正" in assert_disambiguated(visits.sees("", f"{at}/minutes"))


def test_committee_lists_correct_namesake(council: Council, visits: Visits) -> None:
    chosen = [council.member(n).id for n in range(1, 7)] + [council.member(9).id]
    limits = (["project.vary"], Money(50_000_00), date(2027, 12, 31))
    with begin_write() as now:
        committee_actions.draft(council.moderator, council.founded.place(), chosen, *limits, now)
    [due] = committee_actions.list_due_establishment(council.founded.community, council.now)
    assert ONE in assert_disambiguated(due.text.chinese())
    assert ONE in assert_disambiguated(visits.sees("", "/c/FT-LH/council/committee"))


def test_community_page_lists_both_namesakes_with_same_role(council: Council, visits: Visits) -> None:
    with begin_write():
        workers = [council.as_(login).id for login in ("worker1", "worker2")]
        db.session.execute(update(Person).where(Person.id.in_(workers)).values(public_name="李静"))
    assert visits.sees("", "/c/FT-LH/staff").count("李静") == 2


@pytest.fixture
def stood(council: Council) -> Council:
    """Minutes with a correction, signed."""
    council.convene("楼道堆物")
    council.open()
    council.close()
    with begin_write() as now:
        minutes_actions.suggest(council.member(5), council.session, 1, "会议晚开了五分钟。", now)
        minutes_actions.decide_suggestion(council.moderator, council.session, 1, True, "", now)
    council.draw()
    council.sign()
    return council


def still_signed(council: Council) -> bool:
    signed = {line.text_hash for line in queries.sign_lines(council.session.id)}
    return signed == {minutes_actions.hash_of(minutes_of(council))}


@pytest.mark.each_database
def test_signed_minutes_survive_name_correction(stood: Council) -> None:
    rename(stood, "陈改名", 5)
    assert still_signed(stood)
    assert "须重新签" not in Visits(stood.app, stood.clock).sees("", f"/sessions/{stood.code}/minutes")


@pytest.mark.each_database
def test_legacy_signed_minutes_survive_name_correction(stood: Council) -> None:
    db.session.rollback()
    if db.engine.dialect.name == "sqlite":  # it recreates the table, which these later triggers name
        with db.engine.begin() as connection:
            query = "SELECT name FROM sqlite_master WHERE name LIKE '%masked_%' AND instr(sql, 'minutes_suggestion')"
            for trigger in connection.exec_driver_sql(query).scalars().all():
                connection.exec_driver_sql(f"DROP TRIGGER {trigger}")
    downgrade_alone("0033")
    migrations.upgrade(db.engine, "0033")
    rename(stood, "陈改名", 5)
    assert still_signed(stood)
