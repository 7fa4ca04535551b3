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

from micro_projects.execution.money.bank.rules import GROUNDS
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

_PERMIT_HINT = _l("请按银行开户许可证填写，具体到支行。")


class Account(Form):
    holder = StringField(_l("户名"), [required(), at_most(80)])
    bank = StringField(_l("开户行"), [required(), at_most(80)], description=_PERMIT_HINT)
    number = StringField(_l("银行账号"), [required(), at_most(50)], description=_l("保存后只显示最后四位。"))
    bank_code = StringField(
        _l("开户行联行号"),
        [at_most(20)],
        description=_l("联行号为12位数字，填写后可加快跨行付款。如不清楚，可不填。"),
    )


_CALL_BACK_HINT = _l("请对方报出账号，并按所报账号填写。切勿主动向对方念出账号。")


class ContractorCallBackForm(Form):
    """The call-back form for a contractor: the phone number dialled and the account number heard."""

    called = StringField(
        _l("拨打的电话"),
        [required(), at_most(30)],
        description=_l("请拨打此前留存的号码，勿用对方新提供的号码。"),
        filters=[to_half_width],
    )
    heard = StringField(_l("对方在电话中提供的账号"), [required(), at_most(50)], description=_CALL_BACK_HINT)


class ContributorCallBackForm(Form):
    """The call-back form for a contributor, whose phone number is in the paper agreement."""

    heard = StringField(_l("对方在电话中提供的账号"), [required(), at_most(50)], description=_CALL_BACK_HINT)


class Reason(Form):
    reason = TextAreaField(
        _l("理由"), [required(), at_most(500)], description=_l("仅对方和审计员可见，不公开。")
    )


def _build_checkbox_list(label: Any) -> SelectMultipleField:
    """Return a checkbox-list field that does not validate its choices."""
    boxes = {"widget": widgets.ListWidget(prefix_label=False), "option_widget": widgets.CheckboxInput()}
    return SelectMultipleField(label, validate_choice=False, **boxes)  # the command rejects stale choices


class ChoosePayments(Form):
    payments = _build_checkbox_list(_l("本次支付的款项"))


class NotPaid(Form):
    payments = _build_checkbox_list(_l("支付失败的款项"))
    reason = TextAreaField(
        _l("银行反馈的原因"),
        [required(), at_most(500)],
        description=_l("请按网银或回单所示填写，供审计员查阅。"),
    )


class Upload(Form):
    file = FileField(
        _l("对账单文件"),
        [FileOrRows(_l("请选择对账单文件。"))],
        description=_l(
            "请上传从网银下载的账户明细（Excel 或 CSV）或 camt.053（XML），最多 5 万笔。"
            "上传前请勿用表格软件打开并保存。"
        ),
    )
    pasted = pasted_rows()
    account = SelectField(
        _l("所属账户"), validate_choice=False, description=_l("如文件中载有账号，以文件为准。")
    )
    opening = MoneyField(
        _l("期初余额"),
        [Optional()],
        description=_l("如文件含余额列，无需填写；如整月无收支，期初、期末余额均须填写。"),
    )
    closing = MoneyField(_l("期末余额"), [Optional()])


class PaymentListForm(Form):
    file = FileField(
        _l("付款清单"),
        [FileOrRows(_l("请选择付款清单。"))],
        description=_l("Excel 或 CSV，须有日期和金额，最好还有收款人。也可上传银行对账单。"),
    )
    pasted = pasted_rows()


class FindLinesForm(Form):
    who = StringField(_l("对方户名"), [at_most(80)], description=_l("请按流水中的户名填写，留空则不限。"))
    words = StringField(_l("摘要关键词"), [at_most(80)], description=_l("例如“工资”，留空则不限。"))


class ExplainTogether(Form):
    lines = _build_checkbox_list(_l("待说明的流水"))
    ground = RadioField(
        _l("收支类别"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in GROUNDS.items()],
    )
    reason = TextAreaField(
        _l("认定依据"),
        [required(), at_most(500)],
        description=_l("例如：居委会工作人员工资，见工资表。供审计员查阅，不公开。"),
        render_kw={"rows": 3},
    )
    remember = BooleanField(
        _l("保存为规则，今后自动为同类流水填写说明"),
        description=_l("规则不适用于可能属于项目款的流水，且可随时停用。"),
    )


class ReconcileLineForm(Form):
    what = RadioField(_l("对应账目或类别"), [require_choice()])
    reason = TextAreaField(
        _l("认定依据"),
        [required(), at_most(500)],
        description=_l("例如所查看的银行回单。供审计员查阅，不公开。"),
    )


class ReviewExplanations(Form):
    """The second person's decision on explanations of bank lines."""

    reviews = _build_checkbox_list(_l("待说明的流水"))
    reason = TextAreaField(
        _l("退回理由"),
        [at_most(500)],
        description=_l("仅退回时填写，供财务和审计员查阅，不公开。"),
        render_kw={"rows": 2},
    )
