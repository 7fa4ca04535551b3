"""Forms for professional opinions. They validate input format only."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional, StopValidation

from micro_projects.community.files.forms import UploadField
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.price_rows import PRICES, Item, read_prices
from micro_projects.deliberation.discussion.opinions.review_actions import LUMP_SUM
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.text import adds_nothing
from micro_projects.proposals.proposal.forms import yes_no
from micro_projects.tables.workbook import pasted
from micro_projects.web import import_choices, import_feedback, import_questions
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import (
    Form,
    RealDayField,
    RowsField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


class ItemsField(RowsField):
    """Text field for a price's line items, one per line. Validation parses them into `items`."""

    def __init__(self, label: Any = None, validators: Any = None, **kwargs: Any) -> None:
        kwargs.setdefault(
            "description",
            _l("每行一项：名称，单位，数量，单价（元）。可从表格直接粘贴，总价自动计算。"),
        )
        super().__init__(label, validators, **kwargs)
        self.items: Sequence[Item] = ()
        self.asked: import_questions.ColumnQuestions | None = None
        """Questions to show the user about unrecognised column headings."""
        self._accepts_total = False

    def accept_total(self) -> None:
        """Also take a single amount, as screening does under the simplified procedure."""
        self._accepts_total = True
        self.description = _l("可仅填写总价，也可每行填写一项：名称，单位，数量，单价。")

    def pre_validate(self, form: Any) -> None:
        """Parse the entered lines into `items`, raising `StopValidation` for the first invalid one."""
        if not (self.data or "").strip():
            return
        if self._accepts_total and len(self.data.split()) == 1:
            with suppress(Refused):
                self.items = [Item(*LUMP_SUM, 1000, Money.parse(self.data))]
                return
        choices = import_choices.read_column_choices(PRICES)
        try:
            parsed = read_prices(pasted(self.data), choices)
        except Refused as refused:
            self.asked = import_questions.build_column_questions(PRICES, refused, choices)
            raise StopValidation(format_refusal(refused)) from refused
        guessed = any(column.guessed for layout in parsed.layouts for column in layout.columns)
        if choices or guessed:
            self.asked = import_questions.build_column_questions(PRICES, parsed, choices)
        if guessed:  # this form has no preview in which to check a guess
            raise StopValidation(import_feedback.note(parsed.notes[0]))
        self.items = [row.cells["row"] for row in parsed.rows]
        if parsed.faults:
            raise StopValidation(import_feedback.fault(parsed.faults[0]))


class BaseOpinionForm(Form):
    capacity = RadioField(
        _l("意见出具人"),
        [require_choice()],
        choices=[SelectChoice(code, _l(opinion_rules.CAPACITIES[code])) for code in opinion_rules.RECORDED],
        default="officer",
    )
    given_by = StringField(
        _l("姓名或单位"),
        [Optional(), at_most(80), reject_personal_numbers],
        description=_l("此项将公开，专员本人出具时无需填写。"),
    )
    happened_on = RealDayField(_l("出具日期"))
    document = UploadField(_l("附件"), [Optional()])

    def validate_given_by(self, field: StringField) -> None:
        """Reject another person's name when the opinion is marked as the officer's own."""
        is_own_name = adds_nothing(field.data, get_actor().name, "本人", "专员本人", "街道专员")  # zh only
        if self.capacity.data == "officer" and not is_own_name:
            raise StopValidation(
                _l("已填写他人姓名或单位，请在上方选择意见出具人；如为专员本人出具，请清空本栏。")
            )


class LegalityForm(BaseOpinionForm):
    favourable = RadioField(_l("是否合法"), [require_choice()], choices=yes_no(_l("合法"), _l("不合法")))
    explanation = TextAreaField(
        _l("说明"),
        [Optional(), at_most(rules.LONGEST_ANSWER)],
        description=_l("如不合法，须写明违反的条款和修改建议，内容将公开。"),
    )


class FeasibilityForm(BaseOpinionForm):
    favourable = RadioField(_l("是否可行"), [require_choice()], choices=yes_no(_l("可行"), _l("不可行")))
    explanation = TextAreaField(
        _l("说明"),
        [Optional(), at_most(rules.LONGEST_ANSWER)],
        description=_l("如不可行，须写明原因和修改建议，内容将公开。"),
    )


class PriceForm(BaseOpinionForm):
    items = ItemsField(_l("分项"), [required(_l("请至少填写一项。"))])
    explanation = TextAreaField(
        _l("说明"),
        [Optional(), at_most(rules.LONGEST_ANSWER)],
        description=_l("请注明单价来源（询价、信息价或以往合同），内容将公开。"),
    )


FORMS = {"legality": LegalityForm, "feasibility": FeasibilityForm, "price": PriceForm}


class QuotationForm(Form):
    who = StringField(_l("报价方"), [required(), at_most(80)])
    happened_on = RealDayField(_l("报价日期"))
    items = ItemsField(_l("分项"), [required(_l("请至少填写一项。"))])
    text = TextAreaField(_l("说明"), [Optional(), at_most(rules.LONGEST_ANSWER)])
