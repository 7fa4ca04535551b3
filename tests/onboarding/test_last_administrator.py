"""`doctor` warns before the last administrator's term ends, and its advice restores access."""

from __future__ import annotations

from datetime import date, datetime

import pytest
from sqlalchemy import update

from builders.visitors import Visits
from micro_projects.community.people import actions, commands
from micro_projects.community.people.models import RoleHolding
from micro_projects.extensions import db
from micro_projects.onboarding import integrity
from micro_projects.web.transactions import begin_write
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]
PHONE = "13800000001"


@pytest.fixture
def found_on(founded, clock):
    """What is found on a day, where the only administrator of the whole district serves through 2026."""
    with begin_write():
        db.session.execute(update(RoleHolding).filter_by(role="admin").values(until_on=date(2027, 1, 1)))
        actions.keep_secret(founded.actor("admin", clock.now()).id, "phone", PHONE)
    takes_office(founded, "resident02", "admin", "FT")

    def get_findings_on(day):
        clock.move_to(datetime.fromisoformat(f"{day}T00:30+08:00"))
        return "".join(finding.what for finding in integrity.administrator())

    return get_findings_on


def test_doctor_warns_month_before_last_admin_term_ends_unless_successor_exists(founded, found_on):
    assert not found_on("2026-11-30")
    assert "from 2027-01-01" in found_on("2026-12-01")
    takes_office(founded, "resident01", "admin", "QH", in_days=31)
    assert not found_on("2026-12-02")


@pytest.mark.parametrize(("login", "phone"), [("", PHONE), ("successor", "")])
def test_people_import_appoints_administrator_after_last_term_ended(
    inside, founded, clock, found_on, tmp_path, login, phone
):
    assert "people import" in found_on("2027-01-01")
    visits, name = Visits(inside, clock), founded.actor("admin", clock.now()).name
    visits.sees("admin", "/people/QH", 403)
    file = tmp_path / "staff.csv"
    file.write_text(
        f"姓名,账号,电话,职务,辖区,任期开始\n{name},{login},{phone},管理员,青禾区,2027-01-01\n", "utf-8"
    )
    db.session.rollback()
    done = inside.test_cli_runner().invoke(commands.people, ["import", str(file)])
    assert done.exit_code == 0, done.output
    assert not found_on("2027-01-02")
    if login:
        typed = {"login": login, "password": done.stdout.strip().rpartition(",")[2], "next": ""}
        visits.sends("", "/sign-in", **typed)
    visits = visits if login else Visits(inside, clock)
    assert "授予角色" in visits.sees("" if login else "admin", "/people/QH")
