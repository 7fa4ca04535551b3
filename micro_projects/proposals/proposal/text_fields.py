"""The text fields of a proposal, declared once for forms, pages, versions, search and notices."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, fields
from typing import Annotated, Any, NamedTuple, get_type_hints

from micro_projects.kernel import canonical, text
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

LONGEST_TITLE = 80
LONGEST_LINE = 120
LONGEST_TEXT = 3000


@dataclass(frozen=True, slots=True)
class FieldSpec:
    label: str
    hint: str = ""
    most: int = LONGEST_LINE
    """How many characters it may have."""
    prose: bool = False
    """Several lines, shown under a heading of its own."""
    needed: bool = True
    """Whether submission requires it."""
    own: bool = False
    """Whether it is the author's free text, which can be redacted separately."""


class DisplayField(NamedTuple):
    name: str
    label: str
    value: str
    prose: bool


@dataclass(frozen=True, slots=True)
class Text:
    """The text of a proposal. In a draft, fields may be empty."""

    title: Annotated[str, FieldSpec(N_("标题"), N_("请用一句话概括您的建议。"), LONGEST_TITLE)]
    problem: Annotated[
        str,
        FieldSpec(
            N_("目前存在的问题"),
            N_("请说明问题发生的地点、开始时间，以及对哪些人造成了什么影响。"),
            LONGEST_TEXT,
            prose=True,
            own=True,
        ),
    ]
    wish: Annotated[
        str,
        FieldSpec(
            N_("建议做法"),
            N_("请尽量写具体，如安装的设施、数量或服务次数。"),
            LONGEST_TEXT,
            prose=True,
            own=True,
        ),
    ]
    location: Annotated[str, FieldSpec(N_("地点"))]
    beneficiaries: Annotated[str, FieldSpec(N_("受益人群"), needed=False, own=True)]
    kind: str
    estimate: Money
    # Add new fields below with an empty default, so that existing versions keep their hash.

    @classmethod
    def of(cls, row: Any) -> Text:
        return cls(**{text_field.name: getattr(row, text_field.name) for text_field in fields(cls)})

    def columns(self) -> dict[str, Any]:
        return {text_field.name: getattr(self, text_field.name) for text_field in fields(self)}

    def clean(self) -> Text:
        """Return a normalised and truncated copy, as it is stored and hashed."""
        values = self.columns()
        for name, spec in FIELD_SPECS.items():
            values[name] = (text.clean_paragraphs if spec.prose else text.clean_line)(values[name])[
                : spec.most
            ]
        return Text(**values)

    def facts(self) -> dict[str, canonical.Value]:
        """Return the canonical dictionary that is hashed and published, omitting later-added fields that are empty."""
        values = {name: value for name, value in self.columns().items() if value or name not in LATER}
        return values | {"estimate": self.estimate.fen}

    def hash(self) -> bytes:
        """Return the SHA-256 of the canonical text, which identifies what is voted on (invariant 3)."""
        return canonical.sha256_of(self.facts())

    def shown(self) -> Iterator[DisplayField]:
        """Yield the non-empty text fields for display, except the title."""
        for name, spec in FIELD_SPECS.items():
            if name != "title" and (value := getattr(self, name)):
                yield DisplayField(name, spec.label, value, spec.prose)


FIELD_SPECS: dict[str, FieldSpec] = {
    name: hint.__metadata__[0]
    for name, hint in get_type_hints(Text, include_extras=True).items()
    if hasattr(hint, "__metadata__")
}
"""The specifications of the text fields, by name and in order."""
LATER = frozenset(text_field.name for text_field in fields(Text) if text_field.default == "")
NEEDED = (*(name for name, spec in FIELD_SPECS.items() if spec.needed), "kind", "estimate")
"""The fields of a complete text."""
OPEN_TO_STAFF = ("kind", "estimate")
"""The needed fields that an author may leave for staff to fill in at screening."""
