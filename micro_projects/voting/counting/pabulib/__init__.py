"""Published rounds, read and written."""

from micro_projects.voting.counting.pabulib.reading import read
from micro_projects.voting.counting.pabulib.writer import write

__all__ = ["read", "write"]
