"""A batch's panel supplies every project with supervisors, and no vacancy is a dead end."""

import io
from collections import Counter
from datetime import timedelta

import pytest
from sqlalchemy import select, update

from builders import papers
from builders.oversight import VOLUNTEERS, SupervisionScenario
from builders.purchases import ProjectForms
from builders.simplified import Batch
from micro_projects.community.people.models import Account, RoleHolding, RollEntry
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.recusals.models import Recusal
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import integrity, queries
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.supervisors import supervision_actions
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = pytest.mark.founded
FIRST, SECOND, THIRD = VOLUNTEERS[:3]


@pytest.fixture
def works(inside, clock, founded):
    scenario = SupervisionScenario(inside, clock, founded)
    scenario.begin(Ruleset(procedure="simplified", by_kind=True, supervisor_panel=True))
    return scenario


@pytest.fixture
def forms(works):
    return ProjectForms(works)


@pytest.fixture
def no_stand_ins(works):
    members = select(RoleHolding.person_id).where(RoleHolding.role == "council_member")
    staff = [works.person(login) for login in ("moderator", "worker1", "officer", "finance", "affairs")]
    with begin_write() as now:
        accounts = update(Account).where(Account.person_id.in_(members), Account.person_id.not_in(staff))
        db.session.execute(accounts.values(closed_at=now))


def fund(works, count=1):
    return [
        works.born(Money.yuan(6_000), "service", f"resident{number + 1:02d}").code for number in range(count)
    ]


def volunteer(works, *logins):
    for login in logins:
        with begin_write() as now:
            supervision_actions.consent(works.as_(login), works.project, now)


def list_supervisors(works, code):
    works.code = code
    return works.seated()


def list_tasks(works, login):
    return [task.endpoint for task in list_package_tasks("oversight", works.as_(login), works.now)]


def count_entries():
    return Counter(db.session.scalars(select(LogEntry.kind)).all())


def share_household(works, *logins):
    with begin_write():
        entries = update(RollEntry).where(RollEntry.person_id.in_(map(works.person, logins)))
        db.session.execute(entries.values(household="9-901"))


def assert_seats_verify(works, folder):
    works.pass_days(0.01)
    path = folder / "evidence.zip"
    path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert [
        fault for check, fault in verify(str(path), to=io.StringIO()).faults if check in ("seats", "lot")
    ] == []
    assert list(integrity.seats()) == []


def test_volunteers_take_projects_in_rotation_without_staff(works, forms):
    codes = fund(works, 4)
    assert f'/projects/{works.code}/supervise"' in forms.open("").html
    assert list_tasks(works, FIRST) == ["oversight.call"]
    assert "您已经报名" in forms.submit(FIRST, "/supervise", declared="y").text
    assert list_tasks(works, FIRST) == []
    volunteer(works, SECOND, THIRD)
    works.pass_days(5)

    expected = [[FIRST, SECOND], [SECOND, THIRD], [THIRD, FIRST], [FIRST, SECOND]]
    assert [list_supervisors(works, code) for code in codes] == expected
    assert list_tasks(works, "worker1") == []
    assert "轮流安排" in forms.open("", "/oversight").text
    assert list(integrity.seats()) == []
    with pytest.raises(Refused, match="no_draw_needed"):
        works.prepared()


@pytest.mark.integration
@pytest.mark.each_database
def test_more_volunteers_than_seats_need_one_draw_for_the_batch(works, forms, tmp_path):
    codes = fund(works, 2)
    volunteer(works, *VOLUNTEERS, "resident21")
    works.pass_days(5)
    assert works.seated() == []
    assert list_tasks(works, "worker1") == ["oversight.lot"]

    due = (works.now + timedelta(hours=1)).astimezone(ZONE)
    forms.submit("worker1", "/supervise/lot", number_source="福彩3D", number_due_at=f"{due:%Y-%m-%dT%H:%M}")
    assert list_tasks(works, "worker1") == []
    volunteer(works, "resident23")
    works.pass_days(0.1)
    (draw,) = queries.lots(works.cycle_id)
    for login in ("worker1", "affairs"):
        forms.sign_in(login).submit(f"/lots/{draw.code}", "/number", number="385")

    assert "第2位候补" in forms.open("resident23", "/supervise").text
    assert len({login for code in codes for login in list_supervisors(works, code)} - {"resident23"}) == 4
    assert_seats_verify(works, tmp_path)


@pytest.mark.integration
def test_withdrawal_that_leaves_enough_seats_cancels_the_draw(works, forms):
    fund(works)
    volunteer(works, *VOLUNTEERS, "resident21")
    works.pass_days(5)
    forms.submit(FIRST, "/supervise", action="/withdraw")
    works.pass_days(0.01)
    assert works.seated() == [SECOND, THIRD]
    assert list_tasks(works, "worker1") == []
    volunteer(works, FIRST)
    assert "第1位候补" in forms.open(FIRST, "/supervise").text
    with pytest.raises(Refused, match="already_in"):
        volunteer(works, FIRST)


