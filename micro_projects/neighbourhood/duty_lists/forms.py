"""Forms for duty and service lists."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import RadioField
from wtforms.fields import SelectChoice

from micro_projects.neighbourhood.duty_lists.rules import RATINGS
from micro_projects.web.forms import FileOrRows, Form, pasted_rows, require_choice


class ListFile(Form):
    """Form for uploading or pasting a list."""

    file = FileField(
        _l("清单文件"),
        [FileOrRows(_l("请选择清单文件，或者粘贴表格里的行。"))],
        description=_l("表格软件里的原文件就行；整份换成新的一版，旧的留着可查。"),
    )
    pasted = pasted_rows()


class Rating(Form):
    """Form for rating a service."""

    word = RadioField(
        _l("您用过吗？觉得怎么样？"),
        [require_choice()],
        choices=[SelectChoice(key, _l(word)) for key, word in RATINGS.items()],
    )
