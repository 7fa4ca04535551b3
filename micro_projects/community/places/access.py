"""Permissions for areas, maps and the calendar."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, role

ACTS = {
    "places.add": role("admin"),
    "places.import_calendar": role("admin"),
    "places.calendar": ANYONE,
    "places.map": ANYONE,
    "places.import_map": role("admin", "worker"),
}

AUDIT_LABELS = {
    "places.add": N_("登记辖区"),
    "places.import_calendar": N_("导入工作日历"),
    "places.import_map": N_("更新社区地图"),
}
