"""Mark voted prices that were corrected, for every page and sheet that shows one."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.rules import VOTED_PRICE, flatten_facts, patch_facts
from micro_projects.disclosure.facts.corrected_price import CorrectedFen, CorrectedPrice
from micro_projects.extensions import db
from micro_projects.kernel.money import Money

_PRICE_KEYS = frozenset({"price", "cost", "asked_cost", "unit_price", "amount"})


def load_corrected_prices(codes: Collection[str]) -> dict[str, CorrectedPrice]:
    """Return the corrected prices of these proposals by code, except any that was corrected back; one query."""
    query = select(Correction.code, Correction.changes).where(
        Correction.code.in_(codes), Correction.kind == VOTED_PRICE, Correction.accepted
    )
    prices: dict[str, CorrectedPrice] = {}
    for code, changes in db.session.execute(query.order_by(Correction.number)):
        old, new = json.loads(changes)["price"]
        prices[code] = CorrectedPrice(prices[code].fen if code in prices else old, Money(new))
    return {code: price for code, price in prices.items() if price.fen != price.right.fen}


def mark_price(amount: Money, code: str) -> Money:
    """Return a proposal's amount for display, marked if it is the corrected price and not, say, a reduced sum."""
    price = load_corrected_prices([code]).get(code)
    return price if price is not None and price.fen == amount.fen else amount


def mark_price_of(amount: Money, subject: SubjectRow) -> Money:
    """Like `mark_price`, but only a corrected proposal costs a query."""
    return mark_price(amount, subject.code) if subject.is_corrected else amount


def mark_facts(facts: Mapping[str, Any]) -> dict[str, Any]:
    """Return a notice's facts with the corrected prices of its proposals marked."""
    values = list(flatten_facts(facts))
    prices = load_corrected_prices({code for _path, code, _value in values})
    marked = {
        path: CorrectedFen.of(prices[code])
        for path, code, value in values
        if code in prices and value == prices[code].fen and path.rpartition("-")[2] in _PRICE_KEYS
    }
    return dict(patch_facts(facts, marked))
