"""Key trustees hold three paper shares, and the server none. Any two can decrypt, but only after closing."""

from __future__ import annotations

import random
import re
from datetime import timedelta

import pypdfium2
import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.substitutes.actions import name_substitute
from micro_projects.community.next_steps.substitutes.queries import Purpose
from micro_projects.community.people.actions import give_role
from micro_projects.community.people.leave import actions as leave_actions
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds import queries
from micro_projects.voting.trustees import actions as trustee_actions
from micro_projects.voting.trustees import integrity as trustee_integrity
from micro_projects.voting.trustees import mnemonics as trustee_mnemonics
from micro_projects.voting.trustees import queries as trustee_queries
from micro_projects.voting.trustees.mnemonics import Share
from micro_projects.voting.trustees.models import KeyShare
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.lookups import list_own_steps
from support.papers import entry_of, handed_in, leave_office
from support.task_lists import list_package_tasks
from support.trustees import LOGINS, collect_share, confirm, freeze_with_trustees, open_with_shares
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


def give_back(story: VotingScenario, login: str, typed: str) -> None:
    with begin_write() as now:
        trustee_actions.give_back(story.actor(login), story.round, typed, now)


def as_mnemonic(share: Share) -> str:
    return " ".join(trustee_mnemonics.words(share))


def refused(code: str):  # type: ignore[no-untyped-def]
    return pytest.raises(Refused, match=code)


@pytest.fixture
def kept(story: VotingScenario) -> VotingScenario:
    """A frozen round whose key is to be kept by three."""
    return freeze_with_trustees(story)


@pytest.fixture
def shares(kept: VotingScenario) -> dict[str, Share]:
    """All three taken and confirmed; the round is open."""
    return open_with_shares(kept)


def key_file_names(story: VotingScenario) -> set[str]:
    return {file.name for file in round_keys.path(story.round.code).parent.iterdir()}


# -- the words ------------------------------------------------------------------------------------------


def test_any_two_shares_restore_secret_and_mistyped_word_is_located() -> None:
    secret = bytes(range(32))
    a, b, c = trustee_mnemonics.split(secret)
    assert {trustee_mnemonics.combine(two) for two in ([a, b], [b, c], [c, a])} == {secret}
    for as_typed in (
        as_mnemonic(a),
        " ".join(str(n + 1) for n in a),
        "，".join(word[:4].upper() for word in trustee_mnemonics.words(a)),
    ):
        assert trustee_mnemonics.read(as_typed) == a
    chance = random.Random(7)
    for _ in range(40):
        at = chance.randrange(trustee_mnemonics.LENGTH)
        wrong = [*a]
        wrong[at] = (wrong[at] + chance.randrange(1, 1024)) % 1024
        with refused("share_word_wrong") as no:
            trustee_mnemonics.read(" ".join(str(n + 1) for n in wrong))
        assert no.value.facts["at"] == at + 1
    at = next(n for n in range(trustee_mnemonics.LENGTH - 1) if a[n] != a[n + 1])
    with refused("share_words_wrong"):
        trustee_mnemonics.read(as_mnemonic((*a[:at], a[at + 1], a[at], *a[at + 2 :])))
    with refused("not_a_share_word") as no:
        trustee_mnemonics.read(as_mnemonic(a).replace(trustee_mnemonics.words(a)[4], "天字", 1))
    with refused("share_length"):
        trustee_mnemonics.read(as_mnemonic(a[:-1]))
    with pytest.raises(ValueError, match="parameters"):
        trustee_mnemonics.combine([a, trustee_mnemonics.split(secret)[1]])


# -- before opening --------------------------------------------------------------------------------------


def test_round_opens_only_after_three_shares_are_confirmed_and_key_is_deleted(
    kept: VotingScenario,
) -> None:
    code = kept.round.code
    first = collect_share(kept, "moderator")
    assert collect_share(kept, "moderator") == first  # the same again, until it is confirmed
    confirm(kept, "moderator", first)
    with refused("share_confirmed"):
        collect_share(kept, "moderator")
    second = collect_share(kept, "affairs")
    confirm(kept, "affairs", second)
    third = collect_share(kept, "auditor")
    kept.to(kept.round.opens_at + timedelta(hours=1))
    assert kept.round.state == "frozen"
    assert round_keys.has_private_key(code)
    with pytest.raises(DBAPIError, match="round_keepers"), db.engine.begin() as plain:
        plain.execute(text("UPDATE round SET state = 'open' WHERE id = :id"), {"id": kept.round.id})
    confirm(kept, "auditor", third)
    assert key_file_names(kept) == set()
    kept.to(kept.clock.now())
    assert kept.round.state == "open"
    entry = db.session.scalars(select(LogEntry).where(LogEntry.kind == "round.keepers")).one()
    assert entry.subject_code == code


