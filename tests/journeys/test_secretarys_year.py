"""An ordinary year of a standalone council, in which plans change and every event is typed late.

A ramp stops, changes, gets a gift and fails its first acceptance. The benches' supplier quits, and a bench breaks. Rain
moves a festival, and a shed is dropped. The funding office replies, pays, reviews, inspects and takes the rest back.

A submission is any POST by the staff, set-up and previews included. Events are typed about a week late. Papers share a
submission only if they belong to one project and are all in hand by then.
"""

import io
from datetime import date

import pytest
from openpyxl import load_workbook
from pypdf import PdfReader

from builders.papers import load_marks
from builders.secretary import Office
from builders.sole_community import PLACE
from builders.word_files import read_text
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import STATES
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from support.ballot import stamp_newest_migration

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
BATCH, YEAR, REPORTS = f"{PLACE}-2026", f"/c/{PLACE}/2026", f"/reports/{PLACE}/2026"
PROJECTS = RAMP, BENCHES, FESTIVAL, SHED = [f"{BATCH}-00{number}" for number in range(1, 5)]
IDEAS = (
    ("3栋无障碍坡道", "works", "90000", "修一条坡道。"),
    ("中心花园长椅", "goods", "26000", "添置十二张长椅。"),
    ("邻里节", "service", "3000", "6月5日举办，约80人参加。"),
    ("电动车棚", "works", "45000", "搭一座车棚。"),
)
BUILDER, QUITTER, SUPPLIER = "宏达市政工程有限公司", "绿洲园林设施厂", "美景户外家具有限公司"
PAUSED, DROPPED = "邻居担心挡光，正在协商", "地下有燃气管道，无法施工"
BROKEN, REPAIRED, FOUND = "东侧长椅断了一根木条", "厂家已更换木条", "台账缺少签收单"
NO_TASKS = "暂无待办事项"
SUBMISSIONS = {
    "set-up": 19,
    "opening the year": 8,
    "cut-off to approval": 26,
    "festival": 13,
    "benches": 20,
    "ramp": 35,
    "shed": 2,
    "grant, inspection and year's end": 16,
}


def on(month, day):
    return date(2026, month, day)


def build_rows(*rows):
    return {f"lines-{index}-{name}": value for index, row in enumerate(rows) for name, value in row.items()}


def build_first_papers(code):
    """Return the signed application and the office's reply, which are filed with a project's next papers."""
    applied_on, replied_on = (on(4, 22), on(4, 28)) if code == RAMP else (on(4, 10), on(4, 16))
    return {
        "application": {"day": applied_on},
        "reply": {"day": replied_on, "text": "和平街道办事处同意实施。"},
    }


def read_ledger(office, code, month=""):
    book = load_workbook(io.BytesIO(office.download(f"{REPORTS}/ledger.xlsx?month={month}")))
    rows = list(book.worksheets[0].values)
    headings, row = (next(row for row in rows if cell in row) for cell in ("项目编号", code))
    return dict(zip(headings, row, strict=True))


def open_year(office):
    office.stage = "set-up"
    office.set_up(budget="60万")
    office.stage = "opening the year"
    office.meet(on(3, 6))
    office.submit("officer", f"{YEAR}/open")
    office.post_notices(board="东门公告栏")


def propose(office):
    office.go_to(on(3, 16))
    for index, (title, kind, estimate, wish) in enumerate(IDEAS):
        text = {"title": title, "problem": "老人不方便。", "wish": wish, "location": f"{index + 1}栋楼前"}
        office.residents[index].submit(
            f"{YEAR}/proposals/new", kind=kind, estimate=estimate, send="1", **text
        )
        for neighbour in office.residents[-2:]:
            neighbour.submit(f"/proposals/{PROJECTS[index]}", "/second")


def receive_instalment(office, amount, day):
    office.stage = "grant, inspection and year's end"
    page = office.submit(
        "worker", f"{YEAR}/instalments/new", "/new", ["scan"], amount=amount, happened_on=day
    )
    office.submit("finance", page.path, "/confirm")


