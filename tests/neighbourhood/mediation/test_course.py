"""Mediation over its pages: to an agreement that is kept, and to every other end."""

from __future__ import annotations

import re
from datetime import datetime, timedelta

import pytest

from makers import counter
from makers.visits import Visits
from micro_projects.community.journal import checks
from micro_projects.community.letters.models import Letter
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places import queries as places
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration

WORDS = "楼上半夜拖椅子，我睡不着"


def asked(visits: Visits) -> tuple[str, str]:
    """The first party asks: the address of the case, and the invitation."""
    url = visits.sends("resident01", "/c/FT-LH/mediation/new", kind="neighbours", text=WORDS)
    code = re.search(r"邀请码：([0-9A-Z]{4}(?:-[0-9A-Z]{4}){2})", visits.sees("resident01", url))
    assert code
    return url, code[1]


def joined(visits: Visits) -> str:
    """The other party is willing."""
    url, code = asked(visits)
    assert visits.sends("resident05", "/private", code=code.lower(), willing="yes") == url
    return url


def begun(visits: Visits) -> str:
    """Both accept who is proposed."""
    url = joined(visits)
    for who in ("resident01", "resident05"):
        visits.sends(who, f"{url}/mediator", answer="yes")
    return url


def mediator(visits: Visits, url: str) -> str:
    """Who mediates: whoever of them can read it."""
    readers = [
        who
        for who in ("resident02", "moderator2", "worker3")
        if visits.browser(who).get(url).status_code == 200
    ]
    assert len(readers) == 1
    return readers[0]


def signed(visits: Visits) -> str:
    """An agreement until in three weeks."""
    url = begun(visits)
    until = (visits.clock.now() + timedelta(days=21)).date().isoformat()
    visits.sends(
        mediator(visits, url), f"{url}/agreement", **{"as-text": "晚上十点以后不拖椅子", "as-until": until}
    )
    for who in ("resident01", "resident05"):
        visits.sends(who, f"{url}/agreement/answer", answer="yes")
    page = visits.sees("resident05", url)
    assert "双方签了协议" in page
    assert "请法院确认" in page
    return url


@pytest.mark.each_database
@pytest.mark.fast
def test_to_an_agreement_that_is_kept(visits: Visits) -> None:
    url = joined(visits)
    assert "等您回答" in visits.sees("resident01", "/desk")
    for who in ("resident02", "moderator2", "worker3"):
        visits.sees(who, url, 404)  # nobody mediates before both accept
    visits.sends("resident01", f"{url}/mediator", answer="yes")
    visits.sends("resident01", f"{url}/mediator", 409, answer="yes")
    visits.sends("resident05", f"{url}/mediator", answer="yes")
    who = mediator(visits, url)
    assert who != "resident02"  # of the same household
    visits.sends(who, f"{url}/sitting", **{"at-text": "周四晚上七点，社区二楼"})
    visits.sends("resident05", f"{url}/say", text="孩子小，跑来跑去")
    page = visits.sees("resident01", url)
    assert "周四晚上七点" in page
    assert "孩子小" in page
    until = (visits.clock.now() + timedelta(days=21)).date().isoformat()
    agreement = {"as-text": "晚上十点以后不拖椅子", "as-until": until}
    visits.sends("resident01", f"{url}/agreement", 409, **agreement)  # a party writes none
    visits.sends(who, f"{url}/agreement", 422, **agreement | {"as-until": "2020-01-01"})
    visits.sends(who, f"{url}/agreement", **agreement)
    visits.sends("resident01", f"{url}/agreement/answer", answer="yes")
    visits.sends("resident05", f"{url}/agreement/answer", answer="no")
    visits.sends(who, f"{url}/agreement", **agreement | {"as-text": "十点以后不拖椅子，给椅脚包布"})
    for party in ("resident01", "resident05"):
        visits.sends(party, f"{url}/agreement/answer", answer="yes")
    visits.days(21)
    assert "双方签了协议" in visits.sees("resident01", url)  # its last day has not passed
    visits.days(1)
    for party in ("resident01", "resident05"):
        visits.sends(party, f"{url}/kept", answer="yes")
    assert "协议履行了" in visits.sees("resident01", url)


def test_one_party_says_that_it_was_not_kept(visits: Visits) -> None:
    url = signed(visits)
    visits.days(23)
    visits.sends("resident01", f"{url}/kept", answer="no")
    page = visits.sees("resident05", url)
    assert "没有履行" in page
    assert "可以向法院起诉" in page


