"""Begin or resume a pile, and note what becomes of each file. Repeating any step changes nothing."""

from __future__ import annotations

import json
import secrets
from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from sqlalchemy import delete

from micro_projects.community.files.actions import discard_after_commit
from micro_projects.community.files.rules import MAX_PHOTO_BYTES, MOST_PAGES, TOO_MANY_PAGES
from micro_projects.community.places.models import Place
from micro_projects.execution.papers import pile_actions, pile_queries
from micro_projects.execution.papers.pile_actions import SAME_PILE, Arrival
from micro_projects.execution.papers.pile_models import Pile, PileFile
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found
from micro_projects.web.access import permit

_KEPT = timedelta(days=30)
_MOST_KEPT = 5
"""Of one clerk's earlier piles that lack a file."""
_NO_FILE = Refusal("no_file_chosen", N_("尚未选择文件。"), N_("请拍照，或选择照片、PDF 后上传。"), 422)
_TOO_BIG = Refusal("scan_too_big", N_("超过 30 MB，未能保存。"), N_("请分几次扫描，或降低分辨率。"), 413)
_LEFT_OUT = Refusal("scan_left_out", N_("继续上传时没有选择该文件。"), N_("如仍需要，请单独上传。"))
_GONE = Refusal(
    "pile_gone",
    N_("这次上传已在其他窗口结束，已保存的不受影响。"),
    N_("请刷新页面查看。如有遗漏，请重新选择文件。"),
    404,
)


class Choice(NamedTuple):
    """A chosen file, as far as is needed to know it again. See `PileFile`."""

    name: str
    size: int
    stamp: str


def begin_pile(
    by: Actor, place: Place, choices: Sequence[Choice], now: datetime
) -> tuple[str, dict[int, int]]:
    """Return the pile's token and what it still needs: by position, the index in `choices`.

    Choosing some or all of an unfinished pile's files again resumes it, in its first order.
    """
    permit(by, "project.enter_papers", place.id, place.path)
    require(choices, _NO_FILE)
    require(len(choices) <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    db.session.execute(delete(Pile).where(Pile.touched_at < now - _KEPT))
    earlier = pile_queries.list_piles(place.id, by.id)
    for pile in earlier:
        if needed := _match_needed(pile, choices):
            for file in pile.files[: max(needed)]:
                if not (file.position in needed or file.is_settled or file.is_being_read(now)):
                    _refuse(file, Refused(_LEFT_OUT))
            pile.touched_at = now
            return pile.token, needed
    pile = _create_pile(by, place, choices, now)
    if earlier and now - earlier[0].touched_at < SAME_PILE:
        _follow_on(pile, earlier[0])
    _forget_outdone(earlier, choices, now)
    return pile.token, {file.position: file.position for file in pile.files if not file.refusal}


def _match_needed(pile: Pile, choices: Sequence[Choice]) -> dict[int, int]:
    """Return the choices that a pile still needs; none unless all of them are its files."""
    unmatched, needed = dict(enumerate(choices)), {}
    for file in pile.files:
        known = Choice(file.name, file.size, file.stamp)
        index = next((index for index, choice in unmatched.items() if choice == known), None)
        if index is not None:
            del unmatched[index]
            if not file.is_settled:
                needed[file.position] = index
    return {} if unmatched else needed


def _create_pile(by: Actor, place: Place, choices: Sequence[Choice], now: datetime) -> Pile:
    pile = Pile(token=secrets.token_hex(16), place_id=place.id, by_id=by.id, begun_at=now, touched_at=now)
    pile.files = [PileFile(position=position, **choice._asdict()) for position, choice in enumerate(choices)]
    for file in pile.files:
        if file.size > MAX_PHOTO_BYTES:
            _refuse(file, Refused(_TOO_BIG))
    db.session.add(pile)
    return pile


def _follow_on(pile: Pile, previous: Pile) -> None:
    """Go on after the previous pile's last page, unless it lacks a file: that may be what comes now."""
    if not previous.is_whole or (last_page := previous.files[-1].pages[-1]).is_repeat:
        return
    is_last = ScannedPage.file_id == last_page.file_id
    for page, _file, _sheet in pile_queries.list_pages(pile.place_id, is_last):
        pile.sheet_id = page.nearest_sheet_id
        pile.is_doubtful = page.may_follow_id is not None


def _forget_outdone(earlier: Sequence[Pile], choices: Sequence[Choice], now: datetime) -> None:
    """Delete the piles that lack nothing but what is chosen now. Some phones change a photo's stamp each time."""
    chosen = {(choice.name, choice.size) for choice in choices}
    for number, pile in enumerate(earlier):
        lacking = {(file.name, file.size) for file in pile.files if not file.is_filed}
        if (lacking <= chosen or number >= _MOST_KEPT) and not pile.is_being_read(now):
            db.session.delete(pile)


def get_pile(by: Actor, place: Place, token: str) -> Pile:
    """Return one of the clerk's own piles: nobody can add a page in another's name."""
    permit(by, "project.enter_papers", place.id, place.path)
    piles = pile_queries.list_piles(place.id, by.id, Pile.token == token)
    return require_found(piles[0] if piles else None, _GONE)


def note_arrival(
    by: Actor, place: Place, token: str, positions: Collection[int], at: datetime | None
) -> None:
    for file in get_pile(by, place, token).files:
        if file.position in positions and not file.is_settled:
            file.arrived_at = at


class Part(NamedTuple):
    """Some consecutive pages of a file, or the whole of an electronic document."""

    arrivals: Sequence[Arrival]
    start: int
    page_count: int
    """Of the whole file."""


def file_part(by: Actor, place: Place, token: str, position: int, part: Part, now: datetime) -> None:
    """File pages, unless another request has. The files before this one must be settled."""
    pile = get_pile(by, place, token)
    file, before = pile.files[position], pile.files[:position]
    if file.is_settled or part.start != len(file.pages):
        for arrival in part.arrivals:
            discard_after_commit(arrival.upload.token)
        return
    page_count = sum(len(other.pages) for other in before) + part.page_count
    require(page_count <= MOST_PAGES, TOO_MANY_PAGES, most=MOST_PAGES)
    if part.start == 0 and before and before[-1].refusal:
        pile.sheet_id = None  # the refused file may have been a sheet, and this its attachment
    is_selection = len(pile.files) > 1 or part.page_count > 1
    must_ask = is_selection and pile.sheet_id is not None and not _has_code(pile)
    file.pages += pile_actions.file_pages(by, place, pile, part.arrivals, now, must_ask=must_ask)
    file.page_count, pile.touched_at = part.page_count, now


def _has_code(pile: Pile) -> bool:
    """Return whether a sheet has come in this pile itself, rather than in the upload before it."""
    is_own = ScannedPage.file_id.in_(pile.file_ids)
    return bool(pile_queries.list_pages(pile.place_id, is_own, ScannedPage.sheet_id.is_not(None)))


def refuse_file(by: Actor, place: Place, token: str, position: int, refused: Refused) -> None:
    file = get_pile(by, place, token).files[position]
    if not file.is_settled:
        _refuse(file, refused)


def _refuse(file: PileFile, refused: Refused) -> None:
    file.refusal = json.dumps([refused.refusal.why, refused.refusal.next, refused.facts])


def dismiss_pile(by: Actor, place: Place, token: str, now: datetime) -> None:
    """Forget which files a pile lacks. Its pages stay where they are."""
    permit(by, "project.enter_papers", place.id, place.path)
    for pile in pile_queries.list_piles(place.id, by.id, Pile.token == token):
        if not pile.is_being_read(now):
            db.session.delete(pile)
