"""The people whom this phone remembers: one, or up to four of one flat.

The cookie holds a token for each, the current person's first. The database says whether a token still counts and who
else is on the phone, so an older copy of the cookie gains nobody and is just as shared.
"""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from datetime import timedelta

from flask import request
from sqlalchemy import ColumnElement, func, select, update

from micro_projects.community.people import protection_record, queries
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.roll.pending_removals import HAS_VOTE
from micro_projects.community.people.sign_in import pending_sign_outs
from micro_projects.community.people.sign_in.resident_rules import MOST_ON_PHONE, NO_PASSWORD
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.people.sign_in.tokens import end_tokens, hash_token, issue_token
from micro_projects.extensions import db
from micro_projects.web import remembered_phone
from micro_projects.web.context import now

_LOADED = "micro_projects.phone"
_NO_EPOCH = -1
_RENEWED_AFTER = timedelta(days=1)


@dataclass(frozen=True, slots=True)
class Member:
    """A person's sign-in on this phone. `token` is empty if this browser's cookie lacks it."""

    row_id: int
    token: str
    person_id: int
    epoch: int
    is_ended: bool
    flat: tuple[int, str] | None
    has_password: bool
    awaits_activation: bool
    told_up_to: int = 0


@dataclass(frozen=True, slots=True)
class Phone:
    """This phone: the `members` who may use it, and whom it was `last` used by, even if they no longer may."""

    key: bytes = b""
    members: tuple[Member, ...] = ()
    last: Member | None = None
    former: tuple[Member, ...] = ()
    """Those whose sign-in has ended, or who have left the household."""

    @property
    def is_shared(self) -> bool:
        """Whether several people use it."""
        return len({member.person_id for member in self.members}) > 1

    @property
    def current(self) -> Member | None:
        """Who is signed in. Nobody takes over from a person whose sign-in has ended without a tap."""
        return self.last if self.last in self.members else None

    def list_keys(self) -> list[bytes]:
        """Return its own key, and the hash of each token that this browser holds."""
        return [
            self.key,
            *(hash_token(member.token) for member in self.members + self.former if member.token),
        ]

    def match_rows(self) -> ColumnElement[bool]:
        """Match its sign-ins, including one that a copy of an application's cookie put on another phone first."""
        row_ids = [member.row_id for member in self.members + self.former]
        return (SignInToken.phone == self.key) | SignInToken.id.in_(row_ids)


@dataclass(frozen=True, slots=True)
class PhonePerson:
    """Somebody to whom this phone can switch."""

    person_id: int
    name: str


def load_phone() -> Phone:
    """Return this request's phone. It costs one query, or none without the cookie."""
    cookie = remembered_phone.read_tokens()
    if cookie is None or cookie.has_expired(now()):
        return Phone()
    phone: Phone
    loaded_for, phone = request.environ.get(_LOADED, (None, Phone()))
    if loaded_for != cookie.tokens:
        phone = _query_phone(cookie.tokens)
        request.environ[_LOADED] = (cookie.tokens, phone)
    return phone


def _query_phone(tokens: tuple[str, ...]) -> Phone:
    """Load the phone of these tokens. It follows its first person: whoever is no longer of their flat is left out."""
    tokens_by_hash = {hash_token(token): token for token in tokens}
    keys = select(SignInToken.phone).where(SignInToken.token_hash.in_(tokens_by_hash)).correlate(None)
    is_on_roll = (RollEntry.person_id == SignInToken.person_id) & HAS_VOTE
    rows = db.session.execute(
        select(
            *SignInToken.__table__.columns,
            ((Account.epoch != SignInToken.epoch) | Account.closed_at.is_not(None)).label("is_ended"),
            Account.password_hash,
            RollEntry.place_id,
            RollEntry.household,
        )
        .join(Account, Account.person_id == SignInToken.person_id)
        .outerjoin(RollEntry, is_on_roll)
        .where(SignInToken.phone.in_(keys))
        .order_by(SignInToken.id)
    ).all()
    rows = [row for row in rows if not any(map(pending_sign_outs.contains, (row.phone, row.token_hash)))]
    everybody = [
        Member(
            row_id=row.id,
            token=tokens_by_hash.get(row.token_hash, ""),
            person_id=row.person_id,
            epoch=row.epoch,
            is_ended=bool(row.is_ended),
            flat=(row.place_id, row.household) if row.household else None,
            has_password=row.password_hash not in ("", NO_PASSWORD),
            awaits_activation=not row.password_hash,
            told_up_to=row.told_up_to,
        )
        for row in rows
    ]
    live = [member for member in everybody if not member.is_ended]
    members = tuple(member for member in live if _may_share(live[0], member.person_id, member.flat))
    return Phone(
        rows[0].phone if rows else b"",
        members,
        next((member for member in everybody if member.token == tokens[0]), None),
        tuple(member for member in everybody if member not in members),
    )


