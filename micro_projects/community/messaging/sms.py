"""SMS through a generic gateway, Aliyun or Tencent Cloud.

The SDKs are optional extras. They always get explicit keys, so they never look for the host's own credentials. Their
exception texts can quote the request, with its phone number and code, so only error codes are passed on.
"""

from __future__ import annotations

import json
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from micro_projects.community.messaging import template_rules
from micro_projects.community.messaging.transport import Message, SendError, request_json
from micro_projects.settings import Settings
from micro_projects.web.formatting import ZONE

_SUCCESS_CODE = re.compile(r"0*|2\d\d|ok|success", re.IGNORECASE)
_BAD_RECIPIENT = re.compile(
    "MOBILE_NUMBER_ILLEGAL|BLACK_KEY_CONTROL_LIMIT|DOMESTIC_NUMBER_NOT_SUPPORTED"
    "|IncorrectPhoneNumber|InBlacklist|PhoneNumberParseFail|TemplateToGlobalPhone"
)
_THROTTLED = re.compile(
    "BUSINESS_LIMIT_CONTROL|Throttling|RequestLimitExceeded|LimitExceeded.(Phone|Delivery)"
)
_OUTAGE = re.compile("SYSTEM_ERROR|InternalError|ServiceUnavailable|NetworkError|InvalidResponse")
_WRONG_VARIABLES = re.compile("TemplateParam|UnsupportedTemplateVariable|(INVALID|MISSING)_PARAMETERS")
_BATCH_TIME = timedelta(minutes=30)
"""The provider accepted a message at most this long before it was recorded as sent."""


def send_through_gateway(settings: Settings, timeout: float, to: str, message: Message) -> None:
    """Send free text through the operator's gateway, and recognise the usual ways of reporting an error with 200."""
    headers = {"Authorization": f"Bearer {settings.sms_token}"} if settings.sms_token else {}
    body = {"id": message.key, "phone": to, "text": message.text}
    response = request_json("POST", settings.sms_url, timeout, json=body, headers=headers)
    result = {name.lower(): value for name, value in response.items()}
    success = result.get("success", result.get("ok"))
    codes = [str(result.get(name) or "") for name in ("errcode", "code", "error")]
    failed = str(result.get("status")).lower() in ("error", "fail", "failed")
    if success is False or (success is not True and (failed or not all(map(_SUCCESS_CODE.fullmatch, codes)))):
        raise SendError(f"GatewayError {json.dumps(response, ensure_ascii=False)}")


def _classify_error(code: str) -> SendError:
    """Translate either cloud's error code. Most concern the account: keys, balance, signature or templates."""
    for_good = bool(_BAD_RECIPIENT.search(code))
    throttled = bool(_THROTTLED.search(code))
    hold = not (for_good or throttled or _OUTAGE.search(code))
    return SendError(code, for_good=for_good, throttled=throttled, hold=hold)


class Receipt(NamedTuple):
    delivered: bool
    code: str


class CloudSms(ABC):
    """A provider that sends approved templates and reports their delivery."""

    def __init__(self, settings: Settings) -> None:
        if not (settings.sms_key and settings.sms_secret):
            raise ValueError("SMS_KEY and SMS_SECRET are required")
        self._settings = settings

    def __call__(self, to: str, message: Message) -> str:
        """Send a message and return the ID of its receipt."""
        template_id, variables = template_rules.choose_approved(
            message.template, message.variables, self._settings.sms_template_ids
        )
        try:
            return self._send(to, template_id, variables)
        except SendError as error:
            if not variables or message.template == "code" or not _WRONG_VARIABLES.search(str(error)):
                raise
            try:
                return self._send(to, template_id, {})  # it may have been approved without its variables
            except SendError as second_error:
                raise (error if second_error.hold else second_error) from None

    @abstractmethod
    def _send(self, to: str, template_id: str, variables: Mapping[str, str]) -> str:
        """Call the provider's SendSms."""

    @abstractmethod
    def fetch_receipt(self, to: str, receipt_id: str, sent_at: datetime) -> Receipt | None:
        """Return the carrier's report, or None if there is none yet. Raises `SendError` if the query fails."""


