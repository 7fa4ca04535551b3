"""Choose the provider adapter of each configured channel."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from micro_projects.community.messaging import mail, sms, weixin
from micro_projects.community.messaging.transport import PATIENCE, Send
from micro_projects.settings import Settings


def configured(settings: Settings, timeout: float = PATIENCE) -> Mapping[str, Send]:
    """Return the send function of each configured channel, by name. Reuse them: they cache access tokens."""
    adapters: dict[str, Send] = {
        "mail": mail.Mailer(settings, timeout),
        "sms": partial(sms.send_through_gateway, settings, timeout),
        "wechat": weixin.OfficialAccount(settings, timeout),
        "wecom": weixin.WeCom(settings, timeout),
        "robot": partial(weixin.send_to_group, settings, timeout),
    }
    if settings.sms_provider == "aliyun":
        adapters["sms"] = sms.Aliyun(settings, timeout)
    elif settings.sms_provider == "tencent":
        adapters["sms"] = sms.Tencent(settings, timeout)
    return {channel: adapters[channel] for channel in settings.channels}
