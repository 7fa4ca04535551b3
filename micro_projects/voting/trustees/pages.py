"""View data for the key trustees' pages and panel."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask import render_template
from flask_babel import gettext as _
from markupsafe import Markup

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.voting.rounds import pages
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees import actions, files, mnemonics, queries, rules
from micro_projects.voting.trustees.models import KeyShare, KeySplit
from micro_projects.voting.trustees.queries import Seat


@dataclass(frozen=True, slots=True)
class Page:
    title: str
    crumbs: list[tuple[str, str]]
    rows: list[dict[str, Any]]
    split: KeySplit | None
    confirmed: int
    returned: int
    return_by: datetime
    mine: KeyShare | None
    may_take: list[tuple[str, str]]
    """The seats (code, label) that the viewer may take now."""
    asked: list[int]
    """Positions of the words to type, if the viewer's share is taken but not confirmed."""
    may_return: bool


def page(round_: Round, actor: Actor | None, now: datetime) -> Page:
    require(queries.has_trustees(round_), rules.NO_KEEPERS)
    seats = queries.seats(round_, now)
    shares = [seat.share for seat in seats if seat.share]
    own_share = next((share for share in shares if actor and share.person_id == actor.person_id), None)
    confirming = own_share is not None and own_share.confirmed_at is None and round_.state == "frozen"
    return Page(
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        rows=[_build_seat_row(seat) for seat in seats],
        split=queries.split_of(round_.id) if shares else None,
        confirmed=sum(share.confirmed_at is not None for share in shares),
        returned=len(list_returned_shares(round_, shares)),
        return_by=actions.return_by(round_),
        mine=own_share,
        may_take=_list_available_seats(round_, actor, seats) if own_share is None else [],
        asked=[int(position) for position in own_share.asked.split()] if own_share and confirming else [],
        may_return=can_return_share(round_, actor, shares),
    )


def _build_seat_row(seat: Seat) -> dict[str, Any]:
    share = seat.share
    placeholder = _("尚无人领取") if seat.holders else _("该角色目前无人担任")
    return {
        "seat": _(rules.SEATS[seat.seat]),
        "name": seat.name or placeholder,
        "vacant": not seat.name and not seat.holders,
        "taken": share.taken_at if share else None,
        "confirmed": share.confirmed_at if share else None,
        "returned": share.returned_at if share else None,
    }


def _list_available_seats(round_: Round, actor: Actor | None, seats: list[Seat]) -> list[tuple[str, str]]:
    if actor is None or round_.state != "frozen":
        return []
    free_seats = [row.seat for row in seats if row.share is None]
    return [(seat, _(rules.SEATS[seat])) for seat in _filter_eligible_seats(round_, actor, free_seats)]


def _filter_eligible_seats(round_: Round, actor: Actor, free_seats: Iterable[str]) -> list[str]:
    """Return the free seats that the actor may take.

    The actor must hold the seat's role and have seen no other seat's share.
    """
    eligible = [seat for seat in free_seats if actor.holds_own(frozenset({seat}), round_.path)]
    barred = queries.find_barred([round_.id]) if eligible else {}
    return [seat for seat in eligible if actor.id not in barred[round_.id, seat]]


def list_returned_shares(round_: Round, shares: Sequence[KeyShare]) -> list[KeyShare]:
    """Return the key shares that trustees have given back.

    If two were returned and one's file was lost, omit it, so that the third trustee is asked.
    """
    returned = [share for share in shares if share.returned_at]
    if len(returned) != mnemonics.NEEDED:
        return returned
    return [share for share in returned if files.is_back(round_.code, share.seat)] or returned


def can_return_share(round_: Round, actor: Actor | None, shares: list[KeyShare]) -> bool:
    """Return whether the actor may return a key share: more are needed and they have not returned one yet."""
    if actor is None or round_.state not in queries.AFTER or round_.resolve_by != "residents":
        return False
    own_shares = [
        share
        for share in shares
        if share.person_id == actor.person_id or actor.holds_own(frozenset({share.seat}), round_.path)
    ]
    has_returned = any(share.returned_by == actor.person_id for share in shares)
    needs_more = not rules.enough(list_returned_shares(round_, shares))
    return needs_more and not has_returned and any(share.returned_at is None for share in own_shares)


@dataclass(frozen=True, slots=True)
class SharePage:
    """A key share to be written down: each word with its position and word-list number."""

    title: str
    crumbs: list[tuple[str, str]]
    seat: str
    seat_words: str
    words: list[tuple[int, str, int]]


def build_share_page(round_: Round, seat: str, share: mnemonics.Share) -> SharePage:
    return SharePage(
        title=pages.title_of(round_),
        crumbs=pages.breadcrumbs(round_),
        seat=seat,
        seat_words=_(rules.SEATS[seat]),
        words=number_share_words(share),
    )


def number_share_words(share: mnemonics.Share) -> list[tuple[int, str, int]]:
    """Return (position, word, word-list number) for each word of a share, both counted from 1."""
    share_words = mnemonics.words(share)
    return [
        (position, word, word_index + 1)
        for position, (word, word_index) in enumerate(zip(share_words, share, strict=True), start=1)
    ]


def panel(round_: Round, actor: Actor | None, now: datetime) -> Markup | None:
    if not queries.has_trustees(round_) or round_.state in ("counted", "adopted", "void"):
        return None
    if round_.resolve_by == "council":
        return None
    shares = queries.list_taken_shares(round_.id)
    split = queries.split_of(round_.id) if shares else None
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "voting/_trustee_panel.html",
            round=round_,
            split=split,
            confirmed=sum(share.confirmed_at is not None for share in shares),
            returned=len(list_returned_shares(round_, shares)),
            needed=mnemonics.NEEDED,
        )
    )
