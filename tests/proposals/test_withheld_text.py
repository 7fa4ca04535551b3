"""Text redacted from one notice is not repeated in the next."""

from __future__ import annotations

from dataclasses import replace

import pytest

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER, TEXT, Story
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.extensions import db
from micro_projects.portal import search_index
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.redacted_text import withheld_words
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def redact_text(story: Story, proposal: Proposal, words: str, *more: str, kind: str = "D1") -> None:
    entry = log_queries.entry_of(latest_notice(proposal, kind))
    log = db.session.get_one(Log, entry.log_id)
    names = [part.name for part in log_queries.parts(entry) if part.body == words.encode()]
    names = sorted(names, key=lambda name: (len(name), name))[:1]  # said-3 is before said-10
    names += more
    with begin_write() as now:
        row = redaction_actions.request(
            story.as_("officer"), entry, log, names, "personal", "个人信息保护法", now
        )
        redaction_actions.confirm(story.as_("district"), row, log, now)


def notice_text(proposal: Proposal, kind: str) -> str:
    return "".join(
        (part.body or b"").decode()
        for part in log_queries.parts(log_queries.entry_of(latest_notice(proposal, kind)))
    )


def test_redacted_text_stays_redacted_in_supplementary_notice(story: Story) -> None:
    proposal = story.deliberating()
    redact_text(story, proposal, TEXT.problem)
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "proposal",
            proposal.id,
            latest_notice(proposal, "D1"),
            "fact",
            story.as_("officer2"),
            now,
        )
    assert TEXT.problem not in notice_text(proposal, "D1")
    page = Objecting(story).sees("", f"/notices/{latest_notice(proposal, 'D1').code}")
    assert "已遮盖" in page
    assert TEXT.wish in page


@pytest.mark.parametrize("problem", [TEXT.problem, "老人等车没有地方坐。"])
def test_redacted_text_stays_redacted_in_next_notice_unless_rewritten(story: Story, problem: str) -> None:
    proposal = story.deliberating()
    redact_text(story, proposal, TEXT.problem)
    story.pass_days(20)  # its bytes are destroyed
    proposal = queries.by_id(proposal.id)
    with begin_write() as now:
        amendment_actions.amend(
            story.as_("resident01"), proposal, replace(TEXT, title="座椅", problem=problem), now
        )
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    story.advance(proposal)
    assert (problem in notice_text(proposal, "D2")) == (problem != TEXT.problem)
    assert integrity_checks.findings() == []


def test_redaction_does_not_affect_same_text_by_other_author(story: Story) -> None:
    one = story.screened()
    other = story.screened(True, replace(OTHER, problem=TEXT.problem), "resident02")
    story.pass_until(other, "deliberating")
    redact_text(story, one, TEXT.problem)
    other = queries.by_id(other.id)
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), other, other.estimate, now)
    story.advance(other)
    assert TEXT.problem in notice_text(other, "D2")


@pytest.mark.parametrize("days", [0, 20])
def test_text_stays_redacted_when_notice_facts_are_also_redacted(story: Story, days: int) -> None:
    proposal = story.deliberating()
    redact_text(story, proposal, TEXT.problem, "facts")
    story.pass_days(days)
    proposal = queries.by_id(proposal.id)
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    story.advance(proposal)
    assert TEXT.problem not in notice_text(proposal, "D2")
    assert TEXT.wish in notice_text(proposal, "D2")


def test_redacted_text_of_screened_out_proposal_is_tracked_without_facts(story: Story) -> None:
    out = story.screened(False, OTHER, "resident02")
    passed = story.screened()
    story.pass_until(passed, "deliberating")
    redact_text(story, passed, OTHER.problem, "facts")
    assert withheld_words(out.place_id) == {out.author_id: {OTHER.problem}}


def test_redaction_in_deliberation_notice_does_not_cover_screening_reason(story: Story) -> None:
    proposal = story.deliberating()
    as_long = "长" * len(queries.screening(proposal.id).reason)
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, problem=as_long), now)
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    story.advance(proposal)
    redact_text(story, proposal, as_long, "facts", kind="D2")
    assert withheld_words(proposal.place_id) == {proposal.author_id: {as_long}}


@pytest.mark.each_database
def test_upgrade_removes_redacted_text_from_search_index(story: Story) -> None:
    proposal, pages = story.deliberating(), Objecting(story)
    redact_text(story, proposal, TEXT.problem)
    with begin_write() as now:  # as an earlier release left it
        search_index.put("proposal", proposal.code, proposal.path, proposal.title, TEXT.problem, now)
    assert proposal.code in pages.sees("", "/search?q=摔倒")
    run_upgrade_steps()
    assert proposal.code not in pages.sees("", "/search?q=摔倒")
    assert proposal.code in pages.sees("", "/search?q=座椅")
