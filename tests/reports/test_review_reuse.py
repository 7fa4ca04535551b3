"""In a large district, the auditor's pages read the last search for leads and say how old it is."""

from datetime import timedelta

import pytest

from builders.bank import Bank
from builders.visitors import Visits
from micro_projects.community.people.data_retention.actions import forget_person
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.reports.review.preparation import prepare_results
from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.queue.referrals import announce_leads
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.transactions import begin_write
from support.statements import record_statements
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HASTY = 'data-lead="hasty"'


@pytest.fixture
def bank(inside, clock, founded, monkeypatch):
    monkeypatch.setattr(stored_results, "FROM_PROJECTS", 1)
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    builder.to_execution()
    return builder


@pytest.fixture
def visits(inside, clock):
    return Visits(inside, clock)


def prepare(app):
    db.session.rollback()
    while prepare_results(app):
        pass


def list_files(app):
    return sorted((app.extensions["settings"].home / "cache" / "checks").iterdir())


@pytest.mark.each_database
def test_pages_read_the_schedulers_results_in_both_languages(bank, visits):
    prepare(bank.app)
    stored = {path: path.stat().st_mtime_ns for path in list_files(bank.app)}
    pages = [("auditor", "/audit"), ("auditor", "/audit/grid"), ("auditor", f"/audit/projects/{bank.code}")]
    for language, age in (("zh", "疑点比对于"), ("en", "These leads were found on")):
        for login, url in (*pages, ("district", "/audit/referred")):
            visits.browser(login).set_cookie("lang", language, domain="127.0.0.1")
            assert age in visits.sees(login, url), url
    assert {path: path.stat().st_mtime_ns for path in list_files(bank.app)} == stored
    with record_statements() as statements:
        prepare(bank.app)
    assert len(statements) <= 2


def test_new_lead_waits_for_the_button_but_notes_are_current(bank, visits, clock):
    review = f"/audit/projects/{bank.code}"
    assert "尚未比对" not in visits.sees("auditor", review)
    clock.forward(timedelta(minutes=1))
    bank.paid("advance", 4_000)
    page = visits.opens("auditor", review)
    assert (HASTY in page.html, "尚未比对" in page.html) == (False, True)

    link = page.html.partition('href="/audit/flags/missing_notice')[2].partition('"')[0].replace("&amp;", "&")
    visits.sends("auditor", f"/audit/flags/missing_notice{link}", note="已核对纸质公示。")
    examined = 'class="audit-lead" data-lead="missing_notice"'
    assert (examined in page.html, examined in visits.opens("auditor", review).html) == (False, True)

    visits.sends("officer", "/audit/search", 403)
    page = visits.presses("auditor", review, "/audit/search")
    assert (HASTY in page.html, "尚未比对" in page.html) == (True, False)


def search_hourly(bank):
    db.session.rollback()
    announce_leads(bank.app)


def wait_without_scheduler(bank):
    bank.clock.forward(stored_results.LIFETIME)


def restore_backup(bank):
    with begin_write() as now:
        web_hookspecs.backup_restored.emit(now, now)


def erase_person(bank):
    with begin_write() as now:
        forget_person(CLOCK_ACTOR, bank.as_("resident50").id, now)


def damage_files(bank):
    for path in list_files(bank.app):
        path.write_bytes(path.read_bytes()[:100])


@pytest.mark.parametrize(
    "event", [search_hourly, wait_without_scheduler, restore_backup, erase_person, damage_files]
)
def test_page_searches_at_once_after(bank, event):
    prepare(bank.app)
    bank.paid("advance", 4_000)
    event(bank)
    assert HASTY in Visits(bank.app, bank.clock).opens("auditor", "/audit").html


def test_hidden_title_leaves_the_pages_and_the_disk(bank, visits):
    prepare(bank.app)
    title = bank.project.title
    assert title in visits.sees("auditor", "/audit/grid")
    assert any(title.encode() in path.read_bytes() for path in list_files(bank.app))
    with begin_write() as now:
        proposal = db.session.get_one(Proposal, bank.project.proposal_id)
        mask_actions.hide("review", proposal, proposal.place_id, now)
    db.session.rollback()
    prepare_results(bank.app)
    assert not any(title.encode() in path.read_bytes() for path in list_files(bank.app))
    assert title not in visits.sees("auditor", "/audit/grid") + visits.sees("auditor", "/audit")


def test_auditor_of_another_area_gets_none_of_the_stored_leads(bank, visits):
    takes_office(bank.founded, "resident50", "auditor", "FT-XM")
    prepare(bank.app)
    assert bank.code in visits.opens("auditor", "/audit").html
    assert bank.code not in visits.opens("resident50", "/audit").html
