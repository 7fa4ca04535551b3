"""The auditor's dashboard flags the demo's planted cases and no honest project."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from micro_projects.community.places import queries as place_queries
from micro_projects.demo.founding import COMMUNITY
from micro_projects.supervision.audits.flags import catalogue
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.web.context import now

if TYPE_CHECKING:
    from flask import Flask

pytestmark = pytest.mark.played


def test_demo_year_flags_only_the_hasty_payment(inside: Flask) -> None:
    found = evaluate_flags([place_queries.place(COMMUNITY).path], now()).flags
    flagged = {flag.check.code: [catalogue.subject(row) for row in flag.rows] for flag in found if flag.rows}
    assert flagged == {"hasty": [{"kind": "project", "code": f"{COMMUNITY}-2026-003", "payment": "2"}]}
