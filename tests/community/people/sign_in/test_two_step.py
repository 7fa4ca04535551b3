"""Two-step verification is optional, but required for staff in production."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta
from itertools import chain

import pytest
from cryptography.exceptions import InvalidTag
from sqlalchemy import select

from builders import counter
from micro_projects.community.people import queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.models import PersonSecret
from micro_projects.community.people.rules import ATTEMPTS
from micro_projects.community.people.sign_in import two_step_rules
from micro_projects.extensions import db
from micro_projects.kernel.clock import StoredOffsetClock, SystemClock, clock_from
from micro_projects.ops import migrations, startup
from micro_projects.web.transactions import begin_write
from support import photo
from support.founded import PASSWORD
from support.one_migration import downgrade_alone, find_revision

pytestmark = pytest.mark.founded


def sign_in(client, login):
    return client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def code_of(secret, clock):
    return two_step_rules.code(secret, int(clock.now().timestamp()) // two_step_rules.SECONDS)


def set_up(client, clock):
    """Read the page's secret as a phone would, type its code; the secret and the spare codes."""
    page = client.get("/account/two-step").get_data(as_text=True)
    secret = re.search(r'name="secret"[^>]*value="(\w+)"', page)[1]
    data = {"secret": secret, "code": code_of(secret, clock), "password": PASSWORD}
    client.post("/account/two-step", data=data)
    shown, again = (client.get("/account/two-step/codes").text for _ in range(2))
    codes = re.findall(r"<li>(\w{4}(?:-\w{4}){3})</li>", shown)
    assert all(code in again for code in codes)
    return secret, codes


def submit_code(client, typed):
    return client.post("/sign-in/code", data={"code": typed})


