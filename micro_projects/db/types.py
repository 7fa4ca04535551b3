"""Column types for instants and money."""

from __future__ import annotations

from datetime import UTC, datetime
from decimal import Decimal

import sqlalchemy as sa
from sqlalchemy.engine import Dialect

from micro_projects.kernel.money import Money


class UtcDateTime(sa.types.TypeDecorator[datetime]):
    """A timezone-aware datetime stored as UTC. Naive values are rejected."""

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        if value is None:
            return None
        if value.tzinfo is None:
            raise ValueError("an instant needs its zone")
        utc = value.astimezone(UTC)
        return utc.replace(tzinfo=None) if dialect.name == "sqlite" else utc

    def process_result_value(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        """Return the stored value as an aware UTC datetime; SQLite returns naive ones."""
        if value is None:
            return None
        return value.replace(tzinfo=UTC) if value.tzinfo is None else value.astimezone(UTC)


class MoneyType(sa.types.TypeDecorator[Money]):
    """`Money` stored as a BIGINT number of fen."""

    impl = sa.BigInteger
    cache_ok = True

    def process_bind_param(self, value: Money | None, dialect: Dialect) -> int | None:
        return None if value is None else value.fen

    def process_result_value(self, value: int | None, dialect: Dialect) -> Money | None:
        return None if value is None else Money(int(value))


def to_money(value: Money | Decimal | int | None) -> Money:
    """Return an SQL amount as `Money`. An expression may lose its column's type and give fen, or NULL for zero."""
    return value if isinstance(value, Money) else Money(int(value or 0))
