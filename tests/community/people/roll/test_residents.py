"""Finding, adding and correcting a single resident, and distinguishing similar ones."""

from __future__ import annotations

import pytest
from sqlalchemy import func, select

from builders import counter
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries
from micro_projects.community.people.models import Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import resident_actions, search
from micro_projects.community.people.roll.models import RollClue
from micro_projects.community.people.roll.resident_actions import Details
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.lookups import list_roll_entries
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]

YANG = Details("杨军", "999999196903077224", "13867962541", "2栋0102")
OTHER_YANG = Details("杨军", "999999199702136367", "13831463211", "5栋0101")
SHAN = Details("单雄信", "999999197612071521", "", "12-3-0101")
ROLL = "/c/FT-LH/roll"

TYPED = {
    "999999196903077224": {0},
    "99999919690307": {0},
    "9999991969030772": {0},
    "7224": {0},
    "077224": {0},
    "１９６９０３０７": {0},
    "138 6796 2541": {0},
    "138 6796": {0},
    "13867962": {0},
    "2541": {0},
    "杨军": {0, 1},
    "杨军 2栋": {0},
    "yj 6367": {1},
    "YJ": {0, 1},
    "2栋0102": {0},
    "2-102": {0},
    "2栋01": {0},
    "单雄": {2},
    "sxx": {2},
    "12-3-101": {2},
    "12-4-101": set(),
    "99999919690308": set(),
    "杨军 13900000000": set(),
}


def sign_in(client, login="worker1"):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


@pytest.fixture
def three(app, founded, clock):
    """Two of one name and a third, put on the roll at the counter: their codes."""
    with app.test_request_context():
        worker, place = founded.actor("worker1", clock.now()), founded.place()
        with begin_write() as now:
            who = (YANG, OTHER_YANG, SHAN)
            return [resident_actions.add_resident(worker, place, details, now).code for details in who]


@pytest.mark.each_database
def test_partial_search_finds_residents_of_own_community_only(app, founded, three):
    with app.test_request_context():
        place, other = founded.place().id, founded.other
        for typed, who in TYPED.items():
            with record_statements() as asked:
                codes = {hit.entry.code for hit in search.search(place, typed).hits}
            assert codes & set(three) == {three[n] for n in who}, typed
            assert len(asked) <= 4
            assert not {h.entry.code for h in search.search(other, typed).hits} & set(three)
        assert search.search(place, "杨").too_short
        hits = search.search(place, "杨军").hits
        assert {(h.name, h.born, h.tail, h.phone) for h in hits} >= {
            ("杨**", "1969", "7224", "2541"),
            ("杨**", "1997", "6367", "3211"),
        }


def test_tick_backfills_search_index_for_existing_residents(app, founded):
    with app.test_request_context():
        assert db.session.scalar(select(func.count()).select_from(RollClue)) == 0
        entry = list_roll_entries(founded.community)[7]
        name = queries.secret(entry.person_id, "name")
        db.session.rollback()
        tick(app)
        assert entry.code in {hit.entry.code for hit in search.search(founded.community, name).hits}
        query = select(func.count()).where(RollEntry.removed_at.is_(None), RollEntry.has_clues.is_(None))
        assert db.session.scalar(query) == 0


def test_worker_searches_opens_and_edits_resident(client, app, founded, three):
    sign_in(client)
    single_match = client.post(f"{ROLL}/find", data={"q": "7224"})
    assert single_match.status_code == 303
    assert single_match.headers["Location"] == f"{ROLL}/{three[0]}"
    two_matches = client.post(f"{ROLL}/find", data={"q": "杨军"}).get_data(as_text=True)
    assert "1969年生" in two_matches
    assert "证件尾号 6367" in two_matches
    assert "13867962541" not in two_matches
    assert "名册中未找到" in client.post(f"{ROLL}/find", data={"q": "没有此人"}).get_data(as_text=True)
    begun = client.post(f"{ROLL}/new", data={"begun": "999999199508139999"}).get_data(as_text=True)
    assert 'value="999999199508139999"' in begun

    at = single_match.headers["Location"]
    empty = {"phone": "", "household": "", "grid": "", "name": "", "national_id": "", "why": ""}
    assert client.post(f"{at}/mend", data=empty).refusal == "nothing_to_mend"
    bad = client.post(f"{at}/mend", data=empty | {"phone": "不是电话"})
    assert bad.status_code == 422
    assert "不是电话" in bad.get_data(as_text=True)
    number = {"national_id": "999999196903070014"}
    assert client.post(f"{at}/mend", data=empty | number).status_code == 422
    number = {"national_id": OTHER_YANG.national_id, "why": "miscopied"}
    assert client.post(f"{at}/mend", data=empty | number).refusal == "number_of_another"
    moved = client.post(f"{at}/mend", data=empty | {"phone": "139 0000 0077", "household": "9栋0901"})
    assert moved.status_code == 303
    assert "已更正" in client.get(moved.headers["Location"]).get_data(as_text=True)
    assert client.post(f"{ROLL}/find", data={"q": "0077"}).headers["Location"] == at
    assert "名册中未找到" in client.post(f"{ROLL}/find", data={"q": "2541"}).get_data(as_text=True)


