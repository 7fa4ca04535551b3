"""How `1.1.0.tar.xz` and `1.1.0-bundle.zip` were made, by the code of release 1.1.0 itself.

    git archive c7f2304 | tar -x -C OLD              its packages: OLD/requirements/run.txt
    cd OLD && PYTHONPATH=. python …/tests/migrations/data/make_1_1_0.py HOME

The release opens its demo, takes and screens one more proposal, and exports the evidence of a finished project. The
bundle's page shows unit prices in fen, as that release did.
"""

from __future__ import annotations

import sys
from datetime import timedelta
from pathlib import Path

from micro_projects.app import create_app
from micro_projects.demo import batches, filling, proposing, snapshot
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import FIT
from micro_projects.extensions import db
from micro_projects.ops import migrations
from micro_projects.settings import from_environment
from micro_projects.verification.evidence import bundle

HERE = Path(__file__).parent


def main(home: Path) -> None:
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home), "MICRO_PROJECTS_DEMO": "1"}))
    with app.app_context():
        assert filling.load(app, lambda: migrations.upgrade(db.engine))
    stage = Stage(app, app.extensions["clock"], lambda: filling.browser(app), snapshot.PASSWORD, print)
    code = proposing.propose(stage, "/c/FT-LH/2026", "resident60", batches.WAITING[0])
    proposing.second(stage, code, [f"resident{number}" for number in range(11, 16)])
    proposing.screen(stage, code, reason=FIT)
    stage.go(stage.clock.at + timedelta(minutes=5))
    stage.close()
    with app.app_context():
        (HERE / "1.1.0-bundle.zip").write_bytes(b"".join(bundle.make("FT-LH-2025-002")))
    snapshot.pack(home, home / snapshot.DATABASE, stage.clock.at, HERE / "1.1.0.tar.xz")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
