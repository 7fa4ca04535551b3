"""On a household's phone every page names the voter, and nothing of one voter is left for the next."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest

from builders.phones import admit_phone
from micro_projects.assisted_service.disowning import list_own_actions
from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation.actions import generate_codes, put_in_force
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.voting.rounds.queries import get_voter_status
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

pytestmark = pytest.mark.essential

BROWSER = {"Accept": "text/html"}


def read_voter(page: str) -> str:
    return re.search(r"投票人：\s*<strong[^>]*>(.*?)</strong>", page)[1]


def read_ballot_key(page: str) -> str:
    return re.search(r'data-ballot-key="(\w+)"', page)[1]


def test_husband_gets_his_own_ballot_and_not_his_wifes_receipt(app, voting: VotingScenario) -> None:
    husband, wife = (queries.account(login).person_id for login in ("resident01", "resident02"))
    phone = admit_phone(app, husband, wife)
    url = f"/rounds/{voting.round.code}"
    ballot = {"choices": voting.codes[:2]}
    her_ballot = phone.get(f"{url}/vote").text
    pages = [
        her_ballot,
        phone.get(url).text,
        phone.post(f"{url}/vote", data=ballot | {"do": "compare"}).text,
        phone.post(f"{url}/vote", data=ballot).text,
    ]
    receipt = phone.post(f"{url}/ballot", data=ballot, headers=BROWSER, follow_redirects=True).text
    assert ("您的回执码" in receipt, "/account/switch" in receipt) == (True, False)
    pages.append(phone.get(f"{url}/recorded").text)
    assert {read_voter(page) for page in pages} == {queries.secret(wife, "name")}
    assert all("可以用这里每个人的名义投票" in page for page in pages)
    assert "您的回执码" in phone.get(f"{url}/ballot").text

    data = {"person": husband, "next": f"{url}/vote"}
    his_ballot = phone.post("/account/switch", data=data, follow_redirects=True).text
    assert read_voter(his_ballot) == queries.secret(husband, "name")
    assert read_ballot_key(his_ballot) != read_ballot_key(her_ballot)
    assert phone.get(f"{url}/ballot").location == f"{url}/recorded"
    assert not get_voter_status(voting.round.id, husband).channel
    phone.post(f"{url}/ballot", data=ballot, headers=BROWSER)
    assert all(get_voter_status(voting.round.id, voter).channel == "web" for voter in (husband, wife))

    phone.post("/account/switch", data={"person": wife})
    assert phone.get(f"{url}/ballot").location == f"{url}/recorded"


def test_person_voted_for_by_a_relative_can_deny_it_and_done_removes_the_receipt(
    app, voting: VotingScenario
) -> None:
    husband, wife = (queries.account(login).person_id for login in ("resident01", "resident02"))
    phone = admit_phone(app, wife, husband)
    url = f"/rounds/{voting.round.code}"
    ballot = {"choices": voting.codes[0]}
    receipt = phone.post(f"{url}/ballot", data=ballot, headers=BROWSER, follow_redirects=True).text
    assert all("我没有投过票" in phone.get(url + page).text for page in ("", "/vote", "/recorded"))
    assert "再次查看回执码" in phone.get(f"{url}/recorded").text
    assert f"{url}/done" in receipt
    assert phone.post(f"{url}/done").location == url
    assert phone.get(f"{url}/ballot").location == f"{url}/recorded"
    assert "再次查看回执码" not in phone.get(f"{url}/recorded").text


def test_form_left_open_before_a_switch_casts_nothing(app, voting: VotingScenario, monkeypatch) -> None:
    husband, wife = (queries.account(login).person_id for login in ("resident01", "resident02"))
    phone = admit_phone(app, husband, wife)
    url = f"/rounds/{voting.round.code}"
    token = re.search(r'name="csrf_token"[^>]* value="(.*?)"', phone.get(f"{url}/vote").text)[1]
    monkeypatch.setitem(app.config, "WTF_CSRF_ENABLED", True)
    assert phone.post("/account/switch", data={"person": husband, "csrf_token": token}).status_code == 303
    sent = phone.post(f"{url}/ballot", data={"choices": voting.codes[0], "csrf_token": token})
    assert sent.refusal == "expired_form"
    assert "不要用浏览器的返回键" in sent.text


def test_new_role_holders_phone_still_votes(app, voting: VotingScenario) -> None:
    volunteer = queries.account("resident01").person_id
    phone = admit_phone(app, volunteer)
    with begin_write() as at:
        actions.add_role_holding(
            CLOCK_ACTOR, voting.round.place_id, volunteer, "supervisor", at.date(), None, at
        )
    phone.post(f"/rounds/{voting.round.code}/ballot", data={"choices": voting.codes[0]})
    assert get_voter_status(voting.round.id, volunteer).channel == "web"


def test_proposal_page_names_the_user_and_switches_in_place(app, voting: VotingScenario) -> None:
    husband, wife = (queries.account(login).person_id for login in ("resident01", "resident02"))
    url = f"/proposals/{voting.codes[0]}"
    page = admit_phone(app, husband, wife).get(url).text
    assert f"换成{queries.secret(husband, 'name')}" in page
    assert f'name="next" value="{url}"' in page


def test_slip_for_a_role_shows_what_an_admitted_phone_did_before(app, voting: VotingScenario) -> None:
    victim = queries.account("resident09").person_id
    place_id = voting.round.place_id
    impostor = admit_phone(app, victim)
    with begin_write() as at:
        write_audit_entry(
            voting.actor("worker1"), "people.admit", None, at, on_behalf_of=victim, place=place_id
        )
    impostor.post(f"/rounds/{voting.round.code}/ballot", data={"choices": voting.codes[0]})
    voting.clock.forward(timedelta(minutes=5))
    codes = generate_codes([victim])
    with begin_write() as at:
        actions.add_role_holding(CLOCK_ACTOR, place_id, victim, "supervisor", at.date(), None, at)
        put_in_force(CLOCK_ACTOR, place_id, codes, at)
    phone = app.test_client()
    phone.post("/activate", data={"code": codes[victim]})
    done = phone.post(
        "/activate/password", data={"password": "门口有三棵很高的老榕树呀"}, follow_redirects=True
    )
    assert 'href="/account/review"' in done.text
    assert 'name="entry"' in phone.get("/account/review").text


def test_review_lists_nothing_confidential_on_a_shared_phone(app, voting: VotingScenario) -> None:
    husband, wife = voting.actor("resident01"), voting.actor("resident02")
    worker = voting.actor("worker1")
    facts = {"on_behalf_of": wife.id, "place": voting.round.place_id}
    with begin_write() as at:
        write_audit_entry(worker, "people.admit", None, at, **facts)
        write_audit_entry(wife, "objection.file", voting.round.ref, at)
        write_audit_entry(worker, "people.activate", None, at + timedelta(minutes=1), **facts)
    (objection,) = (row.entry.id for row in list_own_actions(wife.id) if row.entry.act == "objection.file")
    button = f'name="entry" value="{objection}"'
    assert button in admit_phone(app, wife.id).get("/account/review").text
    phone = admit_phone(app, husband.id, wife.id)
    page = phone.get("/account/review")
    assert (page.status_code, button in page.text) == (200, False)
    assert phone.post("/account/review", data={"entry": objection}).refusal == "shared_phone"
