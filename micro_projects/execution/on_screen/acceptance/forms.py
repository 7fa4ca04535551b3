"""Forms for the acceptance checklist, faults, rectification and residents' feedback."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, IntegerField, RadioField, SelectField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange, Optional

from micro_projects.community.files.forms import AltField, PhotoField
from micro_projects.execution.on_screen.acceptance import rules
from micro_projects.execution.on_screen.acceptance.models import CheckItem
from micro_projects.execution.project.forms import RealDay
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)

TICKS = {"passed": _l("合格"), "not_applicable": _l("不适用"), "failed": _l("不合格（下一步填写原因并拍照）")}


def build_checklist_form(items: Sequence[CheckItem], *, with_reason: bool = False) -> Any:
    """Build a form with an optional result field (pass, not applicable, fail) for each given checklist item."""
    fields: dict[str, Any] = {}
    for item in items:
        choices = [
            SelectChoice(key, label)
            for key, label in TICKS.items()
            if rules.is_result_allowed(item.text, key)
        ]
        fields[f"item{item.number}"] = RadioField(
            f"{item.number}. {_(item.text)}", [Optional()], choices=choices
        )
    if with_reason and any(rules.is_result_allowed(item.text, "not_applicable") for item in items):
        fields["reason"] = StringField(
            _l("不适用的理由"),
            [at_most(200), reject_personal_numbers],
            description=_l("仅在选择“不适用”时填写，内容将公开。"),
        )
    if items:
        fields["checked_on"] = RealDayField(_l("查看日期"))
    return type("Ticks", (RealDay,), fields)()


def ticked(form: Any) -> dict[int, str]:
    """Return the results selected in the checklist form, keyed by item number."""
    return {
        int(field.name.removeprefix("item")): field.data
        for field in form
        if field.name.startswith("item") and field.data
    }


def is_marked_failed(item: CheckItem) -> bool:
    """Return whether the submitted form marks the item as failed, even if the form no longer has its field."""
    return request.form.get(f"item{item.number}") == "failed"


def asking_for_photo(form: Any, item: CheckItem) -> Any:
    """Return the form, with the photo fields marked as required if the item needs a photo."""
    if item.pictured:
        form.photo.flags.required = form.alt.flags.required = True
    return form


def _build_deadline_field(label: Any = None) -> IntegerField:
    return IntegerField(
        label or _l("整改期限（工作日）"),
        [Optional(), NumberRange(1, 60, _l("请填写1到60之间的整数。"))],
        description=_l("如不填写，按实施细则规定的整改时限执行。"),
    )


class RejectForm(Form):
    number = SelectField(_l("具体事项"), [require_choice()], coerce=int)
    text = TextAreaField(
        _l("不合格情况"),
        [required(), at_most(500), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    checked_on = RealDayField(_l("查看日期"))
    days = _build_deadline_field()


class FaultForm(RejectForm):
    number = None


class RectificationForm(RealDay):
    text = TextAreaField(
        _l("整改情况"),
        [required(), at_most(500), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )
    photo = PhotoField(_l("整改后的照片"))
    alt = AltField(of="photo")


class ReinspectionForm(RealDay):
    passed = RadioField(
        _l("复验结果"),
        [require_choice()],
        choices=[SelectChoice("yes", _l("已整改，合格")), SelectChoice("no", _l("仍不合格"))],
    )
    text = TextAreaField(
        _l("说明"),
        [at_most(500), reject_personal_numbers],
        description=_l("如仍不合格，须写明原因，内容将公开。"),
    )
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    checked_on = RealDayField(_l("查看日期"))
    days = _build_deadline_field(_l("再次整改期限（工作日，仍不合格时填写）"))


class ImpressionForm(Form):
    text = TextAreaField(
        _l("使用情况"),
        [required(_l("请用一句话简要填写。")), at_most(rules.LONGEST_IMPRESSION)],
        description=_l("请说明是否好用、有何不便。内容将公开，请勿填写个人电话和住址。"),
    )
    fault = BooleanField(_l("有问题，请社区答复"))
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    resident = StringField(
        _l("委托发言的居民"),
        [Optional(), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )


class AnswerForm(Form):
    text = TextAreaField(
        _l("答复"),
        [required(), at_most(rules.LONGEST_ANSWER)],
        description=_l("请写明查看结果、处理人和完成时间，内容将公开。"),
    )
