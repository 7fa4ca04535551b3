"""Demo steps for project delivery, from drawing supervisors to releasing retention (X1–X11)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, time, timedelta
from itertools import cycle

from micro_projects.community.people.models import Account
from micro_projects.demo import meeting, proposing
from micro_projects.demo.pictures import illustrate
from micro_projects.demo.stage import Stage
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import award_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.panel.rules import MIN_SEATS
from micro_projects.web.formatting import ZONE

FIRMS = {
    "contractor1": (
        "青禾安居工程有限公司",
        "91440300DEM0000014",
        "青禾区工业路 3 号",
        "0000-2000001",
        "罗建平",
    ),
    "contractor2": ("莲花便民服务中心", "91440300DEM0000027", "莲花路 66 号", "0000-2000002", "孟晓棠"),
    "contractor3": (
        "福田坊适老改造有限公司",
        "91440300DEM000003A",
        "福田坊街 12 号",
        "0000-2000003",
        "阮志远",
    ),
}
TIED = "council09"
"""The council member who has a conflict of interest with one bidder."""
VOLUNTEERS = [f"resident{n:02d}" for n in range(40, 48)]
# The two milestones' weights.
FIRST = 60
LAST = 40
QUOTED = ((97, 99, 96), (93, 99, 95), (98, 99, 92), (94, 97, 98), (96, 98, 93))
"""The three bids for each project, as percentages of its approved amount."""
USUAL_TERM = 40
LONG_TERM = 120
"""Days for a contract whose first milestone lies beyond the Resident story."""
PAUSE = timedelta(hours=2)
"""The delay between the three steps of a payment."""
SERVICE_SEEN = "到现场看过，服务按计划开展，人数与签到表一致。"
_MILESTONE_TEXTS = {
    "works": ("材料进场、主体完成", "收尾、清场、试用", "现场照片和材料合格证"),
    "goods": ("货物送到", "安装、试用、移交", "送货单和照片"),
    "service": ("前半期服务", "后半期服务和总结", "签到表和现场照片"),
}
"""The two milestones' titles and their evidence, by kind of project."""


@dataclass(slots=True)
class Work:
    """The script's record of a project in delivery."""

    code: str
    title: str
    approved: Money
    contractor: str = "contractor1"
    supervisors: Sequence[str] = ()
    contract: Money = ZERO
    advance: Money = ZERO
    parts: tuple[Money, Money] = (ZERO, ZERO)
    payments: int = 0
    kind: str = ""
    days: int = USUAL_TERM
    """The contract's term."""

    def illustrate(self, moment: str) -> bytes:
        """Return a picture of the project ``before``, during its ``work`` or ``after``."""
        return illustrate(self.title, moment, self.kind)


def known(stage: Stage, code: str) -> Work:
    """Return the demo script's record of a newly approved project, and print a progress line for it (X1)."""
    with stage.app.app_context():
        project = project_queries.project(code)
        stage.step("X1", f"立项并预留资金 {project.approved}", f"/projects/{code}")
        return Work(code, project.title, project.approved, kind=project.kind)


def register(stage: Stage) -> None:
    """Demo step: register the contractors and declare a council member's interest in one of them."""
    for login, (name, credit_code, address, phone, owner) in FIRMS.items():
        stage.by(login).submit(
            "/contractor", name=name, credit_code=credit_code, address=address, phone=phone, owner=owner
        )
    name, credit_code, *_ = FIRMS["contractor2"]
    stage.by(TIED).submit(
        f"/c/{stage.cast.code}/council/interests",
        kind="supplier",
        text="家里的小店给这家单位供工作餐",
        organisation=name,
        credit_code=credit_code,
    )


