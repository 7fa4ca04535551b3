"""The risk level follows from its aspects, and a high risk always needs a hearing."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime

import pytest
import sqlalchemy as sa
from deliberation.forums.test_hearing import answered, call_forum, held
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy.exc import DatabaseError

from builders import conditions
from builders.proposals import TEXT, Story
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import risk_actions
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions.rules import ASPECTS, Aspect
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import decision_actions
from micro_projects.proposals.screening.decision_actions import Ruling
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = pytest.mark.founded
ASSESSOR = "街道平安办"


def refused(code: str, do: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        do(now)
    assert caught.value.refusal.code == code


def risk_state(proposal: Proposal) -> str:
    return next(
        line.state
        for line in condition_queries.load_conditions([proposal])[proposal.id]
        if line.kind == "risk"
    )


scores = st.tuples(st.integers(0, 3), st.integers(1, 3))


@given(st.lists(scores, min_size=6, max_size=6))
def test_risk_level_equals_that_of_worst_aspect(given_: list[tuple[int, int]]) -> None:
    aspects = [Aspect(key, a, b if a else 0) for key, (a, b) in zip(ASPECTS, given_, strict=True)]
    level = condition_rules.level(aspects)
    order = ["low", "medium", "high"]
    assert level == max((condition_rules.level([one]) for one in aspects), key=order.index)
    assert (level == "high") == any(a * b >= 6 for a, b in given_)
    worse = [replace(a, likelihood=3, severity=3) for a in aspects[:1]] + aspects[1:]
    assert condition_rules.level(worse) == "high"  # no number of small ones hides a large one


def test_risk_level_follows_likelihood_and_severity_matrix() -> None:
    table = {(1, 1): "low", (1, 2): "low", (1, 3): "medium", (2, 2): "medium", (2, 3): "high", (3, 3): "high"}
    for (likely, bad), level in table.items():
        assert condition_rules.level(conditions.risky(likely, bad)) == level
        assert condition_rules.level(conditions.risky(bad, likely)) == level


def test_risk_assessment_requires_all_aspects_assessor_and_staff_role(story: Story) -> None:
    proposal = story.deliberating()
    worker = story.as_("worker1")
    wrong = [
        conditions.SAFE[:-1],
        [*conditions.SAFE[:-1], Aspect("other", 4, 1, "谁", "什么", "怎么")],
        [*conditions.SAFE[:-1], Aspect("other", 1, 0, "谁", "什么", "怎么")],
        [*conditions.SAFE[:-1], Aspect("other", 1, 1, "谁", "什么", " ")],
        [*conditions.SAFE[:-1], Aspect("other", -1, -1, "谁", "什么", "怎么")],
    ]
    for aspects in wrong:
        refused(
            "aspect_missing",
            lambda now, a=aspects: risk_actions.assess_risk(worker, proposal, ASSESSOR, a, now),
        )
    refused(
        "reason_needed", lambda now: risk_actions.assess_risk(worker, proposal, " ", conditions.SAFE, now)
    )
    refused("not_assessed", lambda now: risk_actions.confirm_risk(worker, proposal, now))
    for who in ("resident02", "moderator", "district"):
        by = story.as_(who)
        refused(
            "not_allowed",
            lambda now, by=by: risk_actions.assess_risk(by, proposal, ASSESSOR, conditions.SAFE, now),
        )
    with begin_write() as now:
        risk_actions.assess_risk(worker, proposal, ASSESSOR, conditions.risky(1, 2), now)
    assert risk_state(proposal) == "met"
    refused("risk_stands", lambda now: risk_actions.confirm_risk(worker, proposal, now))
    query = sa.select(LogEntry.subject_code).where(LogEntry.kind == "risk.assessed")
    assert list(db.session.scalars(query)) == [proposal.code]


def test_high_risk_blocks_ballot_until_confirmed_after_hearing(story: Story) -> None:
    proposal = story.advanced(days=20)
    officer = story.as_("officer")
    with begin_write() as now:
        conditions.meet(officer, proposal, now, ["legality", "consent", "maintainer"])
        risk_actions.assess_risk(officer, proposal, ASSESSOR, conditions.risky(3, 3), now)
    assert risk_state(proposal) == "hearing"
    refused("hearing_needed", lambda now: risk_actions.confirm_risk(officer, proposal, now))
    # assessing it lower does not go round the hearing, nor does the database's owner
    with begin_write() as now:
        risk_actions.assess_risk(officer, proposal, ASSESSOR, conditions.SAFE, now)
    assert risk_state(proposal) == "hearing"
    with pytest.raises(DatabaseError, match="proposal_conditions_met"):
        db.session.execute(sa.text(f"UPDATE proposal SET state = 'on_ballot' WHERE id = {proposal.id}"))
    db.session.rollback()
    held(story, hearing := call_forum(story, proposal, "hearing"))
    answered(story, hearing)
    assert (
        risk_state(proposal) == "hearing"
    )  # held is not enough: after it the assessment is confirmed or revised
    with begin_write() as now:
        row = risk_actions.confirm_risk(officer, proposal, now)
    assert (row.hearing, risk_state(proposal)) == (hearing, "met")
    assert condition_queries.unmet(proposal) == []


def test_amended_text_needs_hearing_only_if_risk_stays_high(story: Story) -> None:
    proposal = story.deliberating()
    officer = story.as_("officer")
    with begin_write() as now:
        risk_actions.assess_risk(officer, proposal, ASSESSOR, conditions.risky(2, 3), now)
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, title="座椅"), now)
    assert risk_state(proposal) == "outdated"
    with begin_write() as now:  # still true, and still high: it waits for the hearing
        risk_actions.confirm_risk(officer, proposal, now)
    assert risk_state(proposal) == "hearing"
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, title="两张座椅"), now)
        risk_actions.assess_risk(officer, proposal, ASSESSOR, conditions.risky(1, 2), now)
    assert risk_state(proposal) == "met"  # another text, which is not dangerous


def test_approval_is_refused_without_current_risk_assessment(story: Story) -> None:
    """Somebody with the database in hands takes the assessment away from what was chosen: neither door opens."""
    proposal = story.selected()
    officer = story.as_("officer")
    yes = Ruling(True, "福田坊街办纪〔2026〕12号", None, "")
    with begin_write():
        db.session.execute(sa.text("DROP TRIGGER risk_assessment_no_update"))
        db.session.execute(sa.text("UPDATE risk_assessment SET version = version + 9"))
    db.session.expire_all()
    assert risk_state(proposal) != "met"
    refused("risk_unmet", lambda now: decision_actions.decide(officer, proposal, yes, now))
    with pytest.raises(DatabaseError, match="proposal_risk_assessed"):
        db.session.execute(sa.text(f"UPDATE proposal SET state = 'approved' WHERE id = {proposal.id}"))
    db.session.rollback()
    with begin_write():
        db.session.execute(sa.text("UPDATE risk_assessment SET version = version - 9"))
    db.session.expire_all()
    with begin_write() as now:
        decision_actions.decide(officer, proposal, yes, now)
    assert proposal.state == "approved"


def test_risk_form_validates_input_and_high_risk_requires_hearing(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    here = f"/proposals/{proposal.code}/risk"
    assert "尚未评估" in client.get(here).text
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    filled = {"who": ASSESSOR} | {f"{key}-likelihood": "0" for key in ASPECTS}
    assert client.get(f"{here}/assess").status_code == 200
    half = {**filled, "noise-likelihood": "3", "noise-severity": "2", "noise-affected": "三号楼住户"}
    again = client.post(f"{here}/assess", data=half)
    assert again.status_code == 422
    assert "三号楼住户" in again.text
    whole = {**half, "noise-harm": "吵", "noise-measure": "白天施工"}
    denied = {**whole, "noise-likelihood": "0", "cost-harm": "无"}
    again = client.post(f"{here}/assess", data=denied)
    assert (again.status_code, "下方已填写风险" in again.text, "白天施工" in again.text) == (422, True, True)
    assert "下方已填写风险" in client.post(f"{here}/assess", data=denied | {"noise-severity": "0"}).text
    remarks = {"cost-affected": "无。", "cost-harm": "不用电，没有后续费用", "cost-measure": "N/A"}
    assert client.post(f"{here}/assess", data=whole | remarks).status_code == 303
    page = client.get(here).text
    assert "高风险" in page
    assert "白天施工" in page
    refused_ = client.post(f"{here}/confirm")
    assert refused_.status_code in (409, 422)
    assert refused_.refusal == "hearing_needed"
    assert "三号楼住户" in client.get(f"{here}/assess").text
    assert "下方已填写风险" not in client.post(f"{here}/assess", data=denied).text  # the form began with them
