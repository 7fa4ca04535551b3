"""Problems that affect some recipients while the SMS channel as a whole works."""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from typing import NamedTuple

from sqlalchemy import func, select

from micro_projects.community.messaging import queries, rules
from micro_projects.community.messaging.models import Dispatch
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
lazy from micro_projects.community.messaging import health

LOOK_BACK = timedelta(days=3)
"""Long enough to outlast a weekend."""
BLOCKED_SHARE = 0.1
"""This share of the receipts with one error suggests a carrier, not individual phones."""
CODE_REFUSED = N_("有验证码短信被服务商拒绝，请查看原因")
BLOCKED = N_("多条短信因同一原因未送达，请查看")
_RAISE_LIMIT = N_(
    "这些号码已达发送上限，机主暂时无法使用短信登录。请在服务商的短信控制台调高“发送频率限制”。"
    "腾讯云默认每个号码每天限收2条，建议改为10条。"
)
_LOOK_UP = N_("请凭错误码向服务商查询。居民如未收到验证码，可使用密码登录，或到社区窗口办理。")
_CHECK_CARRIERS = N_("短信签名可能被某家运营商拦截。请在服务商控制台查看各运营商的签名报备状态。")
_LIMIT = re.compile(r"BUSINESS_LIMIT_CONTROL|LimitExceeded\.(Phone|Delivery)|^429")


class SmsWarning(NamedTuple):
    """What happened, to how many messages and with which error code, and what to do."""

    title: str
    messages: int
    error: str
    advice: str


def list_warnings(now: datetime) -> list[SmsWarning]:
    """Return the recent refusals of codes and signs of a blocking carrier. They identify no recipient."""
    if "sms" not in queries.channels():
        return []
    is_code = Dispatch.key.startswith(rules.ASKED) & ~Dispatch.key.startswith(rules.TEST)
    has_receipt = Dispatch.delivered_at.is_not(None) | Dispatch.error.startswith("Undelivered")
    query = (
        select(
            Dispatch.error,
            func.count().filter(is_code & Dispatch.sent_at.is_(None)),
            func.count(Dispatch.receipt_id.distinct()).filter(has_receipt),
        )
        .where(Dispatch.channel == "sms", Dispatch.at >= now - LOOK_BACK)
        .group_by(Dispatch.error)
        .order_by(Dispatch.error)
    )
    rows = db.session.execute(query).all()
    threshold = max(health.MAX_REJECTIONS, BLOCKED_SHARE * sum(receipts for _, _, receipts in rows))
    warnings = []
    for error, codes, receipts in rows:
        if error and codes:
            advice = _RAISE_LIMIT if _LIMIT.search(error) else _LOOK_UP
            warnings.append(SmsWarning(CODE_REFUSED, codes, error, advice))
        if error and receipts >= threshold:
            warnings.append(SmsWarning(BLOCKED, receipts, error, _CHECK_CARRIERS))
    return warnings
