"""Writing and rating arguments, and a ranking that no single group controls."""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import datetime

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders import conditions
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.deliberation.viewpoints import integrity, rules
from micro_projects.deliberation.viewpoints.arguments import actions as argument_actions
from micro_projects.deliberation.viewpoints.arguments import queries as argument_queries
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write
from support.pagination import read_all_pages

pytestmark = pytest.mark.founded


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def test_writing_argument_checks_phase_eligibility_text_and_quota(story: Story) -> None:
    early = story.screened()
    me = story.as_("resident05")
    refused("not_deliberating", lambda now: argument_actions.write(me, early, "for", "好", now))
    story.pass_until(early, "deliberating")
    proposal = proposal_queries.by_id(early.id)
    write = argument_actions.write
    refused("not_on_roll", lambda now: write(story.as_("neighbour01"), proposal, "for", "好", now))
    refused("not_listed", lambda now: write(story.as_("worker1"), proposal, "for", "好", now))
    refused("unknown_side", lambda now: write(me, proposal, "maybe", "好", now))
    refused("empty_text", lambda now: write(me, proposal, "for", " ", now))
    refused("text_too_long", lambda now: write(me, proposal, "for", "好" * 141, now))
    for n in range(rules.OWN_ARGUMENTS):
        with begin_write() as now:
            write(me, proposal, "for", f"理由{n}", now)
    refused("enough_said", lambda now: write(me, proposal, "against", "再来", now))
    refused("said_already", lambda now: write(story.as_("resident06"), proposal, "against", "理由0", now))
    with pytest.raises(DatabaseError, match="argument_no_update"):
        db.session.execute(sa.text("UPDATE argument SET text = '改'"))
    db.session.rollback()


@pytest.mark.parametrize(
    ("said", "passage", "whole"),
    [
        ("我不是说……这个方案好。", "这个方案好。", False),
        ("方案是好……可惜太贵。", "方案是好", False),
        ("钱够就装；不够就别装。", "钱够就装；", False),
        ("装了就能解决问题？我看未必。", "装了就能解决问题", False),
        ("装了就能解决问题？我看未必。", "装了就能解决问题？", True),
        ("太贵了。楼道也窄……", "楼道也窄……", True),
        ("太贵了。楼道也窄。", "太贵了", True),
    ],
)
def test_quoted_passage_must_consist_of_complete_sentences(said: str, passage: str, whole: bool) -> None:
    assert rules.whole_sentences(said, passage) is whole


def test_argument_picked_from_comment_must_quote_it_verbatim(story: Story) -> None:
    proposal = story.deliberating()
    author, other = story.as_("resident05"), story.as_("resident06")
    with begin_write() as now:
        comment = comment_actions.comment(
            author, proposal, "against", "太贵了。而且楼道窄，搬东西更难。", now
        )
    pick = argument_actions.quote_comment
    refused("not_yours", lambda now: pick(other, proposal, comment, "against", "太贵了。", now))
    refused("not_in_comment", lambda now: pick(author, proposal, comment, "against", "太贵。", now))
    for side, passage in (
        ("for", "太贵了。"),
        ("against", "楼道窄，搬东西更难。"),
        ("against", "而且楼道窄"),
    ):
        refused(
            "passage_not_whole",
            lambda now, s=side, w=passage: pick(story.as_("moderator"), proposal, comment, s, w, now),
        )
    with begin_write() as now:
        row = pick(story.as_("moderator"), proposal, comment, "against", "而且楼道窄，搬东西更难。", now)
    assert (row.author_id, row.picked_by) == (author.id, story.as_("moderator").id)
    assert argument_queries.pickable(proposal.id, None) == []
    contribution = moderation_hookspecs.get_contributions("argument", [row.id])[row.id]
    assert contribution.author_id == author.id


@pytest.mark.each_database
def test_moderator_can_page_through_all_pickable_comments(story: Story) -> None:
    proposal, browser = story.deliberating(), Visits(story.app, story.clock).browser("moderator")
    for n in range(31):
        with begin_write() as now:
            comment_actions.comment(story.as_(f"resident{10 + n % 8}"), proposal, "for", f"第{n}条评论", now)
    at, row = f"/proposals/{proposal.code}/arguments", r"<li><p>第(\d+)条评论"
    assert [int(n) for page in read_all_pages(browser, at, row) for n in page] == list(range(31))[::-1]
    assert browser.get(f"{at}?after=%00").status_code < 500


