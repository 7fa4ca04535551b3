"""Members send apologies, and the chair can reschedule the session with its papers."""

from __future__ import annotations

from datetime import UTC, timedelta
from urllib.parse import urlsplit

import pytest
from sqlalchemy import select

from builders.council import Council, FakeAgendaSource
from builders.counter import grant_role, refresh_session
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.apologies import actions as apology_actions
from micro_projects.deliberation.council.apologies import queries as apology_queries
from micro_projects.deliberation.council.convening import rescheduling
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.client import Client, read_refusal
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


def browser(council: Council, login: str) -> Client:
    client: Client = council.app.test_client()  # type: ignore[assignment]
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303
    return client


def test_the_chair_sees_before_the_day_whether_there_will_be_a_quorum(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene("楼道")
    at = f"/sessions/{council.code}"
    chair, first = browser(council, "moderator"), browser(council, "council01")
    assert "最多可再缺席7人" in chair.get(f"{at}/chair").text
    assert first.post(f"{at}/apologies").status_code == 303
    assert "您已经请假" in first.get(f"{at}/seat").text
    tokens = {m.person_id: m.token for m in council.hall.members}
    excused = [tokens[council.member(n).id] for n in range(2, 9)]
    assert chair.post(f"{at}/apologies", data={"member": excused}).status_code == 303
    page = chair.get(f"{at}/chair").text
    assert "请假8人" in page
    assert "未达法定人数14人" in page
    assert "预计不足法定人数" in chair.get("/desk").text
    first.post(f"{at}/apologies", data={"after_all": "1"})
    assert "请假7人" in chair.get(f"{at}/chair").text
    other = first.post(f"{at}/apologies", data={"member": excused[0], "after_all": "1"})
    assert other.status_code == 403  # nobody speaks for another


def test_bulk_check_in_skips_excused_members(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene("楼道")
    with begin_write() as now:
        apology_actions.excuse(council.moderator, council.session, [council.member(3).id], now)
    council.begin()
    at, chair = f"/sessions/{council.code}", browser(council, "moderator")
    listed = [f"{m.token} {m.name}" for m in council.hall.members if m.person_id != council.member(3).id]
    assert all(f'name="listed" value="{entry}"' in chair.get(f"{at}/chair").text for entry in listed)
    council.come(5, channel="online")  # meanwhile, by herself
    data = {"channel": "others", "listed": listed, "member": council.hall.members[20].token}
    assert chair.post(f"{at}/attendance", data=data).status_code == 303
    here = council.hall.here
    assert len(here) == 19
    assert council.member(3).id not in here
    assert here[council.member(5).id].channel == "online"
    another = [listed[0].replace(council.member(1).name, council.member(2).name)]
    wrong = chair.post(f"{at}/attendance", data={"channel": "others", "listed": another})
    assert (wrong.status_code, len(council.hall.here)) == (409, 19)
    assert apology_queries.expected(council.hall).come == 20


def test_rescheduled_session_keeps_papers_clears_apologies_and_notifies(
    council: Council, waiting: FakeAgendaSource
) -> None:
    council.convene("楼道")
    papers = [(i.number, i.text_zh, i.paper_hash) for i in council.hall.items]
    with begin_write() as now:
        apology_actions.excuse(council.member(1), council.session, [council.member(1).id], now)
    later = (council.session.starts_at + timedelta(days=3)).astimezone(ZONE)
    at, chair = f"/sessions/{council.code}", browser(council, "moderator")
    form = {"starts_at": f"{later:%Y-%m-%dT%H:%M}", "venue": "一楼大厅", "online": "", "reason": "台风。"}
    soon = council.now.astimezone(ZONE) + timedelta(days=1)
    refused = chair.post(f"{at}/move", data=form | {"starts_at": f"{soon:%Y-%m-%dT%H:%M}"})
    assert refused.status_code == 422
    assert "台风。" in refused.text
    assert browser(council, "council01").post(f"{at}/move", data=form).status_code == 403
    assert chair.post(f"{at}/move", data=form).status_code == 303
    session = council.session
    assert (session.starts_at, session.venue) == (later.replace(second=0, microsecond=0), "一楼大厅")
    assert [(i.number, i.text_zh, i.paper_hash) for i in council.hall.items] == papers
    assert council.hall.excused == set()  # they were for another day
    notified = select(Notification.person_id).where(Notification.msgid == notifications.MOVED)
    assert len(set(db.session.scalars(notified))) == 21
    assert [e.kind for e in log_queries.entries_of(session.ref)].count("session.called") == 2
    sign_due(council.app)
    assert f"DTSTART:{later.astimezone(UTC):%Y%m%dT%H%M}" in chair.get(f"{at}.ics").text
    council.begin()
    with pytest.raises(Refused) as caught, begin_write() as now:
        rescheduling.move(council.moderator, session, later + timedelta(days=9), "二楼", "", "晚了", now)
    assert caught.value.refusal is refusals.NOT_MOVED_ANY_MORE


def test_empty_member_selection_records_nothing_for_chair_who_is_member(
    council: Council, waiting: FakeAgendaSource
) -> None:
    visits = Visits(council.app, council.clock)
    grant_role(visits, "council01", "moderator")
    council.convene("楼道")
    chair, seat = f"/sessions/{council.code}/chair", f"/sessions/{council.code}/seat"

    def nobody(end: str, **pressed: str) -> None:
        form = visits.opens("council01", chair).form(end)
        sent = {name: value for name, value in form.values.items() if name != "member"} | pressed
        assert (
            read_refusal(visits.sends("council01", urlsplit(form.action).path, 422, **sent))
            == "nobody_chosen"
        )

    nobody("/apologies")
    council.open()
    council.open_item()
    nobody("/attendance", channel="phone")
    nobody("/recusals")
    nobody("/speeches", kind="point_of_order")
    nobody("/leave")
    refresh_session()
    assert council.member(1).id in council.hall.here
    visits.presses("council01", seat, "/leave")
    refresh_session()
    assert council.member(1).id not in council.hall.here
