"""Voting letters: printed once, kept as HMACs, used until closing; a mistyped, wrong, cancelled or late code is refused."""

from __future__ import annotations

import json
import logging
import re
from collections.abc import Callable, Iterator
from datetime import timedelta
from io import BytesIO

import pypdfium2
import pytest
import zxingcpp
from flask import Flask
from sqlalchemy import func, inspect, select, text
from sqlalchemy.exc import DatabaseError

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import hooks
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import integrity as code_integrity
from micro_projects.voting.codes import printing as code_printing
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes.models import CodeRun, VotingCode
from micro_projects.voting.codes.rules import CodeAccount
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import casting, queries
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

SignIn = Callable[[str], None]
CODE = re.compile(r"(?:[0-9A-HJKMNP-TV-Z]{3}-?){6}")  # a reader of PDF may take a hyphen for a broken word


def pages_of(pdf: bytes) -> list[str]:
    """What each page says."""
    document = pypdfium2.PdfDocument(BytesIO(pdf))
    return [page.get_textpage().get_text_bounded() for page in document]


def code_on(page: str) -> str:
    found = CODE.search(page)
    assert found, page
    return base32.grouped(found[0].replace("-", ""), code_rules.LETTER_GROUP)


def entry_of(story: VotingScenario, login: str) -> int:
    entry = story.actor(login).roll_entry(story.founded.community)
    assert entry is not None
    return entry


def public_code(story: VotingScenario, login: str) -> str:
    entry = entry_of(story, login)
    return str(db.session.execute(text("SELECT code FROM roll_entry WHERE id = :id"), {"id": entry}).scalar())


def print_one(client: Client, story: VotingScenario, login: str = "resident01") -> str:
    """The code of a letter printed for a resident; the client must be a worker."""
    answer = client.post(f"/rounds/{story.round.code}/letters/one", data={"entry": public_code(story, login)})
    assert answer.status_code == 200, answer.get_data(as_text=True)[:2000]
    (page,) = pages_of(answer.data)
    return code_on(page)


@pytest.fixture
def letter(client: Client, voting: VotingScenario, sign_in: SignIn) -> str:
    """resident01's code; nobody is signed in."""
    sign_in("worker1")
    code = print_one(client, voting)
    client.post("/sign-out")
    return code


def enter_code(client: Client, code: str, address: str = "127.0.0.1") -> tuple[int, str]:
    """The status, and the page or where it leads."""
    answer = client.post("/vote", data={"code": code}, environ_base={"REMOTE_ADDR": address})
    return answer.status_code, answer.headers.get("Location", "") or answer.get_data(as_text=True)


def cast(client: Client, *codes: str) -> tuple[int, str]:
    answer = client.post("/vote/cast", data={"choices": list(codes)})
    if answer.headers.get("Location", "").startswith("/vote/cast?"):
        answer = client.get(answer.location)
    assert answer.headers["Cache-Control"] == "no-store"
    return answer.status_code, answer.get_data(as_text=True)


def dump_tables() -> Iterator[str]:
    for name in inspect(db.engine).get_table_names():
        yield repr(db.session.execute(text(f'SELECT * FROM "{name}"')).all())


# -- printing --------------------------------------------------------------------------------------------


def test_widest_voting_code_prints_on_one_line(inside: Flask, voting: VotingScenario) -> None:
    to = code_queries.to_print(voting.round.id, code_queries.areas(voting.round.id)[0].grid_id, 1)
    codes = {to[0].entry_id: "W" * 18}
    with begin_write() as now, inside.test_request_context():
        pdf = code_printing.letters(voting.round, to, codes, now)
    assert "WWW-WWW-WWW-WWW-WWW-WWW" in pages_of(pdf)[0]


