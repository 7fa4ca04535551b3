"""What scanners really send: PDFs with invoices, stamped codes, TIFFs and long chats."""

import re
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pypdfium2
import pytest
from execution.papers.test_pile import CODE, Desk, list_loose, shoot
from PIL import Image, ImageChops, ImageDraw, ImageOps
from pypdf import PdfReader
from sqlalchemy import select

from builders import invoices, papers
from builders.objections import Objecting
from builders.paper_pages import PaperPages
from builders.sheets import draw_sheet, join_pdfs, photograph, print_draft, scan_to_pdf, scan_to_tiff
from builders.visitors import Visits
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files import integrity, pages, queries, rules, storage, uploads
from micro_projects.community.files.models import DOCUMENT, File
from micro_projects.demo.invoices import build_invoice_pdf
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.execution.money.invoices.uploads import prepare_invoice
from micro_projects.execution.papers import actions
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.papers.sheet_models import CODE_PATTERN
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup
from micro_projects.reports.dossier.cache import Cache
from micro_projects.reports.dossier.contents import Scan
from micro_projects.reports.dossier.queries import list_attachments
from micro_projects.reports.dossier.rendering import render_files
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.lookups import locate_part

pytestmark = pytest.mark.founded
DATA = Path(__file__).with_name("data")
INVOICE = (DATA / "scan-font-invoice.pdf").read_bytes()


def decode(body):
    (found,) = pages.decode_pile([body], CODE_PATTERN)
    return found


def count_lines(jpeg):
    picture = Image.open(BytesIO(jpeg)).convert("L").point(lambda shade: 255 * (shade < 100))
    return len(re.findall("1+", "".join(map(str, picture.getprojection()[1]))))


def list_files(paper):
    return [db.session.get(File, scan.file_id) for scan in paper.scans]


def download(works, file, who=papers.TYPIST):
    return Objecting(works).browser(who).get(f"/files/{file.token}/document", buffered=True)


def file_invoice(works):
    """Upload a signed payment form with an invoice in the same PDF, and return its draft and the invoice's page."""
    draft, code = print_draft(works, "payment", 750, party=papers.FIRM)
    Desk(works).upload(join_pdfs(scan_to_pdf(draw_sheet(code)), INVOICE))
    return draft, list_files(draft)[1]


def cover_code(sheet):
    ImageDraw.Draw(sheet).rectangle([750, 0, 1000, 250], fill=20)
    return sheet


def test_an_invoice_in_a_pile_can_be_read_and_only_staff_download_its_own_page(approved):
    _draft, invoice = file_invoice(approved)
    assert count_lines(queries.body(invoice)) == 4
    assert f"/files/{invoice.token}/document" in Desk(approved).open().html
    answer = download(approved, invoice)
    assert (answer.mimetype, answer.headers["Cache-Control"]) == (DOCUMENT, "private, no-store")
    assert answer.headers["Content-Disposition"] == "attachment; filename=document.pdf"
    (page,) = PdfReader(BytesIO(answer.data)).pages
    assert ("销售方：示例五金店" in page.extract_text(), len(page.images)) == (True, 0)
    for who in ("resident01", "auditor", "worker9"):
        assert download(approved, invoice, who).status_code == 404
    assert approved.app.test_client().get(f"/files/{invoice.token}/document").status_code == 404


def test_text_over_a_background_is_drawn_and_kept():
    (page,) = decode((DATA / "scan-font-background.pdf").read_bytes())
    assert count_lines(page.photo.files["1920"]) == 3
    assert "收款人：示例五金店" in PdfReader(BytesIO(page.pdf)).pages[0].extract_text()


