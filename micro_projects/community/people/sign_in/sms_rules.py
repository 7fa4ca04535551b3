"""Lifetime, limits and errors of six-digit SMS codes."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from math import ceil

from micro_projects.kernel.refusal import N_, Refusal

LIFE = timedelta(minutes=10)
MAX_ATTEMPTS = 3
PAUSE = timedelta(minutes=1)
DAY = timedelta(days=1)
SEND_LIMITS = {PAUSE: 1, timedelta(hours=1): 5, DAY: 10}
"""Codes per phone number; the same as Aliyun's default limits."""
# Requests per `community.people.rules.WINDOW`: from one IP address, and from all.
PER_ADDRESS = 30
IN_TOTAL = 1_000

NOT_OFFERED = Refusal("no_sms_sign_in", N_("本站未开通短信登录。"), N_("请用账号和密码登录。"), 404)
TOO_MANY = Refusal(
    "sms_code_limit", N_("获取验证码过于频繁。"), N_("请 %(minutes)d 分钟后再试，或使用密码登录。"), 429
)
WRONG = Refusal("sms_code_wrong", N_("验证码不正确。"), N_("请输入最新一条短信中的 6 位验证码。"), 422)
EXPIRED = Refusal("sms_code_expired", N_("验证码已过期、已使用或已输错三次。"), N_("请重新获取验证码。"), 422)
SHARED = Refusal(
    "sms_phone_shared", N_("有多人登记了该手机号。"), N_("请填写您本人的身份证号码，以确认身份。"), 422
)
NOT_ELIGIBLE = Refusal(
    "sms_not_eligible",
    N_("未找到可使用短信登录的账号。"),
    N_("请核对填写的内容，或用密码登录。如首次使用，请先注册。"),
    422,
)


def compute_send_wait(sent: Sequence[datetime], now: datetime) -> int:
    """Return the minutes until a number may get another code; `sent` are its earlier ones, newest first."""
    free_at = [sent[limit - 1] + period for period, limit in SEND_LIMITS.items() if len(sent) >= limit]
    return ceil((max([now, *free_at]) - now).total_seconds() / 60)
