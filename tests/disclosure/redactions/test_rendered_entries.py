"""On the data of release 1.2.0: hidden text is rendered nowhere, and a redaction leaves the rest readable."""

import io
from pathlib import Path

import pytest
from sqlalchemy import select, update

from builders.markers import extract_text, find_stored
from micro_projects.community.people import queries as people_queries
from micro_projects.db.engine import create_engine
from micro_projects.deliberation.moderation import post_queries, review_actions
from micro_projects.demo import snapshot
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks import actions, queries
from micro_projects.disclosure.masks.models import Mask, ShownPart
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import integrity
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.activities.models import Activity
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.server.scheduler import tick
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.web.transactions import begin_write
from support.upgrades import run_upgrade_steps

pytestmark = pytest.mark.integration
RELEASED = Path(__file__).parents[2] / "migrations" / "data" / "1.2.0.tar.xz"
RAMP, OTHER, ALARM = 5, 6, 7
"""Proposals of 2025. The ramp and the alarm became projects."""
HIDDEN_BEFORE = 70
REDACTED_BEFORE = 34


@pytest.fixture
def clock(home):
    return ManualClock(snapshot.unpack(home, file=RELEASED))


@pytest.fixture
def database_url(home, clock):
    url = f"sqlite:///{home / snapshot.DATABASE}"
    engine = create_engine(url)
    migrations.upgrade(engine)
    engine.dispose()
    return url


@pytest.fixture
def read(inside, client):
    def read_page(path):
        response = client.get(path)
        assert response.status_code == 200, path
        return extract_text(response.data).replace("\r\n ", "")

    client.inspect = False
    run_upgrade_steps()
    tick(inside)
    return read_page


def load_actor(login, now):
    return people_queries.actor(people_queries.account(login).person_id, now)


def read_title(proposal_id):
    return queries.read_original(db.session.get_one(Proposal, proposal_id), "title")


def hide(proposal_id):
    with begin_write() as now:
        return review_actions.hide_at_once(
            load_actor("officer", now),
            post_queries.get_post("proposal", proposal_id).key,
            "personal",
            "写了住址。",
            now,
        ).token


def confirm(cause):
    with begin_write() as now:
        request = redaction_queries.list_requested(cause)[0]
        redaction_actions.confirm(
            load_actor("district", now), request, db.session.get_one(Log, request.log_id), now
        )
    return request


def verify_year(app, folder):
    db.session.rollback()
    sign_due(app)
    db.session.rollback()
    (folder / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH/2025")))
    report = verify(str(folder / "bundle.zip"), to=io.StringIO())
    assert not report.faults
    return report


def test_two_redacted_projects_leave_shared_records_readable_and_verifiable(inside, read, tmp_path):
    ramp, other, alarm = map(read_title, (RAMP, OTHER, ALARM))
    vote = db.session.scalar(
        select(Round).join(RoundProject, RoundProject.round_id == Round.id).filter_by(proposal_id=RAMP)
    ).code
    shared = [
        *(f"/notices/FT-LH-2025-{name}" for name in ("D1", "D1.json", "D1.pdf", "D2", "D3")),
        *(f"/rounds/{vote}/{name}" for name in ("round.json", "result.json", "records.pb", "result")),
        "/api/v1/notices/FT-LH-2025-D1",
        "/open-data/FT-LH/2025/proposals.csv",
        "/sessions/FT-LH-2025-S02/minutes",
        "/projects/FT-LH-2025-001/dossier.pdf",
    ]

    def assert_shown_without(*titles):
        for path in shared:
            text = read(path)
            assert other in text, path
            assert not any(title in text for title in titles), path
        award = read("/notices/FT-LH-2025-001-E1")
        assert "69,600" in award
        assert "以占位文字代替" in award
        assert ramp not in award + read("/c/FT-LH/notices.atom") + read("/c/FT-LH/notices")

    assert ramp in read("/open-data/FT-LH/2025/proposals.csv")  # now cached
    first = hide(RAMP)
    assert_shown_without(ramp)
    before = verify_year(inside, tmp_path)
    request = confirm(first)
    second = hide(ALARM)
    confirm(second)
    assert_shown_without(ramp, alarm)
    # Stored sheets are not served, and are erased with the sealed parts.
    assert find_stored(f"{ramp}|{alarm}") == {"notice_sheet.pdf"}
    after = verify_year(inside, tmp_path)
    for check in ("council", "tally"):
        assert after.checked[check] == before.checked[check] > 0

    # The first minutes come back on appeal, and with them the signed title of the second project.
    with begin_write() as now:
        redaction_actions.appeal(load_actor("resident01", now), request, "应当公开。", now)
        redaction_actions.decide_appeal(load_actor("officer2", now), request, True, now)
        actions.lift(first)
    dossier = read(shared[-1])
    assert ramp in dossier
    assert alarm not in dossier
    assert queries.list_masks(second)[0].pending_ground == "personal"
    assert [finding for check in integrity.CHECKS for finding in check()] == []


def test_earlier_masks_and_other_posts_reach_what_is_rendered_from_the_log(read):
    title = read_title(HIDDEN_BEFORE)
    assert title not in read("/proposals/FT-LH-2026B3-001")
    assert read_title(REDACTED_BEFORE) not in read("/notices/FT-LH-2026-D1.pdf")
    sealed, replaced = (
        db.session.query(ContentPart).filter_by(**values).count()
        for values in ({"name": "minutes", "body": None}, {"name": "copy-minutes"})
    )
    assert replaced == sealed > 0
    activity = db.session.scalar(select(Activity).order_by(Activity.id.desc()))
    finding = db.session.scalar(select(Finding).filter_by(about_kind="project"))
    words = finding.text.replace(" ", "")
    calendar = f"/c/{activity.project.code[:5]}/sessions.ics"
    assert f"LOCATION:{HIDDEN}" not in read(calendar)
    with begin_write() as now:
        actions.lift(db.session.scalar(select(Mask.cause).filter_by(row_key=str(HIDDEN_BEFORE))))
        for row in (activity, finding):
            actions.hide(row.__tablename__, row, row.place_id, now)
    assert title in read("/proposals/FT-LH-2026B3-001")
    assert read(calendar).count(f"LOCATION:{HIDDEN}") == 1
    logged = select(LogEntry.index).filter_by(kind="finding.raised", subject_code=finding.about_code)
    page = f"/disclosures/QH/{db.session.scalar(logged.order_by(LogEntry.index))}/parts/words"
    assert words not in read(page)
    with begin_write():
        actions.narrow("finding", [words[:6]])
    assert HIDDEN + words[6:12] in read(page)
    assert not list(integrity.check_shown_parts())
    with begin_write():
        db.session.execute(update(ShownPart).filter_by(name="words").values(body=b"invented"))
    assert len(list(integrity.check_shown_parts())) == 1
