"""The demo's first page: Lianhua delivers one batch, votes on a second and collects proposals for a third."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from functools import partial

from micro_projects.demo import (
    banking,
    deliberating,
    district,
    executing,
    listing,
    meeting,
    neighbours,
    notice_stops,
    paperwork,
    proposing,
    resolving,
    side_by_side,
    viewpoints,
    watching,
)
from micro_projects.demo.casting import GUIYUAN, LIANHUA, MEILIN, ZHUYUAN, Cast
from micro_projects.demo.ideas import THIS_YEAR
from micro_projects.demo.showcase_ideas import IN_DELIVERY, ON_BALLOT
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import FIRST_DAYS, FIT, SIMPLIFIED_RULES, Year
from micro_projects.web.formatting import ZONE

FIRST_BATCH_AGE, SECOND_BATCH_AGE, THIRD_BATCH_AGE = (timedelta(days=days) for days in (133, 70, 33))
SESSION_TOPIC = "暑假期间活动室怎么开放"
_VOTED = 58
_BALLOTS = ((0, 4), (3, 4), (1, 3), (4, 5), (0, 2, 4), (3,), (0, 4), (2, 3, 5), (1, 4), (0, 3, 4))
"""The early voters' choices, as positions in `ON_BALLOT`."""


def play_district(stage: Stage, present: datetime) -> None:
    """Create the demo district and simulate it up to `present`.

    Batches belong to one calendar year. Where the three would straddle New Year, Lianhua has only one.
    """
    if district.morning(present - FIRST_BATCH_AGE).year != present.astimezone(ZONE).year:
        district.play(stage, present)
        return
    district.play_last_year(stage, present)
    stories: list[tuple[Cast, timedelta, side_by_side.Story]] = [
        (LIANHUA, FIRST_BATCH_AGE, partial(_deliver_first_batch, present=present)),
        (LIANHUA, SECOND_BATCH_AGE, partial(_vote_on_second_batch, present=present)),
        (LIANHUA, THIRD_BATCH_AGE, partial(_collect_third_batch, present=present)),
        (MEILIN, district.BEGAN[MEILIN], district._simulate_until_session),
        (GUIYUAN, district.BEGAN[GUIYUAN], district._simulate_until_vote),
        (ZHUYUAN, district.BEGAN[ZHUYUAN], district._simulate_until_notice),
    ]
    side_by_side.play(stage, [(cast, district.morning(present - age), story) for cast, age, story in stories])


def _deliver_first_batch(stage: Stage, present: datetime) -> None:
    batch = district._prepare_year(stage)
    batch.first_days = FIRST_DAYS | {"executing_from": 122}  # the second batch keeps these intervals
    batch.open_cycle()
    batch.propose(IN_DELIVERY)
    _screen_proposals(stage, list(batch.codes))
    _prepare_ballot(batch)
    batch.decide()
    _deliver(stage, list(batch.codes), present)


def _deliver(stage: Stage, codes: Sequence[str], present: datetime) -> None:
    """On paper, leave one project settled and one that lacks only its final account.

    On screen, leave one half done, a class to sign up for, and an award on public notice.
    """
    works = [executing.known(stage, code) for code in codes]
    handrails, roof, paving, course, kitchen = works
    on_paper, on_screen = [handrails, roof], [course, kitchen]
    for work in (paving, *on_screen):
        work.days = executing.LONG_TERM
    opens = executing.collect_bids(stage, on_screen, executing.QUOTED[2:])
    executing.draw_supervisors(stage, works)
    stage.go(max(stage.clock.at, opens + timedelta(minutes=5)))
    for work, shares in zip(on_paper, executing.QUOTED, strict=False):
        paperwork.compare(stage, work, shares)
    for work in on_screen:
        executing.award(stage, work)
    proposing.see_through(stage, *(f"{work.code}-E1" for work in (*on_paper, *on_screen)))
    for work in on_paper:
        paperwork.sign_contract(stage, work)
        watching.post_photo(stage, work, "before")
    executing.contract(stage, on_screen)
    banking.send_order(stage)
    _schedule_classes(stage, course, present)
    stage.to_hour(9, days=4)
    for work in (*on_paper, kitchen):
        watching.visit(stage, work)
        watching.post_photo(stage, work)
    executing.milestone(stage, kitchen, 1)
    executing.pay(stage, [(kitchen, "milestone:1", kitchen.parts[0])])
    banking.send_order(stage)
    opens = executing.collect_bids(stage, [paving])
    stage.to_hour(9, days=3)
    for work in on_paper:
        watching.post_photo(stage, work, "after")
        paperwork.file_form(
            stage, work, "acceptance", text="按合同完成，做得结实。", maintainer="莲花物业服务中心"
        )
    proposing.see_through(stage, *(f"{work.code}-E3" for work in on_paper))
    for work in on_paper:
        paperwork.pay(stage, work)
    watching.report(stage, on_paper)
    paperwork.file_form(stage, handrails, "account")
    paperwork.set_up_table(stage)
    stage.go(max(stage.clock.at, opens + timedelta(minutes=5)))
    _wait_for_last_working_day(stage, present)
    executing.award(stage, paving)
    notice_stops.post(stage, f"{paving.code}-E1")