def test_late_trustees_postpone_closing_by_whole_days(kept: VotingScenario, client, sign_in) -> None:
    opens, closes = kept.round.opens_at, kept.round.closes_at
    kept.to(opens - timedelta(hours=20))
    sent = db.session.scalars(
        select(Notification).where(Notification.url == f"/rounds/{kept.round.code}/key")
    ).all()
    names = {kept.actor(login).id for login in (*LOGINS.values(), "moderator2")}
    assert {notification.person_id for notification in sent} == names
    kept.to(opens + timedelta(hours=30))
    late = db.session.scalars(select(LogEntry).where(LogEntry.kind == "round.keepers_late")).all()
    assert len(late) == 1
    sign_in("resident01")
    for path in ("/", f"/rounds/{kept.round.code}", f"/rounds/{kept.round.code}/vote"):
        page = client.get(path).text
        assert "投票推迟" in page
        assert "选票已经收到" not in page
    for seat in LOGINS:
        confirm(kept, seat, collect_share(kept, seat))
    kept.to(kept.clock.now())
    assert (kept.round.state, kept.round.opens_at) == ("open", opens)
    assert kept.round.closes_at == closes + timedelta(days=2)


@pytest.mark.parametrize("days", [2, 12])
def test_letters_ballots_and_booths_use_closing_postponed_by_late_trustees(
    kept: VotingScenario, client, sign_in, days: int
) -> None:
    here, closes = f"/rounds/{kept.round.code}", kept.round.closes_at + timedelta(days=days)
    kept.to(kept.round.opens_at + timedelta(days=days, hours=-12))
    sign_in("worker1")
    assert client.post(f"{here}/paper", data={"sheets": "1"}).status_code == 303
    for response in (
        client.post(f"{here}/letters/one", data={"entry": entry_of(kept, "resident01").code}),
        client.post(f"{here}/paper/runs/1/sheets.pdf"),
    ):
        assert response.mimetype == "application/pdf"
        [page] = pypdfium2.PdfDocument(response.data)
        assert "".join(last_minute(closes).split()) in "".join(page.get_textpage().get_text_range().split())
    with begin_write() as now:
        booth_actions.open_shift(kept.actor("worker1"), kept.round, "南门", now, closes, now)
    for page in (client.get(here).text, client.get(f"{here}/booths").text):
        assert ("尚未开放<" in page, "正在开放" in page) == (True, False)
    for seat in LOGINS:
        confirm(kept, seat, collect_share(kept, seat))
    kept.to(kept.clock.now())
    assert kept.round.closes_at == closes


def test_substitute_for_a_trustees_role_gets_no_share(kept: VotingScenario) -> None:
    place, member = kept.founded.place(), kept.actor("council01")
    with begin_write() as now:
        until_on = now.date() + timedelta(days=7)
        leave_actions.record_leave(kept.actor("affairs"), place, kept.actor("affairs").id, until_on, now)
        name_substitute(kept.actor("moderator"), place, Purpose(role="affairs"), member.id, until_on, now)
    assert "round.take_share" not in [step.name for step in list_own_steps(kept.actor("council01"), now)]
    with refused("not_a_keeper"):
        collect_share(kept, "affairs", "council01")


def test_each_trustee_can_take_and_confirm_only_their_own_share(kept: VotingScenario) -> None:
    share = collect_share(kept, "moderator")
    with refused("seat_taken"):
        collect_share(kept, "moderator", "moderator2")
    with refused("not_a_keeper"):
        collect_share(kept, "affairs", "moderator2")
    for login in ("resident01", "officer", "admin"):
        with refused("not_allowed"):
            collect_share(kept, "affairs", login)
    with begin_write() as now:  # whoever has one share cannot have another through a second role
        place, whom = kept.founded.place(), kept.actor("moderator").id
        give_role(kept.actor("admin"), place, whom, "affairs", now.date(), None, now)
    with refused("one_share"):
        collect_share(kept, "affairs", "moderator")
    mine = db.session.get_one(KeyShare, (kept.round.id, "moderator"))
    asked = [int(at) for at in mine.asked.split()]
    wrong = [str(share[at - 1] + 1) for at in asked]
    wrong[1] = str((share[asked[1] - 1] + 1) % 1024 + 1)
    with refused("share_words_differ"), begin_write() as now:
        trustee_actions.confirm(kept.actor("moderator"), kept.round, wrong, now)
    with refused("share_not_taken"), begin_write() as now:
        trustee_actions.confirm(kept.actor("auditor"), kept.round, wrong, now)


