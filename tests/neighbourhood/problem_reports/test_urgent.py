"""Urgent projects: funding from the reserve, a one-day notice and ratification at the next session."""

from __future__ import annotations

import pytest
from neighbourhood.test_pages import signed_in, text
from sqlalchemy import select
from sqlalchemy.exc import IntegrityError

from builders import outages
from builders.council import Council
from builders.objections import Objecting, latest_notice
from builders.problem_reports import Neighbourhood
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.objections import handler_assignment
from micro_projects.disclosure.objections.actions import ObjectionInput, file_objection
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.objections.rules import MACHINE as OBJECTION
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import actions as project_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.notifications import NOT_RATIFIED
from micro_projects.proposals.proposal.queries import by_code, by_id
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run as verify
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.client import read_refusal
from support.drawings import read_cycle

pytestmark = [pytest.mark.founded, pytest.mark.integration]
URGENT_FIELDS = {
    "urgent-why": "化粪池外溢，雨季马上到",
    "urgent-wish": "先抽干净，再换一段 3 米的管子",
    "urgent-kind": "works",
    "urgent-estimate": "12000",
}


def order_urgent_project(here: Neighbourhood, client, **more: str) -> ServiceRequest:
    report = here.trouble("井盖没了", grid="FT-LH-G2")
    sent = signed_in(client, "officer").post(f"/matters/{report.code}/urgent", data={**URGENT_FIELDS, **more})
    assert sent.status_code == 303, text(sent)
    return here.read(report)


def ratify(here: Neighbourhood, report: ServiceRequest, choice: str) -> str:
    assert report.proposal_id is not None
    (due,) = cycle_hookspecs.list_due_motions("proposal.ratify", here.founded.community, here.now)
    assert due.subject.id == report.proposal_id
    with begin_write() as now:
        moderator = here.as_("moderator")
        cycle_hookspecs.apply_motion_decision("proposal.ratify", report.proposal_id, choice, moderator, now)
    return by_id(report.proposal_id).state


@pytest.mark.each_database
def test_urgent_project_is_funded_from_reserve_after_notice_and_ratified(
    here: Neighbourhood, client, tmp_path, capsys
) -> None:
    here.begin()
    reserve = funds_queries.balance(here.cycle_id, "urgent_reserve")
    report = order_urgent_project(here, client)
    assert report.state == "proposed"
    code = by_id(report.proposal_id or 0).code
    assert "应急立项公示" in text(client.get(f"/proposals/{code}"))
    query = db.select(Notification.msgid).where(Notification.person_id == here.as_("council01").id)
    assert any("议事会下次会议将决定是否追认" in msgid for msgid in db.session.scalars(query))
    assert funds_queries.balance(here.cycle_id, "urgent_reserve") == reserve
    here.pass_days(8)
    assert here.read(report).state == "built"
    project = project_queries.project(code)
    for url in (f"/proposals/{code}", f"/projects/{code}"):
        assert read_cycle(text(client.get(url))) == "skipped " * 6 + "now"
    assert not queries.has_account(project.author_id)
    assert reserve - funds_queries.balance(here.cycle_id, "urgent_reserve") == project.approved
    assert ratify(here, here.read(report), "carry") == "ratified"
    assert "未获追认" not in text(client.get("/"))
    assert integrity_checks.findings() == []
    sign_due(here.app)
    db.session.rollback()
    (tmp_path / "cycle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026", None)))
    assert verify([str(tmp_path / "cycle.zip")]) == 3, capsys.readouterr().out


def test_unratified_urgent_project_is_shown_on_home_page_and_blocks_new_ones(
    here: Neighbourhood, client
) -> None:
    here.begin()
    report = order_urgent_project(here, client)
    here.pass_days(8)
    assert ratify(here, report, "lose") == "not_ratified"
    told = db.session.scalars(select(Notification.person_id).where(Notification.msgid == NOT_RATIFIED)).all()
    assert here.as_("worker1").id in told
    project = project_queries.project(by_id(report.proposal_id or 0).code)
    page = client.get(f"/projects/{project.code}").text
    assert "议事会未予追认：提请终止" in page
    assert f'{project.code}/procure"' not in page
    with pytest.raises(Refused, match="project_not_ratified"), begin_write() as now:
        procurement_actions.procure(here.as_("officer"), project, "询价", now, now)
    home = text(client.get("/"))
    assert "应急立项，未获追认" in home
    assert "井盖缺失（第2网格）" in home
    other = here.trouble("路灯不亮")
    again = client.post(f"/matters/{other.code}/urgent", data=URGENT_FIELDS)
    assert again.status_code == 409
    assert read_refusal(text(again)) == "urgent_not_ratified"
    assert "化粪池外溢" in text(again)


