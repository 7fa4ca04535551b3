"""A signal covers the reporters, neighbours and text of all the reports that it groups."""

from __future__ import annotations

import pytest

from builders.problem_reports import DUTIES, Neighbourhood
from builders.visitors import Visits
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.moderation import review_actions
from micro_projects.deliberation.moderation.models import Contribution, ModerationReview
from micro_projects.deliberation.moderation.rules import GROUNDS
from micro_projects.extensions import db
from micro_projects.neighbourhood.duty_lists import actions as duty_list_actions
from micro_projects.neighbourhood.indicators import queries as indicator_queries
from micro_projects.neighbourhood.problem_reports import funding_actions
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.actions import GuestReporter
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.web.transactions import begin_write
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def visits(here: Neighbourhood) -> Visits:
    return Visits(here.app, here.clock)


def raise_signal(here: Neighbourhood, text: str = "井盖缺失") -> ServiceRequest:
    """More report what one has, until they are five: the signal."""
    more = (here.read(here.trouble(text, f"resident{number:02d}")) for number in (7, 9, 11, 13))
    return queries.by_id(next(report.signal_id for report in more if report.signal_id))


def assert_asked_to_confirm(here: Neighbourhood, visits: Visits, signal: ServiceRequest, who: str) -> None:
    """After the answer: by letter, on the desk, and their word counts."""
    here.answer(signal, "worker1")
    assert "已答复，请确认是否解决" in visits.sees(who, "/letters")
    assert visits.opens(who, "/desk").html.count('data-step="matter.reply"') == 1
    visits.presses(who, f"/matters/{signal.code}", "/reply", solved="yes")
    assert here.read(signal).state == "solved"


@pytest.mark.parametrize("who", ["resident05", "resident07", "resident20"])
def test_all_reporters_merged_into_signal_are_asked_to_confirm(
    here: Neighbourhood, visits: Visits, who: str
) -> None:
    visits.presses("resident20", f"/matters/{here.trouble('井盖缺失').code}", "/also")
    signal = raise_signal(here)
    assert "已合并办理" in visits.sees(who, "/letters")
    assert_asked_to_confirm(here, visits, signal, who)


@pytest.mark.each_database
def test_upgrade_attaches_missed_co_reporters_to_signal(here: Neighbourhood, visits: Visits) -> None:
    first = here.trouble("地上有个洞")
    visits.presses("resident20", f"/matters/{first.code}", "/also")
    here.trouble("井盖缺失", "resident03")
    signal = raise_signal(here)
    with begin_write() as now:  # as an earlier release took it in: its neighbour still points at it
        taken = {"state": "joined", "state_since": now, "joined_id": signal.id, "signal_id": signal.id}
        db.session.execute(
            db.update(ServiceRequest).where(ServiceRequest.id == first.id).values(**taken, due_at=None)
        )
    assert here.as_("resident20").id not in queries.reporters(signal)
    run_upgrade_steps()
    assert_asked_to_confirm(here, visits, here.read(signal), "resident20")


def test_neighbour_can_join_signal_and_confirm_answer(here: Neighbourhood, visits: Visits) -> None:
    here.trouble("井盖缺失")
    signal = raise_signal(here)
    assert "感谢您的反映" in visits.presses("resident20", f"/matters/{signal.code}", "/also").text
    assert_asked_to_confirm(here, visits, here.read(signal), "resident20")


def test_worker_who_joined_report_gets_no_task_to_answer_it(here: Neighbourhood, visits: Visits) -> None:
    url = f"/matters/{here.trouble('井盖缺失').code}"
    visits.sends("worker2", f"{url}/also")
    assert [who for who in ("worker1", "worker2") if url in visits.opens(who, "/desk").html] == ["worker1"]


def raise_signal_with_unmoderated_text(here: Neighbourhood) -> ServiceRequest:
    """A signal whose first report came without an account."""
    here.trouble("井盖缺失，就在三栋门口", "", stranger=GuestReporter())
    return raise_signal(here)


def test_unmoderated_signal_text_is_revealed_by_review_but_not_by_joining(
    here: Neighbourhood, visits: Visits
) -> None:
    url = f"/matters/{raise_signal_with_unmoderated_text(here).code}"
    assert "三栋门口" not in visits.presses("", url, "/also").text + visits.sees("resident07", url)
    assert "三栋门口" in visits.sees("worker1", url)
    assert "尚未公开" not in visits.presses("worker1", url, "/show").text
    assert "三栋门口" in visits.sees("resident20", url)


def test_answering_signal_publishes_its_unmoderated_reports(here: Neighbourhood, visits: Visits) -> None:
    signal = raise_signal_with_unmoderated_text(here)
    assert "三栋门口" in visits.sees("worker1", f"/supervise/matters/{signal.code}")
    here.answer(signal, "worker1")
    assert "三栋门口" in visits.sees("resident20", f"/matters/{signal.code}")


def proposal_text_from_signal(here: Neighbourhood, signal: ServiceRequest) -> str:
    """What a proposal or an urgent order of it begins with."""
    with begin_write() as now:
        funding_actions.mark_needs_funding(here.as_("worker1"), signal, "要换二十个", now)
    return funding_actions.build_proposal_text(here.read(signal)).problem


