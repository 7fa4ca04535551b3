"""The verifier's size and time limits for untrusted input."""

from __future__ import annotations

MOST_FILES = 200_000
"""The maximum number of files in a bundle. A million-entry log has about 4,000 tiles."""
MOST_ARCHIVE = 2 * 1024**3
"""The maximum bytes of a ZIP, packed or unpacked."""
MOST_FILE = 128 * 1024**2
"""The maximum bytes of one file."""
MOST_DIRECTORY = 64 * 1024**2
"""The maximum bytes of a ZIP's central directory."""
MOST_RATIO = 200
"""The maximum compression ratio. Text compresses about tenfold."""
MOST_PATH = 240
MOST_DEPTH = 12
"""The maximum folder depth."""
MOST_MANIFEST = 64 * 1024**2
MOST_KEYS = 64 * 1024
MOST_NOTE = 256 * 1024
MOST_DISCLOSURE = 16 * 1024**2
"""The maximum bytes of an entry's JSON form, which includes its text parts."""
MOST_LOGS = 64
MOST_LEAVES = 2**21
"""The maximum entries in a log, equal to 64 MiB of leaf hashes."""
MOST_KEPT = 256 * 1024**2
"""The maximum bytes of facts and records held in memory for later checks."""
MOST_LINES = 200
"""The maximum report lines of one type per check. The rest are only counted."""
MOST_DAYS = 250
"""The maximum working days in a period, about one year."""
MOST_CODES = 1_000_000
"""The maximum size of a draw's population."""
MOST_PROJECTS = 300
"""The maximum projects on one ballot, which normally has about a dozen."""
MOST_BALLOTS = 1_000_000

TIMEOUT = 20.0
"""Seconds to wait for a server to send anything."""
LONGEST = 300.0
"""The maximum seconds for one complete response."""
MOST_REDIRECTS = 3
MOST_FETCHED = 4 * 1024**3
"""The maximum bytes of all responses together."""