def test_a_corrected_number_needs_a_reason_and_keeps_the_person(app, founded, three, clock):
    with app.test_request_context():
        worker, place = founded.actor("worker1", clock.now()), founded.place()
        entry = db.session.scalars(select(RollEntry).where(RollEntry.code == three[0])).one()
        person = entry.person_id
        right = Details(national_id="999999196903077216", name="杨君")
        with pytest.raises(Refused) as refused, begin_write() as now:
            resident_actions.correct_resident(worker, place, entry, right, now)
        assert refused.value.refusal.code == "say_why"
        with begin_write() as now:
            resident_actions.correct_resident(worker, place, entry, right, now, why="miscopied")
        assert queries.person_with("national_id", right.national_id) == person
        assert queries.person_with("national_id", YANG.national_id) is None
        assert queries.secret(person, "name") == "杨君"
        assert search.search(place.id, "杨君 7216").hits[0].entry.id == entry.id


def test_somebody_is_put_on_the_roll_once_and_stays_one_person(client, app, founded, three):
    sign_in(client)
    fields = {"name": "杨军", "household": "1", "phone": "", "grid": ""}
    again = client.post(f"{ROLL}/new", data=fields | {"national_id": YANG.national_id})
    assert again.status_code == 409
    assert again.refusal == "on_this_roll"
    child = client.post(f"{ROLL}/new", data=fields | {"national_id": "999999201906010125"})
    assert child.refusal == "under_age"
    wrong = client.post(f"{ROLL}/new", data=fields | {"national_id": "999999196903077225"})
    assert wrong.status_code == 422
    with app.app_context():
        people = db.session.scalar(select(func.count(Person.id)))
    assert client.post(f"{ROLL}/{three[0]}/remove", data={"reason": "迁出本社区"}).status_code == 303
    back = client.post(f"{ROLL}/new", data=fields | {"national_id": YANG.national_id})
    assert back.status_code == 303
    assert "已列入名册" in client.get(back.headers["Location"]).get_data(as_text=True)
    with app.app_context():
        assert db.session.scalar(select(func.count(Person.id))) == people


def test_database_alone_reveals_no_personal_numbers(app, founded, three):
    with app.test_request_context():
        sealed = db.session.scalars(
            select(PersonSecret.ciphertext).where(
                PersonSecret.kind == "national_id", PersonSecret.ciphertext.is_not(None)
            )
        ).all()
        assert all(b"7224" not in ciphertext and b"1969" not in ciphertext for ciphertext in sealed)
        marks = db.session.scalars(select(RollClue.mark)).all()
        assert len(set(marks)) >= 20


@pytest.mark.founded
@pytest.mark.parametrize(
    ("typed", "name", "phone", "letters"),
    [
        ({"phone": counter.NEW_PHONE}, counter.NAME, counter.NEW_PHONE, 1),
        ({"name": "王秀岚"}, "王秀岚", counter.PHONE, 1),
        ({"phone": ""}, counter.NAME, counter.PHONE, 0),
        ({}, counter.NAME, counter.PHONE, 0),
    ],
)
def test_incoming_resident_gets_entered_details(visits, typed, name, phone, letters):
    person = counter.add_resident(visits)
    counter.remove_resident(visits, person)
    assert counter.add_resident(visits, "worker9", "FT-XM", **typed) == person
    assert (queries.secret(person, "name"), queries.secret(person, "phone")) == (name, phone)
    assert queries.names([person])[person] == "王**"
    removal, *corrections = db.session.query(Notification).filter_by(person_id=person).order_by("id")
    assert "已将您移出名册" in removal.msgid
    assert len(corrections) == letters


def test_id_number_with_invalid_birth_date_is_refused(visits) -> None:
    typed = {"national_id": "110105194902300020", "name": "周一", "household": "3-101", "grid": ""}
    assert read_refusal(visits.sends("worker1", "/c/FT-LH/roll/new", 422, **typed)) == "no_birthday"
