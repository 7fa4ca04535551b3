"""A duty goes to the living person who was meant."""

from datetime import date

import pytest
from onboarding.first_vote import _make_photo_upload
from onboarding.test_deaths import record_death
from onboarding.test_handover import OLD, PAGE, Council
from sqlalchemy import update

from builders.sole_community import PLACE
from micro_projects.community.people import actions, commands, staff_import
from micro_projects.community.people.identity import Newcomer, person_for
from micro_projects.community.people.models import Account
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.onboarding.plan import ListedPerson, Office, Plan
from micro_projects.onboarding.queries import drop_existing_roles
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration
PHONE = "13800000077"


@pytest.fixture
def council(app, clock):
    return Council(app, clock)


def test_login_that_is_a_neighbours_name_selects_nobody(council, app):
    with app.app_context(), begin_write():
        for name, login in (("孙财", "treasurer"), ("钱复", "孙财")):
            db.session.execute(
                update(Account).filter_by(person_id=council.find_person(name).id).values(login=login)
            )
    fields = {"giving-login": "孙财", "giving-role": "mediator", "giving-from_on": "2026-03-02"}
    assert 'data-refusal="login_or_name"' in council.post("admin", f"/people/{PLACE}/give", **fields).text


def test_handover_preview_names_the_person_whose_phone_cannot_be_checked(council):
    admin = council.people["admin"]
    form = admin.get(f"{PAGE}/new").form("/new")
    members = [f"{name} {PHONE}" if name == "孙财" else name for name in OLD]
    answers = form.values | {"members": "\n".join(members), "held_on": "2026-03-01"}
    preview = admin.client.post(form.action, data=answers, files=_make_photo_upload("scan"))
    assert "名单中的孙财将视为已登记的" in preview.text


@pytest.mark.each_database
def test_death_leaves_one_task_and_no_import_restores_the_duty(council, app, tmp_path):
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    record_death(council, "孙财", "worker", "affairs")
    desk = council.people["admin"].get("/desk").text
    assert "为已故人员的职务确定接任人" in desk
    assert "目前无人担任" not in desk
    assert "目前无人担任" in council.people["officer"].get("/desk").text

    with app.app_context(), begin_write() as now:
        treasurer = person_for(CLOCK_ACTOR, Newcomer("周账", phone=PHONE), now)
        actions.unmask_name(treasurer)
        place = place_queries.place(PLACE)
        key = (place.name,)
        actions.add_role_holding(CLOCK_ACTOR, place.id, treasurer, "mediator", date(2026, 1, 1), None, now)
    record_death(council, "周账", "worker", "affairs")
    file = tmp_path / "staff.csv"
    file.write_text(
        f"姓名,电话,职务,辖区,任期开始\n周账,{PHONE},finance,{PLACE},2026-04-01\n", encoding="utf-8"
    )
    with app.app_context():
        output = app.test_cli_runner().invoke(commands.import_people, [str(file)]).output
        office = Office(ListedPerson("周账", "", PHONE), "finance", "", key, date(2026, 4, 1), None)
        plan, _ = drop_existing_roles(Plan(key, offices=[office]), date(2026, 3, 2))
    assert "已登记为去世" in output
    assert council.list_holders("finance") == []
    assert [fault.why for fault in plan.faults] == [staff_import.DECEASED]
