"""Review before publication (先审后发): the operator's policy, and holding the posts that it covers."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation import review_actions, review_queries, rules
from micro_projects.deliberation.moderation.models import HoldPolicy
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def set_policy(by: Actor, place: Place, mode: str, words: str, now: datetime) -> None:
    """Choose which new posts are held in an area. Posts already held still need their decision."""
    permit(by, "conduct.set_policy", place.id, place.path)
    require(mode in rules.HOLD_MODES, rules.NO_HOLD_MODE)
    require(len(words) <= rules.LONGEST_WORD_LIST, rules.TOO_LONG, most=rules.LONGEST_WORD_LIST)
    word_list = rules.split_word_list(words)
    require(word_list or mode != "words", rules.NO_WORD_LIST)
    db.session.merge(HoldPolicy(place_id=place.id, mode=mode, words="\n".join(word_list)))
    audit_trail.write_audit_entry(
        by, "conduct.set_policy", None, now, place=place.id, mode=mode, count=len(word_list)
    )


def hold_if_required(kind: str, said_id: int, place_id: int, now: datetime) -> None:
    """Hold a post if a policy covers it. Call this once it is stored, before its text is sent anywhere."""
    mode = get_mode(place_id)
    key = rules.PostKey(kind, said_id)
    if mode == "all" or (mode == "words" and find_matches(_read_with_captions(key), place_id)):
        review_actions.hold_post(CLOCK_ACTOR, key, now)


def covers_text(text: str, place_id: int) -> bool:
    """Return whether a policy would hold a post with this text."""
    mode = get_mode(place_id)
    return mode == "all" or (mode == "words" and bool(find_matches(text, place_id)))


def _read_with_captions(key: rules.PostKey) -> str:
    captions = [file.alt for file in review_queries.list_attachments(key)]
    return "\n".join([review_queries.get_contribution_text(*key).text, *captions])


def find_policy(place_id: int) -> HoldPolicy | None:
    """Return an area's own policy, or None if it never chose one."""
    return db.session.get(HoldPolicy, place_id)


def get_mode(place_id: int) -> str:
    """Return the strictest mode chosen for an area or above it."""
    modes = [policy.mode for policy in _list_policies(place_id)]
    return max(modes, key=list(rules.HOLD_MODES).index, default="off")


def find_matches(text: str, place_id: int) -> list[str]:
    """Return the words in a text that are listed for an area or above it."""
    words = [word for policy in _list_policies(place_id) for word in policy.words.splitlines()]
    return rules.find_listed_words(text, list(dict.fromkeys(words))) if words else []


def _list_policies(place_id: int) -> Sequence[HoldPolicy]:
    return db.session.scalars(*_select_policies(place_id)).all()


@built_once
def _select_policies(place_id: int) -> Select[HoldPolicy]:
    below = get_alias(Place, "below")
    return (
        select(HoldPolicy)
        .join(Place, Place.id == HoldPolicy.place_id)
        .join(below, below.path.startswith(Place.path))
        .where(below.id == place_id, HoldPolicy.mode != "off")
    )
