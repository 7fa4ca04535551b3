"""The privacy notice follows the configuration, and acceptance is recorded without locking anybody out."""

import re
from datetime import timedelta

import pytest
from flask import get_template_attribute
from wtforms import Form

from builders import counter
from builders.visitors import Visits
from micro_projects.community.files.forms import PhotoField
from micro_projects.community.people.sign_in import two_step_rules
from micro_projects.community.site import queries
from micro_projects.community.site.policy import build_policy
from micro_projects.web import sole_community
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


@pytest.fixture
def visits(inside, clock):
    return Visits(inside, clock)


REMINDER = "请查看最新的隐私政策"


def sign_in_by_form(visits):
    visits.sends("", "/sign-out")
    return visits.presses("", "/sign-in", "/sign-in", login="resident01", password=PASSWORD)


def list_accepted():
    return [acceptance.version for acceptance in queries.list_acceptances(counter.person_of("resident01"))]


def test_notice_lists_configured_recipients_without_secrets_or_internal_addresses(visits):
    assert "没有接入短信" in visits.sees("", "/privacy")
    counter.override_settings(
        visits,
        sms_provider="aliyun",
        smtp_url="smtp://user:hunter2@mail.example.org:587",
        oidc_issuer="https://127.0.0.9",
        wechat_app="wx1",
        api_apps=(("邻里通", "https://app.example.org/back"),),
        security_log_days=400,
    )
    page = visits.sees("", "/privacy")
    for expected in (
        "阿里云",
        "mail.example.org",
        "统一身份认证",
        "微信（腾讯）",
        "邻里通",
        "400天",
        "满3年",
    ):
        assert expected in page
    assert not re.search(r"hunter2|127\.0\.0\.9|企业微信|没有接入短信", page)
    assert re.findall("[一-鿿]+", "".join(build_policy("en"))) == ["邻里通"]


def test_first_sign_in_records_the_version_once_and_exports_it(visits):
    for _ in range(2):
        assert REMINDER not in sign_in_by_form(visits).text
    assert list_accepted() == [build_policy().version]
    assert build_policy().version in visits.sees("", "/account/data.json")


def test_a_post_that_names_no_version_signs_in_and_accepts_nothing(visits):
    visits.sees("resident01", "/account")
    assert list_accepted() == []


def test_an_outdated_sign_in_form_signs_in_and_asks_afterwards(visits):
    visits.sends("", "/sign-in", login="resident01", password=PASSWORD, policy="0" * 12)
    assert REMINDER in visits.sees("", "/account")
    assert list_accepted() == []


def test_acceptance_waits_for_the_second_step(visits, clock):
    def compute_code():
        return two_step_rules.code(secret, int(clock.now().timestamp()) // two_step_rules.SECONDS)

    secret = visits.opens("resident01", "/account/two-step").form("/two-step").values["secret"]
    visits.sends("resident01", "/account/two-step", secret=secret, code=compute_code(), password=PASSWORD)
    clock.forward(timedelta(minutes=2))
    sign_in_by_form(visits)
    assert list_accepted() == []
    visits.sends("", "/sign-in/code", code=compute_code())
    assert list_accepted() == [build_policy().version]


def test_a_change_is_shown_and_accepted_and_the_old_text_stays(visits):
    sign_in_by_form(visits)
    (first,) = list_accepted()
    counter.override_settings(visits, wechat_app="wx1")
    assert REMINDER in sign_in_by_form(visits).text
    assert re.search("新增的内容 微信（腾讯）.*不再适用的内容 本站没有接入", visits.sees("", "/privacy"))
    visits.sends("", "/privacy/accept", 409, policy=first)
    assert list_accepted() == [first]
    visits.presses("", "/terms", "/accept")
    assert list_accepted() == [build_policy().version, first]
    assert REMINDER not in visits.sees("", "/account")
    assert "没有接入短信" in visits.sees("", f"/privacy?version={first}")
    visits.sees("", "/privacy?version=unknown", 404)


def test_forms_for_personal_data_link_the_notice_once(visits):
    for login, path, links in (("", "/register", 1), ("", "/sign-in", 1), ("admin", "/admin/site/about", 0)):
        content, _, footer = visits.browser(login).get(path).text.partition("<footer")
        assert (content.count('href="/privacy"'), footer.count('href="/privacy"')) == (links, 1), path


def test_photo_upload_that_rules_out_all_faces_makes_no_exception_for_children(visits):
    path = visits.app.url_map.bind("").build("neighbourhood.trouble", {"place": "FT-LH"})
    page = visits.sees("", path)
    assert "请勿拍到人脸" in page
    assert "儿童面容" not in page
    assert "个人信息使用说明" in page


def test_other_photo_uploads_warn_about_children(app):
    class Evidence(Form):
        photo = PhotoField("照片")

    with app.test_request_context():
        assert "儿童面容" in get_template_attribute("_parts/forms.html", "field")(Evidence().photo)


def test_residents_are_told_that_redacted_originals_are_kept(visits):
    for path in ("/privacy", visits.app.url_map.bind("").build("front.own_data_page")):
        assert "原文仍保存在本站不公开的数据库" in visits.sees("resident01", path)


@pytest.mark.parametrize("language", ["zh", "en"])
@pytest.mark.parametrize("path", ["/privacy", "/terms"])
def test_standalone_council_names_no_counter_and_keeps_the_version(
    inside, client, monkeypatch, path, language
):
    def find_offices():
        page = client.get(path, headers={"Accept-Language": language})
        assert page.status_code == 200
        return re.findall("窗口|部门| counter| department", page.text)

    version = build_policy().version
    assert find_offices()
    monkeypatch.setattr(sole_community, "get", lambda: sole_community.SoleCommunity("FT-LH", standalone=True))
    assert find_offices() == []
    assert build_policy().version == version
