"""A restore keeps posts hidden. The decision itself is lost, so a second person reviews each again."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, func, select

from micro_projects.community.people.actions import add_person
from micro_projects.community.people.protection_record import Protection, State, protect
from micro_projects.community.people.protections import find_person_id, select_token
from micro_projects.deliberation.moderation import review_actions, review_queries, rules
from micro_projects.deliberation.moderation.models import (
    InterimHiding,
    ModerationDecision,
    ModerationReview,
    Report,
)
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import permit

_REASON = "该内容此前已被隐藏，恢复备份后继续隐藏。"  # zh only


def _select_first(pick: Callable[[Any], Any], *models: Any) -> ColumnElement[Any]:
    """Select a value from the first of a review's hiding, first decision or report that has it."""
    queries = (
        select(pick(model)).where(model.review_id == ModerationReview.id).order_by(model.at).limit(1)
        for model in models
    )
    return func.coalesce(*(query.correlate(ModerationReview).scalar_subquery() for query in queries))


def _keep_hidden(row: ModerationReview | None, state: State, now: datetime) -> None:
    if (
        state["state"] not in rules.MASKING
        or state["state"] == "held"
        or (row and row.state in rules.MASKING)
    ):
        return
    key = rules.PostKey(state["kind"], state["said_id"])
    try:
        content = review_queries.get_contribution_text(*key)
    except Refused:
        return  # it was written after the backup
    latest = review_queries.find_latest_review(*key)
    is_rewritten = latest and latest.state == "confirmed" and latest.edition < content.edition
    is_hidden = latest and latest.state in rules.HIDING and not (is_rewritten and key.kind == "proposal")
    if content.author_id == state["author_id"] and not is_hidden:
        permit(CLOCK_ACTOR, "conduct.hold", content.place_id, content.path)
        if latest is None or latest.state != "open":
            latest = review_actions.open_review(key, content, rules.CHAIN[0], now, state["token"])
        hiding = InterimHiding(
            review_id=latest.id,
            office=state["hidden_as"] or rules.AUTHOR,
            by_id=find_person_id(state["hidden_by"]) or add_person(CLOCK_ACTOR, "", now).id,
            ground=state["ground"],
            reason=_REASON,
            at=now,
        )
        review_actions.suspend_post(CLOCK_ACTOR, latest, hiding)


_HIDERS = (InterimHiding, ModerationDecision)

protect(
    Protection(
        "hiding",
        [ModerationReview.author_id, ModerationReview.token],
        [
            *(ModerationReview.kind, ModerationReview.said_id, ModerationReview.state),
            _select_first(lambda model: model.ground, *_HIDERS, Report).label("ground"),
            _select_first(lambda model: model.office, *_HIDERS).label("hidden_as"),
            _select_first(lambda model: select_token(model.by_id), *_HIDERS).label("hidden_by"),
        ],
        _keep_hidden,
    )
)
