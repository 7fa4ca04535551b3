"""Pure formatting of money, times and dates in open data files."""

from __future__ import annotations

from datetime import date, datetime, timedelta, timezone

from micro_projects.kernel.money import Money

ZONE = timezone(timedelta(hours=8))
"""China's time zone as a fixed offset, because the verifier may run without a time zone database (Windows)."""
CURRENCY = "CNY"


def yuan(fen: int | None) -> str:
    """Format an amount in fen as exact yuan, such as `72500.00`; None gives an empty string."""
    return "" if fen is None else Money(fen).plain()


def amount(fen: int) -> dict[str, int | float | str]:
    """Convert fen to yuan: whole amounts are integers, others floats, exact below 2**53 fen."""
    whole_yuan, rest = divmod(fen, 100)
    return {"amount": fen / 100 if rest else whole_yuan, "currency": CURRENCY}


def instant(at: datetime | str | None) -> str:
    """Format a time like `2026-01-12T00:00:00+08:00`; None gives an empty string."""
    if not at:
        return ""
    parsed = datetime.fromisoformat(at) if isinstance(at, str) else at
    return parsed.astimezone(ZONE).isoformat(timespec="seconds")


def local_day(at: datetime | str) -> date:
    parsed = datetime.fromisoformat(at) if isinstance(at, str) else at
    return parsed.astimezone(ZONE).date()


def midnight(on: str) -> str:
    """Return the ISO timestamp at which an ISO date begins, such as `2026-03-24T00:00:00+08:00`."""
    return f"{on}T00:00:00+08:00"


def last_second(on: str) -> str:
    """Return the ISO timestamp of an ISO date's last second, because OCDS periods include their end."""
    return f"{on}T23:59:59+08:00"
