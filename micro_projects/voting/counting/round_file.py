"""A parsed round file, independent of its format."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from micro_projects.voting.counting.declared_terms import DeclaredTerms
from micro_projects.voting.counting.round_data import Ballot, Form, Number, Project, RoundData


@dataclass(frozen=True, slots=True)
class Note:
    """A warning that does not stop the count. `words` is a message id whose placeholders `facts` fills."""

    code: str
    words: str
    facts: dict[str, str]

    def say(self, translate: Callable[[str], str] = str) -> str:
        return translate(self.words) % self.facts


@dataclass(frozen=True, slots=True)
class PublishedProject:
    """A project as its file published it.

    The figures are official, or None; `selected` is 1 for a winner, 2 or 3 for special cases.
    """

    project: Project
    votes: Number | None
    score: Number | None
    selected: str
    line: int


@dataclass(frozen=True, slots=True)
class RoundFile:
    """A parsed round file: META as written, projects in file order, distinct ballots and warnings.

    `digest` is the file's SHA-256 in hex and identifies the data behind a result. `told` holds the full counting
    parameters if the file declares them, as this application's exports do.
    """

    meta: Mapping[str, str]
    published: tuple[PublishedProject, ...]
    ballots: tuple[tuple[Ballot, int], ...]
    budget: Number
    form: Form
    notes: tuple[Note, ...]
    digest: str
    told: DeclaredTerms | None = None
    borda_top: int | None = None

    def data(self, budget: Number | None = None) -> RoundData:
        projects = tuple(published.project for published in self.published)
        effective_budget = self.budget if budget is None else budget
        return RoundData(projects, self.ballots, effective_budget, self.form, self.borda_top)

    def official_winners(self) -> frozenset[str]:
        """Return the ids of the projects whose published `selected` flag is exactly 1."""
        return frozenset(row.project.id for row in self.published if row.selected == "1")
