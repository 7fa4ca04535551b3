"""A state is built once and copied, but rebuilt after different steps or other writes."""

from __future__ import annotations

import importlib.util
import multiprocessing
import os
import secrets
import shutil
import sqlite3
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from types import ModuleType
from typing import ClassVar

import pytest
from flask import Flask
from sqlalchemy import inspect

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.transactions import begin_write
from support import cache_keys, rundir, state_cache
from support.databases import Databases
from support.state_cache import StateCache

pytestmark = pytest.mark.founded


class Story:
    """Something that happened once, however often it is asked for."""

    made: ClassVar[list[str]] = []
    fell: ClassVar[str] = ""

    def __init__(self, app: Flask, clock: ManualClock, founded: Founded) -> None:
        self.app, self.clock, self.founded = app, clock, founded
        self.code = ""

    @state_cache.cached_state
    def begin(self, code: str) -> SubjectRow:
        Story.made.append(code)
        Story.fell = secrets.token_hex(8)
        place = self.founded.place()
        with begin_write():
            subject = audit_trail.new_subject("proposal", code, place.id, place.path)
        (self.app.extensions["settings"].home / "photo").write_text(code)
        self.clock.forward(timedelta(days=2))
        self.code = code
        return subject


Again = Callable[[], Story]


@pytest.fixture
def again(
    inside: Flask,
    clock: ManualClock,
    founded: Founded,
    databases: Databases,
    database_url: str,
    home: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> Again:
    """A story on the founded district, as the next test would begin it."""
    monkeypatch.setattr(
        state_cache, "MIN_BUILD_SECONDS", dict.fromkeys(state_cache.MIN_BUILD_SECONDS, -1.0)
    )  # however little work it was
    monkeypatch.setattr(
        state_cache, "MIN_FREE_BYTES", dict.fromkeys(state_cache.MIN_FREE_BYTES, 0)
    )  # however much the run has kept
    Story.made.clear()
    began = clock.now()

    def let_go() -> None:
        db.session.rollback()
        db.session.expire_all()
        db.engine.dispose()

    let_go()
    untouched = databases.keep(database_url)

    def begin() -> Story:
        let_go()
        databases.bring_back(database_url, untouched)
        (home / "photo").unlink(missing_ok=True)
        clock.at = began
        StateCache.current = StateCache(inside, clock, databases, monkeypatch)
        return Story(inside, clock, founded)

    return begin


@pytest.mark.each_database
def test_state_is_built_once_and_restored_with_clock_and_files(again, clock, home):
    first = again().begin("once").id
    at = clock.now()
    story = again()
    assert db.session.get(SubjectRow, first) is None
    copied = story.begin("once")
    assert Story.made == ["once"]
    assert (copied.id, copied.code, story.code, clock.now()) == (first, "once", "once", at)
    assert (home / "photo").read_text() == "once"


@pytest.mark.parametrize("worth_caching_after", [-1.0, float("inf")])
def test_built_rows_are_read_again_whether_or_not_the_state_is_cached(again, worth_caching_after):
    state_cache.MIN_BUILD_SECONDS["sqlite"] = worth_caching_after
    assert inspect(again().begin(f"after {worth_caching_after}")).expired


def test_state_is_not_cached_when_memory_is_short(again, monkeypatch):
    monkeypatch.setattr(state_cache, "MIN_FREE_BYTES", dict.fromkeys(state_cache.MIN_FREE_BYTES, 2**60))
    monkeypatch.setattr(state_cache, "EVICT_AFTER_SECONDS", 2**60)  # the run's own states stay
    again().begin("no room")
    again().begin("no room")
    assert Story.made == ["no room"] * 2


def test_unused_cached_states_are_evicted(tmp_path):
    for name, minutes in (("old", 16), ("lately", 14)):
        (tmp_path / "kept" / name).mkdir(parents=True)
        (tmp_path / f"kept_{name}.sqlite3").touch()
        (result_file := tmp_path / "kept" / name / "told").touch()
        os.utime(result_file, (result_file.stat().st_mtime - minutes * 60,) * 2)
    assert [state_cache.evict_unused(Databases(tmp_path)) for _ in range(2)] == [True, False]
    assert [path.name for path in (tmp_path / "kept").iterdir()] == ["lately"]
    assert [path.name for path in tmp_path.glob("*.sqlite3")] == ["kept_lately.sqlite3"]


@pytest.mark.each_database
def test_cached_state_is_refreshed_on_use_and_rebuilt_after_eviction(again, databases):
    again().begin("asked")
    (folder,) = StateCache.current.way
    earlier = (folder / "told").stat().st_mtime - 60
    os.utime(folder / "told", (earlier, earlier))
    again().begin("asked")
    assert (folder / "told").stat().st_mtime >= earlier + 60
    with rundir.file_lock(databases.folder, "kept"):
        shutil.rmtree(folder)
        databases.forget(f"kept_{folder.name}")
    again().begin("asked")
    assert again().begin("asked").code == "asked"
    assert Story.made == ["asked"] * 2


@pytest.mark.skipif(not rundir.MEMORY.is_dir(), reason="no folder in memory")
def test_free_space_excludes_memory_used_by_processes():
    total = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    own = int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    assert 0 < rundir.free_bytes(rundir.MEMORY) < total - own


def test_rebuilt_state_gets_same_random_values(again, monkeypatch):
    monkeypatch.setattr(state_cache, "MIN_BUILD_SECONDS", dict.fromkeys(state_cache.MIN_BUILD_SECONDS, 99.0))
    again().begin("lot")
    fell = Story.fell
    again().begin("lot")
    assert (Story.made, Story.fell) == (["lot"] * 2, fell)
    assert secrets.token_hex(8) != secrets.token_hex(8) != fell


@pytest.mark.each_database
def test_earlier_database_write_bypasses_state_cache(again):
    again().begin("before")
    story = again()
    place = story.founded.place()
    with begin_write():
        audit_trail.new_subject("proposal", "written", place.id, place.path)
    story.begin("before")
    story.begin("after")
    assert Story.made == ["before", "before", "after"]
    assert {"before", "after", "written"} <= set(db.session.scalars(db.select(SubjectRow.code)))


def test_direct_sqlite_write_bypasses_state_cache(again, database_url):
    again().begin("past")
    story = again()
    with sqlite3.connect(database_url.removeprefix("sqlite:///")) as past:
        past.execute("UPDATE place SET name = '另一处' WHERE code = 'FT-XM'")
    past.close()
    story.begin("past")
    assert Story.made == ["past"] * 2


@pytest.mark.each_database
def test_write_by_another_process_bypasses_state_cache(again, inside):
    again().begin("process")
    story = again()

    def write() -> None:
        db.engine.dispose(close=False)
        place = story.founded.place()
        with begin_write():
            audit_trail.new_subject("proposal", "elsewhere", place.id, place.path)

    db.session.rollback()
    other = multiprocessing.get_context("fork").Process(target=write)
    other.start()
    other.join()
    story.begin("process")
    assert Story.made == ["process"] * 2
    assert "elsewhere" in set(db.session.scalars(db.select(SubjectRow.code)))


def test_changed_data_file_bypasses_state_cache(again, home):
    again().begin("file")
    story = again()
    (home / "letter").write_text("from the test")
    story.begin("file")
    assert Story.made == ["file"] * 2
    assert (home / "letter").exists()


def test_cache_key_depends_on_arguments_clock_and_patches(again, clock, monkeypatch):
    again().begin("one")
    again().begin("other")
    assert Story.made == ["one", "other"]
    story = again()
    clock.forward(timedelta(hours=1))
    story.begin("one")
    assert len(Story.made) == 3
    story = again()
    monkeypatch.setattr(shutil, "which", lambda *args, found=shutil.which: found(*args))
    story.begin("one")
    assert len(Story.made) == 4


def test_editing_builder_source_changes_cache_key(tmp_path: Path):
    def written(text: str) -> ModuleType:
        file = tmp_path / "maker.py"
        file.write_text(text)
        spec = importlib.util.spec_from_file_location("maker", file)
        assert spec is not None
        assert spec.loader is not None
        module = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
        return module

    before = cache_keys.source_hash(written("def make(): return 1").make)
    assert cache_keys.source_hash(written("def make(): return 1\n").make) != before


def test_iterator_cannot_be_part_of_cache_key():
    with pytest.raises(cache_keys.Uncacheable):
        cache_keys.describe(iter([1]))
