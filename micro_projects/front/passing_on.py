"""What neighbours pass on of a proposal, a notice or a vote: a text, a picture with its square code, a poster."""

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
"""Characters of what troubles somebody: more is not read in a group."""


class PassedOn(NamedTuple):
    """What a neighbour reads first, and where it leads."""

    title: str
    place: str
    said: str
    address: str
    since: datetime
    """When it came to stand like this: the date of the file."""


def _proposal(code: str, now: datetime) -> PassedOn:
    sheet = proposal_pages.load_proposal_page(code)
    one = sheet.proposal
    require(one.number is not None, proposal_rules.NO_PROPOSAL)
    until, life = proposal_showing.deadline(sheet), proposal_showing.life(one)
    held = proposal_showing.held_sentence(sheet, holds.of_subject(one.id))
    said = held or proposal_showing.first_sentence(sheet, until, now, life)
    if sheet.version:
        said = f"{_in_short(redact_version(sheet.version).problem)}\n{said}"
    return _made(one.title, sheet.place, said, url_for("proposals.proposal", code=code), one.state_since)


def _in_short(text: str) -> str:
    first = " ".join(text.split())
    return first if len(first) <= SHORT else f"{first[:SHORT]}…"


def _notice(code: str, now: datetime) -> PassedOn:
    posted = notice_pages.posted(code)
    title, said = notice_showing.title(posted.notice), notice_showing.sentence(posted.entry)
    address = url_for("notices.notice", code=posted.notice.code)
    return _made(title, posted.place, said, address, posted.notice.posted_at)


def _round(code: str, now: datetime) -> PassedOn:
    one = rounds.round_or_404(code)
    said = round_pages.state_of(one)
    if one.state == "open" and one.resolve_by == "residents":
        said = _("正在投票，到%(closes)s截止。名册上的居民都可以投。", closes=last_minute(one.closes_at))
    place = db.session.get_one(Place, one.place_id)
    return _made(round_pages.title_of(one), place, said, url_for("voting.round", code=code), one.state_since)


def _made(title: str, place: Place, said: str, path: str, since: datetime) -> PassedOn:
    return PassedOn(
        title, get_place_name(place), said, f"{current_app.extensions['settings'].base_url}{path}", since
    )


KINDS: Mapping[str, Callable[[str, datetime], PassedOn]] = {
    "proposal": _proposal,
    "notice": _notice,
    "round": _round,
}


def of(kind: str, code: str, now: datetime) -> PassedOn:
    """What there is to pass on; refused (404) when there is nothing."""
    return require_found(KINDS.get(kind), NO_SUCH_KIND)(code, now)


def words(one: PassedOn) -> str:
    """For a group of neighbours: whoever gets it knows what it is, what to do and where."""
    return f"【{one.place}】{one.title}\n{one.said}\n{one.address}"


def drawn(one: PassedOn, form: str) -> bytes:
    """`png` for a telephone, `pdf` for the wall."""
    ask, note = _("用微信扫一扫，看全文"), _("不方便上网，请到社区服务窗口，工作人员当面代办。")
    return _drawn(one, form, ask, note, _("网址的二维码"))


@lru_cache(maxsize=64)
def _drawn(one: PassedOn, form: str, ask: str, note: str, alt: str) -> bytes:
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
