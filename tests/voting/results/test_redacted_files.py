"""Redacted files of a result notice are not served elsewhere or by a later notice."""

from __future__ import annotations

import pytest
from voting.test_notice_wide_objections import parts, uphold

from builders.visitors import Visits
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Log, Notice
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.redacted_text import withheld_words
from micro_projects.voting import commands
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.lookups import find_result_notice
from support.voting import VotingScenario

pytestmark = pytest.mark.integration
TITLES = ("said-2", "said-3", "said-4")

RECORDS = ("records.csv", "records.pb", "round.json")


@pytest.fixture
def notice(voting: VotingScenario) -> Notice:
    voting.cast_many([[voting.codes[0]]] * 20)
    voting.close()
    return find_result_notice(voting.adopt().id)


def redact_parts(story: VotingScenario, notice: Notice, *names: str) -> Redaction:
    entry = log_queries.entry_of(notice)
    log = db.session.get_one(Log, entry.log_id)
    with begin_write() as now:
        row = redaction_actions.request(story.actor("officer"), entry, log, names, "court", "一号判决", now)
        redaction_actions.confirm(story.actor("district"), row, log, now)
    return row


@pytest.mark.each_database
def test_redacted_result_files_return_410_until_appeal_is_upheld(
    voting: VotingScenario, notice, inside
) -> None:
    pages, own = Visits(inside, voting.clock), f"/rounds/{voting.round.code}"
    before = pages.sees("", f"{own}/result")
    row = redact_parts(voting, notice, "explanations", *RECORDS)
    for gone in (*RECORDS, "result/1"):
        assert "已依法遮盖" in pages.sees("", f"{own}/{gone}", 410)
    page, links = pages.sees("", f"{own}/result"), pages.opens("", f"{own}/result").html
    assert [name for name in (*RECORDS, "result.json") if f"{own}/{name}" in links] == ["result.json"]
    assert ("（已遮盖）" in page, "计票方法" in page, "为保护投票秘密" in page) == (True, False, False)
    assert "已依法遮盖" in pages.sees("", f"{own}/find")
    pages.sees("", f"{own}/result.json")
    with begin_write() as now:
        redaction_actions.appeal(voting.actor("resident01"), row, "应当公开。", now)
        redaction_actions.decide_appeal(voting.actor("officer2"), row, True, now)
    assert pages.sees("", f"{own}/result") == before
    pages.sees("", f"{own}/records.pb")


def test_export_command_refuses_redacted_files(voting: VotingScenario, notice) -> None:
    redact_parts(voting, notice, *RECORDS)
    runner, asked = voting.app.test_cli_runner(), ["export", voting.round.code, "--format"]
    for format_ in ("csv", "pb", "round"):
        done = runner.invoke(commands.round_group, [*asked, format_])
        assert (done.exit_code, done.stdout) == (1, "")
        assert "已依法遮盖" in done.stderr
    assert runner.invoke(commands.round_group, [*asked, "json"]).exit_code == 0


def test_corrected_result_notice_omits_redacted_files(voting: VotingScenario, notice, client) -> None:
    before = integrity_checks.findings()
    redact_parts(voting, notice, *RECORDS)
    uphold(voting, notice, voting.round.ref, "fact")
    corrected = find_result_notice(voting.round.id)
    assert {*parts(corrected)} == {"text", "facts", "said-1", *TITLES, "explanations", "result.json"}
    assert client.get(f"/rounds/{voting.round.code}/records.csv").status_code == 410
    assert integrity_checks.findings() == before


def test_second_correction_still_omits_redacted_files(voting: VotingScenario, notice) -> None:
    redact_parts(voting, notice, "explanations", "result.json", *RECORDS)
    for _ in range(2):
        uphold(voting, find_result_notice(voting.round.id), voting.round.ref, "fact")
        assert {*parts(find_result_notice(voting.round.id))} == {"text", "facts", "said-1", *TITLES}


def test_redacting_correction_does_not_hide_proposal_text_of_same_length(
    voting: VotingScenario, notice
) -> None:
    proposal = proposal_queries.by_code(voting.codes[0])
    wish = proposal_queries.version(proposal.id, proposal.version).wish
    uphold(voting, notice, voting.round.ref, "fact", "x" * len(wish.encode()))
    redact_parts(voting, find_result_notice(voting.round.id), "facts", "said-1")
    assert withheld_words(proposal.place_id) == {}