def test_not_willing_or_no_answer_or_a_wrong_code(visits: Visits) -> None:
    url, code = asked(visits)
    assert "您自己的邀请码" in visits.sends("resident01", "/private", 422, code=code, willing="yes")
    assert "没有这个邀请码" in visits.sends("resident05", "/private", 422, code="AAAA", willing="yes")
    visits.sends("resident05", "/private", code=code, willing="no")
    assert "对方不愿意调解" in visits.sees("resident01", url)
    visits.sees("resident05", url, 404)  # who does not take part reads nothing
    url, code = asked(visits)
    visits.days(31)
    assert "没有继续" in visits.sees("resident01", url)
    visits.sends("resident05", "/private", 422, code=code, willing="yes")


def test_nobody_mediates_whom_a_party_does_not_want(visits: Visits) -> None:
    url = joined(visits)
    visits.sends("resident05", f"{url}/mediator", answer="no")
    visits.sends("resident01", f"{url}/mediator", answer="no")
    page = visits.sees("resident01", url)
    assert "没有合适的调解员" in page  # two were free of a conflict
    for who in ("resident02", "moderator2", "worker3"):
        visits.sees(who, url, 404)


def test_a_mediator_stands_aside_and_reads_no_more(visits: Visits) -> None:
    url = begun(visits)
    first = mediator(visits, url)
    visits.sends(first, f"{url}/recuse")
    visits.sees(first, url, 404)
    for who in ("resident01", "resident05"):
        visits.sends(who, f"{url}/mediator", answer="yes")
    second = mediator(visits, url)
    assert second != first
    visits.sends(second, f"{url}/fail", **{"no-text": "可以向法院起诉"})
    assert "可以向法院起诉" in visits.sees("resident05", url)


def test_what_stands_still_ends_and_is_forgotten(visits: Visits) -> None:
    url = begun(visits)
    visits.days(61)
    assert "没有继续" in visits.sees("resident01", url)
    left = joined(visits)
    visits.sends("resident05", f"{left}/leave")
    assert "有一方退出" in visits.sees("resident01", left)
    visits.days(5 * 365 + 3)
    visits.sees("resident01", url, 404)
    assert db.session.scalars(db.text("SELECT count(*) FROM mediation WHERE key IS NOT NULL")).one() == 0


def test_signed_in_time_or_talked_about_again_and_nobody_says_whether_it_was_kept(visits: Visits) -> None:
    url = begun(visits)
    until = (visits.clock.now() + timedelta(days=30)).date().isoformat()
    agreement = {"as-text": "十点以后不拖椅子", "as-until": until}
    who = mediator(visits, url)
    visits.sends(who, f"{url}/agreement", **agreement)
    visits.days(15)
    assert "正在调解" in visits.sees("resident01", url)
    visits.sends(who, f"{url}/agreement", **agreement)
    for party in ("resident01", "resident05"):
        visits.sends(party, f"{url}/agreement/answer", answer="yes")
    visits.days(17)
    visits.days(15)
    assert "没有说履行没有" in visits.sees("resident01", url)


@pytest.mark.fast
def test_the_counsel_answers_a_question_in_time_or_the_committee_is_told(visits: Visits) -> None:
    url = visits.sends("resident05", "/c/FT-LH/legal/new", text="房东不退押金怎么办")
    assert "答复居民的法律问题" in visits.sees("worker3", "/desk")
    for who in ("worker1", "moderator2", "admin", "resident06"):
        visits.sees(who, url, 404)
    visits.sends("moderator2", url, 403, text="不知道")
    visits.days(10)
    assert "逾期没有答复" in visits.sees("resident05", url)
    assert "逾期没有答复" in " ".join(db.session.scalars(db.select(Letter.msgid)))
    visits.sends("worker3", url, text="先发书面通知，再起诉")
    assert "先发书面通知" in visits.sees("resident05", url)
    visits.sends("worker3", url, 409, text="再说一遍")
    own = visits.sends("resident02", "/c/FT-LH/legal/new", text="x")
    visits.sends("resident02", own, 403, text="x")
    visits.days(5 * 365 + 4)
    visits.sees("resident05", url, 404)
    count_query = db.text(
        "SELECT count(*) FROM legal_question WHERE answered_at IS NOT NULL AND key IS NOT NULL"
    )
    assert db.session.scalar(count_query) == 0


@pytest.mark.fast
def test_what_is_counted_in_public_tells_of_nobody(visits: Visits) -> None:
    for _ in range(6):
        _, code = asked(visits)
        visits.sends("resident05", "/private", code=code, willing="no")
    assert "都还不到5件" in visits.sees("", "/c/FT-LH/mediation")  # the quarter is not over
    visits.clock.move_to(datetime(2026, 4, 1, 0, 5, tzinfo=ZONE))
    page = visits.sees("", "/c/FT-LH/mediation")
    assert "邻里相处、噪声" in page
    assert "5件以上" in page  # of six
    assert "借款" not in page