def test_codes_are_those_of_rfc_6238():
    # appendix B, SHA-1, the last six of its eight digits; its secret is 20 ASCII bytes
    secret = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"
    assert [two_step_rules.code(secret, at // 30) for at in (59, 1111111109, 20000000000)] == [
        "287082",
        "081804",
        "353130",
    ]


def test_setup_qr_code_contains_secret(client, founded):
    sign_in(client, "finance")
    page = client.get("/account/two-step").text
    secret = re.search(r'name="secret"[^>]*value="(\w+)"', page)[1]
    uri = photo.read_code(
        photo.rasterise_qr_svg(page.partition('<p class="square">')[2].partition("</p>")[0])
    )
    assert uri.startswith("otpauth://totp/")
    assert f"secret={secret}" in uri


def test_sign_in_needs_single_use_code_besides_password(app, client, founded, clock):
    sign_in(client, "finance")
    secret, spare = set_up(client, clock)
    assert len(spare) == two_step_rules.SPARE
    clock.forward(timedelta(minutes=2))
    code = code_of(secret, clock)
    first_browser, second_browser = app.test_client(), app.test_client()
    for browser in (first_browser, second_browser):
        assert "/sign-in/code" in sign_in(browser, "finance").headers["Location"]
        assert browser.get("/desk").status_code == 302
    assert submit_code(first_browser, code).headers["Location"] == "/desk"
    assert first_browser.get("/desk").status_code == 200
    assert submit_code(second_browser, code).status_code == 422
    assert submit_code(second_browser, spare[0].lower()).status_code == 303
    third_browser = app.test_client()
    sign_in(third_browser, "finance")
    assert submit_code(third_browser, spare[0]).status_code == 422


def test_wrong_codes_are_rate_limited_and_pending_sign_in_expires(app, client, founded, clock):
    sign_in(client, "finance")
    secret, _ = set_up(client, clock)
    clock.forward(timedelta(minutes=2))
    other = app.test_client()
    sign_in(other, "finance")
    for _ in range(two_step_rules.TRIES):
        assert submit_code(other, "000000").refusal == "wrong_sign_in_code"
    assert submit_code(other, code_of(secret, clock)).refusal == "wait"
    clock.forward(timedelta(minutes=20))
    assert submit_code(other, code_of(secret, clock)).headers["Location"].startswith("/sign-in")


def test_role_is_inactive_until_required_two_step_is_done(app, client, founded, clock):
    app.extensions["settings"] = replace(app.extensions["settings"], two_step=True)
    assert sign_in(client, "admin").headers["Location"] == "/account/two-step"
    assert client.get("/people").status_code == 403
    assert "须开启两步验证" in client.get("/desk").get_data(as_text=True)
    set_up(client, clock)
    assert client.get("/people").status_code == 200
    clock.forward(timedelta(hours=13))
    assert client.get("/people").headers["Location"].startswith("/sign-in")
    resident = app.test_client()
    assert sign_in(resident, "resident01").headers["Location"] == "/desk"


def test_two_step_is_disabled_by_code_or_staff_reset(app, client, founded, clock):
    sign_in(client, "resident01")
    _, spare = set_up(client, clock)
    assert client.post("/account/two-step/stop", data={"code": "000000"}).status_code == 422
    assert client.post("/account/two-step/stop", data={"code": spare[1]}).status_code == 303
    assert sign_in(app.test_client(), "resident01").headers["Location"] == "/desk"
    set_up(client, clock)
    admin = app.test_client()
    sign_in(admin, "admin")
    reset = {"resetting-login": "resident01", "resetting-password": PASSWORD}
    assert admin.post("/people/FT-LH/password", data=reset).status_code == 303
    assert sign_in(app.test_client(), "resident01").headers["Location"] == "/desk"


@pytest.mark.parametrize("closed_earlier", [False, True])
def test_reopened_account_has_two_step_cleared(visits, founded, clock, closed_earlier):
    set_up(visits.browser("resident05"), clock)
    person = counter.person_of("resident05")
    if closed_earlier:
        with begin_write():
            queries.account("resident05").password_hash = ""
    else:
        visits.sends("resident05", "/account/data/close")
        counter.refresh_session()
        assert not queries.has_two_step(person)
    with begin_write() as now:
        drawn = activation_actions.generate_codes([person])
        activation_actions.issue(founded.actor("worker1", now), founded.place(), drawn, now)
    visits.sends("", "/activate", code=drawn[person])
    visits.sends("", "/activate/password", login="resident05", password=PASSWORD)
    assert sign_in(visits.app.test_client(), "resident05").headers["Location"] == "/desk"


def test_enabling_two_step_ends_password_only_sessions(app, client, founded, clock):
    app.extensions["settings"] = replace(app.extensions["settings"], two_step=True)
    other = app.test_client()
    for browser in (client, other):
        sign_in(browser, "admin")
    set_up(client, clock)
    assert other.get("/people").status_code != 200
    secret = two_step_rules.fresh_secret()  # nor is another phone put in the place of the owner's from there
    other.post(
        "/account/two-step", data={"secret": secret, "code": code_of(secret, clock), "password": PASSWORD}
    )
    assert (other.get("/people").status_code, client.get("/people").status_code) == (302, 200)


@pytest.mark.parametrize("address", ["/account", "/account/two-step"])
def test_signed_in_browser_gets_no_extra_password_attempts(client, founded, clock, address):
    sign_in(client, "finance")
    secret = two_step_rules.fresh_secret()

    def guess(typed):
        data = {"old": typed, "new": PASSWORD + "!", "password": typed}
        return client.post(address, data=data | {"secret": secret, "code": code_of(secret, clock)})

    for _ in range(ATTEMPTS):
        assert guess("not the password").refusal == "wrong_sign_in"
    assert guess(PASSWORD).refusal == "wait"
    clock.forward(timedelta(minutes=16))
    assert guess(PASSWORD).status_code in (200, 303)


@pytest.mark.parametrize("kept", [True, False])
def test_totp_uses_real_time_in_demo(app, client, founded, clock, tmp_path, kept):
    demo = StoredOffsetClock(tmp_path / "demo_clock") if kept else clock_from(clock.now().isoformat())
    if kept:
        demo.set(clock.now())
    app.extensions["clock"] = demo
    sign_in(client, "finance")
    secret, spare = set_up(client, SystemClock())
    assert len(spare) == two_step_rules.SPARE
    following = code_of(secret, SystemClock(timedelta(seconds=two_step_rules.SECONDS)))
    for status in (303, 422):  # it opens once, also when the demo has gone on
        other = app.test_client()
        sign_in(other, "finance")
        assert submit_code(other, following).status_code == status
        assert (other.get("/desk").status_code == 200) == (status == 303)
        if kept:
            demo.forward(timedelta(days=3))


@pytest.mark.parametrize("size", ["normal", "large"])
def test_the_account_page_says_whether_two_step_sign_in_is_on(client, clock, size):
    sign_in(client, "resident05")
    client.post("/preferences", data={"size": size})
    page = client.get("/account").text
    assert ("已开启" in page, "开启两步验证" in page) == (False, True)
    set_up(client, clock)
    page = client.get("/account").text
    assert ("已开启" in page, "换手机或停用" in page) == (True, True)


def lose_server_key(app):
    """Leave what a restore on a new server has: the database and the personal-data key."""
    (app.extensions["settings"].keys / "two-step-1.key").unlink()


def test_restored_site_has_no_secret_but_takes_a_recovery_code(inside, client, clock):
    sign_in(client, "finance")
    secret, codes = set_up(client, clock)
    lose_server_key(inside)
    with pytest.raises(InvalidTag):
        queries.secret(queries.account("finance").person_id, "two_step")
    clock.forward(timedelta(minutes=1))
    assert "请输入一个恢复码" in client.get(sign_in(client, "finance").location).text
    assert submit_code(client, code_of(secret, clock)).refusal == "wrong_sign_in_code"
    assert submit_code(client, codes[0]).location == "/account/two-step"
    secret, _codes = set_up(client, clock)
    clock.forward(timedelta(minutes=1))
    sign_in(client, "finance")
    assert submit_code(client, code_of(secret, clock)).status_code == 303


@pytest.mark.each_database
def test_upgrade_seals_secrets_and_short_recovery_codes_which_keep_working(inside, client, clock):
    person_id, vault, secret = (
        queries.account("finance").person_id,
        queries.vault(),
        two_step_rules.fresh_secret(),
    )
    revision = find_revision("seal_answers")
    downgrade_alone(revision)
    with begin_write():
        sealed = vault.seal(queries.key_of(person_id), "two_step", secret)
        db.session.add(PersonSecret(person_id=person_id, kind="two_step", ciphertext=sealed))
        hashes = [vault.index("two_step_spare", code) for code in ("ABCD2345", "ABCD6789")]
        for number, code_hash in enumerate(hashes):
            db.session.add(
                PersonSecret(person_id=person_id, kind=f"two_step_spare_{number}", blind_index=code_hash)
            )
    migrations.upgrade(db.engine, revision)
    startup.seal_with_server_keys()
    stored = b"".join(
        filter(None, chain(*db.session.execute(select(PersonSecret.ciphertext, PersonSecret.blind_index))))
    )
    assert not any(value in stored for value in (sealed, *hashes))
    for typed in (code_of(secret, clock), "abcd-2345"):
        sign_in(client, "finance")
        assert submit_code(client, typed).status_code == 303
    lose_server_key(inside)
    sign_in(client, "finance")
    assert submit_code(client, "ABCD-6789").refusal == "wrong_sign_in_code"