@pytest.mark.integration
def test_council_member_stands_in_when_all_volunteers_have_a_conflict(works, tmp_path):
    fund(works)
    share_household(works, "resident01", FIRST)
    volunteer(works, "resident01", FIRST)
    works.pass_days(5)
    assert [seat.tier for seat in queries.seats(works.project.id)] == ["council"]
    volunteer(works, SECOND)
    works.pass_days(0.01)
    assert works.seated()[1:] == [SECOND]
    assert_seats_verify(works, tmp_path)


@pytest.mark.integration
def test_a_member_who_was_recused_from_the_proposal_does_not_stand_in(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified", supervisor_panel=True))
    proposal = batch.review()
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    for kind in ("D2", "D3"):
        batch.carry_all()
        batch.clear_notice(proposal, kind)
    item_id = db.session.scalar(select(AgendaItem.id).filter_by(subject_id=proposal.id))
    impartial = batch.as_("council03").id
    with begin_write() as now:
        recusal = {"item_id": item_id, "source": "declared", "reason": "亲属经营此类生意", "at": now}
        recused = queries.council(proposal.path, now) - {impartial}
        db.session.add_all(Recusal(person_id=person_id, **recusal) for person_id in recused)
    batch.approve(proposal)
    batch.pass_days(7)
    assert queries.serving(project_queries.project(proposal.code).id) == {impartial}


@pytest.mark.integration
def test_vacancy_blames_nobody_and_ends_with_a_late_volunteer(works, forms, no_stand_ins):
    fund(works)
    works.pass_days(5)
    works.pass_days(60)
    assert (count_entries()["supervision.vacancy"], count_entries()["supervision.overdue"]) == (1, 0)
    assert list(project_queries.list_open_tasks(works.project.id)) == []
    assert (list_tasks(works, "worker1"), list_tasks(works, FIRST)) == (
        ["oversight.project"],
        ["oversight.call"],
    )
    assert "邀请居民报名" in forms.open("", "/oversight").text

    volunteer(works, FIRST)
    works.pass_days(0.01)
    assert (works.seated(), list_tasks(works, "worker1")) == ([FIRST], [])


@pytest.mark.integration
@pytest.mark.each_database
def test_settlement_frees_a_member_who_was_at_the_limit(works, forms, no_stand_ins):
    codes = fund(works, 4)
    volunteer(works, FIRST)
    works.pass_days(5)
    assert [list_supervisors(works, code) for code in codes] == [[FIRST], [FIRST], [FIRST], []]
    works.code = codes[0]
    papers.reimburse(works)
    works.pass_days(0.05)
    assert list_supervisors(works, codes[3]) == [FIRST]


@pytest.mark.integration
def test_supervisor_who_resigns_or_acquires_an_interest_is_replaced(works, forms):
    fund(works)
    volunteer(works, *VOLUNTEERS[:4])
    works.pass_days(5)
    forms.submit(FIRST, "/oversight", action="/leave")
    assert works.seated() == [SECOND, THIRD]
    share_household(works, "resident01", SECOND)
    works.pass_days(1)
    assert works.seated() == [THIRD, VOLUNTEERS[3]]


@pytest.mark.integration
def test_silent_supervisors_stay_until_somebody_can_take_over(works, forms, no_stand_ins):
    works.born(Money.yuan(20_000), "goods")
    volunteer(works, FIRST, SECOND)
    works.pass_days(5)
    works.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    works.pass_days(20)
    assert works.seated() == [FIRST, SECOND]
    volunteer(works, THIRD)
    works.pass_days(0.01)
    assert works.seated() == [SECOND, THIRD]


@pytest.mark.integration
@pytest.mark.each_database
def test_database_rejects_a_supervisor_who_never_volunteered(works):
    fund(works)
    works.pass_days(5)
    seat = Supervisor(
        project_id=works.project.id,
        person_id=works.person(FIRST),
        tier="resident",
        rank=9,
        state="reserve",
        state_since=works.now,
    )
    with pytest.raises(Exception, match="supervisor_drawn refused"), begin_write():
        db.session.add(seat)


@pytest.mark.integration
def test_late_volunteer_first_joins_the_projects_that_have_only_a_stand_in(works, forms, tmp_path):
    codes = fund(works, 5)
    volunteer(works, FIRST)
    works.pass_days(5)
    text = forms.open(FIRST, "/oversight").text
    assert "代任监督员" in text
    assert "轮流安排的居民监督员" not in text
    assert "了解职责并报名" not in text
    assert "了解职责并报名" in forms.open(SECOND, "/oversight").text
    for path in ("/supervise", "/supervise/guide"):
        duties = forms.open(SECOND, path).text
        assert "核对照片和票据" in duties
        assert "小时" not in duties

    volunteer(works, SECOND)
    works.pass_days(0.01)
    assert [SECOND in list_supervisors(works, code) for code in codes] == [True, False, False, True, True]
    assert_seats_verify(works, tmp_path)