@pytest.mark.each_database
def test_a_kept_page_moves_with_its_picture_and_is_exported_until_it_is_redacted(approved):
    draft, invoice = file_invoice(approved)
    kept = download(approved, invoice).data
    with begin_write() as now:
        actions.delete_draft(approved.as_(papers.TYPIST), approved.project, draft, now)
    desk = Desk(approved)
    target = {"target": f"project{approved.project.id}", "kind": "delivery"}
    page = desk.press(desk.open(), "sort", page=list_loose(desk.open())[1:], **target)
    (delivery,) = list_papers(Paper.kind == "delivery")
    desk.press(page, "enter", {delivery: {"day": approved.today().isoformat()}})
    papers.confirm(approved)

    def list_exported(who):
        answer = Objecting(approved).browser(who).get(f"/projects/{approved.code}/dossier.zip", buffered=True)
        archive = ZipFile(BytesIO(answer.data))
        return [archive.read(name) for name in archive.namelist() if re.match(r"p\w+/.*\.pdf", name)]

    assert (list_exported(papers.TYPIST), list_exported("auditor")) == ([kept], [])
    desk.press(desk.open(), "discard")
    assert list_exported(papers.TYPIST) == [kept]
    visits, link = Visits(approved.app, approved.clock), f"/files/{invoice.token}/withhold"
    assert link in PaperPages(approved).open("officer").html
    assert link not in PaperPages(approved).open().html
    form = visits.browser("officer").get(link).location
    case = visits.presses("officer", form, "/withhold", ground="personal", reference="第四十七条").path
    visits.sends("district", f"{case}/confirm")
    assert (download(approved, invoice).status_code, list_exported(papers.TYPIST)) == (410, [])
    assert f"{invoice.token}/document" not in PaperPages(approved).open().html

    with begin_write():
        file_actions.destroy(db.session.get(File, invoice.id))
    assert (storage.store().parts(invoice.token), list(integrity.check_files_exist())) == ([], [])


def ask_to_redact(works, file):
    visits = Visits(works.app, works.clock)
    form = visits.browser("officer").get(f"/files/{file.token}/withhold").location
    return visits.presses("officer", form, "/withhold", ground="personal", reference="第四十七条").path


def redact(works, file):
    case = ask_to_redact(works, file)
    Visits(works.app, works.clock).sends("district", f"{case}/confirm")
    db.session.rollback()
    return case


def record_delivery(works, body):
    """Upload a scan on the project's own page, have it confirmed, and return its file."""
    staff = PaperPages(works)
    staff.type(staff.open(), delivery1={"day": works.today(), "scans": (BytesIO(body), "送货单")})
    return list_files(*papers.confirm(works))[0]


def test_a_repeated_pile_leaves_no_second_copy(approved):
    desk, pile = Desk(approved), scan_to_pdf(draw_sheet(), draw_sheet(seed=1))
    desk.upload(pile)
    stored = set(storage.tokens())
    assert "有2页此前已经上传" in desk.upload(pile).text
    assert set(storage.tokens()) == stored


@pytest.mark.parametrize("scan", [photograph, scan_to_pdf])
@pytest.mark.parametrize("step", [ask_to_redact, redact])
def test_a_withheld_scan_is_not_stored_again_by_either_page(approved, scan, step):
    body, staff = scan(draw_sheet()), PaperPages(approved)
    step(approved, record_delivery(approved, body))
    stored = set(storage.tokens())
    again = {"day": approved.today(), "scans": (BytesIO(body), "送货单")}
    assert "未再次保存" in staff.type(staff.open(), status=422, delivery1=again).errors
    Desk(approved).upload(body, status=200 if scan is photograph else 422)
    assert set(storage.tokens()) == stored


@pytest.mark.each_database
def test_a_redaction_seals_the_copies_that_were_discarded_or_misdirected(approved):
    body, desk = shoot(), Desk(approved)
    pile = desk.upload(body)
    desk.press(pile, "discard", page=list_loose(pile))
    Desk(approved, "worker9", "FT-XM").upload(body)
    scan = record_delivery(approved, body)
    case = redact(approved, scan)
    copies = db.session.scalars(select(File).filter_by(sha256=scan.sha256)).all()
    assert [copy.is_withheld for copy in copies] == [True] * 3
    visits = Visits(approved.app, approved.clock)
    visits.sends("resident01", f"{case}/appeal", text="没有个人信息。")
    visits.sends("officer2", f"{case}/decide", upheld="yes")
    db.session.rollback()
    assert [copy.is_withheld for copy in copies] == [False] * 3
    assert "恢复公开" not in visits.browser("").get(case).text


def test_a_scan_that_left_its_draft_is_not_in_the_archive(approved):
    staff = PaperPages(approved)
    staff.type(staff.open(), "draft", delivery1={"day": approved.today()}, note1={"text": "开工"})
    (delivery,), (note,) = (list_papers(Paper.kind == kind) for kind in ("delivery", "note"))
    with begin_write() as now:
        actions.delete_draft(approved.as_(papers.TYPIST), approved.project, note, now)
    staff.type(staff.open(query=f"?draft={delivery.id}"), delivery1={"kept_scans": []})
    papers.confirm(approved)
    (scan,) = list_files(delivery)
    staff.type(staff.open(query="?correct=1"), reason="传错了", delivery1={"kept_scans": []})
    assert list_attachments(approved.project) == [scan]


