"""The forms on which a table is uploaded, confirmed and typed in."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from hashlib import sha256
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField, FileRequired
from werkzeug.datastructures import MultiDict
from wtforms import (
    BooleanField,
    Field,
    HiddenField,
    IntegerField,
    SelectChoice,
    SelectField,
    StringField,
    TextAreaField,
)
from wtforms.validators import NumberRange, Optional, ValidationError

from micro_projects.reports.office_tables.layout import SUMMARIES, Layout, find_columns
from micro_projects.reports.office_tables.meanings import (
    LISTINGS,
    UNITS,
    VOCABULARIES,
    find_column_unit,
    find_unit,
    list_meanings,
)
from micro_projects.web.forms import Form, RowsField, at_most, required, to_half_width
lazy from micro_projects.reports.office_tables import texts
lazy from micro_projects.reports.office_tables.figures import parse_number
lazy from micro_projects.reports.office_tables.grid import LONGEST_TEXT, Grid
lazy from micro_projects.reports.office_tables.opening import MOST_ROWS
lazy from micro_projects.reports.office_tables.queries import CellKey
lazy from micro_projects.reports.office_tables.setup import Column, Setup
lazy from micro_projects.reports.office_tables.stacking import MOST_ROWS_BELOW
lazy from micro_projects.reports.office_tables.surroundings import Surroundings
lazy from micro_projects.reports.office_tables.survey import Survey, list_sheets

EDGES = ("heading_first", "heading_last", "body_first", "body_last")
_MOST_ROWS_ABOVE = 40


class UploadForm(Form):
    file = FileField(
        _l("Excel 表格"),
        [FileRequired(_l("请选择 Excel 文件。"))],
        description=_l("上级发来的 .xlsx 原样上传即可，空表或上个月填过的都行，不超过 2 MB。"),
        render_kw={"accept": ".xlsx"},
    )


def _build_row_field(label: Any, presence: Any) -> IntegerField:
    return IntegerField(label, [presence, NumberRange(1, MOST_ROWS + 1)])


class RowsForm(Form):
    """Where the list is. What else the page asks depends on it."""

    heading_first = _build_row_field(_l("表头从第几行"), required())
    heading_last = _build_row_field(_l("表头到第几行"), required())
    body_first = _build_row_field(_l("明细从第几行"), required())
    body_last = _build_row_field(_l("明细到第几行"), required())
    total, opening, cumulative, closing = (
        _build_row_field(_l(label), Optional()) for label in SUMMARIES.values()
    )

    def read_layout(self, grid: Grid) -> Layout | None:
        """Return None, with an error on a field, unless the rows make a list."""
        if [name for name in (*EDGES, *SUMMARIES) if not self[name].validate(self)]:
            return None
        summaries = {name: self[name].data for name in SUMMARIES if self[name].data}
        layout = Layout(*(self[name].data for name in EDGES), summaries)  # type: ignore[call-arg]
        for name, message in _list_faults(layout, grid):
            self[name].errors = [message]
            return None
        return layout


def _list_faults(layout: Layout, grid: Grid) -> Iterator[tuple[str, str]]:
    if layout.heading_last < layout.heading_first:
        yield "heading_last", _("不能小于开始的行号。")
    if not layout.heading_last < layout.body_first <= _MOST_ROWS_ABOVE:
        yield "body_first", _("明细须在表头下方，并在第%(row)d行之前开始。", row=_MOST_ROWS_ABOVE + 1)
    if layout.body_last < layout.body_first:
        yield "body_last", _("不能小于开始的行号。")
    if len(find_columns(grid, layout.heading)) < 2:
        yield "heading_first", _("这几行里没有表头。请对照表格左侧的行号。")
    for name, row in layout.summaries.items():
        is_apart = row not in layout.body and [*layout.summaries.values()].count(row) == 1
        if not (is_apart and layout.heading_last < row <= layout.body_last + MOST_ROWS_BELOW):
            yield name, _("须是表头下方、明细之外的单独一行。")


class SetupForm(RowsForm):
    """`build_setup_form` adds the fields for each column, word, text and picture."""

    name = StringField(_l("表格名称"), [required(), at_most(40)])
    sheet = SelectField(_l("工作表"))
    sheet_shown = HiddenField()
    listing = SelectField(
        _l("每一行是"), choices=[SelectChoice(key, _l(listing.label)) for key, listing in LISTINGS.items()]
    )
    listing_shown = HiddenField()
    span = SelectField(
        _l("列出哪些"),
        choices=[
            SelectChoice("year", _l("本年度的全部，截至所选月份")),
            SelectChoice("month", _l("只列所选月份立项、收支或移交的")),
        ],
    )

    with_earlier_years = BooleanField(_l("也列出往年项目在本年的付款或移交"))

    survey: Survey
    surroundings: Surroundings
    is_reviewed = False
    """Whether the clerk has seen every question. Other rows or another sheet bring new ones."""

    def validate(self, extra_validators: Any = None) -> bool:
        is_valid = super().validate(extra_validators)
        is_valid = self.read_layout(self.survey.grid) is not None and is_valid
        meanings = list_meanings(self.survey.listing)
        for_all = find_unit(" ".join(self.read_texts().values()))
        for column in self.survey.columns:
            meaning, unit = meanings.get(self[f"meaning_{column.index}"].data), self[f"unit_{column.index}"]
            if meaning and meaning.needs_unit and not unit.data:
                unit.errors, is_valid = [_("表上没有写明，请选择金额单位。")], False
            elif meaning and meaning.needs_unit:
                stated = find_column_unit(self.survey.headings[column.index]) or for_all * (
                    meaning.kind == "money"
                )
                if not unit.data.startswith(stated):
                    unit.errors, is_valid = (
                        [_("与表上写明的单位不符。确实不同的，请在这一列的表头写明单位。")],
                        False,
                    )
        if is_valid and not self.is_reviewed:
            self.form_errors.append(_("已按您的修改重新识别。请再核对各列和表外的文字，然后保存。"))
        return is_valid and self.is_reviewed

    def read_setup(self) -> Setup:
        survey, meanings = self.survey, list_meanings(self.survey.listing)
        columns = []
        for column in survey.columns:
            meaning = self[f"meaning_{column.index}"].data
            unit = self[f"unit_{column.index}"].data if meaning and meanings[meaning].needs_unit else ""
            columns.append(replace(column, meaning=meaning, unit=unit))
        words = {
            value: self[f"word_{value}"].data or ours
            for vocabulary, values in VOCABULARIES.items()
            if any(column.meaning == vocabulary for column in columns)
            for value, ours in values.items()
        }
        return Setup(
            survey.listing,
            self.span.data == "month",
            self.with_earlier_years.data and LISTINGS[survey.listing].spans_years,
            survey.layout,
            columns,
            words,
            self.surroundings.list_corrections(self.read_texts()),
        )

    def read_texts(self) -> dict[str, str]:
        return {
            text.key: text.original
            if f"keep_{text.key}" in self and self[f"keep_{text.key}"].data
            else (self[f"text_{text.key}"].data or "").replace("\r\n", "\n").strip("\n")
            for text in self.surroundings.texts
        }

    def read_pictures(self) -> list[str]:
        return [key for key in self.surroundings.pictures if self[f"picture_{key}"].data]


def build_setup_form(survey: Survey, name: str, posted: Mapping[str, str]) -> SetupForm:
    """Return the form with the survey's proposals, and those posted answers that are still about the same thing."""
    surroundings = Surroundings(survey)
    fields, proposals = _declare_fields(survey, surroundings)
    is_monthly = survey.earlier.is_monthly if survey.earlier else LISTINGS[survey.listing].is_monthly
    shown = {"sheet_shown": survey.sheet.title, "listing_shown": survey.listing}
    shown |= {f"heading_{column.index}": _sign(survey.listing, column.heading) for column in survey.columns}
    proposals |= {edge: getattr(survey.layout, edge) for edge in EDGES} | dict(survey.layout.summaries)
    proposals |= {"name": name, "sheet": survey.sheet.title, "listing": survey.listing}
    proposals["span"] = "month" if is_monthly else "year"
    answers = dict(posted)
    if posted.get("sheet_shown") == survey.sheet.title:
        proposals = {key: value for key, value in proposals.items() if not key.startswith("picture_")}
    else:
        answers = {key: posted[key] for key in ("csrf_token",) if key in posted}
    if answers.get("listing_shown") != survey.listing:
        answers.pop("span", None)
        answers["with_earlier_years"] = "y" * survey.proposes_earlier_years
    for column in survey.columns:
        if posted.get(f"heading_{column.index}") != shown[f"heading_{column.index}"]:
            answers.pop(f"meaning_{column.index}", None)
            answers.pop(f"unit_{column.index}", None)
    formdata = MultiDict({key: str(value) for key, value in (proposals | answers | shown).items()})
    form: SetupForm = type("SetupForm", (SetupForm,), fields)(formdata=formdata)
    form.sheet.choices = [SelectChoice(sheet, sheet) for sheet in list_sheets(survey.opened)]
    form.survey, form.surroundings = survey, surroundings
    form.is_reviewed = all(key in answers for key in proposals if key.startswith(("meaning_", "text_")))
    return form


