"""Forms for the final account, penalty waivers, termination, replacement and repair orders."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField, SelectField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.execution.on_screen.settlement import rules
from micro_projects.web.forms import Form, MoneyField, RealDayField, at_most, require_choice, required

PUBLIC = _l("此项内容将公开。")
LEFT = _l("仅在减免违约金时填写，须低于现有金额；全部免除请填0。")


def _build_answer_field(label: Any) -> TextAreaField:
    description = _l("请写明是否接受及理由，内容将公开。")
    return TextAreaField(label, [required(), at_most(1000)], description=description)


class Settle(Form):
    text = TextAreaField(_l("决算说明"), [required(), at_most(1000)], description=PUBLIC)


class Dispute(Form):
    delay = TextAreaField(
        _l("逾期天数或违约金"),
        [Optional(), at_most(1000)],
        description=_l("请写明不应计入的日期及理由；如无不同意见，请留空。"),
    )
    work = TextAreaField(
        _l("核实的工作或金额"),
        [Optional(), at_most(1000)],
        description=_l("请写明计算有误的节点或变更，以及正确金额。"),
    )
    other = TextAreaField(_l("其他"), [Optional(), at_most(1000)], description=PUBLIC)

    def points(self) -> dict[str, str]:
        return {topic: self[topic].data or "" for topic in rules.POINTS}


class Answers(Form):
    """The sub-district's answers to the disputed points; the view removes the fields of undisputed topics."""

    delay = _build_answer_field(_l("答复：逾期天数或违约金"))
    work = _build_answer_field(_l("答复：核实的工作或金额"))
    other = _build_answer_field(_l("答复：其他"))
    penalty = MoneyField(_l("仍需扣除的违约金"), [Optional()], description=LEFT)


class Insist(Form):
    text = TextAreaField(_l("不接受的理由"), [required(), at_most(1000)], description=PUBLIC)


class Decide(Form):
    how = RadioField(
        _l("办结方式"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in rules.DECIDED.items()],
    )
    met_on = DateField(
        _l("会面日期"),
        [Optional()],
        description=_l("仅当面商定时填写；如为裁定，则不记录此日期，请在理由中写明会面经过。"),
    )
    text = TextAreaField(
        _l("结果和理由"),
        [required(), at_most(1000)],
        description=_l("请逐条写明认定结论和处理办法，内容将公开。"),
    )
    penalty = MoneyField(_l("仍需扣除的违约金"), [Optional()], description=LEFT)


class Waive(Form):
    penalty = MoneyField(
        _l("仍需扣除的金额"),
        [required(allow_zero=True)],
        description=_l("须低于现有金额，全部免除请填0。如工程尚未完工，此后即使继续延误，也不再加扣违约金。"),
    )
    reason = TextAreaField(
        _l("理由"), [required(), at_most(1000)], description=_l("理由将公开，并告知议事会成员。")
    )


class Terminate(Form):
    fault = RadioField(
        _l("责任方"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in rules.FAULTS.items()],
        description=_l("先由承接单位说明情况，再由议事会就是否终止及责任认定一并表决。"),
    )
    reason = TextAreaField(_l("理由"), [required(), at_most(1000)], description=PUBLIC)


class Replace(Terminate):
    fault = RadioField(
        _l("责任方"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in rules.FAULTS.items()],
        description=_l("如责任在承接单位，更换后将按规定暂停其承接资格并公示。"),
    )


class DecideReplacement(Form):
    replace = RadioField(
        _l("您的决定"),
        [require_choice()],
        choices=[
            SelectChoice("yes", _l("更换：原合同终止，重新选定承接单位")),
            SelectChoice("no", _l("不更换：合同继续履行")),
        ],
    )
    reason = TextAreaField(
        _l("理由"),
        [at_most(1000)],
        description=_l(
            "如不更换，须写明理由，理由将公开。如更换则无需填写，系统将记录并公开街道专员提出的理由。"
        ),
    )


class ContractorResponseForm(Form):
    text = TextAreaField(
        _l("情况说明"), [required(), at_most(2000)], description=_l("说明将公开，并作为决策参考。")
    )


class RepaidAdvanceForm(Form):
    contract = RadioField(_l("到账的款项"), [require_choice()], coerce=int)
    amount = MoneyField(
        _l("本次到账金额"), [Optional()], description=_l("仅部分退回时填写，全额退回请留空。")
    )
    received_on = RealDayField(_l("到账日期"))


class RepairOrderForm(Form):
    defect = SelectField(_l("缺陷"), [require_choice()], coerce=int)
    firm = SelectField(_l("承担代修的单位"), [require_choice()], coerce=int)
    amount = MoneyField(_l("费用上限"), [required()], description=_l("从质保金支付，按实际发票结算。"))
    reason = TextAreaField(
        _l("理由"),
        [required(), at_most(1000)],
        description=_l("请写明催办次数和代修原因，内容将公开。"),
    )
