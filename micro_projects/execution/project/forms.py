"""Forms for contractors, procurement, milestones, variations and acceptance."""

from __future__ import annotations

from datetime import datetime
from typing import IO, Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    DateTimeLocalField,
    IntegerField,
    RadioField,
    SelectField,
    StringField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange, Optional, ValidationError

from micro_projects.community.files import exif
from micro_projects.community.files.forms import (
    AltField,
    DocumentField,
    PhotoField,
    TableField,
    UploadField,
)
from micro_projects.community.files.uploads import StoredUpload, prepare_with_exif
from micro_projects.execution.contractors.rules import Registration, credit_code
from micro_projects.execution.on_screen.procurement.rules import PAPERS
from micro_projects.execution.on_screen.procurement.sealing import MOST_TEXT
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import (
    Form,
    MoneyField,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)


def _build_yes_no_choices(yes: Any, no: Any) -> list[SelectChoice]:
    return [SelectChoice("yes", yes), SelectChoice("no", no)]


class RegisterContractor(Form):
    name = StringField(_l("单位名称"), [required(), at_most(80)])
    credit_code = StringField(
        _l("统一社会信用代码"),
        [required(), at_most(40)],
        description=_l("营业执照或社会组织登记证书上的18位代码。"),
    )
    owner = StringField(
        _l("法定代表人"),
        [required(), at_most(40)],
        description=_l("须与营业执照一致。此项属于国家企业信用信息公示系统的公开信息，也将在本系统公开。"),
    )
    address = StringField(_l("地址"), [required(), at_most(120)])
    phone = StringField(
        _l("对外电话"),
        [required(), at_most(30)],
        description=_l("此号码将公开，请填写单位电话。"),
        filters=[to_half_width],
    )
    holders = TextAreaField(
        _l("持股25%以上的股东"),
        [at_most(400)],
        description=_l(
            "每行一个姓名，如无可不填。信息加密保存，不公开，仅用于核查报价单位之间是否存在关联。"
        ),
    )

    def said(self) -> Registration:
        """Return the entered registration data, with the credit code normalised and shareholders deduplicated."""
        names = [name.strip() for name in (self.holders.data or "").splitlines()]
        return Registration(
            self.name.data,
            credit_code(self.credit_code.data),
            self.address.data,
            self.phone.data,
            self.owner.data,
            tuple(dict.fromkeys(name for name in names if name)),
        )


class Invite(Form):
    text = TextAreaField(
        _l("询价内容"),
        [required(), at_most(2000)],
        description=_l("请写明数量、规格和期限；如仅向一家单位询价，须说明理由。内容将公开。"),
    )
    drawing = DocumentField(_l("图纸"))
    bill = TableField(_l("工程量清单"))
    other = DocumentField(_l("其他材料"))
    opens_at = DateTimeLocalField(
        _l("报价截止及开启时间"), [required()], format=["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"]
    )

    def papers(self) -> dict[str, StoredUpload]:
        uploads = {name: self[name].prepared for name in PAPERS}
        return {name: upload for name, upload in uploads.items() if upload is not None}

    def when(self) -> datetime:
        local_time: datetime = self.opens_at.data
        return local_time.replace(tzinfo=ZONE)


class Quote(Form):
    amount = MoneyField(_l("报价"), [required()])
    days = IntegerField(
        _l("所需天数"),
        [required(), NumberRange(1, 730, _l("请填写1到730之间的天数。"))],
        description=_l("自开始实施之日起计算。"),
    )
    text = TextAreaField(
        _l("包含内容"),
        [at_most(MOST_TEXT), reject_personal_numbers],
        description=_l("请写明是否包含材料、人工、运输和质保；报价开启后与金额一并公开，供公众比较。"),
    )