def test_nobody_accepts_a_mediator_who_was_proposed_since_they_looked(visits: Visits) -> None:
    url = joined(visits)
    old = visits.opens("resident01", url)
    visits.sends("resident05", f"{url}/mediator", answer="no")
    conflict_page = visits.presses("resident01", old, "/mediator", 409, answer="yes")
    assert "和您看到的不一样了" in conflict_page.text
    assert "您已经回答" in visits.presses("resident01", conflict_page, "/mediator", answer="yes").text


def test_nobody_signs_an_agreement_that_was_written_since_they_looked(visits: Visits) -> None:
    url = begun(visits)
    until = {"as-until": (visits.clock.now() + timedelta(days=21)).date().isoformat()}
    visits.sends(mediator(visits, url), f"{url}/agreement", **until, **{"as-text": "晚上十点以后不拖椅子"})
    old = visits.opens("resident01", url)
    visits.sends("resident05", f"{url}/agreement/answer", answer="no")
    visits.sends(mediator(visits, url), f"{url}/agreement", **until, **{"as-text": "楼下出钱给楼上铺地毯"})
    conflict_page = visits.presses("resident01", old, "/answer", 409, answer="yes")
    assert "和您看到的不一样了" in conflict_page.text
    assert "铺地毯" in conflict_page.text
    assert "您已经回答" in visits.presses("resident01", conflict_page, "/answer", answer="yes").text


def broken_off(visits: Visits, url: str, how: str) -> None:
    """A party leaves, or nobody says anything."""
    if how == "left":
        visits.presses("resident01", url, "/leave")
    else:
        visits.days(61)


@pytest.mark.parametrize("how", ["left", "lapsed"])
def test_a_mediator_whom_not_both_accepted_learns_nothing_of_what_was_broken_off(
    visits: Visits, how: str
) -> None:
    url = joined(visits)
    visits.presses("resident01", url, "/mediator", answer="yes")
    visits.presses("resident05", url, "/mediator", answer="no")
    visits.presses("resident05", url, "/mediator", answer="yes")  # two acceptances, of two people
    broken_off(visits, url, how)
    for who in ("moderator2", "worker3"):
        visits.sees(who, url, 404)
        assert url not in visits.opens(who, "/private").html
        assert "您的申请有新进展" not in visits.sees(who, "/letters")
    assert WORDS in visits.sees("resident05", url)


@pytest.mark.parametrize("how", ["left", "lapsed"])
def test_a_mediator_whom_both_accepted_still_reads_what_was_broken_off(visits: Visits, how: str) -> None:
    url = begun(visits)
    who = mediator(visits, url)
    broken_off(visits, url, how)
    assert WORDS in visits.sees(who, url)
    assert url in visits.opens(who, "/private").html


def term_ends(founded: Founded, login: str) -> None:
    """Somebody mediates no more, from today."""
    db.session.rollback()
    with begin_write() as now:
        account = people.account(login)
        assert account is not None
        query = db.select(RoleHolding).filter_by(person_id=account.person_id)
        term = db.session.scalars(query.where(RoleHolding.role.in_(("mediator", "counsel")))).one()
        place, today = places.by_id(term.place_id), now.astimezone(ZONE).date()
        people_actions.end_role(founded.actor("admin", now), place, term, today, now)


@pytest.mark.parametrize("seen_by_the_clock", [True, False])
def test_a_proposed_mediator_whose_term_ended_gets_no_case(
    visits: Visits, founded: Founded, seen_by_the_clock: bool
) -> None:
    url = joined(visits)
    first, second = sorted(
        ("moderator2", "worker3"),
        key=lambda who: founded.actor(who, visits.clock.now()).name not in visits.sees("resident01", url),
    )
    visits.presses("resident01", url, "/mediator", answer="yes")
    term_ends(founded, first)
    if seen_by_the_clock:
        visits.days(1)
    else:
        visits.presses("resident05", url, "/mediator", answer="yes")
    assert "任期结束了" in visits.sees("resident05", url)
    for who in ("resident01", "resident05"):
        visits.sees(second, url, 404)  # what was said of the first does not count for the second
        visits.presses(who, url, "/mediator", answer="yes")
    assert mediator(visits, url) == second
    assert "由您调解" in visits.sees(second, "/desk")


