"""The inbox, reading, following."""

from __future__ import annotations

import pytest

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions, hooks, queries
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.kernel.subject import Subject
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.lookups import count_unread

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]
TEXT = N_("请在%(until)s前答复%(code)s,金额%(money)s。")


@pytest.fixture
def write(founded, clock):
    def written(login="resident01", url="/account", **facts):
        person = founded.actor(login, clock.now())
        with begin_write() as now:
            facts = {"until": now, "code": "FT-LH-2026-001", "money": Money.yuan(5)} | facts
            actions.send_notification([person.id, None, person.id], build_message(TEXT, **facts), url, now)

    return written


@pytest.fixture
def subject(founded):
    place = founded.place()
    with begin_write():
        row = audit_trail.new_subject("project", "FT-LH-2026-007", place.id, place.path)
    return Subject("project", row.id)


def sign_in(client, login="resident01"):
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def unread(founded, clock, login="resident01"):
    return count_unread(founded.actor(login, clock.now()).id)


def notification_ids():
    return list(db.session.scalars(db.select(Notification.id).order_by(Notification.id)))


def test_recipient_gets_one_readable_notification(client, founded, clock, write):
    write()
    sign_in(client)
    page = client.get("/letters").get_data(as_text=True)
    assert "请在2026年3月2日 周一 09:00前答复FT-LH-2026-001" in page
    assert "¥5.00" in page
    assert unread(founded, clock) == 1


def test_reading_the_inbox_changes_nothing_opening_marks_read(client, founded, clock, write):
    write()
    sign_in(client)
    client.get("/letters")
    assert unread(founded, clock) == 1
    answer = client.post(f"/letters/{notification_ids()[0]}/open")
    assert (answer.status_code, answer.headers["Location"]) == (303, "/account")
    assert unread(founded, clock) == 0
    assert client.post(f"/letters/{notification_ids()[0]}/open").status_code == 303


def test_notification_never_redirects_off_site(client, write):
    write(url="https://evil.example/")
    sign_in(client)
    assert client.post(f"/letters/{notification_ids()[0]}/open").headers["Location"] == "/letters"


def test_user_cannot_open_another_users_notification(client, founded, clock, write):
    write()
    sign_in(client, "resident02")
    assert client.post(f"/letters/{notification_ids()[0]}/open").status_code == 404
    assert "FT-LH-2026-001" not in client.get("/letters").get_data(as_text=True)
    assert unread(founded, clock) == 1


def test_mark_all_read_affects_only_displayed_notifications(client, founded, clock, write):
    write()
    write()
    seen = notification_ids()[-1]
    write()
    sign_in(client)
    client.post("/letters/read", data={"up_to": str(seen)})
    assert unread(founded, clock) == 1
    assert client.post("/letters/read", data={"up_to": "x"}).status_code == 303


def test_inbox_pagination_has_constant_query_count(client, write, statements):
    write(code="N000")
    sign_in(client)
    client.get("/letters")
    with statements() as few:
        client.get("/letters")
    for n in range(1, 105):
        write(code=f"N{n:03d}", url=f"/proposals/N{n}")
    with statements() as many:
        first = client.get("/letters").text
    assert "N104" in first
    assert "N004" not in first
    with statements() as without_tasks:
        second = client.get(f"/letters?after={notification_ids()[5]}").text
    assert "N004" in second
    assert "N104" not in second
    assert len(many) == len(few)
    assert len(without_tasks) <= 6


def test_notifications_are_grouped_and_marked_read_by_subject(client, founded, clock, write):
    write(code="OTHER")
    write("resident02")
    for _ in range(3):
        write(code="SAME", url="/proposals/FT-LH-2026-001/discussion")
    write(code="NEWEST", url="/projects/FT-LH-2026-001")
    sign_in(client)
    page, ids = client.get("/letters").text, notification_ids()
    assert page.count("SAME") == 1
    group = " ".join(map(str, reversed(ids[2:])))
    assert f'name="group" value="{group}"' in page
    client.post(f"/letters/{ids[-1]}/open", data={"group": f"{group} {ids[1]} x"})
    assert (unread(founded, clock), unread(founded, clock, "resident02")) == (1, 1)
    page = client.get("/letters").text
    assert page.index("OTHER") < page.index("NEWEST")


@pytest.mark.each_database
def test_a_proposal_and_its_project_share_their_followers(client, founded, clock, subject):
    place, person = founded.place(), founded.actor("resident01", clock.now()).id
    with begin_write():
        proposal = audit_trail.new_subject("proposal", "FT-LH-2026-007", place.id, place.path).id
    sign_in(client)
    for start, stop in (("proposal", "project"), ("project", "proposal")):
        client.post(f"/follow/{start}/FT-LH-2026-007")
        assert queries.followers(subject.id) == queries.followers(proposal) == {person}
        client.post(f"/unfollow/{stop}/FT-LH-2026-007")
        assert queries.followers(subject.id) == queries.followers(proposal) == set()


@pytest.fixture
def statements():
    from contextlib import contextmanager

    from sqlalchemy import event

    @contextmanager
    def counted():
        seen = []

        def note(conn, cursor, statement, *rest):
            if statement.lstrip().upper().startswith(("SELECT", "INSERT", "UPDATE")):
                seen.append(statement)

        event.listen(db.engine, "before_cursor_execute", note)
        yield seen
        event.remove(db.engine, "before_cursor_execute", note)

    return counted


