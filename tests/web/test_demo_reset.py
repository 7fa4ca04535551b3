"""A partly loaded demo is never served."""

from __future__ import annotations

import pytest
from flask import Flask
from sqlalchemy import inspect

from micro_projects.demo import filling
from micro_projects.extensions import db
from micro_projects.ops import migrations

pytestmark = [
    pytest.mark.founded,
    pytest.mark.each_database,
    pytest.mark.integration,
]


def test_interrupted_demo_database_can_be_cleared_and_recreated(app: Flask, founded: None) -> None:
    with app.app_context():
        assert filling.is_filled()
        db.session.remove()
        filling.forget(db.engine)
        assert not inspect(db.engine).get_table_names()
        migrations.upgrade(db.engine)
        assert not filling.is_filled()
        db.session.remove()
