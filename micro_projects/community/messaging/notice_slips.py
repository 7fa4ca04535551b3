"""Printed notice slips for residents whom an announcement cannot reach electronically."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from itertools import groupby
from typing import Any

from flask import current_app
from flask_babel import gettext as _

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.messaging import notice_slip_queries, rules
from micro_projects.community.messaging.models import Announcement, Dispatch
from micro_projects.community.messaging.notice_slip_queries import SlipRecipient
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.subject import Subject
from micro_projects.web import site_identity
from micro_projects.web.access import permit
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import format_message
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.render import draw_qr_code, typeset


def list_next_recipients(announcement: Announcement) -> list[SlipRecipient]:
    """Return complete households, up to one PDF's worth."""
    recipients: list[SlipRecipient] = []
    for number, (_door, people) in enumerate(
        groupby(notice_slip_queries.waiting(announcement), lambda recipient: recipient.door)
    ):
        if number == rules.SLIPS:
            break
        recipients += people
    return recipients


def format_announcement(announcement: Announcement, lang: str) -> str:
    facts: Any = canonical.load(announcement.facts.encode())
    text = site_identity.rename(announcement.msgid) if lang == "zh" else _(announcement.msgid)
    return format_message(text, facts, lang)


def render_announcement_slips(
    place: Place, announcement: Announcement, told: Sequence[SlipRecipient]
) -> bytes:
    """Render a reproducible PDF with one notice slip per household of the residents in `told`."""
    names = notice_slip_queries.names(told)
    households = {recipient.door: recipient for recipient in told}.values()
    labels = [
        " ".join(
            part
            for part in (recipient.grid, recipient.household or names.get(recipient.person_id, ""))
            if part
        )
        for recipient in households
    ]
    with force_chinese():
        text = format_announcement(announcement, "zh")
    return render_slips(place, text, announcement.url, labels, announcement.at)


def render_slips(place: Place, text: str, url: str, labels: list[str], dated: datetime) -> bytes:
    """Render a PDF that repeats a text and the QR code of `url` for each addressee in `labels`."""
    base = current_app.extensions["settings"].base_url
    with force_chinese():
        address = place.address or place.name
        ask = (
            _(
                "如需办理或咨询，请到社区服务窗口：%(address)s，电话%(phone)s",
                address=address,
                phone=place.phone,
            )
            if place.phone
            else _("如需办理或咨询，请到社区服务窗口：%(address)s", address=address)
        )
        data = {
            **documents.frame(_("社区通知"), place.name, ""),
            "said": text,
            "square": draw_qr_code(f"{base}{url}"),
            "square_alt": _("相关事项页面的二维码"),
            "scan": _("可请家人扫码查看"),
            "ask": ask,
            "slips": labels,
        }
    with acquire_slot():
        return typeset("notice_slips", data, dated=dated)


def record_printed(
    by: Actor, place: Place, announcement: Announcement, told: Sequence[SlipRecipient], now: datetime
) -> None:
    """Record the slips of the residents in `told`, so that later batches skip them."""
    permit(by, "delivery.print", place.id, place.path)
    waiting_ids = {
        recipient.person_id
        for recipient in notice_slip_queries.waiting(
            announcement, [recipient.person_id for recipient in told]
        )
    }
    require(told and all(recipient.person_id in waiting_ids for recipient in told), rules.PRINTED_ALREADY)
    lines: list[canonical.Value] = [
        {
            "facts": canonical.load(announcement.facts.encode()),
            "msgid": announcement.msgid,
            "url": announcement.url,
        }
    ]
    at = bulk.encode_instant(now)
    until = bulk.encode_instant(announcement.until)
    common = rules.PAPER, canonical.dump(lines).decode(), at, until, "sent", 1, at, ""
    key = announcement.key
    bulk.insert_rows(
        Dispatch,
        "key person_id channel said at until state tries sent_at error",
        [(f"{key}-{recipient.person_id}-{rules.PAPER}", recipient.person_id, *common) for recipient in told],
    )
    subject = db.session.get_one(SubjectRow, announcement.subject_id)
    ref = Subject(subject.kind, subject.id)
    audit_trail.write_audit_entry(by, "delivery.print", ref, now, occasion=announcement.key, people=len(told))
