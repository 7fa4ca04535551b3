"""Correcting notices, titles, prices, attendance and minutes."""

from dataclasses import fields
from datetime import timedelta
from hashlib import sha256

import pytest
from sqlalchemy import select

from builders.batches import open_batch, propose
from builders.corrections import CorrectionForms
from builders.cycles import opened
from builders.objections import latest_notice
from builders.projects import Works
from builders.purchases import make_uploads
from builders.resolving import close_and_sign_minutes
from builders.simplified import TEA, Batch
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.minutes.correctable import AttendanceList
from micro_projects.deliberation.council.sessions.models import CouncilSession, Motion
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.demo.checking import confirm_voters
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices import page_queries as notice_page_queries
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.execution.project import parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.termination.termination_actions import propose_termination
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.disclosure_actions import supplement
from micro_projects.proposals.screening.decision_actions import Ruling, decide
from micro_projects.voting.ballots import queries as ballot_queries
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds.actions import cast
from micro_projects.voting.rounds.models import Round
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.drawings import read_cycle, read_cycle_links
from support.integrity_checks import findings
from support.upgrades import run_upgrade_steps
from support.walk.walk import walk_after_correction

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def forms(batch):
    return CorrectionForms(batch)


@pytest.fixture
def proposal(batch):
    """A small proposal whose first notice is running."""
    reviewed = batch.review()
    batch.close_window()
    return reviewed


def advance(batch, proposal):
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    batch.carry_all()


def read_last_entry(kind):
    db.session.rollback()
    query = select(LogEntry).filter_by(kind=kind).order_by(LogEntry.index.desc())
    return notice_page_queries.parts(db.session.scalars(query).first())


def mark_absent(forms, batch, number):
    session = db.session.scalars(select(CouncilSession).order_by(CouncilSession.id.desc())).first()
    forms.correct("moderator", session.code, "attendance", {f"present:{batch.council.member(number).id}": ""})
    return forms.confirm("officer", session.code)


def test_minutes_say_that_an_absent_members_recorded_vote_does_not_count(batch, forms, proposal):
    advance(batch, proposal)
    minutes = forms.read(mark_absent(forms, batch, 2).link("/minutes"))
    assert f"{batch.council.member(2).name}没有到会，原来记在其名下的票不作数" in minutes.text
    assert "赞成13票" in minutes.text
    assert "赞成14票" not in minutes.text


def carry_by_eleven_to_six(batch, proposal):
    council = batch.council
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    council.convene()
    council.open(17)
    council.open_item()
    council.call()
    council.vote(yes=range(1, 12), no=range(12, 18))
    council.declare()
    close_and_sign_minutes(council)


def test_recount_reaches_the_running_notice_without_restarting_it(batch, forms, proposal, tmp_path):
    carry_by_eleven_to_six(batch, proposal)
    notice = latest_notice(proposal, "D2")
    ends_at = notice.ends_at
    batch.go_to(ends_at - timedelta(hours=5))
    mark_absent(forms, batch, 2)
    told = [
        login for login in ("council02", "council03") if "记录您缺席" in forms.read("/letters", login).text
    ]
    assert told == ["council02"]
    assert "赞成10、反对6" in forms.read(f"/notices/{notice.code}").text
    assert notice.ends_at == ends_at
    assert ",10,6,0," in forms.download("/open-data/FT-LH/2026/proposals.csv")
    forms.assert_sound(tmp_path)


class Unrecounted(AttendanceList):
    def apply(self, by, edit, now):
        """Releases before 1.5.0 stored no recount."""


