"""What the installer says, from `messages.toml`.

Everything is printed in both languages, because a rented server's locale says nothing about its operator.
"""

from __future__ import annotations

import sys
import tomllib
from contextlib import suppress
from pathlib import Path

_MESSAGES = tomllib.loads(Path(__file__).with_name("messages.toml").read_text(encoding="utf-8"))


class StepError(Exception):
    """A step cannot go on. `code` names its message, and `output` is what a failed program printed."""

    def __init__(self, code: str, output: str = "", **facts: object) -> None:
        super().__init__(f"{output}\n{format_message(code, **facts)}".strip())
        self.code = code


def format_message(code: str, **facts: object) -> str:
    """Return a message in Chinese and then in English."""
    return "\n".join(_MESSAGES[code][language].format(**facts) for language in ("zh", "en"))


def print_text(text: str) -> None:
    """Print a paragraph. The work goes on if the SSH connection has dropped."""
    with suppress(OSError):
        sys.stdout.write(f"\n{text}\n")
        sys.stdout.flush()


def print_message(code: str, **facts: object) -> None:
    print_text(format_message(code, **facts))


def ask_question(code: str, **facts: object) -> str:
    print_message(code, **facts)
    try:
        while not (answer := input("> ").strip()):
            continue
    except EOFError:
        raise StepError("no_answer") from None
    return answer
