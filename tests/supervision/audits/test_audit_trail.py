"""Audit entries can be found by project code and by the community's auditor."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags import audit_trail_queries
from support.audit_scope_check import ALONE

pytestmark = pytest.mark.played
ALL = 10_000


def test_project_audit_trail_includes_its_payments(inside) -> None:
    rows = db.session.execute(
        sa.select(SubjectRow.code, sa.func.count())
        .join(PaymentRequest, PaymentRequest.project_id == SubjectRow.id)
        .where(PaymentRequest.released_at.is_not(None))
        .group_by(SubjectRow.code)
    ).all()
    assert sum(number for _, number in rows) >= 4
    for code, number in rows:
        shown = audit_trail_queries.list_entries(["QH/"], 0, ALL, act="payment.release", code=code)
        assert (len(shown), {line.code for line in shown}) == (number, {code})


def test_code_prefix_filter_gives_same_entries_for_few_or_many_matches(inside, monkeypatch) -> None:
    looked_up = audit_trail_queries.list_entries(["QH/"], 0, ALL, code="FT-LH-2026-00")
    monkeypatch.setattr(audit_trail_queries, "FEW", 1)
    assert len({line.code for line in looked_up}) > 5
    assert audit_trail_queries.list_entries(["QH/"], 0, ALL, code="FT-LH-2026-00") == looked_up


def test_community_audit_trail_includes_all_its_actions(inside) -> None:
    community = place_queries.place("FT-LH")
    district = [line for line in audit_trail_queries.list_entries(["QH/"], 0, ALL) if line.act not in ALONE]
    assert not [line.act for line in district if line.place_id is None]
    below = set(db.session.scalars(sa.select(Place.id).where(Place.path.startswith(community.path))))
    here = {line.id for line in audit_trail_queries.list_entries([community.path], 0, ALL)}
    assert here == {line.id for line in district if line.place_id in below}
    assert {"payment.release", "milestone.verify", "bank.match", "motion.carry"} <= {
        line.act for line in district if line.id in here
    }


def test_only_listed_actions_lack_both_subject_and_area(inside) -> None:
    lost = sa.select(AuditEntry.act).where(AuditEntry.about_id.is_(None), AuditEntry.place_id.is_(None))
    assert set(db.session.scalars(lost)) <= ALONE
