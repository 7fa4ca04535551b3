"""Permissions for reports. Those built from disclosed facts are public."""

from micro_projects.community.files.rules import READERS
from micro_projects.web.access import ANYONE, role

ACTS = {
    "reports.read": ANYONE,
    "reports.download_attachments": role("auditor", *READERS),
}
