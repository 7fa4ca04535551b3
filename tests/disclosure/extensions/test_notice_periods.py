"""Notice periods are extended after outages and late posting, and never shortened."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError
from verification.verifying.conftest import run_verifier

from builders import outages
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure import integrity
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.extensions import rules as extension_rules
from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import LogEntry, Notice, PostingReport
from micro_projects.disclosure.log.notifications import EXTENDED
from micro_projects.disclosure.notices import actions
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.indicators import queries as indicator_queries
from micro_projects.verification.evidence import bundle
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]

POSTED = "2026-03-02T09:00+08:00"
ENDS = "2026-03-10T00:00+08:00"
"""24:00 of Monday 9 March: five working days after the Monday of posting."""


def when(text_: str) -> datetime:
    return datetime.fromisoformat(text_)


def local(at: datetime) -> str:
    return at.astimezone(when(ENDS).tzinfo).strftime("%m-%d %H:%M")


@pytest.fixture
def d1(story):
    story.things = story.subjects(2)
    story.code = story.post("D1", story.things)
    return story


def reload_notice(story) -> Notice:
    db.session.rollback()
    return story.notice(story.code)


def simulate_outage(story, since: str, until: str, *, all_of_it: bool = True) -> None:
    """Pages were last served at `since`, and next at `until`."""
    story.at(since)
    with begin_write() as now:
        uptime_actions.beat(CLOCK_ACTOR, True, now)
    while not all_of_it and story.clock.now() < when(until):
        story.clock.forward(timedelta(hours=1))
        with begin_write() as now:
            uptime_actions.beat(CLOCK_ACTOR, False, now)
    story.at(until)
    with begin_write() as now:
        uptime_actions.beat(CLOCK_ACTOR, True, now)


def extended() -> list[dict]:
    rows = db.session.scalars(
        select(LogEntry).where(LogEntry.kind == "notice.extended").order_by(LogEntry.index)
    )
    return [canonical.load({p.name: p.body for p in queries.parts(row)}["facts"]) for row in rows]


# -- outages -------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("since", "until", "ends"),
    [
        ("2026-03-04T09:00+08:00", "2026-03-04T10:59+08:00", "03-10 00:00"),  # under two hours: nothing
        ("2026-03-04T09:00+08:00", "2026-03-04T11:00+08:00", "03-11 00:00"),  # two hours: a working day
        ("2026-03-04T20:00+08:00", "2026-03-06T09:00+08:00", "03-13 00:00"),  # touches three working days
        ("2026-03-07T08:00+08:00", "2026-03-07T20:00+08:00", "03-11 00:00"),  # a Saturday: one at least
        ("2026-03-09T23:40+08:00", "2026-03-09T23:54+08:00", "03-10 00:00"),
        ("2026-03-09T23:40+08:00", "2026-03-09T23:56+08:00", "03-11 00:00"),  # the last evening: a quarter
        ("2026-03-09T23:50+08:00", "2026-03-10T09:00+08:00", "03-10 00:00"),  # only ten minutes of the period
        ("2026-03-09T20:00+08:00", "2026-03-10T09:00+08:00", "03-11 00:00"),
        ("2026-03-09T20:00+08:00", "2026-03-10T23:00+08:00", "03-12 00:00"),  # it took the added day too
        ("2026-03-06T20:00+08:00", "2026-03-18T09:00+08:00", "03-20 00:00"),  # two days, once it is over
        ("2026-03-10T01:00+08:00", "2026-03-10T09:00+08:00", "03-10 00:00"),  # after it was over
    ],
)
def test_extension_length_follows_outage(d1, since, until, ends):
    simulate_outage(d1, since, until)
    d1.tick()
    assert local(reload_notice(d1).ends_at) == ends


@pytest.mark.each_database
def test_extension_is_applied_disclosed_and_notified_once(d1, heard):
    heard.interested[d1.things[0].id] = {d1.actor("resident05").id}
    objection = d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(d1.things[1], "错")
    )
    simulate_outage(d1, "2026-03-04T09:00+08:00", "2026-03-04T15:00+08:00")
    d1.tick()
    d1.tick()
    of_d1 = [e for e in extended() if e["notice"] == d1.code]
    assert len(of_d1) == 1
    assert of_d1[0]["extended_for"] == "outage"
    assert when(of_d1[0]["ends_at"]) == when("2026-03-11T00:00+08:00")
    assert when(of_d1[0]["outage"]["starts_at"]) == when("2026-03-04T09:00+08:00")
    notified = set(
        db.session.scalars(select(Notification.person_id).where(Notification.msgid == EXTENDED["outage"]))
    )
    assert {d1.actor("resident05").id, objection.person_id} <= notified
    reloaded = reload_notice(d1)
    assert local(reloaded.gate_confirmed_at) == "03-11 12:00"
    assert local(reloaded.gate_unconfirmed_at) == "03-13 12:00"


def test_period_end_is_not_announced_while_outage_extension_is_pending(d1, heard):
    def answers(*, box_on: str = "2026-03-10") -> list[str]:
        details, day, codes = ObjectionInput(d1.things[0], "错", affected="住在旁边"), when(box_on).date(), []
        for function, who, *more in (
            (objection_actions.file_objection, "resident01", details),
            (objection_actions.enter_objection, "worker1", details, "赵六", "", day),
            (actions.confirm_letter_box, "worker1"),
        ):
            try:
                d1.do(function, who, reload_notice(d1), *more)
                codes.append("done")
            except Refused as refused:
                codes.append(refused.refusal.code)
        return codes

    d1.at("2026-03-09T21:00+08:00")
    outages.simulate_outage(d1.clock, when("2026-03-10T09:00+08:00"), served=False)
    assert answers() == ["days_owed"] * 3
    page = Visits(d1.app, d1.clock).sees("resident01", f"/notices/{d1.code}/object")
    assert ("不在公示期内" in page, "公示期将顺延" in page) == (False, True)
    page = Visits(d1.app, d1.clock).sees("worker1", f"/notices/{d1.code}")
    assert ("公示期已满" in page, "意见箱待核对" in page, "公示期将顺延" in page) == (False, False, True)
    assert answers(box_on="2026-03-01")[1] == "box_date"
    outages.record_heartbeat(served=True)
    d1.tick()
    assert answers() == ["done", "done", "not_over_yet"]


def test_notice_takes_no_effect_until_outage_is_accounted_for(d1, heard):
    """Down from the last evening until after the gate's time: found late, the gate waits all the same."""
    d1.at(ENDS)
    d1.do(actions.confirm_letter_box, "worker1", d1.notice(d1.code))
    down_since = "2026-03-09T21:00+08:00"
    with begin_write():
        db.session.add(
            Outage(starts_at=when(down_since), ends_at=None, seconds=None, cause="pages", found_at=when(ENDS))
        )
    d1.at("2026-03-10T12:00+08:00")
    d1.tick()
    assert heard.opened == []  # it lasts
    notice = reload_notice(d1)
    with pytest.raises(Refused) as caught, begin_write() as now:
        actions.release(CLOCK_ACTOR, notice, d1.things[0], now)
    assert caught.value.refusal.code == "outage_open"
    with begin_write() as now:
        uptime_actions.beat(CLOCK_ACTOR, True, now)
    d1.tick()
    assert heard.opened == []
    reloaded = reload_notice(d1)
    assert local(reloaded.ends_at) == "03-11 00:00"
    assert reloaded.letter_box_at is None  # it is looked into after the new last day
    d1.clock.forward(timedelta(days=10))
    d1.tick()
    assert len(heard.opened) == 2


