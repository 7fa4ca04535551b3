"""Interleave several communities' scripts on one clock; the one waiting for the earliest time runs next."""

from __future__ import annotations

import threading
from collections.abc import Callable, Sequence
from datetime import datetime, timedelta

from micro_projects.demo.casting import Cast
from micro_projects.demo.stage import Stage

Story = Callable[[Stage], object]


class _InterleavedStage(Stage):
    """The `Stage` of one script, which yields to the others whenever it advances time."""

    def __init__(self, around: Stage, cast: Cast, company: _ScriptCoordinator) -> None:
        """Create the context for the demo script of community `cast`, sharing the application and clock of
        `around`.

        `company` decides which script's thread runs next.
        """
        super().__init__(around.app, around.clock, around.connect, around.password, around.say, cast)
        self.company = company
        self.wakes = around.clock.at

    def go(self, at: datetime, at_most: timedelta = timedelta(days=1)) -> None:
        """Advance the shared demo clock to `at`, first letting other communities' script threads run if they are
        due earlier.
        """
        self.wakes = max(at, self.clock.at)
        self.company.pass_on(self)
        super().go(at, at_most)


class _ScriptCoordinator:
    """Coordinates script threads so that only one runs at a time, as they share the clock and database."""

    def __init__(self) -> None:
        """Create a coordinator that lets only one demo script thread run at a time."""
        self.parts: list[_InterleavedStage] = []
        self.failed: list[BaseException] = []
        self._turn = threading.Condition()
        self._playing: _InterleavedStage | None = None

    def begin(self, part: _InterleavedStage, story: Story) -> None:
        """Run one community's demo script in this thread when it is scheduled, record any failure and hand control
        to the next script.
        """
        try:
            self._await(part)
            story(part)
        except BaseException as error:
            self.failed.append(error)
        finally:
            with self._turn:
                self.parts.remove(part)
                self._next()
            part.close()

    def start(self) -> None:
        """Start the interleaved demo scripts by waking the thread that is due earliest."""
        with self._turn:
            self._next()

    def pass_on(self, part: _InterleavedStage) -> None:
        """Hand control to the demo script thread that is due earliest, and block until the caller's script, `part`,
        is scheduled again.
        """
        with self._turn:
            self._next()
        self._await(part)

    def _await(self, part: _InterleavedStage) -> None:
        """Block until the demo script thread `part` is scheduled. Raises `RuntimeError` if another script failed."""
        with self._turn:
            self._turn.wait_for(lambda: self._playing is part)
            if self.failed:
                raise RuntimeError("another community's story got stuck")

    def _next(self) -> None:
        """Wake the demo script thread with the earliest simulated wake-up time."""
        self._playing = min(self.parts, key=lambda part: part.wakes, default=None)
        self._turn.notify_all()


def play(stage: Stage, stories: Sequence[tuple[Cast, datetime, Story]]) -> None:
    """Run the demo scripts, given as (community, start time, script), interleaved on one simulated clock; re-raise
    the first failure.
    """
    coordinator = _ScriptCoordinator()
    for cast, begins, _ in stories:
        part = _InterleavedStage(stage, cast, coordinator)
        part.wakes = begins
        coordinator.parts.append(part)
    parts = list(coordinator.parts)
    threads = [
        threading.Thread(target=coordinator.begin, args=(part, _start_script_at(begins, story)))
        for part, (_, begins, story) in zip(parts, stories, strict=True)
    ]
    for thread in threads:
        thread.start()
    coordinator.start()
    for thread in threads:
        thread.join()
    if coordinator.failed:
        raise coordinator.failed[0]


def _start_script_at(begins: datetime, story: Story) -> Story:
    """Wrap a demo script so that it first advances the simulated clock to `begins`."""

    def play_from(stage: Stage) -> None:
        """Advance the simulated clock to the demo script's start time, then run the script."""
        stage.go(begins)
        story(stage)

    return play_from
