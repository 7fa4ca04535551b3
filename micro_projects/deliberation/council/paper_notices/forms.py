"""The form for a session that was announced on paper and has been held."""

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    DateTimeLocalField,
    SelectMultipleField,
    StringField,
    TextAreaField,
)
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files.forms import UploadField
from micro_projects.deliberation.council.paper_notices.rules import PaperNotice
from micro_projects.deliberation.council.paper_records.forms import TIME_FORMATS
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, required


class PaperNoticeForm(Form):
    starts_at = DateTimeLocalField(_l("开会时间"), [required()], format=TIME_FORMATS)
    venue = StringField(_l("地点"), [required(), at_most(120), reject_personal_numbers])
    # It opens empty: today would be taken for a notice that was too short.
    announced_on = DateField(_l("发出通知的日期"), [required()])
    scan = UploadField(
        _l("通知的照片或截图"), description=_l("张贴的通知、群里的通知均可。文件不公开，议事会成员可以查看。")
    )
    motions = SelectMultipleField(
        _l("会上表决的事项"),
        validate_choice=False,  # the action explains one that has gone
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )
    topics = TextAreaField(
        _l("其他议题"),
        [at_most(800), reject_personal_numbers],
        description=_l("每行一项。"),
        render_kw={"rows": 2},
    )
    committee = BooleanField(_l("这是常务委员会的会议"))

    def read_notice(self) -> PaperNotice:
        return PaperNotice(self.starts_at.data.replace(tzinfo=ZONE), self.venue.data, self.announced_on.data)

    def read_topics(self) -> list[str]:
        return [line.strip() for line in (self.topics.data or "").splitlines() if line.strip()]


class HeldMeetingForm(PaperNoticeForm):
    """The first entry, which needs the notice itself."""

    scan = UploadField(
        _l("通知的照片或截图"),
        [required(_l("请上传通知的照片或截图。"))],
        description=_l("张贴的通知、群里的通知均可。文件不公开，议事会成员可以查看。"),
    )
