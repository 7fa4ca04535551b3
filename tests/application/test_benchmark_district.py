"""The bulk-generated benchmark district passes `doctor`."""

from pathlib import Path

import pytest
from sqlalchemy import text

from micro_projects.community.people.roll import search
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.extensions import db
from micro_projects.ops import doctor
from support.code import ROOT
from support.databases import Databases

pytestmark = pytest.mark.played


def test_benchmark_district_passes_doctor_and_is_signed(
    databases: Databases, run_folder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.syspath_prepend(str(ROOT / "benchmarks"))
    from filled import Size, fill

    app = fill(databases, run_folder, tmp_path, Size(3, people=60, proposals=30, ballots=20, years=1))
    with app.app_context():
        assert doctor.examine(app) == []
        assert db.session.execute(text("PRAGMA foreign_key_check")).all() == []
        head = signing_queries.head()
        assert head is not None
        assert head.signed == head.size > 1_000
        first, copy = (search.search(place_queries.community(code).id, "1000") for code in ("FT-LH", "FT-02"))
        assert len(first.hits) == len(copy.hits) == 1
