"""Language selection and translation. Message ids are Chinese; English is loaded lazily from translations/en/."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import cache, lru_cache
from io import BytesIO
from pathlib import Path
from typing import Any

from babel.support import NullTranslations, Translations
from flask import Response, current_app, g, has_request_context, request
from flask_babel import Babel, Domain, gettext

from micro_projects.kernel.thread_safety import made_once
from micro_projects.web import site_identity, sole_community
from micro_projects.web.i18n import id_cards
from micro_projects.web.i18n.compiler import load_compiled
from micro_projects.web.i18n.lang_attributes import mark_chinese_text
from micro_projects.web.i18n.standalone import mentions_office, omit_offices, reword_chinese, reword_english

LOCALES = {"zh": "zh_Hans_CN", "en": "en"}
COOKIE = "lang"
_FOLDER = Path(__file__).parents[2] / "translations"


_PLACEHOLDER_OR_PLURAL = re.compile(r"%\((\w+)\)[ds]|\{([^{|}]*)\|([^{|}]*)\}")


class PluralMessage(str):
    """A message with inline plurals, `%(n)d {person has|people have}`; its plain value is the plural."""

    __slots__ = ("written",)
    written: str

    def agreeing(self, values: Mapping[str, object]) -> str:
        """Return the message with singular or plural chosen for `values`; placeholders remain unfilled."""
        return _resolve_plurals(self.written, values)

    def __mod__(self, values: Any) -> str:
        filled: str = self.agreeing(values) % values
        return filled


def _resolve_plurals(template: str, values: Mapping[str, object]) -> str:
    """Resolve each ``{singular|plural}`` by the value of the placeholder before it."""
    is_singular = False

    def choose_form(match: re.Match[str]) -> str:
        """Resolve a `{one|many}` match; for a placeholder, only remember whether its value is 1."""
        nonlocal is_singular
        if match[1]:
            is_singular = str(values.get(match[1])) == "1"
            return match[0]
        return match[2] if is_singular else match[3]

    return _PLACEHOLDER_OR_PLURAL.sub(choose_form, template)


@cache
def _build_plural_message(template: str) -> PluralMessage:
    message = PluralMessage(_resolve_plurals(template, {}))
    message.written = template
    return message


class _EnglishTranslations(Translations):
    """The English catalogue, with inline plurals because one message may count several things."""

    def gettext(self, message: str) -> str:
        translated = super().gettext(message)
        return (
            _build_plural_message(translated)
            if "|" in translated and translated is not message
            else translated
        )

    ugettext = gettext


def _load_catalogue(pattern: str) -> Translations:
    catalogue = _EnglishTranslations()
    for path in sorted((_FOLDER / "en").glob(pattern)):
        catalogue.merge(Translations(BytesIO(load_compiled(path))))
    return catalogue


_get_english_catalogue = made_once(lambda: _load_catalogue("**/*.po"))
_get_file_catalogue = cache(_load_catalogue)


def in_english(msgid: str, file: str = "") -> str:
    """Return a message's English translation regardless of the request's language, for bilingual output.

    `file` restricts loading to that file under translations/en; loading all takes 4 MiB and half a second.
    """
    translated: str = (_get_file_catalogue(file) if file else _get_english_catalogue()).gettext(msgid)
    return translated


def in_english_for_script(msgid: str, file: str = "") -> str:
    """Return `in_english` with its ``{singular|plural}`` choices left for a script to make."""
    translated = in_english(msgid, file)
    return translated.written if isinstance(translated, PluralMessage) else translated


@lru_cache(maxsize=8192)
def _mentions_authority(message: str) -> bool:
    return reword_chinese(str(message)) != str(message)


def adapt_chinese(message: str) -> str:
    """Return a message id in a standalone council's words. Other installations and user text are unaffected."""
    if sole_community.get().standalone and _mentions_authority(message) and in_english(message) != message:
        return reword_chinese(str(message))
    return message


def get_wording_key() -> str:
    """Return a cache key for translated text, which differs by language and for a standalone council."""
    return f"{language()}-standalone" if sole_community.get().standalone else language()


class _StandaloneTranslations(NullTranslations):
    """The messages of either language in a standalone council's words."""

    def gettext(self, message: str) -> str:
        message = str(message)  # it may be a lazy string
        if language() == "zh":
            return adapt_chinese(message)
        translated = in_english(message)
        if translated == message or not _mentions_authority(message):
            return translated
        return (
            _build_plural_message(reword_english(translated.written))
            if isinstance(translated, PluralMessage)
            else reword_english(translated)
        )

    def ngettext(self, msgid1: str, msgid2: str, n: int) -> str:
        if language() == "zh":
            return reword_chinese(str(msgid1))
        translated = _get_english_catalogue().ngettext(msgid1, msgid2, n)
        return reword_english(translated) if _mentions_authority(msgid1) else translated

    def pgettext(self, context: str, message: str) -> str:
        message = str(message)
        translated = (
            message if language() == "zh" else str(_get_english_catalogue().pgettext(context, message))
        )
        return omit_offices(translated) if mentions_office(message) else translated

    ugettext = gettext
    ungettext = ngettext
    upgettext = pgettext


