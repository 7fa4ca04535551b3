"""A script that loads the spreadsheet on its standard input, and fails if that takes too many cells or bytes.

A few kilobytes can describe gigabytes of cells, which calamine allocates before it reports a sheet's size.
"""

import io
import resource
import signal
import sys
from contextlib import suppress

import python_calamine as calamine


def fits(data: bytes, most_cells: int) -> bool:
    """Return whether the visible sheets together span at most `most_cells`. A damaged file counts as fitting."""
    loaded = []
    try:
        book = calamine.load_workbook(io.BytesIO(data))
        for metadata in book.sheets_metadata:
            if (metadata.visible, metadata.typ) == (
                calamine.SheetVisibleEnum.Visible,
                calamine.SheetTypeEnum.WorkSheet,
            ):
                sheet = book.get_sheet_by_name(metadata.name)
                last_row, last_column = sheet.end or (0, 0)
                most_cells -= (last_row + 1) * (last_column + 1)
                if most_cells < 0:
                    return False
                loaded.append(sheet.to_python(skip_empty_area=False))  # kept, as the real load keeps them
    except MemoryError:
        return False
    except BaseException as error:  # a Rust panic is no Exception; the real load names other causes
        return "limit exceeded" not in str(error)
    return True


def limit_process(memory_bytes: int, seconds: int) -> None:
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    signal.setitimer(signal.ITIMER_PROF, seconds)  # CPU time, or a busy host would call a good file too large
    if sys.platform == "linux":  # macOS rejects this limit
        with suppress(ValueError):  # the server's own limit is lower
            resource.setrlimit(resource.RLIMIT_AS, (memory_bytes, memory_bytes))


if __name__ == "__main__":
    cells, *limits = map(int, sys.argv[1:])
    limit_process(*limits)
    sys.exit(not fits(sys.stdin.buffer.read(), cells))