@pytest.mark.each_database
def test_a_scans_redaction_names_its_own_paper_and_leaves_that_entry_whole(approved):
    papers.record(approved, papers.paper(approved, "note", text="开工"))
    approved.pass_days(1)
    own, other = papers.paper(approved, "delivery"), papers.paper(approved, "acceptance")
    unpublished = papers.paper(approved, "note").scans[0].file_id
    approved.pass_days(1)
    papers.record(approved, own, other)
    case = redact(approved, list_files(own)[0])
    entry = redaction_queries.case(case.rpartition("/")[2]).entry
    assert (entry.kind, f'"number":{own.number}' in entry.sentence_facts) == ("project.paper", True)
    page = Visits(approved.app, approved.clock).browser("").get(case).text
    assert ("不改动该条目的内容" in page, "的部分内容已遮盖" in page) == (True, False)
    _log, index = redaction_queries.find_entry_for_file(db.session.get(File, unpublished))
    assert index == min(row.index for row in entries_of(approved.project.ref))


def test_doctor_and_backups_know_a_kept_page(approved, settings, tmp_path, capsys):
    _draft, invoice = file_invoice(approved)
    token, part = invoice.token, locate_part(invoice.token, "document")
    assert queries.without_row([token]) == []
    stamp_newest_migration(settings.database_url)
    backup.back_up(approved.app, tmp_path / "tonight")
    assert next((tmp_path / "tonight").rglob(f"{token}/document")).read_bytes() == part.read_bytes()
    part.write_bytes(b"damaged")
    assert [f"{token}/document is damaged" in str(found) for found in integrity.check_file_hashes()] == [True]
    backup.say_damaged(storage.store())
    assert f"{token}/document is damaged" in capsys.readouterr().err
    part.unlink()
    assert [f"{token}/document is missing" in str(found) for found in integrity.check_files_exist()] == [True]
    assert not queries.is_intact(queries.file(token))


@pytest.mark.parametrize("ink", ["#e02a30", "#a01828", "#2038a8", "#602888", "#107840"])
def test_a_code_is_read_through_a_seal(ink):
    shape = Image.open(DATA / "scan-seal.png").convert("L").point(lambda shade: 255 * (shade > 180))
    seal = Image.new("RGB", (1654, 2339), "white")
    seal.paste(ImageOps.colorize(shape, ink, "white"), (110, 0))
    stamped = ImageChops.multiply(draw_sheet(CODE, width=1654).convert("RGB"), seal)
    stamped.save(scan := BytesIO(), "JPEG", quality=85)
    assert [page.code for page in decode(scan.getvalue())] == [CODE]


def test_a_sheet_with_a_smudged_code_joins_no_draft(approved):
    draft, code = print_draft(approved, "payment", 900, party=papers.FIRM)
    smudged = draw_sheet(CODE, seed=1)
    ImageDraw.Draw(smudged).rectangle([850, 108, 912, 168], fill=250)
    page = Desk(approved).upload(scan_to_pdf(draw_sheet(code), smudged, draw_sheet(seed=2)))
    assert (len(draft.scans), len(list_loose(page))) == (1, 2)


@pytest.mark.each_database
def test_a_page_that_could_be_another_projects_sheet_waits_for_an_answer(approved):
    payment, paid = print_draft(approved, "payment", 900, party=papers.FIRM)
    approved.born(Money.yuan(3_000), "service", "resident02", title="中秋游园")
    acceptance, accepted = print_draft(approved, "acceptance")
    desk = Desk(approved)
    desk.upload(
        shoot(paid), invoices.xml(), shoot(seed=1), photograph(cover_code(draw_sheet(accepted, seed=2)))
    )
    page = desk.upload(invoices.ofd())
    assert (len(payment.scans), list_loose(page)) == (2, [])
    asked = re.findall(r'name="asked" value="(\d+)"', page.html)
    assert len(asked) == 3

    page = desk.press(page, "draft")
    assert len(payment.scans) == 2
    answered = desk.press(page, "attach", asked=asked, attachment=asked[:1])
    assert (len(payment.scans), list_loose(answered)) == (3, asked[1:])
    desk.press(page, "attach", asked=asked, attachment=asked, status=409)
    desk.press(answered, "sort", page=asked[1:], target=f"paper{acceptance.id}")
    assert len(acceptance.scans) == 2


