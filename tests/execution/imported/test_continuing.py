"""Running projects continue from their opening balances, and the records stay verifiable."""

import csv
import io
import re
from datetime import date, timedelta

import pytest
from execution.money.funds.test_cashbook import read_book

from builders import papers
from builders.ledgers import RUNNING, import_rows
from builders.objections import Objecting
from builders.projects import SUPERVISOR, Works
from builders.purchases import ProjectForms
from micro_projects.community.people.actions import keep_secret
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.contractors.actions import register_contractor
from micro_projects.execution.facts.queries import load_standing as load_paper_standing
from micro_projects.execution.imported.queries import get_by_code
from micro_projects.execution.imported.review_queries import load_standing
from micro_projects.execution.money.budget_codes import queries as budget_code_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.project import queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.audits.flags.import_queries import list_unusual_imports
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write
from support.drawings import read_cycle
from support.founded import PASSWORD
from support.integrity_checks import findings
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.founded, pytest.mark.integration]
URL, CODE = "/imported-projects/FT-LH-2025-TZ001", "FT-LH-2026-TZ001"


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(Ruleset(by_kind=True))
    builder.registered()
    builder.code = CODE
    return builder


def sign_in(works, login):
    client = works.app.test_client()
    client.post("/sign-in", data={"login": login, "password": PASSWORD})
    return client


def confirm(works, login="finance", **changes):
    return sign_in(works, login).post(f"{URL}/confirm", data={"source": "budget"} | changes)


def clear_own_money(works):
    visits = Objecting(works)
    visits.presses("finance", URL, "/refer")
    visits.presses("district", URL, "/review", reason="街财〔2025〕8号")
    works.pass_days(20)


def assert_records_and_pages_valid(works, folder):
    works.pass_days(0.01)
    assert findings() == []
    for scope in (CODE, "FT-LH/2026"):
        (folder / "bundle.zip").write_bytes(b"".join(bundle.make(scope)))
        assert not verify(str(folder / "bundle.zip"), to=io.StringIO()).faults
    client = sign_in(works, "officer")
    page = client.get(f"/projects/{CODE}").text
    assert "未经本系统公示或核实" in page
    assert "导入前的会议记录和公示" in client.get(f"/projects/{CODE}/dossier").text
    assert client.get(f"/projects/{CODE}/dossier.pdf?scans=1").mimetype == "application/pdf"
    assert read_cycle(page).startswith("skipped " * 6)
    assert "从原有台账导入" in client.get("/c/FT-LH/projects").text
    for url in set(re.findall(r'href="(/[^"#?]*TZ001[^"#?]*)"', page)):
        assert client.get(url, follow_redirects=True).status_code == 200, url


@pytest.mark.each_database
def test_imported_project_runs_to_settlement_after_second_person_confirms(works, client, tmp_path):
    import_rows(works.as_("officer"), RUNNING)
    pool = funds_queries.balance(works.cycle_id, "pool")
    assert URL in sign_in(works, "finance").get("/desk").text
    assert confirm(works, "officer").status_code == 403
    assert confirm(works, source="own").refusal == "import_needs_review"
    clear_own_money(works)
    assert confirm(works, source="budget").status_code == 422
    assert confirm(works, source="own").status_code == 303
    assert confirm(works).status_code == 409
    assert (works.project.state, funds_queries.balance(works.cycle_id, "pool")) == ("executing", pool)
    assert CODE in sign_in(works, "resident05").get("/desk").text  # the call for supervisors
    assert_records_and_pages_valid(works, tmp_path)

    works.seat(SUPERVISOR)
    works.pass_days(70)
    assert not queries.list_overdue_tasks(works.project.id, works.now)
    assert find_task_lines(works.as_("worker1"), works.now, "project.enter_papers")
    standing = load_paper_standing(works.project.id)
    assert (standing.contracted, standing.paid) == (Money.yuan(50_000), Money.yuan(15_000))
    assert "青禾1号工程有限公司" in client.get(f"/projects/{CODE}").text
    (row,) = csv.DictReader(io.StringIO(client.get("/open-data/FT-LH/2026/projects.csv").text))
    assert (row["contract_cny"], row["paid_cny"]) == ("50000.00", "15000.00")
    papers.record(
        works,
        papers.paper(works, "contract", date(2025, 4, 1), 50_000, retention_share=300, warranty_months=12),
        papers.paper(works, "acceptance"),
        papers.paper(works, "payment", yuan=33_950, withheld=1_050),
        papers.paper(works, "account", yuan=50_000),
    )
    assert load_paper_standing(works.project.id).contracted == Money.yuan(50_000)
    assert [grant.amount for grant in budget_code_queries.grants(works.project.path, ())] == [
        Money(Ruleset().pool)
    ]
    balances = funds_queries.balances(works.project.id)
    assert (balances["paid"], balances["retention"]) == (Money.yuan(48_950), Money.yuan(1_050))
    assert "50,000" in client.get(f"/library/{CODE}").text
    works.pass_days(14)
    works.evaluating().answered(0, 12).pass_days(40)
    assert works.project.state == "closed_with_reservations"
    assert_records_and_pages_valid(works, tmp_path)
    assert "48950.00" in client.get("/open-data/FT-LH/2026/projects.csv").text


