"""Mediation over HTTP, to a fulfilled agreement and to every other outcome."""

from __future__ import annotations

import re
from datetime import datetime, timedelta

import pytest

from builders import counter
from builders.visitors import Visits
from micro_projects.community.audit_trail import integrity
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = pytest.mark.integration

REQUEST_TEXT = "楼上半夜拖椅子，我睡不着"


def request_mediation(visits: Visits) -> tuple[str, str]:
    """The first party asks: the address of the case, and the invitation."""
    url = visits.sends("resident01", "/c/FT-LH/mediation/new", kind="neighbours", text=REQUEST_TEXT)
    code = re.search(r"邀请码：([0-9A-Z]{4}(?:-[0-9A-Z]{4}){2})", visits.sees("resident01", url))
    assert code
    return url, code[1]


def create_case_with_both_parties(visits: Visits) -> str:
    """The other party is willing."""
    url, code = request_mediation(visits)
    assert visits.sends("resident05", "/private", code=code.lower(), willing="yes") == url
    return url


def start_mediation(visits: Visits) -> str:
    """Both accept who is proposed."""
    url = create_case_with_both_parties(visits)
    for who in ("resident01", "resident05"):
        visits.sends(who, f"{url}/mediator", answer="yes")
    return url


def find_mediator(visits: Visits, url: str) -> str:
    """Who mediates: whoever of them can read it."""
    readers = [
        who
        for who in ("resident02", "moderator2", "worker3")
        if visits.browser(who).get(url).status_code == 200
    ]
    assert len(readers) == 1
    return readers[0]


def create_signed_agreement(visits: Visits) -> str:
    """An agreement until in three weeks."""
    url = start_mediation(visits)
    until = (visits.clock.now() + timedelta(days=21)).date().isoformat()
    visits.sends(
        find_mediator(visits, url),
        f"{url}/agreement",
        **{"as-text": "晚上十点以后不拖椅子", "as-until": until},
    )
    for who in ("resident01", "resident05"):
        visits.sends(who, f"{url}/agreement/answer", answer="yes")
    page = visits.sees("resident05", url)
    assert "双方已签署协议" in page
    assert "向法院申请司法确认" in page
    return url


@pytest.mark.each_database
@pytest.mark.fast
def test_mediation_runs_from_request_to_fulfilled_agreement(visits: Visits) -> None:
    url = create_case_with_both_parties(visits)
    assert "待您答复" in visits.sees("resident01", "/desk")
    for who in ("resident02", "moderator2", "worker3"):
        visits.sees(who, url, 404)  # nobody mediates before both accept
    visits.sends("resident01", f"{url}/mediator", answer="yes")
    visits.sends("resident01", f"{url}/mediator", 409, answer="yes")
    visits.sends("resident05", f"{url}/mediator", answer="yes")
    who = find_mediator(visits, url)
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
    assert "双方已签署协议" in visits.sees("resident01", url)  # its last day has not passed
    visits.days(1)
    for party in ("resident01", "resident05"):
        visits.sends(party, f"{url}/kept", answer="yes")
    assert "协议已履行" in visits.sees("resident01", url)


def test_party_can_report_agreement_as_unfulfilled(visits: Visits) -> None:
    url = create_signed_agreement(visits)
    visits.days(23)
    visits.sends("resident01", f"{url}/kept", answer="no")
    page = visits.sees("resident05", url)
    assert "未履行" in page
    assert "可向法院起诉" in page


def test_mediation_invitation_can_be_declined_expires_and_refuses_wrong_code(visits: Visits) -> None:
    url, code = request_mediation(visits)
    assert (
        read_refusal(visits.sends("resident01", "/private", 422, code=code, willing="yes"))
        == "mediation_own_code"
    )
    assert (
        read_refusal(visits.sends("resident05", "/private", 422, code="AAAA", willing="yes"))
        == "mediation_code"
    )
    visits.sends("resident05", "/private", code=code, willing="no")
    assert "对方不愿意调解" in visits.sees("resident01", url)
    visits.sees("resident05", url, 404)  # who does not take part reads nothing
    url, code = request_mediation(visits)
    visits.days(31)
    assert "未继续进行" in visits.sees("resident01", url)
    visits.sends("resident05", "/private", 422, code=code, willing="yes")


