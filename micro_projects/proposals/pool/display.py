"""The sentence that says which batch will take a pooled proposal."""

from __future__ import annotations

from datetime import datetime

from flask_babel import gettext as _

from micro_projects.disclosure.notices.postponement import is_postponed
from micro_projects.proposals.pool import queries
from micro_projects.web.formatting import day, last_minute


def describe_next_batch(place_id: int, now: datetime, proposal_id: int = 0) -> str:
    """Say which batch will next take proposals, or this proposal, from a community's pool, and when."""
    next_batch = queries.find_next_batch(place_id, now, proposal_id)
    if next_batch is None:
        year, batch = queries.predict_next_batch(place_id, now)
        return str(_("预计纳入%(year)d年第%(batch)d批办理，日期待定。", year=year, batch=batch))
    cycle, window = next_batch
    assert window.ends_at is not None
    name = {"year": cycle.year, "batch": cycle.batch}
    if cycle.state != "open":
        return str(
            _(
                "预计纳入%(year)d年第%(batch)d批办理，该批次正在筹备，最早%(day)s开始。",
                day=day(window.starts_at),
                **name,
            )
        )
    if is_postponed(cycle.id):
        return str(
            _(
                "将纳入%(year)d年第%(batch)d批办理，该批次的日程已顺延，提案征集于%(end)s截止。",
                end=last_minute(window.ends_at),
                **name,
            )
        )
    return str(
        _(
            "将纳入%(year)d年第%(batch)d批办理，该批次征集于%(end)s截止。",
            end=last_minute(window.ends_at),
            **name,
        )
    )