@pytest.mark.parametrize("grid", ["第一网格", "莲花北村网格居民" * 5], ids=["usual", "longest"])
def test_letter_with_longest_address_fits_one_page(inside: Flask, voting: VotingScenario, grid: str) -> None:
    """A second page would bear a square code and no name."""
    to = code_queries.to_print(voting.round.id, code_queries.areas(voting.round.id)[0].grid_id, 2)
    to[1] = to[1]._replace(grid=grid, household="莲花北村二期三栋二单" * 3)
    with begin_write() as now, inside.test_request_context():
        pdf = code_printing.letters(voting.round, to, {recipient.entry_id: "W" * 18 for recipient in to}, now)
    assert len(pages_of(pdf)) == 2
    for page in pypdfium2.PdfDocument(pdf):
        assert "索要投票码" in "".join(page.get_textpage().get_text_bounded(bottom=40).split())
        assert zxingcpp.read_barcodes(page.render(scale=1.5).to_pil())[0].text.endswith("WWW-WWW")


def test_grid_letters_print_one_page_each_and_codes_are_not_stored(
    client: Client, voting: VotingScenario, sign_in: SignIn, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    sign_in("worker1")
    code = voting.round.code
    page = client.get(f"/rounds/{code}/letters").get_data(as_text=True)
    area = code_queries.areas(voting.round.id)[0]
    assert f"印 {area.waiting} 封" in page
    to = code_queries.to_print(voting.round.id, area.grid_id, 200)
    names = people_queries.secrets([recipient.person_id for recipient in to], "name")
    answer = client.post(f"/rounds/{code}/letters", data={"grid": str(area.grid_id), "seen": "0"})
    assert answer.mimetype == "application/pdf"
    assert answer.headers["Cache-Control"] == "no-store"
    pages = pages_of(answer.data)
    codes = [code_on(page_text) for page_text in pages]
    assert len(pages) == len(set(codes)) == area.waiting == area.voters - area.accounts
    for recipient, sheet in zip(to, pages, strict=True):
        assert names[recipient.person_id] in sheet
        assert recipient.household in sheet
    picture = pypdfium2.PdfDocument(BytesIO(answer.data))[3].render(scale=3).to_pil()
    (square,) = zxingcpp.read_barcodes(picture)
    assert square.text == f"http://127.0.0.1/vote#{codes[3]}"
    # neither the codes nor the file are anywhere: not in the database, the folders or the logs
    plain = [c.replace("-", "") for c in codes]
    kept = "".join(dump_tables()) + caplog.text
    settings = voting.app.extensions["settings"]
    files = b"".join(p.read_bytes() for p in settings.home.rglob("*") if p.is_file())
    assert not any(c in kept for c in (*codes, *plain))
    assert not any(c.encode() in files for c in (*codes, *plain))
    assert b"%PDF" not in files
    assert code_queries.areas(voting.round.id)[0].waiting == 0
    # pressed twice, from the page that was there before: refused, and nothing is printed
    twice = client.post(f"/rounds/{code}/letters", data={"grid": str(area.grid_id), "seen": "0"})
    assert (twice.status_code, twice.mimetype) == (409, "text/html")
    assert twice.refusal == "letter_again"
    none = client.post(f"/rounds/{code}/letters", data={"grid": str(area.grid_id), "seen": "1"})
    assert none.refusal == "nothing_to_print"
    assert code_queries.count_codes(voting.round.id).letters_issued == area.waiting


def test_reprinting_letter_run_cancels_its_old_codes(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    sign_in("worker1")
    code, area = voting.round.code, code_queries.areas(voting.round.id)[1]
    first = client.post(f"/rounds/{code}/letters", data={"grid": str(area.grid_id), "seen": "0"})
    old = [code_on(page) for page in pages_of(first.data)]
    again = client.post(f"/rounds/{code}/letters/1/again", data={"seen": "1"})
    new = [code_on(page) for page in pages_of(again.data)]
    assert len(new) == len(old) == area.waiting
    assert not set(new) & set(old)
    client.post("/sign-out")
    status, page = enter_code(client, old[0])
    assert (status, "原投票信已作废" in page) == (409, True)
    assert enter_code(client, new[0]) == (303, "/vote/ballot")
    figures = code_queries.count_codes(voting.round.id)
    assert figures == CodeAccount(2 * len(old), len(old), 0, 0, 0, 0)
    body = (
        'SELECT p.body FROM content_part p JOIN log_entry e ON e.log_id = p.log_id AND e."index" = p."index" '
    )
    bodies = db.session.execute(
        text(body + "WHERE e.kind = 'round.codes_issued' AND p.name = 'facts' ORDER BY e.\"index\"")
    ).scalars()
    facts = [json.loads(raw) for raw in bodies]
    assert [(f["run"], f["letters"], f["cancelled"]) for f in facts] == [
        (1, len(old), 0),
        (2, len(old), len(old)),
    ]
    assert set(facts[0]) == {"round", "run", "letters", "cancelled", "root"}
    runs = db.session.scalars(select(CodeRun).order_by(CodeRun.number)).all()
    assert [f["root"] for f in facts] == [run.root.hex() for run in runs]
    public = client.get(f"/rounds/{code}").get_data(as_text=True)
    assert f"投票信共打印 {2 * len(old)} 封，其中作废 {len(old)} 封" in public


def test_only_local_worker_can_print_voting_letters(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    code, wanted = voting.round.code, {"entry": public_code(voting, "resident01")}
    for login in ("resident01", "moderator", "officer", "worker9"):
        sign_in(login)
        assert client.get(f"/rounds/{code}/letters").status_code == 403
        assert client.post(f"/rounds/{code}/letters/one", data=wanted).status_code == 403
    assert not code_queries.count_codes(voting.round.id).letters_issued


def test_voter_search_finds_household_and_reports_no_match(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    sign_in("worker1")
    find = f"/rounds/{voting.round.code}/letters/find"
    (mine,) = code_queries.voters(voting.round.id, code=public_code(voting, "resident01"))
    page = client.post(find, data={"household": mine.household}).get_data(as_text=True)
    assert f'value="{mine.code}"' in page
    assert "打印一封" in page
    assert "本轮名册中未找到该居民" in client.post(find, data={"national_id": "1"}).get_data(as_text=True)
    assert "本轮名册中未找到该居民" in client.post(find, data={}).get_data(as_text=True)


# -- voting ----------------------------------------------------------------------------------------------


def test_receipt_is_private_and_the_code_is_forgotten(
    client: Client, voting: VotingScenario, letter: str
) -> None:
    enter_code(client, letter)
    answer = client.post("/vote/cast", data={"choices": voting.codes[0]})
    answer = client.get(answer.location)
    assert (answer.status_code, "您的回执码" in answer.text) == (200, True)
    assert (answer.headers["Cache-Control"], answer.headers["Referrer-Policy"]) == ("no-store", "no-referrer")
    assert client.get("/vote/ballot").status_code == 303  # the code is typed again


def test_letter_code_casts_one_ballot_without_account(
    client: Client, voting: VotingScenario, letter: str
) -> None:
    a, b, c = voting.codes
    assert client.get("/vote").status_code == 200
    assert enter_code(client, letter.lower().replace("-", " ")) == (303, "/vote/ballot")
    ballot = client.get("/vote/ballot")
    assert "投票人" in ballot.get_data(as_text=True)
    assert ballot.headers["Referrer-Policy"] == "no-referrer"
    review = client.post("/vote/ballot", data={"choices": [a, b]})
    assert "请核对" in review.get_data(as_text=True)
    assert not queries.turnout(voting.round.id)
    status, page = cast(client, a, b)
    assert (status, "您的回执码" in page) == (200, True)
    assert queries.turnout(voting.round.id) == {"letter_code": 1}
    assert client.get("/vote/ballot").status_code == 303
    first = queries.sealed(voting.round.id)
    enter_code(client, letter)
    assert cast(client, c)[0] == 409
    assert queries.turnout(voting.round.id) == {"letter_code": 1}
    assert len(queries.sealed(voting.round.id)) == 1
    assert queries.sealed(voting.round.id) == first
    assert code_queries.count_codes(voting.round.id).letters_used == 1


def test_invalid_ballot_by_code_keeps_choices_and_leaves_code_unused(
    client: Client, voting: VotingScenario, letter: str
) -> None:
    enter_code(client, letter)
    assert cast(client)[0] == 422
    status, page = cast(client, voting.codes[0], "nonsense")
    assert status == 422
    assert re.search(rf'value="{voting.codes[0]}" checked', page)
    assert not queries.turnout(voting.round.id)
    assert not code_queries.count_codes(voting.round.id).letters_used  # rolled back with the rest
    back = client.post("/vote/cast", data={"choices": [voting.codes[0]], "change": "1"})
    assert "checked" in back.get_data(as_text=True)


def test_letter_casts_nothing_once_paper_is_handed_in(
    client: Client, voting: VotingScenario, letter: str, sign_in: SignIn
) -> None:
    a = voting.codes[0]
    enter_code(client, letter)
    with begin_write() as now:
        casting.hand_in(voting.round, entry_of(voting, "resident01"), now)
    status, page = cast(client, a)
    assert (status, "您已经投过票" in page) == (409, True)
    assert enter_code(client, letter)[0] == 303
    assert queries.turnout(voting.round.id) == {"paper": 1}
    sign_in("worker1")
    refused = client.post(
        f"/rounds/{voting.round.code}/letters/one", data={"entry": public_code(voting, "resident01")}
    )
    assert refused.refusal == "has_paper"


def test_signed_in_user_with_anothers_code_is_warned_and_casts_for_its_owner(
    client: Client, voting: VotingScenario, letter: str, sign_in: SignIn
) -> None:
    sign_in("resident02")
    assert "您已登录本人账号" in client.get("/vote").get_data(as_text=True)
    enter_code(client, letter)
    assert "请仅使用本人的投票信" in client.get("/vote/ballot").get_data(as_text=True)
    cast(client, voting.codes[0])
    assert queries.get_entry_status(voting.round.id, entry_of(voting, "resident01")).channel == "letter_code"
    assert queries.get_entry_status(voting.round.id, entry_of(voting, "resident02")).channel is None
    (row,) = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "ballot.cast_by_code"))
    assert (row.person_id, row.on_behalf_of, row.facts) == (None, None, "{}")


# -- attackers ---------------------------------------------------------------------------------------------


def test_mistyped_code_gets_own_error_and_is_not_counted_as_attempt(
    client: Client, voting: VotingScenario, letter: str
) -> None:
    for wrong in (letter[:-1], letter + "2", "投票码", letter[:-1] + ("2" if letter[-1] != "2" else "3")):
        status, page = enter_code(client, wrong)
        assert (status, "输入的码有误" in page) == (422, True)
    assert not db.session.execute(text("SELECT count(*) FROM sign_in_attempt")).scalar()
    status, page = enter_code(client, base32.generate_code(code_rules.LETTER_LENGTH))
    assert (status, "您输入的激活码不存在" in page) == (422, True)


def test_wrong_codes_are_rate_limited_per_address_but_valid_code_works(client: Client, letter: str) -> None:
    def guess(address: str) -> int:
        return enter_code(client, base32.generate_code(code_rules.LETTER_LENGTH), address)[0]

    assert [guess("10.0.0.1") for _ in range(12)] == [422] * 10 + [429] * 2
    rows = db.session.execute(text("SELECT count(*) FROM sign_in_attempt")).scalar()
    assert rows == 20  # ten under the address, ten under everybody; none for what was only refused
    assert guess("10.0.0.2") == 422
    assert enter_code(client, letter, "10.0.0.1") == (
        303,
        "/vote/ballot",
    )  # the right one always goes through


def test_wrong_codes_are_also_rate_limited_globally(
    client: Client, letter: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(code_rules, "ALL_TRIES", 3)
    guesses = [enter_code(client, base32.generate_code(18), f"10.0.1.{n}")[0] for n in range(5)]
    assert guesses == [422, 422, 422, 429, 429]
    assert enter_code(client, letter, "10.0.1.9")[0] == 303


def test_ballot_by_code_is_refused_at_closing_time(
    client: Client, voting: VotingScenario, letter: str
) -> None:
    enter_code(client, letter)
    voting.clock.move_to(voting.round.closes_at - timedelta(minutes=1))
    enter_code(client, letter)
    voting.clock.move_to(voting.round.closes_at)
    status, page = cast(client, voting.codes[0])
    assert (status, "投票已截止，这张选票未被计入" in page) == (409, True)
    assert enter_code(client, letter)[0] == 409
    assert not queries.turnout(voting.round.id)


def test_void_round_refuses_letter_codes_and_printing(
    client: Client, voting: VotingScenario, letter: str, sign_in: SignIn
) -> None:
    """Neither one typed after, nor a ballot that somebody was choosing; and no letter is printed for it."""
    a, moderator = voting.codes[0], voting.actor("moderator")
    enter_code(client, letter)
    with begin_write() as now:
        result_actions.ask_void(moderator, voting.round, "roll", "名册少了一栋楼。", now)
        hooks.void_decided(voting.round.id, "carry", moderator, now)
    assert voting.round.state == "void"
    status, page = cast(client, a)
    assert (status, "这张选票未被计入" in page) == (409, True)
    assert enter_code(client, letter)[0] == 409
    assert client.get("/vote/ballot").status_code == 303
    assert not queries.sealed(voting.round.id)
    sign_in("worker1")
    again = client.post(
        f"/rounds/{voting.round.code}/letters/one", data={"entry": public_code(voting, "resident02")}
    )
    assert (again.status_code, again.mimetype) == (409, "text/html")
    assert db.session.scalar(select(func.count()).select_from(VotingCode)) == 1


def test_ballot_cookie_expires_and_cannot_be_forged(
    client: Client, voting: VotingScenario, letter: str
) -> None:
    a = voting.codes[0]
    answer = client.post("/vote", data={"code": letter})
    (cookie,) = (c for c in answer.headers.getlist("Set-Cookie") if c.startswith("ballot-ticket="))
    for wanted in ("HttpOnly", "SameSite=Strict", "Path=/vote", "Max-Age=900"):
        assert wanted in cookie
    value = cookie.partition("=")[2].partition(";")[0]
    assert letter not in cookie
    assert letter.replace("-", "") not in cookie
    voting.clock.forward(timedelta(minutes=15))
    assert cast(client, a)[0] == 403
    enter_code(client, letter)
    for forged in (value[:-2] + "xx", "", "x.y.z", "[1,2]"):
        client.set_cookie("ballot-ticket", forged, domain="127.0.0.1", path="/vote")
        assert cast(client, a)[0] == 403
        assert client.get("/vote/ballot").status_code == 303
    assert not queries.turnout(voting.round.id)


def test_voting_by_code_requires_csrf_token(client: Client, voting: VotingScenario, letter: str) -> None:
    enter_code(client, letter)
    client.form_token = False
    assert client.post("/vote/cast", data={"choices": [voting.codes[0]]}).status_code == 400
    assert client.post("/vote", data={"code": letter}).status_code == 400
    assert not queries.turnout(voting.round.id)


def test_returning_to_code_page_ends_voting_session(client: Client, letter: str) -> None:
    enter_code(client, letter)
    assert client.get("/vote/ballot").status_code == 200
    client.get("/vote")
    assert client.get("/vote/ballot").status_code == 303


def test_ballot_is_refused_when_code_is_reissued_during_voting(
    client: Client, voting: VotingScenario, letter: str, sign_in: SignIn
) -> None:
    enter_code(client, letter)
    worker = voting.actor("worker1")
    with begin_write() as now:
        code_actions.issue(
            worker, voting.round, {entry_of(voting, "resident01"): base32.generate_code(18)}, now, again=True
        )
    status, page = cast(client, voting.codes[0])
    assert (status, "原投票信已作废" in page) == (409, True)
    assert not queries.turnout(voting.round.id)


def test_voting_code_works_only_in_its_own_round(voting: VotingScenario, letter: str) -> None:
    row = db.session.scalars(select(VotingCode)).one()
    with pytest.raises(Refused) as caught, begin_write():
        code_actions._require_in_force(code_rules.VerifiedCode("letter_code", row.id), voting.cycle)
    assert caught.value.refusal is code_rules.CANCELLED


# -- the database, and doctor --------------------------------------------------------------------------------


@pytest.mark.each_database
def test_database_rejects_tampering_with_voting_codes(voting: VotingScenario) -> None:
    first, second = entry_of(voting, "resident01"), entry_of(voting, "resident02")
    worker = voting.actor("worker1")
    with begin_write() as now:
        code_actions.issue(worker, voting.round, {first: base32.generate_code(18)}, now)
    with begin_write() as now:
        code_actions.issue(worker, voting.round, {first: base32.generate_code(18)}, now, again=True)
    round_id = voting.round.id
    for name, statement in {
        "uq_voting_code_in_force|voting_code.round_id": "INSERT INTO voting_code (round_id, entry_id, run_id, mac, used) "
        f"SELECT round_id, entry_id, run_id, (SELECT frozen_hash FROM round WHERE id = {round_id}), used "
        "FROM voting_code WHERE cancelled_at IS NULL",
        "voting_code_fixed": f"UPDATE voting_code SET entry_id = {second}",
        "voting_code_fixed ": "UPDATE voting_code SET cancelled_at = NULL",
        "voting_code_fixed  ": "UPDATE voting_code SET used = (1 = 1) WHERE cancelled_at IS NOT NULL",
        "voting_code_no_delete": "DELETE FROM voting_code",
        "code_run_no_update": "UPDATE code_run SET letters = 9",
        "roll_mark_by_code_insert": "INSERT INTO roll_mark (round_id, entry_id, channel, salt) "
        f"SELECT {round_id}, {second}, 'letter_code', frozen_hash FROM round WHERE id = {round_id}",
        "roll_mark_by_code_insert ": "INSERT INTO roll_mark (round_id, entry_id, channel, salt) "
        f"SELECT {round_id}, {first}, 'booth', frozen_hash FROM round WHERE id = {round_id}",
    }.items():
        with pytest.raises(DatabaseError, match=name.strip()) as caught, begin_write():
            db.session.execute(text(statement))
        assert caught.value
        db.session.rollback()


def test_doctor_reports_inserted_code_vote_without_code_and_missing_key(
    voting: VotingScenario, letter: str
) -> None:
    assert not [*code_integrity.codes(), *code_integrity.marks()]
    two = entry_of(voting, "resident02")
    row = db.session.scalars(select(VotingCode)).one()
    with begin_write():
        db.session.add(
            VotingCode(
                round_id=row.round_id,
                entry_id=two,
                run_id=row.run_id,
                mac=b"x" * 32,
                cancelled_at=None,
                used=False,
            )
        )
    assert ["differ from those printed" in found.what for found in code_integrity.codes()] == [True]
    with begin_write():
        db.session.execute(text("DROP TRIGGER roll_mark_by_code_insert"))
        db.session.execute(
            text(
                "INSERT INTO roll_mark (round_id, entry_id, channel, salt) SELECT id, :two, 'letter_code', frozen_hash "
                "FROM round"
            ),
            {"two": two},
        )
    assert ["1 of the votes by letter_code" in found.what for found in code_integrity.marks()] == [True]
    (voting.app.extensions["settings"].keys / "codes-1.key").unlink()
    assert any("(codes-1.key) is missing" in found.what for found in code_integrity.codes())


def test_voting_code_key_is_private_file_outside_database(voting: VotingScenario, letter: str) -> None:
    path = voting.app.extensions["settings"].keys / "codes-1.key"
    assert path.stat().st_mode & 0o777 == 0o600
    assert repr(path.read_bytes())[2:-1] not in "".join(dump_tables())