def test_attendance_corrected_without_a_recount_is_recounted_once_staff_confirm(
    batch, forms, proposal, tmp_path
):
    carry_by_eleven_to_six(batch, proposal)
    session = db.session.scalars(select(CouncilSession).order_by(CouncilSession.id.desc())).first()
    path = f"/notices/{latest_notice(proposal, 'D2').code}"
    record = correction_queries.get_record(session.code, "attendance")
    record = Unrecounted(*(getattr(record, field.name) for field in fields(record) if not field.kw_only))
    forms.correct_halfway(record, {f"present:{batch.council.member(2).id}": False})
    minutes = f"/sessions/{session.code}/minutes"
    run_upgrade_steps()
    assert "赞成11、反对6" in forms.read(path).text
    assert f"/corrections/{session.code}#" in forms.read("/desk", "worker1").html
    forms.confirm("worker1", session.code)
    walk_after_correction(batch.app, session.code, "rebuilding")
    forms.assert_sound(tmp_path)
    assert "赞成10票" in forms.read(minutes).text
    assert "赞成11票" not in forms.read(minutes).text
    assert "赞成10、反对6" in forms.read(path).text
    assert ",10,6,0," in forms.download("/open-data/FT-LH/2026/proposals.csv")
    motion = db.session.scalars(select(Motion).where(Motion.corrected_json.is_not(None))).first()
    assert (motion.ayes, motion.counts) == (11, (10, 6, 0))


def redact_correction(batch, code, kind, parts):
    (published,) = correction_queries.list_published(code, kind)
    with begin_write() as now:
        log = notice_page_queries.log(published.log)
        redaction = redaction_actions.request(
            batch.as_("officer"), published.entry, log, parts, "personal", "含有姓名", now
        )
        redaction_actions.confirm(batch.as_("district"), redaction, log, now)


def test_noted_place_reaches_later_notices_and_the_project(batch, forms, proposal, tmp_path):
    code, place = proposal.code, f"北门凉亭（原记录：{TEA.location}）"
    text_hash = proposal_queries.version(proposal.id, proposal.version).text_hash
    forms.correct("worker1", code, "location", {"location": "北门凉亭（原记录：北门）"})
    forms.confirm("officer", code)
    advance(batch, proposal)
    assert place in forms.read(f"/notices/{latest_notice(proposal, 'D2').code}").text
    batch.clear_notice(proposal, "D2")
    batch.carry_all()
    batch.clear_notice(proposal, "D3")
    batch.approve(proposal)
    assert project_queries.project(code).location == place
    assert place in forms.download("/open-data/FT-LH/2026/projects.csv")
    assert proposal_queries.version(proposal.id, proposal.version).text_hash == text_hash
    redact_correction(batch, code, "location", ["said-1"])
    paths = [f"/{page}/{code}" for page in ("proposals", "projects", "corrections")]
    paths += [f"/notices/{latest_notice(proposal, kind).code}" for kind in ("D1", "D2")]
    assert [path for path in paths if "北门凉亭" in forms.read(path).text] == []
    forms.assert_sound(tmp_path)


def test_correcting_notice_does_not_pass_off_the_wrong_place_as_right(batch, forms, proposal):
    with begin_write() as now:
        notice = supplement(
            batch.as_("officer"), "D1", proposal, now, why="fact", correction="应为北门凉亭。"
        )
    path = f"/notices/{notice.code}"
    assert TEA.location in forms.read(path).text.partition("以更正说明为准")[2]
    forms.correct("worker1", proposal.code, "location", {"location": "北门凉亭"})
    forms.confirm("officer", proposal.code)
    assert f"北门凉亭（原记录：{TEA.location}）" in forms.read(path).text


def test_notes_add_up_and_go_with_their_redaction(batch, forms, proposal, tmp_path):
    code = proposal.code
    path = f"/proposals/{code}"
    forms.correct("worker1", code, "note", {"note": "场地由周大姐借给。"}, reason="")
    with pytest.raises(Stuck):
        forms.confirm("worker1", code)
    forms.confirm("officer", code)
    walk_after_correction(batch.app, code, "note")
    assert "周大姐" in forms.read(path).text
    redact_correction(batch, code, "note", ["said-1"])
    forms.correct("worker1", code, "note", {"note": "场地由居民借给。"}, reason="")
    forms.confirm("officer", code)
    notes = forms.connect().get(f"/api/v1{path}").json()["notes"]
    assert notes == [WITHHELD, "场地由居民借给。"]
    assert "周大姐" not in forms.read(path).text + forms.read(f"/corrections/{code}").text
    forms.assert_sound(tmp_path)


