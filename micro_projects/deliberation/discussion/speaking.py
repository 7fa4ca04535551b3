"""Who speaks when somebody writes here, and what fits: for comments, questions and answers alike."""

from __future__ import annotations

from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.discussion import rules
from micro_projects.disclosure.log.disclosing import About
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.moving import is_worker


def clean_contribution(words: str, most: int) -> str:
    """What was typed, made fit to keep; refused when it is empty, too long, or holds somebody's number."""
    words = clean_paragraphs(words)
    require(words, rules.EMPTY_TEXT)
    require(len(words) <= most, rules.TEXT_TOO_LONG, most=most)
    pii.require_no_personal_numbers(words)
    return words


def speaker_of(by: Actor, about: About, entry: RollEntry | None) -> int:
    """Whose words these are: one's own, or the resident's for whom a worker of the place enters them."""
    if entry is None:
        require(by.roll_entry(about.place_id) is not None, proposal_rules.NOT_LISTED)
        return by.id
    require(is_worker(by, about.path), proposal_rules.NOT_LISTED)
    there = entry.place_id == about.place_id and entry.removed_at is None
    require(there, proposal_rules.NOT_LISTED)
    return entry.person_id


def other(by: Actor, person: int) -> int | None:
    """For the journal: on whose behalf, when it is not one's own."""
    return None if by.person_id == person else person
