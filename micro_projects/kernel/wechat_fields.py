"""Read the setting WECHAT_FIELDS, which says what goes into each field of a WeChat message template."""

from __future__ import annotations

import re

THING_LENGTH = 20
"""Characters in a field of the type ``thing``."""
_LENGTHS = {"short_thing": 5, "phrase": 5, "character_string": 32}
_SOURCES = {
    "thing": ("@summary", "@subject"),
    "time": ("@time", "@sent"),
    "short_thing": ("@kind",),
    "phrase": ("@kind",),
    "character_string": ("@code",),
}
"""What each type of field can hold; the first is its default."""
_FORMATS = {
    "time": (r"\d.*", "a date or time"),
    "phrase": (r"[\u4e00-\u9fff]+", "Chinese characters"),
    "character_string": (r"[!-~]+", "ASCII letters, digits and symbols"),
}
"""WeChat would refuse every message with any other fixed text."""
_FIELD = re.compile(r"(([a-z_]+)\d+)(?:=(.+))?")


def parse_fields(setting: str) -> dict[str, str]:
    """Return each field's ``@source`` or fixed text. Raises `ValueError`, saying what to correct."""
    fields: dict[str, str] = {}
    for item in setting.split():
        if not (match := _FIELD.fullmatch(item)):
            raise ValueError(f"is wrong at {item!r}; give names such as thing1 time2, separated by spaces")
        name, kind, value = match.groups()
        sources = _SOURCES.get(kind, ())
        length = _LENGTHS.get(kind, THING_LENGTH)
        if not value and sources:
            value = "@subject" if kind == "thing" and "@summary" in fields.values() else sources[0]
        if not value or (value not in sources and (value.startswith("@") or len(value) > length)):
            choices = " or ".join((*sources, f"a fixed text of up to {length} characters"))
            raise ValueError(f"needs {name}=VALUE, where VALUE is {choices}")
        if value not in sources:
            _check_fixed_text(name, kind, value)
        fields[name] = value
    if not fields:
        raise ValueError("must list the template's fields, such as: thing1 time2")
    return fields


def _check_fixed_text(name: str, kind: str, text: str) -> None:
    """Raise `ValueError` for a source without its @, or a text that this type of field cannot hold."""
    if f"@{text}" in _SOURCES.get(kind, ()):
        raise ValueError(f"is wrong at {name}={text}; write {name}=@{text}")
    if kind in _FORMATS:
        pattern, allowed = _FORMATS[kind]
        if not re.fullmatch(pattern, text):
            raise ValueError(f"is wrong at {name}={text}; WeChat allows only {allowed} in this field")
