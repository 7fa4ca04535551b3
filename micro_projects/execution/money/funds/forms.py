"""Forms for top-ups, gifts, instalments, pledges, reversals and freezes."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField, SelectChoice, SelectField, StringField, TextAreaField
from wtforms.validators import Optional

from micro_projects.community.files.forms import UploadField
from micro_projects.execution.money.funds.freezes.rules import GROUNDS
from micro_projects.web.forms import (
    Form,
    MoneyField,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


class RecordTopUp(Form):
    """The details of a top-up (additional grant), copied from its official document."""

    amount = MoneyField(
        _l("追加金额"),
        [require_choice(_l("请填写金额。"))],
        description=_l(
            "只填预算以外新增的资金。已核定的资金分批拨来的，请返回并选择“登记拨款到账”；减少的，选择“登记资金调减或收回”；单位或居民给的钱，选择“登记捐赠或出资”。"
        ),
    )
    happened_on = RealDayField(_l("批准追加的日期"))
    document = StringField(
        _l("拨款文件的文号"),
        [required(_l("请按文件填写文号。")), at_most(80), reject_personal_numbers],
        description=_l("例如：青财预〔2026〕12号"),
    )
    reason = TextAreaField(
        _l("追加理由"),
        [required(_l("请简要填写理由。")), at_most(500), reject_personal_numbers],
        description=_l("此项内容将公开。"),
        render_kw={"rows": 3},
    )


class RecordGift(Form):
    donor = StringField(
        _l("捐赠方公开名称"),
        [required(), at_most(60), reject_personal_numbers],
        description=_l(
            "此项将公开。单位填全称；多位居民可填“3号楼住户”等；个人填本人愿意公开的称呼，如“一位居民”。"
        ),
    )
    amount = MoneyField(_l("到账金额"), [require_choice(_l("请填写金额。"))])
    happened_on = RealDayField(_l("到账日期"))
    document = StringField(
        _l("银行回单号或收据号"),
        [required(), at_most(80), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )
    reason = TextAreaField(
        _l("捐赠说明"),
        [required(), at_most(500), reject_personal_numbers],
        description=_l("例如：支持社区公益，不指定项目。此项将公开。"),
        render_kw={"rows": 2},
    )


class RecordCut(Form):
    amount = MoneyField(
        _l("调减或收回的金额"),
        [require_choice(_l("请填写金额。"))],
        description=_l("填写减少的数额，不带负号。"),
    )
    happened_on = RealDayField(_l("调减或收回的日期"))
    document = StringField(
        _l("调减依据"),
        [required(_l("请填写文号或通知的名称。")), at_most(80), reject_personal_numbers],
        description=_l("请填写文号或通知的名称。"),
    )
    reason = TextAreaField(
        _l("调减理由"),
        [required(_l("请简要填写理由。")), at_most(500), reject_personal_numbers],
        description=_l("此项内容将公开。"),
        render_kw={"rows": 3},
    )


class RecordInstalment(Form):
    amount = MoneyField(_l("到账金额"), [require_choice(_l("请填写金额。"))])
    happened_on = RealDayField(_l("到账日期"))
    scan = UploadField(
        _l("拨款凭证"),
        [required(_l("请上传凭证的照片或 PDF。"))],
        description=_l("银行回单或拨款通知的照片或 PDF，原件不公开。"),
    )


class AgreePledge(Form):
    party = RadioField(
        _l("出资方"),
        [require_choice()],
        choices=[
            SelectChoice("organisation", _l("单位")),
            SelectChoice("residents", _l("多位居民共同出资")),
            SelectChoice("person", _l("个人")),
        ],
    )
    name = StringField(
        _l("出资方公开名称"),
        [required(), at_most(60)],
        description=_l(
            "此项将公开。单位填全称；多位居民可填“3号楼住户”等；个人填本人愿意公开的称呼，如“一位居民”。"
        ),
    )
    amount = MoneyField(_l("约定金额"), [require_choice(_l("请填写金额。"))])
    happened_on = RealDayField(_l("约定日期"))
    condition = TextAreaField(
        _l("出资条件"),
        [at_most(300)],
        description=_l("例如：扶手须装至三楼。此项将公开，如无条件可不填。"),
        render_kw={"rows": 2},
    )
    document = StringField(
        _l("出资协议的编号"),
        [required(), at_most(80)],
        description=_l("出资人的真实姓名和联系方式仅在纸质协议中载明，不在此登记。"),
    )
    arrived_on = DateField(
        _l("全部到账的日期"),
        [Optional()],
        description=_l("款项已全部到账的，填写此项和下一项，财务核对后即入账。尚未到账或分次到账的不填。"),
    )
    reference = StringField(
        _l("银行回单号或收据号"), [at_most(80), reject_personal_numbers], description=_l("此项内容将公开。")
    )


class RecordContribution(Form):
    amount = MoneyField(_l("到账金额"), [require_choice(_l("请填写金额。"))])
    happened_on = RealDayField(_l("到账日期"))
    reference = StringField(
        _l("银行回单号"),
        [required(_l("请按银行回单填写。")), at_most(80)],
        description=_l("此项内容将公开。"),
    )


class RecordReturn(Form):
    amount = MoneyField(_l("退回金额"), [require_choice(_l("请填写金额。"))])
    sent_on = RealDayField(_l("退回日期"))
    voucher = StringField(_l("银行回单号或收据号"), [required(), at_most(80), reject_personal_numbers])


class EndPledge(Form):
    happened_on = RealDayField(_l("撤销日期"))
    reason = TextAreaField(
        _l("理由"),
        [required(_l("请简要填写理由。")), at_most(500)],
        description=_l("此项内容将公开。"),
        render_kw={"rows": 3},
    )


class ReversalReasonForm(Form):
    reason = TextAreaField(
        _l("理由"),
        [required(_l("请简要填写理由。")), at_most(500), reject_personal_numbers],
        description=_l("此项内容将公开。"),
        render_kw={"rows": 3},
    )


class AskFreeze(Form):
    """A court or audit order to freeze funds. The view supplies the choices for `of`."""

    of = SelectField(_l("冻结范围"), [require_choice()])
    ground = RadioField(
        _l("依据"),
        [require_choice()],
        choices=[SelectChoice(code, _l(name)) for code, name in GROUNDS.items()],
    )
    document = StringField(
        _l("裁定书或决定书的文号"),
        [required(_l("请按文件填写文号。")), at_most(80), reject_personal_numbers],
        description=_l("例如：（2026）粤0304执保58号。此项将公开。"),
    )
    happened_on = RealDayField(_l("文书日期"))


class AskThaw(Form):
    """The document that lifts a freeze."""

    document = StringField(
        _l("解除冻结文件的文号"),
        [required(_l("请按文件填写文号。")), at_most(80), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )
    happened_on = RealDayField(_l("文书日期"))