class Aliyun(CloudSms):
    """Aliyun's Short Message Service, API version 2017-05-25."""

    _FAILED = 2
    _DELIVERED = 3

    def __init__(self, settings: Settings, timeout: float) -> None:
        from alibabacloud_dysmsapi20170525 import client, models
        from alibabacloud_tea_openapi.utils_models import Config

        super().__init__(settings)
        server = urlsplit(settings.sms_endpoint or "https://dysmsapi.aliyuncs.com")
        config = Config(
            access_key_id=settings.sms_key,
            access_key_secret=settings.sms_secret,
            protocol=server.scheme,
            endpoint=server.netloc,
            connect_timeout=int(timeout * 1000),
            read_timeout=int(timeout * 1000),
        )
        self._client = client.Client(config)
        self._models = models

    def _send(self, to: str, template_id: str, variables: Mapping[str, str]) -> str:
        request = self._models.SendSmsRequest(
            phone_numbers=to,
            sign_name=self._settings.sms_sign,
            template_code=template_id,
            template_param=json.dumps(variables, ensure_ascii=False) if variables else None,
        )
        return str(self._call(self._client.send_sms, request).get("BizId", ""))

    def fetch_receipt(self, to: str, receipt_id: str, sent_at: datetime) -> Receipt | None:
        """Query the day of sending, and just after midnight the day before too."""
        for day in {f"{at.astimezone(ZONE):%Y%m%d}" for at in (sent_at, sent_at - _BATCH_TIME)}:
            request = self._models.QuerySendDetailsRequest(
                phone_number=to, biz_id=receipt_id, send_date=day, page_size=1, current_page=1
            )
            body = self._call(self._client.query_send_details, request)
            for report in body.get("SmsSendDetailDTOs", {}).get("SmsSendDetailDTO", []):
                if report.get("SendStatus") in (self._FAILED, self._DELIVERED):
                    return Receipt(report["SendStatus"] == self._DELIVERED, report.get("ErrCode", ""))
        return None

    @staticmethod
    def _call(operation: Callable[[Any], Any], request: Any) -> dict[str, Any]:
        """Return the body of a successful response. Most errors come with HTTP 200."""
        from Tea.exceptions import TeaException

        try:
            body: dict[str, Any] = operation(request).to_map().get("body", {})
        except TeaException as error:
            raise _classify_error(getattr(error, "code", None) or "NetworkError") from None
        if body.get("Code") != "OK":
            raise _classify_error(body.get("Code") or "InvalidResponse")
        return body


class Tencent(CloudSms):
    """Tencent Cloud SMS, API version 2021-01-11."""

    def __init__(self, settings: Settings, timeout: float) -> None:
        from tencentcloud.common.credential import Credential
        from tencentcloud.common.profile.client_profile import ClientProfile
        from tencentcloud.common.profile.http_profile import HttpProfile
        from tencentcloud.sms.v20210111.sms_client import SmsClient

        super().__init__(settings)
        server = urlsplit(settings.sms_endpoint or "https://sms.tencentcloudapi.com")
        http = HttpProfile(protocol=server.scheme, endpoint=server.netloc, reqTimeout=timeout)
        keys = Credential(settings.sms_key, settings.sms_secret)
        self._client = SmsClient(keys, settings.sms_region, ClientProfile(httpProfile=http))

    def _send(self, to: str, template_id: str, variables: Mapping[str, str]) -> str:
        (status,) = self._call(
            "SendSms",
            "SendStatusSet",
            PhoneNumberSet=[_format_e164(to)],
            SignName=self._settings.sms_sign,
            TemplateId=template_id,
            TemplateParamSet=list(variables.values()),
        )
        if status["Code"] != "Ok":
            raise _classify_error(status["Code"])
        return str(status["SerialNo"])

    def fetch_receipt(self, to: str, receipt_id: str, sent_at: datetime) -> Receipt | None:
        """Query by phone number: the account-wide queue needs special approval and can be read only once."""
        reports = self._call(
            "PullSmsSendStatusByPhoneNumber",
            "PullSmsSendStatusSet",
            PhoneNumber=_format_e164(to),
            BeginTime=int((sent_at - _BATCH_TIME).timestamp()),
            Offset=0,
            Limit=100,
        )
        for report in reports:
            if report["SerialNo"] == receipt_id:
                return Receipt(report["ReportStatus"] == "SUCCESS", report.get("Description", ""))
        return None

    def _call(self, action: str, result: str, **parameters: Any) -> list[dict[str, Any]]:
        """Call an action and return the list named `result` from its response."""
        from tencentcloud.common.exception import TencentCloudSDKException

        try:
            body = self._client.call_json(action, {"SmsSdkAppId": self._settings.sms_app, **parameters})
            return list(body["Response"][result] or [])
        except TencentCloudSDKException as error:
            raise _classify_error(error.get_code()) from None
        except OSError, KeyError, ValueError:
            raise _classify_error("InvalidResponse") from None


def _format_e164(phone: str) -> str:
    return phone if phone.startswith("+") else f"+86{phone}"
