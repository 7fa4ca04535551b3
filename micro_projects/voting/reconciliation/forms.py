"""The form for explaining count differences."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import lazy_gettext as _l
from wtforms import SubmitField, TextAreaField

from micro_projects.voting.reconciliation.rules import LONGEST_EXPLANATION, PILES
from micro_projects.web.forms import Form, at_most, required

_EXPLANATION_HINT = _l("请写明时间、地点、经过和发现方式。说明将按原文公开，请勿填写居民姓名及其投票内容。")
_LABELS = {pile: _l(label) for pile, label in PILES.items()}


class ExplainForm(Form):
    """One explanation for each pile that differs; build it with `asking`."""

    sealed = TextAreaField(
        _LABELS["sealed"],
        validators=[required(), at_most(LONGEST_EXPLANATION)],
        description=_EXPLANATION_HINT,
    )
    paper = TextAreaField(
        _LABELS["paper"], validators=[required(), at_most(LONGEST_EXPLANATION)], description=_EXPLANATION_HINT
    )
    sheets = TextAreaField(
        _LABELS["sheets"],
        validators=[required(), at_most(LONGEST_EXPLANATION)],
        description=_EXPLANATION_HINT,
    )
    submit = SubmitField(_l("提交书面说明"))

    @classmethod
    def asking(cls, piles: Collection[str], known: str = "") -> ExplainForm:
        """Build the form for explaining ballot count discrepancies, with fields only for the counts in `piles`
        (``sealed``, ``paper``, ``sheets``).

        `known` prefills the sheets field with the note left at the end of paper entry.
        """
        form = cls(data={"sheets": known})
        for pile in PILES:
            if pile not in piles:
                delattr(form, pile)
        return form

    def words(self) -> dict[str, str]:
        """Return the explanations, keyed by the count concerned (`sealed`, `paper` or `sheets`)."""
        return {name: field.data for name, field in self._fields.items() if name in PILES}