def screen(office):
    fields = {
        "risk-none_else": "y",
        f"{FESTIVAL}-hazard": "none",
        f"{FESTIVAL}-consent": "none",
        f"{RAMP}-items": "混凝土坡道，米，12，6000\n不锈钢扶手，米，24，750",
        "maintainer-starts_on": office.today,
    }
    signature = {"party": "manager", "who": "柳荫物业", "signed_by": "周经理", "signed_on": office.today}
    for kind in ("consent", "maintainer"):
        fields |= {f"{kind}-{name}": value for name, value in signature.items()}
        fields |= {f"{code}-{kind}": "signed" for code in (RAMP, BENCHES, SHED)}
    fields |= {f"{code}-yearly_cost": "300" for code in (RAMP, BENCHES, SHED)}
    documents = ["consent-document", "maintainer-document"]
    office.submit("officer", f"/bulk/{BATCH}/screening", "/screening", documents, **fields)


def decide(office):
    """The ramp is above the simplified limit, and needs a second meeting."""
    office.go_to(on(3, 24))
    receive_instalment(office, "360000", on(3, 15))
    office.stage = "cut-off to approval"
    screen(office)
    office.post_notices()
    office.go_to(on(4, 2))
    office.submit("moderator", f"{YEAR}/summary", "/summary")
    office.post_notices()
    office.meet(on(4, 9))
    office.post_notices()
    for code in (BENCHES, FESTIVAL, SHED):
        office.print_application(code)
    office.go_to(on(4, 17))
    office.submit("officer", f"/bulk/{BATCH}/approval")
    office.tick()
    office.residents[4].submit(f"/projects/{FESTIVAL}/supervise", "/supervise", declared="y")
    office.meet(on(4, 21))
    office.post_notices()
    assert "|经费明细|混凝土坡道12米" in office.print_application(RAMP)
    office.go_to(on(4, 29))
    office.submit("officer", f"/bulk/{BATCH}/approval")
    office.tick()


def sign_contracts(office):
    office.stage = "ramp"
    office.submit("moderator", f"/projects/{RAMP}/supervise/stand-in", agreed="y")
    bids = build_rows({"seller": "南山建设", "amount": "89500"}, {"seller": "北岭市政", "amount": "91000"})
    office.print_form(RAMP, "comparison", party=BUILDER, amount="88600", **bids)
    office.stage = "benches"
    bids = build_rows({"seller": SUPPLIER, "amount": "25200"})
    office.print_form(BENCHES, "comparison", party=QUITTER, amount="25000", **bids)

    office.go_to(on(5, 17))
    award = {"comparison": {"day": on(4, 30)}, "award_notice": {"day": on(4, 30), "until": on(5, 8)}}
    office.enter(
        BENCHES,
        **build_first_papers(BENCHES),
        **award,
        contract={"day": on(5, 11), "until": on(6, 10)},
        payment={"day": on(5, 13), "amount": "7500", "payer": "柳荫社区"},
    )
    office.stage = "ramp"
    contract = {"day": on(5, 10), "until": on(6, 30), "retention_share": "3", "warranty_months": "12"}
    office.enter(RAMP, **build_first_papers(RAMP), **award, contract=contract)
    office.go_to(on(5, 24))
    office.enter(RAMP, payment={"day": on(5, 17), "amount": "26580"})
    office.stage = "festival"
    plan = {"day": on(6, 5), "starts": "09:00", "ends": "11:30", "contact": "王工"}
    office.submit("worker", f"/projects/{FESTIVAL}/activities/new", **plan)


def pause_ramp_and_lose_supplier(office):
    office.go_to(on(5, 31))
    office.stage = "ramp"
    days = {"happened_on": on(5, 24), "resumes_on": on(6, 14)}
    office.submit("worker", f"/projects/{RAMP}/photos/new", text=PAUSED, status="paused", **days)
    office.stage = "benches"
    office.enter(
        BENCHES, ending={"day": on(5, 20), "text": "厂家停产。"}, refund={"day": on(5, 27), "amount": "7500"}
    )
    page = office.read(f"/projects/{BENCHES}")
    assert f"谁来做{QUITTER} 合同已提前终止" in page
    assert "供货 进行中" not in page


