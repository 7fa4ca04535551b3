"""``python -m micro_projects.voting.counting FILE.pb [--json]``."""

from micro_projects.kernel import terminal
from micro_projects.voting.counting.tally import tally_command

terminal.write_anything()
tally_command()
