"""A council whose members all hold an office still gets its projects supervised and paid."""

import pytest
from sqlalchemy import select, update

from builders import papers
from builders.corrections import CorrectionForms
from builders.oversight import VOLUNTEERS, SupervisionScenario
from builders.papers import load_marks
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.models import Account
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import queries
from micro_projects.supervision.oversight.panel import naming_actions
from micro_projects.supervision.oversight.supervisors import supervision_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
REVIEWER, AUDITOR, CASHIER = "council02", "council08", "council14"  # three households
FORM = "/supervise/stand-in"


@pytest.fixture
def works(inside, clock, founded):
    works = approve_project(inside, clock, founded)
    works.pass_days(5)
    return works


def approve_project(inside, clock, founded, **rules):
    works = SupervisionScenario(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, supervisor_panel=True, **rules))
    works.born(Money.yuan(6_000), "service", "resident01")
    for login, role in ((REVIEWER, "district"), (AUDITOR, "auditor"), (CASHIER, "finance")):
        give_role(works, login, role)
    with begin_write() as now:
        path = works.project.path
        members = queries.council(path, now) | queries.neighbouring_council(path, now)
        free = members - queries.list_barred_by_role(path, now)
        db.session.execute(update(Account).where(Account.person_id.in_(free)).values(closed_at=now))
    return works


def give_role(works, login, role):
    with begin_write() as now:
        add_role_holding(
            CLOCK_ACTOR, works.founded.community, works.person(login), role, works.today(), None, now
        )


def name_member(works, login, by="moderator"):
    with begin_write() as now:
        naming_actions.name_stand_in(works.as_(by), works.project, works.person(login), now)


def test_named_reviewer_supervises_a_project_to_acceptance(works, tmp_path):
    forms = CorrectionForms(works)
    assert works.seated() == []
    assert FORM in forms.open("moderator", "/oversight").html
    forms.submit("moderator", FORM, person=str(works.person(REVIEWER)), agreed="y")
    assert db.session.scalars(select(LogEntry.kind)).all().count("supervision.vacancy") == 2
    assert "代任监督员" in forms.open("", "/oversight").text
    assert FORM not in forms.open("moderator", "/oversight").html
    assert "当前无法指定" in forms.open("moderator", FORM).text
    works.pass_days(2)
    acceptance = papers.paper(works, "acceptance", signers=[REVIEWER])
    papers.record(works, acceptance)
    assert "no_supervisor" not in load_marks([works.project.id]).get(acceptance.id, ())
    forms.assert_sound(tmp_path)


def test_nobody_who_handles_money_is_named_and_the_auditor_comes_last(works):
    for login in (CASHIER, AUDITOR, "moderator", "worker1", "resident01"):
        with pytest.raises(Refused, match="cannot_stand_in"):
            name_member(works, login)
    with pytest.raises(Refused, match="not_allowed"):
        name_member(works, REVIEWER, by="worker1")
    name_member(works, REVIEWER)
    give_role(works, REVIEWER, "finance")
    works.pass_days(1)
    name_member(works, AUDITOR)
    assert works.seated() == [AUDITOR]


def test_nobody_is_named_once_a_resident_has_volunteered(works):
    with begin_write() as now:
        supervision_actions.consent(works.as_(VOLUNTEERS[0]), works.project, now)
    with pytest.raises(Refused, match="no_stand_in_needed"):
        name_member(works, REVIEWER)


def test_one_naming_covers_a_streamlined_batch_at_once_and_leaves_the_call_open(inside, clock, founded):
    works = approve_project(inside, clock, founded, streamlined=True)
    first = works.project.id
    second = works.born(Money.yuan(3_000), "goods", "resident02", "添置长椅").project.id
    name_member(works, REVIEWER)
    reviewer = works.person(REVIEWER)
    assert queries.serving(first) == queries.serving(second) == {reviewer}

    own = works.born(Money.yuan(3_000), "goods", REVIEWER, "添置书架").project.id
    later = works.born(Money.yuan(3_000), "goods", "resident03", "添置花盆").project.id
    works.pass_days(0.01)
    assert (queries.serving(own), queries.serving(later)) == (set(), {reviewer})

    with begin_write() as now:
        supervision_actions.consent(works.as_(VOLUNTEERS[0]), works.project, now)
    works.pass_days(5)
    assert queries.serving(first) == {reviewer, works.person(VOLUNTEERS[0])}
