"""A signal is all that it gathered: its reporters, their neighbours, and their words."""

from __future__ import annotations

import pytest

from makers.troubles import DUTIES, Neighbourhood
from makers.visits import Visits
from micro_projects.community.places import queries as places
from micro_projects.deliberation.conduct import review_actions
from micro_projects.deliberation.conduct.models import Contribution, WordsReview
from micro_projects.deliberation.conduct.rules import GROUNDS
from micro_projects.extensions import db
from micro_projects.neighbourhood.indicators import queries as indicators
from micro_projects.neighbourhood.lists import actions as lists
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.actions import Stranger
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.neighbourhood.troubles import proposing_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def visits(here: Neighbourhood) -> Visits:
    return Visits(here.app, here.clock)


def raised(here: Neighbourhood, text: str = "井盖缺失") -> Matter:
    """More report what one has, until they are five: the signal."""
    more = (here.read(here.trouble(text, f"resident{number:02d}")) for number in (7, 9, 11, 13))
    return queries.by_id(next(report.signal_id for report in more if report.signal_id))


def is_asked(here: Neighbourhood, visits: Visits, signal: Matter, who: str) -> None:
    """After the answer: by letter, on the desk, and their word counts."""
    here.answer(signal, "worker1")
    assert "有了答复。解决了吗" in visits.sees(who, "/letters")
    assert visits.sees(who, "/desk").count("有了答复，解决了吗") == 1
    visits.presses(who, f"/matters/{signal.code}", "/reply", solved="yes")
    assert here.read(signal).state == "solved"


@pytest.mark.parametrize("who", ["resident05", "resident07", "resident20"])
def test_the_first_the_others_and_who_joined_one_of_them_are_asked(
    here: Neighbourhood, visits: Visits, who: str
) -> None:
    visits.presses("resident20", f"/matters/{here.trouble('井盖缺失').code}", "/also")
    signal = raised(here)
    assert "并在一起办理" in visits.sees(who, "/letters")
    is_asked(here, visits, signal, who)


@pytest.mark.each_database
def test_the_clock_brings_neighbours_whom_a_signal_left_behind(here: Neighbourhood, visits: Visits) -> None:
    first = here.trouble("地上有个洞")
    visits.presses("resident20", f"/matters/{first.code}", "/also")
    here.trouble("井盖缺失", "resident03")
    signal = raised(here)
    with begin_write() as now:  # as an earlier release took it in: its neighbour still points at it
        taken = {"state": "joined", "state_since": now, "joined_id": signal.id, "signal_id": signal.id}
        db.session.execute(db.update(Matter).where(Matter.id == first.id).values(**taken, due_at=None))
    assert here.as_("resident20").id not in queries.reporters(signal)
    visits.days(0)
    is_asked(here, visits, here.read(signal), "resident20")


def test_a_neighbour_joins_a_signal_with_one_press(here: Neighbourhood, visits: Visits) -> None:
    here.trouble("井盖缺失")
    signal = raised(here)
    assert "感谢您的反映" in visits.presses("resident20", f"/matters/{signal.code}", "/also").text
    is_asked(here, visits, here.read(signal), "resident20")


def test_a_worker_who_joined_a_matter_is_not_told_to_answer_it(here: Neighbourhood, visits: Visits) -> None:
    url = f"/matters/{here.trouble('井盖缺失').code}"
    visits.sends("worker2", f"{url}/also")
    assert [who for who in ("worker1", "worker2") if url in visits.opens(who, "/desk").html] == ["worker1"]


def with_unseen_words(here: Neighbourhood) -> Matter:
    """A signal whose first report came without an account."""
    here.trouble("井盖缺失，就在三栋门口", "", stranger=Stranger())
    return raised(here)


def test_a_look_at_a_signal_shows_the_words_it_gathered_and_joining_it_does_not(
    here: Neighbourhood, visits: Visits
) -> None:
    url = f"/matters/{with_unseen_words(here).code}"
    assert "三栋门口" not in visits.presses("", url, "/also").text + visits.sees("resident07", url)
    assert "三栋门口" in visits.sees("worker1", url)
    assert "还没有公开" not in visits.presses("worker1", url, "/show").text
    assert "三栋门口" in visits.sees("resident20", url)


def test_an_answer_shows_the_words_that_its_page_and_the_phone_showed(
    here: Neighbourhood, visits: Visits
) -> None:
    signal = with_unseen_words(here)
    assert "三栋门口" in visits.sees("worker1", f"/supervise/matters/{signal.code}")
    here.answer(signal, "worker1")
    assert "三栋门口" in visits.sees("resident20", f"/matters/{signal.code}")


def priced(here: Neighbourhood, signal: Matter) -> str:
    """What a proposal or an urgent order of it begins with."""
    with begin_write() as now:
        proposing_actions.price(here.as_("worker1"), signal, "要换二十个", now)
    return proposing_actions.words(here.read(signal)).problem


def test_a_proposal_takes_each_public_report_once_and_none_unseen_or_hidden(here: Neighbourhood) -> None:
    rude = queries.turns(here.trouble("井盖缺失，都怪老王", "resident07").id)[0].id
    ground = next(iter(GROUNDS))
    with begin_write() as now:
        contribution = db.session.scalars(
            db.select(Contribution).filter_by(kind="matter", said_id=rude)
        ).one()
        review_actions.report(here.as_("resident30"), contribution, ground, "骂人", now)
    with begin_write() as now:
        review = db.session.scalars(db.select(WordsReview)).one()
        review_actions.decide(here.as_("moderator"), review, True, ground, "点名指责邻居", now)
    signal = with_unseen_words(here)
    assert priced(here, signal) == f"井盖缺失\n要换二十个\n（居民反映 {signal.code}）"


