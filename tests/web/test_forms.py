"""All forms reject malformed numbers and implausible years."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest
from flask import render_template_string, request
from wtforms import BooleanField, DateField, DateTimeLocalField, DecimalField, IntegerField
from wtforms.validators import InputRequired, NumberRange, Optional

from micro_projects.community.messaging.forms import PreferencesForm
from micro_projects.community.people.forms import GiveRole
from micro_projects.deliberation.council.sessions.forms import Suggest
from micro_projects.disclosure.forms import AssistedObjectionForm, EnterNumber
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.trustees.forms import ReturnForm
from micro_projects.web.errors import NOT_FOUND, format_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form, MoneyField, required
from micro_projects.web.transactions import begin_write
from support.code import ROOT, files

if TYPE_CHECKING:
    from flask import Flask


class SampleForm(Form):
    """One field of each kind."""

    class Meta(Form.Meta):
        """No token: nothing is sent."""

        csrf = False

    amount = DecimalField("", [InputRequired(), NumberRange(0, 10_000_000)])
    on = DateField("", [Optional()])
    at = DateTimeLocalField("", [Optional()])


GOOD = {"amount": "12.5", "on": "2026-03-10", "at": "2026-03-10T09:00"}


@pytest.mark.parametrize(
    ("field", "typed"),
    [
        *(("amount", x) for x in ("NaN", "sNaN", "Infinity", "-Infinity", "-1", "1e999999", "9" * 9000)),
        *(("on", x) for x in ("9999-12-31", "0001-01-01", "2062-03-10", "2036-03-10")),
        *(
            ("at", x)
            for x in ("9999-12-31T23:59", "0001-01-01T00:00", "2062-03-10T09:00", "2027-04-10T09:00")
        ),
    ],
)
def test_unusable_number_or_date_is_an_error_on_its_field(app: Flask, field: str, typed: str) -> None:
    for change, wrong in ({}, False), ({field: typed}, True):
        with app.test_request_context(method="POST", data=GOOD | change):
            form = SampleForm()
            assert form.validate() is not wrong
            assert bool(form[field].errors) is wrong
            assert set(form.errors) <= {field}


def test_year_check_allows_long_terms_but_not_distant_start(app: Flask) -> None:
    with app.test_request_context(method="POST", data=GOOD | {"on": "2031-12-31", "at": "2027-01-10T09:00"}):
        assert SampleForm().validate()
    with app.test_request_context(method="POST", data={"from_on": "2062-03-01", "until_on": "2099-12-31"}):
        form = GiveRole()
        form.role.choices = []
        form.validate()
        assert (form.from_on.errors, form.until_on.errors) == (["请核对年份，日期不得晚于6年后。"], [])


@pytest.mark.parametrize(
    ("form", "field", "typed", "read"),
    [
        (EnterNumber, "number", "０３５２６１", "035261"),
        (AssistedObjectionForm, "phone", "１３８００００００５１　", "13800000051"),
        (PreferencesForm, "mail", "ａ＠ｅｘａｍｐｌｅ．ｃｎ", "a@example.cn"),
    ],
)
def test_full_width_numbers_and_codes_are_normalised(app: Flask, form, field, typed, read) -> None:
    with app.test_request_context(method="POST", data={field: typed}):
        assert form(request.form)[field].data == read


def test_hand_written_template_fields_redisplay_their_value() -> None:
    """Else it is empty when its form is refused. `sent_to` has what was typed."""
    empty = re.compile(r'<textarea[^>]*></textarea>|<input class="input(?![^>]*(?:value=|type="file"))[^>]*>')
    found = {
        str(path)
        for path in files(".html", under=("templates",))
        if empty.search((ROOT / path).read_text("utf-8"))
    }
    assert found == {
        "templates/deliberation/council/vote_tablet.html",  # a code is not left for the next member
        "templates/disclosure/check_file.html",  # it sends nothing
        "templates/disclosure/check_bundle.html",  # it sends nothing
    }


def test_custom_validation_errors_are_translated_to_english(app: Flask) -> None:
    typed = {"sum": "many", "days": "x", "on": "1066-10-14"}
    with app.test_request_context(method="POST", data=typed, headers={"Accept-Language": "en"}):
        form = RequiredFieldsForm()
        assert not form.validate()
        assert set(form.errors) >= set(typed)
        assert all(re.match("[A-Z]", str(error)) for errors in form.errors.values() for error in errors)
        assert re.search(r"\. [A-Z]", format_refusal(Refused(NOT_FOUND)))


@pytest.mark.parametrize(("form", "field", "back"), [(Suggest, "text", True), (ReturnForm, "words", False)])
def test_refusal_page_echoes_submitted_text_except_key_shares(app: Flask, form, field, back) -> None:
    def too_late(_at):
        raise Refused(NOT_FOUND)

    def page(_refused):
        return render_template_string('{% extends "_frame/page.html" %}')

    with app.test_request_context(method="POST", data={field: "academic acid", "paragraph": "1"}):
        shown = handle_form(form(meta={"csrf": False}), too_late, page, "/", within=begin_write).get_data(
            as_text=True
        )
    assert NOT_FOUND.why in shown
    assert ("academic acid" in shown) is back


class RequiredFieldsForm(Form):
    """Fields that must be filled in."""

    class Meta(Form.Meta):
        """No token: nothing is sent."""

        csrf = False

    sum = MoneyField("", [required()])
    days = IntegerField("", [required()])
    on = DateField("", [required()])
    sure = BooleanField("", [required()])


@pytest.mark.parametrize(
    ("field", "typed", "said"),
    [
        *((field, typed, "请填写此项。") for field in ("sum", "days", "on") for typed in ("", "  ")),
        ("sure", "", "请填写此项。"),
        ("sum", "一万六", "金额"),
        ("sum", "-5", "金额"),
        ("sum", "1.234", "两位小数"),
        ("sum", "0", "请填写大于零的数字"),
        ("days", "0", "请填写大于零的数字"),
        ("days", "三十", "整数"),
        ("on", "2026-02-30", "日期"),
    ],
)
def test_field_error_describes_the_invalid_input(app: Flask, field: str, typed: str, said: str) -> None:
    good = {"sum": "１，０００．５元", "days": "3", "on": "2026-03-10", "sure": "y"}
    with app.test_request_context(method="POST", data=good | {field: typed}):
        form = RequiredFieldsForm()
        assert not form.validate()
        assert list(form.errors) == [field]
        assert said in "".join(str(error) for error in form[field].errors)
