"""Messages through a WeChat official account and through WeCom, whose APIs share their tokens' and errors' form."""

from __future__ import annotations

import threading
import time
from abc import ABC, abstractmethod
from typing import Any

from micro_projects.community.messaging.transport import Message, SendError, request_json
from micro_projects.kernel.wechat_fields import THING_LENGTH, parse_fields
from micro_projects.settings import Settings

_STALE_TOKEN = (40001, 40014, 42001)
_BAD_RECIPIENT = (40003, 43004, 43019, 43101, 81013)
"""Unknown OpenID, not a follower, blocked, refuses messages; not a member of the WeCom organisation."""
_RECIPIENT_THROTTLED = (40258, 43117)
"""One person gets the same text, or any messages, too often."""
_THROTTLED = (45009, 45011, 45033, 45047, *_RECIPIENT_THROTTLED)
_BUSY = -1
# Seconds.
_RENEW_EARLY = 120
_PAUSE_AFTER_FAILURE = 30
_KINDS = {
    "news": "新消息",  # zh only
    "proposing": "征集提案",  # zh only
    "voting": "投票开始",  # zh only
    "closing": "投票提醒",  # zh only
    "result": "结果公布",  # zh only
    "changed": "安排有变",  # zh only
    "meeting": "会议通知",  # zh only
    "deadline": "期限提醒",  # zh only
    "alert": "请核对",  # zh only
    "received": "办理中",  # zh only
    "answered": "已答复",  # zh only
    "proposal": "提案进展",  # zh only
    "task": "待办理",  # zh only
    "activity": "活动有变",  # zh only
    "payment": "款项通知",  # zh only
}
"""For fields of five characters, by SMS template."""


def _require_success(body: dict[str, Any]) -> dict[str, Any]:
    """Return a response, or raise its error. Unlisted codes concern the account: secret, IP allowlist or template."""
    code = body.get("errcode")
    if code == 0 or body.get("access_token"):
        return body
    if code is None:
        raise SendError("InvalidResponse")
    raise SendError(
        f"{code} {body.get('errmsg', '')}",
        for_good=code in _BAD_RECIPIENT,
        throttled=code in _THROTTLED,
        personal=code in _RECIPIENT_THROTTLED,
        hold=code not in (_BUSY, *_BAD_RECIPIENT, *_THROTTLED),
    )


def _fill_fields(setting: str, message: Message) -> dict[str, dict[str, str]]:
    """Return a template's data. WeChat refuses a field that is empty or too long."""
    kind = _KINDS.get(message.template, _KINDS["news"])
    heading = message.heading if len(message.heading) <= THING_LENGTH else message.heading.split(" · ", 1)[-1]
    values = {
        "@summary": _fit_thing(message.summary),
        "@subject": _fit_thing(heading) or kind,
        "@time": message.time,
        "@sent": message.written_at or message.time,
        "@kind": kind,
        "@code": message.record_code[-32:] or "-",
    }
    return {name: {"value": values.get(source, source)} for name, source in parse_fields(setting).items()}


def _fit_thing(text: str) -> str:
    """Return text on one line, shortened if need be, as a resident's long title is."""
    text = " ".join(text.split())
    return text if len(text) <= THING_LENGTH else text[: THING_LENGTH - 1] + "…"


class _TokenClient(ABC):
    """Shares one access token between threads, since both providers block clients that fetch it often."""

    def __init__(self, settings: Settings, timeout: float) -> None:
        self._settings = settings
        self._timeout = timeout
        self._lock = threading.Lock()
        self._token: str | SendError = ""
        self._expires = 0.0

    @abstractmethod
    def _fetch_token(self) -> dict[str, Any]:
        """Return the token endpoint's response."""

    def _get_token(self, rejected: str) -> str:
        """Return the cached token, renewed if it expired or was `rejected`. A failure is cached briefly too."""
        with self._lock:
            if self._token == rejected or time.monotonic() >= self._expires:
                try:
                    body = _require_success(self._fetch_token())
                    self._token = body["access_token"]
                    life = body.get("expires_in", 7200) - _RENEW_EARLY
                except SendError as error:  # never the recipient's fault
                    self._token = SendError(str(error), hold=error.hold or error.for_good)
                    life = _PAUSE_AFTER_FAILURE
                self._expires = time.monotonic() + life
            if isinstance(self._token, SendError):
                raise self._token.reword(str(self._token))
            return self._token

    def _post(self, url: str, body: dict[str, Any], rejected: str = "") -> dict[str, Any]:
        """Post with the token, and once more with a new one if the provider has revoked it."""
        token = self._get_token(rejected)
        response = request_json("POST", url, self._timeout, json=body, params={"access_token": token})
        if response.get("errcode") in _STALE_TOKEN and not rejected:
            return self._post(url, body, token)
        return _require_success(response)


class OfficialAccount(_TokenClient):
    """Template messages to followers of a verified service account (服务号)."""

    def _fetch_token(self) -> dict[str, Any]:
        """Use the stable token, which does not revoke that of other hosts or systems on the same account."""
        settings = self._settings
        body = {
            "grant_type": "client_credential",
            "appid": settings.wechat_app,
            "secret": settings.wechat_secret,
        }
        return request_json("POST", f"{settings.wechat_url}/cgi-bin/stable_token", self._timeout, json=body)

    def __call__(self, to: str, message: Message) -> None:
        """Send a message's short text, time and link to an OpenID."""
        body = {
            "touser": to,
            "template_id": self._settings.wechat_template,
            "url": message.url,
            "client_msg_id": message.key,
            "data": _fill_fields(self._settings.wechat_fields, message),
        }
        self._post(f"{self._settings.wechat_url}/cgi-bin/message/template/send", body)


class WeCom(_TokenClient):
    """Application messages, which reach only members of the WeCom organisation."""

    def _fetch_token(self) -> dict[str, Any]:
        keys = {"corpid": self._settings.wecom_corp, "corpsecret": self._settings.wecom_secret}
        return request_json("GET", f"{self._settings.wecom_url}/cgi-bin/gettoken", self._timeout, params=keys)

    def __call__(self, to: str, message: Message) -> None:
        if to.startswith("@"):  # "@all" would reach the entire organisation
            raise SendError("no account of one person", for_good=True)
        body = {
            "touser": to,
            "msgtype": "text",
            "agentid": self._settings.wecom_agent,
            "text": {"content": message.text},
            "enable_duplicate_check": 1,
            "duplicate_check_interval": 14_400,
        }
        if self._post(f"{self._settings.wecom_url}/cgi-bin/message/send", body).get("invaliduser"):
            raise SendError("invaliduser", for_good=True)


def send_to_group(settings: Settings, timeout: float, to: str, message: Message) -> None:
    url = f"{settings.wecom_url}/cgi-bin/webhook/send"
    body = {"msgtype": "text", "text": {"content": message.text}}
    _require_success(request_json("POST", url, timeout, json=body, params={"key": to}))