def _schedule_classes(stage: Stage, course: executing.Work, present: datetime) -> None:
    """Announce four weekly classes from just after `present`, and have neighbours take some of the places."""
    path = f"/projects/{course.code}/activities"
    page = stage.by(course.contractor).submit(
        f"{path}/new",
        day=f"{(present + timedelta(days=3)).astimezone(ZONE):%Y-%m-%d}",
        starts="09:30",
        ends="11:00",
        contact="陈老师 0000-7654321",
        capacity="20",
        weeks="4",
    )
    for number, count in ((1, 12), (2, 5)):
        for login in resolving.VOTERS[:count]:
            stage.by(login).submit(f"{path}/{number}", f"/{number}/join")
    stage.step("X5", "承接单位安排活动，居民报名", page)


def _vote_on_second_batch(stage: Stage, present: datetime) -> None:
    """Leave a vote open, with some ballots cast."""
    batch = _open_next_batch(stage, cut_off=present - timedelta(days=45))
    batch.propose(ON_BALLOT)
    _screen_proposals(stage, list(batch.codes))
    _prepare_ballot(batch)
    round_code = f"{batch.code}-R1"
    choices = list(batch.codes)
    stage.until(lambda: resolving.state_of(stage, round_code) == "open", 60, f"round {round_code} opens")
    for number, login in enumerate(resolving.VOTERS[:_VOTED]):
        marks = _BALLOTS[number % len(_BALLOTS)]
        resolving.cast(stage, round_code, login, [choices[index] for index in marks])


def _collect_third_batch(stage: Stage, present: datetime) -> None:
    """Leave a batch collecting proposals, with a conversation, a service request and a convened session."""
    listing.publish(stage)
    batch = _open_simplified_batch(stage)
    batch.propose(THIS_YEAR, every=3)
    _screen_proposals(stage, list(batch.codes)[:2])
    viewpoints.converse(stage, days=30)
    neighbours.wonder(stage)
    neighbours.open_services(stage)
    _wait_for_last_working_day(stage, present)
    stage.by("moderator").submit(
        f"/c/{batch.place}/sessions/new",
        starts_at=f"{(present + timedelta(days=4)).astimezone(ZONE):%Y-%m-%d}T15:00",
        venue="社区党群服务中心二楼议事厅",
        topics=SESSION_TOPIC,
    )


def _open_next_batch(stage: Stage, cut_off: datetime) -> Year:
    """Open the year's next batch and return its script."""
    batch = Year(stage, stage.clock.at.astimezone(ZONE).year)
    page = stage.by("moderator").submit(
        f"{batch.base}/batches/new", cut_off=f"{cut_off.astimezone(ZONE):%Y-%m-%d}"
    )
    stage.step("C1", "沿用规则开启下一批", page)
    batch.base = page.path
    batch.code = f"{batch.place}-{page.path.rpartition('/')[2]}"
    notice_stops.post(stage, f"{batch.code}-C1")
    return batch


def _open_simplified_batch(stage: Stage) -> Year:
    """Have the council adopt the simplified procedure for the third batch, in which visitors propose."""
    batch = district._prepare_year(stage)
    batch.first_days = FIRST_DAYS
    batch.rules = SIMPLIFIED_RULES
    batch.plan_url += f"?batch_of={batch.year}"
    batch.base += "B3"
    batch.code += "B3"
    batch.open_cycle()
    return batch


def _screen_proposals(stage: Stage, codes: Sequence[str]) -> None:
    """Pass each proposal at screening."""
    for code in codes:
        proposing.screen(stage, code, reason=FIT)


def _prepare_ballot(batch: Year) -> None:
    """Take the screened proposals through two notices, the council and the ballot conditions (P5–P10)."""
    stage = batch.stage
    proposing.see_through(stage, f"{batch.code}-D1")
    stage.until(lambda: bool(batch.in_state("deliberating")), 30, "deliberation begins")
    for code, idea in batch.codes.items():
        deliberating.opine(stage, code, idea.price, idea.counted)
    meeting.hold(stage, batch.place, batch.choose_votes)
    proposing.see_through(stage, f"{batch.code}-D2")
    for code in batch.codes:
        deliberating.meet_conditions(stage, code)


def _wait_for_last_working_day(stage: Stage, present: datetime) -> None:
    """Advance to the last weekday morning that is at least two days before `present`, unless it has passed."""
    stage.go(max(stage.clock.at, district.morning(present - timedelta(days=2))))
