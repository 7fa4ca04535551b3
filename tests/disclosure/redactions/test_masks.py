"""Masks overlap, can be lifted, follow later copies and leave the procedure and its hashes intact."""

from dataclasses import replace

import pytest
from sqlalchemy import select, update
from sqlalchemy.exc import DBAPIError

from builders.corrections import CorrectionForms
from builders.markers import find_stored
from builders.simplified import TEA, Batch
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.speeches import actions as speech_actions
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.disclosure.masks import actions, queries, signed_copies
from micro_projects.disclosure.masks.rules import HELD, HIDDEN, REDACTED, replace_phrases
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.portal.board import cache
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.actions import add_version
from micro_projects.proposals.proposal.models import ProposalVersion
from micro_projects.voting.rounds.models import RoundProject
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NAME = "钱某某"
NAMING = replace(
    TEA,
    title=f'{NAME}的"茶话会"',
    location=f"{NAME}家",
    problem=f"{NAME}每天下午在楼下吵闹，\n大家无法休息。",
)
BASIS = {"ground": "personal", "reference": "第四十七条"}
SIGNED = {"content_part.body", "log_entry.sentence_facts"}


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def pages(inside, clock):
    return Visits(inside, clock)


@pytest.fixture
def proposal(batch):
    """A proposal that names a neighbour, in a running D1 notice."""
    named = batch.review(NAMING)
    batch.close_window()
    return named


def hide(batch, row, login="moderator", ground="personal"):
    with begin_write() as now:
        actions.hide("review", row, row.place_id, now)
        signed_copies.request_redaction(batch.as_(login), "review", ground, now)


def restore(batch):
    with begin_write() as now:
        signed_copies.withdraw_requests(batch.as_("affairs"), "review", now)
        actions.lift("review")


def redact(pages, text):
    """Redact the first part that is exactly this text, and return the redaction's page."""
    db.session.rollback()
    part = db.session.scalar(select(ContentPart).filter_by(body=text.encode()).order_by(ContentPart.index))
    case = pages.sends("officer", f"/disclosures/QH/{part.index}/withhold", parts=[part.name], **BASIS)
    pages.sends("district", f"{case}/confirm")
    db.session.rollback()
    return case


def test_short_text_is_replaced_only_where_it_is_quoted():
    assert replace_phrases("同意把提案“提案”列入", ["提案"], HIDDEN) == f"同意把提案“{HIDDEN}”列入"


@pytest.mark.each_database
def test_copies_made_while_hidden_get_the_text_back(batch, proposal, tmp_path):
    hide(batch, proposal, "officer")
    requested = set(db.session.scalars(select(Redaction.index).filter_by(state="requested")))
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    batch.carry_all()
    batch.clear_notice(proposal, "D2")
    if proposal.state != "selected":
        batch.carry_all()
    batch.clear_notice(proposal, "D3")
    batch.approve(proposal)
    project, option = (
        db.session.scalars(select(Project)).one(),
        db.session.scalars(select(RoundProject)).one(),
    )
    assert (project.title, option.title, option.text_hash) == (HIDDEN, HIDDEN, NAMING.hash())
    assert find_stored(NAME) <= SIGNED
    parts = db.session.scalars(select(ContentPart))
    assert {part.index for part in parts if NAME.encode() in part.body} == requested
    CorrectionForms(batch).assert_sound(tmp_path)
    restore(batch)
    assert (project.title, project.location, option.title) == (NAMING.title, NAMING.location, NAMING.title)
    assert set(db.session.scalars(select(Redaction.state))) == {"declined"}
    assert find_stored(HIDDEN) <= {*SIGNED, "minutes.paragraphs", "letter.facts"}
    assert findings() == []


def test_hiding_during_a_session_keeps_its_motion_valid(batch, proposal, pages):
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    council = batch.council
    council.convene()
    council.open(14)
    council.open_item(1)
    hide(batch, proposal)
    assert find_stored(NAME) <= SIGNED
    council.call(1)
    council.vote(1, yes=range(1, 15))
    council.declare(1)
    assert council.hall.items[0].state == "decided"


