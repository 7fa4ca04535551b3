"""What ``.venv/bin/micro-projects`` runs: the command line, with this folder on the path."""

import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parent.parent)
sys.dont_write_bytecode = (
    False  # containers forbid it, and then every start compiles two thousand files again
)

from micro_projects.cli.main import main  # noqa: E402

if __name__ == "__main__":
    sys.argv[0] = "micro-projects"
    main()