def test_notes_follow_a_proposal_into_the_next_batch(batch, forms, proposal, founded, tmp_path):
    for kind, text in (("note", "场地由周大姐借给。"), ("location", "北门凉亭")):
        forms.correct("worker1", proposal.code, kind, {kind: text}, reason="写错了" * (kind == "location"))
        forms.confirm("officer", proposal.code)
    batch.clear_notice(proposal, "D1")
    with begin_write() as now:
        moderator = batch.as_("moderator")
        cycle_hookspecs.apply_motion_decision("proposal.advance", proposal.id, "defer", moderator, now)
    later = opened(founded, batch.now, year=2027)
    batch.pass_days(14)
    with begin_write() as now:
        code = proposal_actions.carry(batch.as_("resident01"), proposal, later, now).code
    for path in (f"/proposals/{code}", f"/corrections/{code}"):
        assert [text for text in ("周大姐", "北门凉亭") if text not in forms.read(path).text] == []
    assert correction_queries.get_record(proposal.code, "note").find_obstacle().code == "note_carried"
    redact_correction(batch, proposal.code, "location", ["said-1"])
    assert "北门凉亭" not in forms.read(f"/proposals/{code}").text


def test_notes_follow_a_proposal_out_of_the_pool(inside, clock, founded):
    batch = Works(inside, clock, founded).begin()
    batch.pass_days(10)
    forms, pooled = CorrectionForms(batch), propose(batch)
    pool_code = pooled.code
    forms.correct("worker1", pool_code, "note", {"note": "场地由周大姐借给。"}, reason="")
    forms.confirm("officer", pool_code)
    forms.correct("worker1", pool_code, "note", {"note": "幕布另借。"}, reason="")
    open_batch(batch)
    batch.pass_days(17)
    assert pooled.code != pool_code
    forms.confirm("officer", pooled.code)
    assert forms.connect().get(f"/api/v1/proposals/{pooled.code}").json()["notes"] == [
        "场地由周大姐借给。",
        "幕布另借。",
    ]
    assert "周大姐" in forms.read(f"/proposals/{pooled.code}").text
    redact_correction(batch, pool_code, "note", ["said-1"])
    assert "周大姐" not in forms.read(f"/proposals/{pooled.code}").text
    assert findings() == []


def test_hiding_a_proposal_hides_the_place_that_its_note_quotes(batch, forms, proposal):
    code = proposal.code
    forms.correct("worker1", code, "location", {"location": "北门凉亭"})
    forms.confirm("officer", code)
    paths = [f"/proposals/{code}", f"/corrections/{code}", f"/notices/{latest_notice(proposal, 'D1').code}"]
    assert all(TEA.location in forms.read(path).text for path in paths)
    forms.sign_in("officer").submit(
        f"/words/proposal.{proposal.id}/hide", ground="personal", reason="写了住址。"
    )
    assert [path for path in paths if TEA.location in forms.read(path).text] == []