# -- after closing ---------------------------------------------------------------------------------------


def test_trustee_page_says_key_stays_on_server_during_paper_entry(
    kept: VotingScenario, shares: dict[str, Share], sees
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    handed_in(kept, ["resident17"])
    kept.close()
    for seat in ("auditor", "moderator"):
        give_back(kept, seat, as_mnemonic(shares[seat]))
    kept.pass_days(1)
    assert (kept.round.state, round_keys.has_private_key(kept.round.code)) == ("entering", True)
    page = sees("moderator", f"/rounds/{kept.round.code}/key")
    assert ("此前密钥保存在服务器上" in page, "正在开票" in page, "马上开票" in page) == (True, False, False)


def test_two_returned_shares_decrypt_ballots_and_key_is_then_destroyed(
    kept: VotingScenario, shares: dict[str, Share]
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    with refused("not_time_to_return"):
        give_back(kept, "moderator", as_mnemonic(shares["moderator"]))
    round_ = kept.close()
    assert round_.state == "reconciled"
    kept.pass_days(1)
    assert kept.round.opened_at is None  # nobody can open it, however long one waits
    with refused("another_share"):
        give_back(kept, "moderator", as_mnemonic(shares["affairs"]))
    with refused("share_word_wrong"):
        give_back(
            kept,
            "moderator",
            as_mnemonic(
                (*shares["moderator"][:3], (shares["moderator"][3] + 1) % 1024, *shares["moderator"][4:])
            ),
        )
    with refused("not_a_keeper"):
        give_back(kept, "resident01", as_mnemonic(shares["moderator"]))
    give_back(kept, "auditor", as_mnemonic(shares["auditor"]))
    assert key_file_names(kept) == {f"{round_.code}.auditor.returned"}
    mode = round_keys.path(round_.code, "auditor.returned").stat().st_mode & 0o777
    assert mode == 0o600
    with refused("share_returned"):
        give_back(kept, "auditor", as_mnemonic(shares["auditor"]))
    kept.to(kept.clock.now())
    assert kept.round.opened_at is None
    give_back(kept, "moderator", " ".join(str(n + 1) for n in shares["moderator"]))
    kept.to(kept.clock.now())
    assert kept.round.state == "counted"
    assert kept.round.ballots == 16
    assert key_file_names(kept) == set()
    assert kept.round.key_destroyed_at is not None
    kinds = db.session.scalars(select(LogEntry.kind).order_by(LogEntry.index)).all()
    assert kinds.index("round.closed") < kinds.index("round.key_returned") < kinds.index("round.counted")


def test_late_shares_are_disclosed_and_round_can_be_voided_for_lost_key(
    kept: VotingScenario, shares: dict[str, Share]
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    kept.close()
    give_back(kept, "affairs", as_mnemonic(shares["affairs"]))
    kept.pass_days(8)
    assert kept.round.state == "reconciled"
    late = db.session.scalars(select(LogEntry).where(LogEntry.kind == "round.keepers_late")).all()
    assert len(late) == 1
    with begin_write() as now:
        result_actions.ask_void(kept.actor("affairs"), kept.round, "key", "两份钥匙丢失。", now)
        result_actions.void_decided(kept.actor("moderator"), kept.round, True, now)
    round_ = kept.round
    kept.to(kept.clock.now())
    assert (round_.state, round_.void_ground) == ("void", "key")
    assert queries.sealed(round_.id) == []
    assert not list(round_keys.path(round_.code).parent.glob(f"{round_.code}.*"))


def test_key_page_of_round_voided_after_count_says_ballots_were_opened(
    kept: VotingScenario, shares: dict[str, Share], sees
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    kept.close()
    for seat in ("affairs", "auditor"):
        give_back(kept, seat, as_mnemonic(shares[seat]))
    kept.to(kept.clock.now())
    with begin_write() as now:
        result_actions.ask_void(kept.actor("affairs"), kept.round, "roll", "名册有错。", now)
        result_actions.void_decided(kept.actor("moderator"), kept.round, True, now)
    assert kept.round.state == "void"
    page = sees("resident01", f"/rounds/{kept.round.code}/key")
    assert ("选票已开启" in page, "选票未开启" in page) == (True, False)


def test_third_trustee_has_no_task_once_two_shares_are_returned(
    kept: VotingScenario, shares: dict[str, Share], sees
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    kept.close()
    asked = []
    for seat in ("affairs", "auditor"):
        give_back(kept, seat, as_mnemonic(shares[seat]))
        page = sees("moderator", f"/rounds/{kept.round.code}/key")
        asked.append(
            (
                "请交回您保管的份额" in page,
                len(list_package_tasks("voting.keepers", kept.actor("moderator"), kept.clock.now())),
            )
        )
    assert asked == [(True, 1), (False, 0)]


def test_third_share_replaces_returned_share_lost_from_disk(
    kept: VotingScenario, shares: dict[str, Share], sees
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    code = kept.close().code
    give_back(kept, "affairs", as_mnemonic(shares["affairs"]))
    round_keys.path(code, "affairs.returned").unlink()  # no back-up holds it
    give_back(kept, "auditor", as_mnemonic(shares["auditor"]))
    kept.to(kept.clock.now())
    page = sees("moderator", f"/rounds/{code}/key")
    assert ("已交回 1 份" in page, "请交回您保管的份额" in page) == (True, True)
    give_back(kept, "moderator", as_mnemonic(shares["moderator"]))
    kept.to(kept.clock.now())
    assert (kept.round.state, kept.round.ballots, key_file_names(kept)) == ("counted", 16, set())


def test_database_rejects_early_share_return_and_share_tampering(
    kept: VotingScenario, shares: dict[str, Share]
) -> None:
    statements = (
        (
            "key_share_early",
            "UPDATE key_share SET returned_at = taken_at, returned_by = person_id WHERE seat = 'auditor'",
        ),
        ("key_share_fixed", "UPDATE key_share SET confirmed_at = NULL"),
        (
            "key_share_fixed",
            "UPDATE key_share SET person_id = (SELECT max(id) FROM person) WHERE seat = 'auditor'",
        ),
        ("key_split_given_up", "UPDATE key_split SET given_up_at = NULL"),
        ("key_split_given_up", "UPDATE key_split SET restored_at = made_at"),
        ("key_share_no_delete", "DELETE FROM key_share"),
    )
    for trigger, statement in statements:
        with pytest.raises(DBAPIError, match=trigger), db.engine.begin() as plain:
            plain.execute(text(statement))


def test_scheduler_deletes_key_files_left_by_crash_after_last_confirmation(kept: VotingScenario) -> None:
    taken = {seat: collect_share(kept, seat) for seat in LOGINS}
    for seat, share in taken.items():
        with begin_write() as now:
            mine = db.session.get_one(KeyShare, (kept.round.id, seat))
            typed = [str(share[int(at) - 1] + 1) for at in mine.asked.split()]
            trustee_actions.confirm(kept.actor(seat), kept.round, typed, now)
    assert len(key_file_names(kept)) == 4  # nothing was destroyed yet
    kept.to(kept.clock.now())
    assert key_file_names(kept) == set()
    assert trustee_queries.may_open(kept.round)


# -- pages -----------------------------------------------------------------------------------------------


def test_trustees_take_confirm_and_return_shares_through_pages(kept: VotingScenario, client, sign_in) -> None:  # type: ignore[no-untyped-def]
    address = f"/rounds/{kept.round.code}/key"
    assert "三份均领取并核对无误后，服务器上的密钥" in client.get(address).get_data(as_text=True)
    share_words: dict[str, list[str]] = {}
    for seat, login in LOGINS.items():
        sign_in(login)
        page = client.post(f"{address}/{seat}")
        assert page.headers["Cache-Control"] == "no-store"
        body = page.get_data(as_text=True)
        share_words[seat] = re.findall(r"<span>([a-z]{3,8})</span>", body)
        assert len(share_words[seat]) == trustee_mnemonics.LENGTH
        sheet = client.post(f"{address}/{seat}/sheet")
        assert sheet.mimetype == "application/pdf"
        assert (sheet.headers["Cache-Control"], sheet.headers.get("ETag")) == ("no-store", None)
        asked = [int(at) for at in re.findall(r"第(\d+)个词", client.get(address).get_data(as_text=True))][:2]
        wrong = client.post(f"{address}/confirm", data={"first": "academic", "second": "nowordatall"})
        assert wrong.status_code == 422
        assert "nowordatall" in wrong.get_data(as_text=True)
        answer = client.post(
            f"{address}/confirm",
            data={"first": share_words[seat][asked[0] - 1], "second": share_words[seat][asked[1] - 1]},
        )
        assert answer.status_code == 303, answer.get_data(as_text=True)
    kept.to(kept.round.opens_at)
    kept.cast_many([[kept.codes[0]]] * 16)
    kept.close()
    for seat in ("affairs", "moderator"):
        sign_in(LOGINS[seat])
        assert "请交回您保管的份额" in client.get(address).get_data(as_text=True)
        assert client.post(f"{address}/return", data={"words": "1 2 3"}).status_code == 422
        assert (
            client.post(f"{address}/return", data={"words": " ".join(share_words[seat])}).status_code == 303
        )
    kept.to(kept.clock.now())
    assert kept.round.state == "counted"


def test_doctor_reports_key_left_on_server_after_split(
    kept: VotingScenario, shares: dict[str, Share]
) -> None:
    assert list(trustee_integrity.keepers()) == []
    path = round_keys.path(kept.round.code)
    path.write_bytes(trustee_mnemonics.combine([shares["moderator"], shares["auditor"]]))
    assert [finding.what for finding in trustee_integrity.keepers()] == [
        f"round {kept.round.code}: its key was handed to the trustees, but is still on the server"
    ]
    path.unlink()
    with db.engine.begin() as plain:  # somebody who owns the database took its guards away
        plain.execute(text("DROP TRIGGER key_split_given_up"))
        plain.execute(text("UPDATE key_split SET given_up_at = NULL"))
    db.session.rollback()
    db.session.expire_all()
    assert "voting opened while the server still had" in next(trustee_integrity.keepers()).what


def test_shares_are_not_requested_when_turnout_is_too_low(
    kept: VotingScenario, shares: dict[str, Share], sees
) -> None:  # type: ignore[no-untyped-def]
    own = f"/rounds/{kept.round.code}"
    kept.cast("resident01", kept.codes[0])
    kept.close()
    assert kept.close().resolve_by == "council"
    assert "方可开票" not in sees("auditor", own)
    page = sees("auditor", f"{own}/key")
    assert ("无需交回" in page, "前交回" in page) == (True, False)
    with refused("never_opened"):
        give_back(kept, "auditor", as_mnemonic(shares["auditor"]))


def test_unconfirmed_share_passes_to_successor_in_role(kept: VotingScenario, sees) -> None:  # type: ignore[no-untyped-def]
    def appoint(login: str, role: str) -> None:
        with begin_write() as now:
            give_role(
                kept.actor("admin"), kept.founded.place(), kept.actor(login).id, role, now.date(), None, now
            )

    key = f"/rounds/{kept.round.code}/key"
    confirm(kept, "moderator", collect_share(kept, "moderator"))
    collect_share(kept, "affairs")
    appoint("resident30", "affairs")
    with refused("seat_taken"):
        collect_share(kept, "affairs", "resident30")
    leave_office(kept, "affairs", "affairs")
    assert "请核对" not in sees("affairs", key)
    assert "领取开票密钥份额" in sees("resident30", "/desk")
    assert "显示我的份额" in sees("resident30", key)
    share = collect_share(kept, "affairs", "resident30")
    appoint("affairs", "auditor")  # who has seen one share is shown no second
    assert "显示我的份额" not in sees("affairs", key)
    assert list_package_tasks("voting.keepers", kept.actor("affairs"), kept.clock.now()) == []
    with refused("one_share"):
        collect_share(kept, "auditor", "affairs")
    confirm(kept, "affairs", share, "resident30")
    confirm(kept, "auditor", collect_share(kept, "auditor"))
    kept.to(max(kept.round.opens_at, kept.clock.now()))
    assert kept.round.state == "open"
    assert db.session.get_one(KeyShare, (kept.round.id, "affairs")).person_id == kept.actor("resident30").id


def test_returning_third_share_after_decryption_is_refused(
    kept: VotingScenario, shares: dict[str, Share]
) -> None:
    kept.cast_many([[kept.codes[0]]] * 16)
    kept.close()
    for seat in ("auditor", "affairs"):
        give_back(kept, seat, as_mnemonic(shares[seat]))
    kept.pass_days(1)
    with refused("opened_already"):
        give_back(kept, "moderator", as_mnemonic(shares["moderator"]))
