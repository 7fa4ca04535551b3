"""Every act is found where it belongs: by a project's code, by whoever audits its community."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.community.journal.belonging import ALONE
from micro_projects.community.journal.models import JournalEntry, SubjectRow
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags import desk_reading

pytestmark = pytest.mark.played
ALL = 10_000


def test_a_projects_journal_has_its_payments(inside) -> None:
    rows = db.session.execute(
        sa.select(SubjectRow.code, sa.func.count())
        .join(PaymentRequest, PaymentRequest.project_id == SubjectRow.id)
        .where(PaymentRequest.released_at.is_not(None))
        .group_by(SubjectRow.code)
    ).all()
    assert sum(number for _, number in rows) >= 4
    for code, number in rows:
        shown = desk_reading.journal(["QH/"], 0, ALL, act="payment.release", code=code)
        assert (len(shown), {line.code for line in shown}) == (number, {code})


def test_a_code_finds_the_same_whether_it_begins_few_or_many(inside, monkeypatch) -> None:
    looked_up = desk_reading.journal(["QH/"], 0, ALL, code="FT-LH-2026-00")
    monkeypatch.setattr(desk_reading, "FEW", 1)
    assert len({line.code for line in looked_up}) > 5
    assert desk_reading.journal(["QH/"], 0, ALL, code="FT-LH-2026-00") == looked_up


def test_whoever_audits_a_community_reads_each_act_of_it(inside) -> None:
    community = places.place("FT-LH")
    district = [line for line in desk_reading.journal(["QH/"], 0, ALL) if line.act not in ALONE]
    assert not [line.act for line in district if line.place_id is None]
    below = set(db.session.scalars(sa.select(Place.id).where(Place.path.startswith(community.path))))
    here = {line.id for line in desk_reading.journal([community.path], 0, ALL)}
    assert here == {line.id for line in district if line.place_id in below}
    assert {"payment.release", "milestone.verify", "bank.match", "motion.carry"} <= {
        line.act for line in district if line.id in here
    }


def test_what_belongs_nowhere_is_known(inside) -> None:
    lost = sa.select(JournalEntry.act).where(JournalEntry.about_id.is_(None), JournalEntry.place_id.is_(None))
    assert set(db.session.scalars(lost)) <= ALONE
