"""The forms for raising and deciding disputes."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, TextAreaField
from wtforms.fields import SelectChoice

from micro_projects.deliberation.council.disputes.rules import OUTCOMES, SUBJECTS
from micro_projects.deliberation.council.paper_records.forms import ReturnForm
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, require_choice, required


class DisputeForm(ReturnForm):
    about = RadioField(
        _l("哪项记录不实"),
        choices=[SelectChoice(key, _l(label)) for key, label in SUBJECTS.items()],
        default="own",
    )


class DisputeDecisionForm(Form):
    outcome = RadioField(
        _l("核查结果"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in OUTCOMES.items()],
    )
    answer = TextAreaField(_l("询问对象和查阅的材料"), [required(), at_most(500), reject_personal_numbers])

    def offer(self, outcomes: Sequence[str]) -> None:
        self.outcome.choices = [SelectChoice(key, _l(OUTCOMES[key])) for key in outcomes]
