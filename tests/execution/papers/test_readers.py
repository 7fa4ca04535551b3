"""Public pages and reports tell what the papers say, under their real days."""

import zipfile
from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import select

from builders import papers
from micro_projects.community.files.models import File
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project.ending import describe_delivery
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.reports import ledger
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.dossier import queries as dossier_queries
from micro_projects.reports.dossier.archive import write_archive
from micro_projects.reports.drafts import write_annual_report
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits.exceptions.queries import list_exceptions
from micro_projects.web import formatting
from micro_projects.web.formatting import ZONE

pytestmark = pytest.mark.founded


def read(app, path):
    response = app.test_client().get(path, follow_redirects=True)
    assert response.status_code == 200
    return response.text


def scope_of(works):
    return load_scope(place_queries.by_id(works.project.place_id).code, works.project.born_at.year)


def read_ledger(works, day):
    sheet = ledger.build_ledger(scope_of(works), midnight(day, ZONE, 1) - timedelta(seconds=1))[0]
    return dict(zip((name for name, _width in sheet.columns), sheet.rows[0].values, strict=True))


def test_the_ramp_reads_as_it_happened(approved, app):
    ramp = papers.ramp(approved)
    advance, acceptance, account = ramp[3], ramp[6], ramp[8]
    papers.record(approved, account)
    papers.record(approved, *ramp[:8])
    url = f"/projects/{approved.code}"
    page = read(app, url)
    with app.test_request_context():
        signers = "、".join(approved.as_(login).name for login in papers.SIGNERS)
        assert f"{signers}于{formatting.day(acceptance.day, weekday=False)}查看" in page
        then, now = read_ledger(approved, advance.day), read_ledger(approved, approved.today())
        ending = describe_delivery(
            db.session.get(Proposal, approved.project.proposal_id), approved.clock.now()
        ).ending
    assert all(words in page for words in (papers.FIRM, "¥91,180", "¥2,820", "总费用¥94,000", "街道财务"))
    assert not any(words in page for words in ("逾期", "暂无查看记录", "不符合规则之处</"))
    assert not any(token in page for token in db.session.scalars(select(File.token).where(~File.public)))
    assert (then["已拨付"], then["合同金额"], then["验收日期"]) == (
        Money.yuan(26_400),
        Money.yuan(88_000),
        None,
    )
    assert (now["已付出"], now["变更后合同金额"], now["累计安排"], now["累计退回"]) == tuple(
        map(Money.yuan, (91_180, 94_000, 94_000, 0))
    )
    assert (now["承接单位"], now["验收日期"]) == (papers.FIRM, acceptance.day)
    assert (ending.provider, ending.figures[0]) == (papers.FIRM, ("实际花费", "¥94,000"))
    place = place_queries.by_id(approved.project.place_id).code
    for path in (f"/c/{place}/projects", f"/library/{approved.code}", f"{url}/plan", f"{url}/payments"):
        assert papers.FIRM in read(app, path)
    detail = app.test_client().get(f"/api/v1{url}").json
    assert (detail["contractor"], detail["contract_fen"], detail["sent_fen"]) == (
        papers.FIRM,
        9_400_000,
        9_118_000,
    )
    listed = app.test_client().get(f"/api/v1{url}/progress").json["papers"]
    assert [row["happened_on"] for row in listed] == [paper.day.isoformat() for paper in ramp]


def test_the_archive_names_each_confirmed_scan(approved, app):
    ramp = papers.record(approved, *papers.ramp(approved))
    papers.enter(approved, papers.paper(approved, "inspection"))
    output = BytesIO()
    with app.test_request_context():
        attachments = dossier_queries.list_attachments(approved.project)
        write_archive(output, approved.project, attachments, BytesIO())
    scans = [name for name in zipfile.ZipFile(output).namelist() if name.startswith("protected/")]
    assert len(scans) == len(ramp)
    assert any(f"{ramp[2].day:%Y%m%d}-第3号单据-合同" in name for name in scans)


def test_marks_and_withdrawals_are_public(approved, app):
    day = approved.today() - timedelta(days=40)
    wrong = papers.paper(approved, "contract", day, 8_800)
    papers.record(approved, wrong)
    right = papers.paper(approved, "contract", day, 120_000)
    papers.withdraw(approved, wrong, right, reason="少抄了两位数")
    papers.answer(approved, right, "no_award_notice", "over_money")
    page = read(app, f"/projects/{approved.code}")
    assert all(
        words in page for words in ("已撤回", "少抄了两位数", "此前没有期满的中选公示", "超支，尚无资金安排")
    )
    scope, now = scope_of(approved), approved.clock.now()
    with app.test_request_context():
        (record,) = list_exceptions(project_ids=[approved.project.id])
        (row,) = load_report(scope, now).rows
        assert write_annual_report(scope, now)
    assert (record.kind, record.day) == ("mark", day)
    assert record.reason.startswith("合同：")
    assert "超出已批准的资金" in record.reason
    assert "此前没有期满的中选公示" in [label for label, _url in row.delivery.failures]


def test_a_contract_that_moved_to_paper_is_never_overdue(works, app):
    works.to_execution()
    papers.record(works, papers.paper(works, "payment", yuan=4_000))
    works.pass_days(200)
    for page in ("", "/plan", "/account"):
        assert "逾期" not in read(app, f"/projects/{works.code}{page}")


def test_an_inspection_on_screen_is_a_visit(works, app):
    works.to_execution().delivered(1).inspected(1)
    with app.test_request_context():
        visit = formatting.day(works.today(), weekday=False) + "的检查记录"
    assert visit in read(app, f"/projects/{works.code}")
    oversight = read(app, f"/projects/{works.code}/oversight")
    assert "查验和验收" in oversight
    assert "尚无现场查看记录" not in oversight
