"""Projects, prices and photos as they were before their corrections."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.earlier_queries import load_files, load_photo_successors
from micro_projects.supervision.audits.flags.earlier_rules import Rewind, Undone, list_rewinds
from micro_projects.supervision.audits.flags.peers.rows import Party, Photo, PriceRow, Records, Work
from micro_projects.web.formatting import ZONE


def add_history(records: Records, history: Sequence[Undone]) -> None:
    """Give the records their earlier versions, and the photos that were replaced."""
    if any(row.kind == "photos" for row in history):
        replaced = list(_iter_replaced_photos(records.photos))
        records.photos += replaced
        records.replaced_photos = {photo.id for photo in replaced}
    current = replace(records, earlier=[])
    previous = current
    for rewind in list_rewinds(history, "contract", "price", "receipt", "title"):
        works = [_rewind_work(work, rewind) if work.code in rewind.undone else work for work in records.works]
        prices = list(_iter_earlier_prices(records.prices, rewind))
        if (works, prices) != (previous.works, previous.prices):
            previous = replace(current, works=works, prices=prices)
            records.earlier.append((rewind.changed, previous))


def _rewind_work(work: Work, rewind: Rewind) -> Work:
    earlier = replace(
        work,
        title=rewind.read_title(work.code, work.title),
        day=rewind.read_signing_date(work.code) or work.day,
        amount=rewind.read(work.code, "contract").get("amount", work.amount),
    )
    oldest = {row.record_id: row for row in rewind.undone[work.code] if row.kind == "receipt"}
    # A corrected amount makes a new claim, and the returned one keeps the earlier amounts.
    payment_id = min((receipt.payment_id for receipt in work.receipts if receipt.id in oldest), default=None)
    if claimed := [receipt for receipt in work.receipts if receipt.payment_id == payment_id]:
        earlier.amount = sum(receipt.charged for receipt in claimed)
        earlier.provider = claimed[-1].seller
        if (row := oldest.get(claimed[-1].id)) and "seller" in row.values:
            earlier.provider = Party(
                "shop", "".join(row.values["seller"].split()), row.shown.get("seller", "")
            )
    return earlier


def _iter_earlier_prices(prices: Sequence[PriceRow], rewind: Rewind) -> Iterator[PriceRow]:
    for code, rows in group_by(prices, lambda row: row.code).items():
        values = rewind.read(code, "price")
        for number, row in enumerate(rows, 1):
            old = values.get(f"price-{number}") or (values.get("price") if len(rows) == 1 else None)
            yield row._replace(price=old, amount=row.amount * old // row.price) if old and row.price else row


def _iter_replaced_photos(photos: Sequence[Photo]) -> Iterator[Photo]:
    """Yield each replaced photo in every role that its successor has."""
    by_id = group_by(photos, lambda photo: photo.id)
    successors = {old: new for old, new in load_photo_successors().items() if new in by_id}
    for file, row in load_files(successors).values():
        for successor in () if file.is_withheld else by_id[successors[file.id]]:
            yield successor._replace(
                id=file.id,
                hashes=tuple(int(hex_hash, 16) for hex_hash in (file.perceptual_hash or "").split()),
                taken_on=row.taken_at.astimezone(ZONE).date() if row and row.taken_at else None,
                point=Location(row.lon, row.lat)
                if row and row.lon is not None and row.lat is not None
                else None,
                url="",
            )
