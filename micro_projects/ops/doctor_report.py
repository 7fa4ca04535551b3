"""The report that ``doctor`` prints: its findings, and what to do about each failed check."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from micro_projects.kernel.check_result import Finding
from micro_projects.monitoring import health
from micro_projects.web.i18n.locale import in_english

OPERATIONAL_CHECKS = frozenset(health.LABELS)
"""The checks of the server's upkeep. Their findings say nothing about the data, and come with the passing of time."""

_INVESTIGATE = (
    "Do not edit the database. Back it up, keep the older backups, and ask the auditor to compare these records "
    "with the audit trail and the public log (docs/admin/monitoring.md)."
)
_MONEY = f"Ask the finance office to hold any payments concerned. {_INVESTIGATE}"
_VOTE = f"Tell the council before it relies on the result. {_INVESTIGATE}"
_DERIVED = "This data is derived from other records. If the finding persists, report it as a bug."

_REMEDIES = {
    "administrator": "Appoint an administrator (docs/admin/accounts.md).",
    "channels": "Read the provider's error at /delivery, correct the settings and send a test message.",
    "clock": "Run micro-projects clock and compare it with a clock you trust (docs/admin/monitoring.md).",
    "damage": (
        "Stop the service, copy the database aside and check the disk. If only indexes are named, run REINDEX in "
        "the database; otherwise restore the last good backup (docs/admin/backup-and-restore.md)."
    ),
    "database": "Correct the database's configuration, then restart (docs/admin/postgresql.md).",
    "files": "Check MICRO_PROJECTS_STORAGE_URL. Recover missing or damaged files from a backup.",
    "founded": "If a district was already set up, check MICRO_PROJECTS_HOME and MICRO_PROJECTS_DATABASE_URL.",
    "holidays": (
        "Paste the State Council's holiday notice, published each November, at /people/holidays, "
        "or run micro-projects calendar import FILE."
    ),
    "keys": "Put the right keys in place, owned by the service's account, with mode 0600 (docs/admin/keys.md).",
    "listed": _DERIVED,
    "one person": "Check the person's documents, then run the command shown.",
    "schema": (
        "Check that every host runs the same release, back up, and run micro-projects init. "
        "The data is not checked until the schema matches."
    ),
    "security log": "Give the service's account this folder and its files. Until then, requests are not recorded.",
    "sessions as seen": "If the finding persists, tell the session's moderator and report it as a bug.",
    "settings": "Correct the setting and restart (docs/admin/settings.md).",
    "similar": "Run micro-projects index-similar.",
    "stuck": (
        "The data is sound, and backups and upgrades can go ahead. Ask the community's staff to open /board, "
        "which shows each remedy and who can apply it; so does micro-projects status."
    ),
    "unchecked": "Resolve the other findings and run doctor again. If this one persists, report it as a bug.",
    "uptime": "Check that the web server answers, and read its log.",
    "4 one ballot": _VOTE,
    "4 paper": _VOTE,
    "5 groups": _VOTE,
    "5 recount": _VOTE,
    "6 secrecy": (
        "Ballot secrecy may be at risk. Restrict access to the database, keys and backups, "
        "and tell the council and the auditor."
    ),
    "7 council votes": _VOTE,
    "8 bank": _MONEY,
    "8 ledger": _MONEY,
    "9 three people": _MONEY,
    "10 signed": (
        "Check that the signer is running with the right keys and database. "
        'See "The log is not signed" in docs/admin/monitoring.md.'
    ),
    "12 disclosed": f"A restart generates missing sheets; anything else needs investigating. {_INVESTIGATE}",
    "13 once": _MONEY,
}


def get_remedy(check: str) -> str:
    """Return what an operator should do when a check fails. By default, the records need investigating."""
    if check in health.REMEDIES:
        return in_english(health.REMEDIES[check], health.ENGLISH)
    return _REMEDIES.get(check, _INVESTIGATE)


def format_count(findings: Sequence[Finding]) -> str:
    return "1 finding" if len(findings) == 1 else f"{len(findings)} findings"


def format_report(findings: Sequence[Finding]) -> Iterator[str]:
    for check in dict.fromkeys(finding.check for finding in findings):
        yield from (f"{check}: {finding.what}" for finding in findings if finding.check == check)
        yield f"  What to do: {get_remedy(check)}"
    yield format_count(findings)
