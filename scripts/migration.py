"""Generate the next migration: ``.venv/bin/python scripts/migration.py add_something``.

It applies the existing migrations, compares the result with the models (triggers included) and writes the
difference to migrations/versions/. Review it before committing.
"""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parent.parent)


from micro_projects import registry  # noqa: E402
from micro_projects.db.engine import create_engine  # noqa: E402
from micro_projects.ops import migrations  # noqa: E402


def main(slug: str) -> None:
    """Write a new migration named `slug` and print its path."""
    registry.load_models()
    with tempfile.TemporaryDirectory() as folder:
        engine = create_engine(f"sqlite:///{folder}/before.sqlite3")
        if any((migrations.FOLDER / "versions").glob("[0-9]*.py")):
            migrations.upgrade(engine)
        with engine.connect() as connection:
            print(migrations.write(connection, slug))
        engine.dispose()


if __name__ == "__main__":
    if len(sys.argv) != 2 or not sys.argv[1].isidentifier():
        sys.exit("one word for what it does, such as add_letter_codes")
    main(sys.argv[1])