def test_typo_in_a_notice_takes_one_form_and_its_confirmation(batch, forms, proposal, tmp_path):
    notice = latest_notice(proposal, "D1")
    path, ends_at, sent = f"/notices/{notice.code}", notice.ends_at, []
    officer = forms.sign_in("officer")
    officer.client.event_hooks["request"].append(lambda request: sent.append(request.method))
    link = f"/corrections/{proposal.code}/screening/1"
    history = officer.submit(link, **{"new-reason": "已经询价。", "reason": "漏字"})
    assert sent.count("POST") == 2
    assert all(text in history.text for text in ("已询价。", "已经询价。", "漏字"))
    page = forms.read(path).text
    assert "已经询价。" in page
    assert "已询价。" not in page
    assert "已经询价。" in forms.read(f"/proposals/{proposal.code}").text
    assert forms.connect().get(f"/api/v1{path}").json()["facts"]["proposals"][0]["reason"] == "已经询价。"
    (published,) = correction_queries.list_published(notice.code)
    assert (notice.ends_at, published.entry.supersedes) == (ends_at, notice.log_index)
    old_code = batch.app.url_map.bind("").build(
        "notices.check", {"log": published.log, "index": notice.log_index}
    )
    assert f"/corrections/{notice.code}" in forms.read(old_code).html
    forms.assert_sound(tmp_path, proposal.code)


def test_changed_meaning_needs_a_second_person_and_restarts_the_notice(batch, forms, proposal, tmp_path):
    notice = latest_notice(proposal, "D1")
    ends_at = notice.ends_at
    batch.go_to(ends_at - timedelta(hours=5))
    forms.correct("officer", proposal.code, "screening", {"reason": "未询价。"})
    assert (
        "未询价"
        not in forms.read(f"/notices/{notice.code}").text + forms.read(f"/corrections/{notice.code}").text
    )
    forms.confirm("worker1", proposal.code)
    assert "未询价" in forms.read(f"/notices/{notice.code}").text
    assert notice.ends_at >= ends_at + timedelta(days=3)
    forms.assert_sound(tmp_path)


def test_wrong_photo_leaves_the_page_and_the_sheet_is_printed_anew(batch, forms, proposal):
    notice = latest_notice(proposal, "D1")
    path = f"/notices/{notice.code}"
    make_due(batch.app)
    forms.sign_in("worker1").submit(
        f"{path}/report", files=make_uploads("photo"), board="公告栏", photo_alt="公示"
    )
    db.session.rollback()
    wrong, sheet = notice_page_queries.reports(notice.id)[1].photo, forms.read(f"{path}.pdf").file
    forms.correct("worker1", notice.code, "posting", {}, make_uploads("new-photo"), number=2)
    _first, report = notice_page_queries.reports(notice.id)
    assert (wrong.public, report.photo.public) == (False, True)
    assert report.photo.token in forms.read(path).html
    forms.correct("officer", proposal.code, "screening", {"reason": "已经询价。"})
    batch.go_to(batch.now + timedelta(minutes=5))
    assert forms.read(f"{path}.pdf").file not in (b"", sheet)
    printed = sha256(forms.read(f"{path}.pdf").file).hexdigest()
    forms.sign_in("worker1").submit(
        f"{path}/report", files=make_uploads("photo"), board="北门", photo_alt="公示"
    )
    assert notice_page_queries.facts_of(read_last_entry("notice.posted"))["sheet"] == printed


def test_procedure_follows_the_right_price(batch, forms, tmp_path):
    proposal = batch.seconded(TEA, "resident01")
    officer = forms.sign_in("officer")
    path, typed = (
        f"/proposals/{proposal.code}/screening",
        {"passed": "yes", "reason": "齐备", "price": "60000"},
    )
    preview = officer.client.post(path, data=officer.get(path).form("/screening").values | typed).text
    assert "多填了一个0" in preview
    assert "将按一般程序办理" in preview
    officer.submit(path, "/screening", **typed)
    forms.correct("officer", proposal.code, "price", {"price": "6000"}, reason="")
    assert (proposal.simplified, opinion_queries.price(proposal.id)) == (True, Money.yuan(6_000))
    assert not correction_queries.list_published(proposal.code)
    batch.close_window()
    for price, is_simplified in (("60000", False), ("5800", True)):
        forms.correct("officer", proposal.code, "price", {"price": price})
        assert proposal.simplified != is_simplified
        forms.confirm("finance", proposal.code)
        assert (proposal.simplified, opinion_queries.price(proposal.id)) == (
            is_simplified,
            Money.parse(price),
        )
    forms.assert_sound(tmp_path)


