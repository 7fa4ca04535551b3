"""The auditor's grid and review strip never tick a step that was not held, or not checked."""

from datetime import timedelta

import pytest
from lxml import html
from neighbourhood.problem_reports.test_urgent import Neighbourhood, order_urgent_project
from sqlalchemy import select

from builders.corrections import CorrectionForms
from builders.ledgers import FINISHED, import_rows
from builders.projects import Works
from builders.simplified import Batch
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.reports.compliance import rules
from micro_projects.reports.compliance.rules import Cell, Check
from micro_projects.reports.review import mark_rules
from micro_projects.reports.review.glance import load_glance
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.flags.examination_queries import Entry
from micro_projects.supervision.audits.flags.procedure.rows import ProcedureLead
from micro_projects.supervision.audits.queue.leads import CHECKS, QueuedLead
from micro_projects.web.transactions import begin_write
from support import voids
from support.statements import record_statements
from support.terms import takes_office
from support.voting import VotingScenario


def build_cell(note="", **results):
    return Cell({name: Check(passed, "") for name, passed in results.items()}, "", note=note)


@pytest.mark.parametrize(
    ("cell", "mark", "with_lead"),
    [
        (build_cell(done=True, on_time=True), "done", "doubt"),
        (build_cell(done=True, on_time=False), "late", "late"),
        (build_cell(on_time=False, posted=False), "fault", "fault"),
        (build_cell(done=False), "fault", "fault"),
        (build_cell(done=None), "pending", "doubt"),
        (build_cell(rules.AWAITS_RATIFICATION), "pending", "doubt"),
        (build_cell(rules.IMPORTED), "unchecked", "unchecked"),
        (build_cell(rules.URGENT), "none", "none"),
    ],
)
def test_step_is_marked_by_its_checks_and_leads(cell, mark, with_lead):
    assert mark_rules.mark_steps([cell, cell], {1}) == [mark, with_lead]


def test_project_takes_its_worst_mark_and_any_lead_puts_it_in_doubt():
    assert mark_rules.mark_project(["late", "fault", "done"], 0) == "fault"
    assert mark_rules.mark_project(["done", "unchecked"], 0) == "unchecked"
    assert mark_rules.mark_project(["done", "none"], 1) == "doubt"


def test_project_with_a_finding_is_worse_than_one_in_doubt_and_keeps_a_breach():
    assert mark_rules.mark_project(["done"], 0, 1) == "finding"
    assert mark_rules.mark_project(["doubt"], 1, 1) == "finding"
    assert mark_rules.mark_project(["fault"], 0, 1) == "fault"


def read_page(story, path="/audit", login="auditor"):
    return html.fromstring(Visits(story.app, story.clock).opens(login, path).html)


def read_marks(page):
    """Return the marks of the grid's first project, and the text beside its title."""
    row = page.xpath("//*[@id='glance']//tbody/tr")[0]
    return [mark.get("class").rpartition("-")[2] for mark in row.find_class("verdict")], row[0].text_content()


def read_strip(story, code):
    (strip,) = read_page(story, f"/audit/projects/{code}").find_class("cycle-marked")
    return [step.get("class").split()[1].removeprefix("is-") for step in strip.xpath("ol/li/div")]


@pytest.fixture
def works(inside, clock, founded):
    """Its projects skipped the discussions, so that those have no record."""
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder


@pytest.mark.founded
def test_area_without_projects_has_no_grid(works):
    assert not read_page(works).find_class("glance")
    assert Visits(works.app, works.clock).browser("auditor").get("/audit/grid").location == "/audit"


@pytest.mark.founded
def test_imported_project_is_not_checked(works):
    import_rows(works.as_("officer"), FINISHED)
    marks, title = read_marks(read_page(works))
    assert marks[:6] == ["unchecked"] * 6
    assert rules.IMPORTED in title


@pytest.mark.founded
@pytest.mark.each_database
def test_missing_steps_are_breaches_and_a_paused_or_terminated_project_says_so(works):
    works.to_execution()
    assert read_marks(read_page(works))[0][:6] == ["fault"] * 6
    assert read_strip(works, works.code) == ["next"] * 6 + ["now"]
    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "连日下雨", works.today() + timedelta(9), now
        )
    assert "暂停实施" in read_marks(read_page(works))[1]
    assert read_strip(works, works.code)[6] == "paused"
    works.terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    assert "已终止" in read_marks(read_page(works))[1]
    assert read_strip(works, works.code)[6] == "stopped"


