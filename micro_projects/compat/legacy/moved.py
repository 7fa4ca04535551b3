"""The tables of `micro_projects.moved` as they were in 0.2.0. The import hooks no longer read them."""

HERE = "micro_projects"
RENAMED = {
    "bp": "room",
    "Server": "House",
    "send": "tell",
    "send_to_followers": "tell_followers",
}
"""Maps a current name in a moved module to its older name."""
ELSEWHERE: dict[str, dict[str, tuple[str, ...]]] = {
    "community.people.roll.views": {
        "community.people.roll.renewal_views": (
            "import_roll",
            "import_roll_post",
            "confirm_roll",
            "MOST_FAULTS",
        ),
        "community.people.roll.resident_views": (
            "roll_entry",
            "remove_from_roll",
            "open_resident_account",
            "reset_resident_password",
        ),
    },
    "disclosure.notices.showing": {"moved": ("pack_lines",)},
    "proposals.proposal.rules": {"proposals.proposal.text_fields": ("LONGEST_TITLE", "LONGEST_LINE")},
    "packages": {"moved": ("ROOMS",)},
}
"""Names that left a moved module: module → destination → names."""
ROOMS = (
    *("web", "journal", "places", "people", "files", "letters", "cycles", "notices", "proposals", "conduct"),
    *("deliberation", "viewpoints", "forums", "council", "voting", "funds", "projects", "bank", "oversight"),
    *("evaluations", "library", "audits", "open_data", "evidence", "neighbourhood", "front"),
)
"""The packages of release 0.1.0, lowest first; each can be imported as ``micro_projects.<name>``."""
