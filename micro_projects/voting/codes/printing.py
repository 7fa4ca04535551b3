"""Typeset voting letters: one large-print A4 page per voter, generated in memory and never stored."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from flask import Response, current_app
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.kernel import base32
from micro_projects.kernel.hostnames import readable
from micro_projects.voting import secrecy
from micro_projects.voting.codes.queries import Recipient
from micro_projects.voting.codes.rules import LETTER_GROUP
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.downloads import save_as
from micro_projects.web.formatting import last_minute, moment
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.render import draw_qr_code, typeset

ADDRESS = "/vote"
"""Path of the code entry page; short, because voters type it from paper."""


def letters(round_: Round, to: Sequence[Recipient], codes: Mapping[int, str], now: datetime) -> bytes:
    """Return the PDF of these voters' letters; `codes` is keyed by roll entry id. Two queries, about 10 ms a page."""
    names = people_queries.secrets([recipient.person_id for recipient in to], "name")
    with force_chinese():
        data = _build_common_texts(round_, now)
        data["letters"] = [
            _build_letter_data(recipient, names.get(recipient.person_id, ""), codes[recipient.entry_id])
            for recipient in to
        ]
    with acquire_slot():
        return typeset("voting_letters", data, dated=now)


def build_pdf_response(made: bytes, name: str) -> Response:
    response = Response(made, mimetype="application/pdf")
    save_as(response, f"{name}.pdf")
    response.headers["Cache-Control"] = "no-store"
    return response


def build_absolute_url(path: str) -> str:
    return f"{current_app.extensions['settings'].base_url}{path}"


def _build_letter_data(recipient: Recipient, name: str, code: str) -> dict[str, Any]:
    address = (
        _("%(grid)s，%(household)s", grid=recipient.grid, household=recipient.household)
        if recipient.grid
        else recipient.household
    )
    grouped = base32.grouped(code, LETTER_GROUP)
    # The code goes in the URL fragment, which browsers do not send and servers therefore cannot log.
    return {
        "name": name,
        "where": address,
        "code": grouped,
        "square": draw_qr_code(f"{build_absolute_url(ADDRESS)}#{grouped}"),
    }


def _describe_one_vote_rule(round_: Round) -> str:
    if round_.unit == "household":
        return str(_("每户一票，任何家庭成员都可代表全家投票。投出后不能更改，请先与家人商量。"))
    return str(_("一人一票。无论用哪种方式投票，投出后都不能更改。"))


def _describe_voting_period(round_: Round, now: datetime) -> dict[str, str]:
    closes = get_closing_time(round_, now)
    if closes > round_.closes_at:
        return {"when": _("开始时间推迟"), "until": _("最早%(closes)s截止", closes=last_minute(closes))}
    return {
        "when": _("%(opens)s起", opens=moment(round_.opens_at)),
        "until": _("%(closes)s截止", closes=last_minute(closes)),
    }


def _build_common_texts(round_: Round, now: datetime) -> dict[str, Any]:
    place = queries.place_of(round_)
    vote_url = readable(build_absolute_url(ADDRESS)).partition("://")[2]
    secrecy_url = readable(build_absolute_url(secrecy.PATH)).partition("://")[2]
    instructions = [
        _("请用手机扫描右侧二维码，按页面提示投票。"),
        _("也可打开下方网址，输入上方的投票码：") + f"\n{vote_url}",
        _("如不方便上网，请带上身份证和这封信到社区服务窗口，工作人员将当面协助您。"),
    ]
    by_household = round_.unit == "household"
    notes = [
        _describe_one_vote_rule(round_),
        _("投票码仅供您家使用，请勿向外人出示或拍照转发。如信件丢失，可到窗口补领，原码随即作废。")
        if by_household
        else _("投票码仅供您本人使用，请勿向他人出示或拍照转发。如信件丢失，可到窗口补领，原码随即作废。"),
        _("工作人员不会打电话向您索要投票码。"),
        _("%(secrecy)s详见 %(url)s", secrecy=secrecy.describe_secrecy(round_), url=secrecy_url),
    ]
    return {
        **documents.frame(_("请您投票"), place.name, round_.code),
        "to": _("%(name)s 居民：", name="{name}"),
        "lead": _(
            "%(place)s%(title)s：本轮资金共%(budget)s，用于哪些项目由居民决定。您已列入名册，诚邀您参加投票。",
            place=place.name,
            title=pages.title_of(round_),
            budget=round_.budget,
        ),
        **_describe_voting_period(round_, now),
        "code_label": _("您的投票码"),
        "code_hint": _("不含字母 I、L、O、U，无需输入横线"),
        "square_alt": _("打开投票页面的二维码"),
        "ways_title": _("如何投票"),
        "ways": instructions,
        "notes_title": _("注意事项"),
        "notes": notes,
    }