def test_title_after_d2_is_an_annotation_that_can_be_redacted(batch, forms, proposal, tmp_path):
    advance(batch, proposal)
    forms.correct("worker1", proposal.code, "title", {"title": "长者茶画会"})
    assert proposal_queries.version(proposal.id, proposal.version).title == TEA.title
    for path in (f"/proposals/{proposal.code}", f"/notices/{latest_notice(proposal, 'D2').code}"):
        assert "长者茶画会" in forms.read(path).text
    assert "长者茶画会" in forms.download("/open-data/FT-LH/2026/proposals.csv")
    assert "须经另一人确认" in forms.correct("worker1", proposal.code, "title", {"title": "儿童茶画会"}).text
    redact_correction(batch, proposal.code, "title", ["said-1", "said-2"])
    assert "长者茶" not in forms.read(f"/corrections/{proposal.code}").text + proposal.title
    forms.assert_sound(tmp_path)


def test_price_corrected_after_d2_returns_the_proposal_to_deliberation(batch, forms, proposal, tmp_path):
    advance(batch, proposal)
    forms.correct("officer", proposal.code, "price", {"price": "600"})
    forms.confirm("finance", proposal.code)
    assert (proposal.state, opinion_queries.price(proposal.id)) == ("deliberating", Money.yuan(600))
    path = f"/notices/{latest_notice(proposal, 'D2').code}"
    assert "依据已失效" in forms.read(path).text
    assert path not in forms.read("/c/FT-LH").links
    page = forms.read(f"/proposals/{proposal.code}").html
    assert read_cycle(page) == "past past now next next next next"
    assert list(read_cycle_links(page)) == ["提案清单"], "its old shortlist no longer counts"
    forms.assert_sound(tmp_path)


@pytest.mark.parametrize("purpose", ["proposal.advance", "proposal.resolve"])
def test_lost_quorum_sends_the_proposal_to_a_new_vote(batch, forms, proposal, purpose, tmp_path):
    advance(batch, proposal)
    if purpose == "proposal.resolve":
        batch.clear_notice(proposal, "D2")
        batch.carry_all()
    assert "重新表决" in mark_absent(forms, batch, 14).text
    motion = db.session.scalars(select(Motion).order_by(Motion.id.desc())).first()
    assert (motion.state, motion.ayes) == ("voided", 14)
    batch.go_to(batch.now + timedelta(hours=1))
    due = cycle_hookspecs.list_due_motions(purpose, proposal.place_id, batch.now)
    assert [item.subject for item in due] == [proposal.ref]
    forms.assert_sound(tmp_path)


def test_vote_is_repeated_only_once_its_majority_falls(batch, forms, tmp_path):
    council = batch.council
    code = council.convene("增设长椅").code
    council.open(17)
    council.open_item()
    council.move("main", "在花园按装长椅")
    council.second(1)
    council.call()
    council.vote(yes=range(1, 11), no=range(11, 18))
    council.declare()
    close_and_sign_minutes(council)
    field = next(
        field
        for field in correction_queries.get_record(code, "minutes").list_fields()
        if "按装" in field.value
    )
    with pytest.raises(Stuck, match="不得改动纪要中的票数"):
        forms.correct("moderator", code, "minutes", {field.name: field.value.replace("赞成10", "赞成11")})
    forms.correct("moderator", code, "minutes", {field.name: field.value.replace("按装", "安装")})
    for number, state in ((10, "carried"), (9, "carried"), (8, "voided")):
        mark_absent(forms, batch, number)
        assert council.motion().state == state
    minutes = forms.read(f"/sessions/{code}/minutes").text
    assert all(text in minutes for text in ("安装长椅", "实到14人", "查看更正记录"))
    assert "查看更正记录" in forms.read(f"/sessions/{code}").text
    assert "表决无效，须重新表决。" in minutes
    assert council.motion().awaits_repeat
    batch.carry_all()
    assert not council.motion().awaits_repeat
    forms.assert_sound(tmp_path)


