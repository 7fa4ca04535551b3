"""The rules that a paper did not keep."""

from collections.abc import Collection

MARKS: dict[str, str] = {}


def load_marks(project_ids: Collection[int]) -> dict[int, list[str]]:
    """Return the codes of each paper's marks, by paper id."""
    return {}


def advise(project: object) -> list[str]:
    """Return what the rules need next."""
    return []
