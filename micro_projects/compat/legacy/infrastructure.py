"""Former definitions of the infrastructure modules."""

ROOMS = (
    *("web", "journal", "places", "people", "files", "letters", "cycles", "notices", "proposals", "conduct"),
    *("deliberation", "viewpoints", "forums", "council", "voting", "funds", "projects", "bank", "oversight"),
    *("evaluations", "library", "audits", "open_data", "evidence", "neighbourhood", "front"),
)
"""The packages of release 0.1.0, lowest first; each can be imported as ``micro_projects.<name>``."""