def test_irreversible_button_asks_first(forms):
    resident = forms.sign_in("resident05")
    page = resident.get("/account/data")
    form = page.form("/close")
    assert "确认后才会办理" in resident.client.post(form.action, data=form.values).text
    assert resident.get(page.path).path == page.path
    resident.send(page, "/close")
    assert resident.get(page.path).path == "/sign-in"


def test_programs_post_acts_at_once(forms):
    resident = forms.sign_in("resident05")
    form = resident.get("/account/data").form("/close")
    resident.client.post(form.action, data={name: form.values[name] for name in ("csrf_token", "once")})
    assert resident.get("/account/data").path == "/sign-in"


def test_title_corrected_before_d2_replaces_the_old_one_on_pages(batch, forms, proposal):
    forms.correct("worker1", proposal.code, "title", {"title": "长者茶画会"})
    path = f"/proposals/{proposal.code}"
    assert forms.connect().get(f"/api/v1{path}").json()["title"] == "长者茶画会"
    advance(batch, proposal)
    notices = [f"/notices/{latest_notice(proposal, kind).code}" for kind in ("D1", "D2")]
    pages = {
        page: forms.read(page).text for page in (path, "/c/FT-LH/2026", "/c/FT-LH/2026/proposals", *notices)
    }
    assert [page for page, text in pages.items() if TEA.title in text or "长者茶画会" not in text] == []


@pytest.mark.parametrize("carried", [True, False])
def test_fallen_vote_holds_an_approved_project_until_the_council_decides(batch, forms, carried, tmp_path):
    def list_ready():
        with batch.app.test_request_context():
            steps = list_record_steps(proposal.code, proposal.place_id, proposal.path, batch.now)
        return {step.name for step in steps if step.is_ready(batch.now) and step.people}

    proposal = batch.review(price=Money.yuan(5_800))
    batch.close_window()
    advance(batch, proposal)
    batch.clear_notice(proposal, "D2")
    batch.carry_all()
    batch.clear_notice(proposal, "D3")
    batch.approve(proposal)
    assert "5,800" in read_last_entry("proposal.approved")["text"].body.decode()
    project, council = project_queries.project(proposal.code), batch.council
    mark_absent(forms, batch, 14)
    assert list_ready() & {"session.convene", "project.procure"} == {"session.convene"}
    with pytest.raises(Stuck, match="重新表决前"):
        forms.sign_in("officer").submit(f"/projects/{project.code}/procure")
    assert parties.holds(project)
    assert read_cycle(forms.read(f"/projects/{project.code}").html).endswith("held")
    if not carried:
        council.convene()
        council.open(14)
        council.open_item()
        council.call()
        council.vote(no=range(1, 15))
        council.declare()
        close_and_sign_minutes(council)
        assert parties.holds(project)
        assert "project.propose_termination" in list_ready()
        with begin_write() as now:
            propose_termination(batch.as_("officer"), project, "重新表决没有通过", "nobody", now)
    batch.carry_all()
    assert not parties.holds(project)
    assert ("project.procure" if carried else "project.terminate_officer") in list_ready()
    forms.assert_sound(tmp_path)


def test_category_is_corrected_as_a_new_version_until_the_vote(batch, forms, proposal, tmp_path):
    price = opinion_queries.price(proposal.id)
    assert "货物" in forms.correct("officer", proposal.code, "category", {"kind": "goods"}).text
    forms.confirm("worker1", proposal.code)
    assert (proposal.kind, proposal.version, opinion_queries.price(proposal.id)) == ("goods", 2, price)
    advance(batch, proposal)
    batch.clear_notice(proposal, "D2")
    batch.carry_all()
    assert "类别属于已交付表决的文本" in forms.read(f"/corrections/{proposal.code}", "officer").text
    forms.assert_sound(tmp_path)


