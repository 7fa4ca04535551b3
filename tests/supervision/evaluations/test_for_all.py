"""Under `evaluation_for_all`, every eligible resident's answer counts, and staff's entries are shown apart."""

import pypdfium2
import pytest
from sqlalchemy import func, select, update
from sqlalchemy.exc import DBAPIError

from builders.money_checks import assert_records_are_sound
from builders.projects import Works
from builders.purchases import ProjectForms
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.evaluations import answer_actions, answer_box, notifications, queries
from micro_projects.supervision.evaluations.answer_actions import Answers
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside, clock, founded):
    """A project under the standard procedure, whose evaluation has just opened."""
    works = Works(inside, clock, founded)
    works.begin(Ruleset(evaluation_for_all=True, evaluation_asked=10))
    works.oversee()
    works.born().registered().to_the_end()
    works.pass_days(31)
    return works


def enter_answers(works, invitees, solved, *, confirmed=True):
    for invitee in invitees:
        with begin_write() as now:
            answer_actions.record(
                works.as_("worker1"), works.project, invitee.asked.slip, Answers(solved, 4), now
            )

    if confirmed:
        ProjectForms(works).sign_in("affairs").submit(
            f"/projects/{works.code}/evaluation/confirm", "/confirm"
        )


def count_reminders():
    return db.session.scalar(select(func.count()).where(Notification.msgid == notifications.REMINDED))


@pytest.mark.essential
@pytest.mark.each_database
def test_whole_roll_is_invited_without_a_draw_and_exclusions_stay(works, tmp_path):
    evaluation = queries.newest(works.project.id)
    roll = set(
        db.session.scalars(
            select(RollEntry.person_id).filter_by(place_id=works.project.place_id, removed_at=None)
        )
    )
    excluded = roll & queries.find_excluded(works.project)
    assert excluded
    assert {invitee.person_id for invitee in queries.list_invitees(evaluation.id)} == roll - excluded
    assert works.lots() == []

    with begin_write() as now:
        answer_actions.answer(people_queries.actor(min(excluded), now), works.project, Answers(True, 5), now)
    enter_answers(works, queries.list_invitees(evaluation.id)[:10], solved=True)
    works.answered(0, 1)  # replaces the first entry
    with pytest.raises(DBAPIError, match="evaluation_closed"), begin_write():
        db.session.execute(update(Evaluation).values(asked=Evaluation.asked + 1))
    works.pass_days(8)
    assert count_reminders() == 0
    works.pass_days(8)

    evaluation = queries.newest(works.project.id)
    assert (evaluation.answers, evaluation.yes, evaluation.own_answers) == (10, 9, 1)
    assert (evaluation.staff_answers, evaluation.staff_yes) == (9, None)  # or the one own answer would show
    assert_records_are_sound(works, tmp_path)


def test_roll_is_reminded_while_a_verdict_lacks_answers(works):
    works.answered(9).pass_days(8)
    assert count_reminders() == queries.newest(works.project.id).asked - 9


@pytest.mark.parametrize(("is_erased", "staff_yes"), [(False, 4), (True, None)])
def test_staff_entries_get_their_own_result_unless_one_was_unlinked(works, is_erased, staff_yes):
    invitees = queries.list_invitees(queries.newest(works.project.id).id)[-6:]
    enter_answers(works, invitees[:4], solved=True)
    enter_answers(works, invitees[4:], solved=False)
    if is_erased:
        with begin_write():
            answer_box.unlink_answers_of(invitees[0].person_id)
    works.answered(3, 2).pass_days(16)
    evaluation = queries.newest(works.project.id)
    assert (evaluation.yes, evaluation.staff_answers, evaluation.staff_yes) == (7, 6, staff_yes)


def test_questionnaires_are_printed_for_one_page_of_the_roll(works):
    slips = [invitee.asked.slip for invitee in queries.list_invitees(queries.newest(works.project.id).id)]
    worker = ProjectForms(works).sign_in("worker1")
    form = worker.get(f"/projects/{works.code}/evaluation/asked?after=100").form("/slips")
    document = pypdfium2.PdfDocument(worker.client.post(form.action, data=form.values).content)
    text = "".join(page.get_textpage().get_text_range() for page in document)
    assert [slip for slip in slips if slip in text] == slips[100:200]


@pytest.mark.each_database
def test_answers_that_staff_typed_count_only_once_somebody_else_confirms_them(works, tmp_path):
    invitees = queries.list_invitees(queries.newest(works.project.id).id)[-11:]
    enter_answers(works, invitees, solved=True, confirmed=False)
    with begin_write():
        answer_box.unlink_answers_of(invitees[-1].person_id)  # closing an account confirms nothing
    url = f"/projects/{works.code}/evaluation/confirm"
    typist, checker = (ProjectForms(works).sign_in(login) for login in ("worker1", "affairs"))
    assert url not in typist.get("/desk").html
    assert url in checker.get("/desk").html
    codes = checker.get(url).form("/confirm").choices["chosen"]
    assert len(codes) == 10
    with pytest.raises(Refused, match="nothing_to_confirm"), begin_write() as now:
        answer_actions.confirm(works.as_("worker1"), works.project, codes, now)

    works.clock.forward(queries.newest(works.project.id).closes_at - works.clock.at)
    works.pass_days(1)  # the count waits for the last day's entries
    ProjectForms(works).sign_in("affairs").submit(url, "/confirm", chosen=codes[:3])
    works.pass_days(14)

    evaluation = queries.newest(works.project.id)
    assert (evaluation.answers, evaluation.solved, evaluation.unconfirmed) == (3, None, 7)
    notice = ProjectForms(works).sign_in("affairs").get(f"/notices/{works.code}-E5").text
    assert "另有7份工作人员代录的回答未经他人确认" in notice
    assert_records_are_sound(works, tmp_path)


def test_open_rating_leads_the_home_page_until_the_resident_has_answered(works, client):
    forms = ProjectForms(works)
    link = f'href="/projects/{works.code}/evaluate" data-main-action'
    assert link in client.get("/").text
    assert link in forms.sign_in("resident20").get("/").html
    with begin_write() as now:
        answer_actions.answer(works.as_("resident20"), works.project, Answers(True, 5), now)
    assert link not in forms.sign_in("resident20").get("/").html
