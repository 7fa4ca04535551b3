"""What cannot wait: ordered out of the urgent reserve, a day on notice, ratified or not by the next session."""

from __future__ import annotations

import pytest
from neighbourhood.test_pages import signed_in, text
from sqlalchemy import select
from sqlalchemy.exc import IntegrityError

from makers import outages
from makers.council import Council
from makers.objecting import Objecting, newest
from makers.troubles import Neighbourhood
from micro_projects.community.letters.models import Letter
from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.cycles.pack import Pack
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.log import queries as notices
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.objections import handling
from micro_projects.disclosure.objections.actions import Said, file_objection
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.objections.rules import MACHINE as OBJECTION
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.funds import queries as funds
from micro_projects.execution.project import actions as project_actions
from micro_projects.execution.project import queries as projects
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.notifications import NOT_RATIFIED
from micro_projects.proposals.proposal.queries import by_code, by_id
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run as verify
from micro_projects.web.transactions import begin_write
from support import examined

pytestmark = [pytest.mark.founded, pytest.mark.integration]
WHY = {
    "urgent-why": "化粪池外溢，雨季马上到",
    "urgent-wish": "先抽干净，再换一段 3 米的管子",
    "urgent-kind": "works",
    "urgent-estimate": "12000",
}


def ordered(here: Neighbourhood, client, **more: str) -> Matter:
    report = here.trouble("井盖没了", grid="FT-LH-G2")
    sent = signed_in(client, "officer").post(f"/matters/{report.code}/urgent", data={**WHY, **more})
    assert sent.status_code == 303, text(sent)
    return here.read(report)


def ratify(here: Neighbourhood, report: Matter, choice: str) -> str:
    assert report.proposal_id is not None
    (due,) = cycle_hooks.list_due_motions("proposal.ratify", here.founded.community, here.now)
    assert due.subject.id == report.proposal_id
    with begin_write() as now:
        moderator = here.as_("moderator")
        cycle_hooks.apply_motion_decision("proposal.ratify", report.proposal_id, choice, moderator, now)
    return by_id(report.proposal_id).state


@pytest.mark.each_database
def test_a_day_on_notice_then_built_and_ratified(here: Neighbourhood, client, tmp_path, capsys) -> None:
    here.begin()
    reserve = funds.balance(here.cycle_id, "urgent_reserve")
    report = ordered(here, client)
    assert report.state == "proposed"
    code = by_id(report.proposal_id or 0).code
    assert "应急立项公示" in text(client.get(f"/proposals/{code}"))
    query = db.select(Letter.msgid).where(Letter.person_id == here.as_("council01").id)
    assert any("下次议事会要决定是否追认" in msgid for msgid in db.session.scalars(query))
    assert funds.balance(here.cycle_id, "urgent_reserve") == reserve
    here.pass_days(8)
    assert here.read(report).state == "built"
    project = projects.project(code)
    assert project.author_id == here.as_("worker1").id  # the officer procures it, as always
    assert reserve - funds.balance(here.cycle_id, "urgent_reserve") == project.approved
    assert ratify(here, here.read(report), "carry") == "ratified"
    assert "没有追认" not in text(client.get("/"))
    assert examined.findings() == []
    sign_due(here.app)
    db.session.rollback()
    (tmp_path / "cycle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026", None)))
    assert verify([str(tmp_path / "cycle.zip")]) == 0, capsys.readouterr().out


def test_what_is_not_ratified_stands_on_the_home_page(here: Neighbourhood, client) -> None:
    here.begin()
    report = ordered(here, client)
    here.pass_days(8)
    assert ratify(here, report, "lose") == "not_ratified"
    carrier = by_id(report.proposal_id or 0).author_id
    assert db.session.scalars(select(Letter.person_id).where(Letter.msgid == NOT_RATIFIED)).all() == [carrier]
    home = text(client.get("/"))
    assert "应急立项，没有追认" in home
    assert "井盖缺失（第2网格）" in home
    other = here.trouble("路灯不亮")
    again = client.post(f"/matters/{other.code}/urgent", data=WHY)
    assert again.status_code == 409
    assert "不能再按应急立项" in text(again)
    assert "化粪池外溢" in text(again)


