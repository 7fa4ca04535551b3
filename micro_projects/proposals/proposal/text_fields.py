"""The words of a proposal, each field declared once: forms, pages, versions, search and disclosure follow it. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, fields
from typing import Annotated, Any, NamedTuple, get_type_hints

from micro_projects.kernel import canonical, text
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

LONGEST_TITLE = 40
LONGEST_LINE = 120
LONGEST_TEXT = 3000


@dataclass(frozen=True, slots=True)
class Said:
    """What people read and write of one field."""

    label: str
    hint: str = ""
    most: int = LONGEST_LINE
    """How many characters it may have."""
    prose: bool = False
    """Several lines, shown under a heading of its own."""
    needed: bool = True
    """A proposal without it is not submitted."""
    own: bool = False
    """Its author's own sentences: disclosed as a part that can be withheld by itself."""


class Shown(NamedTuple):
    """One field of a text as a page shows it."""

    name: str
    label: str
    value: str
    prose: bool


@dataclass(frozen=True, slots=True)
class Text:
    """The words of a proposal as voted on; a draft's may have gaps (empty strings, no estimate)."""

    title: Annotated[str, Said(N_("标题"), N_("一句话说清楚要办什么，最多 40 个字。"), LONGEST_TITLE)]
    problem: Annotated[
        str,
        Said(
            N_("现在有什么问题"),
            N_("谁碰到了，在哪里，从什么时候开始，有什么后果。"),
            LONGEST_TEXT,
            prose=True,
            own=True,
        ),
    ]
    wish: Annotated[
        str,
        Said(N_("希望怎么办"), N_("尽量具体：装什么，装多少，做几次。"), LONGEST_TEXT, prose=True, own=True),
    ]
    location: Annotated[str, Said(N_("地点"))]
    beneficiaries: Annotated[str, Said(N_("哪些人受益"), own=True)]
    kind: str
    estimate: Money
    # A field that comes later stands below and is empty by default: frozen texts lack it, and keep their hash.

    @classmethod
    def of(cls, row: Any) -> Text:
        """The words of whatever has these fields: a version, a draft, an offer."""
        return cls(**{one.name: getattr(row, one.name) for one in fields(cls)})

    def columns(self) -> dict[str, Any]:
        """The same, for a row that keeps them."""
        return {one.name: getattr(self, one.name) for one in fields(self)}

    def clean(self) -> Text:
        """What is kept: normalised once, because it is hashed."""
        kept = self.columns()
        for name, about in SAID.items():
            kept[name] = (text.clean_paragraphs if about.prose else text.clean_line)(kept[name])[: about.most]
        return Text(**kept)

    def facts(self) -> dict[str, canonical.Value]:
        """The canonical form that is hashed and disclosed; without a field that came later, while that is empty."""
        kept = {name: value for name, value in self.columns().items() if value or name not in LATER}
        return kept | {"estimate": self.estimate.fen}

    def hash(self) -> bytes:
        """SHA-256 of it: what is voted on (invariant 3)."""
        return canonical.sha256_of(self.facts())

    def shown(self) -> Iterator[Shown]:
        """What was written, but the title."""
        for name, about in SAID.items():
            if name != "title" and (value := getattr(self, name)):
                yield Shown(name, about.label, value, about.prose)


SAID: dict[str, Said] = {
    name: hint.__metadata__[0]
    for name, hint in get_type_hints(Text, include_extras=True).items()
    if hasattr(hint, "__metadata__")
}
"""The fields that are written in words, in their order."""
LATER = frozenset(one.name for one in fields(Text) if one.default == "")
NEEDED = (*(name for name, about in SAID.items() if about.needed), "kind", "estimate")
"""What a proposal must say before it is submitted."""