@pytest.mark.each_database
def test_talks_go_on_with_somebody_else_when_a_term_ends(visits: Visits, founded: Founded) -> None:
    url = begun(visits)
    first = mediator(visits, url)
    term_ends(founded, first)
    visits.days(1)
    visits.sees(first, url, 404)
    for who in ("resident01", "resident05"):
        assert "等您回答" in visits.sees(who, "/desk")
        visits.presses(who, url, "/mediator", answer="yes")
    visits.days(1)
    second = mediator(visits, url)
    assert "由您调解" in visits.sees(second, "/desk")
    term_ends(founded, second)
    visits.days(1)
    assert "可以向街道司法所申请调解" in visits.sees("resident01", url)


@pytest.mark.parametrize(("seconds", "talking"), [(7, True), (95, False), (3 * 3600, True)])
def test_parties_have_the_same_days_for_a_successor_however_late_the_clock(
    visits: Visits, founded: Founded, seconds: int, talking: bool
) -> None:
    url = begun(visits) if talking else joined(visits)
    page = visits.sees("resident01", url)
    now = visits.clock.now()
    first = next(who for who in ("moderator2", "worker3") if founded.actor(who, now).name in page)
    ends = midnight(now.date(), ZONE, later=3)
    visits.clock.move_to(ends + timedelta(seconds=seconds))
    term_ends(founded, first)
    visits.days(0)
    assert last_minute(ends + timedelta(days=15), lang="zh") in visits.sees("resident01", url)


def test_nobody_is_proposed_who_lives_with_a_party_of_another_community(visits: Visits) -> None:
    counter.give(visits, "neighbour02", "mediator")
    party, housemate = counter.person_of("neighbour01"), counter.person_of("neighbour02")
    with begin_write():
        people.entry_of(housemate).household = people.entry_of(party).household
    url, code = asked(visits)
    visits.sends("neighbour01", "/private", code=code, willing="yes")
    for _ in range(2):
        visits.presses("resident01", url, "/mediator", answer="no")
    page = visits.sees("resident01", url)
    assert people.names([housemate])[housemate] not in page
    assert "没有合适的调解员" in page


def test_the_next_mediator_is_thought_about_as_long_as_the_first(visits: Visits) -> None:
    url = joined(visits)
    visits.days(13)
    visits.presses("resident05", url, "/mediator", answer="no")
    visits.days(13)
    for who in ("resident01", "resident05"):
        visits.presses(who, url, "/mediator", answer="yes")
    assert "正在调解" in visits.sees("resident01", url)


@pytest.mark.each_database
def test_a_question_that_nobody_answers_is_forgotten_too(visits: Visits) -> None:
    url = visits.sends("resident05", "/c/FT-LH/legal/new", text="房东不退押金怎么办")
    visits.days(10)
    assert "2031" not in visits.sees("worker3", "/desk")  # no deadline of the counsel's
    visits.days(5 * 365 + 1)
    assert "房东不退押金" in visits.sees("resident05", url)
    visits.days(1)
    visits.sees("resident05", url, 404)
    assert "答复居民的法律问题" not in visits.sees("worker3", "/desk")


@pytest.mark.each_database
def test_a_late_question_that_was_kept_without_a_limit_is_forgotten_too(visits: Visits) -> None:
    url = visits.sends("resident05", "/c/FT-LH/legal/new", text="房东不退押金怎么办")
    with begin_write():  # as an earlier version left it
        db.session.execute(db.text("UPDATE legal_question SET due_at = NULL, late = TRUE"))
    visits.days(5 * 365 + 1)
    assert "房东不退押金" in visits.sees("resident05", url)
    visits.days(1)
    visits.sees("resident05", url, 404)


def test_no_answer_is_promised_where_there_is_no_counsel(visits: Visits, founded: Founded) -> None:
    form = "/c/FT-LH/legal/new"
    assert "5个工作日内答复" in visits.sees("resident05", form)
    term_ends(founded, "worker3")
    page = visits.sees("resident05", form)
    assert "现在没有能答复您的法律顾问" in page
    assert "5个工作日内答复" not in page
    url = visits.sends("resident05", form, text="房东不退押金怎么办")
    for days in (0, 10):
        visits.days(days)
        page = visits.sees("resident05", url)
        assert "现在没有能答复您的法律顾问" in page
        assert not re.search("前答复|已经提醒", page)
    assert "没有法律顾问，请尽快安排" in " ".join(db.session.scalars(db.select(Letter.msgid)))


def test_doctor_does_not_take_the_steps_of_the_unnamed_for_the_clocks(visits: Visits) -> None:
    signed(visits)
    assert list(checks.transitions()) == []
