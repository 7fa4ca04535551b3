"""The compliance report never calls compliant what it did not check."""

from datetime import timedelta
from io import BytesIO

import pytest
from openpyxl import load_workbook

from builders.ledgers import FINISHED, import_rows
from builders.objections import Objecting, latest_notice
from builders.projects import settled
from builders.simplified import Batch
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.scope import load_scope
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.lapses import describe_lapses
from support.plain_sql import sql

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def read_workbook(client, year=2026):
    return load_workbook(BytesIO(client.get(f"/reports/QH/{year}/disclosures.xlsx").data))


def test_imported_projects_count_as_not_checked(inside, clock, founded, client):
    import_rows(founded.actor("officer", clock.now()), FINISHED)
    counts = "记录齐全、按时0个，不合规0个，未核查1个"
    assert counts in client.get("/reports/QH/2024/disclosures").text
    sheet = read_workbook(client, 2024).active
    assert counts in sheet["A2"].value
    assert (sheet["D4"].value, sheet["L4"].value) == (None, "未核查")


@pytest.mark.each_database
def test_overdue_objection_and_unchecked_box_are_exceptions_before_and_after_approval(
    inside, clock, founded, client
):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review()
    batch.close_window()
    notice, visits = latest_notice(proposal, "D1"), Objecting(batch)
    url = visits.objects("resident05", notice, proposal.code)
    assert f'href="{url}"' not in client.get("/reports/QH/2026/disclosures").text
    batch.go_to(notice.ends_at + timedelta(hours=1))
    with begin_write() as now:
        notice_actions.confirm_letter_box(batch.as_("worker1"), notice, now)
    page = client.get("/reports/QH/2026/disclosures").text
    assert f'href="{url}"' in page
    assert "公示和异议另有" in page
    assert (f"{notice.code}-O1", "提议公开", "异议办理逾期") in read_workbook(client)["其他例外"].values

    visits.sends("resident05", f"{url}/withdraw")
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    for kind in ("D2", "D3"):
        batch.carry_all()
        batch.clear_notice(proposal, kind)
    batch.approve(proposal)
    (row,), others, _departures = load_report(load_scope("QH", 2026), clock.now())
    assert row.status == "exception"
    assert row.cells[1].failures == [("异议办理逾期", url)]
    assert row.cells[3].failures == [("未按时核对意见箱", "/notices/FT-LH-2026-D2")]
    assert {other.kind for other in others} <= {"C1"}


@pytest.mark.each_database
def test_decision_on_a_disputed_record_counts_as_not_checked(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review()
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    for kind in ("D2", "D3"):
        batch.carry_all()
        batch.clear_notice(proposal, kind)
    batch.approve(proposal)

    def list_results():
        (row,) = load_report(load_scope("QH", 2026), clock.now()).rows
        return [row.cells[step].checks["done"].passed for step in (2, 4)]

    assert list_results() == [True, True]
    sql(
        "INSERT INTO own_dispute (kind, session_id, place_id, person_id, is_unreached, at, due_at, answer) "
        "SELECT 'paper_record', id, :place, :member, FALSE, ended_at, ended_at, '' FROM council_session "
        "WHERE ended_at IS NOT NULL",
        place=proposal.place_id,
        member=batch.as_("council02").id,
    )
    assert list_results() == [None, None]


def test_payment_after_an_unposted_acceptance_notice_is_an_exception(inside, clock, founded, client):
    works = settled(inside, clock, founded)
    notice = latest_notice(works.project, "E3")
    sql("DROP TRIGGER posting_report_no_delete")  # the builders post every notice
    sql("DELETE FROM posting_report WHERE notice_id = :id", id=notice.id)
    assert f'href="/notices/{notice.code}"' in client.get("/reports/QH/2026/disclosures").text
    summary, details, *_others = read_workbook(client)
    assert "验收公示：没有张贴记录（应于" in summary["K4"].value
    assert "中选公示：没有张贴记录" not in summary["K4"].value
    assert [row[5:9] for row in details.values if row[3] == "验收公示"] == [("是", "是", "是", "否")]


@pytest.mark.each_database
@pytest.mark.parametrize(("days_after_end", "late", "excused"), [(0, 0, 1), (14, 1, 0)])
def test_a_box_check_entered_after_the_release_stays_a_lead(
    inside, clock, founded, days_after_end, late, excused
):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review()
    batch.close_window()
    notice = latest_notice(proposal, "D1")
    batch.go_to(notice.ends_at + timedelta(days=14))
    batch.pass_days(1)
    checked_on = notice.ends_at.astimezone(ZONE).date() + timedelta(days=days_after_end)
    with begin_write() as now:
        notice_actions.confirm_letter_box(batch.as_("worker1"), notice, now, checked_on)
    unchecked, backdated = describe_lapses(proposal.path, now, "unchecked_box", "backdated_step")
    assert sum(notice.code in text for text in unchecked) == late
    assert [f"所填核对日期为{day(checked_on, weekday=False)}" in text for text in backdated] == [
        True
    ] * excused
