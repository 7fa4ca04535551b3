"""A template database for tests that visit every page: one complete year and the next in deliberation.

The second year adds what a smooth one lacks, such as a draft, a merge offer, an open question, an objection and a
finding.
"""

from __future__ import annotations

import shutil
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path

from builders import ledgers, neighbours
from micro_projects.demo import proposing
from micro_projects.demo.founding import COMMUNITY
from micro_projects.demo.ideas import THIS_YEAR
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import Year
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from support import year
from support.databases import Databases
from support.staging import resume_stage

NAME = "seeded"
NEXT_YEAR_BEGAN = datetime.fromisoformat("2027-01-11T09:00+08:00")


def url(databases: Databases, kind: str, folder: Path, home: Path) -> str:
    """Return the URL of a fresh copy of the seeded database, copying its keys and files into `home`."""
    seeded = databases.fresh("sqlite", NAME, partial(fill, databases, folder))
    shutil.copytree(_home(folder), home, dirs_exist_ok=True)
    return seeded if kind == "sqlite" else databases.fresh(kind, NAME, partial(year.copy, seeded))


def current_time(folder: Path) -> datetime:
    """Return the seeded database's current time."""
    return datetime.fromisoformat((folder / "seed-left").read_text())


def fill(databases: Databases, folder: Path, url: str) -> None:
    """Fill the database at `url` with the simulated year and the start of the next."""
    played = year.url(databases, "sqlite", folder, _home(folder))
    shutil.copyfile(played.removeprefix("sqlite:///"), url.removeprefix("sqlite:///"))
    at = simulate_next_year(url, _home(folder), year.ended_at(folder))
    (folder / "seed-left").write_text(at.isoformat())


def simulate_next_year(url: str, home: Path, at: datetime) -> datetime:
    """Simulate the next year up to deliberation in the database at `url`, and return the time reached."""
    with resume_stage(home, url, at) as stage:
        stage.go(NEXT_YEAR_BEGAN, timedelta(days=90))
        following = Year(stage, NEXT_YEAR_BEGAN.year)
        following.open_cycle()
        following.propose(THIS_YEAR[:4])
        _screen_with_an_objection(stage, following)
        stage.go(stage.clock.at + timedelta(days=20))
        with stage.app.test_request_context():
            _add_pending_items(stage, following.in_state("deliberating"))
            neighbours.create_partner_and_need()
            neighbours.create_confidential_cases()
            ledgers.import_rows(CLOCK_ACTOR, ledgers.FINISHED, ledgers.RUNNING)
        _raise_finding(stage)
        return stage.clock.at


def _screen_with_an_objection(stage: Stage, following: Year) -> None:
    """Screen the cycle's proposals, file an objection to their notice and let the notice run out."""
    for code in following.codes:
        proposing.screen(stage, code, reason="要件齐全，不在负面清单内。")
    notice = f"{following.code}-D1"
    stage.until(lambda: proposing.is_posted(stage, notice), 30, notice)
    page = stage.by("resident09").get(f"/notices/{notice}/object")
    about = page.form("/object").choices["about"][-1]
    stage.by("resident09").send(page, "/object", about=about, text="地点不是公共地方。")
    proposing.see_through(stage, notice)


def _add_pending_items(stage: Stage, going: list[str]) -> None:
    """Add a draft, an open question, a merge offer and a name change request."""
    from micro_projects.community.people import queries as people_queries
    from micro_projects.community.people.requests import actions as request_actions
    from micro_projects.community.places import queries as place_queries
    from micro_projects.cycles import queries as cycle_queries
    from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
    from micro_projects.deliberation.discussion.questions import actions as question_actions
    from micro_projects.demo.founding import again
    from micro_projects.proposals.proposal import actions
    from micro_projects.proposals.proposal import queries as proposal_queries
    from micro_projects.proposals.proposal.text_fields import Text
    from micro_projects.web.context import now
    from micro_projects.web.transactions import begin_write

    at, text = now(), Text("楼道扶手", "台阶陡。", "装扶手。", "3 栋", "住户", "works", Money.yuan(9_000))
    resident = again().actor("resident30", at)
    with begin_write() as when:
        actions.draft(resident, cycle_queries.cycle(COMMUNITY, NEXT_YEAR_BEGAN.year), text, when)
    with begin_write() as when:
        question_actions.ask(
            resident, proposal_queries.by_code(going[0]), "worker", "什么时候能有答复？", when
        )
    with begin_write() as when:
        first, other = (proposal_queries.by_code(code) for code in going[:2])
        author = people_queries.actor(first.author_id, at)
        assert author is not None
        amendment_actions.offer_merge(author, first, [other], text, when)
    with begin_write() as when:
        request_actions.file_request(
            resident, place_queries.community(COMMUNITY), "name", {"name": "王小明"}, when
        )


def _raise_finding(stage: Stage) -> None:
    """Record an auditor's finding on a completed project."""
    code = f"{COMMUNITY}-{year.BEGAN.year}-001"
    stage.by("auditor").submit(f"/findings/new/project/{code}", severity="defect", text="扶手有毛刺。")


def _home(folder: Path) -> Path:
    """Return the template's data folder within the run's folder."""
    return folder / "seed-home"
