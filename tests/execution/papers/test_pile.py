"""The page on which signed sheets are uploaded, sorted by their codes and entered."""

from io import BytesIO

import pytest
from lxml import html
from PIL import Image
from pillow_heif import register_heif_opener
from sqlalchemy import func, select

from builders import invoices, papers, word_files
from builders.objections import Objecting
from builders.sheets import draw_sheet, photograph, print_draft, scan_to_pdf
from micro_projects.community.files import pages
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import MOST_PAGES
from micro_projects.community.next_steps.scope import Scope
from micro_projects.demo.invoices import build_invoice_pdf
from micro_projects.demo.visitor import Page
from micro_projects.execution.papers import actions, next_steps, queries, sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.sheet_models import CODE_PATTERN
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = pytest.mark.founded
CODE = "SHEET" + "A" * 16


class Desk:
    """Somebody at a community's pile."""

    def __init__(self, works, who=papers.TYPIST, place="FT-LH"):
        self.browser, self.url = Objecting(works).browser(who), f"/c/{place}/scans"

    def open(self):
        return self._read(self.browser.get(self.url), 200)

    def upload(self, *bodies, status=200):
        files = [(BytesIO(body), f"扫描{number}") for number, body in enumerate(bodies, 1)]
        values = self.open().form("/upload").values | {"files": files}
        return self._read(self.browser.post(f"{self.url}/upload", data=values), status)

    def press(self, page, /, button, typed=(), status=200, **values):
        """`typed` has the fields of each draft, by its kind."""
        sent = page.form("/scans").values | values | {"button": button}
        for draft, fields in dict(typed).items():
            sent |= {f"p{draft.project_id}-{draft.kind}1-{name}": value for name, value in fields.items()}
        return self._read(self.browser.post(self.url, data=sent), status)

    def _read(self, answer, status):
        if answer.status_code == 303:
            answer = self.browser.get(answer.headers["Location"])
        db.session.rollback()
        db.session.expire_all()
        page = Page(answer.request.url, answer.status_code, answer.text)
        assert page.status == status, page.errors or page.text[:1500]
        return page


def list_loose(page):
    return html.fromstring(page.html).xpath("//input[@name='page']/@value")


def shoot(code="", seed=0, **options):
    return photograph(draw_sheet(code, seed), **options)


@pytest.mark.each_database
def test_a_pile_for_two_projects_is_entered_with_only_days_and_signers(approved):
    payment, paid = print_draft(approved, "payment", 26_400, party=papers.FIRM)
    account, _unsigned = print_draft(approved, "account", 26_400)
    approved.born(Money.yuan(3_000), "service", "resident02", title="中秋游园")
    acceptance, accepted = print_draft(approved, "acceptance")
    steps = next_steps.list_steps(Scope({approved.project.place_id: approved.project.path}, now()))
    assert {step.page.endpoint for step in steps} == {"projects.show_pile", "projects.list_payables"}

    desk = Desk(approved)
    scanned = scan_to_pdf(draw_sheet(paid), draw_sheet(seed=1), draw_sheet(paid, seed=2).rotate(180))
    page = desk.upload(scanned, shoot(accepted, turn=90))
    assert [len(draft.scans) for draft in (payment, acceptance, account)] == [3, 1, 0]
    assert list_loose(page) == []
    upright = db.session.get(File, acceptance.scans[0].file_id)
    assert (upright.width < upright.height, upright.public, upright.subject_id) == (
        True,
        False,
        approved.project.id,
    )

    day, officer = approved.today().isoformat(), approved.as_("officer").id
    typed = {payment: {"day": day, "signers": officer, "amount": "26000"}, acceptance: {"day": day}}
    page = desk.press(page, "enter", typed, status=422)
    assert "中秋游园 · 验收单 · 结果：请选择一项" in page.errors
    page = desk.press(page, "enter", {acceptance: {"is_passed": "yes"}})
    assert "已提交2份单据" in page.text
    assert queries.list_papers(queries.WAITING) == [acceptance, payment]
    assert (payment.amount, payment.party, len(payment.scans)) == (Money.yuan(26_000), papers.FIRM, 3)
    assert [signer.person_id for signer in payment.signers] == [officer]
    papers.confirm(approved, acceptance)


