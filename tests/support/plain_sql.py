"""Run plain SQL, bypassing the actions, to test triggers and constraints."""

from __future__ import annotations

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from micro_projects.extensions import db


def sql(statement: str, **values: object) -> None:
    """Execute and commit a SQL statement."""
    db.session.rollback()
    try:
        db.session.execute(sa.text(statement), values)
        db.session.commit()
    finally:
        db.session.rollback()


def assert_sql_rejected(guard: str, statement: str, **values: object) -> None:
    """Assert that the statement fails with a database error matching `guard`."""
    with pytest.raises(DBAPIError, match=guard):
        sql(statement, **values)