@pytest.mark.founded
def test_urgent_projects_first_four_steps_do_not_apply(inside, clock, founded, client):
    here = Neighbourhood(inside, clock, founded)
    here.begin()
    order_urgent_project(here, client)
    here.pass_days(30)
    page = read_page(here)
    marks, title = read_marks(page)
    assert marks[:5] == ["none"] * 4 + ["pending"]
    assert "应急项目" in title
    code = page.xpath("//*[@id='glance']//tbody//a/@href")[0].rpartition("/")[2]
    assert read_strip(here, code)[:6] == ["skipped"] * 4 + ["next", "past"]


@pytest.mark.founded
@pytest.mark.essential
def test_large_grid_has_its_own_page_which_only_the_areas_auditors_see(works, monkeypatch):
    works.born()
    marks = read_marks(read_page(works))
    monkeypatch.setattr(stored_results, "FROM_PROJECTS", 1)
    page = read_page(works)
    assert not page.xpath("//*[@id='glance']//table")
    (url,) = page.xpath("//a[@data-loads='glance']/@href")
    assert read_marks(read_page(works, url)) == marks
    takes_office(works.founded, "resident50", "auditor", "FT-XM")
    visits = Visits(works.app, works.clock)
    assert visits.browser("officer").get(url).status_code == 403
    assert visits.browser("resident50").get(url).location == "/audit"


@pytest.mark.founded
def test_auditor_of_two_areas_can_choose_either(works):
    works.born()
    for place in ("FT-XM", "FT-LH"):
        takes_office(works.founded, "resident50", "auditor", place)
    page = read_page(works, login="resident50")
    assert works.project.title in read_marks(page)[1]
    assert page.xpath("//a[@href='/audit?area=FT-XM']")


@pytest.mark.founded
def test_grid_needs_no_more_queries_for_more_projects(works):
    visits = Visits(works.app, works.clock)
    counts = []
    for titles in (["修补路面"], ["更换路灯", "粉刷楼道", "补种绿化"]):
        for title in titles:
            works.born(title=title)
        visits.sees("auditor", "/audit")
        with record_statements() as statements:
            visits.sees("auditor", "/audit")
        counts.append(len(statements))
    assert counts[0] == counts[1]


@pytest.mark.founded
def test_equal_shares_winner_has_its_vote_checked_and_the_loser_has_no_row(inside, clock, founded):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle(rule="mes")
    story.advance({"长者饭堂": 60_000, "花园长椅": 20_000})
    story.freeze()
    winner = story.codes[0]
    story.to(voids.adopted(story, [[winner]] * 20).gate_unconfirmed_at)
    voids.approve(story, winner)
    page = read_page(story)
    assert page.xpath("//*[@id='glance']//tbody/tr/th/a/text()") == ["长者饭堂"]
    assert read_marks(page)[0][4] in ("done", "doubt")
    assert read_strip(story, winner)[4:] == ["past", "past", "now"]


@pytest.mark.founded
def test_meeting_lead_marks_the_step_decided_there_and_a_corrected_title_shows(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review()
    code = proposal.code
    CorrectionForms(batch).correct("worker1", code, "title", {"title": "长者茶画会"})
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    for kind in ("D2", "D3"):
        batch.carry_all()
        batch.clear_notice(proposal, kind)
    batch.approve(proposal)

    def list_doubts(meeting):
        entry = Entry(ProcedureLead("meeting.short", [code], record=meeting), "", [])
        lead = QueuedLead(CHECKS["doubtful_meeting"], entry, {code: None})
        with inside.test_request_context():
            (line,) = load_glance(load_scope("QH", 2026), [lead], clock.now()).lines
        assert (line.row.title, line.lead_count) == ("长者茶画会", 1)
        return [step for step, mark in enumerate(line.marks) if mark == "doubt"]

    meetings = [
        meeting.code for meeting in db.session.scalars(select(CouncilSession).order_by(CouncilSession.id))
    ]
    assert [list_doubts(meeting) for meeting in (*meetings, "FT-LH-2026-S99")] == [[2], [4], []]
