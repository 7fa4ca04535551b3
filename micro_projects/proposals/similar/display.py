"""Display lines for similar proposals, each with a suggested next step."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _
from flask_babel import ngettext

from micro_projects.kernel.actor import Actor
from micro_projects.proposals.notice_queries import find_provisional
from micro_projects.proposals.proposal.status_labels import get_state_label
from micro_projects.proposals.similar.queries import Similar

_DELIBERATION_STATES = ("deliberating", "deferred")


class Suggestion(NamedTuple):
    title: str
    url: str
    told: str
    """Its year and status."""
    advice: str
    way: str
    """The link text."""
    second: bool
    """Whether it may be seconded here."""


def lines(found: Iterable[Similar], me: Actor) -> list[Suggestion]:
    return [_build_suggestion(similar, me) for similar in found]


def _build_suggestion(similar: Similar, actor: Actor) -> Suggestion:
    url = url_for("proposals.proposal", code=similar.code)
    label = get_state_label(similar.state, None, similar.code in find_provisional([similar.state]))
    status = f"{_('%(year)s年', year=similar.year)} · {_(label)}"
    if similar.author_id == actor.person_id:
        return Suggestion(
            similar.title, url, status, _("这是您此前提交的提案。"), _("查看该提案"), second=False
        )
    if similar.state == "pooled" or (similar.cycle_open and similar.state == "submitted"):
        status += " · " + ngettext("%(num)s 人附议", "%(num)s 人附议", similar.seconds)
        return Suggestion(
            similar.title,
            url,
            status,
            _("如反映的是同一问题，建议直接附议该提案，以增加入选机会。"),
            _("查看全文并附议"),
            second=True,
        )
    if similar.cycle_open and similar.state in _DELIBERATION_STATES:
        advice = _("该提案正在商议，您可以参与讨论、补充想法，也可以在您的提案通过初审后建议合并。")
        return Suggestion(similar.title, f"{url}/discussion", status, advice, _("去讨论"), second=False)
    if similar.cycle_open and similar.state in ("seconded", "screened_in", "advanced", "on_ballot"):
        advice = _("该提案已在办理，无须重复提出。如需补充，可联系提案人或社区。")
        return Suggestion(similar.title, url, status, advice, _("查看进展"), second=False)
    return Suggestion(
        similar.title,
        url,
        status,
        _("此前已有类似提案，请先查看办理结果，再决定是否提出。"),
        _("查看结果"),
        second=False,
    )


def draft_lines(found: Iterable[tuple[str, str]]) -> list[Suggestion]:
    return [
        Suggestion(
            title,
            url_for("proposals.edit", code=code),
            _("您的草稿"),
            _("您有一份相似的草稿尚未提交。"),
            _("继续填写这份草稿"),
            second=False,
        )
        for code, title in found
    ]