def test_upheld_objection_cancels_urgent_order(here: Neighbourhood, client) -> None:
    here.begin()
    report = order_urgent_project(here, client)
    proposal = by_id(report.proposal_id or 0)
    notice = type("Notice", (), {"kind": "E8", "code": f"{here.cycle.code}-E8"})
    posted = log_queries.newest(proposal.id, "E8")
    assert posted is not None
    with begin_write() as now:
        file_objection(here.as_("resident02"), posted[0], ObjectionInput(proposal.ref, "不急。"), now)
    first = "街道已应急立项，但有异议尚未办结，暂时不能付款或追认：街道应于"
    assert first in client.get(f"/proposals/{proposal.code}").text
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", proposal.id, notice, "substance", here.as_("officer2"), now
        )
    assert by_code(proposal.code).state == "withdrawn"
    assert here.read(report).state == "dispatched"
    page = client.get(f"/proposals/{proposal.code}").text
    assert "异议成立，立项作废" in page
    assert "提案人撤回" not in page


def test_urgent_order_requires_officer_and_sufficient_reserve(here: Neighbourhood, client) -> None:
    here.begin()
    report = here.trouble("井盖没了")
    address = f"/matters/{report.code}/urgent"
    dear = signed_in(client, "officer").post(address, data={**URGENT_FIELDS, "urgent-estimate": "150000"})
    assert dear.status_code == 409
    assert read_refusal(text(dear)) == "urgent_too_dear"
    assert signed_in(client, "worker1").post(address, data=URGENT_FIELDS).status_code == 403
    assert queries.by_code(report.code).state == "dispatched"


def test_database_rejects_urgent_reserve_funding_for_ordinary_proposal(here: Neighbourhood) -> None:
    here.begin()
    draft = here.draft()
    args = (draft, draft.estimate, "", here.as_("officer"))
    with pytest.raises(IntegrityError, match="posting_urgent refused"), begin_write() as now:
        project_actions.create_project(*args, now, urgent=True)


def urgent_order_on_notice(here: Neighbourhood, client) -> tuple[ServiceRequest, Proposal, Objecting]:
    here.begin()
    report = order_urgent_project(here, client)
    return report, by_id(report.proposal_id or 0), Objecting(here)


