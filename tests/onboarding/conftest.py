"""The program installed from its wheel."""

from support.installed import program

__all__ = ["program"]
