"""However a table is laid out, it gives the same records or a question, never different records."""

import random
import re
from datetime import date
from decimal import Decimal

import pytest

from micro_projects.community.people.roll.file_parser import read_table
from micro_projects.deliberation.discussion.opinions.price_rows import read_prices
from micro_projects.execution.imported.ledger_parser import parse_ledger
from micro_projects.execution.money.bank.statements import csv as statement_csv
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding import plan_builder, sheets
from micro_projects.tables import Choices, Sheet, Workbook
from support.setup_workbooks import make_national_id

TODAY = date(2026, 6, 1)
SEEDS = 100
NAMES = "张莲 李禾 王秀兰 陈志强 刘敏 周竹".split()
IDS = [make_national_id(n) for n in range(1, 7)]
PHONES = [f"1380000000{n}" for n in range(6)]

# key: (headings, cells). A key with a dash is a decoy; with a star, money; with a plus, mergeable.
ROLL = {
    "name": ("姓名 居民姓名 姓名Name 住户 XM 家庭成员", NAMES),
    "national_id": ("证件号码 身份證號 证号 SFZH 本人身份证件号码", IDS),
    "phone": ("电话 联系号码 LXDH 手机（本人）", PHONES),
    "household+": ("户号 家庭住址 住在哪 房屋", ["1栋101"] * 3 + ["2栋202"] * 3),
    "-head": ("户主姓名 紧急联系人 网格员 HZXM", NAMES[::-1]),
    "-id": ("配偶身份证号 户主证件号码 身份证号（配偶） POZJ", IDS[::-1]),
    "-phone": ("子女电话 紧急联系人手机 电话（家属）", PHONES[::-1]),
}
BANK = {
    "on": ("交易日期 账务日期 Date 哪天", [f"2026-03-0{n}" for n in range(1, 5)]),
    "out*": ("借方金额 记账金额(支出) 取出金额 Debit 甲", [4000, "", 120, ""]),
    "in*": ("贷方金额 记账金额(收入) 存款金额 Credit 乙", ["", 500, "", 70]),
    "balance*": ("余额 结存 Balance 丙", [96000, 96500, 96380, 96450]),
    "name": ("对方户名 交易对手名称 往来单位 给谁", ["甲公司", "乙中心", "丙商行", "丁公司"]),
    "text": ("摘要 客户留言 交易地点/附言 其他", [f"FT-LH-2026-00{n}-P1" for n in range(1, 5)]),
    "-fee": ("手续费 凭证号 积分", [1, 2, 3, 4]),
}
PRICES = {
    "item": ("名称 材料名称 品名", ["扶手", "夜灯", "长椅"]),
    "unit+": ("单位 计量单位", ["个"] * 3),
    "quantity": ("数量 采购数量 工程量", [12, 3, 2]),
    "unit_price*": ("单价 含税单价 综合单价 价钱", [380, 1500, 20000]),
    "-old": ("原单价 库存数", [400, 1600, 21000]),
}
SETUP = {
    "subdistrict+": ("街道 所属镇街 镇（街） JD", ["青石街道"] * 6),
    "community+": ("社区 村（居） 社区居委会名称 SQ", ["", *["桃源社区"] * 3, *["古井社区"] * 2]),
    "role": ("职务 担任角色 承担工作", "财务 社工 议事员 议事员 召集人 议事会成员".split()),
    "name": ("姓名 人员姓名 XM", NAMES),
    "national_id": ROLL["national_id"],
    "phone": ROLL["phone"],
    "-born": ("出生日期 填表日期", ["1980-01-01"] * 6),
}


