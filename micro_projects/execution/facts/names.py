"""How far two typed names agree. That can raise a question, but never decides whose money it is."""

from micro_projects.execution.money.invoices.identity import strip_legal_form


def is_same_name(name: str, other: str) -> bool:
    """Return whether they differ at most in spacing, script or legal form."""
    return bool(name) and (name == other or strip_legal_form(name) == strip_legal_form(other) != "")


def is_part_of_other(name: str, other: str, least: int = 1) -> bool:
    """Return whether one, of at least this many characters, stands inside the other."""
    short, long = sorted((strip_legal_form(name), strip_legal_form(other)), key=len)
    return len(short) >= least and short in long


def may_be_same_name(name: str, other: str) -> bool:
    """A voucher often shortens a firm's name. Two characters are a person's whole name."""
    return is_same_name(name, other) or is_part_of_other(name, other, 3)
