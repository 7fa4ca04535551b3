"""A cycle's disclosures put in order: texts, projects' lives, firms. Pure: the same in, the same out."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from functools import cached_property
from typing import Any

from micro_projects.disclosure.open_data.tables.disclosed import Disclosure, Where
from micro_projects.disclosure.open_data.tables.life import ProjectHistory
from micro_projects.disclosure.open_data.tables.writing import local_day


@dataclass(frozen=True)
class Dataset:
    """What every file of a cycle is made from; `told` is in the order of the log."""

    where: Where
    told: Sequence[Disclosure]
    only: str = ""
    """A project's code when the files are about that project alone."""
    earlier: bool = field(default=False, kw_only=True)
    """Read as earlier versions read the log, mistakes included: only to compare their bundles."""
    firms_mixed: bool = field(default=False, kw_only=True)
    """As the versions after those: a new firm had the progress of the one before, and advances were told by size."""
    rough: bool = field(default=False, kw_only=True)
    """As the versions after those: blind to moved days, supplements, which invitation won, and withheld facts."""
    only_counted: bool = field(default=False, kw_only=True)
    """As the versions after those: a round that the council resolved had no result."""
    with_advances: bool = field(default=False, kw_only=True)
    """As the versions after those: a final value held what replaced firms owed back."""
    undone_stands: bool = field(default=False, kw_only=True)
    """As the versions after those: what was undone or put off still stood, and `overdue` knew less."""
    as_frozen: bool = field(default=False, kw_only=True)
    """As the versions after those: a round that was left to the council was the residents' until its notice."""
    first_box: bool = field(default=False, kw_only=True)
    """As the versions after those: a letter box stayed emptied when its notice was made longer."""

    @property
    def undoes(self) -> bool:
        """Whether it is read as the versions since `undone_stands` read it."""
        return self.exact and not (self.only_counted or self.with_advances or self.undone_stands)

    @property
    def exact(self) -> bool:
        """Whether it is read as the versions since `rough` read it."""
        return not (self.earlier or self.firms_mixed or self.rough)

    @cached_property
    def newest(self) -> datetime:
        """When the newest disclosure was made: the data's own time, never the clock's."""
        return max((d.at for d in self.told), default=datetime.fromtimestamp(0, UTC))

    @property
    def as_of(self) -> date:
        """The local day of it."""
        return local_day(self.newest)

    @cached_property
    def texts(self) -> dict[str, dict[str, Any]]:
        """Each proposal's text as last disclosed, by code."""
        found: dict[str, dict[str, Any]] = {}
        for told in self.told:
            if told.kind in ("notice.D1", "notice.D2"):
                for row in told.facts.get("proposals", ()):
                    found.setdefault(row["proposal"], {}).update(row.get("text") or {})
            elif told.kind == "notice.E8" and "kind" in told.facts:  # earlier entries do not say it
                found[told.facts["proposal"]] = {
                    key: told.facts.get(key) for key in ("kind", "location", "wish")
                }
        return found

    @cached_property
    def lives(self) -> dict[str, ProjectHistory]:
        """Each project that was ever funded, by code, in the order it was."""
        found: dict[str, ProjectHistory] = {}
        for told in self.told:
            if told.about_kind == "project":
                if told.about not in found:
                    found[told.about] = self.born(told.about)
                found[told.about].take(told)
        return found

    def born(self, code: str) -> ProjectHistory:
        """A project before anything is known of it but what was proposed."""
        text = self.texts.get(code, {})
        title = text.get("title") or self._titles.get(code, "")
        kind, location = text.get("kind", ""), text.get("location", "")
        return ProjectHistory(
            code,
            title,
            kind,
            location,
            earlier=self.earlier,
            firms_mixed=self.firms_mixed,
            exact=self.exact,
            undoes=self.undoes,
            money_left=self._money_left,
        )

    @cached_property
    def _money_left(self) -> frozenset[tuple[str, datetime]]:
        return frozenset((one.about, one.at) for one in self.of("money.replace"))

    @cached_property
    def _titles(self) -> dict[str, str]:
        """What sentences call each proposal: where its text is not in D1 or D2."""
        return {d.about: d.named["title"] for d in reversed(self.told) if "title" in d.named}

    @cached_property
    def _by_notice(self) -> dict[str, list[Disclosure]]:
        found: dict[str, list[Disclosure]] = {}
        for told in self.told:
            if "notice" in told.facts:
                found.setdefault(told.facts["notice"], []).append(told)
        return found

    def of_notice(self, code: str, *kinds: str) -> list[Disclosure]:
        """The disclosures of some kinds about one notice."""
        return [told for told in self._by_notice.get(code, ()) if told.kind in kinds]

    @cached_property
    def _by_kind(self) -> dict[str, list[int]]:
        places: dict[str, list[int]] = {}
        for place, told in enumerate(self.told):
            places.setdefault(told.kind, []).append(place)
        return places

    def of(self, *kinds: str) -> list[Disclosure]:
        """The disclosures of some kinds, in the order of the log."""
        places = sorted(place for kind in kinds for place in self._by_kind.get(kind, ()))
        return [self.told[place] for place in places]

    @cached_property
    def releases(self) -> dict[str, list[dict[str, Any]]]:
        """Where `ocds.releases` keeps a project's releases, by code: three files are made of them."""
        return {}

    def is_mine(self, code: str) -> bool:
        """Whether something belongs in the files: all of it, or what is about the one project."""
        return not self.only or code == self.only