def make_random_layout(columns, rng):
    """Return a random layout of the columns, and the mapping with which a user would answer any question."""
    keys = [key for key in columns if key[0] != "-" or rng.random() < 0.4]
    rng.shuffle(keys)
    unit, scale = rng.choice([("元", 1)] * 4 + [("万元", 10_000), ("千元", 1000)])
    titles = rng.sample(
        [["附件2"], ["2026年情况一览表"], [], ["填表人：小周", "日期：2026.3.1"]], rng.randrange(4)
    )
    in_title = rng.random() < 0.5
    titles += [[f"单位：{unit}"]] if in_title else []
    table, merged = [], []
    for place, key in enumerate(keys):
        heading, cells = rng.choice(columns[key][0].split()), list(columns[key][1])
        heading = rng.choice([heading, f"*{heading}", f"{heading[0]}　{heading[1:]}"])
        if "*" in key:
            heading += "" if in_title else f"（{unit}）"
            cells = [cell and str(Decimal(cell) / scale) for cell in cells]
        if "+" in key and rng.random() < 0.5:
            for value in dict.fromkeys(filter(None, cells)):
                first, count = cells.index(value), cells.count(value)
                cells[first + 1 : first + count] = [""] * (count - 1)
                merged.append(((len(titles) + 1 + first, place), (len(titles) + first + count, place)))
        table.append([heading, *cells])
    footers = rng.sample(
        [["合计"], [], ["制表人：王一"], ["本表只作参考，以原始记录为准。"]], rng.randrange(3)
    )
    rows = [[*row, *[""] * (len(keys) - len(row))] for row in (*titles, *zip(*table, strict=True), *footers)]
    mapping = {f"@{chr(65 + at)}": "" if key[0] == "-" else key.strip("*+") for at, key in enumerate(keys)}
    return Workbook((Sheet("表", rows, merged, typed=True),)), Choices(mapping)


def read_roll(book, choices):
    found = read_table(book, choices)
    return None if found.faults else [row.cells for row in found.rows]


def read_bank(book, choices):
    text = "\n".join(",".join(map(str, row)) for row in book.sheets[0].rows)
    found = statement_csv.read(text.encode(), TODAY, told=choices)
    return (
        None
        if found.faults
        else [(x.on, x.amount, x.balance, x.name, x.text) for x in found.statements[0].lines]
    )


def read_items(book, choices):
    found = read_prices(book, choices)
    return None if found.faults else [row.cells["row"] for row in found.rows]


def read_setup(book, choices):
    plan = plan_builder.read(sheets.rows(book, choices), {}, TODAY, district="云岭区", term="2026-2028")
    return None if plan.faults else (plan.places, plan.offices, plan.members)


@pytest.mark.parametrize(
    ("columns", "read"), [(ROLL, read_roll), (BANK, read_bank), (PRICES, read_items), (SETUP, read_setup)]
)
def test_random_layout_gives_same_records_or_asks_for_column_mapping(columns, read):
    plain = [[headings.split()[0], *cells] for key, (headings, cells) in columns.items() if key[0] != "-"]
    expected = read(Workbook((Sheet("", list(zip(*plain, strict=True)), typed=True),)), None)
    assert expected
    unaided = 0
    for seed in range(SEEDS):
        book, answers = make_random_layout(columns, random.Random(seed))
        try:
            found = read(book, None)
        except Refused:
            found = None
        if read is read_bank and re.search("[万千]元", str(book.sheets[0].rows)):
            assert found is None  # no bank exports such units, so the file was edited
            continue
        unaided += found is not None
        assert (found or read(book, answers)) == expected, (seed, book.sheets[0].rows)
    assert unaided > SEEDS / 2


@pytest.mark.parametrize(
    "heading", "对方账户名 对方帐户名 交易对手账户名称 对方账号名 对方银行账户名 对方账户户名".split()
)
def test_account_name_column_gives_the_payee_and_matches_earlier_imports(heading):
    text = f"交易日期,支出,收入,余额,对方账号,{heading}\n2026-03-01,40,,960,62220001,甲公司"
    (statement,) = statement_csv.read(text.encode(), TODAY).statements
    assert [(line.name, line.number) for line in statement.lines] == [("甲公司", "62220001")]
    assert ("", "62220001") in [(line.name, line.number) for (line,) in statement.former]


