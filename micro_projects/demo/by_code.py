"""Demo steps for voting without an account, by voting letter and at a booth (P11)."""

from __future__ import annotations

import re
from datetime import timedelta

from micro_projects.demo import letter
from micro_projects.demo.on_paper import READ_FIRST, without_account
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Page, Visitor
from micro_projects.voting.rounds import queries
from micro_projects.web.formatting import ZONE

LETTERS = 2
ONE_TIME = re.compile(r"\b[0-9A-Z]{4}-[0-9A-Z]{4}\b", re.ASCII)
TABLET = re.compile(r"/booth/[\w-]+", re.ASCII)


def vote(stage: Stage, code: str, choices: list[str]) -> None:
    """Demo step: simulate one vote by voting letter and one on a booth's tablet."""
    with stage.app.app_context():
        voters = without_account(queries.round_or_404(code).id, LETTERS + 1, after=len(READ_FIRST))
    _vote_by_letter(stage, code, voters[:LETTERS], choices)
    _vote_at_booth(stage, code, voters[LETTERS], choices)


def _vote_by_letter(stage: Stage, code: str, voters: list[tuple[str, str]], choices: list[str]) -> None:
    """Demo step: print voting letters for `voters` and cast a vote with the first code."""
    worker = stage.by("worker1")
    letters_url = f"/rounds/{code}/letters"
    voting_codes = []
    for household, entry in voters:
        page = worker.submit(letters_url, "/find", household=household)
        voting_codes += letter.codes(worker.send(page, "/one", entry=entry).file)
    stage.step("P11", f"给没有账号的居民印投票信 {len(voting_codes)} 封", letters_url)
    visitor = stage.by("")
    _cast_ballot(visitor, visitor.submit("/vote", code=voting_codes[0]), choices)
    stage.step("P11", "一位居民凭投票信投票", "/vote")


def _vote_at_booth(stage: Stage, code: str, voter: tuple[str, str], choices: list[str]) -> None:
    """Demo step: open a booth, check the voter in and cast their vote with the one-time code."""
    worker = stage.by("worker1")
    local = stage.clock.at.astimezone(ZONE)
    shift = worker.submit(
        f"/rounds/{code}/booths",
        venue="南门岗亭旁",
        starts=f"{local:%Y-%m-%dT%H:%M}",
        ends=f"{local + timedelta(hours=6):%Y-%m-%dT%H:%M}",
    )
    tablet = _find_in_page(TABLET, shift)
    household, entry = voter
    check_in_page = worker.send(worker.send(shift, "/find", household=household), "/check-in", entry=entry)
    visitor = stage.by("")
    _cast_ballot(visitor, visitor.submit(tablet, code=_find_in_page(ONE_TIME, check_in_page)), choices)
    stage.step("P11", "投票点签到一人，在平板上投票", shift)


def _find_in_page(pattern: re.Pattern[str], page: Page) -> str:
    """Return the first match of `pattern` in the page's text."""
    match = pattern.search(page.text)
    assert match, page.text
    return match[0]


def _cast_ballot(visitor: Visitor, ballot: Page, choices: list[str]) -> None:
    """Demo step: select `choices` on the ballot page, confirm and check that the vote was recorded."""
    page = visitor.send(visitor.send(ballot, "/ballot", choices=choices), "/cast")
    assert page.heading == "您的选票已记录", page.text
