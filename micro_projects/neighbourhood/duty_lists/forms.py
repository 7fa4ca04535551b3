"""Forms for duty and service lists."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import RadioField
from wtforms.fields import SelectChoice

from micro_projects.neighbourhood.duty_lists.rules import RATINGS
from micro_projects.web.forms import FileOrRows, Form, pasted_rows, require_choice


class ListFile(Form):
    file = FileField(
        _l("清单文件"),
        [FileOrRows(_l("请选择清单文件，或粘贴表格内容。"))],
        description=_l("可直接上传电子表格文件；新版将替换整份清单，旧版保留备查。"),
    )
    pasted = pasted_rows()


class Rating(Form):
    word = RadioField(
        _l("如您使用过这项服务，请作出评价"),
        [require_choice()],
        choices=[SelectChoice(key, _l(word)) for key, word in RATINGS.items()],
    )