def hold_festival_and_replace_supplier(office):
    activity = f"/projects/{FESTIVAL}/activities/1"
    office.residents[4].submit(activity, "/join")  # a supervisor by now, and still without a password
    office.go_to(on(6, 5), 8)
    office.stage = "festival"
    office.submit("worker", f"{activity}/edit", "/edit", day=on(6, 8), reason="下雨")

    office.go_to(on(6, 8))
    office.stage = "benches"
    price = {"party": SUPPLIER, "amount": "25200"}
    office.enter(
        BENCHES,
        comparison={"day": on(5, 25), "text": "原中选单位退出。", **price},
        award_notice={"day": on(5, 25), "until": on(5, 28)},
        contract={"day": on(6, 1), "until": on(6, 30), "warranty_months": "12", **price},
    )

    office.go_to(on(6, 14))
    office.stage = "festival"
    page = office.staff["worker"].get(f"{activity}/attendance")
    (volunteer,) = page.form("/attendance").choices["present"]
    office.submit("worker", page, "/attendance", present=volunteer, walk_ins="85")


def check_june(office):
    pause = "5月24日起暂停，预计6月14日恢复"
    page = office.read(f"/projects/{RAMP}")
    assert pause + PAUSED in page.partition("三议三公开")[0]
    assert "施工 项目暂停实施" in page
    assert "无人提出问题" not in page
    assert PAUSED in office.read(f"/notices/{RAMP}-E2")
    news = office.read(f"/pass-on/week/{PLACE}")
    for line in (f"坡道：{pause}", "长椅：6月1日签订合同", "邻里节：6月8日举办活动，86人参加"):
        assert line in news
    assert read_ledger(office, BENCHES, "2026-05")["状态"] == "正在选定承接单位"
    may = read_ledger(office, RAMP, "2026-05")
    assert (next(iter(may)), may["状态"]) == ("社区", STATES["suspended"])


def resume_and_change_ramp(office):
    office.go_to(on(6, 18))
    office.stage = "ramp"
    days = {"happened_on": on(6, 14), "finishes_on": on(7, 31)}
    office.submit("worker", f"/projects/{RAMP}/photos/new", text="已与邻居谈妥", status="resumed", **days)
    office.enter(RAMP, change={"day": on(6, 14), "text": "停工三周，工期顺延。", "until": on(7, 31)})
    form = office.print_form(RAMP, "change", text="挖到地下管线，须绕行。", amount="4800")
    assert "|变更后金额|93,400.00|" in form

    office.go_to(on(6, 28))
    office.enter(RAMP, change={"day": on(6, 18)})
    sources, gift = f"/projects/{RAMP}/sources", {"amount": "3000", "happened_on": on(6, 21)}
    assert "不得再登记" not in office.read(f"{sources}/new", "worker")
    office.submit("worker", f"{sources}/new", party="organisation", name="柳荫物业", document="捐1号", **gift)
    office.submit("finance", f"{sources}/1/arrived", reference="HD0621", **gift)
    assert "到账¥3,000.002026年6月21日 周日（2026年6月28日 周日录入）" in office.read(sources)


def hand_over_benches(office):
    office.stage = "benches"
    assert f"|承接单位|{SUPPLIER}|" in office.print_form(BENCHES, "acceptance")
    assets = build_rows({"seller": "长椅", "quantity": "12张", "amount": "25200"})
    assert "|1|长椅|12张||25,200.00|" in office.print_form(BENCHES, "handover", **assets)
    office.go_to(on(7, 5))
    handover = {"day": on(6, 28), "maintainer": "柳荫物业"}
    office.enter(BENCHES, acceptance={"day": on(6, 28), "is_passed": "yes"}, handover=handover)
    office.post_notices()
    office.print_form(BENCHES, "payment", **build_rows({"amount": "25200", "day": on(7, 1)}))


