"""How long a notice stays on the board, and whether recording its posting needs a photo."""

from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from builders.cycles import opened
from builders.page_navigation import Person
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db

pytestmark = [pytest.mark.founded, pytest.mark.not_posted, pytest.mark.integration]
NOTICE, TABLE = "/notices/FT-LH-2026-C1", "/bulk/FT-LH-2026/posting"


def print_notices(app):
    sign_due(app)
    make_due(app)
    db.session.rollback()


def read_pages_and_sheet(app):
    print_notices(app)
    worker = Person(app, "worker1")
    sheet = PdfReader(BytesIO(worker.client.get(f"{NOTICE}.pdf").data))
    texts = [worker.open(url).text for url in (NOTICE, f"{NOTICE}/report", TABLE)]
    return ["".join(text.split()) for text in (*texts, "".join(page.extract_text() for page in sheet.pages))]


def test_pages_and_sheet_give_fifteen_days_that_restart_after_a_late_posting(inside, clock, founded):
    opened(founded, clock.now())
    texts = read_pages_and_sheet(inside)
    assert all("须张贴至2026年3月18日" in text for text in texts)
    assert "公示截止：2026年3月9日" in texts[-1]
    clock.forward(timedelta(days=3))
    Person(inside, "worker1").press(f"{NOTICE}/report", "登记已张贴并公开", board="东门")
    assert all("须张贴至2026年3月21日" in text for text in read_pages_and_sheet(inside))


def test_photo_is_optional_whatever_the_stored_rules_say(inside, clock, founded):
    opened(founded, clock.now(), Ruleset(posting_photo_optional=False))
    print_notices(inside)
    worker = Person(inside, "worker1")
    worker.press(TABLE, "登记并公开", board="东门")
    assert "东门" in worker.open(NOTICE).text
