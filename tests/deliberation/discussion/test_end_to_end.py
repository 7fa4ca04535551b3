"""From deliberation to the notice of what was deliberated."""

from types import SimpleNamespace

import pytest

from builders import conditions
from builders.proposals import Story
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.fast]


@pytest.mark.parametrize(
    ("resolve_by", "ending"), [("residents", "交付居民表决。"), ("council", "交付议事会逐项表决。")]
)
def test_motion_to_advance_names_deciding_body(inside, clock, founded, resolve_by, ending) -> None:
    story = Story(inside, clock, founded).begin(Ruleset(resolve_by=resolve_by))
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(17_500), now)
    (due,) = cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, story.now)
    assert due.text.chinese().endswith(f"价格¥17,500.00）{ending}")


@pytest.mark.each_database
def test_proposal_advances_from_opinion_to_deliberation_notice(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        assert cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, now) == []
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(17_500), now)
    due = cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, story.now)
    assert [due_motion.subject for due_motion in due] == [proposal.ref]
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", story.as_("moderator"), now
        )
    assert proposal_queries.by_id(proposal.id).state == "advanced"
    motion = SimpleNamespace(
        purpose="proposal.advance",
        subject_id=proposal.id,
        choice="carry",
        yes=15,
        no=2,
        abstain=1,
        text="同意",
    )
    with begin_write() as now:
        discussion_hookspecs.minutes_finalized.emit(
            SimpleNamespace(id=0, code="FT-LH-2026-S01"),
            [motion],
            story.as_("moderator"),
            now,
        )
    assert proposal_queries.hash_in_notice(proposal.id, "D2") == proposal_queries.text_hash(proposal.id, 1)
    assert proposal_queries.first_notice(story.cycle_id, "D2") is not None
