"""Forms for the exchange. Business rules are checked by the actions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DateField, HiddenField, RadioField, SelectField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange, Optional

from micro_projects.neighbourhood.exchange import rules
from micro_projects.neighbourhood.exchange.queries import OfferWithPartner
from micro_projects.web.converters import LARGEST
from micro_projects.web.forms import Form, RealDayField, ValidationError, at_most, require_choice, required


def _build_category_choices() -> list[SelectChoice]:
    return [SelectChoice(key, _l(label)) for key, label in rules.CATEGORIES.items()]


class Agreement(Form):
    name = StringField(_l("单位名称"), [required(), at_most(60)])
    login = StringField(
        _l("代表姓名（已有账号时填写）"),
        [at_most(80)],
        description=_l("如代表不是本社区居民或工作人员，请填写其账号。"),
    )
    representative = StringField(
        _l("代表姓名（无账号时填写）"),
        [at_most(40)],
        description=_l("不限于本社区居民，提交后将生成激活码。"),
    )
    contact = StringField(
        _l("单位联系方式（供居民联系）"),
        [required(), at_most(120)],
        description=_l("请填写单位电话或地址，内容将在页面上显示。"),
    )
    terms = TextAreaField(
        _l("双方约定事项"), [required(), at_most(rules.LONGEST)], description=_l("签约后公开。")
    )
    from_on = DateField(_l("开始日期"), [required()])
    until_on = DateField(
        _l("结束日期"), [required()], description=_l("协议自所填日期当日起失效，期限最长五年。")
    )

    def validate_login(self, field: StringField) -> None:
        """Require either an account or a name."""
        if bool(field.data) == bool(self.representative.data):
            raise ValidationError(_l("请在两栏中任选一栏填写代表信息。"))


class Resource(Form):
    category = RadioField(_l("类型"), [require_choice()], choices=_build_category_choices())
    text = StringField(
        _l("可提供的资源"),
        [required(), at_most(80)],
        description=_l("例如：每月第一个周六，会议室免费借用。"),
    )


class Register(Form):
    """Form for registering a need, by a resident or by a worker on their behalf."""

    category = RadioField(_l("类型"), [require_choice()], choices=_build_category_choices())
    text = TextAreaField(
        _l("需求内容"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("不公开。此内容及您登记的姓名、住址和电话，仅社区和认领单位可见。"),
    )
    resident = HiddenField()


class Listing(Form):
    title = StringField(
        _l("服务项目"),
        [required(), at_most(rules.LONGEST_TITLE)],
        description=_l("请用一句话概括服务内容。内容将公开，请勿填写居民姓名和住址。"),
    )
    category = SelectField(_l("类型"), choices=_build_category_choices())
    offer = SelectField(
        _l("匹配的资源"), [Optional(), NumberRange(0, LARGEST)], coerce=int, validate_choice=False
    )

    def __init__(self, *args: Any, offers: Sequence[OfferWithPartner], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.offer.choices = [
            SelectChoice(0, _("暂无，待单位认领")),
            *(
                SelectChoice(option.offer.id, f"{option.partner.name}：{option.offer.text}")
                for option in offers
            ),  # zh only
        ]


class CompletionForm(Form):
    text = StringField(
        _l("办理情况说明"),
        [required(_l("请用一句话简要填写。")), at_most(200)],
        description=_l("内容将公开，请勿填写居民姓名和住址。"),
    )
    happened_on = RealDayField(_l("实际完成日期"))


class ReasonForm(Form):
    text = StringField(_l("原因"), [required(_l("请用一句话简要填写。")), at_most(200)])

    def __init__(self, *args: Any, public: bool = False, **kwargs: Any) -> None:
        """`public` selects the hint on who can read the reason."""
        super().__init__(*args, prefix="no-", **kwargs)
        self.text.description = _l("此项内容将公开。") if public else _l("仅该居民和社区工作人员可见。")


class Rating(Form):
    done = RadioField(
        _l("所需服务是否已完成？"),
        [require_choice()],
        choices=[
            *(
                SelectChoice(str(key), _l("已办好，%(word)s", word=_l(word)))
                for key, word in rules.RATINGS.items()
            ),
            SelectChoice("0", _l("未办好")),
        ],
    )

    def __init__(self, *args: Any, assisted: bool = False, **kwargs: Any) -> None:
        """Build the form; a worker who asks the resident can also report not reaching them."""
        super().__init__(*args, **kwargs)
        if assisted:
            self.done.choices = [*self.done.choices, SelectChoice("unreached", _("联系不上这位居民"))]
            self.done.description = _(
                "请先询问居民本人。页面将注明由工作人员代为回答，居民收到通知后可自行更改。"
            )


class EndAgreementForm(Form):
    reason = StringField(_l("提前结束的原因"), [required(), at_most(200)], description=_l("此项内容将公开。"))
