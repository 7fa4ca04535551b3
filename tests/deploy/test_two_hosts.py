"""Two hosts behind nginx survive a crash and a rolling upgrade without affecting users.

Each has its own network namespace and address, as in docs/admin/several-hosts.md. Without permission to create
namespaces, both use the loopback interface.
"""

from __future__ import annotations

import shutil
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack
from datetime import datetime
from io import BytesIO
from pathlib import Path
from typing import Any

import httpx
import pytest
from flask import Flask
from sqlalchemy import inspect, select

from builders.pictures import picture
from builders.problem_reports import DUTIES
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.founding import again
from micro_projects.demo.visitor import Stuck, Visitor
from micro_projects.disclosure.integrity import log_findings
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.neighbourhood.duty_lists import actions as duty_list_actions
from micro_projects.neighbourhood.service_requests.models import ServiceRequestEvent
from micro_projects.ops import migrations
from micro_projects.web.transactions import begin_write
from support import ballot, network
from support.bucket import Storage
from support.founded import PASSWORD
from support.proxy import Proxy, proxy
from support.serving import COMMAND, TIMEOUT, ServerProcess

pytestmark = [pytest.mark.founded, pytest.mark.postgres, pytest.mark.xdist_group("storage")]
MOST_AN_HOUR = 10
"""What the usual rule lets one resident say."""
NEXT = '''"""A later release adds something."""

import sqlalchemy as sa
from alembic import op

revision, down_revision, branch_labels, depends_on = "{revision}", "{before}", None, None


def upgrade():
    op.add_column("matter", sa.Column("of_a_later_release", sa.Text()))


def downgrade():
    op.drop_column("matter", "of_a_later_release")
'''
RELEASE = """
from pathlib import Path
from micro_projects.ops import migrations, schema
migrations.FOLDER = Path({folder!r})
schema.MIGRATIONS = migrations.FOLDER / "versions"
"""


class Host(ServerProcess):
    """One machine: what is its own lies in `home`; `release` is where its migrations are."""

    release = migrations.FOLDER
    there: tuple[str, ...] = ()
    """What runs a command on it."""

    def __init__(self, environment: dict[str, str], home: Path, at: datetime) -> None:
        home.mkdir()
        super().__init__(environment | {"MICRO_PROJECTS_HOME": str(home)}, home / "log", at)
        self.environment["MICRO_PROJECTS_BASE_URL"] = environment["MICRO_PROJECTS_BASE_URL"]

    def move_to(self, lan: network.Network, address: str) -> None:
        """Become a machine of that network."""
        self.there = lan.machine(address)
        self.environment["MICRO_PROJECTS_LISTEN"] = address
        self.address = self.address.replace("127.0.0.1", address)

    @property
    def command(self) -> tuple[str, ...]:
        """Started anew: a machine has nothing of the test's process, neither its connections nor its threads."""
        return *self.there, sys.executable, "-c", RELEASE.format(folder=str(self.release)) + COMMAND


class SimulatedResidents:
    """Residents who sign in one after the other; each reports some small things, the first with a photo."""

    def __init__(self, behind: Proxy, names: Iterable[str]) -> None:
        self.sent: list[str] = []
        self.refused: list[str] = []
        self.cut_off: list[str] = []
        self.over = threading.Event()
        self._behind, self._names = behind, names
        self._thread = threading.Thread(target=self._click)
        self._thread.start()

    def _click(self) -> None:
        for name in self._names:
            with self._behind.client() as client:
                try:
                    resident = Visitor(client, name).sign_in(PASSWORD)
                except httpx.RemoteProtocolError:
                    self.cut_off.append(name)
                    continue
                for number in range(MOST_AN_HOUR):
                    if self.over.is_set():
                        return
                    photo = {} if number else {"photo": ("lamp.jpg", BytesIO(picture()), "image/jpeg")}
                    self._report(resident, f"{name} 说第 {number + 1} 盏灯不亮", photo)

    def _report(self, resident: Visitor, text: str, photo: dict[str, Any]) -> None:
        try:
            resident.submit("/c/FT-LH/matters/new", files=photo, text=text, grid="FT-LH-G1")
        except httpx.RemoteProtocolError:  # the host died between headers and body: nginx cannot retry
            self.cut_off.append(text)
            return
        except Stuck as stuck:
            if "本次未重复办理" not in str(stuck):  # done, and its answer died with the machine
                self.refused.append(str(stuck))
        self.sent.append(text)
        self.over.wait(0.1)  # a person looks at what is shown

    def goes_on(self) -> None:
        """Some more clicks are answered."""
        until, many = time.monotonic() + TIMEOUT, len(self.sent) + 3
        while len(self.sent) < many:
            assert self._thread.is_alive(), self.refused
            assert time.monotonic() < until, self.refused
            time.sleep(0.01)

    def end(self) -> None:
        """The last click is answered."""
        self.over.set()
        self._thread.join()