# (year, community): [(title, budget, contract, payments)]
PROJECTS = {
    (2023, "莲花社区"): [
        ("东门雨棚", 50_000, 48_000, [14_400, 24_000]),
        ("打印机进社区", 3000, 2900, [2900]),
    ],
    (2023, "香梅社区"): [("东门雨棚", 50_000, 48_000, [9000, 9000, 500])],
    (2024, "香梅社区"): [("累计积分兑换", 8000, 7500, [100]), ("说明牌更新", 120_000, 99_000, [30_000, 600])],
}


class RandomLedger:
    """`PROJECTS` with random subheadings, tables, units, stacked headings, payment rows and subtotals."""

    def __init__(self, rng):
        self.rng, self.rows, self.merged = rng, [["民生微实事项目台账（2025年填报）"]], []
        self.has_subheadings, has_subtotals = rng.random() < 0.6, rng.random() < 0.5
        for numeral, ((year, community), projects) in zip("一二三", PROJECTS.items(), strict=True):
            if numeral == "一" or rng.random() < 0.5:
                self.add_headings()
            if self.has_subheadings:
                self.rows += [[f"{year}年度"], [f"{numeral}、{community}" + rng.choice(["", "（2个）"])]]
            for project in projects:
                self.add_project(year, community, *project)
            if has_subtotals:
                self.add_row(
                    {"项目名称": "小计", "审定金额": sum(project[1] for project in projects) / self.scale}
                )
        self.rows.append(["制表人：王一"])

    def add_headings(self):
        unit, self.scale = self.rng.choice([("元", 1), ("万元", 10_000), ("千元", 1000)])
        labels = ["项目名称", "状态", *([] if self.has_subheadings else ["年度", "社区"])]
        amounts = ["申报金额", "审定金额", "合同金额", "支付金额"]
        self.rng.shuffle(labels)
        self.rng.shuffle(amounts)
        self.columns = [*labels, *amounts]
        self.rows += self.rng.choice(
            [
                [[*labels, *(f"{name}（{unit}）" for name in amounts)]],
                [[f"单位：{unit}"], self.columns],
                [[*labels, f"资金情况（{unit}）"], [*[""] * len(labels), *amounts]],
            ]
        )

    def add_project(self, year, community, title, budget, contract, payments):
        first, *others = self.rng.choice([payments, [sum(payments)]])
        amounts = {"申报金额": budget + 5000, "审定金额": budget, "合同金额": contract, "支付金额": first}
        labels, top = {"项目名称": title, "状态": "实施中", "年度": year, "社区": community}, len(self.rows)
        self.add_row(labels | {name: amount / self.scale for name, amount in amounts.items()})
        style = self.rng.choice(["merged", "empty", "repeated"])
        for payment in others:
            self.add_row({"支付金额": payment / self.scale, **(labels if style == "repeated" else {})})
        if others and style == "merged":
            shared = (column for column, name in enumerate(self.columns) if name != "支付金额")
            self.merged += [((top, column), (top + len(others), column)) for column in shared]

    def add_row(self, cells):
        self.rows.append([cells.get(name, "") for name in self.columns])


def test_random_ledger_structure_gives_the_same_projects():
    expected = [
        (*group, title, *map(Money.yuan, (budget, contract, sum(payments))))
        for group, projects in PROJECTS.items()
        for title, budget, contract, payments in projects
    ]
    for seed in range(SEEDS):
        layout = RandomLedger(random.Random(seed))
        rows = [[*row, *[""] * (8 - len(row))] for row in layout.rows]
        text = "\n".join(",".join(map(str, row)) for row in rows)
        book = Workbook((Sheet("表", rows, layout.merged, typed=True),)) if seed % 3 else Workbook(text=text)
        ledger = parse_ledger(book, Choices())
        assert not ledger.read.faults, text
        assert [
            (line.year, community, line.title, line.budget, line.contracted, line.paid)
            for _, community, line in ledger.entries
        ] == expected, text
        assert ledger.totals["budget"].stated == (Money.yuan(231_000) if "小计" in text else None), text
