"""Chinese first: message ids are Chinese. English comes from translations/en/**.po, read when first asked for."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any

from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po
from babel.support import NullTranslations, Translations
from flask import Response, current_app, g, has_request_context, request
from flask_babel import Babel, Domain

from micro_projects.web.chinese import marked

LOCALES = {"zh": "zh_Hans_CN", "en": "en"}
COOKIE = "lang"
_FOLDER = Path(__file__).parent.parent / "translations"


@cache
def _english() -> Translations:
    catalogue = Translations()
    for path in sorted((_FOLDER / "en").rglob("*.po")):
        compiled = BytesIO()
        with path.open("rb") as po:
            messages = read_po(po, locale="en")
        for one in messages:  # Chinese fonts draw ’ as wide as a character
            one.string = (
                one.string.replace("’", "'")
                if isinstance(one.string, str)
                else tuple(form.replace("’", "'") for form in one.string or ())
            )
        write_mo(compiled, messages)
        compiled.seek(0)
        catalogue.merge(Translations(compiled))
    return catalogue


def in_english(msgid: str) -> str:
    """A message's English, whatever language is asked for: for what is printed in both."""
    found: str = _english().gettext(msgid)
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
        usual = current_app.extensions["settings"].locale
        chosen = request.cookies.get(COOKIE, "")
        said = chosen if chosen in LOCALES else request.accept_languages.best_match(LOCALES, usual)
        g.language = said
    return said


@contextmanager
def binding() -> Iterator[None]:
    """Inside, everything is said in Chinese, the binding language, whoever asked: for what is printed."""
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
