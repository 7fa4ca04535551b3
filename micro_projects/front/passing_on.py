"""Sharing a proposal, notice or voting round as text, an image with a QR code, or a poster."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import datetime
from functools import lru_cache
from typing import NamedTuple

from flask import current_app, url_for
from flask_babel import gettext as _

from micro_projects.community.places.models import Place
from micro_projects.disclosure.notices import page_queries as notice_pages
from micro_projects.disclosure.notices import showing as notice_showing
from micro_projects.disclosure.objections import holds
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.proposals.proposal import page_queries as proposal_pages
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal import showing as proposal_showing
from micro_projects.proposals.proposal.withheld import redact_version
from micro_projects.voting.rounds import pages as round_pages
from micro_projects.voting.rounds import queries as rounds
from micro_projects.web.formatting import get_place_name, last_minute
from micro_projects.web.pdf.render import draw_qr_code, picture, typeset

NO_SUCH_KIND = Refusal(
    "nothing_to_pass_on",
    N_("这里没有可以转发的内容"),
    N_("提案、公示和投票的页面上都有“转发给邻居”。"),
    status=404,
)


SHORT = 60
"""The maximum characters of a proposal's problem statement in a shared message."""


class PassedOn(NamedTuple):
    """The content to share: title, area name, summary and absolute URL."""

    title: str
    place: str
    said: str
    address: str
    since: datetime
    """When the item entered its current state; used as the generated file's date."""


def _proposal(code: str, now: datetime) -> PassedOn:
    """Build the shareable summary of a proposal. Raises `Refused` if it has not been submitted."""
    sheet = proposal_pages.load_proposal_page(code)
    one = sheet.proposal
    require(one.is_public, proposal_rules.NO_PROPOSAL)
    until, life = proposal_showing.deadline(sheet), proposal_showing.life(one)
    held = proposal_showing.held_sentence(sheet, holds.of_subject(one.id))
    said = held or proposal_showing.first_sentence(sheet, until, now, life)
    if sheet.version:
        said = f"{_in_short(redact_version(sheet.version).problem)}\n{said}"
    return _made(one.title, sheet.place, said, url_for("proposals.proposal", code=code), one.state_since)


def _in_short(text: str) -> str:
    """Collapse whitespace and truncate the text to `SHORT` characters with an ellipsis."""
    first = " ".join(text.split())
    return first if len(first) <= SHORT else f"{first[:SHORT]}…"


def _notice(code: str, now: datetime) -> PassedOn:
    """Build the shareable summary of a notice."""
    posted = notice_pages.posted(code)
    title, said = notice_showing.title(posted.notice), notice_showing.sentence(posted.entry)
    address = url_for("notices.notice", code=posted.notice.code)
    return _made(title, posted.place, said, address, posted.notice.posted_at)


def _round(code: str, now: datetime) -> PassedOn:
    """Build the shareable summary of a voting round."""
    one = rounds.round_or_404(code)
    said = round_pages.state_of(one)
    if one.state == "open" and one.resolve_by == "residents":
        said = _("正在投票，到%(closes)s截止。名册上的居民都可以投。", closes=last_minute(one.closes_at))
    place = db.session.get_one(Place, one.place_id)
    return _made(round_pages.title_of(one), place, said, url_for("voting.round", code=code), one.state_since)


def _made(title: str, place: Place, said: str, path: str, since: datetime) -> PassedOn:
    """Build a `PassedOn` with the area's display name and the absolute URL for `path`."""
    return PassedOn(
        title, get_place_name(place), said, f"{current_app.extensions['settings'].base_url}{path}", since
    )


KINDS: Mapping[str, Callable[[str, datetime], PassedOn]] = {
    "proposal": _proposal,
    "notice": _notice,
    "round": _round,
}


def of(kind: str, code: str, now: datetime) -> PassedOn:
    """Return the shareable summary of a proposal, notice or round.

    Raises `Refused` (404) if the kind or code is unknown.
    """
    return require_found(KINDS.get(kind), NO_SUCH_KIND)(code, now)


def words(one: PassedOn) -> str:
    """Return the summary as plain text for a chat group: area, title, status and URL."""
    return f"【{one.place}】{one.title}\n{one.said}\n{one.address}"


def drawn(one: PassedOn, form: str) -> bytes:
    """Render the summary with a QR code, as a `png` card for phones or a `pdf` poster."""
    ask, note = _("用微信扫一扫，看全文"), _("不方便上网，请到社区服务窗口，工作人员当面代办。")
    return _drawn(one, form, ask, note, _("网址的二维码"))


@lru_cache(maxsize=64)
def _drawn(one: PassedOn, form: str, ask: str, note: str, alt: str) -> bytes:
    """Typeset the share card or poster (cached). `ask`, `note` and `alt` are the translated captions."""
    told = {
        "card": form == "png",
        "office": one.place,
        "title": one.title,
        "said": one.said,
        "square": draw_qr_code(one.address),
        "square_alt": alt,
        "ask": ask,
        "note": note,
    }
    make = picture if form == "png" else typeset
    return make("passed_on", told, dated=one.since)
