"""The labels and number formats of the readable page, in append-only revisions.

Each revision in `vocabulary.json` holds the entries that changed since the one before. A page names its revision,
so a later verifier renders it with the words it was published with.
"""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path

FILE = Path(__file__).with_name("vocabulary.json")


@cache
def load_revisions() -> list[dict[str, str]]:
    """Return the revisions in `vocabulary.json`, oldest first; each holds only what changed."""
    revisions: list[dict[str, str]] = json.loads(FILE.read_text(encoding="utf-8"))
    return revisions


def load_vocabulary(revision: int) -> dict[str, str]:
    """Return the labels and formats of a bundle's page.

    `revision` counts from 1. The keys are `<table>:<name>[:<name>]`.
    """
    return {key: text for changes in load_revisions()[:revision] for key, text in changes.items()}
