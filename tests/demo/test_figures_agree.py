"""Pages, exports and indicators of the demo's finished year give the same figures."""

from __future__ import annotations

import csv
import io
import re
from collections import Counter
from decimal import Decimal

import pytest

pytestmark = pytest.mark.integration
YEAR = "/c/FT-LH/2025"
USES = ("unallocated", "committed", "paid", "finished", "retention", "unspent", "returned", "refunded")


def read_text(client, path):
    response = client.get(path)
    assert response.status_code == 200, path
    main = response.text.split("<main")[1].split("</main>")[0]
    return " ".join(re.sub(r"<[^>]+>", " ", main).split())


def read_csv(client, path):
    return list(csv.DictReader(io.StringIO(client.get(path).get_data().decode("utf-8-sig"))))


def read_export(client, table):
    return read_csv(client, f"/open-data/FT-LH/2025/{table}.csv")


def read_indicators(client):
    rows = read_csv(client, "/c/FT-LH/indicators.csv")
    return {row["indicator"]: row for row in rows if row["year"] == "2025"}


def test_the_money_of_a_year_adds_up_and_is_the_same_everywhere(app):
    client = app.test_client()
    figures = {code: Decimal(row["value"]) for code, row in read_indicators(client).items()}
    assert figures["granted"] + figures["contributed"] == figures["total"] == 358_000
    assert sum(figures[code] for code in USES) == figures["total"]

    received, given = Counter(), Counter()
    for row in read_export(client, "ledger"):
        received[row["to_account"]] += Decimal(row["amount_cny"])
        given[row["from_account"]] += Decimal(row["amount_cny"])
    exported = {
        "granted": given["grant"],
        "contributed": given["contributed"],
        "paid": received["paid"] - given["paid"],
        "retention": received["retention"] - given["retention"],
        "returned": received["returned"] + received["carried"],
        "refunded": received["contributed"],
    }
    assert exported == {code: figures[code] for code in exported}

    labels = {
        "total": "(资金合计)",
        "paid": "已拨付",
        "retention": "质保金（到期再付）",
        "refunded": "退回居民和单位",
    }
    for page in ("money", "money/statement", "indicators"):
        text = read_text(client, f"{YEAR}/{page}").replace(" ", "")
        for code, label in labels.items():
            assert re.search(f"{label}[^¥]*¥{figures[code]:,}", text), (page, code)


def test_the_page_of_a_year_explains_the_sums_that_differ(app):
    client = app.test_client()
    text = read_text(client, YEAR) + read_text(client, f"{YEAR}/batches").replace(".00", "")
    assert f'href="{YEAR}/batches"' in client.get(YEAR).text
    for line in (
        "年初拨款 ¥350,000",
        "计划由居民决定用途的资金 ¥315,000",
        "实际预算为¥321,000",
        "追加拨款 ¥6,000",
        "财政资金 ¥356,000",
        "资金合计 ¥358,000",
    ):
        assert re.search(f"{line}(?![.,0-9])", text), line
    assert "财政资金 ¥356,000.00" in read_text(client, f"{YEAR}/indicators")
    assert read_export(client, "rounds")[0]["budget_cny"] == "321000.00"
    result = client.get("/rounds/FT-LH-2025-R1/result").text
    assert "¥321,000" in result
    assert f'href="{YEAR}#money"' in result


def test_a_grant_is_flagged_until_a_bank_statement_shows_it(app):
    client = app.test_client()
    for page in ("money", "money/statement"):
        unconfirmed = read_text(client, f"/c/FT-ZY/2026/{page}")
        assert "年初拨款¥100,000.00按实施细则入账" in unconfirmed
        assert "到账" not in unconfirmed
        assert "按实施细则入账" not in read_text(client, f"{YEAR}/{page}")
    assert client.get("/c/FT-ZY/2026/money/statement.pdf").status_code == 200


def test_late_milestones_and_posted_notices_are_counted_alike(app):
    client = app.test_client()
    indicators, milestones = read_indicators(client), read_export(client, "milestones")
    late = [(row["project"], row["days_late"]) for row in milestones if row["days_late"] != "0"]
    assert late == []
    assert (indicators["milestones_in_time"]["value"], indicators["milestones_in_time"]["of"]) == ("10", "10")
    for project in read_export(client, "projects"):
        text = read_text(client, f"/projects/{project['code']}/plan")
        assert ("没有节点逾期" in text) == (project["milestones_late"] == "0")
    text = read_text(client, "/projects/FT-LH-2025-006/plan")
    assert "没有节点逾期" in text  # delivered in time, and verified a day after its due date
    posted = [row for row in read_export(client, "notices") if row["ends_at"] and row["board_posted_at"]]
    assert indicators["notices_in_time"]["value"] == str(len(posted))


def test_the_link_to_finished_projects_opens_a_year_that_has_some(app):
    client = app.test_client()
    (url,) = re.findall(r'href="([^"]+)">暂无在办项目，查看往期项目', client.get("/c/FT-ML").text)
    assert "长者茶话会" in read_text(client, url)