def test_whoever_uploads_or_edits_cannot_confirm_but_an_onlooker_can(approved):
    bids = [papers.line(papers.FIRM, 88_000), papers.line("南山建设", 89_500)]
    comparison, compared = print_draft(approved, "comparison", 88_000, party=papers.FIRM, lines=bids)
    Desk(approved, "officer").upload(shoot(), shoot(compared))
    desk = Desk(approved, "finance")
    page = desk.press(desk.open(), "enter")
    assert "未填日期的单据仍是草稿" in page.text

    desk = Desk(approved)
    page = desk.press(desk.open(), "sort", target=f"project{approved.project.id}", kind="delivery")
    (delivery,) = queries.list_papers(Paper.kind == "delivery")
    desk.press(page, "enter", {key: {"day": approved.today().isoformat()} for key in (comparison, delivery)})
    for paper in (comparison, delivery):
        with pytest.raises(Refused, match="paper_not_independent"):
            papers.confirm(approved, paper, by="officer")
    assert len(papers.confirm(approved, by="finance")) == 2


def test_an_attachment_follows_its_sheet_across_uploads_and_can_be_moved(approved):
    payment, code = print_draft(approved, "payment", 4_000, party=papers.FIRM)
    desk = Desk(approved)
    desk.upload(shoot(code))
    desk.upload(invoices.xml())
    desk.upload(shoot(seed=1))
    page = desk.upload(shoot(code))
    assert "有1页此前已经上传" in page.text
    sheet, invoice, _contract = (scan.file_id for scan in payment.scans)
    assert file_queries.body(db.session.get(File, invoice)) == invoices.xml()

    page = desk.press(page, "draft", {payment: {"kept_scans": [sheet, invoice], "outsiders": "周建国"}})
    assert read_refusal(desk.press(page, "sort", status=422).html) == "no_target_chosen"
    page = desk.press(page, "sort", target=f"project{approved.project.id}", kind="contract")
    (contract,) = queries.list_papers(Paper.kind == "contract")
    assert (len(payment.scans), len(contract.scans), payment.signers[0].name) == (2, 1, "周建国")
    assert f"p{approved.project.id}-contract1-amount" in page.form("/scans").offered


def test_a_sheet_whose_draft_is_gone_confirmed_or_elsewhere_stays_loose(approved):
    deleted, gone = print_draft(approved, "account", 100)
    with begin_write() as at:
        actions.delete_draft(approved.as_(papers.TYPIST), approved.project, deleted, at)
    (note,) = papers.enter(approved, papers.paper(approved, "note", text="开工"))
    with begin_write():
        late = sheets.issue_code(note)
    papers.confirm(approved)
    draft, code = print_draft(approved, "acceptance")

    page = Desk(approved, "worker9", "FT-XM").upload(shoot(code))
    assert ("其他社区的单据" in page.text, "坡道" in page.text, draft.scans) == (True, False, [])
    assert Objecting(approved).browser(papers.TYPIST).get("/c/FT-XM/scans").status_code == 403

    desk = Desk(approved)
    page = desk.upload(shoot(code), shoot(CODE), shoot(seed=1), shoot(gone), shoot(late))
    assert (len(draft.scans), len(note.scans), len(list_loose(page))) == (1, 1, 4)
    assert "坡道 · 决算表：草稿已删除" in page.text
    assert "其他记录：这份单据已经确认" in page.text
    assert len(list_loose(desk.press(page, "discard", page=list_loose(page)[:3]))) == 1


def test_a_code_survives_a_reprint_and_tells_when_the_draft_changed(approved):
    draft, code = print_draft(approved, "account", 900)
    with begin_write():
        assert sheets.issue_code(draft) == code
        draft.amount = Money.yuan(950)
        reprinted = sheets.issue_code(draft)
    desk = Desk(approved)
    assert reprinted != code
    assert "曾打印为“¥900.00”，现在填的是“¥950.00”" in desk.upload(shoot(code)).text