def test_ratification_motion_is_due_only_after_notice_takes_effect(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    at = visits.takes_up(visits.objects("resident02", latest_notice(proposal, "E8"), proposal.code))
    here.pass_days(8)
    assert cycle_hookspecs.list_due_motions("proposal.ratify", here.founded.community, here.now) == []
    visits.sends("resident02", f"{at}/withdraw")
    here.pass_days(1)
    council = Council(here.app, here.clock, here.founded)
    council.convene()
    council.open()
    council.open_item(1)
    council.call()
    council.vote(yes=range(1, 17))
    council.declare()
    council.close()
    assert by_id(proposal.id).state == "ratified"


def test_ratification_waits_for_pending_outage_extension_of_notice(here: Neighbourhood, client) -> None:
    _, proposal, _ = urgent_order_on_notice(here, client)
    outages.simulate_outage(here.clock, latest_notice(proposal, "E8").gate_unconfirmed_at, served=False)
    assert cycle_hookspecs.list_due_motions("proposal.ratify", here.founded.community, here.now) == []


def test_second_objection_to_urgent_order_can_also_be_upheld(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    objection_urls = [
        visits.objects(who, latest_notice(proposal, "E8"), proposal.code)
        for who in ("resident02", "resident03")
    ]
    for at in objection_urls:
        visits.decides(visits.takes_up(at))
        assert "该异议成立" in visits.sees("", at)
    assert by_id(proposal.id).state == "withdrawn"


def decided_early(here: Neighbourhood, proposal: Proposal, carried: bool) -> None:
    """As an earlier release let the council do."""
    with begin_write() as now:
        urgent_actions.decided(proposal, carried, here.as_("moderator"), now)


@pytest.mark.parametrize("carried", [True, False])
def test_upheld_objection_cancels_urgent_order_despite_early_council_decision(
    here: Neighbourhood, client, carried
) -> None:
    report, proposal, visits = urgent_order_on_notice(here, client)
    at = visits.takes_up(visits.objects("resident02", latest_notice(proposal, "E8"), proposal.code))
    decided_early(here, proposal, carried)
    visits.decides(at)
    here.pass_days(8)
    assert "异议成立，立项作废" in visits.sees("", f"/proposals/{proposal.code}")
    assert here.read(report).state == "dispatched"


def test_urgent_order_rejected_by_council_during_notice_is_not_funded(here: Neighbourhood, client) -> None:
    report, proposal, _ = urgent_order_on_notice(here, client)
    reserve = funds_queries.balance(here.cycle_id, "urgent_reserve")
    decided_early(here, proposal, False)
    here.pass_days(8)
    assert here.read(report).state == "dispatched"
    assert funds_queries.balance(here.cycle_id, "urgent_reserve") == reserve


def test_paper_objection_is_refused_after_urgent_project_is_created(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    here.pass_days(8)
    assert read_refusal(visits.letter(latest_notice(proposal, "E8"), proposal.code, 409)) == "moved_on"
    sentences = [e.sentence for e in log_queries.entries_of(here.cycle.ref) if e.kind == "notice.unconfirmed"]
    assert sentences[-1].endswith("之后找到的来信按信访来信答复。")


def insert_late_paper_objection(here: Neighbourhood, proposal: Proposal) -> str:
    """As an earlier release took one after the project was born: its address."""
    notice = latest_notice(proposal, "E8")
    with begin_write() as now:
        row = Objection(
            code=f"{notice.code}-O1",
            number=1,
            notice_id=notice.id,
            subject_id=proposal.id,
            person_id=here.as_("resident02").id,
            shielded=True,
            objector="不公开",
            standing="roll",
            affected="",
            channel="letter",
            text="不同意。",
            received_at=notice.posted_at,
            entered_at=now,
            level=0,
            office="officer",
            state=OBJECTION.start,
            state_since=now,
        )
        db.session.add(row)
        db.session.flush()
        handler_assignment.assign(here.as_("worker2"), row, notice, now)
    return f"/objections/{row.code}"


def test_upholding_legacy_late_objection_does_not_cancel_urgent_project(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    here.pass_days(8)
    at = visits.takes_up(insert_late_paper_objection(here, proposal))
    assert "不因本异议停止" in visits.sees(visits.handler(at), at)
    visits.decides(at)
    assert "不因本异议停止" in visits.sees("", at)
    assert (by_id(proposal.id).state, project_queries.project(proposal.code).state) == ("urgent", "funded")


def test_urgent_orders_on_notice_count_against_reserve(here: Neighbourhood, client) -> None:
    here.begin()
    dear = {"urgent-estimate": "60000"}
    order_urgent_project(here, client, **dear)
    again = client.post(f"/matters/{here.trouble('路灯不亮').code}/urgent", data={**URGENT_FIELDS, **dear})
    assert again.status_code == 409
    assert read_refusal(text(again)) == "urgent_too_dear"


def test_urgency_reason_is_public_for_report_previously_marked_costly(here: Neighbourhood, client) -> None:
    here.begin()
    at = f"/matters/{here.trouble().code}"
    assert signed_in(client, "officer").post(f"{at}/price", data={"price-text": "两万多"}).status_code == 303
    assert client.post(f"{at}/urgent", data=URGENT_FIELDS).status_code == 303
    for page in (at, "/proposals/FT-LH-2026-001"):
        assert URGENT_FIELDS["urgent-why"] in text(here.app.test_client().get(page))


@pytest.mark.each_database
def test_urgent_project_does_not_count_in_approval_rate(here: Neighbourhood, client) -> None:
    here.begin()
    order_urgent_project(here, client)
    here.pass_days(8)
    indicators = text(client.get("/c/FT-LH/indicators.csv"))
    assert "公示按时张贴" in indicators
    assert "提案立项率" not in indicators


def test_urgent_order_is_not_counted_in_notice_of_received_proposals(here: Neighbourhood, client) -> None:
    here.begin()
    order_urgent_project(here, client)
    here.pass_days(8)
    (entry,) = db.session.scalars(select(LogEntry).where(LogEntry.kind == "notice.D1"))
    assert "共收到0件提案" in text(client.get(f"/disclosures/QH/{entry.index}"))


def test_urgent_project_messages_do_not_say_residents_chose_it(here: Neighbourhood, client) -> None:
    here.begin()
    report = order_urgent_project(here, client)
    here.pass_days(8)
    query = (
        select(Notification.msgid)
        .where(Notification.person_id == report.reporter_id)
        .order_by(Notification.id)
    )
    closed = next(entry for entry in log_queries.entries_of(report.ref) if entry.kind == "matter.closed")
    for message in (db.session.scalars(query).all()[-1], closed.sentence):
        assert "按应急" in message
    page = text(client.get(f"/matters/{report.code}"))
    assert ("已经立项" in page, "居民选上" in page) == (True, False)


def test_urgent_order_texts_do_not_say_one_day_when_notice_is_longer(here: Neighbourhood, client) -> None:
    here.begin(Ruleset(notice_days={**Ruleset().notice_days, "E8": 5}))
    offered = text(signed_in(client, "officer").get(f"/matters/{here.trouble('路灯不亮').code}"))
    order_urgent_project(here, client)
    notice = text(client.get(f"/notices/{here.cycle.code}-E8"))
    query = select(Notification.msgid).where(Notification.person_id == here.as_("worker1").id)
    messages = "".join(db.session.scalars(query))
    assert "公示 5 个工作日" in notice
    assert [("公示期满" in content, "公示一天" in content) for content in (offered, notice, messages)] == [
        (True, False)
    ] * 3


@pytest.mark.parametrize("reserve", [0, 1])
def test_urgent_order_is_offered_only_when_cycle_has_reserve(
    here: Neighbourhood, client, reserve: int
) -> None:
    here.begin(Ruleset(urgent_reserve=reserve))
    own = f"/matters/{here.trouble().code}"
    assert (f"{own}/urgent" in signed_in(client, "officer").get(own).text) == bool(reserve)