def test_proposal_from_signal_omits_duplicate_unmoderated_and_hidden_text(here: Neighbourhood) -> None:
    rude = queries.list_history_entries(here.trouble("井盖缺失，都怪老王", "resident07").id)[0].id
    ground = next(iter(GROUNDS))
    with begin_write() as now:
        contribution = db.session.scalars(
            db.select(Contribution).filter_by(kind="matter", said_id=rude)
        ).one()
        review_actions.report(here.as_("resident30"), contribution, ground, "骂人", now)
    with begin_write() as now:
        review = db.session.scalars(db.select(ModerationReview)).one()
        review_actions.decide(here.as_("moderator"), review, True, ground, "点名指责邻居", now)
    signal = raise_signal_with_unmoderated_text(here)
    assert proposal_text_from_signal(here, signal) == f"井盖缺失\n要换二十个\n（居民反映 {signal.code}）"


def test_proposal_from_signal_truncates_reports_to_fit_cost_reason(here: Neighbourhood) -> None:
    for number in range(5, 10):
        last = here.read(here.trouble(f"井盖缺失{number}" + "很危险" * 300, f"resident{number:02d}"))
    assert last.signal_id is not None
    signal = queries.by_id(last.signal_id)
    problem = proposal_text_from_signal(here, signal)
    assert problem.startswith("井盖缺失5")
    assert problem.endswith(f"要换二十个\n（居民反映 {signal.code}）")
    assert len(problem) <= funding_actions.LONGEST_TEXT


@pytest.mark.each_database
def test_co_reporters_count_towards_signal_and_fifth_gets_tracking_code(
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


def test_only_co_reports_from_past_week_count_towards_signal(here: Neighbourhood, visits: Visits) -> None:
    first = here.trouble("太吵")
    visits.presses("resident07", f"/matters/{first.code}", "/also")
    visits.days(8)
    for number in range(10, 15):
        assert here.read(first).signal_id is None
        visits.presses(f"resident{number}", f"/matters/{first.code}", "/also")
    assert here.read(first).signal_id is not None


def test_signal_counts_manually_categorised_reports_and_older_list_versions(
    here: Neighbourhood, visits: Visits
) -> None:
    first, *_ = (here.trouble("井盖缺失", f"resident{number}") for number in range(10, 14))
    with begin_write() as now:
        duty_list_actions.publish(here.as_("officer"), place_queries.place("FT"), "duties", DUTIES[1:], now)
    assert first.code in dict(queries.others_open(here.trouble("井盖缺失", "resident10")))
    last = here.trouble("地上有个洞")
    visits.presses("worker1", f"/matters/{last.code}", "/sort", **{"sort-duty": "FT-D3"})
    assert here.read(first).signal_id == here.read(last).signal_id is not None


def test_signal_handler_sees_position_of_each_report(here: Neighbourhood, visits: Visits) -> None:
    for number in range(5):
        fields = {"text": "井盖缺失", "lon": str(114_503_000 + number), "lat": "21906500"}
        visits.sends(f"resident1{number}", "/c/FT-LH/matters/new", **fields)
    assert visits.opens("worker1", "/matters/FT-LH-M6").html.count('class="map-dot"') == 5


@pytest.mark.each_database
def test_hidden_report_is_excluded_from_statistics_unless_neighbour_joins(here: Neighbourhood) -> None:
    def count_reports() -> int:
        db.session.rollback()
        counted = indicator_queries.of_year(2026)[0].figures.counts["of_matters_solved"]
        assert f"居民共反映 {counted} 件问题" in Visits(here.app, here.clock).sees("", "/c/FT-LH/matters")
        return counted

    here.begin().trouble()
    advert = here.trouble("低价装修，欢迎来店", "resident07")
    with begin_write() as now:
        filters = {"kind": "matter", "said_id": queries.list_history_entries(advert.id)[0].id}
        contribution = db.session.scalars(db.select(Contribution).filter_by(**filters)).one()
        review_actions.report(here.as_("resident30"), contribution, "advertising", "广告", now)
    assert count_reports() == 2
    with begin_write() as now:
        review = db.session.scalars(db.select(ModerationReview)).one()
        review_actions.decide(here.as_("moderator"), review, True, "advertising", "是广告", now)
    assert count_reports() == 1
    Visits(here.app, here.clock).sends("resident08", f"/matters/{advert.code}/also")
    assert count_reports() == 2


def test_staff_merge_of_fifth_report_raises_signal(here: Neighbourhood, visits: Visits) -> None:
    first, *_ = (here.trouble("井盖缺失", f"resident{number}") for number in range(10, 14))
    last = here.trouble("地上有个洞")
    visits.presses("worker1", f"/matters/{last.code}", "/join", other=first.code)
    assert here.read(first).signal_id == here.read(last).joined_id is not None


def test_signal_for_grid_duty_gives_task_to_worker_and_named_officer(
    here: Neighbourhood, visits: Visits
) -> None:
    here.trouble("垃圾没人收")
    url = f"/matters/{raise_signal(here, '垃圾没人收').code}"
    assert here.as_("officer").name in visits.sees("", url)
    assert all(url in visits.opens(who, "/desk").html for who in ("worker1", "officer"))


def test_signal_skips_office_whose_staff_all_reported_it(here: Neighbourhood, visits: Visits) -> None:
    for who in ("resident05", "worker1", "worker2", "worker3"):
        here.trouble("井盖缺失", who)
    signal = raise_signal(here)
    assert signal.office == "officer"
    assert here.answer(signal, "officer").state == "answered"


def test_signal_help_request_skips_office_whose_staff_all_reported_it(
    here: Neighbourhood, visits: Visits
) -> None:
    for who in ("resident05", "officer", "officer2"):
        here.trouble("垃圾没人收", who)
    url = f"/matters/{raise_signal(here, '垃圾没人收').code}"
    assert url in visits.opens("district", "/desk").html
