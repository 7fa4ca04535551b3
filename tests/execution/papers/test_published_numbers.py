"""Private numbers that 2.0.0 published are listed on upgrade, and hiding removes them everywhere."""

import re
from datetime import timedelta

import pytest
from sqlalchemy import func, select

from builders import ledgers, papers
from builders.markers import extract_text, find_stored
from builders.money_checks import assert_records_are_sound
from builders.objections import Objecting
from builders.papers import FIRM, line, paper
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.papers import actions, booking, notices, outcome_actions, publishing, queries
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.private_numbers.queries import list_redactions
from micro_projects.extensions import db
from micro_projects.ops import migrations
from micro_projects.web.transactions import begin_write
from support.concurrency import reset_session
from support.one_migration import downgrade_alone, find_revision
from support.task_lists import list_named_steps

pytestmark = pytest.mark.founded

CARD, MOBILE, IDENTITY = "6222 0202 0011 2233 445", "１３８００００００５１", "44030319990101001X"
VOUCHER = "13912340007"
PRIVATE = rf"6222 ?0202|{MOBILE}|{IDENTITY}"
PAGE = "/c/FT-LH/private-numbers"


def confirm_unchecked(works):
    """Let the waiting papers count, as 2.0.0 did whatever they held."""
    with begin_write() as now:
        by, project = works.as_(papers.CONFIRMER), works.project
        waiting, noticed = queries.list_papers(queries.WAITING), notices.load_sources(project)
        for number, row in enumerate(waiting, db.session.scalar(select(func.max(Paper.number))) + 1):
            row.number, row.confirmed_by, row.confirmed_at = number, by.id, now
        db.session.flush()
        publishing.disclose_papers(project, waiting, now)
        booking.book(by, project, waiting, now)
        notices.post_notices(by, project, noticed, load_standing(project.id), now)
        outcome_actions.disclose_outcomes(project, now)
        publishing.notify_signers(project, waiting, now)


def upgrade():
    revision = find_revision("review_private_numbers")
    downgrade_alone(revision)
    migrations.upgrade(db.engine, revision)


def has_task(works):
    with works.app.test_request_context():
        return bool(list_named_steps("papers", works.as_("officer"), "project.review_numbers"))


def decide(works, visits, decision):
    code = list_redactions(works.project.place_id)[-1].code
    visits.presses("district", f"/redactions/{code}", f"/{decision}")
    reset_session()


def read_public(works):
    sign_due(works.app)
    project = f"/projects/{works.code}"
    paths = (
        *(
            project,
            f"{project}/payments",
            f"{project}/warranty",
            f"{project}/dossier.pdf",
            "/c/FT-LH/projects",
        ),
        *(f"/api/v1{project}", f"/api/v1{project}/progress", "/reports/FT-LH/2026/ledger.xlsx"),
        *("/open-data/FT-LH/2026/papers.csv", "/open-data/district.zip"),
        *(f"/evidence/{works.code}.zip", "/evidence/FT-LH/2026.zip"),
    )
    texts = {}
    for path in paths:
        answer = works.app.test_client().get(path, follow_redirects=True)
        assert answer.status_code == 200, path
        texts[path] = extract_text(answer.data)
    return texts


def test_hiding_removes_numbers_from_every_field_and_keeps_the_rest(approved, tmp_path):
    works, visits = approved, Objecting(approved)
    papers.record(works, paper(works, "contract", works.today() - timedelta(days=9), 9_000))
    receipts = [line(f"商店{CARD}", 8_000, invoice_number=IDENTITY)]
    typed = {"party": f"{FIRM}{CARD}", "payer": f"财务{CARD}", "text": f"已转入{CARD}", "lines": receipts}
    wrong, *_others = papers.enter(
        works,
        paper(
            works, "payment", yuan=8_000, deal=1, document_number=MOBILE, outsiders=[f"刘工{CARD}"], **typed
        ),
        paper(works, "acceptance", maintainer=f"物业{CARD}"),
    )
    confirm_unchecked(works)
    receipts = [line(FIRM, 9_000, invoice_number=IDENTITY)]
    right = paper(
        works, "payment", yuan=9_000, deal=1, party=typed["party"], document_number=VOUCHER, lines=receipts
    )
    with begin_write() as now:
        actions.withdraw(works.as_(papers.TYPIST), works.project, wrong, f"应付{CARD}", now, right)
    confirm_unchecked(works)
    ledgers.import_rows(works.as_("officer"), ledgers.FINISHED)
    with begin_write():
        db.session.scalars(select(ImportedProject)).one().contractor = f"王建{CARD}"
    marked = papers.load_marks([works.project.id])
    assert re.search(PRIVATE, read_public(works)[f"/projects/{works.code}"])

    upgrade()
    assert has_task(works)
    visits.presses("officer", PAGE, PAGE, public=VOUCHER)
    assert not has_task(works)
    assert_records_are_sound(works, tmp_path)
    decide(works, visits, "confirm")

    public = read_public(works)
    assert [path for path, text in public.items() if re.search(PRIVATE, text)] == []
    assert find_stored(PRIVATE, ("mask", "redaction_part.", "printout.")) == set()
    assert all(
        words in public[f"/projects/{works.code}"] for words in (f"{FIRM}（已遮盖）", "刘工（已遮盖）")
    )
    assert VOUCHER in public["/open-data/FT-LH/2026/papers.csv"]
    assert papers.load_marks([works.project.id]) == marked
    assert not has_task(works)
    assert_records_are_sound(works, tmp_path)


@pytest.mark.each_database
def test_a_declined_request_comes_back_and_the_number_can_stay(approved):
    works, visits = approved, Objecting(approved)
    papers.record(works, paper(works, "payment", yuan=100, document_number="202603050012"))
    upgrade()
    assert not has_task(works)
    (payment,) = papers.enter(works, paper(works, "payment", yuan=200, document_number=VOUCHER))
    confirm_unchecked(works)
    upgrade()
    visits.presses("officer", PAGE, PAGE)
    reset_session()
    assert payment.document_number == "（已遮盖）"

    decide(works, visits, "decline")
    assert has_task(works)
    visits.presses("officer", PAGE, PAGE, public=VOUCHER)
    reset_session()
    assert payment.document_number == VOUCHER
    assert not has_task(works)
