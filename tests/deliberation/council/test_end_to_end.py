"""A session from convening to final minutes."""

import pytest

from builders.conditions import give_opinions
from builders.council import Council
from builders.proposals import Story
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write
from support.hook_registration import register_for_test

pytestmark = [pytest.mark.founded, pytest.mark.fast]


@pytest.mark.each_database
def test_session_runs_from_convening_to_final_minutes(
    council: Council, monkeypatch: pytest.MonkeyPatch
) -> None:
    heard: list[object] = []
    register_for_test(monkeypatch, discussion_hookspecs.minutes_finalized.bind(lambda *a: heard.append(a)))
    story = Story(council.app, council.clock, council.founded).begin()
    proposal = story.deliberating()
    with begin_write() as now:
        give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    assert council.convene("楼道堆物怎么办").code == "FT-LH-2026-S01"
    council.open(16)
    council.open_item(1)
    council.recuse(3)
    assert council.call(1) == "voting"
    council.vote(1, yes=[1, 2, 4, 5, 6, 7, 8, 9], no=[10, 11], abstain=[12])
    assert council.declare(1) == "carried"
    assert proposal_queries.by_id(proposal.id).state == "advanced"
    motion = council.motion(1)
    assert (motion.base, motion.quorum, motion.entitled, motion.needed) == (20, 14, 15, 8)
    council.open_item(2)
    council.move("main", "请物业每周清理楼道一次。", item=2)
    council.second(2)
    council.call(2)
    council.vote(2, yes=range(1, 9), no=range(9, 17))
    assert council.declare(2) == "lost"
    assert council.close()
    assert council.session.state == "minutes_drafted"
    council.draw()
    council.sign()
    session = council.session
    assert session.state == "stood"
    minutes = queries.minutes(session.id)
    assert minutes is not None
    assert not minutes.reservation
    text = minutes_actions.text_of(minutes, [])
    assert "赞成8票，反对2票，弃权1票" in text
    (event_args,) = heard
    motions = event_args[1]  # type: ignore[index]
    assert [(m.purpose, m.choice, m.yes, m.no, m.abstain) for m in motions] == [
        ("proposal.advance", "carry", 8, 2, 1),
        ("free", "lose", 8, 8, 0),
    ]
    assert log_queries.newest(proposal.id, "D2") is not None
    kinds = [e.kind for e in log_queries.entries_of(session.ref)]
    assert kinds == ["session.called", "lot.prepared", "lot.drawn", "session.minutes"]