def _declare_fields(survey: Survey, surroundings: Surroundings) -> tuple[dict[str, Field], dict[str, object]]:
    """Return the fields that depend on the sheet, and what is proposed for them."""
    fields: dict[str, Field] = {}
    proposals: dict[str, object] = {}
    units = [
        SelectChoice("", _("请选择单位")),
        *(SelectChoice(key, _(unit.label)) for key, unit in UNITS.items()),
    ]
    for column in survey.columns:
        choices = [
            SelectChoice(key, _(meaning.label), render_kw={"data-amount": "1"} if meaning.needs_unit else {})
            for key, meaning in list_meanings(survey.listing).items()
            if key != "formula" or column.formula
        ]
        heading = texts.show("/".join(survey.headings[column.index]))
        fields[f"heading_{column.index}"] = HiddenField()
        fields[f"meaning_{column.index}"] = SelectField(
            heading, choices=[SelectChoice("", _("留空")), *choices]
        )
        fields[f"unit_{column.index}"] = SelectField(_("“%(column)s”的单位", column=heading), choices=units)
        proposals |= {f"meaning_{column.index}": column.meaning, f"unit_{column.index}": column.unit}
    for vocabulary, values in VOCABULARIES.items():
        words = survey.propose_words(vocabulary)
        for value, ours in values.items():
            fields[f"word_{value}"] = StringField(_(ours), [at_most(30)])
            proposals[f"word_{value}"] = words.get(value, ours)
    for text in surroundings.texts:
        label = _describe_position(text.key)
        presence = [required()] if text.key in surroundings.fixed_texts else []  # a column needs its heading
        fields[f"text_{text.key}"] = RowsField(
            label, [*presence, at_most(LONGEST_TEXT), _reject_unknown_placeholders]
        )
        proposals[f"text_{text.key}"] = text.proposed
        if text.original and text.proposed != text.original:
            fields[f"keep_{text.key}"] = BooleanField(_("保留原文"), description=text.original)
    for key in surroundings.pictures:
        fields[f"picture_{key}"] = BooleanField(_("保留%(cell)s处的图片", cell=key))
        if not survey.old_values:  # in a table that was handed in, it may be a seal
            proposals[f"picture_{key}"] = "y"
    return fields, proposals