@pytest.mark.each_database
def test_argument_endorsed_by_both_sides_ranks_first(story: Story) -> None:
    """Twelve for the proposal lift their own argument; what both sides find right stands above it."""
    proposal = story.deliberating()
    for n, stance in ((10, "for"), (11, "for"), (12, "for"), (13, "for"), (20, "against"), (21, "against")):
        with begin_write() as now:
            comment_actions.comment(story.as_(f"resident{n}"), proposal, stance, "说", now)
    for who, text in (("resident05", "一方爱听"), ("resident06", "两方都认")):
        with begin_write() as now:
            argument_actions.write(story.as_(who), proposal, "for", text, now)
    marking = argument_actions.rate_argument
    refused("own_argument", lambda now: marking(story.as_("resident05"), proposal, 1, True, now))
    refused("no_argument", lambda now: marking(story.as_("resident10"), proposal, 9, True, now))
    refused("not_on_roll", lambda now: marking(story.as_("neighbour01"), proposal, 1, True, now))
    for n in (10, 11, 12, 13):
        with begin_write() as now:
            marking(story.as_(f"resident{n}"), proposal, 1, True, now)
    for n in (20, 21):
        with begin_write() as now:
            marking(story.as_(f"resident{n}"), proposal, 1, False, now)
    for n in (10, 20, 21):
        with begin_write() as now:
            marking(story.as_(f"resident{n}"), proposal, 2, True, now)
    rows = argument_queries.ranked([proposal.id])
    assert [row.argument.text for row in rows] == ["两方都认", "一方爱听"]
    assert [(r.rank.agree, r.rank.disagree, r.rank.basis) for r in rows] == [
        (3, 0, "stance"),
        (4, 2, "stance"),
    ]
    with begin_write() as now:
        marking(story.as_("resident10"), proposal, 2, False, now)  # changed, not added
    assert argument_queries.ranked([proposal.id])[0].rank.agree == 2
    audit_entries = db.session.scalars(sa.select(AuditEntry).where(AuditEntry.act == "argument.mark")).all()
    assert len(audit_entries) == 9
    assert {row.facts for row in audit_entries} == {"{}"}  # that somebody marked; not what
    assert not [found for check in integrity.CHECKS for found in check()]
    with pytest.raises(DatabaseError, match="argument_mark_listed"):
        db.session.execute(
            sa.text(
                "INSERT INTO argument_mark (argument_id, entry_id, agrees) SELECT a.id, e.id, TRUE FROM argument a, "
                "roll_entry e JOIN account k ON k.person_id = e.person_id WHERE k.login = 'neighbour01'"
            )
        )
    db.session.rollback()


def test_argument_card_shows_equal_sides_and_counts_the_rest(story: Story) -> None:
    proposal = story.deliberating()
    for n in range(5):
        with begin_write() as now:
            argument_actions.write(story.as_(f"resident{10 + n}"), proposal, "for", f"赞成{n}", now)
    with begin_write() as now:
        argument_actions.write(story.as_("resident20"), proposal, "against", "反对0", now)
    sides = argument_queries.card(argument_queries.ranked([proposal.id]))
    assert [(s.code, len(s.shown), len(s.folded)) for s in sides] == [("for", 1, 4), ("against", 1, 0)]
    facts = proposal_hookspecs.get_deliberation_facts([proposal.id])[proposal.id]["card"]
    assert (facts["more_for"], facts["more_against"]) == (4, 0)
    assert facts["reasons_against"][0] == {
        "text": "反对0",
        "author": argument_queries.ranked([proposal.id])[-1].name,
        "agree": None,
        "disagree": None,
    }


def test_deliberation_notice_includes_argument_card(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        argument_actions.write(story.as_("resident10"), proposal, "for", "老人要坐。", now)
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    story.advance(proposal)
    entry = db.session.scalars(sa.select(LogEntry).where(LogEntry.kind == "notice.D2")).one()
    query = sa.select(ContentPart.name, ContentPart.body).where(ContentPart.index == entry.index)
    parts = {row[0]: row[1] for row in db.session.execute(query)}
    card = json.loads(parts["facts"])["proposals"][0]["card"]
    text = card["reasons_for"][0]["text"]["part"]
    assert parts[text].decode() == "老人要坐。"


def test_convener_picks_do_not_use_authors_argument_quota(story: Story) -> None:
    proposal, author = story.deliberating(), story.as_("resident05")
    with begin_write() as now:
        for n in range(rules.OWN_ARGUMENTS):
            comment = comment_actions.comment(author, proposal, "against", f"评论{n}。", now)
            argument_actions.quote_comment(
                story.as_("moderator"), proposal, comment, "against", f"评论{n}。", now
            )
    story.pass_days(1)
    with begin_write() as now:
        for n in range(rules.OWN_ARGUMENTS):
            argument_actions.write(author, proposal, "against", f"理由{n}", now)
    refused("enough_said", lambda now: argument_actions.write(author, proposal, "against", "再来", now))
