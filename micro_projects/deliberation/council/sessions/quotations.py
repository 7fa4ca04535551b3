"""The title and price that an agenda item and its motions quote, after the proposal's corrections."""

from __future__ import annotations

import json
from typing import Any

from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.deliberation.discussion.opinions.queries import find_corrected_price
from micro_projects.disclosure.corrections.prices import load_corrected_prices
from micro_projects.disclosure.facts.corrected_price import FORMER_PRICE
from micro_projects.kernel.money import Money
from micro_projects.web.i18n.messages import build_message, format_message


def correct_quotations(stored: str, item: AgendaItem) -> str:
    """Return a message's stored arguments with the right title. The price that members voted on stays, as former."""
    if not (item.corrected_title or item.has_corrected_price):
        return stored
    return json.dumps(_correct_arguments(json.loads(stored), item), ensure_ascii=False)


def _correct_arguments(arguments: dict[str, Any], item: AgendaItem) -> dict[str, Any]:
    for name, value in arguments.items():
        if name == "title" and isinstance(value, str):
            arguments[name] = item.corrected_title or value
        elif name in ("price", "cost") and item.has_corrected_price and item.subject_id:
            price = _find_right_price(item.subject_id, item.subject_code, value.get("money"))
            if price and price != Money(value["money"]):
                former = build_message(FORMER_PRICE, old=Money(value["money"]), new=price)
                arguments[name] = {"said": [{"msgid": former.msgid, "facts": former.kept()}]}
        elif isinstance(value, dict):
            for sentence in value.get("said", ()):
                _correct_arguments(sentence["facts"], item)
    return arguments


def _find_right_price(proposal_id: int, code: str, quoted_fen: int | None) -> Money | None:
    opinion = find_corrected_price(proposal_id, quoted_fen)
    voted = load_corrected_prices([code]).get(code)
    if voted is not None and (opinion or voted.fen == quoted_fen):  # not a reduced sum
        return voted.right
    return opinion.price if opinion else None


def read_motion_text(item: AgendaItem) -> str:
    """Return the Chinese text of an item's prescribed motion."""
    corrected = correct_quotations(item.text_facts, item)
    return (
        item.text_zh
        if corrected == item.text_facts
        else format_message(item.text, json.loads(corrected), "zh")
    )
