"""Choose the SMS template that carries a notification, and fill in its variables."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta, tzinfo
from typing import Any

from micro_projects.community.messaging.rules import ANNOUNCED
from micro_projects.kernel.sms_templates import TEMPLATES

_OCCASIONS = {
    "proposing": "proposing",
    "began": "voting",
    "ends": "closing",
    "until": "closing",
    "result": "result",
    "void": "changed",
    "not-repeated": "changed",
    "restored": "changed",
}
"""Templates by the start of an announcement's occasion."""
_VARIABLE = re.compile(r"\$\{(\w+)\}")


def format_template(name: str, provider: str) -> str:
    """Return a template as the provider's console expects it: Tencent Cloud numbers the variables."""
    text = TEMPLATES[name]
    names = _VARIABLE.findall(text)
    return (
        _VARIABLE.sub(lambda match: f"{{{names.index(match[1]) + 1}}}", text)
        if provider == "tencent"
        else text
    )


def choose_template(
    lines: Sequence[Mapping[str, Any]], code: str, queued_at: datetime, zone: tzinfo
) -> tuple[str, dict[str, str]]:
    """Return the template for a message and its variables, in order. The first line decides, unless one is an alert."""
    facts, url = lines[0]["facts"], lines[0]["url"]
    if code and not url:
        return "code", {"code": code}
    if any(line["facts"].get("alert") for line in lines):
        return "alert", {}
    # A link comes with a twelve-character code. No template can carry either, so the person asks for six digits.
    name = "activation" if code else _find_template_name(facts, url)
    variables = _VARIABLE.findall(TEMPLATES[name])
    values = _format_next_time(facts, "moment" if name == "meeting" else "instant", queued_at, zone)
    return (
        ("news", {})
        if variables and not values
        else (name, {variable: values[variable] for variable in variables})
    )


def _find_template_name(facts: Mapping[str, Any], url: str) -> str:
    """Return the template that fits a notification, provided that it names the time which the template needs."""
    if ANNOUNCED in facts:
        occasion = facts[ANNOUNCED].partition("-")[2]
        return next((name for start, name in _OCCASIONS.items() if occasion.startswith(start)), "news")
    if facts.get("instead"):
        return "changed"
    has_start = any(isinstance(value, dict) and "moment" in value for value in facts.values())
    return "meeting" if has_start and url.startswith(("/sessions/", "/forums/")) else "deadline"


def _format_next_time(facts: Mapping[str, Any], kind: str, after: datetime, zone: tzinfo) -> dict[str, str]:
    """Return the date and time of the next deadline (``instant``) or start (``moment``) in the facts, if any."""
    times = [
        datetime.fromisoformat(value[kind])
        for value in facts.values()
        if isinstance(value, dict) and kind in value
    ]
    at = min((moment.astimezone(zone) for moment in times if moment > after), default=None)
    if at is None:
        return {}
    if kind == "instant" and (at.hour, at.minute) == (0, 0):
        at -= timedelta(minutes=1)  # naming the next day would suggest one more day
    return {"date": f"{at.month}月{at.day}日", "time": f"{at:%H:%M}"}  # zh only
