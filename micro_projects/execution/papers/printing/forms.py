"""The form on which an office uploads its template."""

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField, FileRequired

from micro_projects.web.forms import Form


class TemplateForm(Form):
    file = FileField(
        _l("Word 模板"),
        [FileRequired(_l("请选择 Word 文件。"))],
        description=_l(
            "Word 或 WPS 保存的 .docx 文件，不超过 2 MB。链接和批注会被去除，页码以外的域变为普通文字。"
        ),
        render_kw={"accept": ".docx"},
    )
