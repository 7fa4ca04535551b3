"""Rows of the open data table of receipts. It names businesses, but no individuals."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.paper_rows import list_by_project
from micro_projects.disclosure.open_data.tables.value_formats import instant, yuan

_ENDINGS = "公司|[店铺厂馆院社部场厅坊站所]|超市|商[行城]|百货|中心|协会|学校|工作室|药房|酒[楼家]"  # zh only
_BUSINESS = re.compile(
    rf"(?=.{{4}})\w+(?:[(（]\w+[)）]\w*)?(?:{_ENDINGS})(?:[(（]\w+[店户][)）])?"  # zh only
)
_PERSON = re.compile("师傅|老师|先生|女士|阿姨|经营者")  # zh only


def is_business(seller: str) -> bool:
    """Return whether a seller's name is clearly that of a business. In doubt it is an individual's."""
    return bool(_BUSINESS.fullmatch(seller)) and not _PERSON.search(seller)


def list_receipts(data: Dataset) -> Iterator[dict[str, Any]]:
    """Yield one row per receipt of each claim, as last corrected."""
    claims = {
        (entry.about, entry.facts["number"]): entry
        for entry in data.of("project.receipts")
        if data.is_mine(entry.about) and "number" in entry.facts
    }
    for (code, number), entry in claims.items():
        status = "replaced" if (code, number + 1) in claims else "unpaid"
        for payment in data.lives[code].payments:
            if payment.seen.facts.get("number") == number:
                status = "reversed" if payment.reversed else "paid"
        for position, receipt in enumerate(entry.facts["expenses"], 1):
            claimed = receipt.get("reimbursed", receipt["fen"])
            yield _describe_purchase(receipt) | {
                "project": code,
                "claim": number,
                "position": position,
                "status": status,
                "receipt_number": receipt["receipt_number"],
                "issued_on": receipt["issued_on"],
                "total_cny": yuan(receipt["fen"]),
                "claimed_cny": yuan(claimed),
                "paid_cny": yuan(claimed if status == "paid" else 0),
                "read_from": receipt.get("read_from", "typed"),
                "document": receipt["document"],
                "disclosed_at": instant(entry.at),
                "disclosure": entry.id,
            }
    for history, paper in list_by_project(data, "payment", "reimbursement"):
        for position, line in enumerate(paper.facts.get("paper_lines", ()), 1):
            claimed = line.get("project_share", line["fen"])
            yield _describe_purchase({"seller": line.get("name")}) | {
                "project": history.code,
                "paper": paper.facts["number"],
                "position": position,
                "status": "reversed" if paper.withdrawn else "paid",
                "receipt_number": line.get("receipt_number"),
                "issued_on": line.get("issued_on"),
                "total_cny": yuan(line["fen"]),
                "claimed_cny": yuan(claimed),
                "paid_cny": yuan(0 if paper.withdrawn else claimed),
                "disclosed_at": instant(paper.seen.at),
                "disclosure": paper.seen.id,
            }


def _describe_purchase(receipt: Mapping[str, Any]) -> dict[str, Any]:
    """Return the seller and what was bought, leaving out whichever may name an individual."""
    seller = receipt.get("seller") or ""
    title = receipt.get("title") or ""
    named = is_business(seller)
    is_personal = _PERSON.search(title) or (not named and seller[:1] in title)
    return {"seller": seller if named else None, "title": None if is_personal else title}
