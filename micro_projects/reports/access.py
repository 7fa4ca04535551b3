"""Permissions for reports. Those built from disclosed facts are public."""

from micro_projects.community.files.rules import READERS
from micro_projects.execution.access import OFFICE_HOLDER
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, role

ACTS = {
    "reports.read": ANYONE,
    "reports.download_attachments": role("auditor", *READERS),
    "reports.download_table": role("auditor", *OFFICE_HOLDER.roles),
    "reports.set_up_table": OFFICE_HOLDER,
    "reports.type_in_table": OFFICE_HOLDER,
}
AUDIT_TOPICS = {"reports.": N_("上级表格")}
AUDIT_LABELS = {
    "reports.set_up_table": N_("设置上级表格"),
    "reports.delete_table": N_("删除上级表格"),
    "reports.type_in_table": N_("补填上级表格"),
}
