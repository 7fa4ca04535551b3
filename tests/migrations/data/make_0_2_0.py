"""How `0.2.0.tar.xz` was made: part of a year, played by the code of release 0.2.0 itself.

    git archive 1d5b4ee | tar -x -C OLD              its packages: OLD/requirements/run.txt
    cd OLD && PYTHONPATH=. python …/tests/migrations/data/make_0_2_0.py HOME …/tests/migrations/data/0.2.0.tar.xz

Two proposals go through deliberation and the residents' vote. One project is then left under way, with a contract
and its first milestone paid. `1.0.0.tar.xz` was made in the same way by release 1.0.0 (630237d).
"""

from __future__ import annotations

import sys
from pathlib import Path

from micro_projects.demo import banking, deliberating, executing, meeting, proposing, snapshot
from micro_projects.demo.ideas import LAST_YEAR
from micro_projects.demo.tour import START, open_stage
from micro_projects.demo.year import FIT, Year


def main(home: Path, archive: Path) -> None:
    server, stage = open_stage(home, print)
    year = Year(stage, START.year)
    year.open_cycle()
    year.propose(LAST_YEAR[:2])
    for code in year.codes:
        proposing.screen(stage, code, reason=FIT)
    stage.pass_days(22)
    proposing.see_through(stage, f"{year.code}-D1")

    stage.go(year._at("deliberating_from", 10))
    deliberating.discuss(stage, next(iter(year.codes)))
    for code, idea in year.codes.items():
        deliberating.opine(stage, code, idea.price, idea.counted)
    meeting.hold(stage, year.place, lambda text: (13, 2, 1))
    proposing.see_through(stage, f"{year.code}-D2")
    year.resolve()

    works = [executing.known(stage, year.in_state("approved")[0])]
    executing.register(stage)
    executing.draw_supervisors(stage, works)
    executing.procure(stage, works)
    executing.contract(stage, works)
    banking.open_accounts(stage, works)
    stage.pass_days(15)
    executing.milestone(stage, works[0], 1)
    executing.pay(stage, [(works[0], "milestone:1", works[0].parts[0])])

    stage.close()
    server.shutdown()
    snapshot.pack(home, home / snapshot.DATABASE, stage.clock.at, archive)


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