def test_no_mediator_is_assigned_when_parties_reject_all_candidates(visits: Visits) -> None:
    url = create_case_with_both_parties(visits)
    visits.sends("resident05", f"{url}/mediator", answer="no")
    visits.sends("resident01", f"{url}/mediator", answer="no")
    page = visits.sees("resident01", url)
    assert "没有合适的调解员" in page  # two were free of a conflict
    for who in ("resident02", "moderator2", "worker3"):
        visits.sees(who, url, 404)


def test_recused_mediator_loses_access_and_is_replaced(visits: Visits) -> None:
    url = start_mediation(visits)
    first = find_mediator(visits, url)
    visits.sends(first, f"{url}/recuse")
    visits.sees(first, url, 404)
    for who in ("resident01", "resident05"):
        visits.sends(who, f"{url}/mediator", answer="yes")
    second = find_mediator(visits, url)
    assert second != first
    visits.sends(second, f"{url}/fail", **{"no-text": "可以向法院起诉"})
    assert "可以向法院起诉" in visits.sees("resident05", url)


def test_inactive_or_abandoned_mediation_ends_and_is_erased_after_five_years(visits: Visits) -> None:
    url = start_mediation(visits)
    visits.days(61)
    assert "未继续进行" in visits.sees("resident01", url)
    left = create_case_with_both_parties(visits)
    visits.sends("resident05", f"{left}/leave")
    assert "有一方退出" in visits.sees("resident01", left)
    visits.days(5 * 365 + 3)
    visits.sees("resident01", url, 404)
    assert db.session.scalars(db.text("SELECT count(*) FROM mediation WHERE key IS NOT NULL")).one() == 0


def test_unsigned_agreement_reopens_talks_and_unanswered_follow_up_times_out(visits: Visits) -> None:
    url = start_mediation(visits)
    until = (visits.clock.now() + timedelta(days=30)).date().isoformat()
    agreement = {"as-text": "十点以后不拖椅子", "as-until": until}
    who = find_mediator(visits, url)
    visits.sends(who, f"{url}/agreement", **agreement)
    visits.days(15)
    assert "正在调解" in visits.sees("resident01", url)
    visits.sends(who, f"{url}/agreement", **agreement)
    for party in ("resident01", "resident05"):
        visits.sends(party, f"{url}/agreement/answer", answer="yes")
    visits.days(17)
    visits.days(15)
    assert "未反馈履行情况" in visits.sees("resident01", url)


@pytest.mark.fast
def test_legal_question_is_private_escalates_when_late_and_is_later_erased(visits: Visits) -> None:
    url = visits.sends("resident05", "/c/FT-LH/legal/new", text="房东不退押金怎么办")
    assert "答复居民的法律问题" in visits.sees("worker3", "/desk")
    for who in ("worker1", "moderator2", "admin", "resident06"):
        visits.sees(who, url, 404)
    visits.sends("moderator2", url, 403, text="不知道")
    visits.days(10)
    assert "到期尚无答复记录" in visits.sees("resident05", url)
    assert "到期尚无答复记录" in " ".join(db.session.scalars(db.select(Notification.msgid)))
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
def test_public_mediation_statistics_show_only_coarse_delayed_counts(visits: Visits) -> None:
    for _ in range(6):
        _, code = request_mediation(visits)
        visits.sends("resident05", "/private", code=code, willing="no")
    assert "均不足5件" in visits.sees("", "/c/FT-LH/mediation")  # the quarter is not over
    visits.clock.move_to(datetime(2026, 4, 1, 0, 5, tzinfo=ZONE))
    page = visits.sees("", "/c/FT-LH/mediation")
    assert "邻里相处、噪声" in page
    assert "5件以上" in page  # of six
    assert "借款" not in page


def test_accepting_mediator_from_stale_page_is_refused(visits: Visits) -> None:
    url = create_case_with_both_parties(visits)
    old = visits.opens("resident01", url)
    visits.sends("resident05", f"{url}/mediator", answer="no")
    conflict_page = visits.presses("resident01", old, "/mediator", 409, answer="yes")
    assert read_refusal(conflict_page) == "changed_since_shown"
    assert "您已回答" in visits.presses("resident01", conflict_page, "/mediator", answer="yes").text


