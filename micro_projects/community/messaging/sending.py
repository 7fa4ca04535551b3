"""The message sender: claim due messages, call the providers outside any transaction, and record the results."""

from __future__ import annotations

import json
import logging
import re
import threading
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack
from dataclasses import replace
from datetime import datetime
from hashlib import sha256
from itertools import chain
from typing import Any, NamedTuple

from flask import Flask
from flask_babel import force_locale
from flask_babel import gettext as _

from micro_projects.community.inbox.headings import build_headings
from micro_projects.community.inbox.queries import load_displayed_messages
from micro_projects.community.inbox.rules import WITHHELD, find_topic
from micro_projects.community.messaging import (
    adapters,
    duplicates,
    health,
    queries,
    receipts,
    rules,
    short_texts,
    template_rules,
)
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.messaging.transport import Message, Send, SendError
from micro_projects.community.people.activation import message_actions
from micro_projects.community.people.activation.rules import GROUP
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import N_
from micro_projects.settings import Settings
from micro_projects.web import site_identity
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import format_message
from micro_projects.web.transactions import begin_write

AT_ONCE = 100
SIDE_BY_SIDE = 8
"""Concurrent provider requests."""
NO_CODE = queries.Code("", "")
EVERY = 2.0
"""Seconds between polls of the queue."""
MOST_LINES = 20
_TRUNCATION_LENGTHS = range(300, 50, -20)
"""Characters to try preserving at each end of an overlong text."""
_SUBJECT = N_("社区微实事：%(what)s")
_CODE = N_("账号激活码")
_MORE = N_("还有 %(number)d 条，请打开 %(url)s")
_log = logging.getLogger(__name__)
Line = dict[str, Any]
_Result = SendError | str | None
"""A failure, or on success the ID of the delivery receipt, if there is one."""


def run(app: Flask, stop: threading.Event) -> None:
    channels = adapters.configured(app.extensions["settings"])
    while not stop.is_set():
        try:
            if send_due(app, channels) < AT_ONCE:
                receipts.check_receipts(app, channels)
                stop.wait(EVERY)
        except Exception:
            _log.exception("could not process the message queue; retrying shortly (see /delivery)")
            stop.wait(10 * EVERY)


def send_due(app: Flask, channels: Mapping[str, Send]) -> int:
    """Send one batch of due messages and return its size.

    Attempts are recorded before sending. After a crash, messages are resent with the same key so that the provider
    can deduplicate them.
    """
    with app.app_context(), force_locale("zh"):
        with begin_write() as at:
            due = queries.due(at, AT_ONCE)
            claimed = _claim_messages(due, at, app.extensions["settings"].base_url)
            claimed = _skip_repeats(claimed, due, at, app.extensions["settings"])
        if claimed:
            results = _send_batch(channels, claimed, app.extensions["settings"])
            with begin_write() as at:
                _record_batch(claimed, results, at)
        db.session.remove()
    return len(due)


class _ClaimedMessage(NamedTuple):
    id: int
    channel: str
    address: str
    message: Message
    has_code: bool


def _claim_messages(due: Sequence[Dispatch], at: datetime, base_url: str) -> list[_ClaimedMessage]:
    """Count an attempt for each due message; expire stale ones and defer those in quiet hours."""
    addresses = queries.addresses(due)
    codes = queries.codes(due)
    claimed = []
    lines = _load_current_lines(due, at)
    _add_headings([line for dispatch in due if dispatch.channel != "sms" for line in lines[dispatch.id]])
    for dispatch in due:
        code, code_address = codes.get(dispatch.id, NO_CODE)
        superseded = dispatch.sealed is not None and not code
        if superseded or not lines[dispatch.id] or (dispatch.until is not None and at >= dispatch.until):
            _finish_dispatch(dispatch, "late")
            continue
        if (send_at := rules.earliest_send_time(dispatch.key, dispatch.at, at, ZONE)) > at:
            dispatch.next_at = send_at
            continue
        dispatch.tries += 1
        dispatch.next_at = rules.next_try(dispatch.tries, at) or at
        message = _add_template(
            compose_message(dispatch, lines[dispatch.id], base_url, code),
            lines[dispatch.id],
            code,
            dispatch.at,
        )
        claimed.append(
            _ClaimedMessage(
                dispatch.id,
                dispatch.channel,
                code_address or addresses.get(dispatch.id, ""),
                message,
                bool(code),
            )
        )
    _record_code_delivery(due, at)
    return claimed