def settle_festival(office):
    office.stage = "festival"
    assert "|举办日期|2026年6月8日|参加人数|86|" in office.print_form(FESTIVAL, "acceptance")
    receipts = build_rows(
        {"seller": "好邻居水果店", "amount": "1864.50", "day": on(6, 7), "invoice_number": "48213907"},
        {"seller": "彩虹文具店", "amount": "1000", "day": on(6, 3), "invoice_number": "70561284"},
    )
    office.print_form(FESTIVAL, "reimbursement", party="林小芳", **receipts)
    office.go_to(on(7, 13))
    cost = {"day": on(7, 6), "amount": "2864.50"}
    office.enter(
        FESTIVAL,
        **build_first_papers(FESTIVAL),
        acceptance={"day": on(7, 6), "is_passed": "yes"},
        reimbursement={"party": "林小芳", **cost},
        account=cost,
    )
    office.post_notices()
    assert NO_TASKS in office.read("/desk", "auditor")  # the volunteer has signed
    assert "已交核查" not in office.residents[4].get("/letters/own").text

    office.go_to(on(7, 22))
    papers = f"/projects/{FESTIVAL}/papers"
    reissued = {"reason": "文具店重开了发票。", "reimbursement1-lines-1-invoice_number": "70561391"}
    office.submit("worker", f"{papers}?correct=4", "/papers", ["reimbursement1-scans"], **reissued)
    office.submit("finance", papers, "/papers/confirm")


def settle_benches_and_drop_shed(office):
    office.stage = "benches"
    cost = {"day": on(7, 15), "amount": "25200"}
    office.enter(BENCHES, payment=cost, account=cost)
    office.stage = "shed"
    fee = {"day": on(7, 15), "amount": "1500"}
    office.enter(
        SHED,
        **build_first_papers(SHED),
        payment={"party": "方正设计室", **fee, **build_rows(fee)},
        account={"is_partial": "y", "text": DROPPED, **fee},
    )
    assert DROPPED in office.read(f"/projects/{SHED}").partition("三议三公开")[0]


def accept_ramp(office):
    office.stage = "ramp"
    office.go_to(on(7, 27))
    office.enter(RAMP, acceptance={"day": on(7, 20), "is_passed": "no", "text": "扶手松动。"})
    office.go_to(on(8, 6))
    office.enter(RAMP, acceptance={"day": on(7, 30), "is_passed": "yes"})
    office.post_notices()


def settle_ramp(office):
    office.go_to(on(9, 1))
    receive_instalment(office, "240000", on(8, 20))
    notice = office.read(f"/notices/{RAMP}-E3")
    assert "公示结束" in notice
    assert "公示中" not in notice
    office.stage = "ramp"
    office.enter(RAMP, review={"day": on(8, 25), "amount": "91250", "text": "和平街道办事处核减2,150元。"})
    form = office.print_form(RAMP, "account")
    for cells in ("|出资|3,000.00|", "|尚未支付|61,932.50|质保金|2,737.50|", "|¥91,250.00|", "|1,750.00|"):
        assert cells in form

    office.go_to(on(9, 4))
    office.enter(RAMP, account={"day": on(9, 2), "amount": "91250"})
    notice = office.read(f"/notices/{RAMP}-E4")
    assert "结余¥1,750.00" in notice
    assert "不符合规则" not in notice + office.read(f"/projects/{RAMP}")
    assert read_ledger(office, RAMP)["结余退回"] == 1750
    request = office.print_form(RAMP, "payment", **build_rows({"amount": "91250", "day": on(9, 2)}))
    assert "|质保金|2,737.50|" in request
    assert "|¥61,932.50|" in request
    assert "现在应付¥61,932.50" in office.read(f"/c/{PLACE}/payables", "worker")

    office.go_to(on(9, 17))
    office.enter(RAMP, payment={"day": on(9, 10), "amount": "61932.50"})
    office.submit("finance", f"/projects/{RAMP}/sources/1/sent", sent_via="transfer", sent_on=on(9, 10))


def repair_bench(office):
    office.go_to(on(10, 19))
    office.stage = "benches"
    office.submit(
        "worker", f"/matters/new?about={BENCHES}", "/new", topic="work", text=BROKEN, found_on=on(10, 12)
    )
    office.go_to(on(10, 26))
    warranty = f"/projects/{BENCHES}/warranty"
    assert f"待修复{BROKEN}" in office.read(warranty)
    office.submit("worker", f"/matters/{BENCHES}-M1", "/answer", text=REPAIRED, done_on=on(10, 19))
    office.submit("officer", office.find_link("officer", warranty, "/warranty/confirm/"), text="长椅已修好")
    page = office.read(warranty)
    assert f"暂无待修复的缺陷已确认修复{BROKEN}" in page
    assert "2026年10月12日 周一（2026年10月19日 周一录入）" in page


