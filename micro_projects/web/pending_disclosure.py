"""A disclosure that an action is about to publish, and the content that its preview confirms."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from micro_projects.kernel import canonical
from micro_projects.web.i18n.messages import Sentence

DRAWN = "lot."
"""Prefix of random draw disclosures. Their content is left out of the digest because each run generates new codes."""


@dataclass(frozen=True, slots=True)
class PublicRow:
    """One line of a `PublicPage`, such as an agenda item."""

    title: str
    details: Sequence[str] = ()
    note: str = ""


@dataclass(frozen=True, slots=True)
class PublicPage:
    """What residents read on a disclosure's own page, in the reader's language."""

    title: str
    headline: str
    details: Sequence[str] = ()
    rows: Sequence[PublicRow] = ()
    paragraphs: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class WouldPublish:
    """A disclosure as it would be written to the public log."""

    kind: str
    sentence: Sentence
    facts: Mapping[str, Any]
    attachments: Mapping[str, tuple[str, bytes]]
    """Media type and content, by attachment name."""
    place: str
    subject: str | None
    reason_code: str | None
    supersedes: int | None
    at: datetime
    page: PublicPage | None = None
    """Set for the preview by `preview.show_page`; no part of the digest."""

    def told(self) -> canonical.Value:
        """Return the content to hash for the preview digest, without random values or the current time."""
        if self.kind.startswith(DRAWN):
            return [self.kind, self.place, self.subject]
        moments = {zone.isoformat(timespec=spec) for zone in _zones(self.at) for spec in ("auto", "seconds")}
        content: canonical.Value = _without(
            {
                "attachments": {
                    name: [media, hashlib.sha256(body).hexdigest()]
                    for name, (media, body) in self.attachments.items()
                },
                "facts": dict(self.facts),
                "kind": self.kind,
                "place": self.place,
                "reason_code": self.reason_code,
                "sentence": [self.sentence.msgid, self.sentence.kept()],
                "subject": self.subject,
                "supersedes": self.supersedes,
            },
            moments,
        )
        return content


def _zones(at: datetime) -> tuple[datetime, datetime]:
    return at, at.astimezone(UTC)


def _without(value: Any, moments: set[str]) -> Any:
    """Replace each of the timestamps `moments` in nested data with "now", so that the digest is stable."""
    if isinstance(value, dict):
        return {str(name): _without(item, moments) for name, item in value.items()}
    if isinstance(value, list | tuple):
        return [_without(item, moments) for item in value]
    return "now" if isinstance(value, str) and value in moments else value