def _describe_position(key: str) -> str:
    if key[0].isupper():
        return str(_("单元格 %(cell)s", cell=key))
    return str(_("页眉") if "Header" in key else _("页脚") if "Footer" in key else _("工作表名称"))


def _reject_unknown_placeholders(_form: Form, field: Field) -> None:
    if unknown := texts.list_unknown(field.data or ""):
        raise ValidationError(_("没有“%(name)s”这个占位符。可用的列在本节开头。", name=unknown[0][:20]))


def _sign(*parts: object) -> str:
    return sha256(repr(parts).encode()).hexdigest()[:12]


def name_typed_field(key: CellKey) -> str:
    """A name that stays the same when rows come or go while the page is open."""
    return f"cell_{_sign(*key)}"


def build_typing_form(
    rows: Mapping[tuple[int, str], str], cells: Mapping[CellKey, Column], held: Mapping[str, object]
) -> Form:
    """Return a form with a field for each cell of these labelled rows. `held` is by field name."""
    fields = {}
    for cell, column in cells.items():
        caption = f"{rows[cell[:2]]} · {texts.show(column.heading)}"
        fields[name_typed_field(cell)] = (
            StringField(caption, [Optional(), _require_number], filters=[to_half_width])
            if column.meaning == "typed_number"
            else TextAreaField(caption, [at_most(500)])
        )
    form: Form = type("TypingForm", (Form,), fields)(data=held)
    return form


def _require_number(_form: Form, field: Field) -> None:
    if parse_number(field.data) is None:
        raise ValidationError(_("请只填数字，不带单位，例如 120 或 1.5。"))
