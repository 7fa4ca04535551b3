"""Delivery and acceptance forms for services and goods."""

from __future__ import annotations

from typing import Any

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import (
    DateField,
    FieldList,
    FormField,
    HiddenField,
    IntegerField,
    StringField,
    TextAreaField,
)
from wtforms.validators import NumberRange, Optional

from micro_projects.community.files.forms import UploadField
from micro_projects.execution.on_screen.services_and_goods.rules import LINE_LABELS, DeliveredItem, Feedback
from micro_projects.execution.project.forms import Accept, Deliver, DeliverMilestone
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    required,
)

USUAL_ROWS = 8
MAX_ROWS = 50
MAX_COUNT = 1_000_000
_SATISFIED_NEEDED = Refusal(
    "satisfied_needed", N_("未填写满意人数。"), N_("请填写满意人数；如没有问过参加者，两项均请留空。"), 422
)


class Row(Form):
    """A row of a list. A blank row is ignored; any other is validated in full."""

    class Meta(Form.Meta):
        """The enclosing form carries the CSRF token."""

        csrf = False

    def is_blank(self) -> bool:
        return not any(
            field.data or any(isinstance(raw, str) and raw.strip() for raw in field.raw_data or ())
            for field in self
            if not isinstance(field, HiddenField)
        )

    def validate(self, extra_validators: Any = None) -> bool:
        return self.is_blank() or super().validate(extra_validators)


def pad_rows(rows: FieldList) -> None:
    """Append blank rows: a few, or as many as are allowed if the URL asks for `more`."""
    while len(rows) < (MAX_ROWS if "more" in request.args else USUAL_ROWS):
        rows.append_entry()


class LineRow(Row):
    """A session or a delivered item; `DeliverLines` labels it for the project's kind."""

    delivered_on = DateField(validators=[required()])
    title = StringField(validators=[required(), at_most(80), reject_personal_numbers])
    quantity = IntegerField(validators=[required(), NumberRange(1, MAX_COUNT)])
    sign_in_sheet = UploadField(
        _l("签到表"), description=_l("不公开，仅工作人员和审计员可查看。如有多页，请合并为一个 PDF 文件。")
    )
    sheet_file_id: int | None = None
    """Set once the sheet is attached to the project."""


class DeliverLines(DeliverMilestone):
    """A completed milestone with its sessions or items."""

    lines = FieldList(FormField(LineRow), max_entries=MAX_ROWS)

    def __init__(self, kind: str, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        pad_rows(self.lines)
        if self.done_on is not None:
            self.done_on.description = _("如不填写，按上面最后一个日期计算是否逾期。")
        self.lines.label.text = _(LINE_LABELS[kind].caption)
        for row in self.lines:
            for name in ("delivered_on", "title", "quantity"):
                row[name].label.text = _(getattr(LINE_LABELS[kind], name))
            if kind != "service":
                del row.form.sign_in_sheet

    def read_lines(self) -> list[DeliveredItem]:
        return [
            DeliveredItem(row.delivered_on.data, row.title.data, row.quantity.data, row.sheet_file_id)
            for row in (entry.form for entry in self.lines)
            if not row.is_blank()
        ]


class FeedbackFields(Form):
    asked = IntegerField(
        _l("反馈人数"),
        [Optional(), NumberRange(0, MAX_COUNT)],
        description=_l("如询问过参加者是否满意（举手或填表均可），请填写人数；没有问过的，请留空。"),
    )
    satisfied = IntegerField(_l("满意人数"), [Optional(), NumberRange(0, MAX_COUNT)])

    def read_feedback(self) -> Feedback:
        """Return the entered counts, which are zero if nobody was asked."""
        require(not self.asked.data or self.satisfied.data is not None, _SATISFIED_NEEDED)
        return Feedback(self.asked.data or 0, self.satisfied.data or 0)


class RequestServiceAcceptance(Deliver, FeedbackFields):
    """A provider's request to accept a service."""


class AcceptService(Form):
    """The acceptance of a service, which has nothing to hand over."""

    accepted_on = RealDayField(_l("验收日期"))
    reason = TextAreaField(
        _l("验收意见"),
        [at_most(500), reject_personal_numbers],
        description=_l("如满意率未达标但仍予通过验收，须写明理由，理由将公开。"),
    )


class AcceptGoods(Accept):
    """The acceptance of goods and their handover to a custodian."""

    maintainer = StringField(_l("保管单位"), [required(), at_most(80)])
    signed_by = StringField(
        _l("保管人"), [required(), at_most(40)], description=_l("填写移交单上的签字人，不公开。")
    )
