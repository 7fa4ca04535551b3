"""Forms for ballot conditions."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, DateField, FormField, RadioField, SelectField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional, StopValidation

from micro_projects.community.files.forms import UploadField
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.text import adds_nothing
from micro_projects.proposals.conditions.rules import (
    ASPECTS,
    HAZARDS,
    LIKELIHOODS,
    PARTIES,
    SEVERITIES,
    Aspect,
    build_activity_aspects,
)
from micro_projects.web.forms import (
    Form,
    MoneyField,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)
from micro_projects.web.i18n.locale import adapt_chinese


class AspectForm(Form):
    class Meta(Form.Meta):
        """Subform options: the parent form carries the CSRF token."""

        csrf = False

    likelihood = SelectField(
        _l("发生的可能性"),
        [required(_l("请选择一项。如无此类风险，请选“不涉及”。"))],
        choices=[
            SelectChoice("", _l("请选择")),
            SelectChoice("0", _l("不涉及")),
            *(SelectChoice(str(code), _l(label)) for code, label in LIKELIHOODS.items()),
        ],
    )
    severity = SelectField(
        _l("影响程度"),
        [Optional()],
        choices=[
            SelectChoice("0", _l("（不涉及则无须选择）")),
            *(SelectChoice(str(code), _l(label)) for code, label in SEVERITIES.items()),
        ],
        default="0",
    )
    affected = StringField(_l("影响对象"), [Optional(), at_most(200), reject_personal_numbers])
    harm = StringField(_l("可能出现的问题"), [Optional(), at_most(400), reject_personal_numbers])
    measure = StringField(_l("防范措施"), [Optional(), at_most(400), reject_personal_numbers])

    earlier: Aspect | None = None
    """The prefilled values, which may stay even if the aspect no longer applies."""

    def validate_likelihood(self, field: SelectField) -> None:
        """Reject "not applicable" when a risk was newly described with a severity or in all three text fields."""
        old = self.earlier
        earlier_texts = (old.affected, old.harm, old.measure) if old else ()
        new = [
            not adds_nothing(text_field.data, *earlier_texts)
            for text_field in (self.affected, self.harm, self.measure)
        ]
        has_severity = self.severity.data in map(str, SEVERITIES)
        if field.data == "0" and (any(new) if has_severity else all(new)):
            raise StopValidation(_l("下方已填写风险，请选择发生的可能性；如确不涉及，请清空下方内容。"))

    def aspect(self, name: str) -> Aspect:
        """Return the entered values as an `Aspect`, dropping the text if it does not apply."""
        likelihood = int(self.likelihood.data or 0)
        if not likelihood:
            return Aspect(name)
        texts = (self.affected.data or "", self.harm.data or "", self.measure.data or "")
        return Aspect(name, likelihood, int(self.severity.data or 0), *texts)

    def fill(self, known: Aspect) -> None:
        self.likelihood.data = str(known.likelihood)
        self.severity.data = str(known.severity)
        texts = map(or_blank, (known.affected, known.harm, known.measure))
        self.affected.data, self.harm.data, self.measure.data = texts


_NAMES = {key: _l(name) for key, name in ASPECTS.items()}


class RiskForm(Form):
    who = StringField(
        _l("评估方"), [required(), at_most(80)], description=_l("请填写单位或部门名称，该名称将公开。")
    )
    assessed_on = RealDayField(_l("评估日期"))
    none_else = BooleanField(
        _l("未填写的各项均不涉及"), description=_l("包括安全、噪声、通行、权属、后续费用和环境。")
    )
    safety = FormField(AspectForm, _NAMES["safety"])
    noise = FormField(AspectForm, _NAMES["noise"])
    access = FormField(AspectForm, _NAMES["access"])
    rights = FormField(AspectForm, _NAMES["rights"])
    cost = FormField(AspectForm, _NAMES["cost"])
    other = FormField(AspectForm, _NAMES["other"])

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the form, after answering the blank aspects if the user has said that they do not apply."""
        if self._dismisses_blanks():
            for name in ASPECTS:
                likelihood = self[name].form.likelihood
                likelihood.data = likelihood.data or "0"
        return super().validate(extra_validators)

    def _dismisses_blanks(self) -> bool:
        return bool(self.none_else.data)

    def aspects(self) -> list[Aspect]:
        return [self[name].form.aspect(name) for name in ASPECTS]

    def began_with(self, known: list[Aspect]) -> None:
        """Tell each subform which earlier values it was prefilled with, for validation."""
        for aspect in known:
            self[aspect.aspect].form.earlier = aspect

    def fill(self, who: str, known: list[Aspect]) -> None:
        self.who.data = who
        for aspect in known:
            self[aspect.aspect].form.fill(aspect)