def test_objections_are_taken_until_the_new_end(d1):
    simulate_outage(d1, "2026-03-04T09:00+08:00", "2026-03-04T15:00+08:00")
    d1.tick()
    d1.at("2026-03-10T23:59:59+08:00")
    objection = d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(None, "还来得及")
    )
    assert objection.state == "received"


def test_outage_does_not_extend_later_or_released_notices(d1, heard):
    d1.at(ENDS)
    d1.do(actions.confirm_letter_box, "worker1", d1.notice(d1.code))
    d1.at("2026-03-10T12:00+08:00")
    d1.tick()
    with begin_write():
        db.session.add(
            Outage(
                starts_at=when("2026-03-04T09:00+08:00"),
                ends_at=when("2026-03-04T19:00+08:00"),
                seconds=36000,
                cause="all",
                found_at=when(ENDS),
            )
        )
    later = d1.post("E6", d1.subjects(1, first=50))
    before = d1.notice(later).ends_at
    d1.tick()
    assert local(reload_notice(d1).ends_at) == "03-10 00:00"
    assert d1.notice(later).ends_at == before


# -- the sheet -----------------------------------------------------------------------------------------


@pytest.fixture
def unhung(story):
    story.things = story.subjects(1)
    story.code = story.post("D1", story.things)
    return story


def report(story, login="worker1"):
    """The report as it is kept, and what it does to the period."""
    with begin_write() as now:
        notice = story.notice(story.code)
        db.session.add(
            PostingReport(
                notice_id=notice.id, by_id=story.actor(login).id, at=now, board="门口", file_id=None
            )
        )
        db.session.flush()
        extension_actions.posted(story.actor(login), notice, now)


@pytest.mark.not_posted
def test_posting_on_first_working_day_adds_no_extension(unhung):
    unhung.at("2026-03-03T23:59+08:00")
    report(unhung)
    assert local(reload_notice(unhung).ends_at) == "03-10 00:00"


@pytest.mark.not_posted
@pytest.mark.each_database
@pytest.mark.parametrize(
    ("at", "posted", "counted"),
    [
        ("03-03T23:59", False, (0, 0)),
        ("03-03T23:59", True, (1, 1)),
        ("03-04T00:00", False, (0, 2)),  # the notice of the rules is not posted either
        ("03-04T00:00", True, (0, 2)),
    ],
)
def test_the_indicator_counts_a_notice_once_it_is_posted_or_late(unhung, at, posted, counted):
    unhung.at(f"2026-{at}+08:00")

    def count():
        counts = indicator_queries.of_year(2026)[0].figures.counts
        return counts["notices_in_time"], counts["of_notices_in_time"]

    if posted:
        report(unhung)
    assert count() == counted


