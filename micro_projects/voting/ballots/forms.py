"""Shape of the ballot and of a motion to void."""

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
from micro_projects.voting.rounds.rules import GROUNDS, UPHELD
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, required

BESIDE = "at-"
"""How the field beside a project is called: this and the project's code."""
WORD = 60
"""Characters of the voter's own word."""


@dataclass(frozen=True, slots=True)
class Page:
    """What the ballot's pages send besides the choices: one field each, but read together, for casting needs none."""

    beside: Mapping[str, str] = field(default_factory=dict)
    """What was typed beside each project: code → text (ranked, points)."""
    order: str = ""
    """In which order this view of the ballot lists the projects, so that it stays while the ballot is filled in."""
    do: str = ""
    """What the pressed button asks for: ``filter``, ``compare``, ``choose``; else the next step."""
    words: str = ""
    grid: str = ""
    kind: str = ""
    cost: str = ""
    """What the list is filtered by."""
    compared: tuple[str, ...] = ()
    sheet: str = ""
    """Which page of review a ballot is cast from: sent twice, it has one receipt."""


def _page(sent: Any) -> Page:
    """Which of the codes are on the ballot, the rules say."""
    beside = {name[len(BESIDE) :]: sent[name] for name in sent if name.startswith(BESIDE)}
    typed = {
        name: text.clean_line(sent.get(name, "")) for name in ("do", "words", "grid", "kind", "cost", "sheet")
    }
    return Page(beside, sent.get("order", ""), compared=tuple(sent.getlist("compared")), **typed)


@dataclass(frozen=True, slots=True)
class Sent:
    """A ballot as it was sent to be cast: all that casting needs, without a form to be drawn again."""

    page: Page
    choices: tuple[str, ...]
    word: str
    change: bool = False
    """Back to the ballot with what was chosen."""

    @classmethod
    def of(cls, sent: MultiDict[str, str]) -> Sent:
        """Out of a request's fields, as `BallotForm` reads them."""
        change = sent.get("change", "") not in SubmitField.false_values
        return cls(_page(sent), tuple(sent.getlist("choices")), text.clean_line(sent.get("word", "")), change)

    def ballot(self, form: str) -> Ballot:
        """What the voter typed, as a ballot of that form; refused when it is no ballot at all."""
        if form == "ranked":
            return ballot_rules.ranked_as_typed(self.page.beside)
        if form == "points":
            return ballot_rules.points_as_typed(self.page.beside)
        return Ballot(self.choices)

    def own_word(self) -> str:
        """The voter's own word; refused when it is too long to be copied from paper."""
        require(len(self.word) <= WORD, ballot_rules.LONG_WORD, most=WORD)
        return self.word


class _PageField(Field):  # type: ignore[misc]  # the library has no types
    def process(self, formdata: Any, data: Any = None, extra_filters: Any = None) -> None:
        """All of it at once."""
        self.data = Page() if formdata is None else _page(formdata)


class BallotForm(Form):
    """A ballot of any form, as typed; what may be chosen and how many, the rules say (and keep it on the page).

    Ticks (approval, budgeted) are in `choices`; places or points (ranked, points) stand beside the projects.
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
    """On the review page: back to the ballot with what was chosen."""

    def ballot(self, form: str) -> Ballot:
        """What the voter typed, as a ballot of that form; refused when it is no ballot at all."""
        return self._sent().ballot(form)

    def own_word(self) -> str:
        """The voter's own word; refused when it is too long to be copied from paper."""
        return self._sent().own_word()

    def _sent(self) -> Sent:
        return Sent(self.page.data, tuple(self.choices.data or ()), str(self.word.data or ""))

    def named(self, form: str) -> list[str]:
        """The codes that something was typed or ticked for, right or wrong."""
        if form in ("ranked", "points"):
            return [code for code, typed in self.page.data.beside.items() if typed.strip()]
        return list(self.choices.data or ())


class VoidForm(Form):
    """Which procedural ground, and what happened."""

    ground = SelectField(
        _l("程序上的理由"),
        choices=[SelectChoice(code, _l(words)) for code, words in GROUNDS.items() if code != UPHELD],
    )
    reason = TextAreaField(
        _l("事情经过"),
        validators=[required(), at_most(2000), reject_personal_numbers],
        description=_l("写明时间、地点和经过，不要写个人信息；议事会据此表决。"),
    )
    submit = SubmitField(_l("提出作废动议"))

    def offer(self, grounds: tuple[str, ...]) -> None:
        """Only these."""
        self.ground.choices = [SelectChoice(code, _l(GROUNDS[code])) for code in grounds]
