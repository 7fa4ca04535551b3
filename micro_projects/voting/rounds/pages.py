"""Formatting helpers for the pages of a round."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from functools import cache

from flask import url_for
from flask_babel import gettext as _

from micro_projects.cycles.labels import format_cycle
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.kernel.money import Money
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import CHANNELS, RUNNING, STATES
from micro_projects.web.formatting import ZONE, get_place_name, last_minute


@cache
def amounts(currency: str) -> type[Money]:
    """Return the `Money` class for a currency: `Money` for CNY, else a subclass that displays the currency code."""
    if currency == "CNY":
        return Money

    def format_amount(self: Money) -> str:
        return f"{Money.__str__(self).replace('¥', '')} {currency}"

    return type(f"Money{currency}", (Money,), {"__str__": format_amount, "__slots__": ()})


def explain_masked_title(title: str, code: str) -> str:
    """Return what a voter needs to know about an option whose title is masked; empty for any other."""
    if title not in PLACEHOLDERS:
        return ""
    return str(_("提案%(code)s的名称因内容审核不予显示，您仍可选择该提案。", code=code))


def title_of(round_: Round) -> str:
    if round_.without_vote:
        return str(_("第%(number)d轮议事会表决", number=round_.number))
    return round_.title or _("第%(number)d轮居民投票", number=round_.number)


def state_of(round_: Round) -> str:
    if round_.imported:
        return str(_("已计票"))
    if round_.resolve_by == "council" and round_.state in RUNNING:
        return str(_("居民议事会逐项表决"))
    if round_.has_lost_box and round_.state in RUNNING:
        return str(_("已停止，等待作废"))
    if round_.state == "adopted" and round_.is_adoption_void:
        return str(_("确认结果的表决无效"))
    return str(_(STATES[round_.state]))


def waits_for_review(until: datetime) -> str:
    """Explain that a repeat round waits, until `until`, for a review that may release money."""
    text = _(
        "剩余资金不足以实施任何提案。是否重新表决，将在未通过审定的提案复议结束后确定。"
        "如截至%(until)s资金仍不足，则不再表决。",
        until=last_minute(until),
    )
    return str(text)


def turnout_parts(by_channel: Mapping[str, int], channels: str = "web") -> list[tuple[str, int, int]]:
    """Return (label, voters, colour index) for each allowed or used channel, for the turnout bar."""
    visible_channels = [
        channel for channel in CHANNELS if by_channel.get(channel) or channel in channels.split()
    ]
    return [
        (_(CHANNELS[channel]), by_channel.get(channel, 0), min(number, 3))
        for number, channel in enumerate(visible_channels, start=1)
    ]


def percent_of(voted: int, roll: int) -> str:
    """Format voted/roll as a percentage rounded down to one decimal: ``12.5%``."""
    tenths = voted * 1000 // roll if roll else 0
    return f"{tenths // 10}.{tenths % 10}%"


def turnout_words(round_: Round, voted: int) -> str:
    share = percent_of(voted, round_.roll_size)
    if round_.unit == "household":
        return str(_("投票户数：%(voted)s 户，占名册 %(share)s", voted=voted, share=share))
    return str(_("投票人数：%(voted)s 人，占名册 %(share)s", voted=voted, share=share))


def breadcrumbs(round_: Round) -> list[tuple[str, str]]:
    place = queries.place_of(round_)
    crumbs = [(get_place_name(place), f"/c/{place.code}")]
    if round_.cycle_id is not None:
        year = round_.code.removeprefix(f"{place.code}-").split("-")[0]
        crumbs.append((format_cycle(year), f"/c/{place.code}/{year}"))
    crumbs.append((title_of(round_), url_for("voting.round", code=round_.code)))
    return crumbs


def is_dated(at: datetime) -> bool:
    """Return whether `at` is a real date, not the 1970 placeholder of a round imported without dates."""
    return at.astimezone(ZONE).year > 1970
