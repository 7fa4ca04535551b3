"""How values look on a page: money, moments, days. Times are shown in the community's zone."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

from flask import Flask

from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.i18n.locale import language

ZONE = ZoneInfo("Asia/Shanghai")
"""Every place of a district shares its zone."""
_WEEKDAYS = {"zh": ("周一", "周二", "周三", "周四", "周五", "周六", "周日")}
_WEEKDAYS["en"] = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")


def day(value: date | datetime | None, *, lang: str | None = None, weekday: bool = True) -> str:
    """``2027年1月4日 周一``; without the `weekday` where it is about years."""
    if value is None:
        return "—"
    if isinstance(value, datetime):
        value = value.astimezone(ZONE).date()
    lang = lang or language()
    name = _WEEKDAYS[lang][value.weekday()] if weekday else ""
    if lang == "zh":
        return f"{value.year}年{value.month}月{value.day}日 {name}".rstrip()
    return f"{name} {value.day} {_MONTHS[value.month - 1]} {value.year}".lstrip()


def last_day(until: date) -> str:
    """The last day of a term that ends before `until`: ``2029年12月31日``."""
    return day(until - timedelta(days=1), weekday=False)


def month(value: datetime, *, lang: str | None = None) -> str:
    """``2026年4月``: the local month an instant lies in."""
    local = value.astimezone(ZONE)
    if (lang or language()) == "zh":
        return f"{local.year}年{local.month}月"
    return f"{_MONTHS[local.month - 1]} {local.year}"


def short_day(value: date | datetime | None, *, lang: str | None = None) -> str:
    """``11月24日``: where space is narrow and the year is said beside."""
    if value is None:
        return ""
    if isinstance(value, datetime):
        value = value.astimezone(ZONE).date()
    if (lang or language()) == "zh":
        return f"{value.month}月{value.day}日"
    return f"{value.day} {_MONTHS[value.month - 1]}"


def moment(value: datetime | None, *, lang: str | None = None) -> str:
    """``11月24日 周二 18:00``; midnight at a day's end is written 24:00 of that day."""
    if value is None:
        return "—"
    local = value.astimezone(ZONE)
    return f"{day(local, lang=lang)} {local:%H:%M}"


def last_minute(value: datetime | None, *, lang: str | None = None) -> str:
    """The end of a half-open period as people say it: 24:00 of the last day, not 00:00 of the next."""
    if value is None:
        return "—"
    local = value.astimezone(ZONE)
    if (local.hour, local.minute) == (0, 0):
        return f"{day(local - timedelta(days=1), lang=lang)} 24:00"
    return moment(value, lang=lang)


def money(value: Money | None) -> str:
    """``¥12,000.00``."""
    return "—" if value is None else str(value)


def change(value: Money) -> str:
    """More or less money than before: ``+¥120.00``."""
    return f"+{value}" if value > ZERO else str(value)


def get_place_name(place: Any) -> str:
    """What a place is called in the reader's language."""
    english = getattr(place, "name_en", "") if language() == "en" else ""
    return str(english or place.name)


def init(app: Flask) -> None:
    """Make them template filters."""
    app.add_template_filter(get_place_name, "named")
    app.add_template_filter(money, "money")
    app.add_template_filter(change, "change")
    app.add_template_filter(moment, "moment")
    app.add_template_filter(day, "day")
    app.add_template_filter(last_day, "last_day")
    app.add_template_filter(last_minute, "last_minute")
