"""The forms of a re-election."""

from __future__ import annotations

import re

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DateField, Field, SelectField, StringField, TextAreaField
from wtforms.fields import SelectChoice

from micro_projects.community.files.forms import UploadField
from micro_projects.deliberation.council.sessions.rules import CHOSEN
from micro_projects.onboarding.handover.rules import Election
from micro_projects.onboarding.wizard.forms import check_council_size, parse_members
from micro_projects.web.forms import Form, ValidationError, at_most, required
lazy from micro_projects.onboarding.wizard.rules import ALL_DUTIES, Member

_NEXT_HOLDER = re.compile(r"、|[,，;；](?![^,，;；、]*\d)")
"""Separates two people. After a comma, anything with a digit is a phone or flat number."""


def _parse_holders(text: str | None) -> list[Member]:
    return list(parse_members(_NEXT_HOLDER.sub("\n", text or "")).values())


def _check_holders(_form: Form, field: Field) -> None:
    try:
        _parse_holders(field.data)
    except ValidationError:
        raise ValidationError(_("请填写姓名，多人以“、”分隔；如有同名，请在姓名后加手机号或房号。")) from None


def _build_duty_field(role: str) -> StringField:
    return StringField(_l(ALL_DUTIES[role].label), [at_most(600), _check_holders])


class ElectionForm(Form):
    members = TextAreaField(
        _l("新一届成员"),
        [required(), at_most(6000)],
        description=_l("每行一位（含连任成员），例如：陈一 13800000002 3栋201；已登记人员只需填写姓名。"),
    )
    kind = SelectField(
        _l("产生办法"), choices=[SelectChoice(code, _l(label)) for code, label in CHOSEN.items()]
    )
    held_on = DateField(_l("选举日期"), [required()])
    scan = UploadField(_l("选举记录"), [required()])
    from_on = DateField(
        _l("任期开始"), [required()], description=_l("如换届确认晚于此日期，任期自确认当日起算。")
    )
    until_on = DateField(_l("任期结束（当天起不再任职）"), [required()])
    admin = _build_duty_field("admin")
    moderator = _build_duty_field("moderator")
    worker = _build_duty_field("worker")
    officer = _build_duty_field("officer")
    district = _build_duty_field("district")
    finance = _build_duty_field("finance")
    affairs = _build_duty_field("affairs")
    auditor = _build_duty_field("auditor")
    committee = _build_duty_field("committee")

    def validate_members(self, field: Field) -> None:
        check_council_size(len(parse_members(field.data)))

    def read_election(self) -> Election:
        named = {role: _parse_holders(self[role].data) for role in ALL_DUTIES}
        return Election(
            kind=self.kind.data,
            held_on=self.held_on.data,
            from_on=self.from_on.data,
            until_on=self.until_on.data,
            members=list(parse_members(self.members.data).values()),
            holders={role: people[0] for role, people in named.items() if people},
            co_holders=[(role, member) for role, people in named.items() for member in people[1:]],
        )


class ReturnForm(Form):
    reason = StringField(_l("退回原因"), [at_most(200)])
