"""Six people record a night repair that their treasurer paid for, with its true date and payee."""

import pytest
from journeys.test_small_council_year import Year
from neighbourhood.problem_reports.test_urgent_start import BURST, REQUEST, list_bundle_faults

from builders.sole_community import HOLDERS, PLACE
from micro_projects.execution.facts.outcomes import BREACH_LABELS
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import ZERO, Money
from support.integrity_checks import findings

pytestmark = pytest.mark.integration
CODE = f"{PLACE}-2026-001"
PROJECT = f"/projects/{CODE}"


def test_six_people_repay_their_treasurer_for_a_repair_before_its_order(app, clock, tmp_path):
    year = Year(app, clock)
    year.open()
    repaired = year.sign(3)
    report = year.residents[0].submit(f"/c/{PLACE}/matters/new", "/new", text=BURST, dangerous="yes").path
    year.staff["officer"].submit(report, "/urgent", **REQUEST)
    year.wait_until(year.post(f"{PLACE}-2026-E8"))
    year.wait(days=7)
    year.submit("moderator", f"{PROJECT}/supervise/stand-in", agreed="y")

    receipt = {"lines-0-seller": "何师傅", "lines-0-amount": "3300", "lines-0-day": repaired["day"]}
    year.enter(
        CODE,
        delivery=repaired,
        acceptance=year.sign(is_passed="yes"),
        reimbursement=year.sign(party=HOLDERS["finance"], **receipt),
        account=year.sign(amount="3300"),
    )
    assert f"{PROJECT}/papers" in year.staff["officer"].get("/desk").text
    year.confirm(CODE, "finance")  # all but her own
    with app.app_context():
        assert load_standing(project_queries.project(CODE).id).paid == ZERO
    year.confirm(CODE, "officer")
    year.wait(minutes=5)

    assert BREACH_LABELS["before_approval"] in year.residents[0].get(PROJECT).text
    with app.app_context():
        standing = load_standing(project_queries.project(CODE).id)
        assert (standing.paid, str(standing.days["delivery"])) == (Money.yuan(3_300), repaired["day"])
        assert findings() == []
        assert not list_bundle_faults(app, PLACE, tmp_path)
