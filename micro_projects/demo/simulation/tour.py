"""Set up a temporary installation, play a seed's year on it and judge the outcome."""

from __future__ import annotations

import io
import tempfile
from dataclasses import dataclass, field, replace
from datetime import timedelta
from functools import partial
from pathlib import Path
from random import Random

from flask import Flask

from micro_projects.community.people.actions import hash_password
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.simulation import admissions, checks, paper_council, post_mishaps, restoring, sweep
from micro_projects.demo.simulation.catalogue import EVERY_YEAR, choose_mishaps, choose_occasions
from micro_projects.demo.simulation.engine import Engine
from micro_projects.demo.simulation.installation import load_public_names, set_up
from micro_projects.demo.simulation.scenario import SPRING, choose_scenario
from micro_projects.demo.simulation.world import World
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.demo.stage import Say
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.ops import migrations
from micro_projects.ops.doctor import examine
from micro_projects.ops.stuck_records import check_stuck_records
from micro_projects.settings import from_environment
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write


@dataclass(frozen=True, slots=True)
class YearResult:
    """What happened in a simulated year, and what was left at its end."""

    seed: int
    installation: str
    banking: bool
    rules: dict[str, str]
    batches: int
    days: int
    tasks_taken: int
    mishaps: list[str]
    open_records: int
    stuck: int
    refused_tasks: int
    details: list[str]
    """One line for each open record, stuck step and refusal."""
    money_findings: list[str]
    doctor_findings: list[str]
    verify_findings: list[str]
    page_findings: list[str] = field(default_factory=list)
    """Server errors, hidden text that is still shown, and other text that went missing."""
    restore_findings: list[str] = field(default_factory=list)
    """Why the year's backup was refused, or how the restored installation differs."""

    @property
    def ok(self) -> bool:
        """Whether both batches were played to the end and every check is clean."""
        findings = [
            *self.money_findings,
            *self.doctor_findings,
            *self.verify_findings,
            *self.page_findings,
            *self.restore_findings,
        ]
        return self.batches >= 2 and not (self.open_records or self.stuck or self.refused_tasks or findings)


def play_year(seed: int, say: Say, *, on_paper: bool = False) -> YearResult:
    """Play the year that `seed` chooses, reporting each step to `say`."""
    from micro_projects.app import create_app

    with tempfile.TemporaryDirectory(prefix="micro-projects-tour-") as folder:
        clock = ManualClock(SPRING)
        app = create_app(from_environment({"MICRO_PROJECTS_HOME": folder}), clock)
        with app.app_context():
            database = db.engine
            migrations.upgrade(database)
        try:
            engine = Engine(create_world(app, clock, seed, say, on_paper=on_paper))
            while engine.play_turn():
                pass
            return judge_year(engine, seed, Path(folder), _hide_remaining_posts(engine))
        finally:
            database.dispose()


def _hide_remaining_posts(engine: Engine) -> sweep.Reading:
    """Hide posts of the finished year and play on until their reviews end. Return the pages as they were."""
    world = engine.world
    _sign_and_print(world)
    baseline = sweep.read_baseline(world)
    for day, post in enumerate(post_mishaps.plan_late_hiding(world)):
        # An entry has one redaction request at a time.
        at = world.now + timedelta(days=day if post.fate == "redacted" else 0)
        world.plans.append((at, partial(post_mishaps.hide_post, post)))
    while engine.play_turn():
        pass
    return baseline


def _sign_and_print(world: World) -> None:
    world.clock.forward(timedelta(minutes=10))  # lets the signer cover the last entries
    sign_due(world.app)
    while make_due(world.app):
        pass


def create_world(app: Flask, clock: ManualClock, seed: int, say: Say, *, on_paper: bool = False) -> World:
    """Fill an empty installation with the community that `seed` chooses."""
    rng = Random(seed)  # nosec B311 - must be repeatable
    mishaps = choose_mishaps(rng)
    scenario = choose_scenario(rng, starts_late=any(mishap.name == "year_end" for mishap in mishaps))
    if on_paper:
        scenario = replace(scenario, standalone=True, on_paper=True)
        mishaps = paper_council.list_habits(rng)
    clock.move_to(scenario.start)
    with app.app_context(), begin_write() as now:
        installation = set_up(scenario, hash_password(PASSWORD), now)
    world = World(app, clock, scenario, installation, rng, say, choose_occasions(EVERY_YEAR, rng) + mishaps)
    if scenario.standalone:
        world.phones = admissions.admit_residents(
            world.get_player("worker"), installation.place, world.open_browser
        )
        world.report("worker", "admits the residents by name, flat and check number")
        with app.app_context(), begin_write():
            admissions.label_accounts(place_queries.place(installation.place).id, world.phones)
            installation.public_names.update(load_public_names())
    return world


def judge_year(engine: Engine, seed: int, folder: Path, baseline: sweep.Reading | None = None) -> YearResult:
    """Count what is unfinished, open the pages, and run `doctor`, `verify` and `restore`, which use `folder`."""
    world = engine.world
    _sign_and_print(world)
    money_findings = [*world.money_findings, *checks.compare_money(world)]
    page_findings = sweep.sweep_pages(world, baseline or sweep.Reading())
    with world.app.app_context():
        open_records = checks.list_open_records()
        money_findings += paper_council.list_harm() if world.scenario.on_paper else []
        batch_paths = checks.list_batch_paths()
        stuck = [finding.what for finding in check_stuck_records()]
        carried = checks.sum_closing_postings(world.scenario.start.year)["carried"]
        if carried and len(batch_paths) > 1:
            world.mishaps.append(
                f"year_account: {len(batch_paths)} batches carry over {Money(carried)} between them"
            )
        return YearResult(
            seed=seed,
            installation="council" if world.scenario.standalone else "district",
            banking=world.scenario.banking,
            rules=world.scenario.rules,
            batches=len(batch_paths),
            days=(world.now - world.scenario.start).days,
            tasks_taken=engine.tasks_taken.total(),
            mishaps=world.mishaps,
            open_records=len(open_records),
            stuck=len(stuck),
            refused_tasks=len(world.refusals),
            details=[*open_records, *stuck, *world.refusals],
            money_findings=money_findings,
            doctor_findings=[f"{finding.check}: {finding.what}" for finding in examine(world.app)],
            verify_findings=[fault for path in batch_paths for fault in _verify_batch(path, folder)],
            page_findings=page_findings,
            restore_findings=restoring.check_restore(world.app, folder),
        )


def _verify_batch(path: str, folder: Path) -> list[str]:
    evidence = folder / "evidence.zip"
    evidence.write_bytes(b"".join(bundle.make(path)))
    faults = verify(str(evidence), to=io.StringIO()).faults
    return [f"{path} {check}: {fault.where}: {fault.code}" for check, fault in faults]