@pytest.fixture
def hosts(
    environment: dict[str, str],
    storage: Storage,
    home: Path,
    clock: ManualClock,
    tmp_path: Path,
    request: pytest.FixtureRequest,
) -> Iterator[list[Host]]:
    """Two machines with the same keys, database and files; a failure shows what they said."""
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    variables = environment | storage.environment("two") | {"MICRO_PROJECTS_SHARED": str(home)}
    variables |= {"MICRO_PROJECTS_BASE_URL": "https://127.0.0.1", "MICRO_PROJECTS_TRUSTED_PROXIES": "1"}
    variables |= {"MICRO_PROJECTS_WORKERS": "1"}
    machines = [Host(variables, tmp_path / name, clock.now()) for name in ("one", "other")]
    with ExitStack() as end:
        if network.can_create_namespaces():
            lan = end.enter_context(network.isolated_network())
            files = lan.brought_in(storage.server)
            for host, address in zip(machines, ("10.0.0.5", "10.0.0.6"), strict=True):
                host.move_to(lan, address)
                host.environment["MICRO_PROJECTS_STORAGE_ENDPOINT"] = f"http://{files}"
        yield machines
    for host in machines:
        log_tail = host.log.read_text()[-4000:] if host.log.exists() else ""
        request.node.add_report_section("teardown", host.log.parent.name, log_tail)


@pytest.fixture
def later(tmp_path: Path) -> Path:
    """The migrations of the next release."""
    folder = tmp_path / "migrations"
    shutil.copytree(migrations.FOLDER, folder, ignore=shutil.ignore_patterns("__pycache__"))
    newest = max(path.name[:4] for path in (folder / "versions").glob("[0-9]*.py"))
    revision = f"{int(newest) + 1:04d}"
    (folder / "versions" / f"{revision}_later.py").write_text(NEXT.format(revision=revision, before=newest))
    return folder


def test_failover_and_upgrade_lose_and_duplicate_no_requests(
    inside: Flask, hosts: list[Host], later: Path, tmp_path: Path
) -> None:
    first, other = hosts
    try:
        first.start()
        other.start()
        with proxy(tmp_path, *(host.address.removeprefix("http://") for host in hosts)) as behind:
            people = [
                SimulatedResidents(behind, [f"resident{n:02d}" for n in range(at, 60, 2)]) for at in (1, 2)
            ]
            try:
                _kill_upgrade_and_stop_hosts(first, other, later, lambda: [who.goes_on() for who in people])
            finally:
                for who in people:
                    who.end()
    finally:
        first.stop()
        other.stop()
    assert [who.refused for who in people] == [[], []]
    there = Counter(
        db.session.scalars(
            select(ServiceRequestEvent.text).where(ServiceRequestEvent.text.contains("盏灯不亮"))
        )
    )
    assert all(len(who.cut_off) <= 1 for who in people)
    cut_off = Counter(text for who in people for text in who.cut_off)
    assert there - cut_off == Counter(text for who in people for text in who.sent)
    assert "of_a_later_release" in {column["name"] for column in inspect(db.engine).get_columns("matter")}
    assert list(log_findings(db.session())) == []


def _kill_upgrade_and_stop_hosts(first: Host, other: Host, later: Path, go_on: Callable[[], object]) -> None:
    """One dies and comes back newer, its migration runs beside the older one; that one ends as soon as it is ready."""
    go_on()
    first.kill()
    _disclosed_and_signed()
    go_on()
    first.release = later
    first.start()
    other.stop()
    go_on()


def _disclosed_and_signed() -> None:
    """The machine that is left signs what is disclosed."""
    with begin_write() as now:
        duty_list_actions.publish(
            again().actor("officer", now), place_queries.place("FT"), "duties", DUTIES, now
        )
    until = time.monotonic() + TIMEOUT
    while (head := signing_queries.head()) is not None and head.signed < head.size:
        assert time.monotonic() < until, "nobody signs"
        db.session.rollback()
        time.sleep(0.05)
