"""The examiner's form."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask_babel import gettext as _
from wtforms import RadioField, SelectChoice, TextAreaField
from wtforms.validators import Optional

from micro_projects.community.inbox.disputes import rules
from micro_projects.community.inbox.disputes.records import DisputedRecord, Question
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, require_choice, required


def build_answer_form(record: DisputedRecord, questions: Sequence[Question]) -> Any:
    """Return a form with the outcomes that are possible now, and the facts as last found or else as recorded."""
    dispute = record.dispute
    labels = {key: _(label) for key, label in (rules.OUTCOMES | rules.ENDINGS).items()}
    if dispute.outcome:
        labels["upheld"] = _("记录有误，按本次核查结果更正")
    choices = [SelectChoice(key, labels[key]) for key in record.list_outcomes()]
    # The action explains why an outcome is not, or no longer, possible.
    inputs: dict[str, Any] = {
        "outcome": RadioField(_("核查结果"), [require_choice()], choices=choices, validate_choice=False)
    }
    for question in questions:
        inputs[question.name] = RadioField(
            question.label,
            [Optional()],
            choices=[SelectChoice(value, _(label)) for value, label in question.choices.items()],
            default=dispute.true_facts.get(question.name, question.recorded),
        )
    inputs["answer"] = TextAreaField(
        _("给本人的答复"),
        [required(), at_most(500), reject_personal_numbers],
        default=dispute.answer if dispute.outcome else "",
    )
    return type("AnswerForm", (Form,), inputs)()
