"""Poll for SMS delivery receipts. Polling needs no public callback URL, and nobody can forge its answers."""

from __future__ import annotations

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta

from flask import Flask
from sqlalchemy import select

from micro_projects.community.messaging import health, queries, rules
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.messaging.sms import CloudSms, Receipt
from micro_projects.community.messaging.transport import Send, SendError
from micro_projects.community.people.activation import message_actions
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

BATCH = 16
"""Queried together. Few, so that a sign-in code never waits long behind them."""


def check_receipts(app: Flask, channels: Mapping[str, Send]) -> None:
    """Fetch one batch of due receipts outside any transaction, and record them."""
    provider = channels.get("sms")
    if not isinstance(provider, CloudSms):
        return
    with app.app_context():
        with begin_write() as now:
            due = _claim_due(now)
        if not due:
            return
        with ThreadPoolExecutor(BATCH) as pool:
            futures = {id_: pool.submit(provider.fetch_receipt, *query) for id_, query in due.items()}
        with begin_write() as now:
            for id_, message in queries.by_ids(list(due)).items():
                try:
                    _record_receipt(message, futures[id_].result(), now)
                except SendError as error:
                    health.record_error("sms", f"ReceiptQuery:{error}", now)


def _claim_due(now: datetime) -> dict[int, tuple[str, str, datetime]]:
    """Schedule the next check of due messages; return their phone number, receipt ID and sending time by id."""
    query = select(Dispatch).where(Dispatch.receipt_due_at <= now).order_by(Dispatch.receipt_due_at)
    messages = db.session.scalars(query.limit(BATCH)).all()
    phones = queries.addresses(messages)
    due = {}
    for message in messages:
        sent_at = message.sent_at or now
        message.receipt_due_at = rules.schedule_receipt_check(sent_at, now)
        if phones.get(message.id) and message.receipt_id:
            due[message.id] = phones[message.id], message.receipt_id, sent_at
    return due


def _record_receipt(message: Dispatch, receipt: Receipt | None, now: datetime) -> None:
    """Mark a message as delivered, or as failed, which puts its recipient on the list for paper."""
    if receipt is None:
        return
    message.receipt_due_at = None
    if receipt.delivered:
        message.delivered_at = now
        health.record_delivery("sms")
        return
    message.state = "given_up"
    message.error = f"Undelivered {receipt.code}"[:200]
    # Late reports come in runs, from phones that stayed switched off, and say nothing about the channel.
    if message.sent_at and now - message.sent_at < timedelta(hours=1):
        health.record_results("sms", [SendError(message.error, for_good=True)], now)
    if message.activation_id:
        message_actions.record_delivery([message.activation_id], now, arrived=False)
