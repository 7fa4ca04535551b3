"""``python -m micro_projects.voting.counting FILE.pb [--json]``."""

from micro_projects.kernel import terminal
from micro_projects.voting.counting.tally import tally_command

terminal.escape_unencodable_output()
tally_command()
