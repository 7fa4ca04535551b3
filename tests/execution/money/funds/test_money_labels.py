"""One label means one figure on every page, chart, print and export."""

import re
from io import BytesIO
from pathlib import Path

import pytest
from openpyxl import load_workbook
from pypdf import PdfReader

from builders.money_checks import read_figures
from builders.project_pages import ProjectPages
from builders.visitors import Visits
from micro_projects.execution.money.funds.figures import LABELS
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.sending.rules import Outstanding
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.transactions import begin_write

EXPECTED = {
    "资金合计": 2_000_000,
    "未安排": 1_983_100,
    "立项金额": 18_000,
    "累计安排": 18_900,
    "累计退回": 2_000,
    "安排给项目": 16_900,
    "合同金额": 16_000,
    "变更后合同金额": 16_900,
    "已签约资金": 16_900,
    "已安排，待拨付": 9_900,
    "质保金": 90,
    "已拨付": 6_910,
    "拨付和暂扣合计": 7_000,
    "已支付": 4_000,
    "已拨付，尚未支付": 2_910,
}
"""In yuan, for a year whose only project has a saving, a variation, retention and an unsent payment."""


def test_glossary_defines_each_label_once():
    glossary = (Path(__file__).parents[4] / "docs/reference/glossary.md").read_text(encoding="utf-8")
    assert [label for label in (*LABELS.values(), *EXPECTED) if glossary.count(f"| {label} |") != 1] == []


def test_parts_add_up_after_an_unrecorded_advance_came_back():
    parts = Outstanding(Money(100), Money(400)).split(Money(250))
    assert parts == {"paid": Money(250), "sent": ZERO, "unsent": Money(100), "unrecorded": Money(150)}


@pytest.mark.founded
@pytest.mark.integration
def test_each_label_has_the_same_figure_everywhere(works):
    works.to_execution().paid("advance", 4_000).verified(1)
    ProjectPages(works).vary(900)
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    visits, project, year = Visits(works.app, works.clock), f"/projects/{works.code}", "/c/FT-LH/2026"
    payment = f"{project}/payments/{works.requested('milestone', 3_000, 1)}"
    visits.sends("worker2", f"{payment}/verify")
    visits.sends("finance", f"{payment}/release")

    paths = [year + tail for tail in ("", "/batches", "/money", "/money/statement")]
    paths += [project + tail for tail in ("", "/payments", "/account", "/plan")]
    client, texts = visits.browser("officer"), {}
    for path in (*paths, "/reports/FT-LH/2026"):
        # A table's cell is named by its column. Lists of postings name accounts, not totals.
        html = re.sub(r'<td[^>]*data-label="([^"]*)"[^>]*>', r"\1", client.get(path).text)
        texts[path] = re.sub(r"<[^>]+>", "", re.sub(r"→[^<]*", "", html))
    pdf = PdfReader(BytesIO(client.get(f"{year}/money/statement.pdf").data))
    texts["print"] = "".join(page.extract_text() for page in pdf.pages).partition("各项目资金使用情况")[0]
    rows = list(load_workbook(BytesIO(client.get("/reports/FT-LH/2026/ledger.xlsx").data)).active.values)
    headings, cells = (next(row for row in rows if word in row) for word in ("已拨付", works.code))
    texts["ledger"] = "".join(
        f"{label}¥{cell:,.2f}" for label, cell in zip(headings, cells, strict=True) if label in EXPECTED
    )

    seen = set()
    for source, text in texts.items():
        drops_cents = source in (project, year, "/reports/FT-LH/2026")  # residents' pages omit ".00"
        cents = r"(?:\.\d\d)?" if drops_cents else r"\.\d\d"
        found = re.findall(rf"({'|'.join(EXPECTED)})(?:金额|余额)?¥([\d,]+{cents})", "".join(text.split()))
        assert found, source
        for label, amount in found:
            assert amount.removesuffix(".00") == f"{EXPECTED[label]:,}", (source, label)
        seen |= {label for label, _amount in found}
    assert seen == set(EXPECTED)
    assert all("已支付" in texts[path] for path in paths[1:4])
    assert "尚未结项" in texts[f"{year}/batches"]
    assert all("安排给项目" in texts[path] for path in paths[1:3])
    assert "安排给项目" not in texts[year]  # the batch's page links to the table
    latest_payments = texts[project].partition("最近的付款")[2].partition("项目内容")[0]
    assert re.search(rf"3,000.*{LABELS['unsent']}.*4,000.*{LABELS['sent']}", latest_payments, re.S)
    assert "最近的付款" not in visits.sees("resident01", project)
    indicators = visits.sees("", f"{year}/indicators")
    for label in ("已安排，待拨付", "已拨付"):
        assert re.search(rf"{label}[^¥]*{Money.yuan(EXPECTED[label])}", indicators)
    assert read_figures(works) == {"paid": 691_000, "sent": 400_000, "unsent": 291_000}