def test_bad_files_are_named_without_losing_the_rest_and_a_long_pile_is_refused(approved):
    desk = Desk(approved)
    page = desk.upload(shoot()[:2000], shoot(), b"%PDF-1.4 cut off", status=422)
    assert "扫描1：无法打开该照片" in page.errors
    assert "扫描3：无法打开该 PDF" in page.errors
    assert len(list_loose(desk.open())) == 1
    stored = db.session.scalar(select(func.count(File.id)))
    full = scan_to_pdf(*[Image.new("L", (8, 8))] * MOST_PAGES)
    assert read_refusal(desk.upload(full, shoot(), status=413).html) == "too_many_pages"
    assert db.session.scalar(select(func.count(File.id))) == stored


def test_codes_are_read_from_other_formats_but_not_from_two_sheets_at_once():
    register_heif_opener()
    both = draw_sheet(CODE)
    both.paste(draw_sheet(CODE.replace("A", "B")), (-500, 600))
    bodies = [shoot(CODE, turn=200, image_format="HEIF"), shoot(CODE, image_format="WEBP"), photograph(both)]
    found = pages.decode_pile([*bodies, build_invoice_pdf(invoices.make_contents())], CODE_PATTERN)
    codes = [[(page.has_code, page.code) for page in file] for file in found]
    assert codes == [[(True, CODE)], [(True, CODE)], [(True, "")], []]


def test_a_day_and_signers_are_typed_once_and_a_change_by_hand_is_shown(approved):
    payment, paid = print_draft(approved, "payment", 7_800, party=papers.FIRM)
    account, settled = print_draft(approved, "account", 7_700)
    desk, scanned = Desk(approved), scan_to_pdf(draw_sheet(settled), draw_sheet(paid))
    desk.upload(scanned)
    page = desk.upload(scanned)
    assert ("有2页此前已经上传" in page.text, len(payment.scans), len(account.scans)) == (True, 1, 1)
    officer = approved.as_("officer").id
    typed = {"day": approved.today().isoformat(), "signers": officer, "outsiders": "刘工", "amount": "7700"}
    same = [f"p{approved.project.id}-account1-{name}" for name in ("day", "signers")]
    assert "已提交2份单据" in desk.press(page, "enter", {payment: typed}, same=same).text
    assert account.day == approved.today()
    assert [signer.person_id or signer.name for signer in account.signers] == [officer, "刘工"]
    assert sheets.describe_changes([payment, account]) == {
        payment.id: ["实际付出的金额：曾打印为“¥7,800.00”，现在填的是“¥7,700.00”。"],
        account.id: [],
    }


def test_a_word_file_is_not_taken_for_an_invoice(approved):
    page = Desk(approved).upload(word_files.build(word_files.paragraph("申报表")), status=422)
    assert "请先打印、签字" in page.errors


def test_a_paid_invoice_that_follows_a_signed_sheet_is_put_before_the_confirmer(approved):
    invoice = invoices.make_contents()
    paid = papers.line(invoice.seller, 1_200, day=invoice.issued_on, invoice_number=invoices.NUMBER)
    papers.record(approved, papers.paper(approved, "reimbursement", yuan=1_200, party="何丽", lines=[paid]))
    typed = papers.line("好味茶点", 1_203, day=approved.today())
    claim, code = print_draft(approved, "reimbursement", 1_203, party="周强", lines=[typed])
    desk = Desk(approved)
    page = desk.upload(shoot(code), invoices.photograph(build_invoice_pdf(invoice)))
    desk.press(page, "enter", {claim: {"day": approved.today().isoformat(), "lines-1-seller": "文具店"}})
    page = Objecting(approved).opens(papers.CONFIRMER, f"/projects/{approved.code}/papers")
    assert f"票据与项目{approved.code}的另一笔付款相同" in page.text