def test_attachments_join_their_sheet_once_the_other_projects_sheets_are_back(approved):
    payment, paid = print_draft(approved, "payment", 900, party=papers.FIRM)
    approved.born(Money.yuan(3_000), "service", "resident02", title="中秋游园")
    acceptance, accepted = print_draft(approved, "acceptance")
    desk = Desk(approved)
    assert "这几页是附件吗" in desk.upload(shoot(paid), shoot(seed=1)).text
    assert "这几页是附件吗" not in desk.upload(shoot(accepted), shoot(seed=2)).text
    assert (len(payment.scans), len(acceptance.scans)) == (2, 2)


def test_a_tiff_and_a_pdf_with_leading_bytes_are_pages_of_a_pile(approved):
    desk = Desk(approved)
    assert len(list_loose(desk.upload((DATA / "scan-pages.tif").read_bytes()))) == 2
    assert len(list_loose(desk.upload((DATA / "scan-leading-bytes.pdf").read_bytes()))) == 3
    assert "扫描1：无法打开该照片" in desk.upload(b"II*\0cut off", status=422).errors


def test_a_fax_is_stretched_and_its_thumbnail_is_no_page():
    fax = draw_sheet(CODE, width=1728).resize((1728, 1174)).point(lambda shade: 255 * (shade > 128), "1")
    thumbnail = Image.new("1", (80, 110))
    thumbnail.encoderinfo = {"tiffinfo": {254: 1}}
    (page,) = decode(scan_to_tiff(fax, thumbnail, compression="group3", dpi=(204, 98)))
    assert (page.code, page.photo.width, page.photo.height) == (CODE, 1728, 2444)


@pytest.mark.parametrize(
    ("mode", "compression"), [("1", "group4"), ("L", "tiff_lzw"), ("RGB", "jpeg"), ("CMYK", "raw")]
)
def test_a_field_for_one_file_takes_all_pages_of_a_tiff(inside, mode, compression):
    sheets = [draw_sheet(seed=seed, width=400).convert(mode) for seed in range(3)]
    stored = uploads.prepare(BytesIO(scan_to_tiff(*sheets, compression=compression, description="SECRET")))
    pdf = storage.read(stored.token, "document")
    assert (len(pypdfium2.PdfDocument(pdf)), b"SECRET" in pdf) == (3, False)
    assert uploads.prepare(BytesIO(scan_to_tiff(sheets[0], compression=compression))).width == 400


def test_a_field_for_one_photo_drops_no_page_silently(inside):
    with pytest.raises(Refused, match="several_pages"):
        uploads.prepare_photo(BytesIO((DATA / "scan-pages.tif").read_bytes()))
    with pytest.raises(Refused, match="too_many_pages"):
        uploads.prepare(BytesIO(scan_to_tiff(*[Image.new("1", (8, 8))] * (rules.MOST_PAGES + 1))))


def test_an_invoice_is_read_from_a_tiff_and_behind_leading_bytes(inside):
    pdf = build_invoice_pdf(invoices.make_contents())
    picture = pypdfium2.PdfDocument(pdf)[0].render(scale=3).to_pil()
    for body in (b"\r\n" * 200 + pdf, scan_to_tiff(picture), scan_to_tiff(draw_sheet(), picture)):
        assert prepare_invoice(BytesIO(body)).invoice_number == invoices.NUMBER
    assert storage.read(uploads.prepare_document(BytesIO(b"\xef\xbb\xbf" + pdf)).token, "document") == pdf
    assert rules.trim_pdf(b"PK\x03\x04" + pdf).startswith(b"PK")


@pytest.mark.parametrize("file_format", ["PNG", "PDF"])
def test_a_long_chat_is_split_over_legible_pages(inside, file_format):
    Image.linear_gradient("L").resize((1080, 8000)).save(chat := BytesIO(), file_format)
    stored = uploads.prepare(BytesIO(chat.getvalue()))
    for _again_from_the_cache in range(2):
        [(sheets, total)] = render_files(
            [Scan(stored.token, stored.media, stored.sha256, 7.4)], 1600, Cache()
        )
        slices = [PdfReader(BytesIO(sheet)).pages[0].images[0].image.convert("L") for sheet in sheets]
        assert (len(slices), total) == (6, 6)
        assert min(part.width for part in slices) >= 600
        ends = [part.getpixel((300, row)) for part in slices for row in (0, part.height - 1)]
        assert (ends[0] < 3, ends[-1] > 252) == (True, True)
        assert all(bottom > top for bottom, top in zip(ends[1:-1:2], ends[2::2], strict=True))
