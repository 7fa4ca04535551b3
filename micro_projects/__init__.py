"""Participatory micro-projects (民生微实事): propose, deliberate, resolve — each disclosed, all enforced."""

from contextlib import suppress
from importlib import import_module

__version__ = "1.0.0"

with suppress(ModuleNotFoundError):  # the verifier in an evidence bundle comes without it
    import_module("micro_projects.compat.imports").install()