class ActivityRiskForm(RiskForm):
    """One question about an activity. The six aspects are for one with greater risks."""

    hazard = SelectField(
        _l("活动是否存在风险"),
        choices=[
            SelectChoice(code, _l(label)) for code, label in {"": N_("另有风险，逐项评估"), **HAZARDS}.items()
        ],
        default="",
    )
    precaution = StringField(_l("轻微意外的防范措施"), [at_most(400), reject_personal_numbers])

    def validate_precaution(self, field: StringField) -> None:
        """Require a precaution against a minor accident, and reject one that would be discarded."""
        if (self.hazard.data == "minor") != bool(field.data):
            raise StopValidation(_l("如选择“可能有磕碰等轻微意外”，请填写防范措施；其他情况请留空。"))

    def validate_hazard(self, field: SelectField) -> None:
        """Reject a short answer that would discard a rated risk."""
        if field.data and any(self[name].form.likelihood.data != "0" for name in ASPECTS):
            raise StopValidation(_l("下方已填写具体风险，请选择“另有风险，逐项评估”，或将各项改为“不涉及”。"))

    def _dismisses_blanks(self) -> bool:
        return bool(self.hazard.data or self.none_else.data)

    def aspects(self) -> list[Aspect]:
        """Return the aspects that the answer stands for, or those entered one by one."""
        if self.hazard.data:
            return build_activity_aspects(self.hazard.data, self.precaution.data or "")
        return super().aspects()


def suggest_assessor(by: Actor) -> str:
    """Return the public name of the office in which somebody assesses a risk."""
    return adapt_chinese(N_("街道专员") if "officer" in by.roles else N_("社区工作者"))


class _DocumentForm(Form):
    conditions = TextAreaField(
        _l("条件和说明"),
        [Optional(), at_most(1000)],
        description=_l(
            "请填写对方提出的条件；如不涉及场地，请说明原因。内容将公开，请勿填写个人电话、住址。"
        ),
    )
    signed_by = StringField(
        _l("签字人"), [Optional(), at_most(80)], description=_l("请按文件上的签名填写，不公开。")
    )
    signed_on = DateField(_l("签署日期"), [Optional()])
    document = UploadField(
        _l("盖章或签字的文件"),
        [Optional()],
        description=_l(
            "请上传照片（不超过 30 MB）或 PDF（不超过 12 MB）。文件不公开，仅公开用于核对文件的校验值。"
        ),
    )


class ConsentForm(_DocumentForm):
    party = RadioField(
        _l("场地产权方或管理单位"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in PARTIES.items()],
    )
    who = StringField(
        _l("单位名称"), [required(), at_most(80)], description=_l("如不涉及场地，请填“无”。内容将公开。")
    )
    site = StringField(_l("涉及场地"), [required(), at_most(120)], description=_l("如不涉及场地，请填“无”。"))


class MaintainerForm(_DocumentForm):
    party = RadioField(
        _l("管养单位"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in PARTIES.items() if code != "none"],
    )
    who = StringField(_l("单位名称"), [required(), at_most(80)], description=_l("此项内容将公开。"))
    yearly_cost = MoneyField(_l("每年维护费用"), [Optional()], description=_l("如无费用，请填 0。"))
    starts_on = DateField(_l("管养起始日期"), [required(_l("请填写日期。"))])

    def validate_yearly_cost(self, field: Any) -> None:
        if field.data is None:
            raise StopValidation(field.gettext("请填写金额，无费用填 0。"))


PROMISES = {"consent": ConsentForm, "maintainer": MaintainerForm}


class TakeBackForm(Form):
    withdrawn_on = RealDayField(_l("收回日期"))
    reason = TextAreaField(
        _l("收回原因"), [required(), at_most(1000)], description=_l("请按对方的书面说明填写，内容将公开。")
    )


class NotApplicableForm(Form):
    reason = TextAreaField(
        _l("不适用的理由"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )
