"""Forms of the setup wizard and of a community's settings."""

from __future__ import annotations

import re

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    Field,
    HiddenField,
    PasswordField,
    RadioField,
    SelectMultipleField,
    StringField,
    TelField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import Optional, Regexp
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.people.matching import bare
from micro_projects.community.places.features import FEATURES
from micro_projects.cycles.forms import DECIDERS
from micro_projects.cycles.ruleset import validation
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, MoneyField, ValidationError, at_most, require_choice, required
from micro_projects.web.import_feedback import CellValidator
lazy from micro_projects.cycles.presets import PRESETS, build_ruleset
lazy from micro_projects.onboarding.wizard import rules
lazy from micro_projects.onboarding.wizard.rules import DUTIES, Member

_AREA_NAME = re.compile(r"[^\W_][\w ·（）()\-#']{0,39}$")
_PHONE = re.compile(r"(?<![\d－-])(?:[1１]\d\d[\s－-]?\d{4}[\s－-]?\d{4}|[0０]\d{2,3}[－-]?\d{7,8})(?!\d)")
_SEPARATOR = re.compile(r"\s*[,，;；]\s*|\s+(?=\d)|(?<=[^\x00-\xff]{2})\s+")
"""Ends a name: punctuation, or a space that is not inside a name such as "Li Ming" or "李 明"."""


def _build_features_field() -> SelectMultipleField:
    return SelectMultipleField(
        _l("启用其他功能"),
        choices=[SelectChoice(code, _l(label)) for code, label in FEATURES.items()],
        description=_l("未勾选的功能不在菜单中显示，以后可在“社区设置”中更改。"),
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )


class CommunityStep(Form):
    name = StringField(
        _l("社区或小区名称"),
        [required(), at_most(40), Regexp(_AREA_NAME, message=_l("名称中请勿使用特殊符号。"))],
    )
    budget = MoneyField(
        _l("全年资金"), [required()], description=_l("例如：20万。发出议事会会议通知前仍可修改。")
    )
    preset = RadioField(
        _l("议事规则"),
        [require_choice()],
        choices=lambda: [
            SelectChoice(code, _(option.label) + _("：") + _(option.description))
            for code, option in PRESETS.items()
        ],
        default="standalone",
        description=_l(
            "独立使用时，由议事会自行推选审批人和复核人；如选择另外两种规则，则由街道审批、区里复核。"
        ),
    )
    decided_by = RadioField(
        _l("做哪些项目，由谁决定？"),
        [Optional()],
        choices=[SelectChoice(code, _l(decider)) for code, decider in DECIDERS.items()],
        description=_l("适用于所有项目；如不选择，按上述议事规则办理。制定年度计划时仍可更改。"),
    )
    leftover = RadioField(
        _l("年底没用完的钱怎么办？"),
        choices=[
            SelectChoice("return", _l("退回拨款方：财务登记退回之前，公开为“未使用结余”")),
            SelectChoice("carry", _l("留到下一年继续使用")),
        ],
        default="return",
        description=_l("请先向拨款方问清。制定年度计划时仍可更改，也可只结转一部分。"),
    )
    features = _build_features_field()

    def validate_budget(self, field: Field) -> None:
        if validation.faults(build_ruleset(budget=field.data)):
            raise ValidationError(_("金额过小或过大，请核对（单位：元）。"))


def _check_separation(form: PeopleStep, field: Field) -> None:
    """Reject a duty whose holder already has one that must check it."""
    if other := rules.find_clash(field.name, form.read_holders()):
        raise ValidationError(
            _("%(name)s已担任“%(duty)s”，此项请另选他人。", name=field.data, duty=_(DUTIES[other].label))
        )


def _build_duty_field(role: str) -> StringField:
    checks = [required(), at_most(40), CellValidator(cell_types.NAME), _check_separation]
    return StringField(_l(DUTIES[role].label), checks, description=_l(DUTIES[role].description))


def _parse_member(line: str) -> Member:
    """Parse "name [phone] [household]". Raises `ValueError` or `CellError` if the line is something else."""
    phone = _PHONE.search(line)
    name, *rest = filter(None, _SEPARATOR.split(_PHONE.sub(",", line, count=1)))
    household = "".join(rest)
    column_format = ColumnFormat("", typed=True)
    # Without a digit it is probably a second name; with many, a mistyped phone number.
    if household and (
        len(household) > 30 or not re.search(r"\d", household) or re.search(r"\d{7}", household)
    ):
        raise ValueError(line)
    return Member(
        cell_types.NAME.read(name, column_format),
        cell_types.PHONE.read(phone[0], column_format) if phone else "",
        cell_types.HOUSEHOLD.read(household, column_format) if household else "",
    )