def test_followers_are_notified_until_they_unfollow(client, founded, clock, subject):
    sign_in(client)
    place = {"next": "/letters"}
    assert client.post("/follow/project/FT-LH-2026-007", data=place).status_code == 303
    client.post("/follow/project/FT-LH-2026-007", data=place)
    tell = (
        "project",
        subject,
        "project.start",
        build_message(TEXT, until=clock.now(), code="X", money=Money(1)),
    )
    with begin_write() as now:
        disclosure_hookspecs.entry_disclosed.emit(*tell, now)
    assert unread(founded, clock) == 1
    assert "本消息来自您关注的FT-LH-2026-007" in client.get("/letters").get_data(as_text=True)
    client.post("/unfollow/project/FT-LH-2026-007", data=place)
    with begin_write() as now:
        disclosure_hookspecs.entry_disclosed.emit(*tell, now)
        actions.add_followers([founded.actor("resident01", now).id], subject, now)
    assert queries.followers(subject.id) == set()
    assert unread(founded, clock) == 1


def test_a_notice_reaches_followers_once(founded, clock, subject):
    person = founded.actor("resident03", clock.now()).id
    with begin_write() as now:
        actions.add_followers([person, None], subject, now)
        notice = type("N", (), {"code": "FT-LH-2026-007-E1", "kind": "E1"})
        disclosure_hookspecs.entry_disclosed.emit("project", subject, "notice.E1", build_message("x"), now)
        hooks.notify_of_notice(notice, [subject], now)
    assert count_unread(person) == 1


def test_author_gets_no_follower_notification_about_own_proposal(founded, clock, subject):
    author = founded.actor("resident03", clock.now()).id
    other = founded.actor("resident04", clock.now()).id
    with begin_write() as now:
        actions.add_followers([author, other], subject, now)
        proposal = type("P", (), {"ref": subject, "title": "路灯", "author_id": author, "state": "advanced"})
        proposal_hookspecs.proposal_transitioned.emit(proposal, "defer", now)
    assert (count_unread(author), count_unread(other)) == (0, 1)


@pytest.mark.parametrize(
    "address", ["/follow/project/none", "/follow/person/FT-LH-2026-007", "/unfollow/x/y"]
)
def test_unknown_subject_cannot_be_followed(client, subject, address):
    sign_in(client)
    assert client.post(address).status_code == 404


@pytest.mark.parametrize(
    ("method", "address"), [("get", "/letters"), ("post", "/letters/read"), ("post", "/follow/project/x")]
)
def test_without_a_sign_in_there_is_no_inbox(client, method, address):
    assert "/sign-in" in getattr(client, method)(address).headers["Location"]


def test_notifications_are_immutable(write):
    write()
    for statement in ("UPDATE letter SET facts = '{}'", "DELETE FROM letter"):
        with pytest.raises(Exception, match="refused"), begin_write():
            db.session.execute(db.text(statement))


def test_query_refuses_another_users_notification(founded, clock, write):
    write("resident02")
    own, other = (founded.actor(login, clock.now()).id for login in ("resident02", "resident01"))
    notification_id = notification_ids()[-1]
    assert queries.get_notification(own, notification_id).person_id == own
    with pytest.raises(Refused, match="no_letter"):
        queries.get_notification(other, notification_id)


def test_a_proposals_page_offers_to_follow_it(client, founded, clock, inside):
    from builders.proposals import Story

    story = Story(inside, clock, founded).begin()
    proposal = story.submitted()
    code, number = proposal.code, proposal.id
    assert "关注，有重要进展时通知我" not in client.get(f"/proposals/{code}").get_data(as_text=True)
    sign_in(client, "resident20")
    assert "关注，有重要进展时通知我" in client.get(f"/proposals/{code}").get_data(as_text=True)
    assert client.post(f"/follow/proposal/{code}").headers["Location"] == f"/proposals/{code}"
    assert "取消关注" in client.get(f"/proposals/{code}").get_data(as_text=True)
    with begin_write() as now:
        from micro_projects.proposals.proposal import actions as proposal_actions

        proposal_actions.withdraw(founded.actor("resident01", now), proposal, now)
    assert number in {notification.subject_id for notification in db.session.scalars(db.select(Notification))}


@pytest.mark.each_database
def test_repeated_reminders_show_once_and_the_badge_counts_subjects(client, founded, clock, subject):
    with begin_write() as now:
        person = founded.actor("resident01", now).id
        actions.add_followers([person], subject, now)
        actions.send_to_followers(subject, build_message("开工了"), now)
        actions.send_notification([person], build_message("验收了"), "/notices/FT-LH-2026-007-E3.2", now)
        for days in range(206):
            reminder = build_message("已经等了%(days)d天", days=days)
            actions.send_notification([person], reminder, "/objections/FT-LH-2026-E1-O1", now)
    assert founded.actor("resident01", clock.now()).unread == 2
    sign_in(client)
    page = client.get("/letters").text
    assert (page.count("已经等了"), "已经等了205天" in page, "开工了" in page) == (1, True, True)
    newest = notification_ids()[-1]
    client.post(f"/letters/{newest}/open", data={"group": str(newest)})
    assert founded.actor("resident01", clock.now()).unread == 1
