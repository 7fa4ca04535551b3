"""Every act that any test makes belongs to a subject or a place, or is known to belong to neither."""

from __future__ import annotations

from typing import Any


def watch() -> None:
    """Look at every row this process makes for the journal from now on, however it is inserted."""
    from micro_projects.community.journal import actions as journal
    from micro_projects.community.journal.belonging import ALONE
    from micro_projects.supervision.audits.acts.words import WORDS

    make = journal._row

    def looked_at(*given: Any) -> dict[str, Any]:
        row = make(*given)
        somewhere = row["about_id"] is not None or row["place_id"] is not None or row["act"] in ALONE
        assert somewhere or row["act"] not in WORDS, (  # tests make up acts of their own
            f"an auditor cannot find {row['act']} {row['facts']}: "
            "give it its subject, or place=… (community/journal/belonging.py)"
        )
        return row

    journal._row = looked_at