def test_hidden_proposal_is_described_by_two_people_before_money_is_spent(batch, forms, proposal, tmp_path):
    advance(batch, proposal)
    batch.clear_notice(proposal, "D2")
    batch.carry_all()
    batch.clear_notice(proposal, "D3")
    code = proposal.code
    forms.sign_in("officer").submit(
        f"/words/proposal.{proposal.id}/hide", ground="advertising", reason="夹带广告。"
    )
    batch.approve(proposal)
    project = project_queries.project(code)
    assert parties.holds(project)
    for url in ("/", "/c/FT-LH/2026", f"/projects/{code}", f"/notices/{latest_notice(proposal, 'D3').code}"):
        page = forms.read(url).html
        assert read_cycle(page).startswith("past " * 5), url
        assert TEA.title not in page, url
    with pytest.raises(Stuck, match="补写公开说明前"):
        forms.sign_in("officer").submit(f"/projects/{code}/procure", text="办一场活动")
    assert f"/corrections/{code}/description/1" in forms.read("/desk", "worker1").html
    texts = {"title": "邻里联谊活动", "wish": "为老年居民办一场联谊。", "location": "党群服务中心二楼"}
    with pytest.raises(Stuck, match="与被隐藏的文字相同"):
        forms.correct("worker1", code, "description", texts | {"wish": TEA.wish})
    forms.correct("worker1", code, "description", texts)
    assert parties.holds(project)
    forms.confirm("officer", code)
    walk_after_correction(batch.app, code, "description")
    assert not parties.holds(project)
    for page in (forms.read(f"/projects/{code}"), forms.read(f"/corrections/{code}")):
        assert all(text in page.text for text in texts.values())
    assert texts["title"] in forms.download("/open-data/FT-LH/2026/projects.csv")
    assert proposal.version == 1
    forms.sign_in("officer").submit(f"/projects/{code}/procure")
    forms.assert_sound(tmp_path)


