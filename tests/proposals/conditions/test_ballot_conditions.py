"""Neither actions nor direct SQL can bypass the ballot conditions (P10)."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from io import BytesIO

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders import conditions
from builders.proposals import TEXT, Story
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.demo.pictures import picture
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals import next_steps
from micro_projects.proposals.conditions import actions as condition_actions
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import risk_actions
from micro_projects.proposals.conditions.rules import CONDITIONS
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def count_disclosures(kind: str) -> int:
    query = sa.select(sa.func.count()).select_from(LogEntry).where(LogEntry.kind == kind)
    return db.session.scalar(query) or 0


def condition_states(proposal: Proposal) -> dict[str, str]:
    return {line.kind: line.state for line in condition_queries.load_conditions([proposal])[proposal.id]}


@pytest.mark.fast
def test_recording_consent_or_maintainer_requires_complete_details_and_staff_role(story: Story) -> None:
    proposal = story.deliberating()
    worker = story.as_("worker1")
    with begin_write() as now:
        consent = conditions.consent(worker, proposal, now)
        maintainer = conditions.maintainer(worker, proposal, now)
    record = condition_actions.record_promise
    tomorrow = (story.now + timedelta(days=2)).date()
    nobody = replace(consent, party="none", who="无", site="无", conditions="", file_id=None)
    for wrong, code in (
        (replace(consent, kind="wish"), "no_condition"),
        (replace(consent, party="king"), "no_condition"),
        (replace(maintainer, party="none"), "no_condition"),
        (replace(consent, who=" "), "reason_needed"),
        (replace(consent, site=" "), "site_needed"),
        (replace(consent, signed_by=""), "signer_needed"),
        (replace(consent, signed_on=None), "signer_needed"),
        (replace(consent, signed_on=tomorrow), "not_yet_signed"),
        (replace(consent, file_id=None), "document_needed"),
        (nobody, "reason_needed"),
        (replace(maintainer, yearly_cost=None), "cost_needed"),
        (replace(maintainer, starts_on=None), "cost_needed"),
        (replace(maintainer, file_id=None), "document_needed"),
    ):
        refused(code, lambda now, wrong=wrong: record(worker, proposal, wrong, now))
    for who in ("resident01", "moderator", "district"):
        by = story.as_(who)
        refused("not_allowed", lambda now, by=by: record(by, proposal, consent, now))
    with begin_write() as now:
        record(worker, proposal, replace(nobody, conditions="只上课，不动场地。"), now)
        record(worker, proposal, maintainer, now)
    assert condition_states(proposal) == {
        "risk": "missing",
        "legality": "missing",
        "consent": "met",
        "maintainer": "met",
    }
    assert count_disclosures("proposal.condition") == 2
    assert condition_queries.maintainer(proposal.id) == "莲花物业服务中心"


def test_consent_disclosure_omits_signer_and_keeps_document_private(story: Story) -> None:
    proposal = story.deliberating()
    worker = story.as_("worker1")
    with begin_write() as now:
        consent = conditions.consent(worker, proposal, now)
        condition_actions.record_promise(worker, proposal, consent, now)
    bodies = [body.decode() for body in db.session.scalars(sa.select(ContentPart.body)) if body]
    assert any("三号院业主委员会" in body for body in bodies)
    assert not any("王主任" in body for body in bodies)
    file = db.session.get_one(File, consent.file_id)
    assert not file.public
    assert any(file.sha256.hex() in body for body in bodies)


def test_consent_can_be_withdrawn_only_before_proposal_is_on_ballot(story: Story) -> None:
    proposal = story.advanced(days=20)
    officer = story.as_("officer")
    with begin_write() as now:
        conditions.meet(officer, proposal, now)
    assert condition_queries.unmet(proposal) == []
    row = condition_queries.promise(proposal.id, "consent")
    assert row is not None
    withdraw = condition_actions.withdraw_promise
    refused("not_allowed", lambda now: withdraw(story.as_("resident01"), proposal, row, "改主意", now))
    refused("reason_needed", lambda now: withdraw(officer, proposal, row, " ", now))
    with begin_write() as now:
        withdraw(officer, proposal, row, "业主大会撤回同意。", now)
    assert condition_states(proposal)["consent"] == "withdrawn"
    refused("withdrawn_already", lambda now: withdraw(officer, proposal, row, "再一次", now))
    with pytest.raises(DatabaseError, match="proposal_conditions_met"), begin_write() as now:
        transition_proposal(proposal, "ballot", by=CLOCK_ACTOR, at=now)
    proposal = proposal_queries.by_id(proposal.id)
    with begin_write() as now:
        consent = conditions.consent(officer, proposal, now)
        condition_actions.record_promise(officer, proposal, consent, now)
    with begin_write() as now:
        transition_proposal(proposal, "ballot", by=CLOCK_ACTOR, at=now)
    row = condition_queries.promise(proposal.id, "maintainer")
    assert row is not None
    refused("conditions_fixed", lambda now: withdraw(officer, proposal, row, "太晚", now))
    refused("conditions_fixed", lambda now: condition_actions.record_promise(officer, proposal, consent, now))
    refused(
        "conditions_fixed",
        lambda now: risk_actions.assess_risk(officer, proposal, "办", conditions.SAFE, now),
    )
    with pytest.raises(DatabaseError, match="written_promise_fixed"):
        db.session.execute(sa.text("UPDATE written_promise SET withdrawn_at = at, withdrawn_by = by_id"))
    db.session.rollback()


@pytest.mark.parametrize("lacking", list(CONDITIONS))
def test_proposal_missing_any_condition_cannot_go_on_ballot(story: Story, lacking: str) -> None:
    proposal = story.advanced(days=20)
    kinds = [kind for kind in CONDITIONS if kind != lacking]
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now, kinds)
    assert condition_queries.unmet(proposal) == [lacking]
    with pytest.raises(DatabaseError, match="proposal_conditions_met"):
        db.session.execute(sa.text(f"UPDATE proposal SET state = 'on_ballot' WHERE id = {proposal.id}"))
    db.session.rollback()


def test_amending_proposal_makes_all_conditions_outdated(story: Story) -> None:
    proposal = story.deliberating()
    officer = story.as_("officer")
    with begin_write() as now:
        conditions.meet(officer, proposal, now)
    assert set(condition_states(proposal).values()) == {"met"}
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, title="座椅"), now)
    assert set(condition_states(proposal).values()) == {"outdated"}
    with begin_write() as now:
        risk_actions.confirm_risk(officer, proposal, now)
    assert condition_states(proposal)["risk"] == "met"


def test_negative_legality_opinion_fails_ballot_condition(story: Story) -> None:
    from micro_projects.deliberation.discussion.opinions.actions import OpinionInput, give_opinion

    proposal = story.deliberating()
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now)
        give_opinion(story.as_("officer"), proposal, OpinionInput("legality", False, "占用消防通道。"), now)
    assert condition_states(proposal)["legality"] == "against"


def test_database_rejects_altering_commitments_and_risk_assessments(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now)
    for statement, constraint in (
        ("UPDATE written_promise SET who = '别人'", "written_promise_fixed"),
        ("UPDATE written_promise SET yearly_cost = 1 WHERE kind = 'maintainer'", "written_promise_fixed"),
        ("DELETE FROM written_promise", "written_promise_no_delete"),
        ("UPDATE risk_aspect SET likelihood = 1", "risk_aspect_no_update"),
        ("UPDATE risk_assessment SET hearing = 'X'", "risk_assessment_no_update"),
        (
            "INSERT INTO risk_assessment (proposal_id, version, by_id, at, who, hearing) "
            f"SELECT {proposal.id}, 9, by_id, at, who, '' FROM risk_assessment",
            "risk_assessment_on_version",
        ),
        (
            "INSERT INTO written_promise (proposal_id, version, kind, party, who, site, conditions, signed_by, "
            "signed_on, file_id, by_id, at, withdrawn_reason) SELECT proposal_id, version, kind, party, who, site, "
            "conditions, signed_by, signed_on, NULL, by_id, at, '' FROM written_promise WHERE kind = 'consent'",
            "written_promise_signed",
        ),
    ):
        with pytest.raises(DatabaseError, match=constraint):
            db.session.execute(sa.text(statement))
        db.session.rollback()


def test_tasks_and_deliberation_notice_list_missing_conditions(story: Story) -> None:
    proposal = story.advanced()
    facts = proposal_hookspecs.get_deliberation_facts([proposal.id])[proposal.id]
    assert [line["condition_state"] for line in facts["conditions"]] == ["missing"] * 4
    assert [opinion["kind"] for opinion in facts["opinions"]] == ["feasibility", "price"]
    deadline = condition_queries.freeze_by(story.cycle)
    assert deadline is not None
    for who in ("officer", "worker1"):
        items = [
            i
            for i in list_package_tasks("proposals", story.as_(who), story.now)
            if i.what == next_steps.CONDITIONS
        ]
        assert [i.deadline for i in items] == [deadline]
        assert items[0].facts["lacking"] == "风险评估、场地产权方书面同意、后续维护承诺"
    [own] = list_package_tasks("proposals", story.as_("resident01"), story.now)
    assert (own.what, own.deadline) == (next_steps.CONSENT, deadline)
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now)
    assert list_package_tasks("proposals", story.as_("officer"), story.now) == []
    assert list_package_tasks("proposals", story.as_("resident01"), story.now) == []


def test_condition_pages_record_withdraw_and_show_commitments(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    url = f"/proposals/{proposal.code}"
    sign_in(client, "worker1")
    assert client.get(f"{url}/conditions/beauty").status_code == 404
    filled = {
        "party": "committee",
        "who": "三号院业委会",
        "site": "三号楼前",
        "signed_by": "王某某",
        "signed_on": "2026-01-05",
    }
    again = client.post(f"{url}/conditions/consent", data=filled)
    assert again.status_code == 422
    assert "三号院业委会" in again.text
    assert again.refusal == "document_needed"
    document = {"document": (BytesIO(picture(proposal.code, 1)), "a.jpg")}
    assert client.post(f"{url}/conditions/consent", data={**filled, **document}).status_code == 303
    document = {"document": (BytesIO(picture(proposal.code, 2)), "b.jpg")}
    cost = {**filled, **document, "starts_on": "2026-12-01"}
    cost.pop("site")
    assert client.post(f"{url}/conditions/maintainer", data=cost).status_code == 422
    document = {"document": (BytesIO(picture(proposal.code, 2)), "b.jpg")}
    assert (
        client.post(f"{url}/conditions/maintainer", data={**cost, **document, "yearly_cost": "0"}).status_code
        == 303
    )
    assert client.get(f"{url}/conditions/consent/withdraw").status_code == 200
    taken = client.post(f"{url}/conditions/consent/withdraw", data={"reason": "业主大会撤回。"})
    assert taken.status_code == 303
    sign_in(client, "resident02")
    page = client.get(f"{url}/conditions").text
    assert "已收回" in page
    assert "王某某" not in page
    assert "尚有 3 项未具备" in page
    assert "列入投票前须补齐的条件" in client.get(url).text
    assert client.get("/c/FT-LH/2026/conditions").status_code == 200
    assert client.post(f"{url}/conditions/consent", data=filled).status_code == 403


def test_uploaded_document_is_kept_after_form_error(story: Story, client: Client) -> None:
    url = f"/proposals/{story.deliberating().code}/conditions/consent"
    sign_in(client, "worker1")
    filled = {"party": "committee", "who": "三号院业委会", "site": "三号楼前", "signed_by": "王某某"}
    document = {"document": (BytesIO(picture(url, 1)), "a.jpg")}
    refused = client.post(url, data={**filled, **document, "signed_on": "2027-01-05"})
    assert "文件已上传。如需更换" in refused.text
    again = Page(url, refused.status_code, refused.text).form("/consent").values
    assert client.post(url, data={**again, "signed_on": "2026-01-05"}).status_code == 303
    file = file_queries.list_recorded_files()[-1]
    assert sha256(storage.read(file.token, file.part)).digest() == file.sha256


def test_document_label_is_chinese_regardless_of_user_language(story: Story, client: Client) -> None:
    code = story.deliberating().code
    sign_in(client, "worker1")
    filled = {"party": "committee", "who": "三号院业委会", "site": "三号楼前", "signed_by": "王某某"}
    document = {"document": (BytesIO(picture(code, 1)), "a.jpg"), "signed_on": "2026-01-05"}
    client.environ_base["HTTP_ACCEPT_LANGUAGE"] = "en"
    assert client.post(f"/proposals/{code}/conditions/consent", data=filled | document).status_code == 303
    assert db.session.scalars(sa.select(File.alt).order_by(File.id)).all()[-1].startswith(f"提案{code}的")


def test_consent_form_is_refused_if_proposal_changed_since_opening(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    url = f"/proposals/{proposal.code}/conditions/consent"
    sign_in(client, "worker1")
    opened = Page(url, 200, client.get(url).text).form("/consent").values
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, location="五号楼前"), now)
    filled = {"party": "committee", "who": "业委会", "site": "三号楼前", "signed_by": "王某某"}
    document = {"document": (BytesIO(picture(url, 1)), "a.jpg"), "signed_on": "2026-01-05"}
    stale = client.post(url, data={**opened, **filled, **document})
    assert stale.status_code == 409
    assert not condition_queries.promises(proposal.id)
    again = Page(url, stale.status_code, stale.text).form("/consent").values
    assert client.post(url, data=again).status_code == 303
    assert [row.version for row in condition_queries.promises(proposal.id)] == [2]
