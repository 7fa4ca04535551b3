"""Open data, headers and feeds reveal no choices during a vote, and only the published turnout."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime
from typing import TYPE_CHECKING

import pytest

from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.disclosure.open_data import file_generators
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.routes import addresses
from support.voting import VotingScenario

if TYPE_CHECKING:
    from flask import Flask

    from support.client import Client

pytestmark = pytest.mark.integration

HERE = "/open-data/FT-LH/2026"


class StoryWithNoticeFacts(VotingScenario):
    """Its notices say which proposals they are about, as disclosures must."""

    def disclose(self, kind: str, proposals: Sequence[Proposal]) -> Notice:
        """Post a notice about proposals."""
        facts = {"proposals": []} | ({"session": "FT-LH-2026-S01"} if kind == "D2" else {})
        refs = [p.ref for p in proposals]
        with begin_write() as now:
            return notice_actions.post_notice(
                CLOCK_ACTOR, kind, self.cycle.subject, refs, build_message("公开"), now, facts=facts
            )


@pytest.fixture
def voting(inside: Flask, clock: object, request: pytest.FixtureRequest) -> VotingScenario:
    """A round that is open, in a district just founded."""
    from micro_projects.demo.founding import found
    from micro_projects.kernel.clock import ManualClock

    assert isinstance(clock, ManualClock)
    with begin_write() as now:
        founded = found(now, "x")
    story = StoryWithNoticeFacts(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    assert story.round.state == "open"
    return story


def every_address(app: Flask) -> list[str]:
    own = [f"{HERE}/{name}" for name in file_generators.MAKERS]
    own += [f"{HERE}/rounds/FT-LH-2026-R1.{ending}" for ending in ("pb", "csv", "json")]
    routes = [a.path for a in addresses(app) if a.endpoint.startswith("open_data.") and a.path]
    assert len(routes) >= 11
    return sorted({*own, *routes})


def fetch_all_responses(client: Client, app: Flask) -> dict[str, tuple[int, bytes, dict[str, str]]]:
    """Every answer of every address, with its headers: what makes each page its own is left out."""
    client.inspect = False
    found = {}
    for address in every_address(app):
        answer = client.get(address)
        own = ("Date", "Set-Cookie", "Content-Security-Policy", "Vary", "X-Request-ID")
        headers = {name: value for name, value in answer.headers if name not in own}
        html = answer.mimetype == "text/html"
        found[address] = (answer.status_code, b"" if html else answer.data, {} if html else headers)
        if html:
            found[address + " text"] = (0, _strip_request_tokens(answer.get_data(as_text=True)), {})
    return found


def _strip_request_tokens(page: str) -> bytes:
    return re.sub(r'(nonce|value)="[^"]*"|id="request-id">\w+', "", page).encode()


def test_ballots_do_not_change_open_data_until_round_closes(
    voting: VotingScenario, client: Client, app: Flask
) -> None:
    before = fetch_all_responses(client, app)
    assert before[f"{HERE}/rounds.csv"][0] == 200
    assert before[f"{HERE}/rounds/FT-LH-2026-R1.pb"][0] == 404
    voting.cast_many([[voting.codes[0]]] * 37)
    assert fetch_all_responses(client, app) == before, (
        "37 ballots later every answer is the same, to the byte"
    )
    voting.to(voting.round.closes_at)
    after = fetch_all_responses(client, app)
    assert after[f"{HERE}/rounds.csv"] != before[f"{HERE}/rounds.csv"]
    assert b",37," in after[f"{HERE}/rounds.csv"][1]


def test_extended_round_exports_only_logged_turnout(
    voting: VotingScenario, client: Client, app: Flask
) -> None:
    voting.cast_many([[voting.codes[0]]] * 3)
    first: datetime = voting.round.closes_at
    voting.to(first)
    assert voting.round.state == "open"
    assert voting.round.closes_at > first
    disclosures = client.get(f"{HERE}/disclosures.json").json["rows"]
    (extended,) = [row for row in disclosures if row["kind"] == "round.extended"]
    log = client.get("/log/QH/entries").get_data(as_text=True)
    assert "到截止时有3人投票" in log
    assert "到截止时有3人投票" in extended["text"]
    (row,) = client.get(f"{HERE}/rounds.json").json["rows"]
    assert row["extended"] is True
    assert row["voted"] is row["ballots"] is row["closed_at"] is None
    before = fetch_all_responses(client, app)
    voting.cast_many([[voting.codes[1]]] * 4, first=4)
    assert fetch_all_responses(client, app) == before, "who votes in the longer time changes nothing again"
    voting.to(voting.round.closes_at)
    (row,) = client.get(f"{HERE}/rounds.json").json["rows"]
    assert row["voted"] == 7
