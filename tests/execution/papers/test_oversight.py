"""Repeated claims, disputes, leads, findings, warranty and termination of projects on paper."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import papers
from builders.papers import FIRM, line, load_marks, paper, record
from builders.projects import SUPERVISOR
from builders.visitors import Visits
from micro_projects.community.files.models import File
from micro_projects.community.files.queries import openable
from micro_projects.community.inbox.disputes import actions as disputes
from micro_projects.community.inbox.disputes import queries as dispute_queries
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.activation.queries import logins
from micro_projects.community.people.queries import account, holders
from micro_projects.community.people.sign_in.tokens import issue_token
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.facts.recovery_queries import sum_for_finding
from micro_projects.execution.money.funds import queries as funds
from micro_projects.execution.papers.models import PaperSigner
from micro_projects.execution.papers.repeats import find_repeats
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.termination.termination_actions import terminate
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.supervision.audits.flags.period import Period, locate_subjects
from micro_projects.supervision.oversight.findings.actions import answer, raise_finding
from micro_projects.supervision.oversight.findings.models import Finding, FindingAnswer
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def open_page(works, login, url):
    return Visits(works.app, works.clock).opens(login, url).text


def list_reasons(works, *claims):
    found = find_repeats([works.project.id])
    return [[repeat.reason for repeat in found.get(claim.id, ())] for claim in claims]


def list_leads(works):
    flags = evaluate_flags([works.project.path], now()).flags
    return {flag.check.code: flag.rows for flag in flags if flag.rows and flag.check.section != "procedure"}


def read_marks(works, claim):
    return load_marks([works.project.id]).get(claim.id, [])


def dispute(works, login):
    with begin_write() as at:
        told = dispute_queries.list_records(Notification.person_id == works.as_(login).id)[0]
        disputes.dispute_record(told, at)
    return db.session.scalars(select(Dispute).filter_by(letter_id=told.letter.id)).one()


def find_examiners(works, row):
    return disputes.find_examiners(row, now())


@pytest.mark.each_database
def test_only_claims_that_may_be_one_expense_are_repeats(approved):
    def claim(days_ago, yuan, *lines, **columns):
        day = approved.today() - timedelta(days_ago)
        return paper(approved, "payment", day, yuan, lines=list(lines), **columns)

    day = approved.today() - timedelta(40)
    numbered = claim(1, 856, line("好邻居水果店", 856, day=day, invoice_number="00412873"))
    renamed = claim(2, 856, line("老王果品", 856, day=day))
    copies = [claim(days_ago, days_ago, content=papers.scan("voucher")) for days_ago in (3, 4)]
    twins = [claim(5, 500, line(FIRM, 500, day=day, invoice_number=number)) for number in ("71001", "93554")]
    parts = [
        claim(part, part * 100, line(FIRM, 1_300, day=day, invoice_number="55667788")) for part in (6, 7)
    ]
    again = [claim(part, 900, line(FIRM, 900, day=day, invoice_number="24681357")) for part in (8, 9)]
    record(approved, numbered, renamed, *copies, *twins, *parts, *again)
    assert list_reasons(approved, numbered, renamed, *copies) == [["amount"], ["amount"], ["scan"], ["scan"]]
    assert list_reasons(approved, *twins, *parts, *again) == [[], [], [], [], ["invoice"], ["invoice"]]
    assert len(list_leads(approved)["repeated_paper"]) == 6
    assert not read_marks(approved, renamed)
    papers.withdraw(approved, renamed)
    assert list_reasons(approved, numbered) == [[]]


def test_each_of_many_equal_claims_names_a_few_and_none_hides_a_reused_invoice(approved):
    def claim(number):
        return paper(approved, "payment", yuan=300, lines=[line(FIRM, 300, invoice_number=number)])

    equal = [paper(approved, "payment", yuan=300, content=papers.scan("voucher")) for _ in range(8)]
    reused = [claim("24681357"), claim("No. 0024681357")]
    record(approved, *equal, *reused)
    assert list_reasons(approved, *equal) == [["scan"] * 3] * 8
    assert list_reasons(approved, *reused) == [["receipt"] * 3 + ["invoice"]] * 2


def test_the_confirmer_is_shown_that_a_paper_repeats_a_payment_on_screen(works):
    works.to_execution().paid("advance", 4_000)
    papers.enter(works, paper(works, "payment", yuan=4_000, party=load_standing(works.project.id).party))
    page = open_page(works, papers.CONFIRMER, f"/projects/{works.project.code}/papers")
    assert f"日期和金额与项目{works.project.code}的另一笔付款或票据相同" in page


@pytest.mark.each_database
def test_an_honest_ramp_raises_no_lead_and_the_review_shows_its_papers(approved, client):
    ramp = papers.ramp(approved)
    ramp[0].lines[2].amount = Money.yuan(93_700)
    ramp[2].repair_days = None
    record(approved, *ramp)
    assert {code: rows[0].sentence for code, rows in list_leads(approved).items()} == {}
    review = open_page(approved, "auditor", f"/audit/projects/{approved.code}")
    assert "街道财务" in review
    assert "尚无付款申请" not in review
    warranty = client.get(f"/projects/{approved.project.code}/warranty").text
    assert f"由{FIRM}免费维修" in warranty
    assert "合同未约定修复时限" in warranty
    today = approved.today()
    is_audited = [
        locate_subjects(period)[approved.project.code].active
        for period in (Period(today - timedelta(60), today - timedelta(50)), Period(today, today))
    ]
    assert is_audited == [True, False], "by the papers' days, not the day of typing"


def test_arranged_quotations_on_paper_raise_a_lead(approved):
    bids = [line(FIRM, 80_000), line("南山建设", 81_000), line("北岭市政", 82_000)]
    record(approved, paper(approved, "comparison", yuan=80_000, lines=bids))
    assert "arranged_bids" in list_leads(approved)


@pytest.mark.parametrize(("login", "page"), [("officer", "/letters"), ("worker2", "/letters/own")])
def test_signer_and_payee_dispute_a_paper_with_the_button_under_their_message(approved, login, page):
    claim = paper(approved, "reimbursement", yuan=300, payee_id=approved.as_("worker2").id)
    record(approved, claim)
    answer = Visits(approved.app, approved.clock).presses(login, page, "/dispute")
    assert "已交核查" in answer.text
    raised = db.session.scalars(select(Dispute)).one()
    assert (raised.paper_id, raised.person_id) == (claim.id, approved.as_(login).id)


def test_an_upheld_dispute_marks_the_paper_and_opens_a_finding_that_a_refund_answers(approved):
    (payment,) = record(approved, paper(approved, "payment", yuan=9_000))
    row = dispute(approved, "officer")
    assert find_examiners(approved, row).roles == {"affairs"}
    with begin_write() as at:
        disputes.answer_dispute(approved.as_("affairs"), row, "upheld", "本人没有签过", at)
    finding = db.session.scalars(select(Finding)).one()
    assert "disputed" in read_marks(approved, payment)
    assert (finding.raised_as, finding.about_id) == ("paper", approved.project.id)
    record(approved, paper(approved, "refund", yuan=2_000, finding_id=finding.id))
    assert sum_for_finding(finding.id) == Money.yuan(2_000)


def test_an_upheld_dispute_follows_the_corrections_that_still_name_the_signer(approved):
    (payment,) = record(approved, paper(approved, "payment", yuan=9_000, signers=("officer",)))
    row = dispute(approved, "officer")
    with begin_write() as at:
        disputes.answer_dispute(approved.as_("affairs"), row, "upheld", "本人没有签过", at)
    states = []
    for signer in ("officer", "officer", "finance"):
        wrong, payment = payment, paper(approved, "payment", yuan=9_000, signers=(signer,), text="改了备注")
        papers.withdraw(approved, wrong, payment)
        states.append((disputes.load_record(row).find_ending(), "disputed" in read_marks(approved, payment)))
    assert states == [(None, True), (None, True), ("corrected", False)]


@pytest.mark.each_database
@pytest.mark.parametrize("disguised", ["signer", "payee"])
def test_retyping_the_disputers_name_leaves_the_dispute_to_its_examiner(approved, disguised):
    officer = approved.as_("officer")
    signed = {"signers": ("finance",), "outsiders": ("刘工",)}
    if disguised == "signer":
        before = signed | {"signers": ("finance", "officer")}
        after = signed | {"outsiders": ("刘工", f"街道{officer.name}")}
    else:
        before, after = signed | {"party": officer.name}, signed | {"party": f"街道{officer.name}"}
    (payment,) = record(approved, paper(approved, "payment", yuan=9_000, **before))
    row = dispute(approved, "officer")
    with begin_write() as at:
        disputes.answer_dispute(approved.as_("affairs"), row, "upheld", "与本人无关", at)
    states = []
    for values in (after, signed | {"party": approved.as_("moderator").name}):
        wrong, payment = payment, paper(approved, "payment", yuan=9_000, **values)
        papers.withdraw(approved, wrong, payment)
        states.append((disputes.load_record(row).find_ending(), "disputed" in read_marks(approved, payment)))
    assert states == [(None, True), ("corrected", False)]


def test_an_examiner_closes_a_dispute_whose_amount_was_corrected(approved):
    (wrong,) = record(approved, paper(approved, "payment", yuan=9_000, signers=("officer",)))
    row, examiner = dispute(approved, "officer"), approved.as_("affairs")
    with begin_write() as at:
        disputes.answer_dispute(examiner, row, "upheld", "本人签的是900元", at)
    with pytest.raises(Refused, match="dispute_not_corrected"), begin_write() as at:
        disputes.answer_dispute(examiner, row, "corrected", "已更正", at)
    right = paper(approved, "payment", yuan=900, signers=("officer",))
    papers.withdraw(approved, wrong, right)
    page = open_page(approved, "affairs", f"/disputes/{row.id}")
    assert "记录已作更正" in page
    assert "¥900" in page.partition("更正后：付款凭证")[2]
    with begin_write() as at:
        disputes.answer_dispute(examiner, row, "corrected", "已更正", at)
    assert "disputed" not in read_marks(approved, right)
    assert "disputed" not in load_marks([right.project_id]).get(right.id, ())


def test_two_members_decide_when_every_examiner_had_a_hand_in_the_paper(approved):
    approved.pass_days(2)  # the members' probation ends
    payment = paper(approved, "payment", yuan=9_000, signers=("officer",))
    examiners = holders(approved.project.path, now(), ("affairs", "district", "auditor"))
    payment.signers += [PaperSigner(person_id=key) for key in {holder.person_id for holder in examiners}]
    other = paper(approved, "payment", yuan=777, signers=("finance",))
    record(approved, payment, other)
    row = dispute(approved, "officer")
    role, member_ids = find_examiners(approved, row)
    assert role == {"council_member"}
    scope = Scope({row.place_id: approved.project.path}, now())
    first, second = (scope.actors[key] for key in sorted(member_ids)[:2])
    scan, other_scan = (db.session.get_one(File, one.scans[0].file_id).token for one in (payment, other))
    page = open_page(approved, logins([second.id])[second.id], f"/disputes/{row.id}")
    assert ("9,000" in page, openable(scan, second).token) == (True, scan)
    with pytest.raises(Refused):
        openable(other_scan, second)
    with begin_write() as at:
        disputes.answer_dispute(first, row, "stands", "已当面核实", at)
    for barred in (first, approved.as_("affairs")):
        with pytest.raises(Refused), begin_write() as at:
            disputes.answer_dispute(barred, row, "stands", "已当面核实", at)
    assert row.outcome is None
    with begin_write() as at:
        disputes.answer_dispute(second, row, "stands", "已当面核实", at)
    assert row.outcome == "stands"
    with pytest.raises(Refused):
        openable(scan, second)
    assert db.session.scalar(select(LogEntry.kind).filter_by(kind="project.paper_examined"))


def test_a_signer_who_cannot_sign_in_is_asked_about_the_largest_paper(approved):
    with begin_write():
        account("officer").password_hash = ""
    signed = [paper(approved, "payment", yuan=yuan, signers=("officer",)) for yuan in (100, 900, 300)]
    record(approved, *signed)
    record(approved, paper(approved, "payment", yuan=50, signers=("officer",)))
    asked = db.session.scalars(select(Dispute)).one()
    assert (asked.paper_id, asked.is_unreached) == (signed[1].id, True)


def test_a_supervisor_whose_phone_shows_him_the_paper_is_nobodys_task(approved):
    with begin_write():
        signer = account(SUPERVISOR)
        signer.password_hash = ""  # as when a resident without a password takes a role
        issue_token(signer.person_id, signer.epoch, b"phone")
    record(approved, paper(approved, "acceptance"))
    assert db.session.scalars(select(Dispute)).all() == []


def test_a_finding_for_the_supplier_is_answered_by_staff_under_its_real_day(approved):
    payee = approved.as_("worker2").id
    record(approved, paper(approved, "reimbursement", yuan=300, payee_id=payee))
    assert payee in list_recused_people(approved.project.id)
    with begin_write() as at:
        by = approved.as_("auditor")
        finding = raise_finding(by, approved.project.subject, "defect", "扶手松动", at, office="contractor")
    approved.pass_days(4)
    given_on = approved.today() - timedelta(3)
    with begin_write() as at:
        answer(approved.as_("worker1"), finding, "已加固", at, given_on=given_on)
    assert (finding.state, db.session.scalar(select(FindingAnswer.given_on))) == ("answered", given_on)


def test_termination_keeps_what_the_papers_paid_and_returns_the_rest(approved):
    record(approved, paper(approved, "contract", yuan=88_000), paper(approved, "payment", yuan=26_400))
    approved.terminating(fault="contractor")
    with begin_write() as at:
        termination = terminate(approved.as_("officer"), approved.project, at)
    held = [funds.balance(approved.project.id, kind) for kind in ("paid", "committed")]
    assert (approved.project.state, held) == ("terminated", [Money.yuan(26_400), ZERO])
    assert termination.remainder == Money.yuan(63_600)


def test_a_project_on_paper_is_evaluated(approved):
    record(approved, *papers.ramp(approved))
    approved.pass_days(0.01)
    approved.evaluating().answered(12).pass_days(40)
    assert approved.project.state == "closed"
