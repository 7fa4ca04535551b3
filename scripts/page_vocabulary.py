"""Append the application's new and reworded labels to the vocabulary of the evidence bundle's readable page.

.venv/bin/python scripts/page_vocabulary.py

Earlier revisions are never edited: bundles that were published with them must still verify.
"""

from __future__ import annotations

import json
import sys
import tempfile
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parent.parent)

from micro_projects.app import create_app  # noqa: E402
from micro_projects.settings import from_environment  # noqa: E402
from micro_projects.verification.evidence.vocabulary import find_changes  # noqa: E402
from micro_projects.verification.verifying.readable.vocabulary import FILE, load_revisions  # noqa: E402


def main() -> None:
    """Append any changed labels to the vocabulary file as a new revision."""
    with tempfile.TemporaryDirectory() as home:
        create_app(from_environment({"MICRO_PROJECTS_HOME": home}))  # registers every kind and code
    changes = find_changes()
    if changes:
        revisions = [*load_revisions(), changes]
        FILE.write_text(json.dumps(revisions, ensure_ascii=False, indent=0) + "\n", encoding="utf-8")
    print(f"{len(changes)} entries appended to {FILE.name}")


if __name__ == "__main__":
    main()
