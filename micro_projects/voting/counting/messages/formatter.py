"""Language, amount and name formatting for explanations. Translation is injected, so no catalogue is needed here."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from fractions import Fraction

from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.explanations.explanation_data import MoreOf
from micro_projects.voting.counting.figures import grouped
from micro_projects.voting.counting.round_data import Number

ONE = {"votes": N_("1 票"), "points": N_("1 分")}
MANY = {"votes": N_("%(figure)s 票"), "points": N_("%(figure)s 分")}
ONE_MORE = {
    "voters": N_("已投票者中再有 1 人支持"),
    "best": N_("剩余份额最多的投票人中再有 1 人支持"),
    "points": N_("得分再增加 1 分"),
}
MORE = {
    "voters": N_("已投票者中再有 %(figure)s 人支持"),
    "best": N_("剩余份额最多的投票人中再有 %(figure)s 人支持"),
    "points": N_("得分再增加 %(figure)s 分"),
}
QUOTED = N_("“%(name)s”")
COMMA = N_("、")
NOBODY = N_("没有项目")

Translate = Callable[[str], str]


@dataclass(frozen=True, slots=True)
class Formatter:
    """Formatting for explanations: `translate` for message ids, `money` for amounts, and project `names` by id."""

    translate: Translate = str
    money: Callable[[Number], str] = grouped
    names: Mapping[str, str] | None = None

    def say(self, words: str, **facts: str) -> str:
        return self.translate(words) % facts

    def name(self, project: str) -> str:
        return (self.names or {}).get(project) or project

    def list(self, projects: Iterable[str]) -> str:
        """Return the projects' quoted names as a list in prose, or "no project" if there are none."""
        quoted_names = [self.say(QUOTED, name=self.name(project)) for project in projects]
        return self.row(quoted_names) or self.translate(NOBODY)

    def row(self, said: Iterable[str]) -> str:
        """Join phrases with the language's list separator."""
        return self.translate(COMMA).join(said)

    def text(self, said: Iterable[str]) -> str:
        """Join sentences into a paragraph, with spaces if the language uses them."""
        spaced = self.translate(COMMA).endswith(" ")
        return (" " if spaced else "").join(said)

    def figure(self, value: Number, form: str) -> str:
        """Format a score as votes (approval ballots) or points."""
        unit = "votes" if form == "approval" else "points"
        return self.translate(ONE[unit]) if value == 1 else self.say(MANY[unit], figure=grouped(value))

    def share(self, value: Number) -> str:
        """Format a per-voter budget or a sum of them as money, rounded down to hundredths of the unit."""
        return self.money(Fraction(int(value * 100), 100))

    def more(self, value: int, of: MoreOf) -> str:
        """Return the phrase for `value` more voters or points, as used in a counterfactual."""
        return self.translate(ONE_MORE[of]) if value == 1 else self.say(MORE[of], figure=grouped(value))
