"""Generate the next migration: ``.venv/bin/python scripts/migration.py add_something``.

It applies the existing migrations, compares the result with the models (triggers included) and writes the
difference to migrations/versions/. Review it before committing. Trigger SQL goes to a generated .triggers.json beside
it; to generate a migration again, delete both.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parent.parent)


from micro_projects import registry  # noqa: E402
from micro_projects.db.engine import create_engine  # noqa: E402
from micro_projects.ops import migrations, schema  # noqa: E402

NO_CHANGES = (
    "No migration was written: the tables, columns, indexes and triggers already match the models. "
    "To change data, a CHECK constraint or an index's condition, add --empty and write the steps by hand."
)


def main(slug: str, allow_empty: bool = False) -> None:
    """Write a new migration named `slug` and print its path; exit 1 if it would be empty."""
    registry.load_models()
    with tempfile.TemporaryDirectory() as folder:
        engine = create_engine(f"sqlite:///{folder}/before.sqlite3")
        if any((migrations.FOLDER / "versions").glob("[0-9]*.py")):
            migrations.upgrade(engine, schema.newest())
        with engine.connect() as connection:
            if not (allow_empty or migrations.differences(connection)):
                sys.exit(NO_CHANGES)
            print(migrations.write(connection, slug))
        engine.dispose()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", help="what the migration does, such as add_noise")
    parser.add_argument("--empty", action="store_true", help="write it even if no change is detected")
    options = parser.parse_args()
    if not options.name.isidentifier():
        parser.error("the name takes letters, digits and underscores, as in add_noise")
    main(options.name, options.empty)