def _identify_sms(
    phone: str, template: str, variables: Mapping[str, str], settings: Settings
) -> tuple[str, ...]:
    """Return what template SMS share if they look the same on the same phone."""
    template_id, values = template_rules.choose_approved(template, variables, settings.sms_template_ids)
    return phone, template_id, *values.values()


def _identify_claimed(dispatch: _ClaimedMessage, settings: Settings) -> tuple[str, ...] | None:
    """Return `_identify_sms` of a message, or None if it is sent regardless: free text, or awaited by somebody."""
    message = dispatch.message
    if dispatch.channel != "sms" or not settings.sms_provider or message.key.startswith(rules.ASKED):
        return None
    return _identify_sms(dispatch.address, message.template, message.variables, settings)


def _skip_repeats(
    claimed: list[_ClaimedMessage], due: Sequence[Dispatch], at: datetime, settings: Settings
) -> list[_ClaimedMessage]:
    """Return the messages still to send. One that repeats an SMS of today shares its receipt instead."""
    rows = {dispatch.id: dispatch for dispatch in due}
    identities = {one.id: _identify_claimed(one, settings) for one in claimed if not one.has_code}
    person_ids = {rows[id_].person_id or 0 for id_, identity in identities.items() if identity}
    if not person_ids:
        return claimed
    sent = _index_sent_sms(duplicates.list_unread_today(person_ids, at), at, settings)
    remaining = []
    for dispatch in claimed:
        earlier = sent.get(identities.get(dispatch.id) or ())
        if earlier and duplicates.is_covered_by(earlier, dispatch.message.template, at):
            _record_result(rows[dispatch.id], earlier.receipt_id, earlier.sent_at or at)
        else:
            remaining.append(dispatch)
    return remaining


def _index_sent_sms(
    sent: Sequence[Dispatch], at: datetime, settings: Settings
) -> dict[tuple[str, ...], Dispatch]:
    """Return sent messages by `_identify_sms`, except those that are no longer wholly current."""
    phones = queries.addresses(sent)
    lines = _load_current_lines(sent, at)
    index = {}
    for dispatch in sent:
        if len(lines[dispatch.id]) == len(json.loads(dispatch.said)):
            template, variables = template_rules.choose_template(lines[dispatch.id], "", dispatch.at, ZONE)
            index[_identify_sms(phones[dispatch.id], template, variables, settings)] = dispatch
    return index


def _add_headings(lines: Sequence[Line]) -> None:
    """Give each line that links to a record its community and title. A private line has no such link."""
    topics = [find_topic(line["url"]) for line in lines]
    headings = build_headings({topic for topic in topics if topic})
    for line, topic in zip(lines, topics, strict=True):
        line["heading"] = headings.get(topic or "", "")


def _load_current_lines(due: Sequence[Dispatch], at: datetime) -> dict[int, list[Line]]:
    """Drop the lines that expired or were superseded or redacted while queued."""
    queued_lines = {dispatch: json.loads(dispatch.said) for dispatch in due}
    all_lines = [line for lines in queued_lines.values() for line in lines]
    expired_keys = queries.find_expired_announcements(
        {line["facts"].get(rules.ANNOUNCED) for line in all_lines} - {None}, at
    )
    displayed = load_displayed_messages({line["letter"] for line in all_lines if "letter" in line})
    replaced = queries.find_superseded_notifications(displayed.keys())
    return {
        dispatch.id: [
            line
            for line in (queued_line | displayed.get(queued_line.get("letter"), {}) for queued_line in lines)
            if line["msgid"] != WITHHELD
            and line.get("letter") not in replaced
            and line["facts"].get(rules.ANNOUNCED) not in expired_keys
            and not rules.is_stale(line["facts"], dispatch.at, at)
        ]
        for dispatch, lines in queued_lines.items()
    }