class Rescope(Form):
    amount = MoneyField(
        _l("追加金额"),
        [Optional()],
        description=_l(
            "追加资金从变更预备金中列支；如更换过承接单位，优先使用未安排的年度资金。如不追加，请留空。"
        ),
    )
    scope = BooleanField(
        _l("同时调整项目内容"), description=_l("现有报价将作废，须按调整后的内容重新邀请报价。")
    )
    reason = TextAreaField(
        _l("调整内容和理由"), [required(), at_most(1000)], description=_l("议事会将据此表决，内容将公开。")
    )


class AwardForm(Form):
    contractor = RadioField(_l("中选单位"), [require_choice()], coerce=int)
    reason = TextAreaField(
        _l("理由"),
        [at_most(1000)],
        description=_l("如仅有一家报价、报价家数不足或未选最低价，须写明理由，理由将公开。"),
    )


class Reason(Form):
    reason = TextAreaField(
        _l("理由"), [required(), at_most(1000), reject_personal_numbers], description=_l("理由将公开。")
    )


class DecideWithdrawal(Form):
    confirmed = RadioField(
        _l("是否撤回"), [require_choice()], choices=_build_yes_no_choices(_l("同意撤回"), _l("不同意撤回"))
    )
    reason = TextAreaField(
        _l("不同意的理由"), [at_most(1000), reject_personal_numbers], description=_l("理由将公开。")
    )


