"""What letters hears: whatever is disclosed of a followed subject reaches its followers."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from markupsafe import Markup
from sqlalchemy import func, literal, select

from micro_projects.community.journal import interested
from micro_projects.community.letters import actions, queries
from micro_projects.community.letters.models import Letter
from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.kernel.actor import UNREAD, Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import Sentence, build_message

MOVED = N_("您关注的提案《%(title)s》有新进展，请打开看看。")
MENDED = N_("社区窗口更正了您在名册上的信息。不是您要求的，请马上告诉社区。")
ON_NOTICE = N_("您关注的“%(title)s”有新的公示；有不同意见，公示期内可以提出异议。")


def disclosed(ref: Subject, kind: str, sentence: Sentence, now: datetime) -> None:
    """A disclosure about a subject: its own sentence is the message. Notices come by `on_notice`."""
    if not kind.startswith("notice."):
        actions.send_to_followers(ref, sentence, now)


def mended(person_id: int, now: datetime) -> None:
    """Somebody else changed what the roll says of them."""
    actions.send_notification(
        [person_id], build_message(MENDED), url_for("people.roll_check"), now, at_once=True
    )


def on_notice(notice: Any, subjects: Sequence[Subject], now: datetime) -> None:
    """A notice about one or many subjects; whoever has a part in one has a message of the notice's own."""
    with queries.followers_of([ref.id for ref in subjects]), actions.batch_notifications():
        concerned = [ref for ref in subjects if queries.followers(ref.id)]
        titles, parts = queries.titles(concerned), interested.of(concerned)
        for ref in concerned:
            told = parts.get(ref.id, ())
            actions.send_to_followers(ref, build_message(ON_NOTICE, title=titles[ref.id]), now, told=told)


def moved(proposal: Any, act: str, now: datetime) -> None:
    """A step of a proposal; its author has a message of the proposal's own."""
    actions.send_to_followers(
        proposal.ref, build_message(MOVED, title=proposal.title), now, told=[proposal.author_id]
    )


def follow_part(proposal: Any, actor: Actor | None, now: datetime) -> str:
    """The button on a proposal's page, for whoever is signed in: one statement."""
    if actor is None or actor.person_id is None or proposal.number is None:
        return Markup()
    following = queries.follows(actor.id, proposal.id)
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template("community/follow.html", kind="proposal", code=proposal.code, following=following)
    )


def waiting(person_id: Any) -> Any:
    """What the statement about whoever is signed in asks as well: how many letters they have not read."""
    waits = select(func.count()).where(Letter.person_id == person_id, Letter.read_at.is_(None))
    return select(literal(UNREAD), waits.scalar_subquery(), literal(""), literal(0))


BINDINGS = (
    people_hooks.resident_corrected.bind(mended),
    people_hooks.notify_people.bind(actions.send_notification),
    people_hooks.extend_sign_in_query.bind(waiting),
)
