"""Warnings about an invoice, for whoever submits it and for those who verify and pay."""

from __future__ import annotations

import json

from micro_projects.execution.money.invoices import queries
from micro_projects.execution.money.invoices.contents import DIFFERENCES, InvoiceContents, find_differences
from micro_projects.execution.money.invoices.rules import check_buyer
from micro_projects.kernel.refusal import N_
from micro_projects.web import slips
from micro_projects.web.i18n.messages import Sentence, build_message

WRONG_BUYER = N_(
    "发票%(number)s的购买方不是付款单位（%(payer)s），即使提交也无法付款。"
    "请重新开具发票；如确由购买方付款，请财务先登记付款账户。"
)
BUYER_NOT_CHECKED = N_("购买方未核对：系统未能识别发票%(number)s的购买方。请对照原件，确认抬头为付款单位。")


def compare_and_warn(read: InvoiceContents, typed: InvoiceContents, path: str) -> str:
    """Warn in the preview of a wrong or unread buyer and of typed differences, and return the differences to store."""
    if not read.buyer:
        slips.warn(build_message(BUYER_NOT_CHECKED, number=read.number))
    elif not (condition := check_buyer(read.buyer, queries.find_paying_bodies(path))).met:
        slips.warn(build_message(WRONG_BUYER, number=read.number, **condition.facts))
    differences = find_differences(read, typed)
    stored = json.dumps(differences, ensure_ascii=False) if differences else ""
    slips.warn(*describe_differences(stored))
    return stored


def describe_differences(stored: str) -> list[Sentence]:
    return [
        build_message(DIFFERENCES[name], value=value) for name, value in json.loads(stored or "{}").items()
    ]
