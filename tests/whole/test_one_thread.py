"""What a worker makes at its first use, while its other threads are at work too."""

from __future__ import annotations

import ast
import gc
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from werkzeug.routing import Map

from micro_projects.kernel.one_thread import parsing
from micro_projects.verification.verifying import shipping
from micro_projects.web.routing import LazyRule


@contextmanager
def others_parse(every: int) -> Iterator[None]:
    """As another thread may whenever garbage is looked for, which is after `every` new objects."""

    def parse(phase: str, told: object) -> None:
        ast.parse("1")

    usual = gc.get_threshold()
    gc.callbacks.append(parse)
    gc.set_threshold(every, 10**6, 10**6)
    try:
        yield
    finally:
        gc.set_threshold(*usual)
        gc.callbacks.remove(parse)
    assert gc.isenabled()


def test_the_first_bundle_finds_its_verifier_while_others_parse() -> None:
    with others_parse(2000):
        assert "micro_projects/verification/verifying/command.py" in shipping._sources.__wrapped__()


def test_the_first_address_of_a_route_is_built_while_others_parse() -> None:
    routes = Map([LazyRule("/c/<place>/<int:year>", endpoint="cycle")]).bind("")
    with others_parse(1):
        assert routes.build("cycle", {"place": "FT-LH", "year": 2026}) == "/c/FT-LH/2026"


def test_garbage_is_looked_for_again_when_an_act_ends_just_as_parsing_begins() -> None:
    def act_ends(frame: object, event: str, called: object) -> None:
        if event == "c_return" and called is gc.isenabled:
            gc.enable()

    gc.disable()  # as an act does, in another thread
    sys.setprofile(act_ends)
    try:
        with parsing():
            sys.setprofile(None)
        assert gc.isenabled()
    finally:
        sys.setprofile(None)
        gc.enable()
