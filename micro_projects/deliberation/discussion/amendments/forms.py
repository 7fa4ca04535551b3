"""The form for an author's answer to a merge offer."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import HiddenField, TextAreaField

from micro_projects.web.forms import Form, at_most, reject_personal_numbers

LONGEST = 500


class AnswerMergeForm(Form):
    proposal = HiddenField()
    reason = TextAreaField(
        _l("不同意的理由"),
        [at_most(LONGEST), reject_personal_numbers],
        description=_l("仅不同意时须填写，理由将公开。"),
    )
    agreed = HiddenField()
    """``yes`` or ``no``, from the button that was clicked."""
