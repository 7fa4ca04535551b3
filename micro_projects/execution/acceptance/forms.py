"""Forms of acceptance: the list's ticks, what is wrong, how it was mended, what residents say. Shape only."""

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
from micro_projects.execution.acceptance import rules
from micro_projects.execution.acceptance.models import CheckItem
from micro_projects.web.forms import (
    Form,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)

TICKS = {"passed": _l("合格"), "not_applicable": _l("不适用"), "failed": _l("不合格（下一步写明，并拍照）")}


def ticks(items: Sequence[CheckItem]) -> Any:
    """A form with one choice for each item nobody looked at yet; what is left open is looked at later."""
    fields: dict[str, Any] = {}
    for one in items:
        choices = [SelectChoice(key, word) for key, word in TICKS.items() if rules.may_say(one.text, key)]
        fields[f"item{one.number}"] = RadioField(
            f"{one.number}. {_(one.text)}", [Optional()], choices=choices
        )
    return type("Ticks", (Form,), fields)()


def ticked(form: Any) -> dict[int, str]:
    """What was chosen, by the items' numbers."""
    return {int(f.name.removeprefix("item")): f.data for f in form if f.name.startswith("item") and f.data}


def said_to_fail(item: CheckItem) -> bool:
    """Whether the list that was sent calls an item not good, though it may have no field for it any more."""
    return request.form.get(f"item{item.number}") == "failed"


def asking_for_photo(form: Any, item: CheckItem) -> Any:
    """The form, its photo marked as needed where the item is one that can be seen."""
    if item.pictured:
        form.photo.flags.required = form.alt.flags.required = True
    return form


def _days(label: Any = None) -> IntegerField:
    return IntegerField(
        label or _l("整改期限（工作日）"),
        [Optional(), NumberRange(1, 60, _l("请填写1到60之间的整数。"))],
        description=_l("不填就按实施细则的整改时限。"),
    )


class RejectForm(Form):
    """What is wrong, by the officer: of which item."""

    number = SelectField(_l("哪一项"), [require_choice()], coerce=int)
    text = TextAreaField(
        _l("哪里不合格"), [required(), at_most(500), reject_personal_numbers], description=_l("会公开。")
    )
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    days = _days()


class FaultForm(RejectForm):
    """What is wrong with an item, by a supervisor who looks at it."""

    number = None


class MendForm(Form):
    """How it was mended."""

    text = TextAreaField(
        _l("整改情况"), [required(), at_most(500), reject_personal_numbers], description=_l("会公开。")
    )
    photo = PhotoField(_l("改好后的照片"))
    alt = AltField(of="photo")


class AgainForm(Form):
    """A second look."""

    passed = RadioField(
        _l("复验结果"),
        [require_choice()],
        choices=[SelectChoice("yes", _l("改好了，合格")), SelectChoice("no", _l("还是不合格"))],
    )
    text = TextAreaField(
        _l("说明"), [at_most(500), reject_personal_numbers], description=_l("还不合格的必须写明，会公开。")
    )
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    days = _days(_l("还不合格的，再给几个工作日"))


class ImpressionForm(Form):
    """How it works in use."""

    text = TextAreaField(
        _l("使用情况"),
        [required(_l("请写一句话。")), at_most(rules.LONGEST_IMPRESSION)],
        description=_l("会公开。说说好不好用、哪里不方便；不要写个人的电话、住址。"),
    )
    fault = BooleanField(_l("有问题，请社区答复"))
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    resident = StringField(
        _l("代哪位居民发言"),
        [Optional(), at_most(80)],
        description=_l("居民的证件号码、手机号或名册编号；会登记为代办。"),
        filters=[to_half_width],
    )


class AnswerForm(Form):
    """An answer to a fault somebody named."""

    text = TextAreaField(
        _l("答复"),
        [required(), at_most(rules.LONGEST_ANSWER)],
        description=_l("会公开。写明查看的结果、谁来处理、什么时候好。"),
    )
