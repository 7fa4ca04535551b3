"""A round's exceptional paths: holds, low turnout, ties, voiding and a council vote instead."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
from flask import current_app
from sqlalchemy import event, func, select
from sqlalchemy.orm import Session

from builders import outages
from builders.conditions import give_opinions
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel import random_draw as kernel_random_draw
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting import hooks, integrity, round_timeline
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.decryption import progress
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import actions as round_actions
from micro_projects.voting.rounds import announcements, keys, notifications, queries, roots
from micro_projects.voting.rounds.models import Round
from micro_projects.web.formatting import ZONE, last_minute, moment
from micro_projects.web.i18n.messages import format_message
from micro_projects.web.transactions import begin_write
from support.lookups import find_result_notice
from support.state_cache import cached_state
from support.task_lists import find_task_lines, list_package_tasks
from support.voting import CONDITIONS, VotingScenario

pytestmark = pytest.mark.integration

NOW_KINDS = select(LogEntry.kind).order_by(LogEntry.log_id, LogEntry.index)


@pytest.fixture
@cached_state
def frozen(story: VotingScenario) -> VotingScenario:
    """A frozen round that opens and closes at midnight, as real ones do, since extensions count whole days."""
    story.to(midnight(story.clock.now().astimezone(ZONE).date(), ZONE, 1))
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    return story


def states() -> dict[str, str]:
    return {p.title: p.state for p in db.session.scalars(select(Proposal))}


@pytest.mark.fast
def test_frozen_round_is_disclosed_with_its_hashes(frozen: VotingScenario) -> None:
    round_ = frozen.round
    assert round_.code == "FT-LH-2026-R1"
    assert round_.budget == Money.yuan(1_800_000)
    assert round_.roll_size == 300
    assert states() == {"长者饭堂": "on_ballot", "夜间照明": "on_ballot", "健身角": "on_ballot"}
    entry = next(e for e in log_queries.entries_of(round_.ref) if e.kind == "round.frozen")
    facts = next(p.body for p in log_queries.parts(entry) if p.name == "facts")
    assert facts is not None
    assert round_.frozen_hash.hex() in facts.decode()
    for line in queries.projects(round_.id):
        assert line.text_hash is not None
        assert line.text_hash.hex() in facts.decode()
        assert hooks.resolved_hash(line.proposal_id) is None  # not counted yet


def test_ballot_cost_is_price_from_professional_opinion(story: VotingScenario) -> None:
    story.open_cycle()
    a, b = both = [story.propose("一", 10_000), story.propose("二", 20_000)]
    story.deliberate(both)
    with begin_write() as now:
        give_opinions(story.actor("officer"), a, Money.yuan(12_345), now)
        for proposal in both:
            audit_trail.apply_transition(proposal, MACHINE, "advance", by=CLOCK_ACTOR, at=now)
        story.meet(both, CONDITIONS, now)
    story.disclose("D2", both)
    story.freeze()
    costs = {line.proposal_id: line.cost for line in queries.projects(story.round.id)}
    assert costs == {a.id: Money.yuan(12_345), b.id: Money.yuan(20_000)}


def test_proposal_with_unmet_condition_delays_freezing_then_is_deferred(story: VotingScenario) -> None:
    story.open_cycle()
    story.advance({"齐备": 10_000, "缺同意": 20_000}, [c for c in CONDITIONS if c != "consent"])
    ready = db.session.scalars(select(Proposal).where(Proposal.title == "齐备")).one()
    with begin_write() as now:
        story.meet([ready], ["consent"], now)
    story.pass_days(20)
    assert not queries.of_cycle(story.cycle.id)
    story.freeze()
    assert states() == {"齐备": "on_ballot", "缺同意": "deferred"}
    late = db.session.scalars(select(Proposal).where(Proposal.title == "缺同意")).one()
    sent = db.session.scalars(select(Notification).where(Notification.url == f"/proposals/{late.code}")).all()
    assert [
        notification.person_id for notification in sent if notification.msgid == notifications.DEFERRED
    ] == [late.author_id]
    waited = story.clock.now() - story.round.state_since
    assert waited < timedelta(days=1)


@pytest.mark.parametrize("seconds", [7.25, 95])
def test_extended_vote_ends_at_midnight_when_scheduler_runs_slightly_late(
    voting: VotingScenario, seconds: float
) -> None:
    first = voting.round.closes_at
    voting.to(first + timedelta(seconds=seconds))
    assert last_minute(voting.round.closes_at, lang="zh") == "2026年4月14日 周二 24:00"
    assert last_minute(double_entry_queries.deadline(voting.round), lang="zh") == "2026年4月17日 周五 24:00"
    assert voting.round.closes_at == first + timedelta(days=5)


def test_vote_extended_hours_late_gets_full_extension_from_then(voting: VotingScenario) -> None:
    late = voting.round.closes_at + timedelta(hours=9)
    voting.to(late)
    assert voting.round.closes_at == late + timedelta(days=5)


@pytest.mark.parametrize("few", [500, 1], ids=["in one act", "by the clock"])
@pytest.mark.fast
def test_low_turnout_extends_vote_once_then_council_decides(
    voting: VotingScenario, monkeypatch, few: int
) -> None:
    monkeypatch.setattr(round_actions, "FEW", few)
    monkeypatch.setattr(decryption_actions, "AT_ONCE", few)
    first = voting.round.closes_at
    voting.cast_many([[voting.codes[0]]] * 3)
    round_ = voting.close()
    assert round_.state == "open"
    assert round_.extended_from == first
    assert round_.closes_at == first + timedelta(days=5)
    voting.cast("resident04", voting.codes[1])
    round_ = voting.close()
    assert (round_.state, round_.resolve_by, round_.opened_at) == ("reconciled", "council", None)
    assert not queries.records(round_.id)
    assert not queries.sealed(round_.id)
    assert round_.key_destroyed_at is not None
    assert queries.turnout(round_.id) == {"web": 4}
    due = hooks.proposals_due(round_.place_id, voting.clock.now())
    assert [d.code for d in due] == voting.codes
    with begin_write() as now:
        for item, choice in zip(due, ("carry", "lose", "carry"), strict=True):
            hooks.proposal_decided(item.subject.id, choice, voting.actor("moderator"), now)
    voting.to(voting.clock.now())
    assert voting.round.state == "adopted"
    assert sorted(states().values()) == ["not_funded", "selected", "selected"]
    assert find_result_notice(voting.round.id) is not None


def test_round_with_minimum_turnout_is_counted_without_extension(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 15)  # 5 % of 300
    assert voting.close().state == "counted"


@pytest.mark.each_database
def test_closing_roots_include_ballot_cast_after_precomputation(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 15)
    ahead = roots.compute_roots(voting.round)
    voting.cast("resident16", voting.codes[1])
    voting.clock.move_to(voting.round.closes_at)
    with begin_write() as now:
        round_actions.close_round(CLOCK_ACTOR, voting.round, now, ahead)
    round_ = voting.round
    assert round_.state == "closed"
    assert ahead.ballots != round_.sealed_root
    assert (round_.mark_root, round_.sealed_root) == (
        roots.compute_roots(round_).marks,
        roots.compute_roots(round_).ballots,
    )


def test_council_decides_instead_of_residents_when_ruleset_says_so(story: VotingScenario) -> None:
    story.open_cycle(resolve_by="council", pool=500_000_00)
    story.advance({"一": 300_000, "二": 200_000, "三": 100_000})
    story.freeze()
    story.pass_days(30)
    assert story.round.state == "frozen"
    for page in ("/c/FT-LH/2026", "/c/FT-LH/2026/proposals"):
        shown = current_app.test_client().get(page).text
        assert "居民议事会逐项表决" in shown
        assert ">居民投票<" not in shown
    due = hooks.proposals_due(story.round.place_id, story.clock.now())
    for item in due:
        with begin_write() as now:
            hooks.proposal_decided(item.subject.id, "carry", story.actor("moderator"), now)
    # 450,000 to decide over: the second no longer fits
    assert states() == {"一": "selected", "二": "not_funded", "三": "selected"}
    assert story.round.state == "adopted"
    with pytest.raises(Refused, match="not_counted"), begin_write() as now:
        hooks.proposal_decided(due[0].subject.id, "carry", story.actor("moderator"), now)


def current_step_text(round_: Round) -> str:
    """What its page says of the step that is going on."""
    with current_app.test_request_context():
        steps = round_timeline.build_timeline(
            round_, {}, round_timeline.load_pending_state(round_), round_.state_since
        )
    return next(step.text for step in steps if step.state == "now")


def test_exact_tie_is_decided_by_public_draw(story: VotingScenario) -> None:
    story.open_cycle(pool=500_000_00)  # 450,000 to decide over
    story.advance({"一": 300_000, "二": 300_000})
    story.freeze()
    story.to(story.round.opens_at)
    code_a, code_b = story.codes
    story.cast_many([[code_a]] * 10 + [[code_b]] * 10)
    round_ = story.close()
    assert round_.state == "reconciled"
    draw = queries.tie_lot(round_.id)
    assert draw is not None
    assert draw.number_source == round_.number_source
    assert not queries.result(round_.id)[0].tally
    assert "第 3 个，共 5 个" not in current_step_text(round_)
    with progress.track(round_.code) as tell:
        tell(2, 5)
        assert "第 3 个，共 5 个" in current_step_text(round_)
    assert progress.read(round_.code) is None
    story.to(draw.number_due_at)
    for login in ("moderator", "affairs"):
        by = story.actor(login)
        with begin_write() as now:
            random_draws.enter_number(by, queries.tie_lot(round_.id), "042", now)
    story.to(story.clock.now())
    round_ = story.round
    assert round_.state == "counted"
    draw = queries.tie_lot(round_.id)
    places = {place.code: place.member_id for place in log_queries.draw_entrants(draw.id)}
    drawn = kernel_random_draw.draw(places, draw.log_root, "042").order
    first = next(line for line in queries.projects(round_.id) if line.id == places[drawn[0]])
    funded = [li.project.code for li in queries.result(round_.id) if li.allocation and li.allocation.funded]
    assert funded == [first.code]
    assert round_.key_destroyed_at is not None


def ask_void(story: VotingScenario) -> None:
    by, round_ = story.actor("council01"), story.round
    with begin_write() as now:
        result_actions.ask_void(by, round_, "channel", "网站在最后一天下午打不开。", now)


def decide_void(story: VotingScenario, choice: str = "carry") -> None:
    by, round_ = story.actor("moderator"), story.round
    with begin_write() as now:
        hooks.void_decided(round_.id, choice, by, now)


def test_tie_draw_task_disappears_when_round_is_voided(story: VotingScenario) -> None:
    story.open_cycle(pool=500_000_00)
    story.advance({"一": 300_000, "二": 300_000})
    story.freeze()
    story.to(story.round.opens_at)
    first, second = story.codes
    story.cast_many([[first]] * 10 + [[second]] * 10)
    story.close()
    assert find_task_lines(story.actor("worker1"), story.clock.now(), "公开抽签")
    ask_void(story)
    decide_void(story)
    assert not find_task_lines(story.actor("worker1"), story.clock.now(), "公开抽签")


def test_voided_round_is_repeated_and_second_void_needs_district_consent(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    assert sorted(states().values()) == ["not_funded", "not_funded", "selected"]
    ask_void(voting)
    assert [d.code for d in hooks.voids_due(voting.round.place_id, voting.clock.now())] == ["FT-LH-2026-R1"]
    decide_void(voting)
    assert voting.round.state == "void"
    assert set(states().values()) == {"on_ballot"}
    voided_at = voting.clock.now()
    voting.pass_days(1)
    assert voting.round.code == "FT-LH-2026-R2"
    assert voting.round.opens_at <= voided_at + timedelta(days=30)
    voting.to(voting.round.opens_at)
    voting.cast_many([[voting.codes[1]]] * 16)
    assert voting.close().state == "counted"
    # a second void needs the district
    ask_void(voting)
    assert hooks.voids_due(voting.round.place_id, voting.clock.now()) == []
    with pytest.raises(Refused) as refused:
        decide_void(voting)
    assert refused.value.refusal.code == "needs_consent"
    by, request = voting.actor("district"), queries.open_void_request(voting.round.id)
    with begin_write() as now:
        result_actions.consent_void(by, voting.round, request, now)
    decide_void(voting)
    assert voting.round.state == "void"


def test_voiding_open_round_destroys_ballots_without_decrypting(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 5)
    ask_void(voting)
    decide_void(voting)
    voting.pass_days(1)
    first = queries.round_or_404("FT-LH-2026-R1")
    assert (first.state, first.opened_at) == ("void", None)
    assert first.key_destroyed_at is not None
    assert not queries.sealed(first.id)
    assert not queries.records(first.id)


def test_scheduler_finishes_voiding_large_round_in_batches(voting: VotingScenario, monkeypatch) -> None:
    """After each act the process may be lost: doctor finds nothing, and no ballot goes before its root is logged."""
    voting.cast_many([[voting.codes[0]]] * 12)
    monkeypatch.setattr(round_actions, "FEW", 5)
    monkeypatch.setattr(decryption_actions, "AT_ONCE", 5)
    round_id, cast, seen = voting.round.id, roots.compute_roots(voting.round), []
    ask_void(voting)

    def look(session) -> None:
        round_ = session.get_one(Round, round_id)
        seen.append((queries.sealed_count(round_id), bool(round_.sealed_root), bool(round_.key_destroyed_at)))
        assert not [*integrity.keys(), *integrity.one_ballot(), *integrity.roots()]

    event.listen(Session, "before_commit", look)
    try:
        decide_void(voting)
        voting.pass_days(1)
    finally:
        event.remove(Session, "before_commit", look)
    under_way = [(left, True, False) for left in (12, 0)]
    assert list(dict.fromkeys(seen)) == [(12, False, False), *under_way, (0, True, True)]
    entry = db.session.scalars(select(LogEntry).where(LogEntry.kind == "round.void_roots")).one()
    facts = json.loads(next(part.body for part in log_queries.parts(entry) if part.name == "facts"))
    assert facts == {
        "round": "FT-LH-2026-R1",
        "mark_root": cast.marks.hex(),
        "sealed_root": cast.ballots.hex(),
    }
    assert not queries.records(round_id)
    assert voting.round.code == "FT-LH-2026-R2"


def test_defeated_void_motion_leaves_result_standing(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    ask_void(voting)
    with pytest.raises(Refused) as refused:
        ask_void(voting)
    assert refused.value.refusal.code == "already_asked"
    decide_void(voting, "lose")
    assert voting.round.state == "counted"


def test_pending_void_motion_cannot_void_adopted_result(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    voting.check()
    ask_void(voting)
    with begin_write() as now:
        hooks.result_decided(voting.round.id, "carry", voting.actor("moderator"), now)
    assert voting.round.state == "adopted"
    with pytest.raises(Refused) as refused:
        decide_void(voting)  # from here on only an objection against D3 does it
    assert refused.value.refusal.code == "round_over"
    assert voting.round.state == "adopted"
    assert hooks.voids_due(voting.round.place_id, voting.clock.now()) == []
    assert find_task_lines(voting.actor("moderator"), voting.clock.now(), "作废") == []


def test_void_request_needs_procedural_ground_and_permitted_role(voting: VotingScenario) -> None:
    by, round_ = voting.actor("council01"), voting.round
    with pytest.raises(Refused) as refused, begin_write() as now:
        result_actions.ask_void(by, round_, "dislike", "结果不好。", now)
    assert refused.value.refusal.code == "unknown_ground"
    by = voting.actor("officer")
    with pytest.raises(Refused) as refused, begin_write() as now:
        result_actions.ask_void(by, round_, "roll", "名册有误。", now)
    assert refused.value.refusal.code == "not_allowed"


def test_upheld_procedural_objection_to_result_notice_voids_round(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    voting.adopt()
    notice = find_result_notice(voting.round.id)
    assert notice is not None
    proposal = db.session.scalars(select(Proposal).where(Proposal.state == "selected")).one()
    by = voting.actor("officer")
    with begin_write() as now:
        for kind, id_ in (("round", voting.round.id), ("proposal", proposal.id)):  # each of its subjects
            disclosure_hookspecs.apply_upheld_objection(kind, id_, notice, "procedure", by, now)
    first = queries.round_or_404("FT-LH-2026-R1")
    assert first.state == "void"
    assert set(states().values()) == {"on_ballot"}


def test_factual_error_in_result_notice_gets_supplementary_notice(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    voting.adopt()
    notice, by = find_result_notice(voting.round.id), voting.actor("officer")
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection("round", voting.round.id, notice, "fact", by, now)
    newest = find_result_notice(voting.round.id)
    assert newest is not None
    assert newest.code == "FT-LH-2026-D3.2"


def test_defeated_adoption_motion_leaves_round_counted(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    voting.check()
    with begin_write() as now:
        hooks.result_decided(voting.round.id, "lose", voting.actor("moderator"), now)
    assert voting.round.state == "counted"
    assert [d.code for d in hooks.results_due(voting.round.place_id, voting.clock.now())] == ["FT-LH-2026-R1"]
    assert audit_trail_hookspecs.find_interested_people("round", voting.round.id) == set()


def test_round_is_counted_when_scheduler_runs_forty_days_late(frozen: VotingScenario) -> None:
    frozen.to(frozen.round.opens_at)
    frozen.cast_many([[frozen.codes[0]]] * 16)
    frozen.to(frozen.round.closes_at + timedelta(days=40))
    assert frozen.round.state == "counted"
    frozen.adopt()
    chain = {hooks.resolved_hash(p.id) for p in db.session.scalars(select(Proposal))}
    assert None not in chain
    assert len(chain) == 3
    costs = [hooks.resolved_cost(p.id) for p in db.session.scalars(select(Proposal).order_by(Proposal.id))]
    assert costs == [Money.yuan(60_000), None, None]


@pytest.mark.each_database
def test_days_lost_to_outages_extend_the_vote(voting: VotingScenario, sees) -> None:
    first, day = voting.round.closes_at, timedelta(days=1)
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.to(first - 7 * day)
    outages.simulate_outage(voting.clock, first + 2 * day, served=False)
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.closes_at) == ("open", first)
    with pytest.raises(Refused, match="days_owed"):
        voting.cast("resident17", voting.codes[1])
    page = sees("resident17", f"/rounds/{voting.round.code}/vote")
    assert ("已经截止" in page or "已截止" in page, "相应顺延" in page) == (False, True)
    outages.record_heartbeat(served=True)
    voting.to(voting.clock.now())
    assert (voting.round.closes_at, voting.round.extended_from) == (first + 9 * day, None)
    voting.cast("resident17", voting.codes[1])
    voting.to(first + 8 * day)
    outages.simulate_outage(voting.clock, first + 8.5 * day)
    assert voting.close().closes_at == first + 10 * day
    round_ = voting.close()
    assert (round_.state, round_.ballots) == ("counted", 17)
    assert list(db.session.scalars(NOW_KINDS)).count("round.extended") == 2


def test_vote_missed_entirely_in_outage_gets_its_full_duration(frozen: VotingScenario) -> None:
    opens, closes = frozen.round.opens_at, frozen.round.closes_at
    back = closes + timedelta(days=3)
    outages.simulate_outage(frozen.clock, back)
    frozen.to(back)
    assert (frozen.round.closes_at - back, frozen.round.extended_from) == (closes - opens, None)
    frozen.to(back + timedelta(hours=10))
    messages = select(Notification.msgid).where(Notification.person_id == frozen.actor("resident20").id)
    assert announcements.LONGER in db.session.scalars(messages).all()


def test_outage_does_not_extend_vote_whose_key_is_destroyed(voting: VotingScenario) -> None:
    first = voting.round.closes_at
    voting.cast_many([[voting.codes[0]]] * 16)
    keys.destroy(voting.round.code)  # it was counted after the back-up was made
    outages.simulate_outage(voting.clock, first + timedelta(days=5))
    with begin_write() as now:
        round_actions.close_round(CLOCK_ACTOR, voting.round, now)
    assert (voting.round.state, voting.round.closes_at) == ("closed", first)


def test_freeze_disclosure_states_opening_time(frozen: VotingScenario) -> None:
    [entry] = [
        log_entry
        for log_entry in log_queries.entries_of(frozen.round.ref)
        if log_entry.kind == "round.frozen"
    ]
    sentence = format_message(entry.sentence, json.loads(entry.sentence_facts), "zh")
    assert f"从{moment(frozen.round.opens_at, lang='zh')}投到" in sentence


def test_round_steps_are_disclosed_in_order(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    voting.adopt()
    kinds = [k for k in db.session.scalars(NOW_KINDS) if k.startswith("round.")]
    steps = "frozen opened closed reconciled counted checked adopted".split()
    assert kinds == [f"round.{step}" for step in steps]


def test_task_list_shows_vote_until_cast_and_result_after_count(voting: VotingScenario) -> None:
    now = voting.clock.now()
    assert [i.endpoint for i in list_package_tasks("voting", voting.actor("resident01"), now)] == [
        "voting.vote"
    ]
    voting.cast("resident01", voting.codes[0])
    assert list_package_tasks("voting", voting.actor("resident01"), now) == []
    voting.cast_many([[voting.codes[0]]] * 16, first=2)
    assert list_package_tasks("voting", voting.actor("moderator"), now) == []
    voting.close()
    voting.check()
    (task,) = find_task_lines(voting.actor("moderator"), voting.clock.now(), "确认第1轮居民投票的结果")
    assert task["step"] == "session.convene"


def test_proposal_timeline_links_to_round_and_shows_outcome(voting: VotingScenario) -> None:
    proposal = db.session.scalars(select(Proposal).where(Proposal.title == "健身角")).one()
    with voting.app.test_request_context():
        before = hooks.proposal_life(proposal.id)
        assert before is not None
        assert before["url"] == "/rounds/FT-LH-2026-R1"
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    with voting.app.test_request_context():
        after = hooks.proposal_life(proposal.id)
        assert after is not None
        assert "未入选" in after["reason"]
        assert "FT-LH" not in after["reason"]
    voting.check()
    with begin_write() as now:
        hooks.result_decided(voting.round.id, "carry", voting.actor("moderator"), now)
    page = voting.app.test_client().get(f"/proposals/{proposal.code}").text
    assert f'<p id="status-sentence">{after["reason"]}</p>' in page


def test_unvoted_proposals_lapse_in_batches_when_cycle_ends(story: VotingScenario) -> None:
    story.open_cycle(min_turnout=0)
    left = [story.propose(f"没有上会的{n}", 10_000) for n in range(12)]
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    story.cast("resident01", *story.codes)
    story.close()
    story.adopt()
    lapsed, commits = select(func.count()).where(Proposal.state == "lapsed"), [0]

    def note(session) -> None:
        commits.append(session.scalar(lapsed))

    event.listen(Session, "before_commit", note)
    try:
        story.to(story.clock.now() + timedelta(days=60))
    finally:
        event.remove(Session, "before_commit", note)
    assert story.cycle.state == "ended"
    assert {proposal.state for proposal in left} == {"lapsed"}
    assert sorted(set(commits)) == [0, 3, 6, 9, 12]
