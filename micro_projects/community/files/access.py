"""File permissions. `queries.openable` decides access to non-public files."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE

ACTS = {"files.read": ANYONE}

AUDIT_LABELS = {"files.keep": N_("保存文件")}

AUDIT_TOPICS = {"files.": N_("文件")}
