"""A pure, indexed view of a cycle's log entries, with proposal texts and project histories."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from functools import cached_property
from typing import Any

from micro_projects.disclosure.corrections.rules import NOTED_FIELDS, read_new_values
from micro_projects.disclosure.open_data.tables.corrected_entries import apply_corrections
from micro_projects.disclosure.open_data.tables.history_records import follows_replacement
from micro_projects.disclosure.open_data.tables.input_types import DatasetScope, Disclosure
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import local_day
from micro_projects.disclosure.open_data.tables.versions import NEWEST, Version


@dataclass(frozen=True)
class Dataset:
    """The input for all of a cycle's data files. `told` holds the log entries in log order."""

    where: DatasetScope
    told: Sequence[Disclosure]
    only: str = ""
    """A project's code if the files cover only that project."""
    revisions: Sequence[datetime] = field(default=(), kw_only=True)
    """For subscribed feeds: when the area's earlier entries began to read differently, oldest first."""
    version: Version = field(default=NEWEST, kw_only=True)

    def __post_init__(self) -> None:
        """Read every entry as corrected."""
        object.__setattr__(self, "told", apply_corrections(self.told, self.where.base))

    @cached_property
    def corrected_titles(self) -> dict[str, str]:
        """Return the titles that a correction set and no later version replaced, by code."""
        titles: dict[str, str] = {}
        for entry in self.of("correction", "notice.D1", "notice.D2"):
            if entry.facts.get("corrected_record") == "title":
                titles[entry.about] = entry.facts["changes"][0]["new_value"]
            for row in entry.facts.get("proposals", ()):
                if row.get("proposal") in titles and "title" in row:
                    titles[row["proposal"]] = row["title"]
        return titles

    @cached_property
    def descriptions(self) -> dict[str, dict[str, str]]:
        """Return the texts that stand in for hidden proposals in their projects, by code."""
        described: dict[str, dict[str, str]] = {}
        for entry in self.of("correction"):
            if entry.facts.get("corrected_record") == "description":
                described.setdefault(entry.about, {}).update(read_new_values(entry.facts["changes"]))
        return described

    @cached_property
    def corrected_codes(self) -> set[str]:
        """Return the codes of corrected records, and of the proposals that a notice's correction touches."""
        codes = set()
        for entry in self.of("correction"):
            codes.add(entry.facts.get("code", entry.about))
            codes.update(
                change["field_of"] for change in entry.facts.get("changes", ()) if "field_of" in change
            )
        return codes

    @cached_property
    def newest(self) -> datetime:
        """Return the time of the newest entry (the epoch if none). Files use this instead of the current time."""
        return max((entry.at for entry in self.told), default=datetime.fromtimestamp(0, UTC))

    def list_revisions(self, since: datetime) -> Sequence[datetime]:
        """Return the revisions that may have changed an entry published at `since`."""
        return self.revisions[bisect_left(self.revisions, since) :]

    @property
    def as_of(self) -> date:
        """Return the local date of the newest entry."""
        return local_day(self.newest)

    @cached_property
    def texts(self) -> dict[str, dict[str, Any]]:
        """Return each proposal's latest published text fields, by code."""
        texts: dict[str, dict[str, Any]] = {}
        for entry in self.told:
            if entry.kind in ("notice.D1", "notice.D2"):
                for row in entry.facts.get("proposals", ()):
                    texts.setdefault(row["proposal"], {}).update(row.get("text") or {})
                    texts[row["proposal"]] |= {name: row[name] for name in NOTED_FIELDS if row.get(name)}
            elif entry.kind == "notice.E8" and "kind" in entry.facts:  # older entries lack these facts
                texts[entry.facts["proposal"]] = {
                    key: entry.facts.get(key) for key in ("kind", "location", "wish")
                }
        return texts

    @cached_property
    def lives(self) -> dict[str, ProjectHistory]:
        """Return each project's history, replayed from its entries, by code in order of first appearance."""
        histories: dict[str, ProjectHistory] = {}
        for entry in self.told:
            if entry.about_kind == "project":
                if entry.about not in histories:
                    histories[entry.about] = self.born(entry.about)
                histories[entry.about].take(entry)
        return histories

    def born(self, code: str) -> ProjectHistory:
        """Return an empty history for a project, with the title, kind and location from its proposal."""
        text = self.texts.get(code, {})
        title = self.corrected_titles.get(code, text.get("title") or self._titles.get(code, ""))
        kind = text.get("kind", "")
        location = text.get("location", "")
        described = self.descriptions.get(code, {})
        return ProjectHistory(
            code,
            described.get("title", title),
            kind,
            described.get("location", location),
            version=self.version,
            money_left=self._money_left,
        )

    @cached_property
    def _money_left(self) -> frozenset[tuple[str, datetime]]:
        """Return (project code, time) wherever money was left over when a contractor was replaced."""
        return frozenset(
            (entry.about, entry.at) for entry in self.of("money.replace") if not follows_replacement(entry)
        )

    @cached_property
    def _titles(self) -> dict[str, str]:
        """Titles from log summaries are the fallback for proposals whose text is in no notice."""
        return {entry.about: entry.named["title"] for entry in reversed(self.told) if "title" in entry.named}

    @cached_property
    def _by_notice(self) -> dict[str, list[Disclosure]]:
        entries_by_notice: dict[str, list[Disclosure]] = {}
        for entry in self.told:
            if "notice" in entry.facts:
                entries_by_notice.setdefault(entry.facts["notice"], []).append(entry)
        return entries_by_notice

    def of_notice(self, code: str, *kinds: str) -> list[Disclosure]:
        """Return the dataset's log entries of these kinds about the notice `code`, in log order."""
        return [entry for entry in self._by_notice.get(code, ()) if entry.kind in kinds]

    @cached_property
    def _by_kind(self) -> dict[str, list[int]]:
        positions: dict[str, list[int]] = {}
        for position, entry in enumerate(self.told):
            positions.setdefault(entry.kind, []).append(position)
        return positions

    def of(self, *kinds: str) -> list[Disclosure]:
        """Return the dataset's log entries of these kinds, in log order."""
        positions = sorted(position for kind in kinds for position in self._by_kind.get(kind, ()))
        return [self.told[position] for position in positions]

    @cached_property
    def releases(self) -> dict[str, list[dict[str, Any]]]:
        """Return the cache of OCDS releases by project code, which `ocds.releases` fills and three files share."""
        return {}

    def is_mine(self, code: str) -> bool:
        """Every subject belongs in the files, unless the dataset is limited to another project."""
        return not self.only or code == self.only
