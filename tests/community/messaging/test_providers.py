"""Each adapter against a loopback server that enforces its provider's rules."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import datetime

import pytest

from config import WrongSetting, from_environment
from micro_projects.community.messaging.adapters import configured
from micro_projects.community.messaging.template_rules import choose_template
from micro_projects.community.messaging.transport import Message, SendError
from micro_projects.kernel.sms_templates import PLAIN, TEMPLATES, WORDINGS
from micro_projects.web.formatting import ZONE
from support.code import ROOT
from support.providers import SECRET, TEMPLATE_IDS

PHONE, NOW = "13800138000", datetime(2026, 3, 2, 9, tzinfo=ZONE)
MESSAGE = Message("k", "通知", "012345", "code", {"code": "012345"}, "012345" * 5, "/x", "2026-03-02 09:00")
CLOUDS = [pytest.param(name, marks=pytest.mark.integration) for name in ("aliyun", "tencent")]  # need SDKs
each_provider = pytest.mark.parametrize("name", ["gateway", *CLOUDS, "wechat", "wecom", "robot"])
DEADLINE, START = {"instant": "2026-12-31T00:00+08:00"}, {"moment": "2026-03-09T11:30+00:00"}


def read_settings(**values):
    values |= {"SECRET_KEY": "k"}
    return from_environment({f"MICRO_PROJECTS_{name}": value for name, value in values.items()})


def connect(cloud, name, timeout=20, **changes):
    (adapter,) = configured(replace(cloud.configure(read_settings(), name), **changes), timeout).values()
    return adapter


def send(cloud, name, **options):
    connect(cloud, name, **options)(SECRET if name == "robot" else PHONE, MESSAGE)


def send_and_fail(cloud, name, **options):
    with pytest.raises(SendError) as caught:
        send(cloud, name, **options)
    assert cloud.messages == []
    assert "012345" not in str(caught.value)
    return {kind for kind in ("for_good", "hold", "throttled") if getattr(caught.value, kind)}


@each_provider
def test_provider_sends_message_successfully(cloud, name):
    send(cloud, name)
    assert ["012345" in text for _, text in cloud.messages] == [True]


@each_provider
def test_provider_error_inside_http_200_counts_as_failure(cloud, name):
    cloud.fault = "reject"
    assert send_and_fail(cloud, name) == (set() if name in ("gateway", "robot") else {"for_good"})


@each_provider
def test_provider_throttling_is_handled(cloud, name):
    cloud.fault = "throttle"
    assert send_and_fail(cloud, name) == {"throttled"}


@each_provider
def test_expired_credentials_put_message_on_hold(cloud, name):
    cloud.secret = "rotated"
    assert send_and_fail(cloud, name) == {"hold"}


@each_provider
@pytest.mark.parametrize(("fault", "timeout"), [("timeout", 0.05), ("outage", 20)])
def test_timeout_and_outage_are_retried(cloud, name, fault, timeout):
    cloud.fault = fault
    assert send_and_fail(cloud, name, timeout=timeout) == set()


@pytest.mark.parametrize("name", CLOUDS)
@pytest.mark.parametrize("change", [{"sms_sign": "别的"}, {"sms_templates": "code=9"}])
def test_unapproved_signature_or_template_holds_the_message(cloud, name, change):
    assert send_and_fail(cloud, name, **change) == {"hold"}


@pytest.mark.parametrize("name", ["wechat", "wecom"])
def test_one_token_serves_51_messages_and_is_renewed_when_revoked(cloud, name):
    adapter = connect(cloud, name)
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(adapter, [PHONE] * 51, [MESSAGE] * 51))
    assert (len(cloud.messages), cloud.tokens_issued) == (51, 1)
    cloud.token = "revoked"
    adapter(PHONE, MESSAGE)
    assert (len(cloud.messages), cloud.tokens_issued) == (52, 2)


@pytest.mark.parametrize("name", CLOUDS)
def test_template_is_inferred_for_a_line_without_message_id(cloud, name):
    cases = {
        "code": ({}, "", "012345", "012345"),
        "activation": ({"until": DEADLINE}, "/activate", "ABCD2345EFGH", "12月30日前"),
        "news": ({"title": "http://example.cn"}, "/x", "", "新消息"),
        "proposing": ({"announcement": "1-proposing-ends", "ends": DEADLINE}, "/x", "", "征集"),
        "voting": ({"announcement": "1-began", "closes": DEADLINE}, "/x", "", "12月30日的23:59"),
        "closing": ({"announcement": "1-until-20261230", "closes": DEADLINE}, "/x", "", "抓紧"),
        "result": ({"announcement": "1-result"}, "/x", "", "已公布"),
        "changed": ({"instead": True, "at": START}, "/sessions/1", "", "有变"),
        "meeting": ({"at": START}, "/sessions/1", "", "3月9日的19:30"),
        "deadline": ({"due": DEADLINE}, "/x", "", "23:59截止"),
        "alert": ({"alert": True}, "/x", "", "名义"),
    }
    cloud.daily_limits[name] = len(cases)
    for expected, (facts, url, code, text) in cases.items():
        template, variables = choose_template([{"facts": facts, "url": url}], code, NOW, ZONE)
        connect(cloud, name)(PHONE, Message("k", "", "", template, variables))
        assert template == expected
        assert text in cloud.messages[-1][1]
    connect(cloud, name, sms_templates="news=1002")(
        "13900139000", Message("k", "", "", "voting", {"date": "3月9日"})
    )
    assert cloud.messages[-1][1] == TEMPLATES["news"]


@pytest.mark.parametrize("name", CLOUDS)
@pytest.mark.parametrize(
    ("key", "wording"),
    [*((plain, plain) for plain in PLAIN), ("activation", "activation_plain"), ("activation", "news")],
)
def test_a_template_without_variables_is_sent_without_values(cloud, name, key, wording):
    cloud.allows_variables = False
    ids = {approved: id_ for id_, approved in TEMPLATE_IDS.items()}
    adapter = connect(cloud, name, sms_templates=f"news={ids['news']} {key}={ids[wording]}")
    adapter(PHONE, Message("k", "", "", key.removesuffix("_plain"), {"date": "3月9日"}))
    assert cloud.messages == [(PHONE, WORDINGS[wording])]


@pytest.mark.parametrize(
    "fields",
    [
        "thing",
        "thing1 const2",
        "time1=@summary",
        "phrase1=超过了五个字",
        "thing1 thing2=subject",
        "time1=今天",
        "phrase1=OK",
        "character_string1=社区",
    ],
)
def test_wechat_fields_that_cannot_be_filled_stop_startup(fields):
    with pytest.raises(WrongSetting, match="WECHAT_FIELDS"):
        read_settings(WECHAT_APP="a", WECHAT_SECRET="s", WECHAT_TEMPLATE="t", WECHAT_FIELDS=fields)


def test_the_manual_gives_the_templates_word_for_word():
    manual = (ROOT / "docs/admin/sms.md").read_text()
    assert [name for name, text in WORDINGS.items() if f"| `{name}` | `{text}` |" not in manual] == []


@pytest.mark.parametrize(
    ("change", "named"),
    [
        ({"SMS_PROVIDER": "other"}, "SMS_PROVIDER"),
        ({"SMS_PROVIDER": "tencent"}, "SMS_APP"),
        ({"SMS_SECRET": ""}, "SMS_SECRET"),
        ({"SMS_TEMPLATES": "code=1 news=2"}, "SMS_TEMPLATES needs activation"),
        ({"SMS_TEMPLATES": "code=1,news=2"}, "SMS_TEMPLATES is wrong"),
        ({"SMS_URL": "http://127.0.0.1/sms"}, "SMS_URL"),
        ({"SMS_ENDPOINT": "127.0.0.1"}, "SMS_ENDPOINT"),
        ({"WECHAT_APP": "a"}, "WECHAT_APP"),
        ({"WECHAT_APP": "a", "WECHAT_SECRET": "s", "WECHAT_TEMPLATE": "t"}, "WECHAT_FIELDS"),
        ({"STORAGE_ADDRESSING": "host"}, "STORAGE_ADDRESSING"),
    ],
)
@pytest.mark.integration
def test_incomplete_settings_stop_startup(change, named):
    valid = {"SMS_PROVIDER": "aliyun", "SMS_KEY": "k", "SMS_SECRET": "s", "SMS_SIGN": "签名"}
    valid["SMS_TEMPLATES"] = "code=SMS_1 activation=SMS_2 news=SMS_3"
    assert read_settings(**valid).channels == {"sms"}
    assert read_settings(**valid | {"SMS_TEMPLATES": "code=1 activation_plain=2 news=3"}).channels == {"sms"}
    with pytest.raises(WrongSetting, match=named):
        read_settings(**valid | change)
