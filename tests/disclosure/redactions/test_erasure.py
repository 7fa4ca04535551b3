"""Erasing a person reaches what they wrote or received in private, and the originals of their redacted text."""

from datetime import timedelta
from functools import partial
from runpy import run_path

import pytest
from sqlalchemy import delete, func, select, text, update
from sqlalchemy.exc import DBAPIError

from builders.markers import find_stored
from builders.objections import Objecting
from builders.simplified import Batch
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.data_retention.actions import forget_person
from micro_projects.community.people.data_retention.rules import ERASED, KEPT
from micro_projects.community.people.models import PersonKey
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.moderation import post_queries, review_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks import erasure
from micro_projects.disclosure.masks.models import MaskedText
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal.rules import Text
from micro_projects.web.transactions import begin_write
from support.code import ROOT
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
find_anywhere = partial(find_stored, ignored=())


def build_text(marker):
    fields = ("title", "problem", "wish", "location", "beneficiaries")
    return Text(
        **{name: f"{marker}的{name}在这里" for name in fields}, kind="goods", estimate=Money.yuan(900)
    )


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


def erase(batch, login):
    with begin_write() as now:
        forget_person(CLOCK_ACTOR, batch.as_(login).id, now)


def erase_before_upgrading(batch, login):
    """Destroy only the key, as earlier releases did, and then run the migration's statements."""
    migration = run_path(str(next(ROOT.glob("migrations/versions/*_erase_private_writing.py"))))
    with begin_write() as now:
        keys = update(PersonKey).filter_by(person_id=batch.as_(login).id)
        db.session.execute(keys.values(wrapped=None, destroyed_at=now))
        for statement in migration["ERASURES"]:
            db.session.execute(text(statement.format(gone=migration["GONE"], erased=ERASED)))


def count_notifications(person_id):
    return db.session.scalar(select(func.count(Notification.id)).filter_by(person_id=person_id))


@pytest.mark.each_database
@pytest.mark.parametrize("erase", [erase, erase_before_upgrading])
def test_erasure_takes_one_persons_drafts_notifications_and_objections(batch, erase):
    proposal = batch.review(build_text("座椅"), "resident03")
    for login, marker in (("resident01", "甲草稿"), ("resident02", "乙草稿")):
        with begin_write() as now:
            proposal_actions.draft(batch.as_(login), batch.cycle, build_text(marker), now)
    batch.close_window()
    pages, notice = Objecting(batch), log_queries.newest(proposal.id, "D1")[0]
    for login, marker in (("resident01", "甲异议"), ("resident02", "乙异议")):
        url = pages.sends(login, f"/notices/{notice.code}/object", about=proposal.code, text=marker)
        pages.decides(pages.takes_up(url), "rejected")
        pages.sends(login, f"{url}/appeal", text=f"{marker}的申诉")
    gone, kept = (batch.as_(login).id for login in ("resident01", "resident02"))
    assert count_notifications(gone) > 0
    erase(batch, "resident01")
    assert find_anywhere("甲草稿|甲异议") == set()
    assert find_anywhere("乙草稿|乙异议") >= {
        "proposal_draft.wish",
        "objection.text",
        "objection_appeal.text",
    }
    assert (count_notifications(gone), count_notifications(kept) > 0) == (0, True)
    for statement in (
        delete(Notification).filter_by(person_id=kept),
        update(Objection).filter_by(person_id=kept).values(text=ERASED),
        update(Objection).filter_by(person_id=gone).values(text="编造"),
    ):
        with pytest.raises(DBAPIError, match="refused"), begin_write():
            db.session.execute(statement)


def redact_one_and_hide_another(batch):
    """Return the two proposals, which share minutes, and the token of the second's hiding."""
    first, second = (
        batch.review(build_text(f"{name}提案"), f"resident0{n}") for n, name in enumerate("甲乙", 1)
    )
    batch.close_window()
    for proposal in (first, second):
        batch.clear_notice(proposal, "D1")
        batch.meet_conditions(proposal)
    batch.carry_all()
    for proposal in (first, second):
        with begin_write() as now:
            key = post_queries.get_post("proposal", proposal.id).key
            ground = "personal" if proposal is first else "advertising"
            token = review_actions.hide_at_once(batch.as_("officer"), key, ground, "不宜公开。", now).token
            requests = redaction_queries.list_requested(token)
            for request in requests[:1]:
                redaction_actions.confirm(
                    batch.as_("district"), request, db.session.get_one(Log, request.log_id), now
                )
            if requests:
                sealed = requests
    with begin_write() as now:
        for request in sealed:
            redaction_actions.destroy(CLOCK_ACTOR, request, now)
    assert "masked_text.original" in find_anywhere("甲提案的title")
    return first, second, token


@pytest.mark.each_database
def test_erasure_takes_redacted_originals_and_no_other_appeal_brings_them_back(batch, client):
    first, second, token = redact_one_and_hide_another(batch)
    own = MaskedText.row_key == str(second.id)
    with pytest.raises(DBAPIError, match="masked_text_fixed"), begin_write():
        db.session.execute(
            update(MaskedText).filter_by(table_name="proposal").where(own).values(original=REDACTED)
        )
    erase(batch, "resident02")
    assert "masked_text.original" in find_anywhere("甲提案的title")
    erase(batch, "resident01")
    assert find_anywhere("甲提案的title") == set()
    with begin_write():
        mask_actions.lift(token)
    assert (first.title, second.title) == (REDACTED, "乙提案的title在这里")
    assert find_anywhere("甲提案") == set()
    assert client.get(f"/proposals/{first.code}").status_code == 200
    assert findings() == []


def test_redacted_original_goes_after_three_years_although_its_author_stays(batch, clock):
    redact_one_and_hide_another(batch)
    assert list(erasure.JOB.due(clock.now() + KEPT - timedelta(days=1))) == []
    with begin_write() as now:
        for due in list(erasure.JOB.due(now + KEPT)):
            erasure.JOB.run(due, now)
    assert find_anywhere("甲提案") == set()
