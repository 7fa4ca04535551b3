"""Forms for a ballot and for a motion to void a round."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict
from wtforms import (
    Field,
    SelectChoice,
    SelectField,
    SelectMultipleField,
    StringField,
    SubmitField,
    TextAreaField,
)
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.kernel import text
from micro_projects.kernel.refusal import require
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import ballot_rules
from micro_projects.voting.rounds.rules import CITABLE_GROUNDS, GROUNDS
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, required

BESIDE = "at-"
"""Name prefix of the rank or points field beside a project; the project code follows it."""
WORD = 60
"""Maximum length of the voter's optional check word."""


@dataclass(frozen=True, slots=True)
class BallotPageState:
    """The ballot page's fields besides the ticks: ranks or points, list order, filter and comparison."""

    beside: Mapping[str, str] = field(default_factory=dict)
    """Project code → the rank or points typed for it (ranked and points ballots)."""
    order: str = ""
    """The order in which this page lists the projects, carried along so that it does not change between requests."""
    do: str = ""
    """The button clicked: ``filter``, ``compare`` or ``choose``; anything else continues to the next step."""
    words: str = ""
    grid: str = ""
    kind: str = ""
    cost: str = ""
    """Maximum cost; with `words`, `grid` and `kind` it forms the list filter."""
    compared: tuple[str, ...] = ()
    sheet: str = ""
    """Random token of the review page. Submitting the same page twice yields the same receipt."""


def _parse_page_state(form_data: Any) -> BallotPageState:
    """Parse a submitted ballot's choices, order, filter and comparison.

    Project codes are validated later, by the ballot rules.
    """
    ranks_or_points = {name[len(BESIDE) :]: form_data[name] for name in form_data if name.startswith(BESIDE)}
    fields = {
        name: text.clean_line(form_data.get(name, ""))
        for name in ("do", "words", "grid", "kind", "cost", "sheet")
    }
    return BallotPageState(
        ranks_or_points, form_data.get("order", ""), compared=tuple(form_data.getlist("compared")), **fields
    )


@dataclass(frozen=True, slots=True)
class SubmittedBallot:
    """A submitted ballot, parsed without WTForms because casting does not need to render the form."""

    page: BallotPageState
    choices: tuple[str, ...]
    word: str
    change: bool = False
    """Whether the voter asked to go back and change the choices."""

    @classmethod
    def of(cls, sent: MultiDict[str, str]) -> SubmittedBallot:
        change = sent.get("change", "") not in SubmitField.false_values
        return cls(
            _parse_page_state(sent),
            tuple(sent.getlist("choices")),
            text.clean_line(sent.get("word", "")),
            change,
        )

    def ballot(self, form: str) -> Ballot:
        if form == "ranked":
            return ballot_rules.ranked_as_typed(self.page.beside)
        if form == "points":
            return ballot_rules.points_as_typed(self.page.beside)
        return Ballot(self.choices)

    def own_word(self) -> str:
        """Return the optional word that the voter chose for recognising their ballot."""
        require(len(self.word) <= WORD, ballot_rules.LONG_WORD, most=WORD)
        return self.word


class _PageField(Field):  # type: ignore[misc]  # the library has no types
    def process(self, formdata: Any, data: Any = None, extra_filters: Any = None) -> None:
        self.data = BallotPageState() if formdata is None else _parse_page_state(formdata)


class BallotForm(Form):
    """A ballot of any form, as entered. The choices are validated by `ballot_rules`, not by the form.

    Ticked projects (approval, budgeted) are in `choices`; ranks and points are in `page.data.beside`.
    """

    choices = SelectMultipleField(
        _l("项目"),
        validate_choice=False,
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
        choices=[],
    )
    page = _PageField()
    word = StringField(_l("自定义校验词（选填）"))
    change = SubmitField(_l("返回修改"))
    """The review page's button that returns to the ballot with the choices preserved."""

    def ballot(self, form: str) -> Ballot:
        return self._sent().ballot(form)

    def own_word(self) -> str:
        """Return the optional word that the voter chose for recognising their ballot."""
        return self._sent().own_word()

    def _sent(self) -> SubmittedBallot:
        return SubmittedBallot(self.page.data, tuple(self.choices.data or ()), str(self.word.data or ""))

    def named(self, form: str) -> list[str]:
        """Return the codes of the projects the voter ticked or typed something for, valid or not."""
        if form in ("ranked", "points"):
            return [code for code, value in self.page.data.beside.items() if value.strip()]
        return list(self.choices.data or ())


class VoidForm(Form):
    """A motion to void a round: the procedural ground and an account of what happened."""

    ground = SelectField(
        _l("程序性理由"),
        choices=[SelectChoice(code, _l(GROUNDS[code])) for code in CITABLE_GROUNDS],
    )
    reason = TextAreaField(
        _l("事情经过"),
        validators=[required(), at_most(2000), reject_personal_numbers],
        description=_l("请写明时间、地点和经过，供议事会表决。请勿填写个人信息。"),
    )
    submit = SubmitField(_l("提出作废动议"))

    def offer(self, grounds: tuple[str, ...]) -> None:
        self.ground.choices = [SelectChoice(code, _l(GROUNDS[code])) for code in grounds]