def test_imported_project_without_contract_is_procured_from_current_budget(works, tmp_path):
    import_rows(CLOCK_ACTOR, "莲花社区,凉亭翻新,工程,18000,,,,2025.12.1,待采购")
    pool = funds_queries.balance(works.cycle_id, "pool")
    assert confirm(works).status_code == 403
    assert sign_in(works, "worker1").post(f"{URL}/vouch").status_code == 303
    assert confirm(works, source="budget").status_code == 303
    assert funds_queries.balance(works.cycle_id, "pool") == pool - Money.yuan(18_000)
    works.seat(SUPERVISOR)
    assert works.to_the_end().project.state == "settled"
    assert_records_and_pages_valid(works, tmp_path)


def test_imported_project_with_a_signed_contract_continues_before_the_start_of_work(works, tmp_path):
    import_rows(works.as_("officer"), RUNNING.rpartition(",")[0] + ",已签合同")
    pool = funds_queries.balance(works.cycle_id, "pool")
    assert confirm(works).status_code == 303
    assert works.project.state == "contracted"
    standing = load_paper_standing(works.project.id)
    assert (standing.contracted, standing.paid) == (Money.yuan(50_000), Money.yuan(15_000))
    assert funds_queries.balance(works.cycle_id, "pool") == pool - Money.yuan(50_000)
    assert read_book(works)[-1][1:] == ("imported", -15_000)
    assert_records_and_pages_valid(works, tmp_path)


def test_imported_project_needs_unconflicted_verifier(works):
    import_rows(works.as_("worker1"), "莲花社区,凉亭翻新,工程,18000,,,,2025.12.1,待采购")
    confirm(works)
    works.seat(SUPERVISOR)
    works.procuring().quoted().awarded().contracted().executing().delivered(1).inspected(1)
    with begin_write() as now:
        keep_secret(works.as_("worker2").id, "phone", "13900139000")
        register_contractor(works.as_("contractor1"), works.firm(1, phone="13900139000"), now)
    milestone = queries.milestone(works.project.id, 1)
    with pytest.raises(Refused, match="interest"), begin_write() as now:
        milestone_actions.verify(works.as_("worker2"), works.project, milestone, True, "", now)
    with begin_write() as now:
        milestone_actions.verify(works.as_("worker1"), works.project, milestone, True, "", now)


def test_imported_contract_can_be_terminated_before_any_paper(works, tmp_path):
    import_rows(works.as_("officer"), RUNNING)
    confirm(works)
    works.seat(SUPERVISOR)
    ProjectForms(works.terminating()).submit("officer", "/terminate")
    assert works.project.state == "terminated"
    balances = funds_queries.balances(works.project.id)
    assert {kind: amount for kind, amount in balances.items() if amount} == {"paid": Money.yuan(15_000)}
    assert_records_and_pages_valid(works, tmp_path)


def test_new_project_above_the_cap_needs_two_staff_the_reviewer_and_a_notice(works):
    import_rows(
        works.as_("admin"),
        f"莲花社区,广场改造,工程类,1500000,,,,{works.today()},待采购",
        answers={"budget": {"D2": "1500000元"}},
    )
    visits, url = Objecting(works), f"/imported-projects/{CODE}"
    visits.sends("officer", f"{url}/confirm", 403, source="budget")
    visits.sends("admin", f"{url}/vouch", 403)
    visits.presses("worker1", url, "/vouch")
    visits.sends("officer", f"{url}/confirm", 409, source="budget")
    assert find_task_lines(works.as_("district"), works.now, "project.review_import")
    visits.presses("district", url, "/review", source="budget", reason="区里批过")
    visits.sends("officer", f"{url}/confirm", 409, source="budget")
    notice = load_standing(get_by_code(CODE)).notice
    for login, page in (("", f"/notices/{notice.code}"), ("auditor", "/audit")):
        assert "金额超过同类项目的上限" in visits.sees(login, page)

    visits.decides(visits.takes_up(visits.objects("resident11", notice, CODE)))
    works.pass_days(20)
    assert "撤回" in visits.sees("", url)
    visits.sends("finance", f"{url}/confirm", 409, source="budget")
    assert findings() == []


def test_amount_far_above_the_cap_is_imported_only_once_confirmed(works):
    row = "莲花社区,广场改造,工程类,4000000,,,,2025.3.1,已完成"
    with pytest.raises(Refused, match="ledger_faults"):
        import_rows(CLOCK_ACTOR, row)
    assert import_rows(CLOCK_ACTOR, row, answers={"budget": {"D2": "400万元"}}) == 1


def test_only_unusual_lines_are_flagged(works):
    import_rows(
        works.as_("officer"),
        RUNNING,
        "莲花社区,旧账,工程类,50000000,,,,2025.3.1,待采购",
        f"莲花社区,新账,工程类,9000,,,,{works.today()},已完成",
        answers={"budget": {"D3": "50000000元"}},
    )
    works.clock.forward(timedelta(days=100))
    import_rows(works.as_("officer"), "莲花社区,补录,工程类,8000,,,,2025.3.1,待采购")
    assert [(row.title, row.grounds) for row in list_unusual_imports(["QH/"])] == [
        ("旧账", "金额超过同类项目的上限"),
        ("新账", "非启用本系统前立项"),
        ("补录", "导入时间远晚于启用时间"),
    ]


def test_imported_project_finishes_on_paper(works):
    import_rows(works.as_("officer"), RUNNING)
    assert confirm(works).status_code == 303
    works.seat(SUPERVISOR)
    steps = (("acceptance", 0), ("payment", 35_000), ("account", 50_000))
    papers.record(works, *(papers.paper(works, kind, yuan=yuan) for kind, yuan in steps))
    assert works.project.state == "settled"
    assert funds_queries.balance(works.project.id, "paid") == Money.yuan(50_000)
    assert findings() == []
