"""Members sign the minutes in turn, without a draw."""

import re

import pytest

from builders.page_navigation import Person
from builders.simplified import Batch
from micro_projects.cycles.presets import build_ruleset
from micro_projects.deliberation.council.minutes import actions
from micro_projects.deliberation.council.seats.member_queries import signers
from micro_projects.deliberation.council.sessions.actions import begin, check_in_all, open_session
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.disclosure.log.writer import current_log
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def hold_meeting(council, attendees):
    council.convene("楼道照明")
    council.clock.move_to(council.session.starts_at)
    with begin_write() as now:
        begin(council.moderator, council.session, now)
        check_in_all(
            council.moderator, council.session, [council.member(n).id for n in attendees], "in_person", now
        )
        open_session(council.moderator, council.session, now)
    council.close()


def list_signers(council, signing_round=1):
    numbers = {council.member(n).id: n for n in range(1, 22)}
    return [
        numbers[line.person_id] for line in signers(council.session, signing_round) if line.part == "member"
    ]


def test_absent_member_keeps_their_turn_and_one_who_does_not_sign_is_replaced_and_named(
    inside, clock, founded
):
    council = Batch(inside, clock, founded).begin(build_ruleset()).council
    hold_meeting(council, range(2, 18))
    assert list_signers(council) == [2, 3]
    with pytest.raises(Refused), begin_write() as now:
        actions.announce_signer_draw(council.moderator, council.session, "", None, now)
    assert "抽签" not in Person(inside, "moderator").open(f"/sessions/{council.code}/minutes").text
    council.sign()
    names = {n: council.hall.names[council.member(n).id] for n in range(1, 22)}
    resident = Person(inside, "resident01")
    page = resident.follow(f"/sessions/{council.code}/minutes", "纪要签署轮值表")
    assert re.findall("<li>([^<]+)</li>", page.html) == [names[n] for n in (1, *range(4, 22), 2, 3)]

    hold_meeting(council, range(1, 18))
    assert list_signers(council) == [1, 4]
    with begin_write() as now:
        for signer in (council.moderator, council.member(4)):
            actions.sign(signer, council.session, now)
    clock.move_to(actions.minutes_of(council.session).due_at)
    council.tick()
    assert list_signers(council, 2) == [4, 5]
    with begin_write() as now:
        assert actions.sign(council.member(5), council.session, now)
    entry = next(entry for entry in entries_of(council.session.ref) if entry.kind == "session.minutes")
    published = resident.open(f"/disclosures/{current_log().code}/{entry.index}").text
    assert re.search(rf"到期未签的成员\s*{names[1]}", published)
    assert "轮值成员签署" in published
