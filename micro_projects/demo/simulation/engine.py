"""Play a year: read the board, let the people it names work through their task lists, and move the clock on."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from functools import partial

from micro_projects.demo.executing import FIRMS
from micro_projects.demo.simulation import checks, initiatives, routines
from micro_projects.demo.simulation.initiatives import NEIGHBOURS
from micro_projects.demo.simulation.installation import OFFICE_HOLDERS, SUCCESSOR
from micro_projects.demo.simulation.pages import DeadEndError
from micro_projects.demo.simulation.player import Player, Task, read_tasks
from micro_projects.demo.simulation.world import World
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.server.scheduler import tick

LONGEST_RUN = timedelta(days=950)
"""Enough for a late second batch and its warranty."""
LONGEST_WAIT = timedelta(days=90)
RETRY_AFTER = timedelta(days=7)
PAUSE = timedelta(minutes=3)
MAX_REFUSALS = 20
MAX_REPEATS = 12
_CALLS: dict[str, tuple[str, Sequence[str], int]] = {
    "supervision.await_volunteers": ("supervision.volunteer", NEIGHBOURS, 3),
    "supervision.recruit": ("supervision.volunteer", NEIGHBOURS, 1),
    "round.wait": ("round.vote", NEIGHBOURS, 6),
    "project.open": ("project.quote", tuple(FIRMS), 3),
    "evaluation.await_end": ("evaluation.answer", NEIGHBOURS[:2], 1),
}
"""Steps on the board that call for volunteers: their optional task, who looks for it, and how many take it."""
_OFFLINE = ("session.hold", "supervision.recruit")
"""Done away from the screen: meetings are held on paper, and neighbours are asked in person."""


class Engine:
    """The main loop of a simulated year."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.tasks_taken: Counter[tuple[str, str, str]] = Counter()
        """By step, code and day."""
        self._answered_calls: set[tuple[str, str, datetime | None]] = set()
        self._has_proposals = False
        self._budget_year = world.scenario.start.year
        world.plans.append((world.now, initiatives.begin_year))

    def play_turn(self) -> bool:
        """Let everybody act once, or else wait. Return whether the year goes on."""
        world = self.world
        tick(world.app)
        board = [row for row in read_tasks(world.open_board(), "board-step") if row.step]
        if (
            self._carry_out_plans(board)
            or self._work_through(board)
            or self._work_on_redactions()
            or self._answer_calls(board)
        ):
            world.clock.forward(PAUSE)
        elif (
            world.plans
            or world.expects_redaction
            or world.now.year <= self._budget_year
            or any(not row.optional for row in board)
        ):
            world.clock.move_to(self._find_next_time(board))
        else:
            return False
        return world.now < world.scenario.start + LONGEST_RUN and len(world.refusals) < MAX_REFUSALS

    def _carry_out_plans(self, board: Sequence[Task]) -> bool:
        world = self.world
        cut_off = next((row.time for row in board if "等待提案征集截止" in row.text), None)
        if cut_off:  # a second batch that comes too late belongs to the next year
            self._budget_year = cut_off.year
        if cut_off and not self._has_proposals and not any(row.step.startswith("notice.") for row in board):
            self._has_proposals = True
            # Later proposals wait in the pool, which gives the moderator the task of opening a second batch.
            times = (world.now, cut_off + timedelta(days=world.rng.randrange(1, 20)))
            for at, ideas in zip(times, world.scenario.batches, strict=True):
                world.plans.append((at, partial(initiatives.propose, ideas)))
        due = [plan for plan in world.plans if plan[0] <= world.now]
        for plan in due:
            world.plans.remove(plan)
            with self._record_refusal("initiative"):
                plan[1](world)
        return bool(due)

    def _work_through(self, board: Sequence[Task]) -> bool:
        """For each step that is ready, have one of the people whom the board names open their task list."""
        world = self.world
        has_acted = False
        visited: set[str] = set()
        seen: set[tuple[str, str]] = set()
        for row in filter(self._is_due, board):
            for login in self._list_candidates(row):
                if login in visited or (row.step, row.code) in seen or not world.is_present(login):
                    continue
                visited.add(login)
                player = world.get_player(login)
                tasks = list(filter(self._is_due, player.list_tasks()))
                seen.update((task.step, task.code) for task in tasks)
                has_acted |= self._take_tasks(player, tasks)
                if has_acted and row.people:
                    break
        return has_acted

    def _work_on_redactions(self) -> bool:
        """After a hiding, have the officers look at their task lists until no redaction is left on them.

        Redactions are on no board, so an officer who is away looks on returning.
        """
        world = self.world
        logins = ("officer", "district", SUCCESSOR) if world.expects_redaction else ()
        for player in map(world.get_player, filter(world.is_present, logins)):
            tasks = filter(self._is_due, player.list_tasks())
            if self._take_tasks(player, [task for task in tasks if task.step.startswith("redaction.")]):
                return True
        world.expects_redaction = not all(map(world.is_present, logins))
        return False

    def _list_candidates(self, row: Task) -> list[str]:
        """Return the people named for a step; without names, everybody, starting with the office holders."""
        names = self.world.installation.public_names
        named = [login for login, name in names.items() if name in row.people]
        self.world.rng.shuffle(named)
        return named or [*OFFICE_HOLDERS, *self.world.players]

    def _is_due(self, task: Task) -> bool:
        return bool(task.step) and task.ready and not task.optional and not self.world.is_delayed(task)

    def _take_tasks(self, player: Player, tasks: Sequence[Task]) -> bool:
        """Take one task for each record, stopping when the rest of the list may be out of date."""
        done: set[str] = set()
        for task in tasks:
            if task.code in done or (done and task.stuck):
                continue
            if task.step in ("notice.post", "notice.replace"):  # a server prints the sheets within seconds
                sign_due(self.world.app)
                while make_due(self.world.app):
                    pass
            if self._play_mishap(player, task):
                return True
            if task.stuck or task.step not in _OFFLINE:
                self._take_task(player, task)
                done.add(task.code)
                if task.stuck or task.step.startswith(
                    ("session.", "objection.", "review.", "redaction.", "bank.", "proposal.screen")
                ):
                    break
        return bool(done)

    def _take_task(self, player: Player, task: Task) -> None:
        key = task.step, task.code, self.world.format_day()
        self.tasks_taken[key] += 1
        with self._record_refusal(player.login, task):
            if self.tasks_taken[key] > MAX_REPEATS:
                raise DeadEndError("the task stays on the list after it is done")
            routines.take_task(self.world, player, task)
            self.world.report(player.login, f"{'remedy for ' if task.stuck else ''}{task.step} {task.code}")

    def _answer_calls(self, board: Sequence[Task]) -> bool:
        """Have a few people volunteer, vote, quote or evaluate, once for each call."""
        world = self.world
        has_acted = False
        for row in board:
            call = row.step, row.code, world.now if row.step in _OFFLINE else row.time
            if row.step not in _CALLS or call[2] is None or call in self._answered_calls:
                continue
            self._answered_calls.add(call)
            step, logins, wanted = _CALLS[row.step]
            if step == "supervision.volunteer":  # projects approved together share one call
                self._answered_calls.update((row.step, other.code, row.time) for other in board)
                wanted += world.rng.randrange(2)
            for player in map(
                world.get_player, filter(world.is_present, world.rng.sample(logins, len(logins)))
            ):
                tasks = [
                    task for task in player.list_tasks() if task.step == step and not world.is_delayed(task)
                ]
                own = [task for task in tasks if task.code == row.code] or tasks[:1]
                has_acted |= self._take_tasks(player, own)
                if (wanted := wanted - len(own)) <= 0:
                    break
        return has_acted

    def _play_mishap(self, player: Player, task: Task) -> bool:
        """Let a mishap happen if this task is its occasion."""
        world = self.world
        for mishap in list(world.pending):
            if task.stuck or not re.match(mishap.trigger, f"{task.step} {task.code}"):
                continue
            mishap.occasions -= 1
            if mishap.occasions > 0:
                continue
            with self._record_refusal(f"{player.login} ({mishap.name})", task):
                description = mishap.play(world, player, task)
                if description is None:
                    continue
                if description:
                    world.mishaps.append(f"{mishap.name}: {description}")
                    world.report("MISHAP", world.mishaps[-1])
                if mishap.moves_money:
                    world.money_findings += [
                        f"after {mishap.name}: {fault}" for fault in checks.compare_money(world)
                    ]
            world.pending.remove(mishap)
            return True
        return False

    def _find_next_time(self, board: Sequence[Task]) -> datetime:
        """Return the next moment that anything waits for, but not before two minutes to noon.

        Notices take effect at noon, so checking their boxes just before that saves a turn.
        """
        world = self.world
        times = [row.time for row in board if row.time and not row.optional]
        times += [*world.delays.values(), *world.absences.values(), *(at for at, _plan in world.plans)]
        if world.now.year <= self._budget_year:  # the accounts close
            times.append(world.now.replace(year=world.now.year + 1, month=1, day=1, hour=0))
        at = min([world.now + LONGEST_WAIT, *(at for at in times if at > world.now)])
        return max(at, at.replace(hour=11, minute=58))

    @contextmanager
    def _record_refusal(self, who: str, task: Task | None = None) -> Iterator[None]:
        """Count a refusal and carry on, so that one run shows several faults. The task is tried again later."""
        world = self.world
        try:
            yield
        except DeadEndError as error:
            what = f" {task.step} {task.code}" if task else ""
            world.refusals.append(f"{world.format_day()} {who}{what}: {error}")
            world.report("REFUSED", world.refusals[-1])
            if task:
                world.delays[task.step, task.code] = world.now + RETRY_AFTER