@pytest.mark.not_posted
def test_late_posting_restarts_notice_period(unhung):
    unhung.at("2026-03-05T10:00+08:00")
    report(unhung)
    assert local(reload_notice(unhung).ends_at) == "03-13 00:00"  # Friday to Thursday
    assert [e["extended_for"] for e in extended()] == ["posted_late"]


@pytest.mark.not_posted
@pytest.mark.each_database
def test_unposted_notice_period_repeats_only_once(unhung, heard):
    unhung.at(ENDS)
    unhung.tick()
    assert local(reload_notice(unhung).ends_at) == "03-17 00:00"
    of_d1 = [e for e in extended() if e["notice"] == unhung.code]
    assert [e["extended_for"] for e in of_d1] == ["unposted"]
    unhung.clock.forward(timedelta(days=20))
    unhung.tick()
    assert [s for s, _ in heard.opened] == [unhung.things[0].id]
    assert len([e for e in extended() if e["notice"] == unhung.code]) == 1


@pytest.mark.not_posted
@pytest.mark.each_database
def test_unposted_notice_takes_no_effect_before_repeat_period(unhung):
    unhung.at(ENDS)
    unhung.clock.forward(timedelta(days=20))
    notice = reload_notice(unhung)
    with pytest.raises(Refused) as caught, begin_write() as now:
        actions.release(CLOCK_ACTOR, notice, unhung.things[0], now)
    assert caught.value.refusal.code == "not_hung"


@pytest.mark.not_posted
def test_posting_during_repeat_period_still_gives_full_period(unhung):
    unhung.at(ENDS)
    unhung.tick()
    unhung.at("2026-03-13T10:00+08:00")
    report(unhung)
    assert local(reload_notice(unhung).ends_at) == "03-21 00:00"


@pytest.mark.not_posted
@pytest.mark.each_database
def test_release_before_later_extension_is_not_considered_early(d1, heard):
    d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(d1.things[1], "错")
    )
    d1.clock.forward(timedelta(days=40))
    d1.tick()
    assert [s for s, _ in heard.opened] == [d1.things[0].id]
    d1.clock.forward(timedelta(hours=1))
    report(d1)
    assert [e["extended_for"] for e in extended() if e["notice"] == d1.code] == ["unposted", "posted_late"]
    assert list(integrity.check_notice_holds()) == []


@pytest.mark.not_posted
def test_unposted_notice_is_extended_before_release_after_forty_idle_days(unhung, heard):
    unhung.clock.forward(timedelta(days=40))
    unhung.tick()
    assert [e["extended_for"] for e in extended() if e["notice"] == unhung.code] == ["unposted"]
    assert len(heard.opened) == 1  # the second run is over by now, too


# -- never shorter -------------------------------------------------------------------------------------


@pytest.mark.each_database
def test_database_allows_only_recorded_extensions_of_notice_period(d1):
    for change in (
        "ends_at = '2026-03-05 16:00:00'",
        "ends_at = '2026-03-20 16:00:00'",  # longer, but no row says why
        "ends_at = NULL",
        "gate_unconfirmed_at = '2026-03-10 16:00:00'",
        "gate_confirmed_at = NULL",
    ):
        with pytest.raises(DBAPIError, match="notice_"), begin_write():
            db.session.execute(text(f"UPDATE notice SET {change} WHERE code = '{d1.code}'"))
    simulate_outage(d1, "2026-03-04T09:00+08:00", "2026-03-04T15:00+08:00")
    d1.tick()
    for statement in ("UPDATE notice_extension SET reason = 'unposted'", "DELETE FROM notice_extension"):
        with pytest.raises(DBAPIError), begin_write():
            db.session.execute(text(statement))


def test_only_scheduler_extends_periods(d1):
    notice = d1.notice(d1.code)
    with pytest.raises(Refused) as caught:
        d1.do(extension_actions.never_posted, "admin", notice)
    assert caught.value.refusal.code == "not_allowed"


def test_extension_skips_calendar_holidays(d1):
    calendar = place_queries.calendar()
    # over the National Day holiday of 2026 the next working day is far
    longer = extension_rules.by_days(when("2026-10-01T00:00+08:00"), 1, calendar)
    assert longer.ends > when("2026-10-07T00:00+08:00")
    assert longer.gate_confirmed > longer.ends


def test_verifier_accepts_extension_for_outage_outlasting_period(d1, tmp_path):
    simulate_outage(d1, "2026-03-06T20:00+08:00", "2026-03-18T09:00+08:00")
    d1.tick()
    d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(None, "还来得及")
    )
    (tmp_path / "year.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run_verifier(tmp_path / "year.zip")[1]["findings"] == []
