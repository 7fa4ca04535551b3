"""Test helpers for key trustees: collect and confirm shares so that a round opens."""

from __future__ import annotations

from micro_projects.extensions import db
from micro_projects.voting.trustees import actions as trustee_actions
from micro_projects.voting.trustees.mnemonics import Share
from micro_projects.voting.trustees.models import KeyShare
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

LOGINS = {"moderator": "moderator", "affairs": "affairs", "auditor": "auditor"}


def collect_share(story: VotingScenario, seat: str, login: str = "") -> Share:
    """Collect and return the key share of a trustee seat."""
    by = story.actor(login or LOGINS[seat])
    with begin_write() as now:
        return trustee_actions.take(by, story.round, seat, now)


def confirm(story: VotingScenario, seat: str, share: Share, login: str = "") -> None:
    """Confirm a trustee's share by entering the positions it is asked for."""
    with begin_write() as now:
        mine = db.session.get_one(KeyShare, (story.round.id, seat))
        typed = [str(share[int(at) - 1] + 1) for at in mine.asked.split()]
        trustee_actions.confirm(story.actor(login or LOGINS[seat]), story.round, typed, now)
    trustee_actions.delete_confirmed_share(story.round, seat)
    db.session.rollback()


def freeze_with_trustees(story: VotingScenario) -> VotingScenario:
    """Advance the story to a frozen round whose key is split between three trustees."""
    story.open_cycle(key_keepers=True)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    return story


def open_with_shares(story: VotingScenario) -> dict[str, Share]:
    """Collect and confirm all three shares, open the round and return the shares by seat."""
    taken = {seat: collect_share(story, seat) for seat in LOGINS}
    for seat, share in taken.items():
        confirm(story, seat, share)
    story.to(story.round.opens_at)
    assert story.round.state == "open"
    return taken
