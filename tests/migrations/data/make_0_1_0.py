"""How `0.1.0.tar.xz` was made: a small year, played by the first release's own code and script.

    git archive 3c01de6 | tar -x -C OLD              its packages: OLD/requirements/run.txt
    cd OLD && PYTHONPATH=. python …/tests/migrations/data/make_0_1_0.py HOME

and then here, which only packs what lies in HOME:

    .venv/bin/python scripts/snapshot.py pack HOME tests/migrations/data/0.1.0.tar.xz

Two proposals go the whole way, from the council's motion to the remainder that is returned.
"""

from __future__ import annotations

import sys
from pathlib import Path

from micro_projects.demo import proposing
from micro_projects.demo.ideas import LAST_YEAR
from micro_projects.demo.tour import START, open_stage
from micro_projects.demo.year import Year


def main(home: Path) -> None:
    """Play it, and note when it was left."""
    server, stage = open_stage(home, print)
    year = Year(stage, START.year)
    year.open_cycle()
    year.propose(LAST_YEAR[:2])
    for code in year.codes:
        proposing.screen(stage, code, reason="要件齐全，不在负面清单内。")
    stage.pass_days(22)
    proposing.see_through(stage, f"{year.code}-D1")
    year.deliberate()
    year.resolve()
    year.execute()
    stage.close()
    server.shutdown()
    (home / "left").write_text(stage.clock.at.isoformat())


if __name__ == "__main__":
    main(Path(sys.argv[1]))
