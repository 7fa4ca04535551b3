"""Simulated years, which carry an installation to the deep states from which the legs of a walk set out."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC
from itertools import chain, count
from random import Random

import httpx
from flask import Flask

from micro_projects.community.people.vault import Vault
from micro_projects.demo.simulation import tour
from micro_projects.demo.simulation.catalogue import EVERY_YEAR, choose_mishaps
from micro_projects.demo.simulation.engine import Engine
from micro_projects.demo.simulation.scenario import LARGE_IDEAS, SPRING, choose_scenario
from micro_projects.demo.small_ideas import SMALL_IDEAS
from support.walk.randomness import repeatable


def begin_year(app: Flask, seed: int, *, standalone: bool) -> Engine:
    """Set up the first year from `100 * seed` on that has this kind of installation. It sets the clock."""
    clock = app.extensions["clock"]
    clock.at = SPRING.astimezone(UTC)
    year_seed = next(number for number in count(100 * seed) if _is_standalone(number) == standalone)
    with repeatable(f"year {year_seed}"):
        keys = app.extensions["settings"].keys
        shutil.rmtree(keys)  # the application made its key before the seed was known
        app.extensions["vault"] = Vault.at(keys)
        world = tour.create_world(app, clock, year_seed, lambda line: None)
    del world.pending[: len(EVERY_YEAR)]  # they only prepare the year's own final sweep
    # The large project comes first, so that its contract and payments are reached early.
    ideas = sorted(chain(*world.scenario.batches), key=lambda idea: idea not in LARGE_IDEAS)
    world.scenario = replace(world.scenario, batches=(tuple(ideas[:3]), tuple(ideas[3:])))
    return Engine(world)


def iter_turns(engine: Engine) -> Iterator[int]:
    """Play the year, and yield the number of each turn after it."""
    for turn in count(1):
        with repeatable(f"turn {turn}"):
            goes_on = engine.play_turn()
        assert not engine.world.refusals, engine.world.refusals
        if not goes_on:
            return
        yield turn


def play_until(engine: Engine, step: str) -> None:
    """Play a year of one proposal and no mishaps, until somebody has taken this step."""
    world = engine.world
    world.pending.clear()
    ideas = SMALL_IDEAS if world.scenario.standalone else world.scenario.batches[0]
    world.scenario = replace(world.scenario, batches=(ideas[:1], ()))
    for _turn in iter_turns(engine):
        if any(taken == step for taken, _code, _day in engine.tasks_taken):
            return
    raise AssertionError(f"the year ended without the step {step}")


def list_phones(engine: Engine) -> list[httpx.Client]:
    """Return the phones of the residents who have no password, each once."""
    return list(dict.fromkeys(player.client for player in engine.world.phones.values()))


def _is_standalone(year_seed: int) -> bool:
    rng = Random(year_seed)
    choose_mishaps(rng)
    return choose_scenario(rng, starts_late=False).standalone
