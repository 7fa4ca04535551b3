"""Ordinary work, honestly recorded, raises no suspicion."""

from datetime import timedelta

import pytest

from builders import papers
from builders.papers import FIRM, line, load_marks, paper, record
from builders.projects import Works
from builders.sheets import draw_sheet, photograph
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.period import ALL_TIME
from micro_projects.supervision.audits.queue.leads import load_leads
from micro_projects.web.context import now

pytestmark = pytest.mark.founded


def test_activities_a_purchase_and_works_typed_late_by_the_same_people_raise_no_lead(
    inside, clock, founded, client
):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True))
    works.oversee()
    approved = {
        "中秋游园会": (6_000, "service"),
        "重阳敬老演出": (6_000, "service"),
        "广场长椅": (26_000, "goods"),
        "小区无障碍坡道": (90_000, "works"),
    }
    codes = [
        works.born(Money.yuan(yuan), kind, f"resident0{number}", title).code
        for number, (title, (yuan, kind)) in enumerate(approved.items(), 1)
    ]
    works.pass_days(75)
    seeds = iter(range(99))

    def signed(kind, days_ago, yuan=0, **columns):
        """Every sheet is a photograph of the same printed form."""
        sheet = photograph(draw_sheet(width=300), seed=next(seeds))
        return paper(works, kind, works.today() - timedelta(days_ago), yuan, content=sheet, **columns)

    def invoice(seller, yuan):
        number = f"2644200000{next(seeds) * 7_919_357 + 1_000_000_000}"
        return line(seller, yuan, day=works.today() - timedelta(32), invoice_number=number)

    fees = (
        [invoice("南音曲艺社", 3_000), invoice("亮声音响", 2_000), invoice("街坊茶点铺", 1_000)],
        [invoice("夕阳红艺术团", 3_500), invoice("彩虹广告", 1_600), invoice("好邻居水果店", 900)],
    )
    for works.code, receipts in zip(codes, fees, strict=False):
        held, *_rest = record(
            works,
            signed("delivery", 40, text="活动已举办，67人参加"),
            signed("acceptance", 39),
            signed("reimbursement", 30, 6_000, payee_id=works.as_(papers.TYPIST).id, lines=receipts),
            signed("account", 28, 6_000),
        )
        papers.withdraw(
            works, held, signed("delivery", 40, text=f"活动已举办，{70 + next(seeds)}人参加"), "人数抄错"
        )

    for works.code, firm, price, rivals in (
        (codes[2], "木语户外家具", 26_000, (27_300, 29_900)),
        (codes[3], FIRM, 88_000, (92_000, 95_000)),
    ):
        bids = [line(firm, price), line(f"南山{price}", rivals[0]), line(f"北岭{price}", rivals[1])]
        record(
            works,
            signed("comparison", 68, price, party=firm, lines=bids),
            signed("award_notice", 67, until=works.today() - timedelta(60)),
            signed("contract", 58, price, party=firm),
            signed("delivery", 35),
            signed("acceptance", 33),
            signed("payment", 30, price, party=firm, lines=[invoice(firm, price)]),
            signed("account", 28, price),
        )
        page = client.get(f"/projects/{works.code}").text
        assert (firm in page, "密封" in page) == (True, False)
        assert load_marks([works.project.id]) == {}

    leads = load_leads(None, [works.project.path], ALL_TIME, now())
    skipped = {"missing_notice", "unchecked_box"}  # the builder leaves out the steps before approval
    assert {lead.check.code for lead in leads} == skipped