def test_an_upheld_objection_stops_it(here: Neighbourhood, client) -> None:
    here.begin()
    report = ordered(here, client)
    proposal = by_id(report.proposal_id or 0)
    notice = type("Notice", (), {"kind": "E8", "code": f"{here.cycle.code}-E8"})
    posted = notices.newest(proposal.id, "E8")
    assert posted is not None
    with begin_write() as now:
        file_objection(here.as_("resident02"), posted[0], Said(proposal.ref, "不急。"), now)
    first = "街道按应急立项，但有异议没有办结，暂时不能开工：街道最迟"
    assert first in client.get(f"/proposals/{proposal.code}").text
    with begin_write() as now:
        disclosure_hooks.apply_upheld_objection(
            "proposal", proposal.id, notice, "substance", here.as_("officer2"), now
        )
    assert by_code(proposal.code).state == "withdrawn"
    assert here.read(report).state == "dispatched"
    page = client.get(f"/proposals/{proposal.code}").text
    assert "异议成立，立项作废" in page
    assert "提案人撤回" not in page


def test_within_the_reserve_by_the_sub_district_alone(here: Neighbourhood, client) -> None:
    here.begin()
    report = here.trouble("井盖没了")
    address = f"/matters/{report.code}/urgent"
    dear = signed_in(client, "officer").post(address, data={**WHY, "urgent-estimate": "150000"})
    assert dear.status_code == 409
    assert "应急预备金还有" in text(dear)
    assert signed_in(client, "worker1").post(address, data=WHY).status_code == 403
    assert queries.matter(report.code).state == "dispatched"


def test_the_reserve_pays_for_nothing_else(here: Neighbourhood) -> None:
    here.begin()
    draft = here.draft()
    args = (draft, draft.estimate, "", here.as_("officer"))
    with pytest.raises(IntegrityError, match="posting_urgent refused"), begin_write() as now:
        project_actions.bear(*args, now, urgent=True)


def on_notice(here: Neighbourhood, client) -> tuple[Matter, Proposal, Objecting]:
    here.begin()
    report = ordered(here, client)
    return report, by_id(report.proposal_id or 0), Objecting(here)


