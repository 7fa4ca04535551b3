"""A price that is found wrong after the vote: the voted sum stays, and is marked wherever it is shown."""

import re
from datetime import timedelta
from hashlib import sha256

import pytest
from sqlalchemy import select

from builders.corrections import CorrectionForms
from builders.objections import latest_notice
from builders.purchases import make_uploads
from builders.simplified import Batch
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.simulation.downloads import iter_texts
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.extensions import db

pytestmark = [pytest.mark.founded, pytest.mark.integration]

ROUND = "FT-LH-2026-R1"
MARK = re.compile(r"¥6,000(\.00)?（已更正为¥5,400(\.00)?）")


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def forms(batch):
    return CorrectionForms(batch)


@pytest.fixture
def proposal(batch):
    """A proposal of ¥6,000 that waits for the council's deciding vote."""
    reviewed = batch.review()
    batch.close_window()
    batch.clear_notice(reviewed, "D1")
    batch.meet_conditions(reviewed)
    batch.carry_all()
    batch.clear_notice(reviewed, "D2")
    return reviewed


def correct_price(forms, proposal, price="5400"):
    forms.correct("officer", proposal.code, "voted_price", {"price": price})
    forms.confirm("finance", proposal.code)
    forms.works.go_to(forms.works.now + timedelta(minutes=5))


def test_notices_are_printed_and_posted_again(batch, forms, proposal):
    batch.carry_all()
    batch.go_to(batch.now + timedelta(minutes=5))
    make_due(batch.app)
    shortlist, result = (f"/notices/{latest_notice(proposal, kind).code}" for kind in ("D2", "D3"))
    posted = forms.read(f"{result}.pdf").file
    correct_price(forms, proposal)
    for path in (f"{shortlist}.pdf", f"{result}/poster.pdf", f"{result}/large.pdf"):
        assert forms.read(path).file.startswith(b"%PDF"), path
    sheet = forms.read(f"{result}.pdf").file
    assert sheet != posted
    qr_target = forms.read(f"/v/QH/{latest_notice(proposal, 'D3').log_index}")
    assert "¥5,400.00" in forms.read(qr_target.link("/corrections/FT-LH-2026-D3")).text
    forms.sign_in("worker1").submit(
        f"{result}/report", files=make_uploads("photo"), board="北门", photo_alt="公示"
    )
    db.session.rollback()
    report = select(LogEntry).filter_by(kind="notice.posted").order_by(LogEntry.index.desc())
    facts = page_queries.facts_of(page_queries.parts(db.session.scalars(report).first()))
    assert facts["sheet"] == sha256(sheet).hexdigest()
    assert "¥5,400.00" in forms.read(forms.read(result).link("/corrections/FT-LH-2026-D3")).text


def test_voted_sum_is_marked_wherever_it_stands_for_the_price(batch, forms, proposal):
    batch.carry_all()
    correct_price(forms, proposal)
    make_due(batch.app)
    notices = [f"/notices/{latest_notice(proposal, kind).code}" for kind in ("D2", "D3")]
    pages = [*notices, f"/proposals/{proposal.code}/opinion", f"/pass-on/round/{ROUND}"]
    pages += [f"/rounds/{ROUND}", f"/rounds/{ROUND}/result", "/pass-on/notice/FT-LH-2026-D3"]
    assert [path for path in pages if not MARK.search(forms.read(path).text)] == []
    assert MARK.search(forms.read(f"/proposals/{proposal.code}").html.partition("key-figures")[2][:200])
    assert "价格¥6,000.00（已更正" in "".join(forms.read(notices[0]).text.split())
    for path in (f"{notice}.pdf" for notice in notices):
        (text,) = dict(iter_texts(path, forms.read(path).file)).values()
        assert MARK.search("".join(text.split())), path
    batch.clear_notice(proposal, "D3")
    for path in (f"/proposals/{proposal.code}/decision", "/bulk/FT-LH-2026/approval"):
        assert MARK.search(forms.read(path, "officer").text), path

    correct_price(forms, proposal, "6000")
    assert [path for path in pages if "（已更正为" in forms.read(path).text] == []


def test_result_notice_marks_a_price_that_was_corrected_before_it(batch, forms, proposal):
    correct_price(forms, proposal)
    batch.carry_all()
    assert MARK.search(forms.read(f"/notices/{latest_notice(proposal, 'D3').code}").text)
