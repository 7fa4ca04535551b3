"""Entry point for `python -m micro_projects.verification.verifying FILE.zip` and a bundle's `verifier/` folder."""

import sys

from micro_projects.verification.verifying.command import run

sys.exit(run(sys.argv[1:]))
