"""Check that every audit entry has a subject or area, unless it is listed as having neither."""

from __future__ import annotations

from typing import Any


def watch() -> None:
    """Patch the audit trail in this process to fail on an entry that an auditor could not find."""
    from micro_projects.community.audit_trail import actions as audit_trail
    from micro_projects.community.audit_trail.attribution import ALONE
    from micro_projects.supervision.audits.action_labels.catalogue import WORDS

    make = audit_trail._build_entry_values

    def build_checked_row(*args: Any, **named: Any) -> dict[str, Any]:
        """Build an audit row and assert that it has a subject or area."""
        row = make(*args, **named)
        somewhere = row["about_id"] is not None or row["place_id"] is not None or row["act"] in ALONE
        assert somewhere or row["act"] not in WORDS, (  # tests invent their own actions
            f"an auditor cannot find {row['act']} {row['facts']}: "
            "give it its subject, or place=… (community/audit_trail/attribution.py)"
        )
        return row

    audit_trail._build_entry_values = build_checked_row