def test_residents_ballot_shows_the_noted_place_and_takes_no_further_note(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified", simplified_resolve_by="residents"))
    forms = CorrectionForms(batch)
    proposal = batch.review()
    batch.close_window()
    forms.correct("worker1", proposal.code, "location", {"location": "北门凉亭"})
    forms.confirm("officer", proposal.code)
    advance(batch, proposal)
    batch.clear_notice(proposal, "D2")
    batch.pass_days(1)
    (line,) = ballot_queries.lines(db.session.scalars(select(Round.id)).one())
    assert line.location == f"北门凉亭（原记录：{TEA.location}）"
    refused = forms.sign_in("worker1").client.get(f"/corrections/{proposal.code}/note/1")
    assert read_refusal(refused.text) == "note_on_ballot"


@pytest.mark.parametrize("carried", [True, False])
def test_approval_waits_for_a_fallen_adoption_to_be_repeated(inside, clock, founded, carried, tmp_path):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified", simplified_resolve_by="residents"))
    forms, council = CorrectionForms(batch), batch.council
    proposal = batch.review()
    batch.close_window()
    advance(batch, proposal)
    batch.clear_notice(proposal, "D2")
    batch.pass_days(1)
    vote = db.session.scalars(select(Round)).one()
    for number in range(1, 31):
        voter = batch.as_(f"resident{number:02d}")
        with begin_write(shared=True) as now:
            cast(voter, vote, Ballot((proposal.code,)), "", now)
    batch.go_to(vote.closes_at)
    batch.pass_days(7)
    confirm_voters(inside, vote.code)
    batch.carry_all()
    path, notice = f"/rounds/{vote.code}", latest_notice(proposal, "D3")
    assert "结果已确认" in forms.read(path).text

    mark_absent(forms, batch, 14)
    assert "结果已确认" not in forms.read(path).text
    assert "重新表决：确认居民投票的结果" in forms.read("/desk", "moderator").text
    batch.pass_days(14)
    assert log_queries.newest(proposal.id, "D3")[1].released_at is None
    assert "议事会重新表决前，本公示不生效" in forms.read(f"/notices/{notice.code}").text
    assert findings() == []
    with pytest.raises(Refused):
        batch.approve(proposal)

    council.convene()
    council.open(14)
    council.open_item()
    council.call()
    council.vote(**{"yes" if carried else "no": range(1, 15)})
    council.declare()
    close_and_sign_minutes(council)
    batch.pass_days(1)
    assert ("结果已确认" in forms.read(path).text) == carried
    page = forms.read(f"/notices/{notice.code}").text
    assert ("已生效" in page, "依据已失效" in page) == (carried, not carried)
    if carried:
        batch.approve(proposal)
    else:
        with pytest.raises(Refused) as refused:
            batch.approve(proposal)
        assert refused.value.refusal.code == "approval_vote_reversed"
        with begin_write() as now:
            ruling = Ruling(False, "街办〔2026〕1号", None, "重新表决未通过。", "procedure")
            decide(batch.as_("officer"), proposal, ruling, now)
    assert proposal.state == ("approved" if carried else "refused")
    forms.assert_sound(tmp_path)


def test_price_found_wrong_after_the_vote_is_stated_beside_it(batch, forms, proposal, tmp_path):
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    batch.carry_all()
    batch.clear_notice(proposal, "D2")
    batch.carry_all()
    notice = latest_notice(proposal, "D3")
    ends_at = notice.ends_at
    forms.correct("officer", proposal.code, "voted_price", {"price": "5400"})
    forms.confirm("finance", proposal.code)
    walk_after_correction(batch.app, proposal.code, "voted_price")
    session = db.session.scalars(select(SubjectRow.code).filter_by(kind="session")).all()[-1]
    minutes = "".join(forms.read(f"/sessions/{session}/minutes").text.split())
    assert "¥6,000.00（已更正为¥5,400.00）" in minutes
    assert notice.ends_at == ends_at
    batch.clear_notice(proposal, "D3")
    batch.approve(proposal)
    for path in (
        f"/notices/{notice.code}",
        f"/notices/{latest_notice(proposal, 'D2').code}",
        f"/proposals/{proposal.code}",
        f"/projects/{proposal.code}",
    ):
        assert "价格应为¥5,400.00；交付表决的¥6,000.00只作为资金上限" in forms.read(path).text, path
    forms.correct("officer", proposal.code, "decision", {"meeting_number": "街办〔2026〕7号"})
    forms.confirm("finance", proposal.code)
    walk_after_correction(batch.app, proposal.code, "decision")
    pages = [
        f"/proposals/{proposal.code}",
        f"/projects/{proposal.code}",
        "/open-data/FT-LH/2026/proposals.csv",
    ]
    published = "".join(forms.connect().get(path).text for path in pages)
    assert "〔2026〕7号" in published
    assert "〔2026〕1号" not in published
    forms.assert_sound(tmp_path)


def test_corrected_promise_goes_with_the_redaction_of_its_correction(batch, forms, proposal, tmp_path):
    advance(batch, proposal)
    forms.correct("worker1", proposal.code, "promise", {"who": "周大姐", "yearly_cost": "900"}, number=2)
    forms.confirm("officer", proposal.code)
    path = f"/proposals/{proposal.code}/conditions"
    assert "周大姐" in forms.read(path).text
    notice = forms.connect().get(f"/api/v1/notices/{latest_notice(proposal, 'D2').code}").json()
    assert notice["facts"]["proposals"][0]["conditions"][-1]["yearly_cost"] == 900_00
    redact_correction(batch, proposal.code, "promise", ["said-1", "said-2"])
    assert "周大姐" not in forms.read(path).text
    forms.assert_sound(tmp_path)
