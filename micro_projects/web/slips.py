"""Warnings about likely slips. Actions raise them, so single forms and bulk tables show the same in their preview."""

from __future__ import annotations

from datetime import date

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web import preview
from micro_projects.web.i18n.messages import Sentence, build_message, translate_message

FAR_FACTOR = 2
ZERO_FACTOR = 7
"""From this ratio on, a zero too many or too few is the likeliest cause."""
ESTIMATE = N_("估算")
AWARD = N_("中选金额")
_FAR = N_("%(code)s：填写金额为%(amount)s，与%(basis)s%(expected)s相差较大，请核对。")
_EXTRA_ZERO = N_("%(code)s：填写金额为%(amount)s，而%(basis)s仅为%(expected)s，请核对是否多填了一个0。")
_MISSING_ZERO = N_("%(code)s：填写金额为%(amount)s，而%(basis)s为%(expected)s，请核对是否少填了一个0。")
_DATE_PASSED = N_("%(code)s：期限%(day)s已过，登记后即为逾期，请核对日期。")
_DATE_AHEAD = N_("%(code)s：签订日期%(day)s晚于今天，请核对。")


def warn(*messages: Sentence) -> None:
    """Head the preview with these messages; outside a preview, do nothing."""
    if preview.is_collecting():
        for message in messages:
            preview.add_warning(translate_message(message))


def check_amount(code: str, amount: Money, expected: Money, basis: str) -> None:
    """Warn if an amount is at least twice, or at most half, the `expected` one, which `basis` names."""
    low, high = sorted((amount.fen, expected.fen))
    if low <= 0 or high < low * FAR_FACTOR:
        return
    text = _FAR if high < low * ZERO_FACTOR else _EXTRA_ZERO if amount > expected else _MISSING_ZERO
    warn(build_message(text, code=code, amount=amount, expected=expected, basis=build_message(basis)))


def check_deadline(code: str, deadline: date, today: date) -> None:
    """Warn of a deadline that can no longer be met."""
    if deadline < today:
        warn(build_message(_DATE_PASSED, code=code, day={"day": deadline.isoformat()}))


def check_signing_date(code: str, signed_on: date, today: date) -> None:
    """Warn of a signature dated in the future."""
    if signed_on > today:
        warn(build_message(_DATE_AHEAD, code=code, day={"day": signed_on.isoformat()}))