def test_long_reports_leave_room_for_the_reason(here: Neighbourhood) -> None:
    for number in range(5, 10):
        last = here.read(here.trouble(f"井盖缺失{number}" + "很危险" * 300, f"resident{number:02d}"))
    assert last.signal_id is not None
    signal = queries.by_id(last.signal_id)
    problem = priced(here, signal)
    assert problem.startswith("井盖缺失5")
    assert problem.endswith(f"要换二十个\n（居民反映 {signal.code}）")
    assert len(problem) <= proposing_actions.LONGEST_TEXT


@pytest.mark.each_database
def test_who_presses_counts_like_who_writes_and_the_fifth_gets_their_code(
    here: Neighbourhood, visits: Visits
) -> None:
    first = here.trouble("井盖缺失")
    for who in ("resident07", "resident09", "resident11"):
        visits.presses(who, f"/matters/{first.code}", "/also")
    assert here.read(first).signal_id is None
    page = visits.presses("", f"/matters/{first.code}", "/also")
    signal = queries.by_id(here.read(first).signal_id or 0)
    assert (page.path, len(queries.reporters(signal))) == (f"/matters/{signal.code}", 5)
    assert "查询码：" in page.text


def test_only_the_presses_of_a_week_count(here: Neighbourhood, visits: Visits) -> None:
    first = here.trouble("太吵")
    visits.presses("resident07", f"/matters/{first.code}", "/also")
    visits.days(8)
    for number in range(10, 15):
        assert here.read(first).signal_id is None
        visits.presses(f"resident{number}", f"/matters/{first.code}", "/also")
    assert here.read(first).signal_id is not None


def test_what_is_sorted_by_hand_counts_and_so_does_what_came_before_a_new_edition(
    here: Neighbourhood, visits: Visits
) -> None:
    first, *_ = (here.trouble("井盖缺失", f"resident{number}") for number in range(10, 14))
    with begin_write() as now:
        lists.publish(here.as_("officer"), places.place("FT"), "duties", DUTIES[1:], now)
    assert first.code in dict(queries.others_open(here.trouble("井盖缺失", "resident10")))
    last = here.trouble("地上有个洞")
    visits.presses("worker1", f"/matters/{last.code}", "/sort", **{"sort-duty": "FT-D3"})
    assert here.read(first).signal_id == here.read(last).signal_id is not None


def test_who_holds_a_signal_sees_where_each_report_was_marked(here: Neighbourhood, visits: Visits) -> None:
    for number in range(5):
        fields = {"text": "井盖缺失", "lon": str(114_503_000 + number), "lat": "21906500"}
        visits.sends(f"resident1{number}", "/c/FT-LH/matters/new", **fields)
    assert visits.opens("worker1", "/matters/FT-LH-M6").html.count('class="map-dot"') == 5


@pytest.mark.each_database
def test_a_hidden_report_is_in_no_figure_unless_a_neighbour_has_the_same(here: Neighbourhood) -> None:
    def count_reports() -> int:
        db.session.rollback()
        counted = indicators.of_year(2026)[0].figures.counts["of_matters_solved"]
        assert f"居民反映过 {counted} 件事" in Visits(here.app, here.clock).sees("", "/c/FT-LH/matters")
        return counted

    here.begin().trouble()
    advert = here.trouble("低价装修，欢迎来店", "resident07")
    with begin_write() as now:
        filters = {"kind": "matter", "said_id": queries.turns(advert.id)[0].id}
        contribution = db.session.scalars(db.select(Contribution).filter_by(**filters)).one()
        review_actions.report(here.as_("resident30"), contribution, "advertising", "广告", now)
    assert count_reports() == 2
    with begin_write() as now:
        review = db.session.scalars(db.select(WordsReview)).one()
        review_actions.decide(here.as_("moderator"), review, True, "advertising", "是广告", now)
    assert count_reports() == 1
    Visits(here.app, here.clock).sends("resident08", f"/matters/{advert.code}/also")
    assert count_reports() == 2


def test_the_fifth_counts_when_an_office_joins_their_words(here: Neighbourhood, visits: Visits) -> None:
    first, *_ = (here.trouble("井盖缺失", f"resident{number}") for number in range(10, 14))
    last = here.trouble("地上有个洞")
    visits.presses("worker1", f"/matters/{last.code}", "/join", other=first.code)
    assert here.read(first).signal_id == here.read(last).joined_id is not None


def test_who_is_named_for_a_signal_of_a_grids_duty_is_asked(here: Neighbourhood, visits: Visits) -> None:
    here.trouble("垃圾没人收")
    url = f"/matters/{raised(here, '垃圾没人收').code}"
    assert here.as_("officer").name in visits.sees("", url)
    assert all(url in visits.opens(who, "/desk").html for who in ("worker1", "officer"))


def test_a_signal_is_not_left_with_an_office_that_reported_it(here: Neighbourhood, visits: Visits) -> None:
    for who in ("resident05", "worker1", "worker2", "worker3"):
        here.trouble("井盖缺失", who)
    signal = raised(here)
    assert signal.office == "officer"
    assert here.answer(signal, "officer").state == "answered"


def test_a_signal_asks_no_help_of_an_office_that_reported_it(here: Neighbourhood, visits: Visits) -> None:
    for who in ("resident05", "officer", "officer2"):
        here.trouble("垃圾没人收", who)
    url = f"/matters/{raised(here, '垃圾没人收').code}"
    assert url in visits.opens("district", "/desk").html
