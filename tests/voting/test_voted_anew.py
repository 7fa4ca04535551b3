"""What the council advances anew goes on no ballot before its new notice is over."""

from types import SimpleNamespace

import pytest

from makers import conditions
from makers.objecting import Objecting, newest
from makers.proposals import Story
from micro_projects.deliberation.discussion.council_actions import post_d2
from micro_projects.kernel.calls import calls
from micro_projects.proposals.proposal import queries
from micro_projects.web.acting import act

pytestmark = pytest.mark.founded


@pytest.mark.parametrize("how", ["fact", "letter"])
def test_a_vote_taken_anew_waits_for_its_own_notice(inside, clock, founded, how):
    story = Story(inside, clock, founded).begin()
    visits = Objecting(story)
    proposal = story.advanced()
    d2 = newest(proposal, "D2")
    if how == "fact":
        first, second = (
            visits.takes_up(visits.objects(w, d2, proposal.code)) for w in ("resident02", "resident03")
        )
        visits.decides(first, "procedure")
        visits.decides(second, "fact")
    else:
        story.pass_days(20)
        visits.decides(visits.takes_up(visits.letter(d2, proposal.code)), "procedure")
    assert queries.by_id(proposal.id).state == "deliberating"
    for _ in range(6):
        visits.days(10)
    with act() as now:
        conditions.meet(story.as_("officer"), queries.by_id(proposal.id), now)
        calls("motion_decided", "proposal.advance", proposal.id, "carry", story.as_("moderator"), now)
    story.pass_days(1)
    assert queries.by_id(proposal.id).state == "advanced"
    with act() as now:
        motion = SimpleNamespace(
            purpose="proposal.advance",
            subject_id=proposal.id,
            choice="carry",
            yes=15,
            no=2,
            abstain=1,
            text="同意",
        )
        post_d2(SimpleNamespace(code="FT-LH-2026-S02"), [motion], story.as_("moderator"), now)
    story.pass_until(proposal, "on_ballot")
