"""Registries for the public log's entry kinds, facts and codes, which packages declare in ``disclosures.py``."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

FactFormat = Literal["", "prose", "money", "count", "percent", "tenths", "deadline", "flag"]


@dataclass(frozen=True, slots=True)
class Fact:
    """How a key in a log entry's facts is shown."""

    label: str
    format: FactFormat = ""
    """The same wherever the key occurs. `prose` is a user's text, `money` fen, `percent` hundredths of a per cent."""
    labels: Mapping[str, str] = field(default_factory=dict)
    """Labels that keys nested in this one have instead of their usual ones."""
    order: tuple[str, ...] = ()
    """The nested keys that come first."""


@dataclass(frozen=True, slots=True)
class DisclosureKind:
    """A kind of log entry. Its facts follow ``docs/schemas/<code>.json``."""

    code: str
    """The identifier stored in the entry, such as ``round.frozen``."""
    name: str
    """Message id of the display name."""
    says: str
    """Message id of a one-sentence description: when it is written and what it contains."""
    days: str = ""
    """Key of its period or time limit in the cycle rules, such as ``notice_days.D1``; empty if it has none."""
    facts: Mapping[str, Fact] = field(default_factory=dict)
    """Its own keys, and shared ones that it labels differently."""
    order: tuple[str, ...] = ()
    """The keys that come first."""
    is_news: bool = False
    """Whether the followers of its subject are notified."""


class Kinds:
    """The registry of disclosure kinds, filled at startup by `registry.connect`."""

    def __init__(self) -> None:
        self._kinds: dict[str, DisclosureKind] = {}

    def register(self, kind: DisclosureKind) -> None:
        if self._kinds.setdefault(kind.code, kind) != kind:
            raise ValueError(f"{kind.code} is registered twice")

    def __getitem__(self, code: str) -> DisclosureKind:
        try:
            return self._kinds[code]
        except KeyError:
            raise LookupError(f"no package lists the disclosure {code} in its disclosures.KINDS") from None

    def __contains__(self, code: str) -> bool:
        return code in self._kinds

    def __iter__(self) -> Iterator[DisclosureKind]:
        return iter(self._kinds.values())


disclosure_kinds = Kinds()
"""The process-wide registry of disclosure kinds."""


class Facts:
    """Labels, formats and order of fact keys. A context is the code of an entry kind, or a parent key."""

    def __init__(self) -> None:
        self.labels: dict[str, str] = {}
        self.formats: dict[str, FactFormat] = {}
        self.labels_at: dict[str, dict[str, str]] = {}
        self.order_at: dict[str, tuple[str, ...]] = {}

    def register(self, facts: Mapping[str, Fact], kind: DisclosureKind | None = None) -> None:
        """Register a package's shared keys or, after all of those, a kind's own. Raises `ValueError` on a conflict."""
        for key, fact in facts.items():
            if self.labels.setdefault(key, fact.label) != fact.label:
                if kind is None:
                    raise ValueError(f"the fact {key} is called {self.labels[key]} and {fact.label}")
                self.labels_at.setdefault(kind.code, {})[key] = fact.label
            if fact.format and self.formats.setdefault(key, fact.format) != fact.format:
                raise ValueError(
                    f"the fact {key} is {self.formats[key]} and {fact.format}: choose another key"
                )
            if fact.labels:
                self.labels_at.setdefault(key, {}).update(fact.labels)
            if fact.order:
                self.order_at[key] = fact.order
        if kind and kind.order:
            self.order_at[kind.code] = kind.order


disclosure_facts = Facts()


class Codes:
    """Labels by fact key: `state` applies everywhere, `objection.state` only to `objection.` kinds."""

    def __init__(self) -> None:
        self._words: dict[str, dict[str, str]] = {}

    def register(self, key: str, table: Mapping[str, str]) -> None:
        """Register message ids by code. Raises `ValueError` if a code already has a different label."""
        labels = self._words.setdefault(key, {})
        for code, label in table.items():
            if labels.setdefault(code, label) != label:
                raise ValueError(f"{key}: {code} is called {labels[code]} and {label}")

    def word(self, key: str, code: str, kind: str = "") -> str | None:
        """Return the label's message id for a code under the fact `key` in a disclosure of `kind`, or None."""
        scoped = f"{kind.partition('.')[0]}.{key}"
        return self._words.get(scoped, {}).get(code) or self._words.get(key, {}).get(code)

    def __contains__(self, key: str) -> bool:
        return key in self._words

    def __iter__(self) -> Iterator[tuple[str, str, str]]:
        """Yield the key, code and message id of every registered code."""
        return ((key, code, label) for key, table in self._words.items() for code, label in table.items())


disclosure_codes = Codes()
"""The process-wide registry of code labels."""