def answer_inspection(office):
    office.go_to(on(11, 22))
    office.stage = "grant, inspection and year's end"
    notice = {"office_name": "和平街道办事处", "result": "rectify", "text": FOUND, "deadline_on": on(11, 30)}
    page = office.submit(
        "worker", f"/c/{PLACE}/inspections/new", "/new", ["scans"], happened_on=on(11, 15), **notice
    )
    office.submit("finance", page.path, "/confirm")
    office.go_to(on(12, 8))
    finding = f"/findings/{BATCH}-F1"
    assert "按期答复" in office.submit("worker", finding, "/answer", text="已补齐", given_on=on(11, 27)).text
    office.submit("finance", finding, "/verdict", outcome="close", given_on=on(12, 1))


def close_year(office):
    office.go_to(on(12, 27))
    cut = {"amount": "482129.05", "document": "收回结余资金的通知", "reason": "年终收回余款。"}
    page = office.submit("finance", f"{YEAR}/money/cuts/new", "/new", happened_on=on(12, 20), **cut)
    office.submit("district", page.path, "/confirm")
    office.go_to(date(2027, 1, 1))
    assert "本年度已结账" in office.read(f"{YEAR}/money/statement")


def check_reports(office):
    cashbook = office.read(f"{YEAR}/cashbook")
    for line in (
        "拨款到账2026年3月15日",
        "拨款到账2026年8月20日",
        "上级收回拨款2026年12月20日",
        "余额¥2,737.50",
    ):
        assert line in cashbook
    assert "记录齐全、按时4个，不合规0个" in office.read(f"{REPORTS}/disclosures")
    assert "均未发现疑点" in office.read("/audit", "auditor")

    report = read_text(office.download(f"{REPORTS}/annual.docx"))
    for line in (
        "支出进度19.6%",
        "2026年6月8日举办活动，86人参加",
        f"已停止，未完成。理由：{DROPPED}",
        FOUND,
    ):
        assert line in report
    assert "|2026-12-20|资金调减|" in report
    assert "约80人" not in report
    assert "没有记录" not in report

    assert read_ledger(office, BENCHES)["承接单位"] == SUPPLIER
    pages = PdfReader(io.BytesIO(office.download(f"/projects/{BENCHES}/dossier.pdf"))).pages
    dossier = "".join(page.extract_text() for page in pages)
    for line in (BROKEN, REPAIRED, FOUND, "关于“中心花园长椅”项目决算的公示"):
        assert line in dossier
    assert f"{QUITTER}、" not in dossier


def check_records(office, path):
    while make_due(office.app):  # as the scheduler would; `doctor` reports sheets that stay missing
        pass
    with office.app.app_context():
        projects = [project_queries.project(code) for code in PROJECTS]
        assert [project.state for project in projects] == ["closed", "closed", "closed", "settled"]
        assert not load_marks([project.id for project in projects])
        stamp_newest_migration(office.app.extensions["settings"].database_url)
        assert [
            finding for finding in examine(office.app) if finding.check != "holidays"
        ] == []  # of the new year
        path.write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(path), to=io.StringIO()).faults


def test_year_is_recorded_truly_and_closes_within_144_submissions(app, clock, tmp_path):
    office = Office(app, clock)
    open_year(office)
    propose(office)
    decide(office)
    sign_contracts(office)
    pause_ramp_and_lose_supplier(office)
    hold_festival_and_replace_supplier(office)
    check_june(office)
    resume_and_change_ramp(office)
    hand_over_benches(office)
    settle_festival(office)
    settle_benches_and_drop_shed(office)
    accept_ramp(office)
    settle_ramp(office)
    repair_bench(office)
    answer_inspection(office)
    close_year(office)
    check_reports(office)
    check_records(office, tmp_path / "bundle.zip")

    office.go_to(date(2027, 8, 20))
    assert "质保金¥2,737.50已到期" in office.read("/desk", "worker")
    assert office.submissions == SUBMISSIONS
    assert office.submissions.total() <= 144
