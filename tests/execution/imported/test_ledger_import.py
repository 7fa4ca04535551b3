"""A ledger is imported once, in the browser or on the command line, and its projects are marked."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from builders.ledgers import FINISHED, HEADINGS, RUNNING, import_rows, write_ledger
from micro_projects.demo.visitor import Page
from micro_projects.execution.commands import projects
from micro_projects.execution.imported import queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from support.founded import PASSWORD
from support.setup_workbooks import workbook

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]
URL = "/imported-projects"


def sign_in(client, login):
    client.post("/sign-in", data={"login": login, "password": PASSWORD})


def test_import_command_is_idempotent():
    command = ["import", str(Path(__file__).with_name("ledger.xlsx"))]
    assert "--value '社区:桂园社区=NEW'" in CliRunner().invoke(projects, command).output
    command += ["--value", "社区:桂园社区=香梅社区"]
    assert "would import 8" in CliRunner().invoke(projects, [*command, "--check"]).output
    first = CliRunner().invoke(projects, [*command, "--by", "admin"]).output
    assert "imported 8 projects (6 ended, 2 running)" in first
    assert "budget ¥533,100.00, contracted ¥506,445.00, paid ¥319,181.00" in first
    assert "imported 0 projects" in CliRunner().invoke(projects, command).output


@pytest.mark.each_database
def test_project_is_imported_and_listed_after_mapping_unknown_community(client, founded):
    sign_in(client, "worker1")
    response = client.post(URL, data={"pasted": write_ledger(FINISHED.replace("莲花社区", "一站")).decode()})
    assert response.status_code == 422
    form = next(
        candidate for candidate in Page(URL, 200, response.text).forms if "reviewed" in candidate.values
    )
    question = {name: form.values[name] for name in ("token", "value_column", "value_from")}
    assert client.post(f"{URL}/confirm", data=question).status_code == 422
    preview = client.post(URL, data=question | {"value_to": "莲花社区"})
    assert not queries.count_all(founded.community)
    assert (
        client.post(f"{URL}/confirm", data=Page(URL, 200, preview.text).form("/confirm").values).status_code
        == 303
    )
    client.inspect = False  # the price guidance is a fragment
    for url in (
        "/c/FT-LH/projects",
        "/library",
        "/library?q=坡道",
        "/reports/FT-LH/2024",
        "/c/FT-LH/costs?title=无障碍坡道",
    ):
        page = client.get(url).text
        assert f"{URL}/FT-LH-2024-TZ001" in page, url
        assert "未经本系统核实" in page, url


def test_staff_import_only_into_their_own_community(client):
    sign_in(client, "worker1")
    other = write_ledger(FINISHED.replace("莲花", "香梅")).decode()
    assert "不在您有权导入的社区之列" in client.post(f"{URL}/confirm", data={"pasted": other}).text


def test_a_changed_line_is_imported_only_after_withdrawal(client):
    changed = RUNNING.replace("15000", "20000")
    assert import_rows(CLOCK_ACTOR, RUNNING) == 1
    assert import_rows(CLOCK_ACTOR, changed) == 0
    assert import_rows(CLOCK_ACTOR, RUNNING.replace("2025.", "2023.")) == 1
    sign_in(client, "worker1")
    assert client.post(f"{URL}/FT-LH-2025-TZ001/withdraw", data={"reason": "已付写错了"}).status_code == 303
    assert "TZ001" not in client.get("/c/FT-LH/projects").text
    assert import_rows(CLOCK_ACTOR, changed) == 1


def test_multi_sheet_workbook_requires_sheet_option_and_names_unread_sheet(tmp_path):
    rows = {"往年": FINISHED, "今年": RUNNING}
    file = tmp_path / "ledger.xlsx"
    file.write_bytes(workbook({name: [HEADINGS.split(","), row.split(",")] for name, row in rows.items()}))
    asked = CliRunner().invoke(projects, ["import", str(file)])
    assert (asked.exit_code, "--sheet" in asked.output) == (2, True)
    chosen = CliRunner().invoke(projects, ["import", str(file), "--sheet", "今年"])
    assert (chosen.exit_code, "往年" in chosen.output) == (0, True)
