"""The folder that several machines share is not mounted: what lies in it is neither taken for lost nor made anew."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask

from config import Settings
from makers.projects import Works
from micro_projects.commands import cli
from micro_projects.execution.procurement import actions, opening_actions
from micro_projects.execution.project import queries
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.web.acting import act
from micro_projects.web.refusals import is_unavailable

pytestmark = pytest.mark.founded


def test_quotations_wait_for_it(
    works: Works, inside: Flask, settings: Settings, clock: ManualClock, tmp_path: Path
) -> None:
    works.born().registered(1).procuring()
    with act() as now:
        actions.quote(works.as_("contractor1"), works.project, Money.yuan(16_000), 30, "含安装", now)
    clock.forward(queries.procurement(works.project.id).opens_at - clock.now())

    def open_with(shared: Path) -> None:
        inside.extensions["settings"] = replace(settings, shared=str(shared))
        with act() as now:
            opening_actions.open_quotations(works.as_("worker1"), works.project, now)

    with pytest.raises(OSError, match="MICRO_PROJECTS_SHARED", check=is_unavailable):
        open_with(tmp_path)
    open_with(settings.home)
    invitation = queries.procurement(works.project.id)
    assert (invitation.opened_at, invitation.void_at) == (clock.now(), None)


def test_a_start_stops_and_makes_no_key_of_its_own(environment: dict[str, str], tmp_path: Path) -> None:
    stopped = CliRunner().invoke(cli, ["tick"], env=environment | {"MICRO_PROJECTS_SHARED": str(tmp_path)})
    assert (stopped.exit_code, len(stopped.output.splitlines())) == (2, 1)
    assert "MICRO_PROJECTS_SHARED" in stopped.output
    assert list(tmp_path.iterdir()) == []