def _send_batch(
    channels: Mapping[str, Send], claimed: Sequence[_ClaimedMessage], settings: Settings
) -> list[_Result]:
    """Send concurrently, identical SMS once; a context manager adapter stays connected throughout."""
    identities = [_identify_claimed(dispatch, settings) or dispatch.id for dispatch in claimed]
    distinct = dict(zip(identities, claimed, strict=True))
    secrets = settings.sms_token, settings.wecom_secret, settings.wechat_secret
    with ExitStack() as stack:
        for adapter in channels.values():
            if isinstance(adapter, AbstractContextManager):
                stack.enter_context(adapter)
        pool = stack.enter_context(ThreadPoolExecutor(SIDE_BY_SIDE))
        results = pool.map(lambda dispatch: _send_message(channels, dispatch, secrets), distinct.values())
        by_identity = dict(zip(distinct, results, strict=True))
    return [by_identity[identity] for identity in identities]


def _send_message(channels: Mapping[str, Send], dispatch: _ClaimedMessage, secrets: Sequence[str]) -> _Result:
    """Send one message. A failure is stored and displayed, so the address, code and `secrets` are removed from it."""
    if dispatch.channel not in channels or not dispatch.address:
        return SendError("no such channel or address", for_good=True)
    try:
        return channels[dispatch.channel](dispatch.address, dispatch.message)
    except SendError as error:
        text = str(error).partition(" ")[0] if dispatch.has_code else str(error)
        secret_patterns = [
            re.escape(dispatch.address),
            *(rf"(?<!\w){re.escape(secret)}(?!\w)" for secret in secrets if secret),
        ]
        return error.reword(re.sub("|".join(secret_patterns), "…", text, flags=re.IGNORECASE | re.ASCII))
    except Exception as unexpected:  # otherwise the results of the entire batch would be lost
        _log.exception("sending message %s failed unexpectedly (see /delivery)", dispatch.id)
        return SendError(type(unexpected).__name__)


def _record_batch(claimed: Sequence[_ClaimedMessage], results: Sequence[_Result], at: datetime) -> None:
    """Record the results on the messages, their activation codes and their channels."""
    messages = queries.by_ids([dispatch.id for dispatch in claimed])
    by_channel: dict[str, list[SendError | None]] = {}
    for dispatch, result in zip(claimed, results, strict=True):
        _record_result(messages[dispatch.id], result, at)
        if dispatch.address:
            by_channel.setdefault(dispatch.channel, []).append(
                result if isinstance(result, SendError) else None
            )
    _record_code_delivery(messages.values(), at)
    for channel, errors in by_channel.items():
        health.record_results(channel, errors, at)


def _record_result(dispatch: Dispatch, result: _Result, at: datetime) -> None:
    if not isinstance(result, SendError):
        dispatch.sent_at = at
        dispatch.error = ""
        if result:
            dispatch.receipt_id = result
            dispatch.receipt_due_at = rules.schedule_receipt_check(at, at)
        _finish_dispatch(dispatch, "sent")
        return
    dispatch.error = str(result)
    retry_at = None if result.for_good else rules.next_try(dispatch.tries, at)
    if result.hold:
        dispatch.tries = min(
            dispatch.tries, rules.STUCK_AFTER
        )  # waiting for the operator does not use up the retries
        retry_at = rules.schedule_held_retry(dispatch.tries, at)
    if retry_at is None:
        _finish_dispatch(dispatch, "given_up")
    else:
        dispatch.next_at = rules.earliest_send_time(dispatch.key, dispatch.at, retry_at, ZONE)


def _finish_dispatch(dispatch: Dispatch, state: str) -> None:
    """Put a message into a final state and discard its encrypted code."""
    dispatch.state = state
    dispatch.next_at = None
    dispatch.sealed = None


