"""The funding office's papers, and the forms that are printed before approval or after the work."""

from datetime import timedelta
from io import BytesIO

import pytest

from builders import papers
from builders import word_files as word
from builders.paper_pages import PaperPages
from builders.proposals import TEXT
from builders.sheets import draw_sheet, photograph
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.papers import queries
from micro_projects.execution.papers.models import Paper
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.hookspecs import proposal_approved
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


@pytest.fixture
def staff(approved):
    return PaperPages(approved)


def test_the_offices_papers_leave_a_project_on_screen_and_are_public(works):
    works.to_execution()
    staff, early = PaperPages(works), works.project.born_at.date() - timedelta(3)
    staff.type(
        staff.open(),
        reply1={"day": early, "document_number": "和街〔2026〕7号", "text": "同意实施"},
        review1={"day": works.today(), "amount": "16000"},
    )
    reply, review = papers.confirm(works)
    assert (works.project.on_paper, works.project.state) == (False, "executing")
    assert papers.load_marks([works.project.id]) == {}
    public = staff.visits.opens("resident01", f"/projects/{works.code}").text
    assert ("上级批复" in public, "和街〔2026〕7号" in public, "结算审核" in public) == (True, True, True)
    assert (reply.day, review.amount) == (early, Money.yuan(16_000))


def test_a_review_fills_in_the_account_and_the_payment_and_is_matched_with_them(approved, staff):
    papers.record(approved, *papers.ramp(approved)[:-2])
    (review,) = papers.record(approved, papers.paper(approved, "review", yuan=91_250))
    assert papers.load_marks([approved.project.id]).get(review.id) is None
    assert "¥91,250.00" in word.read_text(staff.print("account"))
    payment = word.read_text(staff.print("payment"))
    assert "¥62,112.50" in payment
    assert "|2,737.50|" in payment

    (account,) = papers.record(approved, papers.paper(approved, "account", yuan=94_000))
    assert papers.load_marks([approved.project.id])[review.id] == ["above_review"]
    papers.withdraw(approved, account, papers.paper(approved, "account", yuan=91_250))
    assert review.id not in papers.load_marks([approved.project.id])


def test_an_application_is_printed_before_approval_and_filed_after_it(works):
    proposal = works.selected(TEXT)
    staff, url = PaperPages(works), f"/proposals/{proposal.code}/application"
    assert url in staff.visits.opens("worker1", f"/proposals/{proposal.code}").html
    assert url not in staff.visits.opens("resident01", f"/proposals/{proposal.code}").html
    staff.visits.presses("worker1", url, url, schedule="5月至6月")
    form = staff.download(f"{url}.docx")
    assert f"|项目内容|{TEXT.wish}|" in word.read_text(form)
    assert "|5月至6月|" in word.read_text(form)
    (code,) = word.read_codes(form)
    scan = (BytesIO(photograph(draw_sheet(code))), "申报表.jpg")
    assert "立项后会自动归入" in staff.visits.presses("worker1", "/c/FT-LH/scans", "/upload", files=scan).text

    with begin_write() as now:
        proposal_approved.emit(proposal, works.as_("officer"), now)
    works.code = proposal.code
    (draft,) = queries.list_papers(Paper.project_id == works.project.id)
    assert (draft.kind, len(draft.scans), len(draft.typists)) == ("application", 1, 1)
    again = staff.print("application")
    assert word.read_codes(again) == [code]
    assert "|5月至6月|" in word.read_text(again)


def test_a_change_and_a_handover_are_typed_once(approved, staff):
    papers.record(approved, *papers.ramp(approved)[:5])
    change = word.read_text(staff.print("change", text="取消扶手", amount="1000", is_reduction="y"))
    assert "|合同金额|88,000.00|此前变更|6,000.00|" in change
    assert "|变更后金额|93,000.00|" in change
    assert "-1,000.00" in change

    assets = {
        "lines-0-seller": "坡道",
        "lines-0-quantity": "12米",
        "lines-0-amount": "72000",
        "lines-1-seller": "扶手",
    }
    assert "|1|坡道|12米||72,000.00|2|扶手|" in word.read_text(
        staff.print("handover", maintainer="幸福物业", **assets)
    )
    db.session.rollback()
    (draft,) = queries.list_papers(Paper.kind == "handover")
    staff.type(staff.open(query=f"?draft={draft.id}"), handover1={"day": approved.today()})
    papers.confirm(approved)
    public = staff.visits.opens("resident01", f"/projects/{approved.code}").text
    assert "坡道 12米 ¥72,000；扶手" in public
    assert queries.find_maintainer(approved.project.id) == "幸福物业"
    assert load_standing(approved.project.id).stage == "contracted"


def test_a_self_assessment_has_the_money_in_ten_thousands(approved, staff):
    papers.record(approved, *papers.ramp(approved)[:4])
    assert "|资金总额|9|9|2.64|10|29.3%|2.9|" in word.read_text(staff.print("assessment"))


def test_only_an_offices_own_contract_is_printed(approved, staff):
    template = "/c/FT-LH/form-templates/contract"
    assert staff.visits.browser("worker1").get(f"{staff.forms}/contract").location == template
    assert "本站不提供合同文本" in staff.visits.opens("worker1", template).text
    body = word.build(word.paragraph("乙方{{承接单位}}，{{合同金额大写}}，质保金{{质保金比例}}。"))
    staff.visits.presses("worker1", template, template, file=(BytesIO(body), "合同.docx"))
    form = staff.print("contract", party=papers.FIRM, amount="88600", retention_share="3")
    assert word.read_text(form) == f"|乙方{papers.FIRM}，捌万捌仟陆佰元整，质保金3%。"
