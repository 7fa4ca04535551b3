"""An office's own tables beside the ledger, for 20 and 300 projects. Target: twice the ledger's CPU at 300."""

from __future__ import annotations

import re
from functools import partial
from io import BytesIO
from pathlib import Path

from filled import COMMUNITY, DATABASE, Size
from flask.testing import FlaskClient
from pages import application, measure_cpu_in_turns, signed_in
from reports import fill_district

from builders.office_tables import make_blank, read_case, read_sheet
from machine import progress, table
from micro_projects.demo.visitor import Page
from support import ballot, rundir

SIZE = Size(15, people=100, proposals=12, ballots=10)
WIDE = (
    "序号|街道|社区|项目编号|项目名称|类别|建设内容|受益人群|地点|承接单位|进度|最新进展|是否完工|立项时间|签约时间|"
    "计划完成时间|验收时间|立项金额|合同金额|决算金额|累计支付|本月支付|本季度支付|本年支付|支付率|存在问题"
)
TABLES = {
    "Monthly progress, 12 columns": read_case("monthly-progress"),
    "Last month's ledger, 11 columns": read_case("ledger-last-month"),
    "Projects, 26 columns": make_blank(WIDE),
    "The year's receipts and payments": read_case("income-and-spending"),
    "Assets": make_blank("序号|资产名称|规格型号|数量|原值|移交时间|管护单位"),
}
URL = "/reports/QH/2025/tables"


def upload(client: FlaskClient, body: bytes) -> Page:
    form = Page(URL, 200, client.get(URL).text).form("/tables")
    return Page(URL, 200, client.post(URL, data=form.values | {"file": (BytesIO(body), "table.xlsx")}).text)


def add_table(client: FlaskClient, name: str, body: bytes) -> int:
    form = upload(client, body).form(names=frozenset({"sheet_shown"}))
    page = client.post(URL, data=form.values | {"name": name, "span": "year"}, follow_redirects=True)
    return max(map(int, re.findall(r"/tables/(\d+)\.xlsx", page.text)))


def fetch(client: FlaskClient, url: str) -> bytes:
    answer = client.get(url)
    assert answer.status_code == 200, url
    return answer.data


def measure_tables(folder: Path, home: Path) -> list[list[object]]:
    now = ballot.current_time(folder)
    client = signed_in(application(f"sqlite:///{home / DATABASE}", home, now), "district")
    rows = []
    for name, body in TABLES.items():
        table_id = add_table(client, name, body)
        for place in (COMMUNITY, "QH"):
            download = partial(
                fetch, client, f"/reports/{place}/2025/tables/{table_id}.xlsx?month={now:%Y-%m}"
            )
            ledger = partial(fetch, client, f"/reports/{place}/2025/ledger.xlsx")
            own, baseline, setup = measure_cpu_in_turns(
                download, ledger, partial(upload, client, body), runs=7
            )
            times = [round(times.median * 1000) for times in (own, baseline, setup)]
            rows.append(
                [name, place, read_sheet(download()).max_row, *times, f"{own.median / baseline.median:.2f}"]
            )
    return rows


def main() -> None:
    folder = rundir.make(on_disk=True)
    try:
        progress("a district of 15 communities")
        projects = fill_district(folder, folder / "home", SIZE)
        rows = measure_tables(folder, folder / "home")
    finally:
        rundir.remove(folder)
    headings = ["Table", "Area", "Sheet rows", "CPU, ms", "Ledger, ms", "Upload, ms", "× ledger"]
    print(f"{projects:,} projects in one year.\n\n{table(headings, rows)}")


if __name__ == "__main__":
    main()
