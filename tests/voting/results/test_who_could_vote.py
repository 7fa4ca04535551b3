"""The result says how the roll changed, and no ballot is replaced unnoticed."""

import re

import pytest
from sqlalchemy import select

from micro_projects.community.inbox.disputes.actions import answer_dispute
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.inbox.disputes.queries import list_records
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.actions import decide_removals, remove_from_roll
from micro_projects.community.people.roll.resident_actions import Details, add_resident, correct_resident
from micro_projects.community.people.roll.restore_actions import restore_resident
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.results.roll_changes import Change, count_by_building, load_roll_changes
from micro_projects.web.transactions import begin_write


def list_told(story, login):
    db.session.rollback()
    return [record.letter.msgid for record in list_records(Notification.person_id == story.actor(login).id)]


def print_letters(story, *logins):
    """Return the first one's code. A run of several tells nobody."""
    entry_ids = [people_queries.entry_of(story.actor(login).id).id for login in logins]
    codes = {entry_id: base32.generate_code(code_rules.LETTER_LENGTH) for entry_id in entry_ids}
    with begin_write() as now:
        code_actions.issue(story.actor("worker1"), story.round, codes, now, again=True)
    return base32.grouped(codes[entry_ids[0]], code_rules.LETTER_GROUP)


def cast_by_letter(story, code):
    browser = story.app.test_client()
    browser.post("/vote", data={"code": code})
    assert browser.post("/vote/cast", data={"choices": story.codes[:1]}).status_code < 400


def reset_password(story, login):
    with begin_write() as now:
        account = people_queries.account(login)
        people_actions.reset_password(story.actor("worker1"), story.founded.place(), account, "hash", now)


@pytest.mark.parametrize(
    ("flats", "buildings"),
    [
        (["3栋101", "3栋102", "3栋103", "3栋103", "4栋101"], {"3栋": 4}),
        (["3栋101"] * 5 + ["3栋102"], {}),
        (["101", "102", "103", ""], {}),
    ],
)
def test_building_is_named_only_for_changes_at_three_flats(flats, buildings):
    assert count_by_building(flats) == Change(len(flats), buildings)


def test_result_counts_additions_recoveries_and_a_removal_undone_after_the_vote(story, client):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    worker = story.actor("worker1")
    place = story.founded.place()
    with begin_write() as now:
        for number in range(1, 5):
            add_resident(
                worker, place, Details(f"虚构{'甲乙丙丁'[number - 1]}", household=f"88栋10{number}"), now
            )
        renamed = people_queries.entry_of(story.actor("resident38").id)
        correct_resident(worker, place, renamed, Details("吴假三"), now)
        opponent = people_queries.entry_of(story.actor("resident40").id)
        remove_from_roll(worker, place, opponent, "迁出本社区", now)
        decide_removals(story.actor("affairs"), place, [f"{opponent.id}-0"], now, confirm=True)
    story.to(story.freeze().opens_at)
    reset_password(story, "resident39")
    story.cast_many([story.codes[:1]] * 30)
    story.close()
    with begin_write() as now:
        restore_resident(
            worker, place, db.session.scalars(select(RollEntry).filter_by(id=opponent.id)).one(), now
        )
    changes = load_roll_changes(story.round)
    assert changes.added == Change(5, {"88栋": 4})
    assert changes.removed == Change(1, {})
    assert changes.recovered == 1
    assert "88栋：4 人" in client.get(f"/rounds/{story.round.code}/result").text
    story.adopt()
    assert "本批次开始后列入或改名的人数" in client.get(f"/notices/{story.cycle.code}-D3").text


def test_voter_with_only_a_cancelled_letter_is_told_and_only_the_supervisor_hears_of_it(voting, client, sees):
    first_code = print_letters(voting, "resident01", "resident02")
    cast_by_letter(voting, print_letters(voting, "resident01"))
    page = client.post("/vote", data={"code": first_code}).text
    assert "工作人员已为您打印" in page
    assert "已交核查" in client.post(re.search(r"/letters/\d+/dispute", page)[0], follow_redirects=True).text
    client.get("/vote")
    assert "工作人员已为您打印" not in client.get("/letters/own").text
    assert "向本人核实记录" in sees("affairs", "/desk")
    assert "向本人核实记录" not in sees("worker1", "/desk")
    with begin_write() as now:
        dispute = db.session.scalars(select(Dispute)).one()
        answer_dispute(voting.actor("affairs"), dispute, "upheld", "本人未领取", now)
    assert dispute.ending == "marked"
    mark = db.session.scalars(select(LogEntry).filter_by(kind="people.record_examined")).one()
    assert mark.subject_id == voting.round.id
