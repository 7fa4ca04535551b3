"""The demo's sub-district has a table of its own, and visitors can upload its blank file."""

from io import BytesIO

from flask import Flask
from openpyxl import load_workbook

from micro_projects.community.places import queries as place_queries
from micro_projects.demo import monthly_table
from micro_projects.demo.browsing import browser
from micro_projects.demo.stories.worker import find_table
from micro_projects.demo.visitor import Visitor
from micro_projects.reports.office_tables.queries import list_tables


def test_the_table_is_set_up_once_and_its_blank_file_is_accepted_as_found(app: Flask, finish_skip) -> None:
    with browser(app) as client:
        worker = Visitor(client, "")
        page = worker.submit("/", "/demo/enter", demo_role="worker")
        token = page.form("/demo/enter").values["csrf_token"]
        for _request in range(2):
            client.post("/demo/simulate/table", data={"csrf_token": token})
            finish_skip()
        blank = {"file": ("blank.xlsx", worker.get("/demo/blank-table.xlsx").file)}
        worker.send(worker.submit("/reports/FT-LH/2026/tables", "/tables", blank), "/tables")
        with app.app_context():
            offices, own = list_tables(place_queries.place("FT-LH"))
            assert offices is find_table()
            assert own.name != monthly_table.NAME
        filled = worker.get(f"/reports/FT-LH/2026/tables/{own.id}.xlsx").file

    rows = [*load_workbook(BytesIO(filled), data_only=True).active.values]
    assert rows[1][0] == "福田坊街道民生微实事项目进度表（2026年5月）"
    assert rows[2][0] == "填报单位（盖章）：莲花社区"
    assert rows[5][:10] == (
        *(1, "莲花社区", "五号楼楼道加装扶手", "工程类", "福田坊适老改造有限公司"),
        *(34_000, 32_640, 32_640, 32_640, "已办结"),
    )
    assert (rows[10][0], rows[10][5], rows[10][7]) == ("合计", 202_000, 131_007.55)
