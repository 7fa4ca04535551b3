"""Permissions for the site's identity and pages. Editing needs the administrator of the root area."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, SIGNED_IN, role

ACTS = {
    "site.read": ANYONE,
    "site.edit_identity": role("admin"),
    "site.edit_page": role("admin"),
    "people.accept_policy": SIGNED_IN,
}

AUDIT_LABELS = {
    "people.accept_policy": N_("同意隐私政策和使用条款"),
    "site.edit_identity": N_("更改网站名称和运营单位"),
    "site.edit_page": N_("编辑网站页面"),
}

AUDIT_TOPICS = {"site.": N_("网站名称和运营单位")}
