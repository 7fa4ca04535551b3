"""Printed activation slips (开通单), per person or per household, generated in memory and never stored."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from itertools import groupby
from typing import Any

from flask import current_app
from flask_babel import gettext as _

from micro_projects.community.people import queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.rules import GROUP, LIFE
from micro_projects.community.people.roll.rules import is_none
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.models import Place
from micro_projects.kernel import base32
from micro_projects.kernel.hostnames import readable
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.render import draw_qr_code, typeset

ADDRESS = "/activate"
"""Short, because users type it from paper."""
_PEOPLE_PER_SLIP = 3


def slips(place: Place, drawn: Mapping[int, str], now: datetime, *, by_household: bool = False) -> bytes:
    """Render activation slips as a PDF.

    `drawn` holds plaintext codes by person id; their issue's audit entry covers decrypting names.
    """
    names = queries.secrets(list(drawn), "name")
    logins = activation_queries.logins(list(drawn))
    addresses = activation_queries.whereabouts(list(drawn), now)
    with force_chinese():
        data = {**documents.frame(_("开通账号"), place.name, ""), **_build_instructions(now)}
        data["slips"] = [
            _build_slip_data(names.get(person_id, ""), logins.get(person_id, ""), code)
            | {"to": _format_address_line(addresses.get(person_id))}
            for person_id, code in drawn.items()
        ]
    if by_household:
        data["households"] = _group_by_household(data.pop("slips"))
    with acquire_slot():
        return typeset("household_slips" if by_household else "activation_slips", data, dated=now)


def _group_by_household(personal_slips: list[dict[str, Any]]) -> list[list[dict[str, Any]]]:
    """Return the people on each household's slip. A large household gets several, and people without one their own."""
    groups = []
    for household, neighbours in groupby(personal_slips, key=lambda slip: slip["to"]):
        members = list(neighbours)
        size = 1 if is_none(household) else _PEOPLE_PER_SLIP
        groups += [members[start : start + size] for start in range(0, len(members), size)]
    return groups


def _format_address_line(address: activation_queries.SlipAddress | None) -> str:
    """Return the slip's address line (household, or area and role), which distinguishes people with the same name."""
    if address is None:
        return ""
    return f"{address.where} · {_(ROLES[address.role])}" if address.role else address.where


def _build_slip_data(name: str, login: str, code: str) -> dict[str, Any]:
    grouped = base32.grouped(code, GROUP)
    lead = _("请凭本单设置新密码。您的账号是 %(login)s。", login=login) if login else ""
    # A URL fragment is not sent to the server, so the code stays out of logs.
    qr_code = draw_qr_code(f"{current_app.extensions['settings'].base_url}{ADDRESS}#{grouped}")
    return {
        "name": name,
        "code": grouped.replace("-", " "),
        "square": qr_code,
        "lead": lead or _("请凭本单开通账号，并自行设置密码。"),
    }


def _build_instructions(now: datetime) -> dict[str, Any]:
    display_url = readable(f"{current_app.extensions['settings'].base_url}{ADDRESS}").partition("://")[2]
    return {
        "purpose": _("民生微实事：社区的事由居民提议、商量、决定，花的每一笔钱都可查。"),
        "household_way": _("每人扫描本人的二维码，或打开 %(address)s 输入激活码。", address=display_url),
        "household_note": _("请勿使用家人的激活码，也不要拍照转发。"),
        "way": _("请用手机扫描右侧二维码，或打开 %(address)s，输入以下激活码：", address=display_url),
        "privacy": _(
            "隐私政策：%(site)s/privacy；使用条款：%(site)s/terms", site=display_url.removesuffix(ADDRESS)
        ),
        "square_alt": _("账号开通页面的二维码"),
        "until": _("%(until)s前有效，仅限使用一次。", until=last_minute(now + LIFE)),
        "note": _(
            "请勿向他人出示本单或拍照转发。如丢失或看不清，请带身份证到社区服务窗口重新打印，本单随即作废。"
        ),
    }
