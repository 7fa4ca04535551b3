"""Check that the HTML templates stay readable. Usage: check_templates.py [FILE or FOLDER …]"""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from pathlib import Path

from jinja2 import Environment, nodes

TEMPLATES = Path(__file__).resolve().parents[1] / "templates"
FROZEN = TEMPLATES / "disclosure" / "check_file.html"
"""Its hash is printed on notices, so its layout must not change."""
MAX_LENGTH = 120
INDENT = 2

_ENVIRONMENT = Environment(autoescape=True, extensions=["jinja2.ext.i18n"])
_SINGLE_MESSAGE = re.compile(r"""\s*(?:\{\{-? |else )?(?:_\()?(?:"[^"]*"|'[^']*')\)?(?:,| -?\}\})?""")
_JINJA = r"\{#.*?#\}|\{%.*?%\}|\{\{.*?\}\}"
_TOKEN = re.compile(rf"{_JINJA}|</?\w(?:{_JINJA}|[^>])*+>|[^\s<{{]+|\S", re.S)
_OPENING = re.compile(r"(?:<|\{%-? )(\w+)")
_CLOSING = re.compile(r"(?:</|\{%-? end)(\w+)")
_BRANCH = re.compile(r"\{%-? (?:else|elif)\b")
_ASSIGNMENT = re.compile(r"\{%-? set [^=%]*=")
_PATH = re.compile(r"/[a-z]")
_INTERPOLATED_URL = re.compile(r"""(?:href|action|src)="(?:/[^"{]*\{\{|\{\{[^}]*\}\}/)""")

Problem = tuple[int, str]


def find_problems(source: str) -> list[Problem]:
    """Return the line number and description of each problem in a template."""
    tree = _ENVIRONMENT.parse(source)
    return sorted(
        {
            *_find_long_lines(source),
            *_find_bad_indentation(source),
            *_find_short_names(tree),
            *_find_concatenated_urls(source, tree),
        }
    )


def _find_long_lines(source: str) -> Iterator[Problem]:
    """Report long lines, except those that hold a single message."""
    for number, line in enumerate(source.splitlines(), 1):
        if len(line) > MAX_LENGTH and not _SINGLE_MESSAGE.fullmatch(line):
            yield number, f"line is longer than {MAX_LENGTH} characters"


def _find_bad_indentation(source: str) -> Iterator[Problem]:
    """Report lines that are not indented within their element or statement. Lines inside a tag are free."""
    line_starts: list[tuple[int, int]] = []  # (line number, indentation)
    open_tags: list[tuple[str, int, int]] = []  # (name, indentation, index of its content in line_starts)
    line_depth = 0
    for token in _TOKEN.finditer(source):
        prefix = source[source.rfind("\n", 0, token.start()) + 1 : token.start()]
        closing = _CLOSING.match(token[0])
        if closing and any(name == closing[1] for name, *_ in open_tags):
            name, outer_depth, first = open_tags.pop()
            while name != closing[1]:  # skips tags without an end, such as <input>
                name, outer_depth, first = open_tags.pop()
            for number, depth in line_starts[first:]:
                if depth <= outer_depth:
                    yield number, "indent the content of an element or statement"
        if not prefix.strip():
            number = source.count("\n", 0, token.start()) + 1
            if len(prefix) % INDENT or "\t" in prefix:
                yield number, f"indent in steps of {INDENT} spaces"
            line_depth = len(prefix)
            if not closing and not _BRANCH.match(token[0]):
                line_starts.append((number, line_depth))
        if not closing and not _ASSIGNMENT.match(token[0]) and (opening := _OPENING.match(token[0])):
            open_tags.append((opening[1], line_depth, len(line_starts)))


def _find_short_names(tree: nodes.Template) -> Iterator[Problem]:
    """Report one-letter variables and parameters that the template defines; x and y are coordinates."""
    for variable in tree.find_all(nodes.Name):
        if variable.ctx != "load" and len(variable.name) == 1 and variable.name not in "xy_":
            yield variable.lineno, f"name the variable '{variable.name}' after what it holds"


def _find_concatenated_urls(source: str, tree: nodes.Template) -> Iterator[Problem]:
    """Report paths that are joined with ``~`` or interpolated in an attribute."""
    message = "build the URL with url_for"
    for concatenation in tree.find_all(nodes.Concat):
        for part in concatenation.nodes:
            if isinstance(part, nodes.Const) and _PATH.match(str(part.value)):
                yield part.lineno, message
    for match in _INTERPOLATED_URL.finditer(source):
        yield source.count("\n", 0, match.start()) + 1, message


def main(arguments: list[str]) -> int:
    """Print the problems of the given templates, or of all, and return the exit status."""
    status = 0
    for target in [Path(argument) for argument in arguments] or [TEMPLATES]:
        for path in sorted(target.rglob("*.html")) if target.is_dir() else [target]:
            if path.resolve() == FROZEN:
                continue
            for number, message in find_problems(path.read_text(encoding="utf-8")):
                print(f"{path}:{number}: {message}")
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
