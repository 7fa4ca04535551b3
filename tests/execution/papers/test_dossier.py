"""One PDF holds a project's real documents, and its page takes what is missing."""

import re
from html import unescape
from io import BytesIO
from zipfile import ZipFile

import pytest
from pypdf import PdfReader

from builders import papers
from builders.objections import Objecting
from builders.paper_pages import PaperPages
from builders.pictures import picture
from micro_projects.community.files.actions import prepare
from micro_projects.demo.invoices import build_pdf
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.execution.papers.integrity import check_paper_hands
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_papers
from micro_projects.reports.dossier.cache import Cache, remove_stale_copies
from micro_projects.reports.dossier.contents import Scan
from micro_projects.reports.dossier.rendering import render_files
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def download(works, tail="", who=None):
    client = Objecting(works).browser(who) if who else works.app.test_client()
    return client.get(f"/projects/{works.code}/dossier{tail}")


def read_pages(pdf):
    return ["".join(page.extract_text().split()) for page in PdfReader(BytesIO(pdf)).pages]


def count_pictures(pdf):
    return pdf.count(b"/DCTDecode")


def list_copies(works):
    return list(works.app.extensions["settings"].home.glob("cache/dossiers/*.pdf"))


def test_only_the_staffs_version_has_the_scans_that_count(approved):
    wrong = papers.paper(approved, "contract", yuan=8_800, content=picture(size=(700, 990)))
    invoice = build_pdf([(40, 200, "电子发票" * 8)], "01")
    papers.record(
        approved,
        wrong,
        papers.paper(approved, "application", content=picture(size=(700, 1000))),
        papers.paper(approved, "payment", yuan=100, content=invoice, signers=()),
        papers.paper(approved, "note", text="无法打开的扫描件"),
    )
    papers.withdraw(approved, wrong)
    papers.enter(approved, papers.paper(approved, "inspection", content=picture()))

    response = download(approved, ".pdf?scans=1", "worker1")
    assert "no-store" in response.headers["Cache-Control"]
    assert count_pictures(response.data) == 2
    cover, contents, summary, *pages = read_pages(response.data)
    assert "内部版本" in cover
    assert "有文件未能全部收入" in contents
    assert "第3号单据所需的有三人签字的付款审批" in summary
    assert "已撤回：金额抄错" in "".join(pages)
    number = int(re.search(r"付款凭证\d+年\d+月\d+日(\d+)第", contents)[1])
    assert "付款凭证" in pages[number - 4]

    public = download(approved, ".pdf", "worker1").data
    assert count_pictures(public) == 0
    assert "原件不公开" in read_pages(public)[1]
    for who in (None, "resident01", "auditor", "worker9"):
        assert download(approved, ".pdf?scans=1", who).status_code == 403

    for who, count in (("worker1", 2), ("auditor", 0), ("resident01", None)):
        with Objecting(approved).browser(who).get("/reports/FT-LH/2026/dossiers.zip", buffered=True) as year:
            if count is None:
                assert year.status_code == 403
            else:
                assert count_pictures(ZipFile(BytesIO(year.data)).read(f"{approved.code}.pdf")) == count


def test_an_invoice_without_its_own_font_keeps_its_chinese(app):
    def render(text):
        upload = prepare(BytesIO(build_pdf([(40, 200, text)], "01")))
        [([page], _count)] = render_files([Scan(upload.token, upload.media, upload.sha256, 1)], 400, Cache())
        return PdfReader(BytesIO(page)).pages[0].images[0].data

    with app.app_context():
        assert render("电子发票") != render("销售单位")


def test_a_version_is_built_once_and_its_copy_goes_when_text_is_hidden(approved):
    first = download(approved, ".pdf").data
    approved.pass_days(0.01)
    remove_stale_copies(approved.app)
    assert download(approved, ".pdf").data == first

    papers.record(approved, papers.paper(approved, "note", text="因雨改期"))
    assert "因雨改期" in "".join(read_pages(download(approved, ".pdf").data))
    assert len(list_copies(approved)) == 1

    title = approved.project.title
    assert title in read_pages(first)[0]
    with begin_write() as now:
        mask_actions.hide("project", approved.project, approved.project.place_id, now)
    remove_stale_copies(approved.app)
    assert list_copies(approved) == []
    assert title not in "".join(read_pages(download(approved, ".pdf").data))


def test_the_page_lists_the_papers_that_a_project_on_paper_lacks(approved):
    papers.record(approved, papers.paper(approved, "contract", yuan=88_000))
    page = unescape(download(approved, who="worker1").text)
    assert re.findall(r"papers\?kind=(\w+)", page) == [
        *("application", "acceptance", "payment", "account", "note")
    ]
    assert "papers?kind" not in download(approved).text


@pytest.mark.each_database
def test_a_project_on_screen_files_its_signed_contract_and_stays_on_screen(works):
    works.to_execution()
    query = re.search(r'papers(\?[^"]+)">添加：[^<]*签章文本', unescape(download(works, who="worker1").text))[
        1
    ]
    pages = PaperPages(works)
    pages.type(pages.open(query=query), note1={"day": works.today()})
    assert "此后只按单据登记" not in pages.open(papers.CONFIRMER).text
    papers.confirm(works)
    assert (works.project.on_paper, works.project.state) == (False, "executing")
    assert not re.search("添加：[^<]*签章文本", download(works, who="worker1").text)
    assert list(check_paper_hands()) == []
    assert works.app.test_client().get(f"/projects/{works.code}").status_code == 200


def test_photos_on_an_acceptance_are_its_site_photos_and_stay_private(approved):
    pages = PaperPages(approved)
    pages.print("acceptance", scans=(BytesIO(picture()), "现场.jpg"))
    (draft,) = list_papers(Paper.kind == "acceptance")
    signed = {
        "day": approved.today(),
        "is_passed": "yes",
        "scans": (BytesIO(picture(size=(700, 990))), "a.jpg"),
    }
    pages.type(pages.open(query=f"?draft={draft.id}"), acceptance1=signed)
    pages.confirm(pages.open(papers.CONFIRMER))
    assert "项目现场照片" not in download(approved, who="worker1").text
    internal, public = (download(approved, tail, "worker1").data for tail in (".pdf?scans=1", ".pdf"))
    assert "照片1张" in read_pages(internal)[1]
    assert (count_pictures(internal), count_pictures(public)) == (2, 0)


def test_a_bounced_transfer_is_not_called_a_refund(approved):
    papers.record(
        approved,
        papers.paper(approved, "contract", yuan=8_800),
        papers.paper(approved, "payment", yuan=100),
        papers.paper(approved, "refund", yuan=100, is_bounced=True),
    )
    text = "".join(read_pages(download(approved, ".pdf").data))
    assert text.count("第3号单据转账被退回，仍须支付") == 2  # in the contents and in the register
    assert "退款凭证" not in text