def test_version_added_while_held_is_hashed_as_written(batch):
    held = batch.submitted(NAMING)
    with begin_write() as now:
        actions.hide("review", held, held.place_id, now, held=True)
        version = add_version(held, replace(proposal_queries.version(held.id, 1).words, kind="goods"), 1, now)
    assert (version.title, version.text_hash) == (HELD, replace(NAMING, kind="goods").hash())
    hide(batch, held)
    assert (version.title, find_stored(NAME)) == (HIDDEN, set())
    assert NAMING.problem in queries.list_originals("review")
    with pytest.raises(DBAPIError, match="proposal_version_no_update"), begin_write():
        db.session.execute(update(ProposalVersion).values(title="别的"))
    restore(batch)
    assert version.words == replace(NAMING, kind="goods")


def test_another_proposal_with_the_same_text_is_untouched(batch, pages):
    first, second = batch.review(NAMING), batch.review(NAMING, "resident02")
    batch.close_window()
    hide(batch, first)
    assert "决定是否请求遮盖" in pages.sees("officer", "/desk")
    case = pages.presses("officer", "/redactions/copies/review", "/review", **BASIS).path
    assert "决定是否请求遮盖" not in pages.sees("officer", "/desk")
    pages.sends("officer", f"{case}/confirm", 403)
    pages.sends("district", f"{case}/confirm")
    assert NAME not in pages.sees("", f"/proposals/{first.code}").replace(NAMING.title, "")
    assert NAMING.location in pages.sees("", f"/proposals/{second.code}")
    assert db.session.query(ContentPart).filter_by(body=NAMING.title.encode()).count() == 1


def test_officer_can_leave_signed_copies_that_have_no_legal_ground(batch, proposal, pages):
    hide(batch, proposal, "officer", "advertising")
    pages.sees("worker1", "/redactions/copies/review", 403)
    pages.sends("officer", "/redactions/copies/review", leave="1")
    assert "决定是否请求遮盖" not in pages.sees("officer", "/desk")
    assert db.session.query(Redaction).count() == 0


def test_text_returns_only_when_both_hiding_and_redaction_end(batch, proposal, pages):
    hide(batch, proposal)
    case = redact(pages, NAMING.title)
    restore(batch)
    assert proposal_queries.version(proposal.id, 1).words == replace(NAMING, title=REDACTED)
    pages.sends("resident01", f"{case}/appeal", text="应当公开。")
    pages.presses("officer2", case, "/decide", upheld="yes")
    db.session.rollback()
    assert proposal_queries.version(proposal.id, 1).words == NAMING


def test_cached_board_drops_a_redacted_title_at_once(batch, proposal, pages, monkeypatch):
    monkeypatch.setattr(cache, "LARGE_BATCH", 1)
    assert NAME in repr(cache.load_public_rows(batch.cycle, batch.now))
    redact(pages, NAMING.title)
    assert NAME not in repr(cache.load_public_rows(batch.cycle, batch.now))


def test_redaction_reaches_the_copies_in_corrections(batch, proposal, pages, tmp_path):
    forms = CorrectionForms(batch)
    corrected = {"proposals-0-text-problem": NAMING.problem.replace("休息", "休习")}
    forms.correct("worker1", "FT-LH-2026-D1", "notice", corrected)
    assert "吵闹" in pages.sees("", "/corrections/FT-LH-2026-D1")
    redact(pages, NAMING.problem)
    assert find_stored("吵闹") == set()
    forms.assert_sound(tmp_path)


def test_rewritten_proposal_is_shown_while_its_old_version_stays_hidden(batch):
    rewritten = batch.submitted(NAMING)
    hide(batch, rewritten)
    with begin_write() as now:
        version = add_version(rewritten, TEA, rewritten.author_id, now)
        actions.hide("rewrite", rewritten, rewritten.place_id, now, held=True)
        actions.supersede("review")
        assert rewritten.title == HELD
        actions.lift("rewrite")
    assert (rewritten.title, version.words, find_stored(NAME)) == (TEA.title, TEA, set())


