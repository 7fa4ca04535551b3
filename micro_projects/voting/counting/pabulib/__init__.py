"""Read and write rounds in Pabulib's ``.pb`` format (pabulib.org).

Start with `reading.py` and `writer.py`.
"""

from micro_projects.voting.counting.pabulib.reading import read
from micro_projects.voting.counting.pabulib.writer import write

__all__ = ["read", "write"]
