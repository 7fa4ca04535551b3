"""Choose the SMS template that carries a notification, and fill in its variables."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import datetime, tzinfo
from typing import Any

from micro_projects.community.messaging import short_texts
from micro_projects.community.messaging.rules import ANNOUNCED
from micro_projects.kernel.sms_templates import TEMPLATES, WORDINGS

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
    text = WORDINGS[name]
    names = _VARIABLE.findall(text)
    return (
        _VARIABLE.sub(lambda match: f"{{{names.index(match[1]) + 1}}}", text)
        if provider == "tencent"
        else text
    )


def choose_template(
    lines: Sequence[Mapping[str, Any]], code: str, queued_at: datetime, zone: tzinfo
) -> tuple[str, dict[str, str]]:
    """Return the template for a message and its variables, in order. The most important line decides."""
    facts = lines[0]["facts"]
    url = lines[0]["url"]
    if code and not url:
        return "code", {"code": code}
    if code:  # no template can carry twelve characters or a link, so the person asks for six digits
        name = "activation"
        at = _find_next_time(facts, "instant", queued_at, zone)
    elif all("msgid" in line for line in lines):
        summary = short_texts.summarise_lines(lines, queued_at, zone)
        name = summary.short.sms
        at = summary.at
    else:
        name = "alert" if any(line["facts"].get("alert") for line in lines) else _infer_template(facts, url)
        at = _find_next_time(facts, "moment" if name == "meeting" else "instant", queued_at, zone)
    variables = _VARIABLE.findall(TEMPLATES[name])
    if at is None:
        return "news" if variables else name, {}
    values = {"date": short_texts.format_date(at), "time": f"{at:%H:%M}"}
    return name, {variable: values[variable] for variable in variables}


def choose_approved(
    name: str, variables: Mapping[str, str], approved: Mapping[str, str]
) -> tuple[str, Mapping[str, str]]:
    """Return the ID and values to send: those of the template, else of its plain wording, else of ``news``."""
    template_id = approved.get(name) or approved.get(f"{name}_plain") or approved["news"]
    plain_ids = {approved.get(other) for other, text in WORDINGS.items() if not _VARIABLE.search(text)}
    return template_id, {} if template_id in plain_ids and name != "code" else variables


def _infer_template(facts: Mapping[str, Any], url: str) -> str:
    """Return the template for a line whose caller gave no message id."""
    if ANNOUNCED in facts:
        occasion = facts[ANNOUNCED].partition("-")[2]
        return next((name for start, name in _OCCASIONS.items() if occasion.startswith(start)), "news")
    if facts.get("instead"):
        return "changed"
    has_start = any(isinstance(value, dict) and "moment" in value for value in facts.values())
    return "meeting" if has_start and url.startswith(("/sessions/", "/forums/")) else "deadline"


def _find_next_time(facts: Mapping[str, Any], kind: str, after: datetime, zone: tzinfo) -> datetime | None:
    """Return the next deadline (``instant``) or start (``moment``) in the facts, if any."""
    times = (
        short_texts.read_time(value, after, zone, is_deadline=kind == "instant")
        for value in facts.values()
        if isinstance(value, dict) and kind in value
    )
    return min((at for at in times if at), default=None)
