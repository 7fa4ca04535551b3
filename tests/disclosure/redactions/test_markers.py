"""A marker planted in users' text is on no page and in no export once it is hidden and redacted."""

from dataclasses import replace
from io import BytesIO

import pytest
from sqlalchemy import select

from builders import ledgers
from builders.corrections import CorrectionForms
from builders.markers import extract_text, find_stored
from builders.pictures import picture
from builders.proposals import TEXT
from builders.simplified import Batch
from builders.visitors import Visits
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.files.uploads import prepare_photo
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.moderation.review_actions import hide_at_once
from micro_projects.deliberation.moderation.rules import PostKey
from micro_projects.disclosure.log.models import ContentPart, Notice
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.proposals.photos.actions import add_photo
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.web.transactions import begin_write
from support.routes import addresses

pytestmark = [pytest.mark.founded, pytest.mark.integration]
MARKER = "鲸鲨"
SIGNED = {"content_part.body", "log_entry.sentence_facts"}
RECORD_PAGES = (
    *("/", "/proposals/{code}", "/proposals/{code}/versions/1", "/projects/{code}", "/letters"),
    *("/search?q={code}", "/pass-on/proposal/{code}", "/api/v1/proposals/{code}", "/api/v1/projects/{code}"),
)


def find_on_pages(pages, login, paths):
    client, found = pages.browser(login), []
    client.inspect = False
    for path in sorted(paths):
        with client.get(path) as response:
            assert response.status_code != 500, path
            found += [path] if MARKER in extract_text(response.data) else []
    return found


@pytest.fixture
def pages(inside, clock):
    return Visits(inside, clock)


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def proposal(batch):
    """An approved proposal with the marker in every field and in its photo's caption."""
    text = replace(TEXT, **{name: f"{MARKER}写在{spec.label}里的话" for name, spec in FIELD_SPECS.items()})
    marked = batch.review(replace(text, kind="service", estimate=Money.yuan(6_000)))
    batch.close_window()
    batch.clear_notice(marked, "D1")
    with begin_write() as now:
        photo = prepare_photo(BytesIO(picture(size=(40, 30))))
        add_photo(batch.as_("resident01"), marked, photo, f"{MARKER}的照片", now)
    batch.meet_conditions(marked)
    batch.carry_all()
    batch.clear_notice(marked, "D2")
    if marked.state != "selected":
        batch.carry_all()
    batch.clear_notice(marked, "D3")
    batch.approve(marked)
    return marked


@pytest.fixture
def imported(batch):
    ledgers.import_rows(CLOCK_ACTOR, ledgers.FINISHED.replace("南门", MARKER).replace("2024.7", "2026.1"))
    return db.session.scalars(select(ImportedProject)).one()


def test_hiding_and_redaction_reach_every_copy(inside, batch, proposal, imported, pages, tmp_path):
    options = select(Round.frozen_hash, RoundProject.code, RoundProject.text_hash, RoundProject.withdrawn)
    options = options.join(RoundProject, RoundProject.round_id == Round.id)
    ballot = db.session.execute(options).all()
    photo = f"/files/{db.session.scalar(select(File.token).where(File.alt.contains(MARKER)))}/{WIDTHS[0]}"
    own_pages = sorted(path.format(code=proposal.code) for path in RECORD_PAGES)
    assert find_on_pages(pages, "resident01", own_pages) == own_pages
    assert pages.browser("").get(photo).status_code == 200

    with begin_write() as now:
        causes = [
            hide_at_once(batch.as_("officer"), key, "insult", "辱骂邻居。", now).token
            for key in (PostKey("proposal", proposal.id), PostKey("imported_project", imported.id))
        ]
    assert find_stored(MARKER) == SIGNED
    assert find_on_pages(pages, "", own_pages) == []
    assert find_on_pages(pages, "resident01", ["/letters"]) == []
    assert find_on_pages(pages, "officer", ["/reports/FT-LH/2026/ledger.xlsx"]) == []
    assert "withheld.svg" in pages.browser("").get(photo).location

    for cause in causes:
        case = f"/redactions/{redaction_queries.list_requested(cause)[0].code}"
        pages.presses("district", case, "/confirm")
    assert find_stored(MARKER) == set()
    assert db.session.execute(options).all() == ballot
    assert db.session.query(ContentPart).filter_by(name="facts", body=None).count() == 0
    CorrectionForms(batch).assert_sound(tmp_path)

    paths = {address.path for address in addresses(inside) if address.path}
    paths |= {
        f"/notices/{code}{end}" for code in db.session.scalars(select(Notice.code)) for end in ("", ".pdf")
    }
    assert find_on_pages(pages, "", paths) == []
    exports = [path for path in paths if path.startswith("/reports/") or path.endswith("dossier.zip")]
    assert find_on_pages(pages, "officer", exports) == []


def test_redacting_each_entry_by_hand_reaches_the_stored_copies(proposal, imported, pages):
    parts = {}
    for part in db.session.scalars(select(ContentPart)):
        if MARKER.encode() in part.body:
            parts.setdefault(part.index, []).append(part.name)
    for index, names in parts.items():
        form = {"parts": names, "ground": "personal", "reference": "第四十七条"}
        case = pages.sends("officer", f"/disclosures/QH/{index}/withhold", **form)
        pages.sends("district", f"{case}/confirm")
    assert find_stored(MARKER) == {"file.alt"}  # the photo was not among them


def test_reversed_hiding_appeals_its_redactions_and_one_decision_restores_them(batch, pages, tmp_path):
    proposal = batch.review(replace(TEXT, kind="service", estimate=Money.yuan(6_000)))
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    title, hiding = proposal.title, {"ground": "insult", "reason": "辱骂邻居。"}
    review = pages.sends("officer", f"/words/proposal.{proposal.id}/hide", **hiding)
    cause = review.rpartition("/")[2]
    assert "已申请遮盖" in pages.browser("officer").get(review).text
    db.session.rollback()
    case = f"/redactions/{redaction_queries.list_requested(cause)[1].code}"
    assert review in pages.browser("district").get(case).text
    pages.presses("district", case, "/confirm")
    pages.sends("moderator", f"{review}/decide", outcome="keep", reason="隐藏错了。")
    assert "遮盖仍然有效" in pages.browser("resident01").get(review).text
    db.session.rollback()
    assert {
        len(redaction_queries.open_appeals(row.id)) for row in redaction_queries.list_in_force(cause)
    } == {1}
    assert pages.browser("officer2").get("/desk").text.count('data-step="redaction.decide_appeal"') == 1

    pages.sends("officer2", f"{case}/decide", upheld="yes")
    db.session.rollback()
    assert proposal.title == title
    assert db.session.query(ContentPart).filter_by(body=None).count() == 0
    CorrectionForms(batch).assert_sound(tmp_path)
