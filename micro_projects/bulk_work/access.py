"""Permission to reach the bulk tables. Each table then requires the permission of the action it calls."""

from micro_projects.web.access import role

ACTS = {"bulk.open": role("worker", "officer", "district", "counsel", "committee")}
