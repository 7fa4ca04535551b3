"""A subprocess body that appends to the public log until it is large enough or killed.

It prints one line for each committed transaction.
"""

from __future__ import annotations

import json
import sys
from hashlib import sha256

ENTRIES, IN_FULL = 100, 4
"""Entries per transaction, and how many of them are full disclosures; the rest are bare, for speed."""


def main(name: str, target: int) -> None:
    """Append until the log has `target` entries."""
    from config import from_environment
    from micro_projects.app import create_app
    from micro_projects.community.audit_trail import actions as audit_trail
    from micro_projects.community.places import queries as place_queries
    from micro_projects.disclosure.log import writer
    from micro_projects.disclosure.log.models import LogEntry
    from micro_projects.extensions import db
    from micro_projects.kernel import canonical
    from micro_projects.kernel.actor import CLOCK_ACTOR
    from micro_projects.kernel.tlog import merkle
    from micro_projects.web.i18n.messages import build_message
    from micro_projects.web.transactions import begin_write
    from support import disclosure_check

    disclosure_check.disable_validation()

    def copy_without_parts(like: LogEntry) -> LogEntry:
        """Return a copy of the log entry `like` without content parts."""
        columns = {c.name: getattr(like, c.name) for c in LogEntry.__table__.columns}
        manifest = canonical.dump({"parts": [], "v": 1})
        content = sha256(manifest)
        fields = json.loads(like.entry) | {"content": f"sha256:{content.hexdigest()}"}
        entry = canonical.dump_entry(fields)
        changed = {"entry": entry, "leaf": merkle.leaf_hash(entry)}
        return LogEntry(**columns | changed | {"manifest": manifest, "content": content.digest()})

    app = create_app(from_environment())
    with app.app_context():
        place = place_queries.place("QH")
        for number in range(target):
            code = f"{name}-{number}"
            with begin_write() as now:
                log = writer.current_log()
                db.session.refresh(log)
                if log.size >= target:
                    return
                audit_trail.write_audit_entry(CLOCK_ACTOR, "test.append", None, now, code=code)
                for n in range(IN_FULL):
                    first = writer.disclose(
                        "cycle.ended",
                        build_message("第%(n)d条", n=n),
                        place_id=place.id,
                        path=place.path,
                        at=now,
                        code=code,
                        facts={"cycle": "FT-LH-2026", "year": 2026},
                    )
                for _ in range(ENTRIES - IN_FULL):
                    writer.append(log, copy_without_parts(first))
            sys.stdout.write(f"{code}\n")
            sys.stdout.flush()
            db.session.expunge_all()
