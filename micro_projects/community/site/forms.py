"""The administrator's forms for the site's identity and pages."""

from __future__ import annotations

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, Field, StringField, TextAreaField

from micro_projects.community.files import storage
from micro_projects.community.files.forms import PhotoField
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.site import rules
from micro_projects.kernel.refusal import Refused
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import Form, ValidationError, at_most


def _check_name(_form: Form, field: Field) -> None:
    """Show the action's refusal of a name beside its field."""
    if not rules.is_plain_name(field.data or ""):
        raise ValidationError(format_refusal(Refused(rules.BAD_NAME)))


class LogoField(PhotoField):
    """A logo, which is decoded and re-encoded like any photo."""

    hint = _l("支持 PNG、JPEG 或 WebP 图片，建议接近正方形，透明部分将显示为白色。")


class IdentityForm(Form):
    programme = StringField(
        _l("本地名称"),
        [at_most(16), _check_name],
        description=_l("如“民生大盆菜”，留空则使用默认名称。更名后，已报备的短信模板须重新报备。"),
    )
    programme_en = StringField(_l("本地名称（英文）"), [at_most(40), _check_name])
    operator = StringField(
        _l("运营单位"),
        [at_most(40)],
        description=_l("负责本站运营和个人信息处理的单位全称，须在上线前填写。"),
    )
    contact = StringField(
        _l("咨询和投诉方式"),
        [at_most(60)],
        description=_l("办公电话、邮箱或地址，将对外公开，须在上线前填写。"),
    )
    icp_number = StringField(_l("ICP 备案号"), [at_most(40)])
    police_number = StringField(_l("公安联网备案号"), [at_most(40)])
    new_logo = LogoField(_l("网站标志"))
    remove_logo = BooleanField(_l("移除当前标志"))

    def read_details(self) -> dict[str, str]:
        return {name: self[name].data or "" for name in rules.DETAILS}

    def read_logo(self) -> bytes | None:
        """Return the new logo, empty bytes to remove the present one, or None to keep it."""
        if upload := self.new_logo.prepared:
            return storage.store().read(upload.token, str(WIDTHS[0]))
        return b"" if self.remove_logo.data else None


class PageForm(Form):
    text = TextAreaField(
        _l("中文内容"),
        [at_most(rules.PAGE_CHARACTERS)],
        description=_l("每行为一个段落，以 # 开头的行显示为小标题，其余内容按原样显示。"),
    )
    text_en = TextAreaField(
        _l("英文内容"), [at_most(rules.PAGE_CHARACTERS)], description=_l("如不填写，英文页面将显示中文内容。")
    )

    def validate_text(self, field: Field) -> None:
        """Refuse English without Chinese, the binding language."""
        if self.text_en.data and not field.data:
            raise ValidationError(_("请填写中文内容；如需撤下，请将两栏全部清空。"))
