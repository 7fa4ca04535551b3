"""CPU of a support, a comment and first views after a restart, beside another checkout (`pages.py --taking-part`)."""

from __future__ import annotations

import tempfile
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

from checkouts import ROOT
from page_comparison import LOGINS, Timer, find_archive, read_answer, start_timer, time_request

from machine import Times, progress, table

RESIDENTS = [f"resident{number:02}" for number in range(1, 13)]
PROPOSALS = [f"/proposals/FT-LH-2026B3-{number:03}" for number in range(1, 5)]
FIRST_VIEWS = 60
RESTARTS = 3


def _compare(what: str, turns: Sequence[Sequence[float]], target: float) -> list[str]:
    """Return a table row; the first turn only warms up."""
    other, this = (Times(side, warm_up=1) for side in zip(*turns[1:], strict=True))
    return [what, str(other), str(this), f"{this.median / other.median:.2f} ×", f"{target} ×"]


def _time_posts(timers: Sequence[Timer], *post: object) -> list[list[float]]:
    turns = []
    for number, login in enumerate(RESIDENTS):
        for path in PROPOSALS[number % 2 :: 2]:
            answers = [time_request(timer, login, path, *post) for timer in timers]
            turns += [[cpu for cpu, _size in answers]] if all(answers) else []
    return turns


def time_posts(checkouts: Sequence[Path], archive: Path) -> list[list[str]]:
    with ExitStack() as stack:
        timers = [stack.enter_context(start_timer(each, archive, RESIDENTS)) for each in checkouts]
        for timer in timers:
            read_answer(timer)
        comment = {"text": "建议同时加装扶手，方便老人上下。", "stance": "for"}
        return [
            _compare("A support", _time_posts(timers, "/second", {}), 0.5),
            _compare("A comment", _time_posts(timers, "/comments", comment), 0.5),
        ]


def time_first_views(checkout: Path, archive: Path, kept: Path, requests: list[tuple[str, str]]) -> float:
    """Start a checkout with the compiled templates of its earlier starts. The first call chooses the `requests`."""

    def link_cache(database: Path) -> None:
        (database.parent / "compiled_templates").symlink_to(kept)

    with start_timer(checkout, archive, fill=link_cache) as timer:
        paths = read_answer(timer)
        for path in [] if requests else paths[:: len(paths) // (2 * FIRST_VIEWS)]:
            login = next((login for login in LOGINS if time_request(timer, login, path)), None)
            requests += [(login, path)] if login is not None and len(requests) < FIRST_VIEWS else []
        answers = [time_request(timer, *request) for request in requests]
    return sum(answer[0] for answer in answers if answer)


def compare_taking_part(other: Path) -> None:
    checkouts = (other, ROOT)
    archive = find_archive(checkouts[0])
    progress("supports and comments")
    rows = time_posts(checkouts, archive)
    progress("first views")
    requests: list[tuple[str, str]] = []
    with tempfile.TemporaryDirectory() as kept:
        turns = [
            [time_first_views(each, archive, Path(kept), requests) for each in checkouts]
            for _ in range(1 + RESTARTS)
        ]
    rows.append(_compare(f"First view of {len(requests)} pages after a restart", turns, 0.75))
    print("CPU on SQLite: least / median / most.\n")
    print(table(["what", "other checkout", "this checkout", "ratio", "target"], rows))
