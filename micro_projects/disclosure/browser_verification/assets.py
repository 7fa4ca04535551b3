"""Build the QR code URL for printed notices, the verification script and the standalone `check.html`.

The modules in static/js/checking are concatenated without a build step: `import` lines and the `export` keyword are
removed, so top-level names must be unique across modules.
"""

from __future__ import annotations

import hashlib
import re
from base64 import b64encode
from functools import cache

from jinja2 import Environment, FileSystemLoader

from micro_projects.disclosure.browser_verification.messages import FOR_THE_SCRIPT, WORDS
from micro_projects.kernel.tlog import note
from micro_projects.paths import top
from micro_projects.web.i18n.locale import in_english, in_english_for_script

TOP = top()
MODULES = (
    "bytes",
    "entry",
    "merkle",
    "note",
    "address",
    "readable",
    "sources",
    "saved_files",
    "steps",
    "showing",
    "start",
)
"""The script's modules in dependency order."""
ED25519 = "noble-ed25519-3.2.0.js"
ENGLISH = "disclosure/check.po"
"""The catalogue that translates all of `WORDS`, including messages that other catalogues also have."""
_IMPORT = re.compile(r"^import [^;]*;\n", re.M)
_EXPORT = re.compile(r"^export (?=const|function|async|class)", re.M)
_EXPORTED = re.compile(r"^export \{([^}]*)\};$", re.M)
_STATIC = re.compile(r"^ +static \w+;\n", re.M)
"""Static field declarations in the vendored class. It assigns them later, and iOS before 14.5 cannot parse them."""


def fingerprint(public: bytes) -> str:
    """Return a log key's fingerprint for QR codes: the first 16 bytes of its SHA-256, as 32 hex digits."""
    return note.fingerprint(public).replace(" ", "")


def fragment(content: bytes, size: int, root: bytes, public: bytes) -> str:
    """Return the QR code's URL fragment: content hash, signed log size and root, and key fingerprint."""
    return f"h={content.hex()}&s={size}&r={root.hex()}&k={fingerprint(public)}"


def address(
    base_url: str, log: str, index: int, content: bytes, size: int, root: bytes, public: bytes
) -> str:
    """Return the verification URL encoded in a printed notice's QR code."""
    return f"{base_url.rstrip('/')}/v/{log}/{index}#{fragment(content, size, root, public)}"


def get_messages(lang: str, *, script: bool = True) -> dict[str, str]:
    """Return the verification page's messages by key in `zh` or `en`; with `script`, only those the script uses."""
    keys = FOR_THE_SCRIPT if script else WORDS
    translate = in_english_for_script if script else in_english
    return {key: translate(WORDS[key], ENGLISH) if lang == "en" else WORDS[key] for key in keys}


@cache
def script() -> str:
    """Return one JavaScript module: the vendored Ed25519 library, then our own modules."""
    vendored = (TOP / "static" / "vendor" / ED25519).read_text(encoding="utf-8")
    library = _EXPORTED.sub(r"return {\1};", _STATIC.sub("", vendored))
    pieces = [f"const ed25519 = (() => {{\n{library}}})();\n"]
    for name in MODULES:
        text = (TOP / "static" / "js" / "checking" / f"{name}.js").read_text(encoding="utf-8")
        pieces.append(f"\n// ---- {name} ----\n" + _EXPORT.sub("", _IMPORT.sub("", text)))
    return "".join(pieces)


def script_hash() -> str:
    """Return a short hash of the verification script, for cache busting in its URL."""
    return hashlib.sha256(script().encode()).hexdigest()[:12]


def policy() -> str:
    """Return the Content-Security-Policy of `check.html`: only its inline script and style, and HTTP(S) fetches."""
    return (
        f"default-src 'none'; script-src {_build_csp_hash(_build_inline_script())};"
        f" style-src {_build_csp_hash(_build_inline_style())}; "
        "connect-src http: https:; base-uri 'none'; form-action 'none'"
    )


@cache
def page_bytes() -> bytes:
    """Return `check.html` with everything inlined; the bytes are reproducible for a given release."""
    environment = Environment(loader=FileSystemLoader(TOP / "templates"), autoescape=True)
    page = environment.get_template("disclosure/check_file.html").render(
        policy=policy(),
        script=_build_inline_script(),
        style=_build_inline_style(),
        words={lang: get_messages(lang) for lang in ("zh", "en")},
        languages=[
            ("zh", "zh-CN", get_messages("zh", script=False)),
            ("en", "en", get_messages("en", script=False)),
        ],
    )
    return page.encode()


def page_hash() -> str:
    """Return the SHA-256 of `check.html` in hex, as shown on printed notices."""
    return hashlib.sha256(page_bytes()).hexdigest()


def _build_inline_script() -> str:
    return "\n" + script()


@cache
def _build_inline_style() -> str:
    css = TOP / "static" / "css"
    return (
        "\n"
        + (css / "check_alone.css").read_text(encoding="utf-8")
        + (css / "check.css").read_text(encoding="utf-8")
    )


def _build_csp_hash(text: str) -> str:
    digest = hashlib.sha256(text.encode()).digest()
    return f"'sha256-{b64encode(digest).decode()}'"
