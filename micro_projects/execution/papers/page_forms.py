"""The forms of the papers page: any number of papers, and the answers about them."""

from collections.abc import Sequence
from typing import Any

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import (
    HiddenField,
    RadioField,
    SelectChoice,
    StringField,
)
from wtforms.validators import Optional

from micro_projects.execution.facts.outcomes import RULES, Outcome
from micro_projects.execution.money.invoices.forms import fill_empty_fields
from micro_projects.execution.papers.fields import Part
from micro_projects.execution.papers.forms import PaperForm
from micro_projects.execution.papers.models import Paper
from micro_projects.web.forms import Form, at_most, reject_personal_numbers
lazy from micro_projects.execution.papers.outcome_actions import Answer


class ReasonForm(Form):
    reason = StringField(_l("理由"), [at_most(200), reject_personal_numbers], default="")


class EntryForm(ReasonForm):
    """The papers on a page. `button` is ``enter``, ``draft``, ``print``, ``withdraw``, or asks for more fields.

    A paper that was left as it was offered is ignored.
    """

    button = HiddenField(default="enter")
    parts: Sequence[PaperForm] = ()
    particulars: Form | None = None
    """What only the printed form says."""
    _is_valid: bool | None = None

    def is_shown_again(self) -> bool:
        """Take in a submission, and return whether it only asks for more fields or has invoices to show."""
        is_valid = self.validate()
        return not self._is_sent or (is_valid and any(part.awaits_look for part in self.parts))

    @property
    def _is_sent(self) -> bool:
        return self.button.data in ("enter", "draft", "print", "withdraw")

    def validate(self, extra_validators: Any = None) -> bool:
        """Store every upload, once and whatever else is wrong."""
        if self._is_valid is None:
            self._is_valid = super().validate(extra_validators)
            self._is_valid &= self.particulars is None or self.particulars.validate()
            self._is_valid &= self.button.data == "withdraw" or self._validate_parts()
        return self._is_valid

    def _validate_parts(self) -> bool:
        """A missing supplier or price is taken from the paper before."""
        for part in self.parts:
            part.validate()
            if part.has_receipts:
                fresh = (upload.photo for upload in part.scans.uploads if not upload.photo.came_back)
                part.fill_from_invoices(upload.invoice_reading for upload in fresh)
        if not self._is_sent or any(part.awaits_look for part in self.parts):
            return True
        is_valid, party, price = True, None, None
        for part in (part for part in self.parts if part.is_used):
            if part.has_receipts:
                part.fill_from_rows()
            if (part.kind.names_supplier or part.kind.pays) and not (part.kind.is_claim or part.chosen):
                fill_empty_fields(part, party=party)
                party = part.party.data
            if part.kind.lines == "quotations":
                price = part.amount.data
            elif part.kind.code == "contract":
                fill_empty_fields(part, amount=price)
            is_valid &= part.check(is_draft=self.button.data != "enter")
        return is_valid


class QuestionForm(Part):
    """Whether the paper that could explain an outcome exists, and any explanation."""

    exists = RadioField(validators=[Optional()])
    explanation = StringField(_l("说明"), [at_most(200), reject_personal_numbers], default="")

    @classmethod
    def build(cls, paper: Paper, outcome: Outcome, *, is_published: bool) -> QuestionForm:
        """A question that was not on the submitted page keeps its stored answer."""
        prefix = f"q{paper.id}-{outcome.code}-"
        stored = next((answer for answer in paper.answers if answer.code == outcome.code), None)
        is_absent = stored.is_absent if stored else None
        data = {
            "exists": {True: "no", False: "yes", None: None}[is_absent],
            "explanation": stored and stored.explanation,
        }
        is_posted = any(name.startswith(prefix) for name in request.form)
        form = cls(prefix=prefix, data=data, **({} if is_posted else {"formdata": None}))
        form.paper, form.outcome, form.is_published = paper, outcome, is_published
        if outcome.is_missing or (is_absent and not is_published):
            form.exists.label.text = _("有没有%(paper)s？", paper=_(RULES[outcome.code].missing))
            form.exists.choices = [
                SelectChoice("yes", _("有或将会有，稍后补录")),
                SelectChoice("no", _("没有，将公开为“%(breach)s”", breach=_(RULES[outcome.code].breach))),
            ]
        else:
            del form["exists"]
        return form

    @property
    def lacks_answer(self) -> bool:
        return RULES[self.outcome.code].needs_answer and "exists" in self and not self.exists.data

    def to_answer(self) -> Answer:
        is_absent = self.exists.data == "no" if "exists" in self and self.exists.data else None
        return Answer(self.paper, self.outcome.code, is_absent, self.explanation.data or "")


class AnswersForm(ReasonForm):
    """The questions on a page, with the reason for returning papers."""

    questions: Sequence[QuestionForm] = ()

    def validate(self, extra_validators: Any = None) -> bool:
        return all(
            [super().validate(extra_validators), *(question.validate() for question in self.questions)]
        )

    def list_answers(self) -> list[Answer]:
        return [question.to_answer() for question in self.questions]
