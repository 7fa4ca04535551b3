"""Forms for reporting and handling neighbourhood problems."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DateField, IntegerField, RadioField, SelectField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional
from wtforms.widgets import HiddenInput

from micro_projects.community.files.forms import PhotoField
from micro_projects.community.places.map_queries import Edition
from micro_projects.community.places.models import Place
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure.departures.rules import LONGEST_REASON
from micro_projects.neighbourhood.duty_lists.models import ListLine
from micro_projects.neighbourhood.duty_lists.rules import LEVELS, find_best_match
from micro_projects.neighbourhood.problem_reports.rules import DANGER, Spot, suggests_danger
from micro_projects.neighbourhood.service_requests.forms import Report, choices
from micro_projects.neighbourhood.service_requests.rules import DANGER_DAYS, LONGEST
from micro_projects.proposals.locations.forms import SIZES
from micro_projects.proposals.proposal.text_fields import LONGEST_TITLE
from micro_projects.web.converters import discard_if_too_large
from micro_projects.web.formatting import get_place_name
from micro_projects.web.forms import (
    Form,
    MoneyField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


class ProblemReportForm(Report):
    """Form for reporting a neighbourhood problem. A map click arrives as `x`, `y` in an image `width` pixels wide."""

    topic = None
    photo = PhotoField(_l("拍照上传"), description=_l("照片将公开，请勿拍到人脸和门牌号。"))
    text = TextAreaField(
        _l("问题简述"),
        [required(_l("请简要描述问题。")), at_most(LONGEST)],
        description=_l("简单描述即可，如“路灯不亮”。内容将公开，请勿填写姓名、电话和门牌号。"),
    )
    grid = SelectField(_l("问题所在位置"), choices=[], default="")
    duty = SelectField(
        _l("问题类型"),
        choices=[],
        default="",
        description=_l("如不确定，可不选。如随时可能有人受伤，请先拨打 110、120 或社区电话。"),
    )
    dangerous = RadioField(
        _l("目前是否有危险？"),
        [Optional()],
        description=_l("包括可能伤人的情况，以及爆管、水淹、停水等紧急情况。"),
        choices=[
            SelectChoice("yes", _l("有危险，1 个工作日内答复")),
            SelectChoice("no", _l("没有危险，按常规办理")),
        ],
    )
    lon = IntegerField(validators=[Optional()], filters=[discard_if_too_large], widget=HiddenInput())
    lat = IntegerField(validators=[Optional()], filters=[discard_if_too_large], widget=HiddenInput())
    x = IntegerField(validators=[Optional()], filters=[discard_if_too_large])
    y = IntegerField(validators=[Optional()], filters=[discard_if_too_large])
    width = IntegerField(validators=[Optional()])

    def __init__(self, *args: Any, grids: Sequence[Place], duties: Iterable[ListLine], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.duties = list(duties)
        self.grid.choices = [
            SelectChoice("", _("不确定或不止一处")),
            *(SelectChoice(grid.code, get_place_name(grid)) for grid in grids),
        ]
        self.duty.choices = [
            SelectChoice("", _("自动分类")),
            SelectChoice(DANGER, _("有危险，可能伤到人")),
            *(SelectChoice(line.code, line.name) for line in self.duties),
        ]

    def get_duty(self) -> str:
        """Return the chosen category; a confirmed danger overrides it."""
        return DANGER if self.dangerous.data == "yes" else self.duty.data or ""

    def asks_about_danger(self) -> bool:
        """Return whether the text suggests a danger that its category would leave waiting."""
        text = self.text.data or ""
        code = self.duty.data
        if code == DANGER or len(text) > LONGEST or not suggests_danger(text):
            return False
        line = next((duty for duty in self.duties if duty.code == code), None) or find_best_match(
            text, self.duties
        )
        return line is None or line.days != DANGER_DAYS

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the fields, and require an answer about danger where it matters."""
        valid = super().validate(extra_validators)
        if not self.dangerous.data and self.asks_about_danger():
            self.dangerous.errors = [_("尚未提交。请选择一项，再点击“发给社区”。")]
            return False
        return valid

    def press(self, map_: Edition | None) -> None:
        """Convert a click on the map image into the form's longitude and latitude."""
        if map_ is None or self.x.data is None or self.y.data is None:
            return
        image_width = self.width.data if self.width.data in SIZES else SIZES[0]
        per_pixel = map_.drawing.to.width / image_width
        self.mark(*map_.drawing.to.position((self.x.data + 0.5) * per_pixel, (self.y.data + 0.5) * per_pixel))

    def mark(self, lon: int | None, lat: int | None) -> None:
        self.lon.data = lon
        self.lat.data = lat
        self.lon.raw_data = self.lat.raw_data = None  # otherwise the submitted values are rendered

    def spot(self) -> Spot:
        has_position = self.lon.data is not None and self.lat.data is not None
        return Spot((self.lon.data, self.lat.data) if has_position else None, self.grid.data or "")


class ClassifyForm(Form):
    duty = SelectField(_l("对应的清单事项"), [require_choice()], choices=[])

    def __init__(self, *args: Any, duties: Iterable[ListLine], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.duty.choices = choices((line.code, f"{line.name}（{line.unit}）") for line in duties)


class CategoryForm(Form):
    duty = SelectField(_l("问题类型"), [require_choice()], choices=[])

    def __init__(self, *, duties: Iterable[ListLine], **kwargs: Any) -> None:
        super().__init__(prefix="category-", **kwargs)
        lines = ((line.code, line.name) for line in duties)
        self.duty.choices = choices([(DANGER, _("有危险，可能伤到人")), *lines])


class RequestAssistanceForm(Form):
    office = SelectField(_l("协办层级"), [require_choice()], choices=[])

    def __init__(self, *args: Any, levels: Iterable[str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.office.choices = choices((key, _(LEVELS[key])) for key in levels)


class UrgentProjectForm(Form):
    title = StringField(
        _l("项目名称"), [at_most(LONGEST_TITLE)], description=_l("将用于公示和账目，例如“3栋供水主管抢修”。")
    )
    why = TextAreaField(
        _l("须应急办理的原因"),
        [required(), at_most(LONGEST)],
        description=_l("内容将公开，议事会据此决定是否追认。"),
    )
    wish = TextAreaField(_l("须立即采取的措施"), [required(), at_most(LONGEST)])
    kind = SelectField(
        _l("类型"),
        [require_choice()],
        choices=[SelectChoice(key, _l(word)) for key, word in KINDS.items()],
        default="works",
    )
    estimate = MoneyField(_l("费用上限"), [required()], description=_l("从应急预备金中列支。"))
    repaired_on = DateField(_l("抢修日期"), [Optional()], description=_l("最多可早于今天三个工作日。"))
    early_reason = StringField(_l("立项前支出的原因"), [at_most(LONGEST_REASON), reject_personal_numbers])


class AssistanceReportForm(Form):
    text = TextAreaField(
        _l("协办情况"),
        [required(_l("请填写内容，一两句话即可。")), at_most(LONGEST)],
        id="part-text",
        description=_l("内容将公开，由主办单位统一答复。"),
    )