def test_signing_agreement_from_stale_page_is_refused(visits: Visits) -> None:
    url = start_mediation(visits)
    until = {"as-until": (visits.clock.now() + timedelta(days=21)).date().isoformat()}
    visits.sends(
        find_mediator(visits, url), f"{url}/agreement", **until, **{"as-text": "晚上十点以后不拖椅子"}
    )
    old = visits.opens("resident01", url)
    visits.sends("resident05", f"{url}/agreement/answer", answer="no")
    visits.sends(
        find_mediator(visits, url), f"{url}/agreement", **until, **{"as-text": "楼下出钱给楼上铺地毯"}
    )
    conflict_page = visits.presses("resident01", old, "/answer", 409, answer="yes")
    assert read_refusal(conflict_page) == "changed_since_shown"
    assert "铺地毯" in conflict_page.text
    assert "您已回答" in visits.presses("resident01", conflict_page, "/answer", answer="yes").text


def abandon_mediation(visits: Visits, url: str, how: str) -> None:
    """A party leaves, or nobody says anything."""
    if how == "left":
        visits.presses("resident01", url, "/leave")
    else:
        visits.days(61)


@pytest.mark.parametrize("how", ["left", "lapsed"])
def test_unaccepted_mediator_cannot_see_abandoned_case(visits: Visits, how: str) -> None:
    url = create_case_with_both_parties(visits)
    visits.presses("resident01", url, "/mediator", answer="yes")
    visits.presses("resident05", url, "/mediator", answer="no")
    visits.presses("resident05", url, "/mediator", answer="yes")  # two acceptances, of two people
    abandon_mediation(visits, url, how)
    for who in ("moderator2", "worker3"):
        visits.sees(who, url, 404)
        assert url not in visits.opens(who, "/private").html
        assert "您的申请有新进展" not in visits.sees(who, "/letters")
    assert REQUEST_TEXT in visits.sees("resident05", url)


@pytest.mark.parametrize("how", ["left", "lapsed"])
def test_accepted_mediator_can_still_read_abandoned_case(visits: Visits, how: str) -> None:
    url = start_mediation(visits)
    who = find_mediator(visits, url)
    abandon_mediation(visits, url, how)
    assert REQUEST_TEXT in visits.sees(who, url)
    assert url in visits.opens(who, "/private").html


def end_term(founded: Founded, login: str) -> None:
    """Somebody mediates no more, from today."""
    db.session.rollback()
    with begin_write() as now:
        account = people_queries.account(login)
        assert account is not None
        query = db.select(RoleHolding).filter_by(person_id=account.person_id)
        term = db.session.scalars(query.where(RoleHolding.role.in_(("mediator", "counsel")))).one()
        place, today = place_queries.by_id(term.place_id), now.astimezone(ZONE).date()
        people_actions.end_role(founded.actor("admin", now), place, term, today, now)


@pytest.mark.parametrize("seen_by_the_clock", [True, False])
def test_proposed_mediator_is_replaced_when_term_ends(
    visits: Visits, founded: Founded, seen_by_the_clock: bool
) -> None:
    url = create_case_with_both_parties(visits)
    first, second = sorted(
        ("moderator2", "worker3"),
        key=lambda who: founded.actor(who, visits.clock.now()).name not in visits.sees("resident01", url),
    )
    visits.presses("resident01", url, "/mediator", answer="yes")
    end_term(founded, first)
    if seen_by_the_clock:
        visits.days(1)
    else:
        visits.presses("resident05", url, "/mediator", answer="yes")
    assert "任期届满" in visits.sees("resident05", url)
    for who in ("resident01", "resident05"):
        visits.sees(second, url, 404)  # what was said of the first does not count for the second
        visits.presses(who, url, "/mediator", answer="yes")
    assert find_mediator(visits, url) == second
    assert "由您调解" in visits.sees(second, "/desk")


@pytest.mark.each_database
def test_ongoing_mediation_gets_new_mediator_when_term_ends(visits: Visits, founded: Founded) -> None:
    url = start_mediation(visits)
    first = find_mediator(visits, url)
    end_term(founded, first)
    visits.days(1)
    visits.sees(first, url, 404)
    for who in ("resident01", "resident05"):
        assert "待您答复" in visits.sees(who, "/desk")
        visits.presses(who, url, "/mediator", answer="yes")
    visits.days(1)
    second = find_mediator(visits, url)
    assert "由您调解" in visits.sees(second, "/desk")
    end_term(founded, second)
    visits.days(1)
    assert "可以向街道司法所申请调解" in visits.sees("resident01", url)


