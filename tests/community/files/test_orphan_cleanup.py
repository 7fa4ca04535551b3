"""Only orphaned uploads are deleted, and only after a day."""

from __future__ import annotations

import logging
import os
import time
from datetime import timedelta
from io import BytesIO

import pytest

from builders.pictures import PDF
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.files import actions, jobs, queries, storage
from micro_projects.community.files.uploads import prepare
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import succession
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.lookups import locate_folder

pytestmark = pytest.mark.founded


def aged(token: str, hours: float, name: str = "") -> None:
    then = time.time() - hours * 3600
    os.utime(locate_folder(token).with_name(name or token), (then, then))


def test_orphan_files_are_removed_after_a_day(inside, founded, clock, caplog):
    kept, shown, fresh = (prepare(BytesIO(PDF)) for _ in range(3))
    place = founded.place()
    with begin_write() as now:
        actions.attach_file(founded.actor("worker1", now), kept, None, place.id, place.path, "报价单", now)
    torn = storage.new_token()
    folder = locate_folder(torn).with_name(f".{torn}")
    folder.mkdir(parents=True)
    for token in (kept.token, shown.token):
        aged(token, 25)
    aged(torn, 25, folder.name)
    aged(fresh.token, 23)
    clock.forward(timedelta(days=400))  # the application's clock may run ahead: the disk's own times count
    with caplog.at_level(logging.INFO, "micro_projects.community.files.jobs"):
        tick(inside)
    assert "deleted orphaned uploads: 2" in caplog.text
    assert set(storage.tokens()) == {kept.token, fresh.token}
    assert not folder.exists()
    db.session.rollback()
    assert queries.lost() == set()
    aged(fresh.token, 25)
    tick(inside)
    assert fresh.token in set(storage.tokens()), "the disk is looked through once a day"
    clock.forward(timedelta(days=1))
    tick(inside)
    assert set(storage.tokens()) == {kept.token}
    clock.forward(timedelta(days=1))
    tick(inside)
    db.session.rollback()
    done = db.session.query(DueWork).filter_by(job="files.sweep").count()
    assert done == 2, "nothing left over, nothing noted"


def test_only_destroyed_files_are_removed_after_new_log_starts(inside, founded, settings):
    destroyed, newer = (prepare(BytesIO(PDF)) for _ in range(2))
    place = founded.place()
    with begin_write() as now:
        actions.attach_file(
            founded.actor("worker1", now), destroyed, None, place.id, place.path, "报价单", now
        )
    with begin_write():
        actions.destroy(queries.file(destroyed.token))
    storage.write(destroyed.token, {"document": PDF})  # out of a back-up's folder that was used twice
    for upload in (destroyed, newer):
        aged(upload.token, 25)
    signing_keys.set_aside(settings.keys)
    succession.after_loss(settings.keys, settings.base_url)
    tick(inside)
    assert set(storage.tokens()) == {newer.token}


def test_file_referenced_during_cleanup_is_kept(inside, founded, clock):
    late, left = (prepare(BytesIO(PDF)) for _ in range(2))
    for upload in (late, left):
        aged(upload.token, 25)
    [job] = (candidate for candidate in jobs.JOBS if candidate.name == "files.sweep")
    place = founded.place()
    listed = job.ahead(Due("", clock.now()))
    with begin_write() as now:
        actions.attach_file(founded.actor("worker1", now), late, None, place.id, place.path, "报价单", now)
    with begin_write() as now:
        job.run(None, now, listed)
    assert set(storage.tokens()) == {late.token}
