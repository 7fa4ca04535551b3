"""Chinese first: message ids are Chinese. English comes from translations/en/**.po, read when first asked for."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any

from babel.support import NullTranslations, Translations
from flask import Response, current_app, g, has_request_context, request
from flask_babel import Babel, Domain

from micro_projects.kernel.thread_safety import made_once
from micro_projects.web.i18n.compiler import load_compiled
from micro_projects.web.i18n.lang_attributes import marked

LOCALES = {"zh": "zh_Hans_CN", "en": "en"}
COOKIE = "lang"
_FOLDER = Path(__file__).parents[2] / "translations"


_COUNTED = re.compile(r"%\((\w+)\)[ds]|\{([^{|}]*)\|([^{|}]*)\}")


class Counted(str):
    """English whose words follow the number before them: ``%(n)d {person has|people have}``. Unfilled, the plural."""

    __slots__ = ("written",)
    written: str

    def agreeing(self, values: Mapping[str, object]) -> str:
        """Its words for these numbers; its places still to be filled."""
        return _agreeing(self.written, values)

    def __mod__(self, values: Any) -> str:
        filled: str = self.agreeing(values) % values
        return filled


def _agreeing(written: str, values: Mapping[str, object]) -> str:
    one = False

    def chosen(part: re.Match[str]) -> str:
        nonlocal one
        if part[1]:
            one = str(values.get(part[1])) == "1"
            return part[0]
        return part[2] if one else part[3]

    return _COUNTED.sub(chosen, written)


@cache
def _counted(written: str) -> Counted:
    made = Counted(_agreeing(written, {}))
    made.written = written
    return made


class _English(Translations):
    """Chinese has no plural, and a message may count several things: gettext's own plural forms do for few."""

    def gettext(self, message: str) -> str:
        """A message's English."""
        found = super().gettext(message)
        return _counted(found) if "|" in found and found is not message else found

    ugettext = gettext


def _read(files: str) -> Translations:
    catalogue = _English()
    for path in sorted((_FOLDER / "en").glob(files)):
        catalogue.merge(Translations(BytesIO(load_compiled(path))))
    return catalogue


_english = made_once(lambda: _read("**/*.po"))
_english_of = cache(_read)


def in_english(msgid: str, file: str = "") -> str:
    """A message's English, whatever language is asked for: for what is printed in both.

    `file`, below translations/en, is the only one to be read: all of them take 4 MiB and half a second.
    """
    found: str = (_english_of(file) if file else _english()).gettext(msgid)
    return found


_AS_WRITTEN = NullTranslations()
_g: Callable[[], Any] = g._get_current_object  # asked at every message: without the proxy in between


class Catalogue(Domain):  # type: ignore[misc]  # the library has no types
    """The one domain: English from its files, Chinese as written."""

    def get_translations(self) -> Any:
        """The catalogue of the request's language."""
        return catalogue()


def catalogue() -> NullTranslations:
    """What says a message in the request's language."""
    return _english() if language() == "en" else _AS_WRITTEN


def language() -> str:
    """``zh`` or ``en``: chosen by the person (cookie), else what their browser asks for, else the setting."""
    if not has_request_context():
        return "zh"
    said: str | None = _g().get("language")
    if said is None:
        chosen = request.cookies.get(COOKIE, "")
        said = chosen if chosen in LOCALES else _asked_for()
        g.language = said
    return said


def _asked_for() -> str:
    """The first that we speak, of whichever country: werkzeug would put a later ``en`` before ``zh-CN``."""
    asked = (re.split("[-_]", tag.lower())[0] for tag, quality in request.accept_languages if quality)
    usual: str = current_app.extensions["settings"].locale
    return next((one for one in asked if one in LOCALES), usual)


@contextmanager
def force_chinese() -> Iterator[None]:
    """Inside, everything is said in Chinese, the binding language, whoever asked: for what is printed or kept."""
    if not has_request_context():
        yield
        return
    before = language()
    g.language = "zh"
    try:
        yield
    finally:
        g.language = before


def init(app: Any) -> None:
    """Set up Flask-Babel with our catalogue."""
    babel = Babel(app, locale_selector=lambda: LOCALES[language()])
    babel.domain_instance = Catalogue()

    @app.after_request
    def mark_chinese(response: Response) -> Response:
        read = response.status_code != 303 and response.mimetype == "text/html" and not response.is_streamed
        if read and language() == "en":
            response.set_data(marked(response.get_data(as_text=True)))
        return response