@pytest.mark.parametrize(("seconds", "talking"), [(7, True), (95, False), (3 * 3600, True)])
def test_deadline_to_accept_new_mediator_does_not_depend_on_scheduler_delay(
    visits: Visits, founded: Founded, seconds: int, talking: bool
) -> None:
    url = start_mediation(visits) if talking else create_case_with_both_parties(visits)
    page = visits.sees("resident01", url)
    now = visits.clock.now()
    first = next(who for who in ("moderator2", "worker3") if founded.actor(who, now).name in page)
    ends = midnight(now.date(), ZONE, later=3)
    visits.clock.move_to(ends + timedelta(seconds=seconds))
    end_term(founded, first)
    visits.days(0)
    assert last_minute(ends + timedelta(days=15), lang="zh") in visits.sees("resident01", url)


def test_housemate_of_party_from_other_community_is_not_proposed_as_mediator(visits: Visits) -> None:
    counter.grant_role(visits, "neighbour02", "mediator")
    party, housemate = counter.person_of("neighbour01"), counter.person_of("neighbour02")
    with begin_write():
        people_queries.entry_of(housemate).household = people_queries.entry_of(party).household
    url, code = request_mediation(visits)
    visits.sends("neighbour01", "/private", code=code, willing="yes")
    for _ in range(2):
        visits.presses("resident01", url, "/mediator", answer="no")
    page = visits.sees("resident01", url)
    assert people_queries.names([housemate])[housemate] not in page
    assert "没有合适的调解员" in page


def test_response_deadline_restarts_for_next_proposed_mediator(visits: Visits) -> None:
    url = create_case_with_both_parties(visits)
    visits.days(13)
    visits.presses("resident05", url, "/mediator", answer="no")
    visits.days(13)
    for who in ("resident01", "resident05"):
        visits.presses(who, url, "/mediator", answer="yes")
    assert "正在调解" in visits.sees("resident01", url)


@pytest.mark.each_database
def test_unanswered_legal_question_is_erased_after_five_years(visits: Visits) -> None:
    url = visits.sends("resident05", "/c/FT-LH/legal/new", text="房东不退押金怎么办")
    visits.days(10)
    assert "2031" not in visits.sees("worker3", "/desk")  # no deadline of the counsel's
    visits.days(5 * 365 + 1)
    assert "房东不退押金" in visits.sees("resident05", url)
    visits.days(1)
    visits.sees("resident05", url, 404)
    assert "答复居民的法律问题" not in visits.sees("worker3", "/desk")


@pytest.mark.each_database
def test_legal_question_without_due_date_is_erased_after_five_years(visits: Visits) -> None:
    url = visits.sends("resident05", "/c/FT-LH/legal/new", text="房东不退押金怎么办")
    with begin_write():  # as an earlier version left it
        db.session.execute(db.text("UPDATE legal_question SET due_at = NULL, late = TRUE"))
    visits.days(5 * 365 + 1)
    assert "房东不退押金" in visits.sees("resident05", url)
    visits.days(1)
    visits.sees("resident05", url, 404)


def test_legal_pages_promise_no_answer_when_community_has_no_counsel(
    visits: Visits, founded: Founded
) -> None:
    form = "/c/FT-LH/legal/new"
    assert "5个工作日内答复" in visits.sees("resident05", form)
    end_term(founded, "worker3")
    page = visits.sees("resident05", form)
    assert "目前没有可为您答复的法律顾问" in page
    assert "5个工作日内答复" not in page
    url = visits.sends("resident05", form, text="房东不退押金怎么办")
    for days in (0, 10):
        visits.days(days)
        page = visits.sees("resident05", url)
        assert "目前没有可为您答复的法律顾问" in page
        assert not re.search("前答复|已提醒", page)
    assert "没有法律顾问，请尽快安排" in " ".join(db.session.scalars(db.select(Notification.msgid)))


def test_doctor_does_not_attribute_anonymous_mediation_steps_to_scheduler(visits: Visits) -> None:
    create_signed_agreement(visits)
    assert list(integrity.transitions()) == []
