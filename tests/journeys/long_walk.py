"""The long walk before a release. Its name keeps it out of other runs: see docs/development/testing.md."""

import os
import secrets
from itertools import islice
from random import Random

import pytest

from support.walk import years
from support.walk.walk import Walk

pytestmark = pytest.mark.not_posted
SEED = int(os.environ.get("WALK_SEED") or secrets.randbelow(1_000_000))
LEGS = 3
TURNS_BEFORE_LEG = range(15, 40)


@pytest.mark.parametrize("installation", ["council", "district"])
def test_long_walk(app, installation):
    print(f"\nRepeat this walk with WALK_SEED={SEED}", flush=True)  # noqa: T201
    rng, walk = Random(f"{SEED} {installation}"), Walk(SEED)
    engine = years.begin_year(app, SEED, standalone=installation == "council")
    turns = years.iter_turns(engine)
    for leg in range(1, LEGS + 1):
        list(islice(turns, rng.choice(TURNS_BEFORE_LEG)))
        name = f"leg {leg}, {installation} of {engine.world.format_day()}"
        walk.go(app, name, steps=400, days=rng.choice((14, 28, 56)), phones=years.list_phones(engine))
        print(f"After {name}. {walk.summarise()}", flush=True)  # noqa: T201
    walk.assert_sound()
