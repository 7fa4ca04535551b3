"""Corrections on the data of release 1.2.0."""

from pathlib import Path

import pytest

from micro_projects.db.engine import create_engine
from micro_projects.demo import snapshot
from micro_projects.disclosure.corrections import queries
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import migrations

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


def test_history_shows_a_posting_photo_that_was_replaced_then(client):
    assert "已换为新文件" in client.get("/corrections/FT-LH-2026-D3").text
    assert client.get("/projects/FT-LH-2026-001/dossier.pdf").data.startswith(b"%PDF")
    assert "完成日期抄错了" in client.get("/corrections/FT-LH-2026-001").text


def test_nobody_can_change_the_seller_of_a_reimbursed_receipt(inside):
    assert queries.list_records("FT-ML-2025-001")
    with pytest.raises(Refused, match="nothing_to_correct"):
        queries.get_record("FT-ML-2025-001", "receipt")
