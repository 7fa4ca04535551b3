"""The form for creating an exclusive group."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import SelectChoice, SelectMultipleField, StringField, SubmitField
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, required


class GroupForm(Form):
    proposals = SelectMultipleField(
        _l("选择互斥的提案"),
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
        validate_choice=False,
        choices=[],
    )
    reason = StringField(
        _l("互斥原因"),
        [required(), at_most(60), reject_personal_numbers],
        description=_l("例如位于同一地点，或属于同一事项的两种方案。"),
    )
    submit = SubmitField(_l("设为互斥"))

    def offer(self, proposals: Sequence[Proposal]) -> None:
        self.proposals.choices = [
            SelectChoice(
                proposal.code, _("%(title)s，估价%(cost)s", title=proposal.title, cost=proposal.estimate)
            )
            for proposal in proposals
        ]
