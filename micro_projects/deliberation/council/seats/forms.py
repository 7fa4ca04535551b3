"""Forms for seats, members, interests, challenges and the standing committee. They validate input format only."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import (
    DateField,
    DecimalField,
    IntegerField,
    SelectField,
    SelectMultipleField,
    StringField,
    SubmitField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import InputRequired, NumberRange, Optional
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files.forms import UploadField
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.recusals import interest_rules
from micro_projects.deliberation.council.seats import rules
from micro_projects.deliberation.council.sessions.rules import CHOSEN
from micro_projects.kernel.text import adds_nothing
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, RealDayField, ValidationError, at_most, required, to_half_width


def _blank_if_placeholder(typed: str | None) -> str | None:
    """Return the input, or "" if it is only a placeholder with no content."""
    return "" if adds_nothing(typed) else typed


class CheckboxListField(SelectMultipleField):  # type: ignore[misc]
    widget = ListWidget(prefix_label=False)
    option_widget = CheckboxInput()


class AddSeat(Form):
    number = IntegerField(_l("席位号"), [InputRequired(_l("请填写席位号。")), NumberRange(1, 999)])
    kind = SelectField(
        _l("席位类别"),
        choices=[SelectChoice(code, _l(label)) for code, label in rules.SEAT_KINDS.items()],
    )
    grid = SelectField(_l("所属网格（网格席位必选）"), [Optional()])
    name = StringField(
        _l("名称"), [required(), at_most(40)], description=_l("例如：第三网格、三号楼、租住居民、辖区单位。")
    )
    from_on = DateField(_l("设立日期"), [required()])
    submit = SubmitField(_l("设立席位"))


class AddMember(Form):
    """Form for registering a member chosen in a regular election."""

    login = StringField(
        _l("姓名或账号"), [required(), at_most(80)], description=_l("请先创建账号，再登记为成员。")
    )
    seat = SelectField(_l("席位"), [required()])
    chosen = SelectField(
        _l("产生办法"), choices=[SelectChoice(code, _l(label)) for code, label in CHOSEN.items()]
    )
    from_on = DateField(_l("任期开始"), [required()])
    until_on = DateField(_l("任期结束（当天起不再任职）"), [required()])
    submit = SubmitField(_l("登记成员"))


class EndMember(Form):
    why = SelectField(
        _l("离任原因"), choices=[SelectChoice(code, _l(label)) for code, label in rules.LEFT.items()]
    )
    on = DateField(
        _l("不再任职的起始日期"),
        [required()],
        default=lambda: now().astimezone(ZONE).date(),
        description=_l("不得早于今天。成员去世的，任期自另一位任职人员确认之日终止。"),
    )
    letter_on = DateField(
        _l("辞职信日期"),
        [Optional()],
        description=_l("此前已提出辞任的，请填写提出的日期。该日期一并公开，不改变任期。"),
    )
    submit = SubmitField(_l("登记离任"))


class Resign(Form):
    on = DateField(_l("不再任职的起始日期"), [required()])
    submit = SubmitField(_l("辞去席位"))


class Announce(Form):
    how = SelectField(
        _l("产生办法"), choices=[SelectChoice(code, _l(label)) for code, label in CHOSEN.items()]
    )
    held_on = DateField(_l("举行日期"), [required()])
    venue = StringField(_l("地点"), [required(), at_most(120)], description=_l("居民可以到场监督。"))
    until_on = DateField(_l("新成员任期届满日（当日起不再任职）"), [required()])
    nominees = CheckboxListField(_l("候选人"), choices=[])
    candidates = TextAreaField(
        _l("候选人的姓名或账号"),
        [at_most(800)],
        description=_l("每行一位，候选人全名将公开，请事先征得本人同意。"),
        render_kw={"rows": 4},
    )
    announced_on = DateField(_l("发出通知的日期"), [Optional()])
    scan = UploadField(
        _l("通知的照片或截图"), description=_l("张贴的通知、群里的通知均可。文件不公开，供确认人核对。")
    )
    submit = SubmitField(_l("公告补选"))

    def logins(self) -> list[str]:
        return [line.strip() for line in (self.candidates.data or "").splitlines() if line.strip()]


class Count(Form):
    """Form for a by-election's result. Candidates' votes are submitted as separate ``votes-<number>`` fields."""

    happened_on = RealDayField(_l("举行日期"))
    entitled = IntegerField(_l("有权参加的人数"), [Optional(), NumberRange(0, 100_000)])
    took_part = IntegerField(_l("实际参加的人数"), [Optional(), NumberRange(0, 100_000)])
    lot_number = StringField(
        _l("公开号码"),
        [Optional(), at_most(64)],
        description=_l("请当众掷六次骰子，并依次记录点数。"),
        filters=[to_half_width],
    )
    submit = SubmitField(_l("录入结果"))


class Void(Form):
    reason = StringField(_l("无效原因（将公开）"), [required(), at_most(200)])


class DeclareInterest(Form):
    """Form for declaring one interest, kept short so that it works in large print."""

    kind = SelectField(
        _l("类型"), choices=[SelectChoice(code, _l(label)) for code, label in interest_rules.KINDS.items()]
    )
    text = TextAreaField(
        _l("具体内容（将公开）"),
        [Optional(), at_most(200)],
        description=_l(
            "请简要填写，例如：在某物业公司任保洁主管。房产无需填写地址，可在下一步用地图标注，位置不公开。"
        ),
        render_kw={"rows": 2},
    )
    organisation = StringField(
        _l("单位名称（将公开）"), [Optional(), at_most(80)], filters=[_blank_if_placeholder]
    )
    credit_code = StringField(
        _l("单位的统一社会信用代码"),
        [Optional(), at_most(18)],
        description=_l("填写后，如议题涉及该单位承接的项目，系统将提醒您回避。"),
        filters=[to_half_width, _blank_if_placeholder],
    )
    relation = StringField(
        _l("亲属关系（将公开）"), [Optional(), at_most(20)], description=_l("例如：父亲、妹妹、女婿。")
    )
    kin_name = StringField(_l("亲属的姓名（不公开）"), [Optional(), at_most(40)])
    kin_code = StringField(
        _l("亲属的手机号或名册编号（不公开）"),
        [Optional(), at_most(40)],
        description=_l("如亲属是本社区居民，系统将在审议其提案时提醒您回避。"),
        filters=[to_half_width],
    )
    since_on = DateField(_l("起始日期"), [Optional()], description=_l("如不填或填写未来日期，均从今天起算。"))
    submit = SubmitField(_l("申报并公开"))

    def validate_kind(self, field: SelectField) -> None:
        """Reject a `kind` that contradicts the relative or organisation entered, which would otherwise be dropped."""
        kin = (self.relation, self.kin_name, self.kin_code)
        if field.data != "kin" and not all(
            adds_nothing(kin_field.data, "本人") for kin_field in kin
        ):  # zh only
            raise ValidationError(
                _l("您已填写亲属信息，请在此选择“亲属”；如不申报亲属，请清空亲属信息的三项内容。")
            )
        if field.data == "none" and (self.organisation.data or self.credit_code.data):
            raise ValidationError(
                _l("您已填写单位信息，请在此选择相应类型；如无利害关系，请清空单位信息的两项内容。")
            )


class ChallengeForm(Form):
    item = SelectField(_l("议题"), [required()])
    member = SelectField(_l("被申请回避的成员"), [required()])
    reason = TextAreaField(
        _l("利害关系说明"),
        [required(), at_most(300)],
        description=_l("请写明事实，内容供议事会成员查看，不在网上公开。"),
        render_kw={"rows": 3},
    )
    submit = SubmitField(_l("提交回避申请"))


class DraftCommittee(Form):
    members = CheckboxListField(_l("成员（五至九位）"))
    purposes = CheckboxListField(
        _l("授权事项"),
        choices=[SelectChoice(code, _l(label)) for code, label in committee_rules.MAY.items()],
    )
    limit = DecimalField(
        _l("单项金额上限（元）"), [InputRequired(_l("请填写金额。")), NumberRange(0, 10_000_000)]
    )
    until_on = DateField(_l("到期日（当日起失效）"), [required()])
    submit = SubmitField(_l("列入议事会议程"))
