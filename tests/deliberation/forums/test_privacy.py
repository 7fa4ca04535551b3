"""Forums leak no personal data and do not repeat redacted text."""

from __future__ import annotations

from datetime import timedelta

import pytest
from deliberation.forums.test_forums import ANNOUNCED, ForumScenario, run_action

from builders.visitors import Visits
from micro_projects.deliberation.forums import actions, feedback_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries

pytestmark = [pytest.mark.founded, pytest.mark.essential]
NUMBER, REFUSED = "138 0013 8000", "手机号码或证件号码"
AT = "/forums/FT-LH-2026-T01"


@pytest.fixture
def hall(inside, clock, founded) -> ForumScenario:
    return ForumScenario(inside, clock, founded)


@pytest.fixture
def pages(inside, clock) -> Visits:
    return Visits(inside, clock)


def held(hall: ForumScenario, **more) -> None:
    hall.call(**more)
    hall.begin()
    for text, name in (("先清三号楼。", ""), ("五楼老张有病，东西多。", "欧阳阿姨")):
        run_action(feedback_actions.record_point, hall.as_("worker1"), hall.forum, text, "resident", name)
    run_action(actions.hold, hall.as_("worker1"), hall.forum)


def withhold(hall: ForumScenario, kind: str, *texts: str) -> str:
    (logged,) = (e for e in log_queries.entries_of(hall.forum.ref) if e.kind == kind)
    entry, log = redaction_queries.entry("QH", logged.index)
    content = redaction_queries.content(entry.log_id, entry.index)
    names = [name for name, part in content.items() if part.body and part.body.decode() in texts]
    row = run_action(
        redaction_actions.request, hall.as_("officer"), entry, log, names, "personal", "第四十七条"
    )
    run_action(redaction_actions.confirm, hall.as_("district"), row, log)
    return row.code


def test_forum_call_rejects_mobile_number(pages: Visits) -> None:
    for field in ("topic", "venue", "online", "method", "host", "notes", "experts"):
        assert REFUSED in pages.sends("worker1", "/c/FT-LH/forums/new", 422, **ANNOUNCED | {field: NUMBER})
    invited = {"chosen": "invited", "invited": f"物业公司：电话{NUMBER}"}
    assert REFUSED in pages.sends("worker1", "/c/FT-LH/forums/new", 422, **ANNOUNCED | invited)


def test_forum_feedback_rejects_mobile_number(hall: ForumScenario, pages: Visits) -> None:
    held(hall)
    typed = {"outcome-1": "not", "why-1": "不归社区管。", "outcome-2": "not", "why-2": f"请打{NUMBER}"}
    assert REFUSED in pages.sends("committee", f"{AT}/feedback", 422, **typed)


def test_draw_seed_source_rejects_mobile_number(hall: ForumScenario, pages: Visits) -> None:
    hall.call(chosen="lot")
    due = f"{hall.clock.now() + timedelta(days=2):%Y-%m-%dT%H:%M}"
    assert REFUSED in pages.sends("worker1", f"{AT}/draw", 422, source=f"掷骰子，问{NUMBER}", due_at=due)


@pytest.mark.each_database
def test_redacted_forum_text_is_hidden_and_not_republished(hall: ForumScenario, pages: Visits) -> None:
    held(hall, chosen="invited", invited=[("王阿婆", "独居，住502"), ("物业公司", "管电梯的")])
    gone = ("周记录", "王阿婆", "独居，住502", "五楼老张有病，东西多。", "欧阳阿姨", "老张下周住院。")
    withhold(hall, "forum.called", *gone)
    withhold(hall, "forum.held", *gone)
    answers = {1: ("taken_up", "本月清完。"), 2: ("not", "老张下周住院。")}
    run_action(feedback_actions.feedback, hall.as_("committee"), hall.forum, answers)
    code = withhold(hall, "forum.feedback", "老张下周住院。")
    shown = pages.sees("", AT)
    assert [text for text in gone if text in shown + pages.sees("", "/disclosures/QH/batch/0.jsonl")] == []
    assert all(text in shown for text in ("林主持", "物业公司", "管电梯的", "先清三号楼。", "本月清完。"))
    pages.sends("resident01", f"/redactions/{code}/appeal", text="应当公开。")
    pages.sends("officer2", f"/redactions/{code}/decide", upheld="yes")
    assert "老张下周住院。" in pages.sees("", AT)


def test_redacted_cancellation_reason_is_hidden(hall: ForumScenario, pages: Visits) -> None:
    run_action(actions.cancel, hall.as_("worker1"), hall.call(), "林主持住院了。")
    withhold(hall, "forum.cancelled", "林主持住院了。")
    assert "住院" not in pages.sees("", AT)
