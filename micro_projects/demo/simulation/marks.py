"""Marked text: each post carries a word that occurs nowhere else, so that any copy of it can be recognised."""

from __future__ import annotations

import re
from dataclasses import dataclass
from random import Random
from string import ascii_lowercase
from typing import Literal

Fate = Literal["kept", "restored", "hidden", "redacted"]

MARK = re.compile("Qmark[a-z]{2}")
_PUNCTUATION = ("{}。", "{}！", "{}；", "{}.", "“{}”", '{}, "真的"', "{}……", "（{}）？", "{} & <100%>。")


@dataclass(slots=True)
class MarkedPost:
    """Something that a player wrote, and what is to become of it."""

    kind: str
    mark: str
    fate: Fate
    path: str = ""
    """The page of its record; empty until it is published."""
    review: str = ""
    """The token of its review, once somebody has hidden it."""

    @property
    def is_removed(self) -> bool:
        """Whether the public must no longer read it."""
        return bool(self.review) and self.fate in ("hidden", "redacted")

    def write(self, text: str, rng: Random) -> str:
        """Return a sentence with the mark, in punctuation that a copy may strip or escape."""
        return rng.choice(_PUNCTUATION).format(text.removesuffix("。") + self.mark)


def add_post(posts: list[MarkedPost], kind: str, fate: Fate) -> MarkedPost:
    """Append and return a post with the next mark."""
    letters = (ascii_lowercase[index] for index in divmod(len(posts), len(ascii_lowercase)))
    posts.append(MarkedPost(kind, "Qmark" + "".join(letters), fate))
    return posts[-1]
