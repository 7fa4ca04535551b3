"""Permissions for notification preferences and delivery status."""

from micro_projects.web.access import SIGNED_IN, role

ACTS = {
    "delivery.choose": SIGNED_IN,
    "delivery.print": role("worker", "admin"),
    "delivery.send_test": role("admin", "district"),
    "delivery.resend": role("admin", "district"),
    "delivery.look": role("admin", "district"),
}
