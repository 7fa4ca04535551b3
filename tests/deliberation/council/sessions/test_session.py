"""Session rules: quorum, recusal, roll calls, closing and deadlines for minutes."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta
from types import SimpleNamespace
from typing import Any

import pytest
from sqlalchemy import func, select, text

from builders.council import Council, FakeAgendaSource
from micro_projects.community.audit_trail.integrity import transitions
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.leave.actions import record_leave
from micro_projects.deliberation.council import hooks as council_hooks
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_actions, vote_effects
from micro_projects.deliberation.council.petitions import actions as petition_actions
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.sessions import actions, queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.lookups import list_latest_entries
from support.scheduler_races import run_job_after_change
from support.task_lists import find_task_lines, list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(action: Callable[..., Any], *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return action(*args, now, **more)


def now_of(now: datetime) -> str:
    """An instant as a raw statement takes it."""
    return str(now.replace(tzinfo=None) if db.engine.dialect.name == "sqlite" else now)


# -- convening ----------------------------------------------------------------------------------------


@pytest.mark.fast
def test_short_notice_session_is_refused(council: Council, waiting: FakeAgendaSource) -> None:
    with refused("too_late_to_call"):
        council.convene(days=2)


def test_empty_agenda_is_refused(council: Council, waiting: FakeAgendaSource) -> None:
    waiting.due = False
    with refused("empty_agenda"):
        council.convene()
    council.convene("垃圾分类")


@pytest.mark.fast
def test_only_local_moderator_can_call_session(council: Council, waiting: FakeAgendaSource) -> None:
    place = council.founded.place()
    when = council.now + timedelta(days=5)
    for login in ("council01", "moderator9", "worker1", "admin", "resident01"):
        with refused("not_allowed"):
            run_action(convening_actions.convene, council.as_(login), place, when, "x")
    with refused("ordinary_is_moderators"):
        run_action(convening_actions.convene, council.as_("officer"), place, when, "x")


@pytest.mark.fast
def test_the_call_is_disclosed_and_members_told(council: Council, waiting: FakeAgendaSource) -> None:
    session = council.convene()
    (entry,) = log_queries.entries_of(session.ref)
    assert entry.kind == "session.called"
    notified = db.session.scalar(
        select(func.count()).select_from(Notification).where(Notification.url == f"/sessions/{council.code}")
    )
    assert notified == 21


def test_item_already_on_agenda_is_no_longer_due(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    assert convening_actions.due_motions(council.founded.community, council.now) == []


def test_session_can_be_cancelled_only_before_start(council: Council, waiting: FakeAgendaSource) -> None:
    session = council.convene()
    with refused("empty_reason"):
        run_action(convening_actions.cancel, council.moderator, session, "")
    council.clock.move_to(session.starts_at)
    with refused("already_started"):
        run_action(convening_actions.cancel, council.moderator, council.session, "停电")
    other = council.convene("停电")
    run_action(convening_actions.cancel, council.moderator, other, "会议室停电")
    assert council.session.state == "cancelled"


# -- quorum -------------------------------------------------------------------------------------------


@pytest.mark.fast
def test_session_refuses_early_check_in_and_opening_without_quorum(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    with refused("too_early"):
        run_action(actions.begin, council.moderator, council.session)
    council.begin()
    council.come(*range(1, 14))
    with refused("no_quorum"):
        run_action(actions.open_session, council.moderator, council.session)
    council.come(14)
    run_action(actions.open_session, council.moderator, council.session)
    with refused("has_quorum"):
        run_action(actions.adjourn, council.moderator, council.session)


def test_session_cannot_open_before_start_time(council: Council, waiting: FakeAgendaSource) -> None:
    session = council.convene()
    council.clock.move_to(session.starts_at - timedelta(hours=1))
    run_action(actions.begin, council.moderator, council.session)
    council.come(*range(1, 17))
    with refused("not_yet_due"):
        run_action(actions.open_session, council.moderator, council.session)


@pytest.mark.each_database
def test_the_database_opens_no_session_without_a_count(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.begin()
    with pytest.raises(Exception, match="council_session_opened"), begin_write():
        db.session.execute(text("UPDATE council_session SET state = 'open' WHERE state = 'checking_in'"))


def test_proxy_attendance_is_refused(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.begin()
    with refused("online_only"):
        run_action(actions.check_in_all, council.member(1), council.session, [council.member(2).id], "online")
    with refused("online_only"):
        run_action(
            actions.check_in_all, council.member(1), council.session, [council.member(1).id], "in_person"
        )
    run_action(actions.check_in_all, council.member(1), council.session, [council.member(1).id], "online")
    with refused("already_here"):
        council.come(1)
    with refused("no_such_member"):
        run_action(
            actions.check_in_all,
            council.moderator,
            council.session,
            [council.as_("resident01").id],
            "in_person",
        )


def test_lost_quorum_adjourns_session_and_keeps_earlier_decisions(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene("楼道", "电梯")
    council.open(15)
    council.open_item(1)
    council.call(1)
    council.vote(1, yes=range(1, 10))
    council.declare(1)
    council.open_item(2)
    council.move("main", "清理楼道。", item=2)
    council.second(2)
    council.go(14, 15)
    assert council.call(2) == "adjourned"
    session = council.session
    assert session.state == "minutes_drafted"
    assert not session.without_quorum
    assert council.motion(2).state == "lapsed"
    assert [council.item(n).state for n in (1, 2, 3)] == ["decided", "put_off", "put_off"]
    assert "session.adjourned" in [e.kind for e in log_queries.entries_of(session.ref)]
    assert waiting.decided == ["carry"]


def test_quorum_lost_during_vote_lapses_motion(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(14)
    council.open_item()
    council.call()
    council.vote(yes=range(1, 15))
    council.go(14)
    assert council.declare() == "adjourned"
    assert waiting.decided == []
    assert council.motion().state == "lapsed"
    assert council.motion().ayes is None
    assert council.session.without_quorum


def test_closing_without_quorum_is_minuted_with_earlier_decisions_valid(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open(14)
    council.go(1)
    assert council.close() is False
    assert "此前议决的有效" in minutes_text(council)


def test_item_without_quorum_is_deferred_while_session_continues(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene("楼道")
    council.open(14)
    council.recuse(1)
    council.open_item(1)
    with refused("no_quorum_for_item"):
        council.call(1)
    council.put_off(1)
    assert council.session.state == "open"
    council.come(15)
    council.open_item(2)


def test_third_session_follows_two_without_quorum(council: Council, waiting: FakeAgendaSource) -> None:
    for _ in range(2):
        council.convene()
        with refused("not_yet_due"):
            run_action(actions.adjourn, council.moderator, council.session)
        council.begin()
        council.come(1, 2)
        run_action(actions.adjourn, council.moderator, council.session)
        assert council.session.state == "adjourned"
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url == "/c/FT-LH/sessions/new")
    ).all()
    assert set(notified) == {council.as_("officer").id, council.as_("officer2").id}
    with refused("third_is_officers"):
        place = council.founded.place()
        run_action(
            convening_actions.convene,
            council.moderator,
            place,
            council.now + timedelta(days=4),
            "x",
            third=True,
        )
    council.convene(third=True)
    assert council.hall.count().needed == 11
    council.open(11)
    council.open_item()
    council.call()
    council.vote(yes=range(1, 7))
    assert council.declare() == "carried"
    council.close()
    with refused("not_third"):
        council.convene("再开", third=True)


def test_scheduler_ends_unopened_session(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.clock.move_to(council.session.starts_at + timedelta(days=9, hours=23, minutes=59))
    council.tick()
    assert council.session.state == "convened"
    council.clock.forward(timedelta(days=40))
    council.tick()
    assert council.session.state == "adjourned"
    assert not council.session.without_quorum
    assert len(convening_actions.due_motions(council.founded.community, council.now)) == 1


def test_scheduler_ends_unclosed_session(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    council.clock.forward(timedelta(hours=24))
    council.tick()
    assert council.session.state == "minutes_drafted"


# -- recusal ------------------------------------------------------------------------------------------


def test_author_is_recused_automatically(council: Council, waiting: FakeAgendaSource) -> None:
    waiting.interested = {council.member(5).id}
    council.convene()
    council.open()
    council.open_item()
    council.call()
    with refused("recused"):
        council.vote(yes=[5])
    assert council.hall.count(council.item())[:2] == (14, 19)  # a housemate stands aside too


def test_conflict_of_interest_found_during_vote_removes_members_vote(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=range(1, 11))
    waiting.interested = {council.member(5).id}  # member 6 is of the same household
    council.declare()
    motion = council.motion()
    assert (motion.ayes, motion.entitled, motion.base, motion.state) == (8, 14, 19, "carried")


def test_recusal_after_voting_removes_members_vote(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=[1, 2])
    council.recuse(2)
    with refused("already_recused"):
        council.recuse(2)
    assert [v.person_id for v in council.hall.votes[council.motion().id]] == [council.member(1).id]
    with refused("ordinary_is_moderators"):
        run_action(
            recusal_actions.recuse,
            council.member(1),
            council.session,
            council.item(),
            council.member(3).id,
            "",
        )


@pytest.mark.each_database
def test_the_database_takes_no_vote_of_the_recused_or_absent(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open()
    council.recuse(1)
    council.open_item()
    motion = council.motion()
    insert = "INSERT INTO council_vote (motion_id, person_id, choice, at, entered_by) VALUES (:m, :p, 'yes', :t, :p)"
    council_call = [council.member(2).id, council.member(1).id, council.member(20).id]
    for person in council_call[:1]:  # before the roll is called
        with pytest.raises(Exception, match="council_vote_entitled"), begin_write() as now:
            db.session.execute(text(insert), {"m": motion.id, "p": person, "t": now_of(now)})
    council.call()
    for person in council_call[1:]:
        with pytest.raises(Exception, match="council_vote_entitled"), begin_write() as now:
            db.session.execute(text(insert), {"m": motion.id, "p": person, "t": now_of(now)})
    council.vote(yes=[2])
    with pytest.raises(Exception, match="recusal_unvoted"), begin_write() as now:
        db.session.execute(
            text(
                "INSERT INTO recusal (item_id, person_id, source, reason, at) VALUES (:i, :p, 'declared', '', :t)"
            ),
            {"i": council.item().id, "p": council_call[0], "t": now_of(now)},
        )
    with pytest.raises(Exception, match="attendance_unvoted"), begin_write() as now:
        db.session.execute(
            text("UPDATE attendance SET left_at = :t WHERE person_id = :p"),
            {"p": council_call[0], "t": now_of(now)},
        )


@pytest.mark.each_database
def test_database_rejects_manually_entered_result(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=[1, 2])
    typed = "UPDATE motion SET ayes=9, noes=0, abstentions=0, entitled=16, base=21, quorum=14, needed=9"
    for sql in (
        "UPDATE motion SET state = 'carried'",
        typed + ", state = 'carried'",
        typed.replace("ayes=9", "ayes=2") + ", state = 'carried'",
        typed.replace("ayes=9", "ayes=2").replace("needed=9", "needed=2") + ", state = 'carried'",
        typed.replace("ayes=9", "ayes=2").replace("entitled=16", "entitled=3").replace("needed=9", "needed=2")
        + ", state = 'carried'",
    ):
        with pytest.raises(Exception, match="motion_counted"), begin_write():
            db.session.execute(text(sql))
    assert council.declare() == "lost"
    for sql in ("UPDATE motion SET ayes = 16", "UPDATE motion SET text = 'x'"):
        with pytest.raises(Exception, match="motion_fixed"), begin_write():
            db.session.execute(text(sql))
    with pytest.raises(Exception, match="motion_"), begin_write():
        db.session.execute(text("UPDATE motion SET state = 'carried'"))
    with pytest.raises(Exception, match="motion_steps"), begin_write():
        db.session.execute(text("UPDATE motion SET state = 'seconded'"))
    for sql in ("UPDATE council_vote SET choice = 'no'", "DELETE FROM council_vote"):
        with pytest.raises(Exception, match="council_vote_"), begin_write():
            db.session.execute(text(sql))


def test_proposal_goes_to_residents_when_too_few_can_vote(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open(21)
    for n in range(1, 18):
        council.recuse(n)
    council.open_item()
    assert council.call() == "to_residents"
    assert waiting.decided == ["to_residents"]
    assert council.item().state == "decided"
    assert "motion.to_residents" in [e.kind for e in log_queries.entries_of(council.session.ref)]


def test_other_motion_goes_to_subdistrict_when_too_few_can_vote(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    waiting.answer("project.vary", monkeypatch)
    council.convene()
    council.open(21)
    for n in range(1, 18):
        council.recuse(n)
    council.open_item()
    assert council.call() == "to_office"
    assert waiting.decided == []
    (item,) = list_package_tasks("council", council.as_("officer"), council.now)
    assert item.deadline is not None
    args = (council.session, council.motion(), True, "造价核实无误。")
    with refused("not_allowed"):
        run_action(vote_effects.decide_in_office, council.moderator, *args)
    waiting.interested = {council.as_("officer").id}
    with refused("office_interested"):
        run_action(vote_effects.decide_in_office, council.as_("officer"), *args)
    run_action(
        vote_effects.decide_in_office,
        council.as_("officer2"),
        council.session,
        council.motion(),
        True,
        "无误。",
    )
    assert waiting.decided == ["carry"]
    with refused("wrong_state"):
        run_action(
            vote_effects.decide_in_office,
            council.as_("officer2"),
            council.session,
            council.motion(),
            False,
            "x",
        )


def test_nobody_is_recused_from_adopting_a_result(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    waiting.answer("result.adopt", monkeypatch)
    council.convene()
    council.open()
    with refused("nobody_recused"):
        council.recuse(1)


# -- motions ------------------------------------------------------------------------------------------


def test_procedural_motion_is_voted_first_and_tie_fails(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(16)
    council.open_item()
    with refused("no_amendment"):
        council.move("amendment", "改成五张座椅。")
    council.move("defer")
    with refused("same_person"):
        council.second(2, by=1)
    with refused("first_others"):
        council.call(1)
    council.second(2)
    council.call(2)
    council.vote(2, yes=range(1, 9), no=range(9, 17))
    assert council.declare(2) == "lost"
    council.move("refer")
    council.second(3)
    council.call(3)
    council.vote(3, yes=range(1, 10))
    council.declare(3)
    assert waiting.decided == ["refer"]
    assert council.motion(1).state == "lapsed"


def test_amendment_is_voted_first_and_replaces_main_motion(
    council: Council, waiting: FakeAgendaSource
) -> None:
    waiting.due = False
    council.convene("楼道")
    council.open(16)
    council.open_item()
    with refused("no_main"):
        council.move("amendment", "x")
    with refused("not_this_kind"):
        council.move("defer")
    council.move("main", "每周清理一次。")
    with refused("has_main"):
        council.move("main", "别的。")
    council.second(1)
    council.move("amendment", "每两周清理一次。", by=3)
    council.second(2, by=4)
    with refused("first_others"):
        council.call(1)
    council.call(2)
    council.vote(2, yes=range(1, 10))
    council.declare(2)
    assert council.motion(1).state == "amended"
    new = council.motion(3)
    assert (new.state, new.moved_by, new.kind) == ("seconded", council.member(1).id, "main")
    council.call(3)
    council.vote(3, yes=range(1, 17))
    assert council.declare(3) == "carried"
    assert waiting.decided == []


def test_item_cannot_open_if_its_text_changed_after_convening(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open()
    waiting.text = "同意提案一(改过)交付居民表决。"
    with refused("not_due_any_more"):
        council.open_item()
    council.put_off()


def test_votes_can_change_until_declared_and_chair_records_only_spoken_votes(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.begin()
    council.come(*range(1, 14))
    council.come(14, channel="phone")
    council.come(15, channel="online")
    run_action(actions.open_session, council.moderator, council.session)
    council.open_item()
    with refused("not_voting"):
        council.vote(yes=[1])
    council.call()
    council.vote(yes=[1])
    council.vote(no=[1])
    record = vote_actions.record_votes
    args = (council.moderator, council.session, council.motion())
    with refused("own_vote"):
        run_action(record, *args, [council.member(1).id], "yes")
    with refused("votes_online"):
        run_action(record, *args, [council.member(15).id], "yes")
    with refused("not_here"):
        run_action(record, *args, [council.member(16).id], "yes")
    run_action(record, *args, [council.member(14).id], "yes")
    run_action(record, *args, [council.member(14).id], "abstain")
    council.declare()
    motion = council.motion()
    assert (motion.ayes, motion.noes, motion.abstentions) == (0, 1, 1)
    with refused("not_voting"):
        council.vote(yes=[2])


def test_only_local_moderator_declares_result_and_open_vote_blocks_closing(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open()
    council.open_item()
    council.call()
    for login in ("council01", "officer", "moderator9", "admin"):
        with refused("not_allowed"):
            run_action(vote_actions.declare, council.as_(login), council.session, council.motion())
    with refused("vote_running"):
        council.close()


def test_present_member_can_add_agenda_item(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    with refused("not_here"):
        run_action(motion_actions.move_new_item, council.member(20), council.session, "感谢志愿者。")
    with refused("word_only_in_room"):
        run_action(
            motion_actions.move_new_item,
            council.member(1),
            council.session,
            "x",
            mover_id=council.member(2).id,
        )
    item = run_action(motion_actions.move_new_item, council.member(1), council.session, "感谢志愿者。")
    assert item.number == 2
    council.open_item(2)
    council.second(1)
    run_action(motion_actions.withdraw, council.member(1), council.session, council.motion(1))
    assert council.motion(1).state == "withdrawn"


def test_member_whose_term_ends_during_vote_is_left_out_of_count(
    council: Council, waiting: FakeAgendaSource
) -> None:
    from micro_projects.deliberation.council.seats import member_actions

    council.convene()
    council.open(16)
    council.open_item()
    council.call()
    council.vote(yes=range(1, 10))
    today = queries.day_of(council.session)
    run_action(
        member_actions.end_member, council.as_("admin"), council.founded.place(), council.member(1).id, today
    )
    assert council.declare() == "carried" or council.motion().state == "lost"
    assert (council.motion().base, council.motion().entitled, council.motion().ayes) == (20, 15, 8)


# -- voids --------------------------------------------------------------------------------------------


def test_only_upheld_procedural_objection_voids_sessions_votes(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=range(1, 10))
    council.declare()
    with begin_write() as now:
        void = disclosure_hookspecs.apply_upheld_objection(
            "session", council.session.id, None, "fact", council.moderator, now
        )
    assert void is None
    assert council.motion().state == "carried"
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "session", council.session.id, None, "procedure", council.moderator, now
        )
    assert council.motion().state == "voided"


def test_returning_proposal_voids_its_council_vote(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=range(1, 10))
    council.declare()
    proposal = SimpleNamespace(id=waiting.subject.id, ref=waiting.subject)
    with begin_write() as now:
        council_hooks.proposals_moved([proposal], "withdraw", council.as_("officer"), now)
    assert council.motion().state == "carried"
    with begin_write() as now:
        council_hooks.proposals_moved([proposal], "return", council.as_("officer"), now)
    assert council.motion().state == "voided"
    assert not [f for f in transitions() if "motion" in f.what]


# -- minutes ------------------------------------------------------------------------------------------


def minutes_text(council: Council) -> str:
    """The minutes as they stand."""
    minutes = queries.minutes(council.session.id)
    assert minutes is not None
    return minutes_actions.text_of(minutes, queries.suggestions(council.session.id))


@pytest.fixture
def ended(council: Council, waiting: FakeAgendaSource) -> Council:
    """A session that has closed with one result."""
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=range(1, 10))
    council.declare()
    council.close()
    return council


def test_concurrently_signed_minutes_get_no_signer_redraw(ended: Council) -> None:
    ended.draw()
    minutes = minutes_actions.minutes_of(ended.session)
    ended.clock.move_to(minutes.due_at)
    run_job_after_change(ended.app, "minutes.deadline", ended.sign)
    assert (ended.session.state, minutes.round) == ("stood", 1)


def test_unsigned_minutes_get_new_signers_once_then_become_final(ended: Council) -> None:
    ended.draw()
    first = {s.person_id for s in queries.sign_lines(ended.session.id)}
    assert len(first) == 3
    ended.pass_days(8)
    assert ended.session.state == "minutes_drafted"
    minutes = queries.minutes(ended.session.id)
    assert minutes is not None
    assert minutes.round == 2
    assert minutes.lot_id is not None
    ended.clock.forward(timedelta(days=3))
    for login in ("moderator", "worker1"):
        run_action(minutes_actions.enter_number, ended.as_(login), ended.session, "123456")
    second = {
        s.person_id for s in queries.sign_lines(ended.session.id) if s.round == 2 and s.part == "member"
    }
    assert len(second) == 2
    assert not second & first
    ended.pass_days(10)
    assert ended.session.state == "stood"
    minutes = queries.minutes(ended.session.id)
    assert minutes is not None
    assert minutes.reservation


@pytest.mark.each_database
def test_signer_draw_seed_is_requested_once_while_needed(ended: Council, client) -> None:
    def asked(login):
        return find_task_lines(ended.as_(login), ended.now, "抽签")

    draw = run_action(minutes_actions.announce_signer_draw, ended.moderator, ended.session, "", None)
    page, until = f"/lots/{draw.code}", queries.minutes(ended.session.id).due_at
    assert [(task["deadline"], task["waits"]) for task in asked("worker1")] == [(until, True)]
    ended.clock.move_to(draw.number_due_at)
    assert [(task["late"], task["blocked"]) for task in asked("worker1")] == [(False, [])]
    run_action(minutes_actions.enter_number, ended.as_("worker1"), ended.session, "123456")
    assert (len(asked("worker1")), len(asked("moderator"))) == (0, 1)
    assert "无需再抽" not in client.get(page).text
    ended.pass_days(8)
    assert len(asked("moderator")) == 1
    assert "无需再抽" in client.get(page).text
    ended.pass_days(10)
    assert ended.session.state == "stood"
    assert asked("moderator") == []


def test_only_drawn_signers_sign_minutes_after_corrections(ended: Council) -> None:
    ended.draw()
    signers = [s.person_id for s in queries.sign_lines(ended.session.id)]
    outsider = next(ended.member(n) for n in range(1, 17) if ended.member(n).id not in signers)
    with refused("not_signer"):
        run_action(minutes_actions.sign, outsider, ended.session)
    run_action(minutes_actions.sign, ended.moderator, ended.session)
    with refused("already_signed"):
        run_action(minutes_actions.sign, ended.moderator, ended.session)
    with refused("no_paragraph"):
        run_action(minutes_actions.suggest, outsider, ended.session, 99, "x")
    run_action(minutes_actions.suggest, outsider, ended.session, 1, "会议晚开五分钟。")
    with refused("open_suggestions"):
        run_action(minutes_actions.sign, ended.moderator, ended.session)
    run_action(minutes_actions.decide_suggestion, ended.moderator, ended.session, 1, True, "")
    with refused("already_decided"):
        run_action(minutes_actions.decide_suggestion, ended.moderator, ended.session, 1, False, "x")
    assert "会议晚开五分钟" in minutes_text(ended)
    ended.sign()  # the moderator's first signature was over the text before
    assert ended.session.state == "stood"
    with refused("already_signed"):
        run_action(minutes_actions.sign, ended.moderator, ended.session)


def test_absent_member_can_correct_minutes_but_resident_cannot(ended: Council) -> None:
    run_action(minutes_actions.suggest, ended.member(20), ended.session, 1, "x")
    with refused("not_allowed"):
        run_action(minutes_actions.suggest, ended.as_("resident10"), ended.session, 1, "y")


def test_draw_seed_source_is_announced_in_advance(ended: Council) -> None:
    with refused("number_past"):
        run_action(minutes_actions.announce_signer_draw, ended.moderator, ended.session, "x", ended.now)
    with refused("no_lot"):
        run_action(minutes_actions.enter_number, ended.moderator, ended.session, "1")
    ended.draw()
    with refused("lot_named"):
        run_action(minutes_actions.announce_signer_draw, ended.moderator, ended.session, "x", None)


@pytest.mark.each_database
def test_drafted_minutes_never_change(ended: Council) -> None:
    with pytest.raises(Exception, match="minutes_fixed"), begin_write():
        db.session.execute(text("UPDATE minutes SET paragraphs = '[]'"))


# -- requirements -------------------------------------------------------------------------------------


def test_fifth_of_members_petition_for_session_and_delay_is_disclosed(
    council: Council, waiting: FakeAgendaSource
) -> None:
    place = council.founded.place()
    petition = run_action(petition_actions.start, council.member(1), place, "电梯停运")
    for n in (2, 3, 4):
        run_action(petition_actions.sign, council.member(n), petition)
    assert petition.state == "open"
    run_action(petition_actions.sign, council.member(5), petition)
    assert petition.state == "reached"
    with refused("no_requirement"):
        run_action(petition_actions.sign, council.member(6), petition)
    assert any(
        i.endpoint == "council.convene" for i in list_package_tasks("council", council.moderator, council.now)
    )
    council.pass_days(8)
    assert petition.overdue_at is not None
    kinds = [e.kind for e in list_latest_entries(place.path, 5)]
    assert "session.requirement_overdue" in kinds
    when = council.now + timedelta(days=4)
    session = run_action(convening_actions.convene, council.as_("officer"), place, when, "二楼")
    assert petition.state == "met"
    assert petition.session_id == session.id
    council.code = session.code
    assert "电梯停运" in council.item(2).text_zh


def test_session_petition_expires(council: Council) -> None:
    petition = run_action(petition_actions.start, council.member(1), council.founded.place(), "电梯停运")
    (line,) = find_task_lines(council.member(2), council.now, "请决定是否联署")
    assert line["deadline"] == council.now + timedelta(days=30)
    council.pass_days(31)
    assert petition.state == "lapsed"


def test_petition_is_not_overdue_during_leave(council: Council) -> None:
    place = council.founded.place()
    petition = run_action(petition_actions.start, council.member(1), place, "电梯停运")
    for number in range(2, 6):
        run_action(petition_actions.sign, council.member(number), petition)
    for moderator in map(council.as_, ("moderator", "moderator2")):
        run_action(record_leave, moderator, place, moderator.id, council.now.date() + timedelta(days=10))
    council.pass_days(12)
    assert petition.overdue_at is None
    council.pass_days(8)
    assert petition.overdue_at is not None
