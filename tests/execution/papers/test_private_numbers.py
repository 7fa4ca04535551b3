"""No bank card, ID or mobile number is published from a paper."""

from io import BytesIO

import pytest
from sqlalchemy import String, select

from builders import invoices, papers
from builders.paper_pages import PaperPages
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.papers import queries
from micro_projects.execution.papers.models import Paper, PaperLine, PaperSigner
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded

CARD, MOBILE, IDENTITY = "6222 0202 0011 2233 445", "１３８-００００-００５１", "44030319990101001X"


@pytest.fixture
def staff(approved):
    return PaperPages(approved)


def stored(works):
    return queries.list_papers(Paper.project_id == works.project.id)


def test_every_field_refuses_a_number_and_its_last_digits_pass(approved, staff):
    typed = {
        "party": f"王建{CARD}",
        "payer": f"街道财务{CARD}",
        "text": f"已转入{CARD}",
        "document_number": MOBILE,
        "outsiders": f"刘工、{CARD}",
        "lines-0-seller": f"王建{CARD}",
        "lines-0-invoice_number": IDENTITY,
    }
    assert (
        "138…51"
        in staff.type(
            staff.open(), status=422, payment1={"day": approved.today(), "amount": "13800000051"}
        ).errors
    )
    sound = {
        "day": approved.today(),
        "amount": "300",
        "lines-0-day": approved.today(),
        "lines-0-amount": "300",
    }
    page = staff.type(staff.open(), status=422, payment1=sound | typed)
    assert page.errors.count("付款凭证 · ") == len(typed)
    assert "只填末6位" in page.errors
    assert page.form("/papers").values["payment1-party"] == typed["party"]

    scan = BytesIO(papers.scan()), f"王建{CARD}.pdf"
    staff.type(page, payment1=dict.fromkeys(typed, "王建") | {"document_number": "000051", "scans": scan})
    staff.confirm(staff.open("finance"))
    public = staff.visits.sees("", f"/projects/{approved.code}")
    assert "王建" in public
    assert CARD not in public


def test_a_paper_links_to_the_entry_where_it_can_be_redacted(approved, staff):
    papers.record(approved, papers.paper(approved, "payment", yuan=300, text="转给三栋的王建"))
    entry = db.session.scalars(select(LogEntry).filter_by(kind="project.paper")).one()
    path = f"/disclosures/QH/{entry.index}"
    assert f'href="{path}"' in approved.app.test_client().get(f"/projects/{approved.code}").text
    assert "转给三栋的王建" in staff.visits.sees("", path)


def test_a_number_read_from_an_invoice_is_refused_and_can_be_removed(approved, staff):
    invoice = invoices.xml().replace("青禾1号工程有限公司".encode(), "王建13800000051".encode())
    typed = {"day": approved.today(), "scans": (BytesIO(invoice), "发票.xml")}
    page = staff.type(staff.type(staff.open(), payment1=typed), status=422, payment1={"scans": []})
    assert "138…51" in page.errors
    staff.type(page, payment1={"party": "王建", "lines-0-seller": "王建", "scans": []})
    assert [line.name for line in stored(approved)[0].lines] == ["王建"]


def test_a_reason_for_a_withdrawal_is_refused_too(approved, staff):
    papers.record(approved, papers.paper(approved, "payment", yuan=300))
    page = staff.type(staff.open(query="?correct=1"), "withdraw", status=422, reason=f"应付到{CARD}")
    assert "622…45" in page.errors


def test_no_text_that_an_earlier_release_stored_is_published_on_confirmation(approved, staff):
    paper = papers.paper(
        approved,
        "payment",
        yuan=300,
        outsiders=["刘工"],
        lines=[papers.line("商店", 300, day=approved.today())],
    )
    papers.enter(approved, paper)
    rows = {Paper: paper, PaperLine: paper.lines[0], PaperSigner: paper.signers[-1]}
    cells = [
        (row, column.key)
        for model, row in rows.items()
        for column in model.__table__.c
        if isinstance(column.type, String) and column.key not in ("kind", "returned_reason")
    ]
    for row, name in cells:
        with begin_write():
            setattr(row, name, CARD)
        with pytest.raises(Refused, match="paper_private_number"):
            papers.confirm(approved)
        with begin_write():
            setattr(row, name, "王建")

    with begin_write():
        paper.document_number = MOBILE
    page = staff.confirm(staff.open("finance"), status=422)
    assert "138…51" in page.text
    staff.confirm(page, reason="请删去号码", **{"return": "1"})
    staff.type(staff.open(query=f"?draft={paper.id}"), payment1={"document_number": "记-12", "scans": []})
    staff.confirm(staff.open("finance"))
    db.session.expire_all()
    assert paper.number == 1
