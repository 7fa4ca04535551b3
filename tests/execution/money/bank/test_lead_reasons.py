"""Each signature on a contract's payment needs a reason while a high lead stands."""

import pytest
from sqlalchemy import select

from builders.visitors import Visits
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags.examination_models import FlagExamination
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_verifying_releasing_and_ordering_despite_arranged_bids_need_a_reason(bank):
    bank.born().registered().procuring().quoted(contractor1=16_000, contractor2=17_000, contractor3=18_000)
    bank.awarded().contracted().executing().with_account().confirmed()
    payment = f"/projects/{bank.code}/payments/{bank.requested('advance', 4_000)}"
    visits = Visits(bank.app, bank.clock)
    steps = (
        ("worker1", payment, "/verify"),
        ("finance", payment, "/release"),
        ("finance", "/c/FT-LH/bank/orders/new", "/new"),
    )
    for login, path, end in steps:
        form = visits.opens(login, path).form(end, frozenset({"lead_reason"}))
        browser = visits.browser(login)
        assert read_refusal(browser.post(form.action, data=form.values).text) == "lead_reason_missing"
        page = visits.presses(login, path, end, lead_reason=f"已核实{end}")
        if "preview-seen" in page.html:
            visits.presses(login, page, end)
    db.session.rollback()
    notes = db.session.scalars(select(FlagExamination).order_by(FlagExamination.id)).all()
    assert [note.note for note in notes] == [f"已核实{end}" for _login, _path, end in steps]
    queue = visits.sees("auditor", "/audit")
    assert all(note.note in queue for note in notes)