def name_programme(message: str, translated: str) -> str:
    """Put the operator's name for the programme into a message's translation. User text is unaffected."""
    if site_identity.SHORT_NAME not in str(message):  # it may be a lazy string
        return translated
    if isinstance(translated, PluralMessage):
        return _build_plural_message(site_identity.rename(translated.written, "en"))
    renamed = site_identity.rename(translated, language())
    return renamed if renamed != translated and in_english(message) != message else translated


def adapt_to_site(message: str, translated: str) -> str:
    """Fit a translation to the programme's name and the community's ID cards and offices. User text is unaffected."""
    if (
        id_cards.asks_for_id_card(str(message))
        and not id_cards.uses_id_numbers()
        and in_english(message) != message
    ):
        translated = _rewrite(translated, id_cards.omit_id_card)
    if sole_community.get().standalone and mentions_office(str(message)) and in_english(message) != message:
        translated = _rewrite(translated, omit_offices)
    return name_programme(message, translated)


def _rewrite(translated: str, change: Callable[[str], str]) -> str:
    """Change a translation's words, keeping its inline plurals."""
    if isinstance(translated, PluralMessage):
        return _build_plural_message(change(translated.written))
    return change(translated)


def translate_signed(message: str) -> str:
    """Translate a message of the public log or the minutes, which keeps its wording if the programme is renamed."""
    return catalogue().gettext(message)


def translate_for_export(message: str) -> str:
    """Translate an export's heading or label. One that pages have since reworded keeps its English in former.po."""
    former = str(catalogue().pgettext("export", message))
    return former if former != message else gettext(message)


class _RenamedTranslations(NullTranslations):
    """Another catalogue's messages with the operator's name for the programme."""

    def __init__(self, source: NullTranslations) -> None:
        super().__init__()
        self.source = source

    def gettext(self, message: str) -> str:
        return adapt_to_site(message, self.source.gettext(message))

    def ngettext(self, msgid1: str, msgid2: str, n: int) -> str:
        return self.source.ngettext(msgid1, msgid2, n)

    def pgettext(self, context: str, message: str) -> str:
        return str(self.source.pgettext(context, message))

    ugettext = gettext
    ungettext = ngettext
    upgettext = pgettext


_wrap_catalogue = cache(_RenamedTranslations)
_AS_WRITTEN = NullTranslations()
_STANDALONE = _StandaloneTranslations()
_g: Callable[[], Any] = g._get_current_object  # bypasses the proxy, as this runs for every message


class Catalogue(Domain):
    """The Flask-Babel domain: English from the catalogue, Chinese from the message ids."""

    def get_translations(self) -> Any:
        return _wrap_catalogue(catalogue())


class _Babel(Babel):
    domain_instance = Catalogue()


def catalogue() -> NullTranslations:
    if sole_community.get().standalone:
        return _STANDALONE
    return _get_english_catalogue() if language() == "en" else _AS_WRITTEN


def language() -> str:
    """Return `zh` or `en`. Use the cookie, else Accept-Language, else the LOCALE setting; `zh` outside a request."""
    if not has_request_context():
        return "zh"
    code: str | None = _g().get("language")
    if code is None:
        cookie = request.cookies.get(COOKIE, "")
        code = cookie if cookie in LOCALES else _negotiate_language()
        g.language = code
    return code


def _negotiate_language() -> str:
    """Take the first supported language, ignoring regions; Werkzeug prefers a later `en` to `zh-CN`."""
    requested = (re.split("[-_]", tag.lower())[0] for tag, quality in request.accept_languages if quality)
    default: str = current_app.extensions["settings"].locale
    return next((code for code in requested if code in LOCALES), default)


@contextmanager
def force_chinese() -> Iterator[None]:
    """Use Chinese, the legally binding language, inside the block; for printed or stored text."""
    if not has_request_context():
        yield
        return
    previous = language()
    g.language = "zh"
    try:
        yield
    finally:
        g.language = previous


def init(app: Any) -> None:
    _Babel(app, locale_selector=lambda: LOCALES[language()])

    @app.after_request
    def mark_chinese(response: Response) -> Response:
        """Add ``lang="zh"`` to Chinese text in English HTML responses, for screen readers."""
        is_html_page = (
            response.status_code != 303 and response.mimetype == "text/html" and not response.is_streamed
        )
        if is_html_page and language() == "en":
            response.set_data(mark_chinese_text(response.get_data(as_text=True)))
        return response
