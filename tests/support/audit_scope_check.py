"""Check that every audit entry has a subject or area, unless it is listed as having neither."""

from __future__ import annotations

from typing import Any

ALONE = frozenset(
    {
        *("people.sign_in", "people.change_password", "people.change_phone", "people.add_person"),
        *("people.register", "people.renew_password", "people.two_step", "people.accept_policy"),
        *("people.stop_two_step", "people.open_by_identity", "people.join"),
        *("people.forget_contacts", "people.close_account", "people.forget_person", "delivery.choose"),
        *("places.import_calendar", "project.register_contractor", "bank.enter_account"),
        *("people.set_password", "people.end_sign_ins"),
        *("api.authorize", "api.revoke"),
        *("people.redeem_sms_code", "people.link_wechat", "people.unlink_wechat"),
        *("delivery.send_test", "delivery.resend"),
        *("log.witness", "log.rotate", "log.succeed"),
        *("payee_account.confirm", "payee_account.refuse", "payee_account.replace"),
    }
)
"""Actions that belong to no subject or area; the district's auditors see them."""


def watch() -> None:
    """Patch the audit trail in this process to fail on an entry that an auditor could not find."""
    from micro_projects.community.audit_trail import actions as audit_trail
    from micro_projects.kernel.audit_labels import AUDIT_LABELS

    make = audit_trail._build_entry_values

    def build_checked_row(*args: Any, **named: Any) -> dict[str, Any]:
        """Build an audit row and assert that it has a subject or area."""
        row = make(*args, **named)
        somewhere = row["about_id"] is not None or row["place_id"] is not None or row["act"] in ALONE
        assert somewhere or row["act"] not in AUDIT_LABELS, (  # tests invent their own actions
            f"an auditor cannot find {row['act']} {row['facts']}: "
            "give it its subject, or place=… (community/audit_trail/attribution.py)"
        )
        return row

    audit_trail._build_entry_values = build_checked_row