def _record_code_delivery(messages: Collection[Dispatch], at: datetime) -> None:
    """Record on each activation code whether its finished message was delivered."""
    for arrived, states in ((True, ("sent",)), (False, ("late", "given_up"))):
        if codes := [
            dispatch.activation_id
            for dispatch in messages
            if dispatch.activation_id and dispatch.state in states
        ]:
            message_actions.record_delivery(codes, at, arrived=arrived)


def compose_message(one: Dispatch, lines: Sequence[Line], base_url: str, code: str = "") -> Message:
    """Build the outgoing message from its lines. An SMS carries the most important line and a count of the others.

    A `code` goes in the text and the URL fragment, never in the subject, which servers log.
    """
    if code:
        lines[0]["facts"]["code"] = code
    if code and lines[0]["url"]:
        grouped = base32.grouped(code, GROUP)
        lines[0]["facts"]["code"] = grouped
        lines[0]["url"] = f"{lines[0]['url']}#{grouped}"
    texts = [
        (format_message(site_identity.rename(line["msgid"]), line["facts"], "zh"), str(line["url"]))
        for line in lines
    ]
    summary = _(_CODE) if code else " ".join(texts[0][0].split())[:60]
    url = base_url + (texts[0][1] if len(texts) == 1 and texts[0][1] else "/letters")
    headed_texts = [
        (f"{line['heading']}\n{body}" if line.get("heading") else body, link)
        for line, (body, link) in zip(lines, texts, strict=True)
    ]
    text = _fit_to_channel(one.channel, headed_texts, base_url)
    if one.channel == "mail" and (signature := site_identity.get().signature):
        text += f"\n\n{signature}"
    return Message(
        _build_idempotency_key(one), _(_SUBJECT) % {"what": summary}, text, summary=summary, url=url
    )


def _add_template(message: Message, lines: Sequence[Line], code: str, queued_at: datetime) -> Message:
    """Add what the providers of approved templates need."""
    template, variables = template_rules.choose_template(lines, code, queued_at, ZONE)
    summary = short_texts.summarise_lines(lines, queued_at, ZONE)
    written_at = queued_at.astimezone(ZONE)
    time = f"{summary.at or written_at:%Y-%m-%d %H:%M}"
    return replace(
        message,
        template=template,
        variables=variables,
        summary=short_texts.format_summary(summary, len(lines) - 1),
        time=time.removesuffix(" 00:00") if summary.at else time,  # only the day is known
        written_at=f"{written_at:%Y-%m-%d %H:%M}",
        heading=summary.line.get("heading", ""),
        record_code=find_topic(summary.line["url"]) or "",
    )


def _fit_to_channel(channel: str, texts: Sequence[tuple[str, str]], base_url: str) -> str:
    """Join as many lines as fit the channel, plus a count of the rest; a single overlong line is cut in the middle."""
    first, url = texts[0]
    full_candidates = (
        texts[:count] for count in range(1 if channel == "sms" else min(len(texts), MOST_LINES), 0, -1)
    )
    truncated_candidates = ([(rules.shortened(first, length), url)] for length in _TRUNCATION_LENGTHS)
    body = ""
    for candidate in chain(full_candidates, truncated_candidates):
        body = _join_lines(channel, candidate, len(texts) - len(candidate), base_url)
        if rules.fits(channel, body):
            break
    return body


def _join_lines(channel: str, texts: Sequence[tuple[str, str]], omitted: int, base_url: str) -> str:
    """Join (text, URL) pairs into a message body, mentioning how many `omitted` were left out."""
    lines = [f"{text}\n{base_url}{url}" if url else text for text, url in texts]
    if omitted:
        lines.append(_(_MORE) % {"number": omitted, "url": f"{base_url}/letters"})
    return " ".join(lines).replace("\n", " ") if channel == "sms" else "\n\n".join(lines)


def _build_idempotency_key(dispatch: Dispatch) -> str:
    """Return the provider's idempotency key. It includes a content hash because a restored database reuses ids."""
    return f"{dispatch.key}-{sha256(dispatch.said.encode() + (dispatch.sealed or b'')).hexdigest()[:8]}"
