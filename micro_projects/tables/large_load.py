"""A script that loads a large spreadsheet for `spreadsheet.py`, and answers with its pickled sheets or refusal.

Loading takes several times the memory of the cells, and a long-lived process would never return all of it.
"""

import pickle  # nosec B403
import sys

from micro_projects.kernel.refusal import Refusal, Refused
from micro_projects.tables import spreadsheet
from micro_projects.tables.trial_load import limit_process
from micro_projects.tables.workbook import Sheet


def _load() -> tuple[Sheet, ...] | Refusal:
    try:
        return spreadsheet.load_sheets(*pickle.load(sys.stdin.buffer))  # noqa: S301 # nosec B301 - from the parent
    except Refused as refused:
        return refused.refusal


if __name__ == "__main__":
    limit_process(spreadsheet.MOST_MEMORY, spreadsheet.MOST_SECONDS)
    pickle.dump(_load(), sys.stdout.buffer)
