"""A council with one approver and one reviewer has no third officer for an appeal against their redaction."""

import pytest
from deliberation.moderation.test_absent_reviewers import REVIEW, follow_task
from onboarding.test_standalone_council import CYCLE, Council
from sqlalchemy import select

from builders.sole_community import HOLDERS, PLACE
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from support.integrity_checks import findings

pytestmark = pytest.mark.integration
CRITICISM = f"{HOLDERS['officer']}一直拖着不办"


def test_an_approver_cannot_keep_criticism_redacted_once_its_hiding_is_reversed(app, clock):
    council = Council(app, clock)
    council.open_year()
    council.wait(3)
    people = council.people
    proposal = f"/proposals/{CYCLE}-001"
    text = {"title": CRITICISM, "problem": "老人上下不方便。", "wish": "装上扶手。", "location": "三号楼前"}
    council.residents[0].submit(
        f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="6000", send="1", **text
    )
    for resident in council.residents[1:]:
        resident.submit(proposal, "/second")
    people["officer"].submit(f"/bulk/{CYCLE}/screening", "/screening")
    council.see_through(f"{CYCLE}-D1")
    with app.app_context():
        proposal_id = db.session.scalars(select(Proposal.id)).one()
    people["moderator"].submit(f"/words/proposal.{proposal_id}/hide", ground="insult", reason="有辱骂的话。")
    redaction = people["officer"].submit(
        follow_task(people["officer"], "/redactions/copies/"), reference="民法典"
    )
    people["district"].submit(redaction.path, "/confirm")
    people["affairs"].submit(
        follow_task(people["affairs"], REVIEW), "/decide", outcome="keep", reason="属于批评。"
    )
    assert CRITICISM in council.residents[1].get(proposal).text
    assert "已恢复公开" in council.residents[1].get(redaction.path).text
    with app.app_context():
        assert findings() == []
