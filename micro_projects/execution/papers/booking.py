"""The ledger's postings for confirmed papers."""


def take_over(*args: object) -> None:
    """Move the money under contract back to the project."""


def book(*args: object) -> None:
    """Post the papers."""