def hide_and_redact(pages, proposal):
    """Return the pages of the review and of the confirmed redaction."""
    review = pages.sends(
        "officer", f"/words/proposal.{proposal.id}/hide", ground="insult", reason="辱骂邻居。"
    )
    db.session.rollback()
    case = f"/redactions/{db.session.scalar(select(Redaction.code))}"
    pages.sends("district", f"{case}/confirm")
    return review, case


def test_review_that_outlasts_the_redaction_can_still_restore_the_text(inside, clock, batch, proposal, pages):
    review, case = hide_and_redact(pages, proposal)
    batch.pass_days(21)
    assert set(db.session.scalars(select(Redaction.state))) == {"hidden"}
    clock.forward(db.session.scalar(select(Redaction.due_at)) - clock.at)  # before the next extension
    pages = Visits(inside, clock)
    assert db.session.scalar(select(ModerationReview.office)) == "district"
    pages.sends("district", f"{review}/decide", outcome="keep", reason="隐藏错了。")
    pages.sends("officer2", f"{case}/decide", upheld="yes")
    db.session.rollback()
    assert proposal_queries.version(proposal.id, 1).words == NAMING
    assert db.session.query(ContentPart).filter_by(body=None).count() == 0


def test_redaction_is_destroyed_once_the_hiding_is_final(batch, proposal, pages):
    review, _case = hide_and_redact(pages, proposal)
    pages.sends("moderator", f"{review}/decide", outcome="hide", ground="insult", reason="确是辱骂。")
    batch.pass_days(35)
    assert set(db.session.scalars(select(Redaction.state))) == {"destroyed"}


def test_missed_deadlines_alert_both_offices_and_redact_nothing(inside, clock, batch, proposal):
    def count_alerts():
        alerts = db.session.query(Notification).filter(Notification.msgid.contains("超过办理期限"))
        return alerts.filter_by(person_id=batch.as_("district").id).count()

    hide(batch, proposal)
    batch.pass_days(1)
    assert count_alerts() == 0
    batch.pass_days(9)
    assert (count_alerts(), db.session.query(Redaction).count()) == (1, 0)
    Visits(inside, clock).sends("officer", "/redactions/copies/review", **BASIS)
    batch.pass_days(10)
    assert count_alerts() == 2
    assert set(db.session.scalars(select(Redaction.state))) == {"requested"}


@pytest.mark.each_database
def test_hidden_speech_leaves_the_minutes_and_the_same_words_of_another_stay(inside, clock, batch, tmp_path):
    council = batch.council
    council.convene("楼道照明")
    council.open(14)
    council.open_item(1)
    for number in (1, 2):
        member = council.member(number)
        chair = council.moderator
        session = council.session
        with begin_write() as now:
            speech_actions.ask(member, session, member.id, "speech", now)
            speech = db.session.scalar(select(Speech).filter_by(person_id=member.id))
            speech_actions.give(chair, session, speech, "", now)
            speech_actions.write_down(chair, session, speech, "三栋的王某是个无赖。", now)
            speech_actions.end(chair, session, speech, now)
    council.put_off(1)
    council.close()
    council.draw()
    council.sign()
    pages = Visits(inside, clock)
    minutes = f"/sessions/{session.code}/minutes"
    pages.sends("officer", f"/words/speech.{speech.id}/hide", ground="insult", reason="辱骂邻居。")
    assert pages.sees("", minutes).count("王某") == 1
    db.session.rollback()
    pages.sends("district", f"/redactions/{db.session.scalar(select(Redaction.code))}/confirm")
    assert pages.sees("", minutes).count("王某") == 1
    db.session.rollback()
    replacement = db.session.scalar(select(ContentPart.body).filter_by(name="copy-minutes")).decode()
    assert (replacement.count("王某"), replacement.count(REDACTED)) == (1, 1)
    CorrectionForms(batch).assert_sound(tmp_path)
