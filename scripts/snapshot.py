"""Manage the demo snapshot that `make run` opens (micro_projects/demo/snapshot.py).

.venv/bin/python scripts/snapshot.py                   regenerate it if its scripts have changed (a few minutes)
.venv/bin/python scripts/snapshot.py force             regenerate it in any case
.venv/bin/python scripts/snapshot.py check             warn if the demo scripts or default rules have changed
.venv/bin/python scripts/snapshot.py pack HOME FILE    pack a data folder; HOME/left holds its ISO end time
"""

from __future__ import annotations

import io
import sys
import tempfile
from datetime import datetime
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parent.parent)

from micro_projects.app import create_app  # noqa: E402
from micro_projects.demo import filling, snapshot  # noqa: E402
from micro_projects.extensions import db  # noqa: E402
from micro_projects.kernel.clock import StoredOffsetClock  # noqa: E402
from micro_projects.ops import migrations  # noqa: E402
from micro_projects.settings import from_environment  # noqa: E402

PRESENT = datetime.fromisoformat("2026-05-18T09:00+08:00")
"""A spring day, so that the whole demo falls in years whose holidays are known."""


def decompress_pdf(pdf: bytes) -> bytes:
    """Return the same document with uncompressed streams.

    Every notice embeds much the same glyphs. Uncompressed, the archive stores them once instead of a hundred times.
    """
    from pypdf import PdfReader, PdfWriter  # installed by `make setup-test`
    from pypdf.generic import EncodedStreamObject, StreamObject

    reader = PdfReader(io.BytesIO(pdf))
    for number in reader.xref[0]:
        stream = reader.get_object(number)
        if isinstance(stream, EncodedStreamObject) and stream.get("/Filter") == "/FlateDecode":
            StreamObject.set_data(stream, stream.get_data())
            del stream["/Filter"]
    writer = PdfWriter(clone_from=reader)
    out = io.BytesIO()
    writer.pdf_header = reader.pdf_header
    writer.write(out)
    return out.getvalue()


def play() -> None:
    """Simulate the demo in a temporary folder and replace the snapshot with the result."""
    with tempfile.TemporaryDirectory(prefix="micro-projects-demo-") as folder:
        home = Path(folder)
        app = create_app(from_environment({"MICRO_PROJECTS_HOME": folder, "MICRO_PROJECTS_DEMO": "1"}))
        app.config["REWRITE_NOTICE_PDF"] = decompress_pdf
        clock = app.extensions["clock"]
        assert isinstance(clock, StoredOffsetClock)
        clock.set(PRESENT)
        with app.app_context():
            migrations.upgrade(db.engine)
            at = filling.play(app, lambda line: print(line, flush=True))
            db.session.remove()
            db.engine.dispose()
        snapshot.pack(home, home / snapshot.DATABASE, at)
    print(f"{snapshot.FILE.name}: {snapshot.FILE.stat().st_size // 1024} kB, left at {at}")


def main(asked: list[str]) -> None:
    """Run the subcommand in the arguments `asked`, or exit with the usage text."""
    if asked[:1] == ["check"]:
        if snapshot.is_stale():
            print("The demo's scripts have changed. Regenerate the snapshot only if visitors would see it.")
    elif asked[:1] == ["pack"] and len(asked) == 3:
        home = Path(asked[1])
        at = datetime.fromisoformat((home / "left").read_text(encoding="utf-8"))
        snapshot.pack(home, home / snapshot.DATABASE, at, Path(asked[2]))
    elif asked not in ([], ["force"]):
        sys.exit(__doc__)
    elif asked or snapshot.is_stale():
        play()
    else:
        print("The snapshot was made by these scripts and is kept. To replace it anyway, add: force")


if __name__ == "__main__":
    main(sys.argv[1:])
