"""An objection to a notice's procedure applies to all its subjects at once."""

from __future__ import annotations

import json

import pytest
from sqlalchemy import select

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions
from micro_projects.extensions import db
from micro_projects.kernel.tlog import merkle
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.lookups import find_result_notice
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = [pytest.mark.each_database, pytest.mark.integration]


def uphold(
    story: VotingScenario, notice: Notice, against, outcome: str, answer: str = "属实。", who="resident02"
):
    """The statements of the decision."""
    with begin_write() as now:
        objection = objection_actions.file_objection(
            story.actor(who), notice, objection_actions.ObjectionInput(against, "不合规定"), now
        )
    by = next(
        officer
        for officer in map(story.actor, ("officer", "officer2", "district"))
        if officer.id == objection.handler_id
    )
    with begin_write() as now:
        decision_actions.acknowledge(by, objection, now)
    with record_statements() as statements, begin_write() as now:
        decision_actions.decide(by, objection, outcome, answer, now)
    return statements


def proposals_by_notice(kind: str) -> dict[str, list[str]]:
    posted = db.session.scalars(select(Notice).where(Notice.kind == kind).order_by(Notice.id))
    return {
        notice.code[11:]: [line.code[-3:] for line in log_queries.subjects(notice.id)] for notice in posted
    }


def parts(notice: Notice) -> dict[str, bytes]:
    return {part.name: part.body for part in log_queries.parts(log_queries.entry_of(notice))}


def post_notice_for_three(story: VotingScenario):
    story.open_cycle()
    created = [story.propose(title, 10_000) for title in "甲乙丙"]
    return created, story.disclose("D1", created)


@pytest.mark.parametrize(("outcome", "words"), [("fact", "公示内容有误"), ("procedure", "公示程序有误")])
def test_upheld_objection_reposts_all_proposals_in_one_notice(
    story: VotingScenario, client, outcome: str, words: str
) -> None:
    created, first = post_notice_for_three(story)
    uphold(story, first, None, outcome)
    assert proposals_by_notice("D1") == {"D1": ["001", "002", "003"], "D1.2": ["001", "002", "003"]}
    second, _ = log_queries.newest(created[0].id, "D1")
    assert log_queries.entry_of(second).supersedes == first.log_index
    facts = json.loads(parts(second)["facts"])
    assert [item["proposal"] for item in facts["proposals"]] == [proposal.code for proposal in created]
    correction = facts["correction"] and parts(second)[facts["correction"]["part"]].decode()
    assert correction == ("属实。" if outcome == "fact" else None)
    assert f"3件提案的{words}" in client.get(f"/notices/{second.code}").text
    story.wait_for("D1", created)
    story.pass_days(1)
    assert {proposal.state for proposal in created} == {"deliberating"}


def test_notice_wide_correction_supersedes_each_proposals_latest_notice(story: VotingScenario) -> None:
    created, first = post_notice_for_three(story)
    uphold(story, first, created[1].ref, "fact", "乙的位置写错了。")
    uphold(story, first, None, "fact", "估价都少了一位。", who="resident03")
    assert proposals_by_notice("D1") == {
        "D1": ["001", "002", "003"],
        "D1.2": ["002"],
        "D1.3": ["001", "003"],
        "D1.4": ["002"],
    }
    corrects = {
        code: log_queries.entry_of(log_queries.notice(f"FT-LH-2026-{code}")).supersedes
        for code in proposals_by_notice("D1")
    }
    assert corrects["D1.3"] == first.log_index
    assert corrects["D1.4"] == log_queries.notice("FT-LH-2026-D1.2").log_index


@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure"])
def test_upholding_objection_query_count_barely_grows_with_proposals(
    story: VotingScenario, outcome: str
) -> None:
    _, first = post_notice_for_three(story)
    more = [story.propose(f"项目{n}", 10_000) for n in range(30)]
    taken = [uphold(story, notice, None, outcome) for notice in (first, story.disclose("D1", more))]
    few, many = (sum("INSERT INTO journal" not in statement for statement in each) for each in taken)
    assert many <= few + 5


def test_corrected_result_notice_reuses_files_without_recount(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    round_ = voting.adopt()
    first = find_result_notice(round_.id)
    statements = uphold(voting, first, round_.ref, "fact")
    assert not [statement for statement in statements if "FROM cast_vote_record" in statement]
    was, now = parts(first), parts(find_result_notice(round_.id))
    assert was.pop("facts") != now.pop("facts")
    assert now.pop("said-1").decode() == "属实。"
    assert [was.pop(f"said-{n}") for n in (1, 2, 3)] == [now.pop(f"said-{n}") for n in (2, 3, 4)]  # titles
    assert "explanations" in now
    assert was == now


def test_log_size_and_root_are_current_inside_batched_append(story: VotingScenario) -> None:
    created, _ = post_notice_for_three(story)
    with begin_write() as now, writer.batch_log_writes():
        where = {"place_id": created[0].place_id, "path": created[0].path, "at": now}
        entries = [writer.disclose("proposal.moved", build_message("公开"), **where) for _ in created]
        log = writer.current_log()
        assert log.size == entries[-1].index + 1
        within = writer.root(log)
        last = writer.disclose("proposal.moved", build_message("公开"), **where)
    assert last.index + 1 == log.size == writer.current_log().size
    assert within == merkle.root(last.index, writer.reader(log.id))