def parse_members(text: str) -> dict[int, Member]:
    """Return the people by line number. Raises `ValidationError` for the first line that is unclear."""
    members = {}
    for number, line in enumerate(text.splitlines(), 1):
        if not line.strip():
            continue
        try:
            members[number] = _parse_member(line)
        except ValueError, CellError:
            raise ValidationError(
                _("第%(n)d行无法识别。请每行填写一位，姓名在前，并核对手机号。", n=number)
            ) from None
    return members


def check_council_size(size: int) -> None:
    if not rules.FEWEST_MEMBERS <= size <= rules.MOST_MEMBERS:
        raise ValidationError(
            _(
                "请填写%(least)d至%(most)d位成员，每行一位。",
                least=rules.FEWEST_MEMBERS,
                most=rules.MOST_MEMBERS,
            )
        )


class PeopleStep(Form):
    members = TextAreaField(
        _l("议事会成员"),
        [required(), at_most(6000)],
        description=_l(
            "每行一位，例如：陈一 13800000002 3栋201。手机号和房号为选填；填写房号的成员将同时列入居民名册。"
        ),
    )
    term_until = DateField(
        _l("本届任期结束日期（当日起卸任）"),
        [Optional()],
        description=_l("如不填写，默认任期五年，自今日起算。"),
    )
    has_objection_box = BooleanField(
        _l("社区设有实体意见箱"), description=_l("勾选后，每次公示期满均须开启意见箱，并登记箱内来件。")
    )
    box_asked = HiddenField()
    """Tells an unticked box from a question that was never shown."""
    admin = _build_duty_field("admin")
    moderator = _build_duty_field("moderator")
    worker = _build_duty_field("worker")
    officer = _build_duty_field("officer")
    district = _build_duty_field("district")
    finance = _build_duty_field("finance")
    affairs = _build_duty_field("affairs")
    auditor = _build_duty_field("auditor")

    def read_holders(self) -> dict[str, str]:
        return {role: self[role].data or "" for role in DUTIES}

    def read_members(self) -> list[Member]:
        """Return the members. Raises `ValidationError` for the first line that is unclear or repeats a name."""
        members: dict[str, Member] = {}
        for number, member in parse_members(self.members.data).items():
            if members.setdefault(bare(member.name), member) is not member:
                raise ValidationError(
                    _("第%(n)d行姓名重复。如确为同名的两人，请在建立完成后再登记第二位。", n=number)
                )
        return list(members.values())

    def validate_members(self, _field: Field) -> None:
        check_council_size(len(self.read_members()))

    def validate_term_until(self, field: Field) -> None:
        if field.data and field.data <= now().astimezone(ZONE).date():
            raise ValidationError(_("请填写今天之后的日期；如任期已满，请填写预计换届日期。"))

    def list_similar_names(self) -> list[tuple[str, str]]:
        """Return the pairs of names that may be one person's."""
        return rules.find_similar_names(
            [*(member.name for member in self.read_members()), *self.read_holders().values()]
        )


class AccountStep(Form):
    login = StringField(
        _l("账号"), [required(), at_most(80)], default="admin", render_kw={"autocomplete": "username"}
    )
    password = PasswordField(
        _l("密码（至少 12 个字符）"), [required(), at_most(256)], render_kw={"autocomplete": "new-password"}
    )


class SettingsForm(Form):
    features = _build_features_field()
    needs_id_number = BooleanField(
        _l("居民登记时须填写证件号码"),
        description=_l(
            "如不勾选，居民凭邀请码或经工作人员确认后加入；是否成年、是否重复登记，须由工作人员核实。"
        ),
    )
    address = StringField(_l("服务窗口的地址"), [at_most(100)])
    phone = TelField(_l("服务窗口电话"), [at_most(40), CellValidator(cell_types.PHONE)])
    grids = TextAreaField(_l("添加网格"), [at_most(1000)], description=_l("每行一个，例如：第1网格。"))

    def read_grids(self) -> list[str]:
        return list(dict.fromkeys(filter(None, map(str.strip, (self.grids.data or "").splitlines()))))

    def validate_grids(self, _field: Field) -> None:
        for name in self.read_grids():
            if not _AREA_NAME.match(name):
                raise ValidationError(_("辖区名称过长或含有无效字符：%(place)s。", place=name[:40]))
