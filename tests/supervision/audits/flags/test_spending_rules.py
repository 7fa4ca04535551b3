"""The spending flags on model-labelled irregularities, and on their honest look-alikes."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from builders.honest_claims import build_district, count_flagged
from micro_projects.supervision.audits.flags.spending import quantity_rules, text_rules
from micro_projects.supervision.audits.flags.spending.catalogue import find_leads
from micro_projects.supervision.audits.flags.spending.rows import BudgetRow, Claim, Expense, Line, Spending

DAY = date(2026, 5, 1)


def receipt(title="讲课费", yuan=1_850, seller="青禾公司", number=40_000_100, days=0, **fields):
    key, day = text_rules.normalize_name(seller), DAY + timedelta(days)
    return Expense("", seller, key, title, str(number), day, yuan * 100, **fields)


def receipts(*amounts, gap=1_000, days=1, first=40_000_100):
    return [receipt(yuan=yuan, number=first + gap * n, days=days * n) for n, yuan in enumerate(amounts)]


def sessions(*attendance, days=7, title="健康讲座"):
    return [Line(DAY + timedelta(days * n), title, count) for n, count in enumerate(attendance)]


def service(*expenses, **changes):
    claim = Claim("", "健康讲座", "service", "QH/", 6_000_00, date(2026, 3, 1), 5_800_00, "请医生来讲。")
    usual = {"lines": sessions(30, 34), "roll_size": 300, "claimant": "李明", "expenses": list(expenses)}
    return replace(claim, **usual | changes)


def goods(*expenses, count=40, item="折叠椅", **changes):
    usual = {"kind": "goods", "title": "添置座椅", "wish": "买折叠椅。", "lines": [Line(DAY, item, count)]}
    return service(*expenses, **usual | changes)


def other(*expenses):
    return service(*expenses, lines=sessions(21, title="书法课"))


CASES = {
    "short_delivery": [
        [service(wish="每月一场，共12场。")],
        [service(budget=[BudgetRow("讲课费", "场", 10, 6_000_00)])],
        [service(beneficiaries="200位老人", lines=sessions(20))],
        [service(receipt("讲课费（8场）"))],
        [service(receipt("盒饭200份"))],
        [goods(wish="买一百把折叠椅。")],
        [goods(wish="买40把折叠椅和10张长桌。", lines=[Line(DAY, "折叠椅", 40), Line(DAY, "长桌", 2)])],
        [goods(receipt("折叠椅80把"))],
    ],
    "barred_item": [
        *([service(receipt(title))] for title in ("白酒两箱", "超市购物卡", "工作人员补贴", "烟、茶")),
        [service(receipt(items="*烟草制品*卷烟"))],
        [service(receipt("统一服装"), negative_list="不得用于购买服装、乐器")],
        [service(lines=sessions(20, title="员工团建"))],
    ],
    "off_purpose": [
        *([service(receipt(title))] for title in ("办公用品", "温泉门票", "水泥", "笔记本电脑")),
        [service(receipt("手机两部"), title="手机课堂")],
        [service(receipt("餐费", 4_000))],
        [service(receipt(yuan=4_000), budget=[BudgetRow("讲课费", "项", 1, 1_000_00)])],
        [goods(receipt("绿豆薏米"))],
        [goods(item="毛巾")],
    ],
    "doubtful_seller": [
        [service(receipt(seller="青禾区李明商行"))],
        [service(receipt(seller="莲花社区居委会"))],
        [service(receipt(), related_sellers={"青禾公司"})],
        [service(receipt(), suspended_sellers={"青禾公司"})],
    ],
    "consecutive_receipts": [
        [service(*receipts(610, 620, gap=1)), other(receipt(number=40_000_102, days=2))],
        [service(*receipts(610, 620, gap=1, days=20))],
        [service(*receipts(610, 620, gap=-20))],
        [service(*(receipt(seller=f"{n}号店", number=40_000_100 + n) for n in range(3)))],
    ],
    "repeated_receipt": [
        [service(receipt(picture="ff")), other(receipt(seller="别家", number=5123, picture="fe"))],
        [service(receipt()), other(receipt(number=5123, days=3))],
        [service(receipt()), other(receipt(seller="别家", yuan=900))],
    ],
    "weak_receipt": [
        [service(receipt(yuan=4_800, number=""))],
        [service(receipt(yuan=4_800, seller="青禾家具店", number="0000"))],
        [service(receipt(yuan=10_100, seller="青禾家具店", number=""))],
        [service(receipt(yuan=1_500, number=""), limit=10_000_00)],
        [service(receipt("物资一批", 4_800))],
        [service(receipt(differs=True))],
        [service(receipt("图书", items="*水产*海鲜"))],
    ],
    "arranged_amounts": [
        [service(*receipts(1_000, 2_000, 2_000))],
        [service(*receipts(1_234, 2_345, 2_421))],
        [service(*receipts(999, 980, 995))],
        [service(*receipts(610, 720, 830, days=0))],
    ],
    "split_purchase": [[service(receipt(yuan=15_100)), other(receipt(yuan=14_200, number=5123, days=2))]],
    "dear_item": [[goods(count=10), goods()]],
    "mistimed_spending": [
        [service(first_photo_on=date(2026, 2, 20))],
        [service(receipt("2025年讲课费"))],
        [service(receipt(number="25442000000012345678"))],
        [service(receipt(days=60))],
        [service(receipt("水果", days=-30))],
    ],
    "attendance": [
        [service(lines=sessions(400))],
        [service(lines=sessions(200), beneficiaries="40位老人")],
        [service(lines=sessions(*[50] * 6))],
        [service(lines=sessions(5))],
        [service(lines=sessions(150), satisfied=150)],
        [goods(count=900, wish="每户发放折叠椅。")],
    ],
    "session_dates": [
        [service(lines=sessions(30, 30, days=0))],
        [service(lines=sessions(30, 31, 32, 33, days=0))],
        [service(lines=sessions(30, 31, 32, days=1), wish="每月一场。")],
        [service(planned_on=DAY + timedelta(10))],
        [service(first_photo_on=DAY + timedelta(40))],
    ],
    "repeated_session": [[service(), service()], [service(lines=[Line(DAY, "讲座", 30, "P9")])]],
    "": [
        [service(receipt(yuan=7_800, seller="青禾家具店", number=""))],
        [service(receipt("象棋和奖品", seller="益智棋牌用品店"))],
        [service(receipt(yuan=1_500, number=""))],
        [service(receipt("酒精和烟感"))],
        [service(receipt("投影仪租用"))],
        [service(wish="共12场。", spent=1_000_00)],
        [service(wish="共12场。", is_complete=False)],
        [service(lines=sessions(30, title="抢红包防骗课"))],
        [service(lines=sessions(58), roll_size=40)],
        [service(receipt(seller="桃李明德公司"))],
        [service(*receipts(610, 620, gap=1, days=0))],
        [service(receipt(picture="ff")), other(receipt(yuan=900, number=5123, picture="ff"))],
        [service(receipt(share=850_00, picture="ff")), other(receipt(share=1_000_00, picture="ff"))],
        [service(receipt("人工", 3_400, "何师傅", ""), kind="works", lines=[])],
        [goods(count=4, item="折叠椅（10把/箱）", wish="买40把。")],
    ],
}


@pytest.mark.parametrize(
    ("flag", "claims"), [(flag, case) for flag, cases in CASES.items() for case in cases]
)
def test_case_raises_exactly_its_flag(flag, claims):
    claims = [
        replace(claim, code=f"P{n}", expenses=[row._replace(code=f"P{n}") for row in claim.expenses])
        for n, claim in enumerate(claims)
    ]
    found = find_leads(Spending(claims, [row for claim in claims for row in claim.expenses]))
    assert " ".join(code for code, leads in found.items() if leads) == flag


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("办十二场", 12),
        ("共 １２ 次课", 12),
        ("每月1场，全年不断", 12),
        ("每周两次，持续六周", 12),
        ("办两期，每期6节", 12),
        ("8至10场", 8),
        ("三四场", 3),
        ("去年办了9场，今年办2场", 2),
        ("2026年第12期，服务50人次，发一次性口罩", 0),
        ("上门理发200次", 0),
        ("每月0场", 0),
    ],
)
def test_promised_sessions_are_read_from_prose(text, count):
    assert quantity_rules.count_sessions(text) == count


@pytest.mark.parametrize("seed", range(3))
def test_under_five_percent_of_honest_projects_are_flagged(seed):
    flagged, total = count_flagged(build_district(seed))
    assert flagged < 0.05 * total


@pytest.mark.parametrize(
    ("text", "counts"),
    [
        ("安装充电桩4台，共40个插口。", [4]),
        ("4台充电桩（每台10个插口），长椅2张", [4, 2]),
        ("10个插口的充电桩4台", [4]),
        ("购买图书，共400册", [400]),
        ("长椅2张，共享雨伞30把", [2, 30]),
    ],
)
def test_parts_of_goods_are_not_counted_as_goods(text, counts):
    assert [count for _clause, count in quantity_rules.list_pieces(text)] == counts
