"""Entry point of ``.venv/bin/micro-projects``: runs the CLI with the checkout on the import path."""

import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parent.parent)
sys.dont_write_bytecode = False  # containers often disable the bytecode cache, which slows every start

from micro_projects.cli.main import main  # noqa: E402

if __name__ == "__main__":
    sys.argv[0] = "micro-projects"
    main()
