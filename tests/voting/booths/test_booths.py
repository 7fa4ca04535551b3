"""Booths: announcement, check-in with ID, and a single-use code valid on one tablet for 15 minutes."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from datetime import datetime, timedelta

import pytest
from sqlalchemy import func, select, text
from sqlalchemy.exc import DatabaseError

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import RollEntry
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import hooks
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.booths import queries as booth_queries
from micro_projects.voting.booths.actions import CheckedIn
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import integrity as code_integrity
from micro_projects.voting.codes import notifications as code_notifications
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes.models import BoothCheckin, BoothShift
from micro_projects.voting.codes.rules import CodeAccount, VerifiedCode
from micro_projects.voting.counting import Ballot
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import casting, queries
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.client import Client, read_refusal
from support.voting import VotingScenario

SignIn = Callable[[str], None]
HOURS = timedelta(hours=6)


def entry_of(story: VotingScenario, login: str) -> int:
    entry = story.actor(login).roll_entry(story.founded.community)
    assert entry is not None
    return entry


def open_booth(story: VotingScenario, venue: str = "南门岗亭旁") -> BoothShift:
    now = story.clock.now()
    with begin_write() as at:
        return booth_actions.open_shift(
            story.actor("worker1"), story.round, venue, now, min(now + HOURS, story.round.closes_at), at
        )


def check_in(story: VotingScenario, shift: BoothShift, login: str = "resident01") -> CheckedIn:
    with begin_write() as now:
        return booth_actions.check_in(story.actor("worker1"), story.round, shift, entry_of(story, login), now)


@pytest.fixture
def shift(voting: VotingScenario) -> BoothShift:
    """A booth that is open now."""
    return open_booth(voting)


def enter_code(client: Client, shift: BoothShift, code: str) -> tuple[int, str]:
    answer = client.post(f"/booth/{shift.token}", data={"code": code})
    assert answer.headers["Cache-Control"] == "no-store"
    return answer.status_code, answer.headers.get("Location", "") or answer.get_data(as_text=True)


def cast(client: Client, shift: BoothShift, *codes: str) -> tuple[int, str]:
    answer = client.post(f"/booth/{shift.token}/cast", data={"choices": list(codes)})
    assert answer.headers["Cache-Control"] == "no-store"
    if answer.headers.get("Location", "").startswith(f"/booth/{shift.token}/cast?"):
        answer = client.get(answer.headers["Location"])
        assert answer.headers["Cache-Control"] == "no-store"
    return answer.status_code, answer.headers.get("Location", "") or answer.get_data(as_text=True)


# -- a worker's pages ----------------------------------------------------------------------------------------


def test_a_worker_announces_a_booth_and_everybody_sees_it(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    code, now = voting.round.code, voting.clock.now().astimezone(ZONE)
    sign_in("worker1")

    def announce(starts: datetime, ends: datetime, venue: str = "南门岗亭旁") -> tuple[int, str]:
        shape = "%Y-%m-%dT%H:%M"
        data = {"venue": venue, "starts": starts.strftime(shape), "ends": ends.strftime(shape)}
        answer = client.post(f"/rounds/{code}/booths", data=data)
        return answer.status_code, answer.headers.get("Location", "") or answer.get_data(as_text=True)

    day = timedelta(days=1)
    closes = voting.round.closes_at.astimezone(ZONE)
    for starts, ends in ((now + day, now), (now - day, now + day), (closes - day, closes + day)):
        status, page = announce(starts, ends)
        assert (status, "开放时段须在投票期间内" in page, "南门岗亭旁" in page) == (422, True, True)
    assert announce(now, now + HOURS, "")[0] == 422
    assert announce(now + day, now + day + HOURS) == (303, f"/rounds/{code}/booths/1")
    client.post("/sign-out")
    public = client.get(f"/rounds/{code}").get_data(as_text=True)
    assert "南门岗亭旁" in public
    assert "尚未开放" in public
    shift = db.session.scalars(select(BoothShift)).one()
    assert shift.token not in public
    kind = db.session.execute(text('SELECT kind FROM log_entry ORDER BY "index" DESC LIMIT 1')).scalar()
    assert kind == "round.booth_opened"
    assert not _disclosed("token", shift.token)


def _disclosed(_what: str, secret: str) -> bool:
    bodies = db.session.execute(text("SELECT body FROM content_part WHERE body IS NOT NULL")).scalars()
    return any(secret.encode() in bytes(body) for body in bodies)


def test_check_in_code_is_shown_only_on_workers_check_in_page(
    client: Client, voting: VotingScenario, shift: BoothShift, sign_in: SignIn
) -> None:
    here = f"/rounds/{voting.round.code}/booths/{shift.number}"
    sign_in("resident02")
    assert client.get(here).status_code == 403
    sign_in("worker9")
    assert client.get(here).status_code == 403
    sign_in("worker1")
    page = client.get(here).get_data(as_text=True)
    assert f"/booth/{shift.token}" in page
    row = db.session.get_one(RollEntry, entry_of(voting, "resident01"))
    found = client.post(f"{here}/find", data={"household": row.household}).get_data(as_text=True)
    assert f'value="{row.code}"' in found
    assert client.post(f"{here}/check-in", data={"entry": row.code}).status_code == 303
    shown = [client.get(f"{here}/check-in") for _ in range(2)]
    assert shown[0].headers["Cache-Control"] == "no-store"
    code, again = (
        re.search(r"big-code[^>]*>([0-9A-Z-]+)<", response.get_data(as_text=True)) for response in shown
    )
    assert code
    assert again
    assert again[1] == code[1]  # loading the page again ends no code that is on its way to the tablet
    assert code[1] not in client.get(here).get_data(as_text=True)
    client.post("/sign-out")
    assert enter_code(client, shift, code[1])[0] == 303
    (line,) = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "booth.check_in"))
    assert code[1].replace("-", "") not in line.facts
    sent = db.session.scalars(select(Notification.msgid).where(Notification.person_id == row.person_id)).all()
    assert code_notifications.CHECKED_IN in sent
    with begin_write() as now:
        casting.hand_in(voting.round, row.id, now)
    with pytest.raises(Refused) as caught:
        check_in(voting, shift)
    assert caught.value.refusal is code_rules.HAS_PAPER


def test_check_in_does_not_show_a_web_voter_whose_second_ballot_is_refused(
    client: Client, voting: VotingScenario, shift: BoothShift, sign_in: SignIn
) -> None:
    a, b, _ = voting.codes
    voting.cast("resident01", a)
    sign_in("worker1")
    row = db.session.get_one(RollEntry, entry_of(voting, "resident01"))
    found = client.post(
        f"/rounds/{voting.round.code}/booths/1/find", data={"household": row.household}
    ).get_data(as_text=True)
    assert found.count("如已投过票，再投的选票不予计入") == found.count('name="entry"') > 1  # voted or not
    assert "网上" not in found.partition("<tbody")[2].partition("</tbody")[0]
    assert a not in found
    client.post("/sign-out")
    enter_code(client, shift, check_in(voting, shift).code)
    assert cast(client, shift, b)[0] == 409
    assert queries.turnout(voting.round.id) == {"web": 1}


# -- the tablet ----------------------------------------------------------------------------------------------


def test_tablet_keeps_no_voter_state_after_casting(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    a = voting.codes[0]
    start = f"/booth/{shift.token}"
    first = client.get(start)
    assert first.headers["Cache-Control"] == "no-store"
    code = check_in(voting, shift).code
    assert enter_code(client, shift, code.lower()) == (303, f"{start}/ballot")
    ballot = client.get(f"{start}/ballot").get_data(as_text=True)
    review = client.post(f"{start}/ballot", data={"choices": [a]})
    assert "请核对" in review.get_data(as_text=True)
    status, page = cast(client, shift, a)
    assert (status, "您的回执码" in page) == (200, True)
    for shown in (first.get_data(as_text=True), ballot, review.get_data(as_text=True), page):
        assert "<nav" not in shown
        assert 'http-equiv="refresh"' in shown
        leads = set(re.findall(r'<a [^>]*href="([^"]+)"', shown)) - {"#main"}
        assert all(to.startswith((start, "/proposals/")) for to in leads), leads
    # back, and forward, and sending again: the start, which says that it is over
    for answer in (
        client.get(f"{start}/ballot"),
        client.post(f"{start}/ballot", data={"choices": [a]}),
        client.post(f"{start}/cast", data={"choices": [a]}),
    ):
        assert (answer.status_code, answer.headers["Location"]) == (303, f"{start}?over=1")
    assert "屏幕内容已清除" in client.get(f"{start}?over=1").get_data(as_text=True)
    status, page = enter_code(client, shift, code)
    assert (status, "该现场码已用于投票" in page) == (409, True)
    assert code not in page
    assert queries.turnout(voting.round.id) == {"booth": 1}
    assert booth_queries.count_checkins(shift.id, voting.clock.now()) == (1, 1, 0, 0)


def test_opening_booth_start_page_ends_previous_voters_session(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    enter_code(client, shift, check_in(voting, shift).code)
    assert client.get(f"/booth/{shift.token}/ballot").status_code == 200
    client.get(f"/booth/{shift.token}")
    assert client.get(f"/booth/{shift.token}/ballot").status_code == 303


def test_booth_code_expires_after_fifteen_minutes(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    given = check_in(voting, shift)
    assert given.expires_at == voting.clock.now() + timedelta(minutes=15)
    voting.clock.move_to(given.expires_at)
    status, page = enter_code(client, shift, given.code)
    assert (status, "该现场码已过期" in page) == (409, True)
    late = check_in(voting, shift)
    voting.clock.forward(timedelta(minutes=14, seconds=59))
    assert enter_code(client, shift, late.code)[0] == 303
    voting.clock.forward(timedelta(minutes=14))
    assert cast(client, shift, voting.codes[0])[0] == 200
    assert code_queries.count_codes(voting.round.id) == CodeAccount(0, 0, 0, 2, 1, 1)


def test_new_check_in_cancels_previous_code(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    first = check_in(voting, shift)
    enter_code(client, shift, first.code)
    second = check_in(voting, shift)
    assert read_refusal(cast(client, shift, voting.codes[0])[1]) == "code_lapsed"
    assert enter_code(client, shift, first.code)[0] == 409
    assert enter_code(client, shift, second.code)[0] == 303
    codes = code_queries.count_codes(voting.round.id, voting.clock.now())
    assert codes.checkins - codes.checkins_used - codes.checkins_lapsed == 1


def test_booth_code_works_only_at_its_own_booth(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    other = open_booth(voting, "北门")
    code = check_in(voting, shift).code
    status, page = enter_code(client, other, code)
    assert (status, "您输入的激活码不存在" in page) == (422, True)
    assert enter_code(client, shift, code)[0] == 303
    cookie = client.get_cookie("ballot-ticket", domain="127.0.0.1", path=f"/booth/{shift.token}")
    assert cookie is not None
    client.set_cookie("ballot-ticket", cookie.value, domain="127.0.0.1", path=f"/booth/{other.token}")
    assert cast(client, other, voting.codes[0]) == (303, f"/booth/{other.token}?over=1")
    client.set_cookie("ballot-ticket", cookie.value, domain="127.0.0.1", path="/vote")
    assert client.post("/vote/cast", data={"choices": voting.codes[:1]}).status_code == 403
    assert client.get("/booth/nothing").status_code == 404


def test_wrong_booth_codes_are_rate_limited_but_valid_code_works(
    client: Client, voting: VotingScenario, shift: BoothShift, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(code_rules, "BOOTH_TRIES", 3)
    guesses = [enter_code(client, shift, base32.generate_code(code_rules.BOOTH_LENGTH))[0] for _ in range(5)]
    assert guesses == [422, 422, 422, 429, 429]
    assert enter_code(client, shift, "ABCD")[0] == 422
    assert enter_code(client, shift, check_in(voting, shift).code)[0] == 303


def test_booth_cast_requires_csrf_token(client: Client, voting: VotingScenario, shift: BoothShift) -> None:
    code = check_in(voting, shift).code
    enter_code(client, shift, code)
    client.form_token = False
    answer = client.post(f"/booth/{shift.token}/cast", data={"choices": voting.codes[:1]})
    assert answer.status_code == 400
    assert not queries.turnout(voting.round.id)


# -- hours, accounting, the database ---------------------------------------------------------------------------


def test_check_in_is_refused_outside_booth_hours(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    tomorrow = voting.clock.now() + timedelta(days=1)
    with begin_write() as at:
        later = booth_actions.open_shift(
            voting.actor("worker1"), voting.round, "北门", tomorrow, tomorrow + HOURS, at
        )
    with pytest.raises(Refused) as caught:
        check_in(voting, later)
    assert caught.value.refusal is code_rules.BOOTH_NOT_OPEN
    voting.clock.move_to(shift.ends_at - timedelta(minutes=5))
    assert check_in(voting, shift).expires_at == shift.ends_at
    voting.clock.move_to(shift.ends_at)
    with pytest.raises(Refused) as caught:
        check_in(voting, shift)
    assert caught.value.refusal is code_rules.BOOTH_NOT_OPEN
    assert "当前未开放" in client.get(f"/booth/{shift.token}").get_data(as_text=True)


def test_closing_booth_early_is_disclosed_and_cancels_unused_codes(
    client: Client, voting: VotingScenario, shift: BoothShift, sign_in: SignIn
) -> None:
    code = check_in(voting, shift).code
    here = f"/rounds/{voting.round.code}/booths/{shift.number}"
    sign_in("worker1")
    assert client.post(f"{here}/close").status_code == 303
    assert client.post(f"{here}/close").status_code == 409
    client.post("/sign-out")
    assert enter_code(client, shift, code)[0] == 409
    assert "已关闭" in client.get(f"/rounds/{voting.round.code}").get_data(as_text=True)
    kind = db.session.execute(text('SELECT kind FROM log_entry ORDER BY "index" DESC LIMIT 1')).scalar()
    assert kind == "round.booth_closed"


def test_void_round_refuses_booth_codes_and_check_ins(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    moderator, code = voting.actor("moderator"), check_in(voting, shift).code
    enter_code(client, shift, code)
    with begin_write() as now:
        result_actions.ask_void(moderator, voting.round, "roll", "名册少了一栋楼。", now)
        hooks.void_decided(voting.round.id, "carry", moderator, now)
    assert cast(client, shift, voting.codes[0])[0] == 409
    assert enter_code(client, shift, code)[0] == 409
    with pytest.raises(Refused) as caught:
        check_in(voting, shift, "resident02")
    assert caught.value.refusal.code == "round_void"
    assert not queries.sealed(voting.round.id)


def test_reconciliation_discloses_used_and_lapsed_code_counts(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    """Who came to the booth twice used one code and is marked once."""
    for login, status in (("resident01", 200), ("resident01", 409), ("resident02", 200)):
        enter_code(client, shift, check_in(voting, shift, login).code)
        assert cast(client, shift, voting.codes[0])[0] == status
    check_in(voting, shift, "resident03")
    voting.cast_many([voting.codes[:1]] * 20, first=4)
    voting.close()
    voting.to(voting.clock.now())
    assert voting.round.state == "counted"
    (entry,) = [e for e in log_queries.entries_of(voting.round.ref) if e.kind == "round.reconciled"]
    facts = json.loads(next(part.body for part in log_queries.parts(entry) if part.name == "facts") or b"")
    assert facts["turnout"]["booth"] == 2
    assert facts["voting_codes"] == {
        "checkins": 4,
        "checkins_lapsed": 2,
        "checkins_used": 2,
        "letters_cancelled": 0,
        "letters_issued": 0,
        "letters_used": 0,
    }
    shown = client.get(f"/rounds/{voting.round.code}/result").get_data(as_text=True)
    assert f"/rounds/{voting.round.code}/reconciliation" in shown


def test_check_in_totals_match_booth_turnout(
    client: Client, voting: VotingScenario, shift: BoothShift
) -> None:
    for login in ("resident01", "resident02", "resident03"):
        enter_code(client, shift, check_in(voting, shift, login).code)
        if login != "resident02":
            assert cast(client, shift, voting.codes[0])[0] == 200
    codes = code_queries.count_codes(voting.round.id, voting.clock.now())
    assert codes.checkins - codes.checkins_used - codes.checkins_lapsed == 1
    after = code_queries.count_codes(voting.round.id)
    assert after == CodeAccount(0, 0, 0, 3, 2, 1)
    assert after.checkins == after.checkins_used + after.checkins_lapsed
    assert queries.turnout(voting.round.id)["booth"] == after.checkins_used
    assert not [*code_integrity.codes(), *code_integrity.marks()]


@pytest.mark.each_database
def test_database_rejects_tampering_with_check_ins_and_shifts(
    voting: VotingScenario, shift: BoothShift
) -> None:
    check_in(voting, shift)
    checkin = db.session.scalars(select(BoothCheckin)).one()
    with begin_write(shared=True) as now:
        code_actions.cast_by_code(
            code_actions.VISITOR,
            VerifiedCode("booth", checkin.id),
            voting.round,
            Ballot(tuple(voting.codes[:1])),
            "",
            now,
        )
    two = entry_of(voting, "resident02")
    for name, statement in (
        ("booth_checkin_fixed", f"UPDATE booth_checkin SET entry_id = {two}"),
        ("booth_checkin_fixed", "UPDATE booth_checkin SET used = (1 = 0)"),
        ("booth_checkin_fixed", "UPDATE booth_checkin SET expires_at = '2030-01-01 00:00:00'"),
        ("booth_checkin_no_delete", "DELETE FROM booth_checkin"),
        ("booth_shift_fixed", "UPDATE booth_shift SET venue = 'elsewhere'"),
        ("booth_shift_fixed", "UPDATE booth_shift SET ends_at = '2030-01-01 00:00:00'"),
        ("booth_shift_no_delete", "DELETE FROM booth_shift"),
        (
            "roll_mark_fixed",
            f"UPDATE roll_mark SET channel = 'letter_code' WHERE round_id = {voting.round.id}",
        ),
    ):
        with pytest.raises(DatabaseError, match=name), begin_write():
            db.session.execute(text(statement))
        db.session.rollback()
    with pytest.raises(Refused) as caught, begin_write(shared=True) as now:
        code_actions.cast_by_code(
            code_actions.VISITOR,
            VerifiedCode("booth", checkin.id),
            voting.round,
            Ballot(tuple(voting.codes[:1])),
            "",
            now,
        )
    assert caught.value.refusal.code == "already_voted"
    count = db.session.scalar(select(func.count()).where(AuditEntry.act == "ballot.cast_by_code"))
    assert count == 1
