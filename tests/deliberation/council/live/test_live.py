"""A session's live view: state, quorum indicator, polling, attendance and automatic steps."""

from __future__ import annotations

import json
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from sqlalchemy import delete, event, select, text, update

from builders.council import Council, FakeAgendaSource
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.deliberation.council.live import change_signal, state_cache, state_updates
from micro_projects.deliberation.council.live import integrity as live_integrity
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.sessions import actions
from micro_projects.deliberation.council.sessions.models import Attendance
from micro_projects.deliberation.council.speeches import actions as speech_actions
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.html_layout import compact_html
from support.live import assert_live_state_matches_records
from support.statements import record_statements

if TYPE_CHECKING:
    from collections.abc import Callable

    from flask.testing import FlaskClient

pytestmark = pytest.mark.founded
AT = "/sessions/FT-LH-2026-S01"


def checked_live_state(council: Council) -> dict[str, Any]:
    """What everybody sees now, held against what is kept."""
    session = council.session
    assert_live_state_matches_records(session)
    row = db.session.get(SessionLive, session.id, populate_existing=True)
    assert row is not None
    value: dict[str, Any] = json.loads(row.state)
    return value


def test_legacy_session_gets_live_state_row(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene("楼道")
    with begin_write():
        db.session.execute(delete(SessionLive))
    db.session.expire_all()
    client = council.app.test_client()
    assert client.get(f"{AT}/projector").status_code == 404
    assert [f.what for f in live_integrity.check_live_state()] == [
        "session FT-LH-2026-S01: the data for its live view is missing"
    ]
    with begin_write() as now:
        state_updates.write_missing(now)
    assert client.get(f"{AT}/projector").status_code == 200
    checked_live_state(council)
    with begin_write() as now:
        state_updates.write_missing(now)
    assert checked_live_state(council)["state"] == "convened"


def test_live_state_matches_database_after_each_action(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene("楼道")
    steps: list[Callable[[], object]] = [
        council.begin,
        lambda: council.come(*range(1, 16)),
        lambda: council.come(16, channel="phone"),
        lambda: council.recuse(3),
    ]
    for step in steps:
        step()
        checked_live_state(council)
    with begin_write() as now:
        actions.open_session(council.moderator, council.session, now)
    council.open_item(1)
    item = checked_live_state(council)["items"][0]
    assert [r["reason"] for r in item["recused"]] == ["亲属住在三号楼"]
    assert item["motions"][0]["by_program"]
    council.call(1)
    council.vote(1, yes=(1, 2), no=(4,))
    state = checked_live_state(council)
    motion = state["items"][0]["motions"][0]
    assert (motion["voted"], motion["may_vote"], len(motion["voters"])) == (3, 15, 3)
    assert "yes" not in json.dumps(motion)
    council.vote(1, yes=range(5, 11))
    council.declare(1)
    state = checked_live_state(council)
    assert state["items"][0]["motions"][0]["ayes"] == 8
    assert state["current"] is None
    council.open_item(2)
    council.move("main", "清理楼道。", item=2)
    checked_live_state(council)
    council.put_off(2)
    checked_live_state(council)
    council.close()
    over = checked_live_state(council)
    assert (over["state"], over["items"], over["presence"]) == ("over", [], {})


def test_live_state_exposes_no_person_ids(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(16)
    council.open_item()
    assert council.member(1).name in json.dumps(checked_live_state(council), ensure_ascii=False)
    assert '_id"' not in json.dumps(checked_live_state(council))


# -- polling ------------------------------------------------------------------------------------------


def poll(client: FlaskClient, tag: str = "", view: str = "") -> Any:
    """One look, as a page takes it."""
    return client.get(f"{AT}/state?view={view}", headers={"If-None-Match": f'"{tag}"'} if tag else {})


def test_poll_queries_database_only_after_change(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.begin()
    client = council.app.test_client()
    client.post("/sign-in", data={"login": "council01", "password": "micro-projects-demo", "next": ""})
    with record_statements() as asked:
        first = poll(client, view="wall")
    assert len(asked) == 1, asked
    assert first.json["state"]["state"] == "checking_in"
    with record_statements() as asked:
        for view in ("wall", "phone", ""):
            same = poll(client, first.json["tag"], view)
            assert (same.status_code, same.data) == (304, b"")
        again = poll(client, view="wall")
    assert not asked
    assert again.json["html"] == first.json["html"]
    council.come(1)
    with record_statements() as asked:
        changed = poll(client, first.json["tag"], "wall")
        poll(client, first.json["tag"], "phone")
    assert len(asked) == 1, asked
    assert changed.json["version"] == first.json["version"] + 1
    assert council.member(1).name in changed.json["html"]


def test_each_language_has_own_etag_and_fragment(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.begin()
    client = council.app.test_client()
    chinese = poll(client, view="phone").json
    client.set_cookie("lang", "en", domain="127.0.0.1")
    english = poll(client, chinese["tag"], "phone")
    assert english.status_code == 200
    assert "Members are checking in" in english.json["html"]
    assert "正在签到" in chinese["html"]


def test_live_page_contains_same_html_as_poll(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(16)
    council.open_item()
    client = council.app.test_client()
    for page, view in (("/projector", "wall"), ("/live", "phone")):
        with record_statements() as asked:
            html = client.get(AT + page).get_data(as_text=True)
        assert len(asked) <= 4, asked
        assert compact_html(poll(client, view=view).json["html"]) in html
        assert '<noscript><meta http-equiv="refresh"' in html


def test_unsignalled_change_is_detected_within_seconds(
    tmp_path: Path, council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A crash between commit and memory, or another machine: the database is asked again."""
    council.convene()
    council.begin()
    client = council.app.test_client()
    tag = poll(client).json["tag"]
    council.app.extensions["session_bells"] = change_signal.ChangeSignals(tmp_path / "of another machine")
    council.come(1)
    assert poll(client, tag).status_code == 304
    monkeypatch.setattr(state_cache, "TRUSTED", 0.0)
    assert poll(client, tag).status_code == 200


def test_every_poll_queries_without_shared_memory(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.begin()
    bells = change_signal.ChangeSignals(council.app.extensions["settings"].home / "nowhere" / "bells")
    watch = state_cache.LiveStateCache(bells)
    for _ in range(2):
        with record_statements() as asked:
            watch.newest(council.code)
        assert len(asked) == 1
    bells.ring(council.code)


def test_change_signal_crosses_processes(council: Council) -> None:
    path = council.app.extensions["settings"].home / "bells_of_two"
    ours, theirs = change_signal.ChangeSignals(path), change_signal.ChangeSignals(path)
    before = ours.mark("FT-LH-2026-S01")
    theirs.ring("FT-LH-2026-S01")
    assert ours.mark("FT-LH-2026-S01") == theirs.mark("FT-LH-2026-S01") != before


def test_change_is_signalled_only_after_commit(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.clock.move_to(council.session.starts_at)
    mark = partial(change_signal.get_signals().mark, council.code)
    before, committing = mark(), []

    def about_to_commit(connection: object) -> None:
        committing.append(mark())

    event.listen(db.engine, "commit", about_to_commit)
    with begin_write() as now:
        actions.begin(council.moderator, council.session, now)
    event.remove(db.engine, "commit", about_to_commit)
    rung = mark()
    assert committing[-1] == before != rung

    def twice() -> None:
        with begin_write() as now:
            for _ in range(2):
                actions.check_in_all(council.moderator, council.session, [council.member(1).id], "phone", now)

    with pytest.raises(Refused, match="already_here"):
        twice()
    with begin_write():
        pass  # nor with the next commit
    assert mark() == rung


def test_live_state_cache_keeps_only_recent_sessions(
    council: Council, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(state_cache, "KEPT", 2)
    codes = [council.convene("楼道堆物", days=4 + n).code for n in range(5)]
    watch = state_cache.LiveStateCache(change_signal.get_signals())
    for code in codes:
        watch.newest(code)
    assert list(watch._known) == codes[3:]
    assert not watch._asking


@pytest.mark.each_database
def test_database_requires_live_state_version_to_increase(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    with pytest.raises(Exception, match="session_live_grows"), begin_write():
        db.session.execute(text("UPDATE session_live SET version = version"))


# -- quorum lost --------------------------------------------------------------------------------------


def acts(council: Council) -> list[str]:
    """What the journal says about quorum and end."""
    rows = db.session.scalars(select(AuditEntry.act).order_by(AuditEntry.id))
    return [a for a in rows if a in ("session.quorum_lost", "session.quorum_back", "session.adjourn")]


def test_session_continues_if_quorum_returns_within_recall_period(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open(14)
    council.go(14)
    lost = checked_live_state(council)
    assert not lost["count"]["met"]
    assert lost["quorum_lost_at"] == council.now.isoformat()
    assert lost["recall_until"] == (council.now + timedelta(minutes=15)).isoformat()
    council.clock.forward(timedelta(minutes=14))
    council.tick()
    assert council.session.state == "open"
    council.come(15)
    assert checked_live_state(council)["quorum_lost_at"] is None
    council.clock.forward(timedelta(minutes=30))
    council.tick()
    assert council.session.state == "open"
    assert acts(council) == ["session.quorum_lost", "session.quorum_back"]


def test_scheduler_adjourns_when_quorum_does_not_return(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(15)
    council.open_item()
    council.call()
    council.vote(yes=range(1, 9))
    council.go(14, 15)
    council.clock.forward(timedelta(minutes=15))
    council.tick()
    assert council.session.state == "minutes_drafted"
    assert council.session.without_quorum
    assert council.motion().state == "lapsed"
    assert waiting.decided == []
    assert checked_live_state(council)["without_quorum"]
    assert acts(council)[-1] == "session.adjourn"


def test_scheduler_does_not_adjourn_quorate_session(council: Council, waiting: FakeAgendaSource) -> None:
    from micro_projects.kernel.actor import CLOCK_ACTOR

    council.convene()
    council.open(14)
    council.go(14)
    for when, then in (("too early", lambda: None), ("back", lambda: council.come(14))):
        then()
        with pytest.raises(Refused) as refused, begin_write() as now:
            actions.adjourn_unrecalled(
                CLOCK_ACTOR, council.session, now + timedelta(minutes=20 if when == "back" else 1)
            )
        assert refused.value.refusal.code == "within_recall", when


def test_calling_vote_without_quorum_adjourns_immediately(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene()
    council.open(14)
    council.open_item()
    council.go(14)
    assert council.call() == "adjourned"


# -- two devices --------------------------------------------------------------------------------------


def test_repeated_chair_actions_are_refused(council: Council, waiting: FakeAgendaSource) -> None:
    """Each second press is refused with words, and nothing is there twice."""
    council.convene("楼道")
    council.open(16)

    def twice(one_act: Callable[..., object], *args: object) -> None:
        with begin_write() as now:
            one_act(council.moderator, council.session, *args, now)
        with pytest.raises(Refused), begin_write() as now:
            one_act(council.moderator, council.session, *args, now)
        assert_live_state_matches_records(council.session)

    twice(motion_actions.open_item, council.item(1))
    council.call(1)
    with pytest.raises(Refused, match="vote_running"):
        council.call(1)
    council.vote(1, yes=range(1, 10))
    council.declare(1)
    with pytest.raises(Refused, match="not_voting"):
        council.declare(1)
    twice(actions.put_off, council.item(2))
    assert waiting.decided == ["carry"]
    council.close()
    with pytest.raises(Refused, match="not_open"):
        council.close()


# -- the doctor ---------------------------------------------------------------------------------------


def test_doctor_detects_live_state_mismatch(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(16)
    council.open_item()
    council.clock.forward(timedelta(minutes=1))
    with begin_write() as now:
        speech = speech_actions.ask(council.member(1), council.session, council.member(1).id, "speech", now)
    with begin_write() as now:
        speech_actions.give(council.moderator, council.session, speech, "", now)
    assert [*live_integrity.check_live_state(), *live_integrity.check_speeches()] == []
    with begin_write():
        db.session.execute(text("UPDATE session_live SET version = version + 1, state = '{}'"))
        db.session.execute(text("DROP TRIGGER attendance_unvoted"))
        db.session.execute(
            update(Attendance)
            .where(Attendance.person_id == council.member(1).id)
            .values(left_at=Attendance.came_at)
        )
    messages = [f.what for f in (*live_integrity.check_live_state(), *live_integrity.check_speeches())]
    assert [w.split(":")[1].strip() for w in messages] == [
        "its live view differs from its records",
        "the speaker was absent",
    ]
