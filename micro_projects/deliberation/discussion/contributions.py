"""Helpers shared by comments, questions and answers: text validation and posting on a resident's behalf."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.discussion import rules
from micro_projects.disclosure.log.writer import DisclosureSubject
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.i18n.messages import build_message


def clean_contribution(words: str, most: int) -> str:
    """Normalise user text, refusing it if it is empty, too long or contains personal numbers."""
    words = clean_paragraphs(words)
    require(words, rules.EMPTY_TEXT)
    require(len(words) <= most, rules.TEXT_TOO_LONG, most=most)
    pii.require_no_personal_numbers(words)
    return words


def get_author_id(by: Actor, about: DisclosureSubject, entry: RollEntry | None) -> int:
    """Return the person id to credit with a post: `by`, or the resident of roll `entry` whom a community worker
    assists.

    Raises `Refused` if that person is not on the community's roll or `by` may not assist them.
    """
    if entry is None:
        require(by.roll_entry(about.place_id) is not None, proposal_rules.NOT_LISTED)
        return by.id
    require(is_worker(by, about.path), proposal_rules.NOT_LISTED)
    is_on_roll = entry.place_id == about.place_id and entry.removed_at is None
    require(is_on_roll, proposal_rules.NOT_LISTED)
    return entry.person_id


def get_on_behalf_of(by: Actor, person: int) -> int | None:
    """Return `person` if `by` acts on their behalf, else None; used as `on_behalf_of` in the audit trail."""
    return None if by.person_id == person else person


def notify_if_assisted(by: Actor, author_id: int, title: str, url: str, now: datetime) -> None:
    """Tell a resident that a worker posted in their name."""
    if by.person_id != author_id:
        message = N_("工作人员已代您对“%(title)s”发表意见。如与您的本意不符，请打开页面更正或重新填写。")
        inbox.send_notification([author_id], build_message(message, title=title), url, now)
