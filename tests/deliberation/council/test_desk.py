"""A role counts on the desk where it is held."""

from dataclasses import replace

import pytest

from micro_projects.deliberation.council import desk
from micro_projects.kernel.actor import Holding

pytestmark = pytest.mark.founded


@pytest.mark.parametrize(("role", "login"), [("moderator", "moderator"), ("council_member", "council01")])
def test_a_seat_elsewhere_brings_no_work_here(council, waiting, clock, role, login):
    council.convene("楼道")
    here, worker = council.as_(login), council.as_("worker1")
    elsewhere = replace(worker, holdings=(*worker.holdings, Holding(role, 10**6, "/elsewhere/")))

    def sessions(actor):
        return [item.args["code"] for item in desk.desk(actor, clock.now()) if "code" in item.args]

    assert sessions(here) == [council.code]
    assert sessions(elsewhere) == []