def test_the_council_is_asked_once_the_notice_is_over(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    at = visits.takes_up(visits.objects("resident02", newest(proposal, "E8"), proposal.code))
    here.pass_days(8)
    assert cycle_hooks.list_due_motions("proposal.ratify", here.founded.community, here.now) == []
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


def test_the_council_is_not_asked_while_an_outage_has_yet_to_lengthen_the_notice(
    here: Neighbourhood, client
) -> None:
    _, proposal, _ = on_notice(here, client)
    outages.down(here.clock, newest(proposal, "E8").gate_unconfirmed_at, served=False)
    assert cycle_hooks.list_due_motions("proposal.ratify", here.founded.community, here.now) == []


def test_a_second_objection_is_upheld_as_the_first(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    objection_urls = [
        visits.objects(who, newest(proposal, "E8"), proposal.code) for who in ("resident02", "resident03")
    ]
    for at in objection_urls:
        visits.decides(visits.takes_up(at))
        assert "这件异议成立" in visits.sees("", at)
    assert by_id(proposal.id).state == "withdrawn"


def decided_early(here: Neighbourhood, proposal: Proposal, carried: bool) -> None:
    """As an earlier release let the council do."""
    with begin_write() as now:
        urgent_actions.decided(proposal, carried, here.as_("moderator"), now)


@pytest.mark.parametrize("carried", [True, False])
def test_an_objection_is_upheld_whatever_the_council_has_said(here: Neighbourhood, client, carried) -> None:
    report, proposal, visits = on_notice(here, client)
    at = visits.takes_up(visits.objects("resident02", newest(proposal, "E8"), proposal.code))
    decided_early(here, proposal, carried)
    visits.decides(at)
    here.pass_days(8)
    assert "异议成立，立项作废" in visits.sees("", f"/proposals/{proposal.code}")
    assert here.read(report).state == "dispatched"


def test_no_project_comes_of_what_the_council_has_refused(here: Neighbourhood, client) -> None:
    report, proposal, _ = on_notice(here, client)
    reserve = funds.balance(here.cycle_id, "urgent_reserve")
    decided_early(here, proposal, False)
    here.pass_days(8)
    assert here.read(report).state == "dispatched"
    assert funds.balance(here.cycle_id, "urgent_reserve") == reserve


def test_a_letter_found_after_the_project_was_born_is_no_objection(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    here.pass_days(8)
    assert "请按信访来信登记" in visits.letter(newest(proposal, "E8"), proposal.code, 409)
    sentences = [e.sentence for e in notices.entries_of(here.cycle.ref) if e.kind == "notice.unconfirmed"]
    assert sentences[-1].endswith("之后找到的来信按信访来信答复。")


def letter_taken_late(here: Neighbourhood, proposal: Proposal) -> str:
    """As an earlier release took one after the project was born: its address."""
    notice = newest(proposal, "E8")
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
        handling.assign(here.as_("worker2"), row, notice, now)
    return f"/objections/{row.code}"


def test_a_letter_that_an_earlier_release_took_stops_no_project_on_paper_alone(
    here: Neighbourhood, client
) -> None:
    _, proposal, visits = on_notice(here, client)
    here.pass_days(8)
    at = visits.takes_up(letter_taken_late(here, proposal))
    assert "不因此停下" in visits.sees(visits.handler(at), at)
    visits.decides(at)
    assert "不因此停下" in visits.sees("", at)
    assert (by_id(proposal.id).state, projects.project(proposal.code).state) == ("urgent", "funded")


def test_what_is_on_notice_counts_against_the_reserve(here: Neighbourhood, client) -> None:
    here.begin()
    dear = {"urgent-estimate": "60000"}
    ordered(here, client, **dear)
    again = client.post(f"/matters/{here.trouble('路灯不亮').code}/urgent", data={**WHY, **dear})
    assert again.status_code == 409
    assert "应急预备金还有" in text(again)


def test_why_it_cannot_wait_is_public_also_of_what_was_too_dear_before(here: Neighbourhood, client) -> None:
    here.begin()
    at = f"/matters/{here.trouble().code}"
    assert signed_in(client, "officer").post(f"{at}/price", data={"price-text": "两万多"}).status_code == 303
    assert client.post(f"{at}/urgent", data=WHY).status_code == 303
    for page in (at, "/proposals/FT-LH-2026-001"):
        assert WHY["urgent-why"] in text(here.app.test_client().get(page))


@pytest.mark.each_database
def test_its_project_is_one_of_one_among_the_figures_before_the_council_met(
    here: Neighbourhood, client
) -> None:
    here.begin()
    ordered(here, client)
    here.pass_days(8)
    assert "approved,提案立项率,1,1" in text(client.get("/c/FT-LH/indicators.csv"))


def test_it_is_not_among_the_proposals_received(here: Neighbourhood, client) -> None:
    here.begin()
    ordered(here, client)
    here.pass_days(8)
    (entry,) = db.session.scalars(select(LogEntry).where(LogEntry.kind == "notice.D1"))
    assert "共收到0件提案" in text(client.get(f"/disclosures/QH/{entry.index}"))


def test_nobody_is_told_that_residents_chose_it(here: Neighbourhood, client) -> None:
    here.begin()
    report = ordered(here, client)
    here.pass_days(8)
    query = select(Letter.msgid).where(Letter.person_id == report.reporter_id).order_by(Letter.id)
    closed = next(entry for entry in notices.entries_of(report.ref) if entry.kind == "matter.closed")
    for message in (db.session.scalars(query).all()[-1], closed.sentence):
        assert "按应急立项" in message
    page = text(client.get(f"/matters/{report.code}"))
    assert ("已经立项" in page, "居民选上" in page) == (True, False)


def test_nobody_is_promised_one_day_where_the_notice_runs_longer(here: Neighbourhood, client) -> None:
    here.begin(Pack(notice_days={**Pack().notice_days, "E8": 5}))
    offered = text(signed_in(client, "officer").get(f"/matters/{here.trouble('路灯不亮').code}"))
    ordered(here, client)
    notice = text(client.get(f"/notices/{here.cycle.code}-E8"))
    query = select(Letter.msgid).where(Letter.person_id == here.as_("worker1").id)
    messages = "".join(db.session.scalars(query))
    assert "公示 5 个工作日" in notice
    assert [("公示期满" in content, "公示一天" in content) for content in (offered, notice, messages)] == [
        (True, False)
    ] * 3


@pytest.mark.parametrize("reserve", [0, 1])
def test_it_is_offered_only_where_a_reserve_can_pay(here: Neighbourhood, client, reserve: int) -> None:
    here.begin(Pack(urgent_reserve=reserve))
    own = f"/matters/{here.trouble().code}"
    assert (f"{own}/urgent" in signed_in(client, "officer").get(own).text) == bool(reserve)
