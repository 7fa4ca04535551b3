"""Forms for importing a ledger and continuing or withdrawing its projects."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import HiddenField, RadioField, StringField
from wtforms.fields import SelectChoice

from micro_projects.web.forms import (
    FileOrRows,
    Form,
    at_most,
    pasted_rows,
    reject_personal_numbers,
    require_choice,
    required,
)


class UploadForm(Form):
    """A ledger as a file, as pasted rows, or as the token of an earlier upload."""

    file = FileField(
        _l("表格文件"),
        [FileOrRows(_l("请选择表格文件。"))],
        description=_l("可直接使用现有台账，至少须包含项目名称、预算金额和进展情况。"),
        render_kw={"accept": ".xlsx,.xls,.ods,.csv,.txt"},
    )
    pasted = pasted_rows()
    token = HiddenField()


class OpeningForm(Form):
    source = RadioField(
        _l("项目资金来源"),
        [require_choice()],
        choices=[
            SelectChoice("budget", _l("本年度资金：已付部分一并扣减")),
            SelectChoice("own", _l("此前另行安排的资金：不占用本年度资金")),
        ],
    )


class ReviewForm(OpeningForm):
    reason = StringField(
        _l("核对依据（将公开）"),
        [required(), at_most(200), reject_personal_numbers],
        id="review-reason",
        description=_l("例如立项批文、资金文件的文号。"),
    )


class WithdrawForm(Form):
    reason = StringField(_l("撤回理由（将公开）"), [required(), at_most(200), reject_personal_numbers])
