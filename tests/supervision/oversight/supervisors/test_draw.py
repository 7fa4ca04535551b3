"""Drawing supervisors (X2): eligibility, seats, reserves and replacement."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from builders.oversight import VOLUNTEERS, SupervisionScenario
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.community.inbox import queries as inbox_queries
from micro_projects.community.people import actions as people_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.kernel import random_draw as kernel_random_draw
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.supervisors import seat_actions, supervision_actions
from micro_projects.web.transactions import begin_write
from support.lookups import count_unread
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def refusal_code(action, *args) -> str:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(*args, now)
    return caught.value.refusal.code


def disclosed_kinds(works: SupervisionScenario) -> list[str]:
    return [entry.kind for entry in log_queries.entries_of(works.project.ref)]


@pytest.mark.fast
def test_funded_project_opens_call_for_supervisors_and_subscribes_author(works: SupervisionScenario) -> None:
    works.born()
    call = queries.supervision(works.project.id)
    assert call.consent_until > works.now
    assert "supervision.open" in disclosed_kinds(works)
    assert works.person("resident01") in inbox_queries.followers(works.project.id)


@pytest.mark.fast
def test_draw_seats_two_supervisors_with_reserves_and_is_reproducible(works: SupervisionScenario) -> None:
    works.drawn()
    assert len(works.seated()) == rules.SEATS
    assert len(works.standing_by()) == len(VOLUNTEERS) - rules.SEATS
    assert execution_hookspecs.find_project_supervisors(works.project.id) == {
        works.person(p) for p in works.seated()
    }
    for login in works.seated():
        assert works.as_(login).holds(frozenset({"supervisor"}), works.project.path)
    draw = queries.lots(works.project.id)[0]
    places = log_queries.draw_entrants(draw.id)
    order = kernel_random_draw.order_of(
        kernel_random_draw.seed_of(draw.population_hash, draw.log_root, "385"), [p.code for p in places]
    )
    member = {p.code: p.member_id for p in places}
    assert [member[code] for code in order] == [s.person_id for s in queries.seats(works.project.id)]
    assert {"lot.prepared", "supervision.population", "lot.drawn", "supervision.seats"} <= set(
        disclosed_kinds(works)
    )
    assert count_unread(works.person(works.seated()[0])) >= 2


def test_reserve_volunteers_are_notified_of_draw_result(works: SupervisionScenario) -> None:
    works.drawn()
    visits = Visits(works.app, works.clock)
    assert "您本次未被抽中" in visits.sees(works.standing_by()[0], "/letters")
    assert "您本次未被抽中" not in visits.sees(works.seated()[0], "/letters")


def test_author_cannot_volunteer_as_supervisor(works: SupervisionScenario) -> None:
    works.born()
    assert refusal_code(supervision_actions.consent, works.as_("resident01"), works.project) == "interested"


@pytest.mark.parametrize(
    ("login", "code"),
    [("neighbour01", "not_on_roll"), ("contractor1", "not_on_roll"), ("worker1", "not_on_roll")],
)
def test_person_not_on_roll_cannot_volunteer(works: SupervisionScenario, login: str, code: str) -> None:
    works.born()
    assert refusal_code(supervision_actions.consent, works.as_(login), works.project) == code


@pytest.mark.parametrize("role", sorted(rules.NOT_FREE))
def test_project_staff_cannot_volunteer_even_as_residents(works: SupervisionScenario, role: str) -> None:
    works.born()
    with begin_write() as now:
        people_actions.add_role_holding(
            works.as_("admin"),
            works.founded.community,
            works.person("resident11"),
            role,
            works.today(),
            None,
            now,
        )
    assert refusal_code(supervision_actions.consent, works.as_("resident11"), works.project) == "handles_it"
    resting = replace(works.as_("resident11"), holdings=(), resting=works.as_("resident11").holdings)
    assert refusal_code(supervision_actions.consent, resting, works.project) == "handles_it"


def test_volunteer_who_became_staff_is_excluded_from_draw(works: SupervisionScenario) -> None:
    works.called()
    with begin_write() as now:
        people_actions.add_role_holding(
            works.as_("admin"),
            works.founded.community,
            works.person("resident11"),
            "worker",
            works.today(),
            None,
            now,
        )
    draw = works.prepared()
    assert works.person("resident11") not in queries.candidates(draw.id)


def test_volunteer_with_new_conflict_of_interest_is_skipped_in_draw(works: SupervisionScenario) -> None:
    works.called()
    works.registered().procuring().quoted().awarded()
    draw = works.prepared()
    assert works.person("resident13") in queries.candidates(draw.id)
    link_to_bidder(works, "resident13")
    works.numbered(draw)
    assert "resident13" not in works.seated() + works.standing_by()


def test_repeated_or_late_volunteering_and_withdrawal_are_refused(works: SupervisionScenario) -> None:
    works.born()
    with begin_write() as now:
        supervision_actions.consent(works.as_("resident11"), works.project, now)
    assert refusal_code(supervision_actions.consent, works.as_("resident11"), works.project) == "already_in"
    with begin_write() as now:
        supervision_actions.withdraw(works.as_("resident11"), works.project, now)
    assert refusal_code(supervision_actions.withdraw, works.as_("resident11"), works.project) == "not_in"
    with begin_write() as now:
        supervision_actions.consent(works.as_("resident11"), works.project, now)
    works.pass_days(5)
    assert refusal_code(supervision_actions.withdraw, works.as_("resident11"), works.project) == "call_over"
    assert refusal_code(supervision_actions.consent, works.as_("resident12"), works.project) == "call_over"


def test_draw_cannot_be_prepared_while_call_is_open(works: SupervisionScenario) -> None:
    works.born()
    due = works.now + timedelta(days=1)
    assert (
        refusal_code(seat_actions.prepare_lot, works.as_("moderator"), works.project, "3D", due)
        == "call_running"
    )


def test_draw_requires_a_future_public_number(works: SupervisionScenario) -> None:
    works.called()
    call = (seat_actions.prepare_lot, works.as_("moderator"), works.project, "3D", works.now)
    assert refusal_code(*call) == "number_known"


def test_new_draw_is_refused_while_one_is_pending_or_seats_are_filled(works: SupervisionScenario) -> None:
    works.called()
    draw = works.prepared()
    due = works.now + timedelta(days=1)
    call = (seat_actions.prepare_lot, works.as_("moderator"), works.project, "3D", due)
    assert refusal_code(*call) == "lot_waits"
    works.numbered(draw)
    due = works.now + timedelta(days=1)
    assert (
        refusal_code(seat_actions.prepare_lot, works.as_("moderator"), works.project, "3D", due) == "no_seat"
    )


@pytest.mark.parametrize("login", ["resident11", "officer", "worker9", "moderator9", "admin"])
def test_only_local_worker_or_moderator_can_prepare_draw(works: SupervisionScenario, login: str) -> None:
    works.called()
    due = works.now + timedelta(days=1)
    assert refusal_code(seat_actions.prepare_lot, works.as_(login), works.project, "3D", due) == "not_allowed"


def test_council_members_fill_seats_when_too_few_residents_volunteer(works: SupervisionScenario) -> None:
    works.drawn(("resident11",))
    assert works.seated()[0] == "resident11"
    assert works.seated()[1].startswith("council")
    assert len(works.standing_by()) >= rules.SEATS


def test_council_members_take_all_seats_when_nobody_volunteers(works: SupervisionScenario) -> None:
    works.drawn(())
    assert all(login.startswith("council") for login in works.seated())


def test_resigning_supervisor_is_replaced_by_next_reserve(works: SupervisionScenario) -> None:
    works.drawn()
    first, second = works.seated()
    following = works.standing_by()[0]
    with begin_write() as now:
        seat_actions.leave(works.as_(first), works.project, now)
    assert works.seated() == [second, following]
    assert not works.as_(first).holds(frozenset({"supervisor"}), works.project.path)
    assert refusal_code(seat_actions.leave, works.as_(first), works.project) == "not_allowed"


def test_overdue_supervisors_are_replaced_only_while_reserves_remain(works: SupervisionScenario) -> None:
    works.drawn(VOLUNTEERS[:4])
    gone, next_two = works.seated(), works.standing_by()
    with begin_write() as now:
        execution_hookspecs.supervisor_overdue.emit(works.project.id, "cosign", works.as_("worker1"), now)
    assert works.seated() == next_two
    with begin_write() as now:
        execution_hookspecs.supervisor_overdue.emit(works.project.id, "cosign", works.as_("worker1"), now)
    assert works.seated() == next_two
    assert not set(gone) & set(works.seated())


def test_vacancy_without_reserves_needs_new_draw_and_delay_is_disclosed(works: SupervisionScenario) -> None:
    works.drawn(VOLUNTEERS[:4])
    for login in [*works.seated(), *works.standing_by()][:3]:
        with begin_write() as now:
            seat_actions.leave(works.as_(login), works.project, now)
    assert len(works.seated()) == 1
    assert queries.supervision(works.project.id).lot_due_at is not None
    works.pass_days(12)
    works.pass_days(0.1)
    assert disclosed_kinds(works).count("supervision.overdue") == 1
    works.numbered(works.prepared())
    assert len(works.seated()) == rules.SEATS


def test_overdue_first_draw_is_disclosed_once(works: SupervisionScenario) -> None:
    works.called()
    works.pass_days(20)
    works.pass_days(0.1)
    works.pass_days(0.1)
    assert disclosed_kinds(works).count("supervision.overdue") == 1


@pytest.mark.parametrize(
    "statement",
    [
        "INSERT INTO supervisor (project_id, person_id, lot_id, tier, rank, state, state_since) "
        "SELECT s.project_id, j.author_id, s.lot_id, 'resident', 99, 'reserve', s.state_since "
        "FROM supervisor s JOIN project j ON j.id = s.project_id LIMIT 1",
        "INSERT INTO supervisor (project_id, person_id, lot_id, tier, rank, state, state_since) "
        "SELECT project_id, (SELECT max(id) FROM person), lot_id, tier, 98, 'reserve', state_since "
        "FROM supervisor LIMIT 1",
        "INSERT INTO supervisor (project_id, person_id, lot_id, tier, rank, state, state_since) "
        "SELECT project_id, (SELECT max(id) FROM person), lot_id, tier, 98, 'serving', state_since "
        "FROM supervisor LIMIT 1",
        "UPDATE supervisor SET state = 'serving' WHERE state = 'ended'",
        "UPDATE supervisor SET person_id = 1",
        "DELETE FROM supervisor",
        "UPDATE supervision_candidate SET tier = 'resident'",
    ],
)
def test_database_rejects_tampering_with_supervisor_records(
    works: SupervisionScenario, statement: str
) -> None:
    works.drawn()
    with begin_write() as now:
        seat_actions.leave(works.as_(works.seated()[0]), works.project, now)
    with pytest.raises(Exception, match="refused"), begin_write():
        db.session.execute(db.text(statement))


def test_database_rejects_seating_project_author_as_supervisor(works: SupervisionScenario) -> None:
    works.drawn()
    seat = db.session.scalars(db.select(Supervisor).where(Supervisor.state == "reserve")).first()
    assert seat is not None
    number, person = seat.id, seat.person_id
    with begin_write():
        db.session.execute(db.text("UPDATE project SET author_id = :p"), {"p": person})
    with pytest.raises(Exception, match="seat_not_own refused"), begin_write():
        db.session.execute(db.text("UPDATE supervisor SET state = 'serving' WHERE id = :i"), {"i": number})


def test_draw_task_disappears_when_project_is_terminated(works: SupervisionScenario, client) -> None:
    draw = works.called().prepared()
    page = f"/lots/{draw.code}"
    assert find_task_lines(works.as_("worker1"), works.now, "公开抽签")
    works.terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    assert works.project.state == "terminated"
    assert not find_task_lines(works.as_("worker1"), works.now, "公开抽签")
    assert "无需再抽" in client.get(page).text
    works.numbered(draw)  # from pages that were open before
    assert not queries.seats(works.project.id)
