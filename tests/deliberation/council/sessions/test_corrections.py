"""The chair can correct entries in a session until they take effect."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
from deliberation.council.apologies.test_apologies import browser
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError

from builders.council import Council, FakeAgendaSource
from builders.page_navigation import Person
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_refusals
from micro_projects.deliberation.council.sessions import actions
from micro_projects.deliberation.council.speeches import actions as speech_actions
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def moved(council: Council, waiting: FakeAgendaSource) -> Council:
    """Sixteen are here, one moves that the stairs be cleaned."""
    waiting.due = False
    council.convene("楼道")
    council.open(16)
    council.open_item()
    council.move("main", "楼道每周青理一次。")
    return council


def choices(council: Council) -> dict[str, str]:
    return {vote.name: vote.choice for vote in council.hall.votes[council.motion().id]}


def listed(council: Council, *members: int) -> list[str]:
    names = {m.person_id: f"{m.token} {m.name}" for m in council.hall.members}
    return [names[council.member(n).id] for n in members]


def test_chair_records_bulk_ayes_and_corrects_wrong_vote(moved: Council) -> None:
    moved.second(1)
    moved.call()
    at, chair = f"/sessions/{moved.code}", browser(moved, "moderator")
    votes = f"{at}/motions/1/votes"
    seen = listed(moved, *range(1, 17))
    browser(moved, "council04").post(f"{at}/motions/1/vote", data={"choice": "no"})  # while the chair presses
    ticked = [seen[n].split()[0] for n in (0, 1)]
    assert chair.post(votes, data={"choice": "others", "listed": seen, "member": ticked}).status_code == 303
    assert sorted(choices(moved).values()) == ["no", *["yes"] * 13]
    assert choices(moved)[moved.member(4).name] == "no"  # their own word stands
    page = chair.get(f"{at}/chair").text
    assert all(f'is-waiting" id="voter-1-{token}"' in page for token in ticked)
    assert page.count('aria-pressed="true"') == 13  # these can still be corrected
    chair.post(votes, data={"choice": "no", "member": ticked})
    third = seen[2].split()[0]
    chair.post(votes, data={"choice": "abstain", "member": third})  # noted wrongly a moment ago
    assert choices(moved)[moved.member(3).name] == "abstain"
    assert moved.declare() == "carried"
    assert chair.post(votes, data={"choice": "yes", "member": third}).status_code == 409
    assert moved.motion().ayes == 12


def test_motion_typo_can_be_corrected_before_seconding(moved: Council) -> None:
    at, first = f"/sessions/{moved.code}", browser(moved, "council01")
    assert "更正动议文字" in first.get(f"{at}/seat").text
    data = {"text": "楼道每周清理一次。", "own": "1"}
    assert browser(moved, "council02").post(f"{at}/motions/1/reword", data=data).status_code == 403
    assert first.post(f"{at}/motions/1/reword", data=data).status_code == 303
    assert "每周清理一次" in first.get(f"{at}/seat").text
    moved.second(1)
    with pytest.raises(Refused) as caught, begin_write() as now:
        motion_actions.reword(moved.member(1), moved.session, moved.motion(), "别的", now)
    assert caught.value.refusal is vote_refusals.SECONDED_MEANWHILE
    with pytest.raises(DatabaseError), begin_write():
        db.session.execute(text("UPDATE motion SET text_facts = 'another'"))


def test_minutes_list_absentees_and_speeches_and_accept_any_members_correction(
    council: Council, waiting: FakeAgendaSource
) -> None:
    waiting.due = False
    council.convene("楼道")
    council.begin()
    council.come(*range(1, 18))
    with begin_write() as now:
        actions.leave(council.moderator, council.session, council.member(17).id, now)  # ticked by mistake
        actions.open_session(council.moderator, council.session, now)
    council.open_item()
    with begin_write() as now:
        speech = speech_actions.ask(council.member(1), council.session, council.member(1).id, "speech", now)
        speech_actions.give(council.moderator, council.session, speech, "", now)
        speech_actions.end(council.member(1), council.session, speech, now)
    at, chair = f"/sessions/{council.code}", browser(council, "moderator")
    assert "发言要点" in chair.get(f"{at}/chair").text
    assert chair.post(f"{at}/speeches/1/said", data={"said": "清理要有人签字。"}).status_code == 303
    with pytest.raises(DatabaseError), begin_write():
        db.session.execute(text("UPDATE speech SET seconds = seconds + 1, said = 'another'"))
    council.put_off()
    with begin_write() as now:
        actions.close(council.moderator, council.session, now)
    paragraphs = minutes_actions.drafts_of(minutes_actions.minutes_of(council.session))
    assert any(f"{council.member(1).name}发言：清理要有人签字。" in p for p in paragraphs)
    absent = next(p for p in paragraphs if "未到会" in p).partition("未到会")[2]
    assert absent.startswith("5人")
    assert council.member(17).name in absent
    corrects(chair, at, "会议由副召集人记录。")
    corrects(browser(council, "council20"), at, "会议由副召集人作记录。")


def corrects(client: Client, at: str, correction: str) -> None:
    assert "对第1段提出更正" in client.get(f"{at}/minutes").text
    assert client.post(f"{at}/suggestions", data={"paragraph": "1", "text": correction}).status_code == 303


def test_error_page_links_back_to_session_but_never_off_site(moved: Council) -> None:
    at, chair = f"/sessions/{moved.code}", browser(moved, "moderator")
    came = {"Referer": f"{moved.app.extensions['settings'].base_url}{at}/chair"}
    refused = chair.post(f"{at}/motions/1/declare", headers=came)
    assert refused.status_code == 409
    assert f'href="{at}/chair">返回上一页' in refused.text
    elsewhere = chair.post(f"{at}/motions/1/declare", headers={"Referer": "https://elsewhere.example/x"})
    assert "返回上一页" not in elsewhere.text


def test_mistaken_attendee_is_not_drawn_as_signer(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.begin()
    council.come(*range(1, 18))
    with begin_write() as now:
        actions.leave(council.moderator, council.session, council.member(17).id, now)
        actions.open_session(council.moderator, council.session, now)
    council.close()
    council.draw()
    drawn = db.session.query(DrawEntrant).filter_by(lot_id=minutes_actions.minutes_of(council.session).lot_id)
    assert {position.member_id for position in drawn} == {council.member(n).id for n in range(1, 17)}


@pytest.mark.parametrize(
    ("login", "part", "label"), [("council02", "seat", "附议"), ("moderator", "chair", "登记附议")]
)
def test_seconding_applies_only_to_displayed_text(moved: Council, login: str, part: str, label: str) -> None:
    who, path = Person(moved.app, login), f"/sessions/{moved.code}/{part}"
    typed = {"member": listed(moved, 2)[0].split()[0]} if part == "chair" else {}
    page = who.open(path)
    with begin_write() as now:
        motion_actions.reword(moved.member(1), moved.session, moved.motion(), "楼道不再清理。", now)
    assert read_refusal(who.press(page, label, 409, **typed)) == "changed_since_shown"
    who.press(path, label, **typed)
    db.session.expire_all()
    assert moved.motion().state == "seconded"


def test_the_chair_is_told_that_no_vote_is_called_without_quorum(moved: Council) -> None:
    moved.second(1)
    moved.go(14, 15, 16)
    chair = browser(moved, "moderator")
    assert "人数不足，无法表决" in chair.get(f"/sessions/{moved.code}/chair").text
    assert chair.post(f"/sessions/{moved.code}/motions/1/call", data={"form": "open"}).status_code == 409


def test_signer_redraw_uses_future_seed(moved: Council) -> None:
    moved.close()
    with begin_write() as now:
        minutes_actions.announce_signer_draw(
            moved.moderator, moved.session, "双色球第26031期", now + timedelta(days=1), now
        )
    moved.pass_days(8)
    minutes = minutes_actions.minutes_of(moved.session)
    assert (minutes.round, db.session.get_one(RandomDraw, minutes.lot_id).number_source) == (
        2,
        minutes_actions.DICE,
    )
