"""Entry point of ``installers/server.sh`` and ``micro-projects-server``."""

import sys

from micro_projects.ops.hosting.command import main

if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
