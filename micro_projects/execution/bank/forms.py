"""Forms for banking. Business rules are checked by the commands."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import (
    BooleanField,
    RadioField,
    SelectField,
    SelectMultipleField,
    StringField,
    TextAreaField,
    widgets,
)
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.execution.bank.rules import GROUNDS
from micro_projects.web.forms import (
    FileOrRows,
    Form,
    MoneyField,
    at_most,
    pasted_rows,
    require_choice,
    required,
    to_half_width,
)

_PERMIT_HINT = _l("照银行开户许可证填写，要写到支行。")


class Account(Form):
    """The form for a bank account's details."""

    holder = StringField(_l("户名"), [required(), at_most(80)])
    bank = StringField(_l("开户行"), [required(), at_most(80)], description=_PERMIT_HINT)
    number = StringField(_l("账号"), [required(), at_most(50)], description=_l("保存后只显示最后四位。"))
    bank_code = StringField(
        _l("开户行联行号"), [at_most(20)], description=_l("12位数字，跨行付款更快；不知道可以不填。")
    )


_CALL_BACK_HINT = _l("请对方报账号，您照着填；不要念给对方听。")


class ContractorCallBackForm(Form):
    """The call-back form for a contractor: the phone number dialled and the account number heard."""

    called = StringField(
        _l("拨打的电话"),
        [required(), at_most(30)],
        description=_l("拨以前就知道的号码，不要拨对方刚刚给的号码。"),
        filters=[to_half_width],
    )
    heard = StringField(_l("对方在电话里报的账号"), [required(), at_most(50)], description=_CALL_BACK_HINT)


class ContributorCallBackForm(Form):
    """The call-back form for a contributor, whose phone number is in the paper agreement."""

    heard = StringField(_l("对方在电话里报的账号"), [required(), at_most(50)], description=_CALL_BACK_HINT)


class Reason(Form):
    """A form with only a required, non-public reason."""

    reason = TextAreaField(
        _l("理由"), [required(), at_most(500)], description=_l("给对方和审计员看，不公开。")
    )


def _build_checkbox_list(label: Any) -> SelectMultipleField:
    """Return a checkbox-list field that does not validate its choices."""
    boxes = {"widget": widgets.ListWidget(prefix_label=False), "option_widget": widgets.CheckboxInput()}
    return SelectMultipleField(label, validate_choice=False, **boxes)  # the command rejects stale choices


class ChoosePayments(Form):
    """The form for selecting the payments of a new order."""

    payments = _build_checkbox_list(_l("本次付款的款项"))


class NotPaid(Form):
    """The form for reporting which payments of an order the bank did not make, and why."""

    payments = _build_checkbox_list(_l("未付成功的款项"))
    reason = TextAreaField(
        _l("银行给出的原因"),
        [required(), at_most(500)],
        description=_l("照网银或者回单上写的填；给审计员看。"),
    )


class Upload(Form):
    """The form for uploading a bank statement."""

    file = FileField(
        _l("对账单文件"),
        [FileOrRows(_l("请选择对账单文件。"))],
        description=_l(
            "网银下载的账户明细（Excel 或 CSV）或 camt.053（XML），最多 5 万笔。不要先用表格软件打开保存。"
        ),
    )
    pasted = pasted_rows()
    account = SelectField(
        _l("所属账户"), validate_choice=False, description=_l("文件里写了账号的，以文件为准。")
    )
    opening = MoneyField(
        _l("期初余额"), [Optional()], description=_l("文件里有余额列的不用填。整月没有收支的，两个都要填。")
    )
    closing = MoneyField(_l("期末余额"), [Optional()])


class FindLinesForm(Form):
    """The form for finding bank lines by counterparty and memo text."""

    who = StringField(_l("对方是"), [at_most(80)], description=_l("照流水里的户名填写；不管是谁的，不填。"))
    words = StringField(
        _l("摘要里有这些字"), [at_most(80)], description=_l("例如“工资”；不管写什么的，不填。")
    )


class ExplainTogether(Form):
    """The form for explaining several bank lines with one reason."""

    lines = _build_checkbox_list(_l("哪几笔"))
    ground = RadioField(
        _l("它们是什么"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in GROUNDS.items()],
    )
    reason = TextAreaField(
        _l("依据是什么"),
        [required(), at_most(500)],
        description=_l("例如：居委会工作人员工资，见工资表。给审计员看，不公开。"),
        render_kw={"rows": 3},
    )
    remember = BooleanField(
        _l("记住：以后同样的流水也这样说明"),
        description=_l("可能是项目款的，不会自动说明。规则可以随时停用。"),
    )


class ReconcileLineForm(Form):
    """The form for matching or explaining one bank line."""

    what = RadioField(_l("这笔流水是什么"), [require_choice()])
    reason = TextAreaField(
        _l("依据是什么"),
        [required(), at_most(500)],
        description=_l("比如看过哪张回单。给审计员看，不公开。"),
    )


class ReviewExplanations(Form):
    """The second person's decision on explanations of bank lines."""

    reviews = _build_checkbox_list(_l("哪几笔"))
    reason = TextAreaField(
        _l("退回理由"),
        [at_most(500)],
        description=_l("退回时才填。给财务和审计员看，不公开。"),
        render_kw={"rows": 2},
    )