def _may_share(first: Member, person_id: int, flat: tuple[int, str] | None) -> bool:
    return person_id == first.person_id or (flat is not None and flat == first.flat)


def list_people() -> list[PhonePerson]:
    """Return who can switch on this phone, by full name: the masked names of one family are all alike."""
    person_ids = [member.person_id for member in load_phone().members if member.token]
    names = queries.secrets(person_ids, "name") if person_ids else {}
    return [PhonePerson(person_id, names.get(person_id, "")) for person_id in person_ids]


def list_staying(person_id: int, *, by_password: bool) -> list[Member]:
    """Return the others who stay on this phone when a person signs in.

    Its only user gives way if they have a password to come back with, unless a housemate is being confirmed.
    """
    phone = load_phone()
    others = [member for member in phone.members if member.person_id != person_id]
    if others and not phone.is_shared and others[0].has_password:
        return [] if by_password or not fits_beside(others, person_id) else others
    return others


def fits_beside(others: list[Member], person_id: int) -> bool:
    """Return whether a person may share a phone with these: they are of one flat, and not too many."""
    if not others:
        return True
    entry = queries.entry_of(person_id)
    is_full = len({member.person_id for member in others}) >= MOST_ON_PHONE
    return not is_full and entry is not None and others[0].flat == (entry.place_id, entry.household)


def has_room_for(person_id: int) -> bool:
    """Return whether a confirmed applicant can be signed in on this phone without stranding anybody."""
    return fits_beside(list_staying(person_id, by_password=False), person_id)


def keep_only(staying: list[Member], claimed: str = "") -> list[str]:
    """Delete everybody else's sign-ins on this phone, in the caller's transaction; return the remaining tokens."""
    phone = load_phone()
    if phone.key:
        is_leaving = SignInToken.id.not_in([member.row_id for member in staying])
        end_tokens(phone.match_rows(), is_leaving, SignInToken.token_hash != hash_token(claimed))
    return [member.token for member in sorted(staying, key=lambda row: row != phone.last) if member.token]


def add_member(person_id: int, epoch: int, claimed: str = "") -> str:
    """Put a person on this phone, in the caller's transaction, and return their token: a new one, or the one
    `claimed` by their application, which stays on the first phone that it reached.
    """
    key = load_phone().key or secrets.token_bytes(32)
    token = claimed or issue_token(person_id, epoch, key)
    is_theirs = SignInToken.token_hash == hash_token(token)
    if claimed:
        db.session.execute(
            update(SignInToken).where(is_theirs).values(phone=func.coalesce(SignInToken.phone, key))
        )
    elif load_phone().key:  # a restore must not leave a shared phone unlimited
        protection_record.note_changes(SignInToken, is_theirs)
    return token


def make_current(member: Member) -> None:
    others = [other.token for other in load_phone().members if other.token and other != member]
    remembered_phone.store_tokens([member.token, *others], now())


def renew_cookie() -> None:
    """Start this phone's year again, at most once a day. It writes nothing on the server."""
    cookie = remembered_phone.read_tokens()
    if cookie and now() - cookie.renewed_at >= _RENEWED_AFTER:
        remembered_phone.store_tokens(cookie.tokens, now())


def mark_told(letter_id: int) -> None:
    """Record that this phone has shown its people's notifications up to this one, in the caller's transaction."""
    db.session.execute(update(SignInToken).filter_by(phone=load_phone().key).values(told_up_to=letter_id))


def retire_phones(person_id: int) -> None:
    """End a person's sign-ins on every phone, in the caller's transaction. The rows stay, to explain why."""
    is_theirs = (SignInToken.person_id == person_id) & SignInToken.phone.is_not(None)
    db.session.execute(update(SignInToken).where(is_theirs).values(epoch=_NO_EPOCH))
