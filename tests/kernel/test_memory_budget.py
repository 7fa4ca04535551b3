"""Heavy jobs share one budget of memory, across threads and processes, and take turns."""

import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from contextvars import Context
from random import Random
from textwrap import dedent
from threading import Barrier

import pytest

from micro_projects.kernel import memory_budget
from micro_projects.kernel.memory_budget import BUDGET, LARGEST, SMALL, Ticket, may_start, reserve, run_task
from micro_projects.kernel.refusal import Refused
from support.code import ROOT
from support.memory import is_free, taken_elsewhere, use_budget


@pytest.fixture(autouse=True)
def _budget(tmp_path):
    with use_budget(tmp_path):
        yield


def test_a_small_job_passes_waiting_large_ones_but_leaves_them_room():
    assert may_start(SMALL, [Ticket(LARGEST, True), Ticket(LARGEST)], [])
    assert not may_start(SMALL, [Ticket(SMALL, True), Ticket(SMALL, True), Ticket(LARGEST)], [])
    assert may_start(SMALL, [Ticket(SMALL, True), Ticket(SMALL, True)], [])


@pytest.mark.parametrize("seed", range(5))
def test_under_endless_load_the_budget_holds_and_every_job_starts(seed):
    chance, queue = Random(seed), {}
    for now in range(600):
        if len(queue) < 12:
            queue[now] = Ticket(chance.randint(1, chance.choice((SMALL, LARGEST))))
        for arrival in chance.sample(sorted(queue), len(queue)):
            size, is_running = queue[arrival]
            earlier = [ticket for key, ticket in queue.items() if key < arrival]
            later = [ticket for key, ticket in queue.items() if key > arrival]
            if is_running and chance.random() < 0.3:
                del queue[arrival]
            elif not is_running and may_start(size, earlier, later):
                queue[arrival] = Ticket(size, True)
            assert sum(ticket.size for ticket in queue.values() if ticket.is_running) <= BUDGET
        assert now - min(queue, default=now) < 100


def test_a_killed_process_frees_its_share(tmp_path):
    code = (
        "import pathlib, sys; from micro_projects.kernel import memory_budget as budget\n"
        "budget.init(pathlib.Path(sys.argv[1]))\n"
        "with budget.reserve(budget.LARGEST): print(flush=True); input()"
    )
    command = [sys.executable, "-c", code, tmp_path]
    with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
        other.stdout.readline()
        assert (is_free(LARGEST), is_free(SMALL)) == (False, True)
        other.kill()
    assert is_free(LARGEST)


def test_nested_jobs_that_each_need_what_the_other_holds_both_finish():
    both_inside = Barrier(2)

    def nest():
        with reserve(LARGEST // 2):
            both_inside.wait(60)
            with reserve(LARGEST):
                return is_free(SMALL + 1)

    with ThreadPoolExecutor() as pool:
        assert [job.result(60) for job in (pool.submit(nest), pool.submit(nest))] == [False, False]
    assert is_free(LARGEST)


def test_a_refused_job_leaves_the_queue():
    with taken_elsewhere(SMALL + 1):
        assert not is_free(LARGEST)
        assert is_free(SMALL + 1)


def test_waiters_for_large_jobs_leave_threads_for_small_ones_and_those_for_pages():
    def count_admitted(is_slow):
        for count in range(100):
            request, task = Context(), run_task(is_request=True)
            request.run(task.__enter__)
            requests.callback(request.run, task.__exit__, None, None, None)
            try:
                request.run(memory_budget.admit, is_slow=is_slow)
            except Refused:
                return count
        return None

    for _ in range(2):
        with ExitStack() as requests:
            assert (count_admitted(is_slow=True), count_admitted(is_slow=False)) == (4, 4)


def test_a_process_that_held_a_large_job_is_replaced_once_its_heavy_requests_have_ended(tmp_path):
    # A new process, because this one may have run a large job in an earlier test.
    code = """
        import pathlib, sys
        from micro_projects.kernel import memory_budget as budget
        budget.init(pathlib.Path(sys.argv[1]))
        with budget.run_task(is_request=True), budget.reserve(budget.LARGEST):  # as for a decoder's own process
            pass
        with budget.run_task(is_request=True):
            budget.hold(budget.SMALL)
        print("after a small job:", budget.should_restart_worker())
        with budget.run_task(is_request=True):
            budget.admit()
            with budget.run_task(is_request=True):
                budget.hold(budget.SMALL + 1)
            print("after a large job, beside another request:", budget.should_restart_worker())
        print("after both:", budget.should_restart_worker())
    """
    output = subprocess.check_output([sys.executable, "-c", dedent(code), tmp_path], cwd=ROOT, text=True)
    assert output.splitlines() == [
        "after a small job: False",
        "after a large job, beside another request: False",
        "after both: True",
    ]