def draw_supervisors(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: have residents volunteer, and form the batch's panel or draw each project's supervisors (X2)."""
    if form_panel(stage, works[0].code):
        for work in works:
            work.supervisors = supervisors(stage, work.code)
        return
    for n, work in enumerate(works):
        for k in range(4):
            login = VOLUNTEERS[(n + 2 * k) % len(VOLUNTEERS)]
            stage.by(login).submit(f"/projects/{work.code}/supervise", "/supervise", declared="y")
    stage.pass_days(7)
    draw_urls = []
    due = stage.clock.at + timedelta(days=1)
    for work in works:
        draw_urls.append(prepare_draw(stage, work.code, due))
    stage.go(due + timedelta(hours=1))
    for work, draw_url in zip(works, draw_urls, strict=True):
        for login in ("worker1", "affairs"):
            stage.by(login).submit(draw_url, "/number", number="407")
        work.supervisors = supervisors(stage, work.code)
        stage.by(work.supervisors[0]).submit(f"/projects/{work.code}/supervise/guide", "/guide")
        stage.step("X2", f"公开抽签产生监督员 {len(work.supervisors)} 人", draw_url)


def form_panel(stage: Stage, code: str) -> bool:
    """Demo step: have residents volunteer for a panel that is not yet formed. Return whether the batch has one."""
    with stage.app.app_context():
        panel = oversight_queries.supervision(project_queries.project(code).id).panel
        call_until = panel.call_until if panel and not panel.formed_at else None
    if call_until:
        for login in VOLUNTEERS[:MIN_SEATS]:
            stage.by(login).submit(f"/projects/{code}/supervise", "/supervise", declared="y")
        stage.go(call_until + timedelta(hours=10))
        stage.step("X2", "居民报名组成监督小组，轮流监督各个项目", f"/projects/{code}/oversight")
    return panel is not None


def prepare_draw(stage: Stage, code: str, due: datetime) -> str:
    """Demo step: name the public number that will draw a project's supervisors, and return the draw's URL."""
    page = stage.by("worker1").submit(
        f"/projects/{code}/supervise/lot",
        "/lot",
        number_source=f"福利彩票 3D {due:%Y%m%d} 期开奖号码",
        number_due_at=f"{due.astimezone(ZONE):%Y-%m-%dT%H:%M}",
    )
    return page.path


def supervisors(stage: Stage, code: str) -> list[str]:
    """Return the script logins of a project's supervisors."""
    from micro_projects.extensions import db

    with stage.app.app_context():
        person_ids = sorted(execution_hookspecs.find_project_supervisors(project_queries.project(code).id))
        logins = [db.session.get_one(Account, person).login for person in person_ids]
        return [login.removeprefix(stage.cast.mark) for login in logins]


def procure(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: invite bids, award each project and complete the award notices (X3)."""
    invite(stage, works)
    for work in works:
        award(stage, work)
    proposing.see_through(stage, *(f"{work.code}-E1" for work in works))


def invite(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: invite bids, submit three sealed bids per project and advance to the opening time."""
    opens = collect_bids(stage, works)
    stage.go(opens + timedelta(minutes=5))


def collect_bids(stage: Stage, works: Sequence[Work], shares: Sequence[Sequence[int]] = QUOTED) -> datetime:
    """Demo step: invite and submit bids, and return when they may be opened."""
    opens = max(
        stage.clock.at + timedelta(days=5), *(_get_earliest_bid_opening(stage, work.code) for work in works)
    )
    for work, quoted in zip(works, cycle(shares), strict=False):
        stage.by("officer").submit(
            f"/projects/{work.code}/procure",
            text=f"{work.title}：按立项文本报价，含全部费用，{work.days} 天内完成。",
            opens_at=f"{opens.astimezone(ZONE):%Y-%m-%dT%H:%M}",
        )
        for login, share in zip(FIRMS, quoted, strict=True):
            amount = Money(work.approved.fen * share // 10_000 * 100)
            stage.by(login).submit(
                f"/projects/{work.code}/quote",
                "/quote",
                amount=amount.plain(),
                days=str(work.days - 5),
                text="含人工、物料等全部费用。",
            )
    return opens


def _get_earliest_bid_opening(stage: Stage, code: str) -> datetime:
    """Return 10:00 on the earliest day that a project's bids may be opened."""
    with stage.app.app_context():
        return procurement_actions.get_earliest_opening(
            project_queries.project(code), stage.clock.at
        ) + timedelta(hours=10)


def award(stage: Stage, work: Work) -> None:
    """Demo step: open a project's bids and award it to the lowest bidder."""
    stage.by("worker1").submit(f"/projects/{work.code}/procurement", "/procurement/open")
    choose_bidder(stage, work)


def choose_bidder(stage: Stage, work: Work) -> None:
    """Demo step: award a project whose bids are open to the lowest bidder."""
    page = stage.by("officer").get(f"/projects/{work.code}/award")
    contractor = page.form("/award", frozenset({"contractor"})).choices["contractor"][0]
    page = stage.by("officer").send(
        page, "/award", contractor=contractor, reason="报价最低，两年内无不良记录。"
    )
    work.contractor, work.contract = awarded(stage, work.code)
    stage.step("X3", "三家报价当众开启，确定中选单位并公示", page)


def awarded(stage: Stage, code: str) -> tuple[str, Money]:
    """Return the login of a project's winning bidder and the awarded amount."""
    from micro_projects.extensions import db

    with stage.app.app_context():
        award = award_queries.award(project_queries.project(code).id)
        assert award is not None
        contractor = db.session.get_one(Contractor, award.contractor_id)
        return db.session.get_one(Account, contractor.person_id).login, award.amount


def contract(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: sign each project's contract, start work and pay the advance (X4)."""
    for n, work in enumerate(works, 1):
        sign_contract(stage, work, n)
    stage.pass_days(1)
    for work in works:
        stage.by("worker1").submit(f"/projects/{work.code}/start")
    pay(stage, [(work, "advance", work.advance) for work in works])


def sign_contract(stage: Stage, work: Work, number: int) -> None:
    """Demo step: sign a contract with an advance and two milestones; work starts the next day."""
    today = stage.clock.at.astimezone(ZONE).date()
    work.advance = Money(work.contract.fen * 20 // 100 // 100 * 100)
    first = Money((work.contract - work.advance).fen * FIRST // 100 // 100 * 100)
    work.parts = (first, work.contract - work.advance - first)
    page = stage.by("officer").get(f"/projects/{work.code}/contract")
    rows = {name: "" for name in page.form("/contract").values if name.startswith("milestones-")}
    with stage.app.app_context():
        first_title, last_title, evidence = _MILESTONE_TEXTS[project_queries.project(work.code).kind]
    for k, (title, weight, amount, days) in enumerate(
        (
            (first_title, FIRST, work.parts[0], work.days - 20),
            (last_title, LAST, work.parts[1], work.days - 2),
        )
    ):
        rows |= {
            f"milestones-{k}-title": title,
            f"milestones-{k}-evidence": evidence,
            f"milestones-{k}-weight": str(weight),
            f"milestones-{k}-amount": amount.plain(),
            f"milestones-{k}-due_on": f"{today + timedelta(days=days):%Y-%m-%d}",
        }
    page = stage.by("officer").send(
        page,
        "/contract",
        number=f"福街办微合〔{today.year}〕{number:02d}",
        amount=work.contract.plain(),
        advance=work.advance.plain(),
        signed_on=f"{today:%Y-%m-%d}",
        starts_on=f"{today + timedelta(days=1):%Y-%m-%d}",
        ends_on=f"{today + timedelta(days=work.days):%Y-%m-%d}",
        **rows,
    )
    stage.step("X4", f"签订合同 {work.contract}", page)


def pay(stage: Stage, claims: Sequence[tuple[Work, str, Money]], pause: timedelta = PAUSE) -> None:
    """Demo step: request, verify and release each (project, purpose, amount) payment as three different people,
    advancing the clock by `pause` between them (X7).
    """
    paths = []
    for work, purpose, amount in claims:
        work.payments += 1
        invoice = f"{stage.cast.number}{work.code[-3:]}{stage.clock.at:%y%m}{work.payments:02d}"
        request_payment(stage, work, purpose, amount, invoice)
        paths.append(f"/projects/{work.code}/payments/{work.payments}")
    stage.go(stage.clock.at + pause)
    for path in paths:
        stage.by("worker2").submit(path, "/verify")
    stage.go(stage.clock.at + pause)
    for path, (_work, _purpose, amount) in zip(paths, claims, strict=True):
        page = stage.by("finance").submit(path, "/release")
        stage.step("X7", f"拨付 {amount}，三人经手", page)


def request_payment(stage: Stage, work: Work, what: str, amount: Money, invoice: str) -> None:
    """Demo step: request a payment as the contractor, with this invoice number."""
    stage.by(work.contractor).submit(
        f"/projects/{work.code}/payments/new",
        what=what,
        amount=amount.plain(),
        number=invoice,
        issued_on=stage.clock.at.astimezone(ZONE).date().isoformat(),
        tax=Money(amount.fen * 3 // 103).plain(),
    )


def milestone(stage: Stage, work: Work, number: int) -> None:
    """Demo step: deliver, inspect and verify milestone `number` of a project (X5)."""
    deliver_milestone(stage, work, number)
    stage.pass_days(1)
    inspect_milestone(stage, work, number)
    verify_milestone(stage, work, number)


def deliver_milestone(stage: Stage, work: Work, number: int) -> None:
    """Demo step: deliver a milestone with its evidence as the contractor."""
    path = f"/projects/{work.code}/milestones/{number}"
    stage.by(work.contractor).submit(
        f"{path}/files",
        files={"file": ("site.jpg", work.illustrate("work" if number == 1 else "after"), "image/jpeg")},
        alt=f"{work.title}：第{number}个节点完成后的现场",
    )
    page = stage.by(work.contractor).get(f"{path}/deliver")
    values, line = page.form("/deliver").values, {}
    if values.get("lines-0-title"):  # the activities that were held
        rows = [name.removesuffix("title") for name in values if name.endswith("-title") and values[name]]
        line = {f"{row}quantity": "12" for row in rows}
    elif "lines-0-title" in values:  # a service or goods
        today = stage.clock.at.astimezone(ZONE).date().isoformat()
        line = {"lines-0-delivered_on": today, "lines-0-title": work.title, "lines-0-quantity": "12"}
    stage.by(work.contractor).submit(page.path, "/deliver", text="按合同完成，记录附后。", **line)


def inspect_milestone(stage: Stage, work: Work, number: int) -> None:
    """Demo step: inspect a delivered milestone as a supervisor."""
    path = f"/projects/{work.code}/milestones/{number}"
    stage.by(work.supervisors[0]).submit(
        f"{path}/inspect",
        "/inspect",
        files={"photo": ("seen.jpg", work.illustrate("work" if number == 1 else "after"), "image/jpeg")},
        passed="yes",
        text=SERVICE_SEEN if work.kind == "service" else "到现场看过，做得结实。",
        alt="监督员查验时拍的现场",
    )


def verify_milestone(stage: Stage, work: Work, number: int) -> None:
    """Demo step: verify an inspected milestone as a worker."""
    path = f"/projects/{work.code}/milestones/{number}"
    page = stage.by("worker1").submit(f"{path}/verify", "/verify", passed="yes", text="与合同一致。")
    stage.step("X5", f"节点 {number} 提交、查验、核实", page)


def vary(stage: Stage, work: Work) -> None:
    """Demo step: take a 12% cost variation through the council, the officer and its notice (X6)."""
    increase = Money(work.contract.fen * 12 // 100 // 100 * 100)
    page = stage.by("worker1").get(f"/projects/{work.code}/vary")
    last = page.form("/vary", frozenset({"milestone"})).choices["milestone"][-1]
    stage.by("worker1").send(
        page,
        "/vary",
        milestone=last,
        direction="more",
        amount=increase.plain(),
        days="5",
        reason="开挖后发现旧管线，需要改道并加固基础。",
    )
    session = meeting.hold(stage, stage.cast.code, lambda text: (14, 1, 1))
    stage.by("officer").submit(f"/projects/{work.code}/variation", "/variation")
    proposing.see_through(stage, f"{work.code}-E6")
    work.parts = (work.parts[0], work.parts[1] + increase)
    stage.step("X6", f"追加 {increase}：议事会表决、街道确认、公示", f"/sessions/{session}")


def accept(stage: Stage, works: Sequence[Work], *, rectified: Work | None) -> None:
    """Demo step: take the projects through acceptance and their last payment (X8).

    The `rectified` one first fails an item.
    """
    for work in works:
        request_acceptance(stage, work)
        inspect_items(stage, work, fault=work is rectified)
        confirm_acceptance(stage, work)
    _post_resident_feedback(stage, rectified or works[0])
    pay(stage, [(work, "milestone:2", work.parts[1]) for work in works])
    proposing.see_through(stage, *(f"{work.code}-E3" for work in works))


def confirm_acceptance(stage: Stage, work: Work) -> None:
    """Demo step: confirm a co-signed acceptance as the officer."""
    page = stage.by("officer").get(f"/projects/{work.code}/acceptance/accept")
    signer = {"signed_by": "管养单位经办人"} if "signed_by" in page.form("/accept").offered else {}
    if page.form("/accept").values.get("maintainer") == "":  # goods that need no upkeep still need a keeper
        signer["maintainer"] = "社区工作站"
    if "in_use_on" in page.form("/accept").offered:
        signer["in_use_on"] = stage.clock.at.astimezone(ZONE).date().isoformat()
    page = stage.by("officer").send(page, "/accept", **signer)
    stage.step("X8", "监督员会签，街道确认验收，移交管养单位", page)


def inspect_items(stage: Stage, work: Work, *, fault: bool) -> None:
    """Demo step: inspect all acceptance items; with `fault`, fail the first, have it rectified and inspect it
    again.
    """
    supervisor = stage.by(work.supervisors[0])
    path = f"/projects/{work.code}/acceptance"
    listed = supervisor.get(f"{path}/cosign")
    items = sorted(listed.form("/cosign").choices, key=lambda name: int(name.removeprefix("item")))
    wrong = items[0] if fault else ""
    supervisor.send(listed, "/cosign", **{name: "failed" if name == wrong else "passed" for name in items})
    if not fault:
        return
    one = f"{path}/items/{wrong.removeprefix('item')}"
    supervisor.submit(
        f"{one}/fail",
        "/fail",
        files={"photo": ("fault.jpg", work.illustrate("work"), "image/jpeg")},
        text="扶手一处边角没有打磨，容易划手。",
        alt="扶手边角有毛刺",
        days="3",
    )
    stage.step("X8", "监督员发现一项不合格，限期整改", path)
    stage.pass_days(1)
    rectify_item(stage, work, one)
    supervisor.submit(f"{one}/again", "/again", passed="yes", text="摸过了，不划手。")


def rectify_item(stage: Stage, work: Work, item_url: str) -> None:
    """Demo step: rectify a failed acceptance item as the contractor."""
    stage.by(work.contractor).submit(
        f"{item_url}/mend",
        "/mend",
        files={"photo": ("mended.jpg", work.illustrate("after"), "image/jpeg")},
        text="已重新打磨并包上护角。",
        alt="包好护角的扶手",
    )


def _post_resident_feedback(stage: Stage, work: Work) -> None:
    """Demo step: post two residents' feedback on a finished project and a worker's answer."""
    path = f"/projects/{work.code}/acceptance"
    stage.by("resident12").submit(path, "/impressions", text="老人扶着走稳多了。")
    page = stage.by("resident23").submit(path, "/impressions", text="晚上看不清台阶边。", fault="y")
    stage.by("worker1").submit(
        stage.by("worker1").get(page.path).link("/answer"),
        "/answer",
        text="已到现场看过，本周内在台阶边贴反光条。",
    )
    stage.step("X8", "居民说使用感受，社区答复", path)


def request_acceptance(stage: Stage, work: Work) -> None:
    """Demo step: request acceptance as the contractor, with before and after photos."""
    page = stage.by(work.contractor).get(f"/projects/{work.code}/acceptance/request")
    if "asked" in page.form("/request").offered:  # a service
        stage.by(work.contractor).submit(page.path, text="约定的场次都已完成。", asked="20", satisfied="19")
        return
    stage.by(work.contractor).submit(
        page.path,
        files={
            "before": ("before.jpg", work.illustrate("before"), "image/jpeg"),
            "after": ("after.jpg", work.illustrate("after"), "image/jpeg"),
        },
        text="全部完成，现场已清理。",
        before_alt="改造前",
        after_alt="改造后",
    )


def settle(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: agree and settle each project's final account (X9)."""
    for work in works:
        stage.by(work.contractor).submit(f"/projects/{work.code}/account/agree", "/agree")
        page = stage.by("finance").submit(
            f"/projects/{work.code}/settle", text="按合同和核实工程量决算，无争议。"
        )
        stage.step("X9", "决算，结余退回年度资金，质保金单列", page)


def release_retention(stage: Stage, code: str) -> None:
    """Demo step: advance to the end of a project's warranty and pay out its retention (X11)."""
    with stage.app.app_context():
        project = project_queries.project(code)
        until = project.retention_until
        retention = funds_queries.balance(project.id, "retention")
        login = awarded(stage, code)[0]
        number = 1 + len(project_queries.payments(project.id))
    if until is None or not retention:
        return
    stage.go(datetime.combine(until, time(10), ZONE), timedelta(days=20))
    work = Work(code, project.title, project.approved, contractor=login, payments=number - 1)
    pay(stage, [(work, "retention", retention)])
    stage.step("X11", f"质保期满，退还质保金 {retention}", f"/projects/{code}")


def state(stage: Stage, code: str) -> str:
    """Return the current state of the project with this code."""
    with stage.app.app_context():
        return project_queries.project(code).state
