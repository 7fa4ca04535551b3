"""A web worker holds what it needs, and gives back the rest."""

import gc
import inspect
import os
import pickle
import platform
import signal
import subprocess
import sys
import weakref
from datetime import UTC, date, datetime
from pathlib import Path

import httpx
import openpyxl
import pytest

from micro_projects import commands, packages
from micro_projects.community.people.roll.clue_rules import initials
from micro_projects.disclosure.checking import printed
from micro_projects.disclosure.checking.words import WORDS
from micro_projects.execution.bank.orders import files, layout
from micro_projects.extensions import Base, db
from micro_projects.founding import template
from micro_projects.kernel.money import Money
from micro_projects.kernel.word_diff import changes
from micro_projects.proposals.similar.rules import Text, most_alike, weights
from micro_projects.tables.saving import saved
from micro_projects.web.language import in_english
from support import ballot
from support.code import ROOT
from support.serving import COMMAND, PATIENCE, Served

LARGE = ("numpy", "openpyxl", "pypinyin", "rjieba")

SIGNING_IN = """
import re
from argon2 import PasswordHasher
from micro_projects import memory

def resident():
    return int(re.search(r"VmRSS:\\s+(\\d+)", open("/proc/self/status").read())[1]) // 1024

memory.keep_small()
before = resident()
for _ in range(3):
    PasswordHasher(time_cost=1, memory_cost=19 * 1024, parallelism=1).hash("a password")
print(resident() - before)
"""


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="other C libraries are left to themselves")
def test_what_checking_a_password_took_is_given_back_at_once():
    kept = subprocess.run(
        [sys.executable, "-c", SIGNING_IN], capture_output=True, check=True, text=True
    ).stdout
    assert int(kept) < 5


def test_a_start_loads_no_library_that_few_pages_need(tmp_path):
    starting = "import sys; from micro_projects.app import create_app; create_app(); print(*sys.modules)"
    told = {name: value for name, value in os.environ.items() if not name.startswith("MICRO_PROJECTS_")}
    told["MICRO_PROJECTS_HOME"] = str(tmp_path)
    said = subprocess.run(
        [sys.executable, "-c", starting], cwd=ROOT, env=told, capture_output=True, check=True, text=True
    )
    assert {"flask", "alembic", "typst", *LARGE} & set(said.stdout.split()) == {"flask"}


def test_a_start_compiles_no_columns_annotation():
    """Under ``from __future__ import annotations`` each is a text, which SQLAlchemy takes apart and compiles."""
    packages.load_models()
    as_text = {
        one.__module__
        for mapper in Base.registry.mappers
        for one in mapper.class_.__mro__
        for said in inspect.get_annotations(one).values()
        if isinstance(said, str) and said.startswith("Mapped[")
    }
    assert as_text == set()


CHECKING = """
import sys
sys.addaudithook(lambda event, told: event == "open" and str(told[0]).endswith(".po") and print(told[0]))
from micro_projects.disclosure.checking import printed
printed.page_bytes()
"""


def test_the_page_that_checks_reads_one_file_of_english():
    read = subprocess.run(
        [sys.executable, "-c", CHECKING], cwd=ROOT, capture_output=True, check=True, text=True
    )
    assert [Path(one).name for one in read.stdout.splitlines()] == ["check.po"]


def test_that_file_has_all_the_words_of_the_page_that_checks():
    assert printed.words("en", script=False) == {key: in_english(said) for key, said in WORDS.items()}


ASKING = """
import os, pickle, socket, sys
from concurrent.futures import ThreadPoolExecutor
from micro_projects.kernel import workshop

door, inside = socket.socketpair()
if not os.fork():
    door.close()
    workshop.run(inside)
    os._exit(0)
inside.close()
workshop.door = door

def do(job):
    try:
        return job[0](*job[1:])
    except Exception as error:
        return type(error)

with ThreadPoolExecutor(4) as threads:
    answers = list(threads.map(do, pickle.load(sys.stdin.buffer)))
pickle.dump((answers, list(sys.modules)), sys.stdout.buffer)
"""


def asked(jobs):
    """The answers of a process that has a workshop, and what it has loaded by then."""
    command = [sys.executable, "-c", ASKING]
    done = subprocess.run(command, input=pickle.dumps(jobs), cwd=ROOT, capture_output=True, check=True)
    return pickle.loads(done.stdout)


def test_words_and_workbooks_come_from_the_workshop_and_are_the_same():
    party = files.Party("临江园林", "6222020200112233445", "工商银行")
    transfer = files.Transfer(party, Money(120050), "P1", "=路灯")
    order = files.Order("O1", party, [transfer], datetime(2026, 5, 1, tzinfo=UTC), date(2026, 5, 2))
    empty = openpyxl.Workbook()
    empty.active.append(files.HEADINGS)
    jobs = [
        (template.template,),
        (template.typed, ("临江区", "望江街道", "柳荫社区"), ["一网格"], "管理员", "13800000000"),
        (files.as_xlsx, order),
        (layout.read(saved(empty)).filled, order),
        (initials, "单军"),
        *((weights, f"{n}栋楼道加装扶手", "老人上楼困难") for n in range(10, 60)),
        (most_alike, {"扶手": 2.0}, [Text(1, "路灯", ""), Text(2, "楼道扶手", "")]),
        (changes, "在东门加装路灯。", "在西门加装两盏路灯。"),
    ]
    answers, loaded = asked(jobs)
    assert answers == [job[0](*job[1:]) for job in jobs]
    assert not set(LARGE) & set(loaded)


def test_what_fails_in_the_workshop_fails_for_whoever_asked_and_for_nobody_else():
    answers, _loaded = asked([(changes, None, "新"), (initials, "杨军")] * 4)
    assert answers == [TypeError, {"YJ"}] * 4


def below(pid):
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


@pytest.mark.founded
@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="processes are read from /proc")
def test_a_worker_leaves_the_dictionary_to_the_workshop_and_goes_on_without_it(environment, tmp_path):
    ballot.stamp(environment["MICRO_PROJECTS_DATABASE_URL"])
    served = Served(environment | {"MICRO_PROJECTS_WORKERS": "1"}, tmp_path / "log")
    served.command = (sys.executable, "-c", COMMAND)  # anew: this process has loaded everything
    served.start()
    try:
        web, workshop, *_ = below(served._process.pid)
        [worker] = below(web)

        def with_dictionary():
            httpx.get(f"{served.address}/library?q=楼道扶手", timeout=PATIENCE).raise_for_status()
            return "rjieba" in Path(f"/proc/{worker}/maps").read_text()

        assert not with_dictionary()
        os.kill(workshop, signal.SIGKILL)
        assert with_dictionary()
    finally:
        assert served.stop() == 0, served.log.read_text()[-2000:]
    assert "the workshop has ended" in served.log.read_text()


def test_a_program_that_runs_command_after_command_keeps_nothing_of_them(environment, monkeypatch):
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    made = []
    for _ in range(4):  # the first may have modules to load
        with commands.application() as app:
            made.append(weakref.ref(app))
            db.engine.dispose()
    gc.collect()
    assert made[2]() is None
