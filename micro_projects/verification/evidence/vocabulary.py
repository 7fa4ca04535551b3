"""Collect the application's current labels and formats in the form that the readable page stores them."""

from __future__ import annotations

from micro_projects.disclosure.facts import key_types, layout, part_labels, values
from micro_projects.kernel.disclosure import disclosure_codes, disclosure_facts, disclosure_kinds
from micro_projects.verification.verifying.readable.vocabulary import load_revisions, load_vocabulary
from micro_projects.verification.verifying.source_export import PYTHON

_PLAIN_FORMATS = ("prose", "count", "flag")
"""The readable page tells these by the value."""


def find_changes() -> dict[str, str]:
    """Return labels and formats that are missing or different in the vocabulary; needs an app context."""
    stored = load_vocabulary(len(load_revisions()))
    return {key: text for key, text in sorted(_collect_entries().items()) if stored.get(key) != text}


def _collect_entries() -> dict[str, str]:
    """Return the current labels, formats and sort ranks, keyed as in the bundle page's vocabulary."""
    entries = {f"kind:{kind.code}": kind.name for kind in disclosure_kinds}
    entries["requires:python"] = PYTHON
    entries["unsigned:balances"] = "yes"  # double entry makes a source of money negative
    entries |= {f"code:{key}:{code}": name for key, code, name in disclosure_codes}
    entries |= {f"label:{key}": label for key, label in disclosure_facts.labels.items()}
    entries |= {f"keyed-by:{key}": codes for key, codes in key_types.MAPS.items()}
    entries |= {f"part:{name}": label for name, label in part_labels.NAMES.items()}
    entries |= {f"part:{stem}": label % {"n": ""} for stem, label in part_labels.NUMBERED.items()}
    entries |= {f"subject:{kind}": label for kind, label in values.SUBJECTS.items()}
    for position, labels in disclosure_facts.labels_at.items():
        entries |= {f"label:{position}:{key}": label for key, label in labels.items()}
    for key, (yes, no) in key_types.BOOLEANS.items():
        entries |= {f"boolean:{key}:True": yes, f"boolean:{key}:False": no}

    formats = {**disclosure_facts.formats, "month": "month", "subject": "subject", "parts": "part"}
    entries |= {f"format:{key}": name for key, name in formats.items() if name not in _PLAIN_FORMATS}
    entries |= {f"format:{position}:{key}": "change" for position, key in key_types.CHANGES}

    # Keys without a rank have rank 0 and are sorted by name.
    entries |= {f"order:{key}": str(rank) for rank, key in enumerate(layout.FIRST, -100)}
    entries |= {f"order:{key}": str(rank) for rank, key in enumerate(layout.LAST, 1)}
    for position, columns in disclosure_facts.order_at.items():
        entries |= {f"order:{position}:{key}": str(rank) for rank, key in enumerate(columns, -200)}
    return entries