class RepresentativeForm(Form):
    account = SelectField(
        _l("新经办人"),
        [required(), at_most(80)],
        choices=[],
        validate_choice=False,
        description=_l("如列表中没有该人员，请先联系管理员开通账号并授予承接单位角色。"),
        filters=[to_half_width],
    )
    reason = TextAreaField(
        _l("理由"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l("请写明更换依据（如单位的书面委托），确认后将公开。"),
    )


class Start(Form):
    happened_on = RealDayField()


class Resume(Reason):
    happened_on = RealDayField(_l("恢复日期"))


class Suspend(Form):
    happened_on = RealDayField(_l("暂停日期"))
    reason = TextAreaField(_l("理由"), [required(), at_most(1000)], description=_l("理由将公开。"))
    until_on = DateField(_l("预计恢复日期"), [required()], description=_l("到期未恢复的，将公开逾期情况。"))


class Confirm(Form):
    """A confirmation form without fields."""


class EvidenceField(UploadField):
    """An upload field for milestone evidence; `told` holds the photo's time and position metadata."""

    told = exif.NOTHING

    def prepares(self, stream: IO[bytes]) -> StoredUpload:
        """Prepare the upload and save its EXIF time and position in `told`, since stored copies omit them."""
        prepared, self.told = prepare_with_exif(stream)
        return prepared


class EvidenceForm(Form):
    file = EvidenceField(_l("照片或文件"), [required()])
    alt = StringField(
        _l("说明"),
        [required(), at_most(200), reject_personal_numbers],
        description=_l("请用一句话说明照片或文件的内容，说明将公开。"),
    )
    spot = BooleanField(
        _l("公开这张照片的拍摄地点"), description=_l("如不勾选，照片中的位置信息将被删除，任何人均无法查看。")
    )


class RealDay(Form):
    """The day on which work was really finished, as entered with the work or confirmed by its inspector."""

    done_on = DateField(
        _l("实际完成日期"), [Optional()], description=_l("是否逾期按此日期计算，录入日期将一并公开。")
    )

    def ask_to_confirm(self, done_at: datetime | None) -> None:
        """Offer an earlier day for confirmation, or drop the field if there is none."""
        if done_at is None:
            del self.done_on
            return
        self.done_on.description = _l("此日期为事后补录，影响逾期天数。提交即为确认；如实际更晚，请改正。")
        if not self.done_on.raw_data:
            self.done_on.data = done_at.astimezone(ZONE).date()


class Deliver(Form):
    text = TextAreaField(
        _l("完成情况"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )


class DeliverMilestone(Deliver, RealDay):
    """A completed milestone with its real day."""


class Check(Form):
    passed = RadioField(
        _l("现场查验结果"),
        [require_choice()],
        choices=_build_yes_no_choices(_l("合格"), _l("不合格，退回")),
    )
    text = TextAreaField(
        _l("现场情况"),
        [at_most(1000), reject_personal_numbers],
        description=_l("如不合格，须写明原因，原因将公开。"),
    )
    checked_on = RealDayField(_l("查看日期"))
    untrue = BooleanField(
        _l("提交的照片或材料造假"),
        description=_l("仅在退回时勾选。勾选后，先由该单位说明情况，再由街道决定是否暂停其承接项目。"),
    )

    def validate_untrue(self, field: BooleanField) -> None:
        """Reject a result that passes the milestone while marking its evidence as false."""
        if field.data and self.passed.data == "yes":
            raise ValidationError(_l("如材料造假，请在上方选择“不合格，退回”；否则请取消勾选。"))


class Inspect(Check, RealDay):
    photo = PhotoField(_l("现场照片"))
    alt = AltField(of="photo")


class Vary(Form):
    milestone = SelectField(_l("涉及的节点"), [require_choice()], coerce=int)
    direction = RadioField(
        _l("金额变化方式"),
        [require_choice()],
        choices=[
            SelectChoice("more", _l("追加")),
            SelectChoice("less", _l("核减")),
            SelectChoice("same", _l("不变")),
        ],
        default="same",
    )
    amount = MoneyField(_l("变化金额"), [Optional()], description=_l("如金额不变，请留空。"))
    days = IntegerField(
        _l("延长天数"),
        [Optional(), NumberRange(-365, 365, _l("请填写-365到365之间的天数。"))],
        description=_l("缩短期限请填负数，不变请留空。"),
    )
    scope = BooleanField(_l("同时变更项目内容"))
    reason = TextAreaField(_l("理由"), [required(), at_most(1000)], description=_l("理由将公开。"))

    def validate_direction(self, field: RadioField) -> None:
        if field.data != "same" and self.amount.data is None and not self.amount.process_errors:
            raise ValidationError(_l("已选择追加或核减，请在下方填写变化金额；如金额不变，请选择“不变”。"))

    def validate_amount(self, field: MoneyField) -> None:
        if field.data and self.direction.data == "same":
            raise ValidationError(_l("已填写金额，请在上方选择追加或核减。"))


class Reverse(Form):
    BY_BANK = SelectChoice("bank", _l("银行退回，仍须支付给承接单位"))

    cause = RadioField(
        _l("冲回原因"),
        [require_choice()],
        choices=[
            BY_BANK,
            SelectChoice("mistake", _l("错付，对方已退回")),
        ],
    )
    returned_on = RealDayField(_l("款项退回日期"))
    reason = TextAreaField(
        _l("说明"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l(
            "款项退回的，请写明来源；金额有误的，请写明正确金额，以及多付或少付的差额如何结清。内容将公开。"
        ),
    )


class RequestAcceptance(Form):
    text = TextAreaField(_l("完成情况"), [required(), at_most(1000), reject_personal_numbers])
    before = PhotoField(_l("改造前照片"))
    before_alt = AltField(_l("改造前照片说明"), of="before")
    after = PhotoField(_l("改造后照片"))
    after_alt = AltField(_l("改造后照片说明"), of="after")


class Accept(Form):
    accepted_on = RealDayField(_l("验收日期"))
    maintainer = StringField(_l("管养单位"), [required(), at_most(80)])
    signed_by = StringField(
        _l("管养单位签收人"), [required(), at_most(40)], description=_l("填写移交单上的签字人，不公开。")
    )
    signed_on = DateField(_l("签收日期"), [required()])
    in_use_on = DateField(
        _l("启用日期"),
        [Optional()],
        description=_l(
            "如早于验收日期和申请验收的录入日，或不清楚，请留空：届时不公开启用日期，质保期从今天起算。"
        ),
    )
