"""Corrections on the data of release 1.2.0."""

from pathlib import Path

import pytest

from builders.markers import extract_text
from micro_projects.community.people import queries as people_queries
from micro_projects.db.engine import create_engine
from micro_projects.demo import snapshot
from micro_projects.disclosure.corrections import actions, queries
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration
RELEASED = Path(__file__).parents[2] / "migrations" / "data" / "1.2.0.tar.xz"


@pytest.fixture
def clock(home):
    return ManualClock(snapshot.unpack(home, file=RELEASED))


@pytest.fixture
def database_url(home, clock):
    url = f"sqlite:///{home / snapshot.DATABASE}"
    engine = create_engine(url)
    migrations.upgrade(engine)
    engine.dispose()
    return url


def test_dossier_and_history_show_a_posting_photo_that_was_replaced_then(client):
    for path in ("/projects/FT-LH-2026-001/dossier.pdf", "/corrections/FT-LH-2026-D3"):
        assert "已换为新文件" in extract_text(client.get(path).data)
    assert "完成日期抄错了" in client.get("/corrections/FT-LH-2026-001").text


def test_two_officers_cannot_change_the_seller_of_a_closed_year(inside):
    with begin_write() as now:
        receipt = queries.get_record("FT-ML-2025-001", "receipt")
        holder = people_queries.holders(receipt.subject.path, now, ("officer",))[0]
        officer = people_queries.actor(holder.person_id, now)
        correction = actions.request_correction(officer, receipt, {"seller": "白云超市"}, "写错了", now)
        assert correction.confirming_roles == {"finance", "district"}
