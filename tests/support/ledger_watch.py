"""Check the ledger's balances at every commit, and collect logged errors."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import sqlalchemy as sa
from flask import Flask

from micro_projects.execution.money.funds.rules import SOURCES
from micro_projects.extensions import db

INCONSISTENCIES_SQL = f"""
SELECT 'cycle ' || cycle_id || ' does not add up to nothing: ' || SUM(balance)
FROM ledger_account GROUP BY cycle_id HAVING SUM(balance) <> 0
UNION ALL
SELECT 'account ' || id || ' (' || kind || ') holds ' || balance || ', its postings say ' || sum
FROM (SELECT a.id, a.kind, a.balance,
        (SELECT COALESCE(SUM(amount), 0) FROM posting WHERE debit_id = a.id)
        - (SELECT COALESCE(SUM(amount), 0) FROM posting WHERE credit_id = a.id) AS sum
      FROM ledger_account a) AS summed
WHERE balance <> sum OR (sum < 0 AND kind NOT IN ({", ".join(f"'{kind}'" for kind in sorted(SOURCES))}))
"""


@contextmanager
def checking_ledger(app: Flask) -> Iterator[None]:
    """Fail at the end of the block if the ledger was inconsistent at any commit or an error was logged."""
    found: list[str] = []
    seen = [0]

    def check_balances(connection: sa.Connection) -> None:
        """Record ledger inconsistencies in the transaction about to commit."""
        cursor: Any = connection.connection.cursor()
        seen[0] += 1
        found.extend(row[0] for row in cursor.execute(INCONSISTENCIES_SQL))

    class Heard(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            """Record a logged error."""
            found.append(f"{record.getMessage()}: {record.exc_info[1] if record.exc_info else ''}")

    handler = Heard(logging.ERROR)
    with app.app_context():
        engines = list(db.engines.values())
    for engine in engines:
        sa.event.listen(engine, "commit", check_balances)
    logging.getLogger("micro_projects").addHandler(handler)
    try:
        yield
    finally:
        logging.getLogger("micro_projects").removeHandler(handler)
        for engine in engines:
            sa.event.remove(engine, "commit", check_balances)
    assert not found, "\n".join(found[:20])
    assert seen[0], "nobody committed"
