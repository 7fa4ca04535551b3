"""Check that every Chinese message id has an English translation in micro_projects/translations/en/.

    .venv/bin/python scripts/translations.py check          print each problem; exit 1 if there are any
    .venv/bin/python scripts/translations.py missing        print the entries that uncommitted files lack
    .venv/bin/python scripts/translations.py missing --all  the same for all files

Words after a number give both English forms: ``%(n)d {person has|people have} voted``.
"""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from io import BytesIO
from pathlib import Path

from babel.messages.catalog import Message
from babel.messages.extract import DEFAULT_KEYWORDS, extract_from_file
from babel.messages.pofile import read_po

ROOT = Path(__file__).resolve().parent.parent
ENGLISH = Path("micro_projects/translations/en")
KEYWORDS = DEFAULT_KEYWORDS | {
    "_l": None,
    "N_": None,
    "NC_": ((1, "c"), 2),
    "lazy_gettext": None,
    "lazy_ngettext": (1, 2),
    "lazy_pgettext": ((1, "c"), 2),
}
JINJA = {"silent": "false", "extensions": "jinja2.ext.do,jinja2.ext.loopcontrols"}
CHINESE = re.compile(r"[\u3400-\u9fff]")
CHINESE_MARK = re.compile(r"[\u3000-\u303f\uff00-\uffef“”]")
PLACE = re.compile(r"%\((\w+)\)[a-z]")
LITERAL = re.compile(r"\{#.*?#\}|\{%-?\s*trans\b.*?endtrans\s*-?%\}|\{%.*?%\}|\{\{.*?\}\}|<!--.*?-->", re.S)
EXPRESSION = re.compile(r"\{#.*?#\}|\{%.*?%\}|\{\{.*?\}\}", re.S)
STRING = re.compile(r"""'([^'\n]*)'|"([^"\n]*)\"""")
SENTENCE = re.compile(r"[\u3400-\u9fff]{4}")
FORMS = re.compile(r"\{[^{|}]*\|[^{|}]*\}")
NEXT_SENTENCE = re.compile(
    r"""\{\{\s+_\(\s*["']([^"']+)["'][^{}]*\}\}(?:\{%\s+(?:if [^%]*|endif\s+)%\})*"""
    r"""(?=\{\{\s+_\(\s*["']([^"']+))"""
)
MESSAGE_ID = re.compile(r'^msgid (".*")', re.M)
FORMER = "former.po"
"""Earlier wordings that stored rows may still use as their message id; these are never obsolete."""
UNTRANSLATED = "# zh only"
OTHER_LANGUAGE = re.compile(r"""<(\w+)[^>]*\slang=["']zh[^>]*>[^<]*</\1>""")


@dataclass
class SourceMessage:
    """One message id and where it is used; `plural` when it comes from ngettext."""

    context: str | None
    id: str
    plural: str | None
    places: list[str] = field(default_factory=list)

    @property
    def needs_english(self) -> bool:
        """Whether the id contains Chinese characters or punctuation."""
        return bool(CHINESE.search(self.id) or CHINESE_MARK.search(self.id))

    @property
    def key(self) -> tuple[str | None, str]:
        """The catalogue key: (context, message id)."""
        return self.context, self.id


def in_code(
    root: Path = ROOT, only: Collection[Path] | None = None
) -> dict[tuple[str | None, str], SourceMessage]:
    """Extract every message id from the code and templates, or from `only` those files, keyed by (context, id)."""
    found: dict[tuple[str | None, str], SourceMessage] = {}
    for path, method, options in _sources(root):
        if only is not None and path not in only:
            continue
        for line, extracted, _, context in extract_from_file(
            method, path, keywords=KEYWORDS, options=options
        ):
            singular, plural = (
                (extracted[0], extracted[1]) if isinstance(extracted, tuple) else (extracted, None)
            )
            if not singular:
                continue
            message = found.setdefault((context, singular), SourceMessage(context, singular, plural))
            message.plural = message.plural or plural
            message.places.append(f"{path.relative_to(root)}:{line}")
    return found


def _sources(root: Path) -> Iterator[tuple[Path, str, dict[str, str]]]:
    """Yield (path, Babel extraction method, options) for each Python file and template."""
    for path in sorted((root / "micro_projects").rglob("*.py")):
        yield path, "python", {}
    for pattern in ("*.html", "*.txt"):
        for path in sorted((root / "templates").rglob(pattern)):
            yield path, "jinja2.ext:babel_extract", JINJA


def in_english(root: Path = ROOT) -> Iterator[tuple[Path, Message]]:
    """Yield (file, entry) for every English catalogue entry, including obsolete ones."""
    for path in sorted((root / ENGLISH).rglob("*.po")):
        with path.open("rb") as po:
            catalogue = read_po(po, locale="en", abort_invalid=True)
        for entry in [*catalogue, *catalogue.obsolete.values()]:
            if entry.id:
                yield path.relative_to(root), entry


def faults(root: Path = ROOT) -> list[str]:
    """Return one line for each missing, obsolete, inconsistent or unmarked translation."""
    code = in_code(root)
    english: dict[tuple[str | None, str], list[tuple[str, Message]]] = defaultdict(list)
    wrong = []
    for file, entry in in_english(root):
        english[entry.context, _ids(entry)[0]].append((file.name, entry))
    for key, entries in english.items():
        if key not in code:
            wrong += [f"{f}: obsolete: {_short(key[1])}" for f, _ in entries if f != FORMER]
            continue
        wrong += [f"{f}: {what}: {_short(key[1])}" for f, e in entries for what in _faults_of(e, code[key])]
        if len({str(e.string) for _, e in entries}) > 1:
            files = ", ".join(sorted({f for f, _ in entries}))
            wrong.append(f"{files}: two different English texts: {_short(key[1])}")
    wrong += [
        f"{message.places[0]}: no English: {_short(message.id)}"
        for message in code.values()
        if message.key not in english
    ]
    ids = {message.id for message in code.values()} | {message.plural for message in code.values()}
    wrong += _find_missing_spaces(
        root, {key[1]: str(entries[0][1].string) for key, entries in english.items()}
    )
    return (
        sorted(wrong)
        + sorted(_find_unmarked_in_templates(root, ids))
        + sorted(_find_unmarked_in_code(root, ids))
    )


def _faults_of(entry: Message, used: SourceMessage) -> Iterator[str]:
    """Yield the problems of one catalogue entry: fuzzy, empty, wrong plural or placeholders, or leftover Chinese."""
    strings = entry.string if isinstance(entry.string, tuple) else (entry.string,)
    if entry.fuzzy:
        yield "fuzzy"
    if not all(strings):
        yield "no English"
        return
    if bool(used.plural) != isinstance(entry.id, tuple):
        yield "needs a plural" if used.plural else "needs no plural"
    wanted = set(PLACE.findall(used.id))
    for text in strings:
        if set(PLACE.findall(text)) != wanted:
            yield f"its places are {sorted(PLACE.findall(text))}, not {sorted(wanted)}"
        if CHINESE.search(
            re.sub(r"\([^()]*\)", "", text)
        ):  # a Chinese term may follow its English in brackets
            yield "Chinese in the English"
        if "|" in FORMS.sub("", text) or FORMS.search(PLACE.split(text)[0]):
            yield "{one|many} stands whole, after a number"


def _find_missing_spaces(root: Path, english: dict[str, str]) -> Iterator[str]:
    """Yield a problem line where a template joins two sentences that need a space between them in English."""
    for path in sorted((root / "templates").rglob("*.html")):
        # White space that a "-" strips moves inside the tag, which keeps the line numbers.
        text = re.sub(r"(\s*)(\{[{%])-", r"\2\1", path.read_text(encoding="utf-8"))
        text = re.sub(r"-([}%]\})(\s*)", r"\2\1", text)
        for match in NEXT_SENTENCE.finditer(text):
            first, second = match.groups()
            if english.get(first, "").endswith((".", "?", "!")) and english.get(second, " ")[:1] != " ":
                number = text.count("\n", 0, match.start(2)) + 1
                yield f"{path.relative_to(root)}:{number}: no space before: {_short(second)}"


def _find_unmarked_in_templates(root: Path, ids: set[str | None]) -> Iterator[str]:
    """Yield a problem line for each Chinese text in a template outside ``_()`` or an element with ``lang="zh…"``."""

    def blank(match: re.Match[str]) -> str:
        """Replace a match with its newlines only, preserving line numbers."""
        return "\n" * match[0].count("\n")

    for path in sorted((root / "templates").rglob("*.html")):
        text = path.read_text(encoding="utf-8")
        where = path.relative_to(root)
        for number, line in enumerate(OTHER_LANGUAGE.sub(blank, LITERAL.sub(blank, text)).splitlines(), 1):
            if CHINESE.search(line):
                yield f"{where}:{number}: Chinese outside _(): {_short(line.strip())}"
        for match in EXPRESSION.finditer(re.sub(r"\{#.*?#\}", blank, text, flags=re.S)):
            for groups in STRING.findall(match[0]):
                literal = groups[0] or groups[1]
                if CHINESE.search(literal) and literal not in ids and literal != "中文":
                    yield f"{where}: Chinese outside _(): {_short(literal)}"


OWN_WORDS = {
    "demo",
    "verifying",
    "witnessing",
    "reading.py",
    "plan_builder.py",
    "index_page.py",
    "validate_import.py",
}
"""Paths that may contain unmarked Chinese: the demo, and standalone tools that print both languages."""


def _find_unmarked_in_code(root: Path, ids: set[str | None]) -> Iterator[str]:
    """Yield a problem line for each unmarked Chinese phrase in code, except in `OWN_WORDS` or on ``zh only`` lines."""
    for path in sorted((root / "micro_projects").rglob("*.py")):
        if OWN_WORDS & set(path.relative_to(root).parts):
            continue
        source = path.read_text(encoding="utf-8")
        lines = source.splitlines()
        tree = ast.parse(source)
        exempt = set()  # nodes to skip, such as docstrings
        for node in ast.walk(tree):
            if isinstance(node, ast.Expr):
                exempt.add(id(node.value))
            elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "Column":
                exempt |= {
                    id(child) for child in ast.walk(node)
                }  # import column headings are never translated
            elif isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in exempt:
                kept = UNTRANSLATED in lines[(node.end_lineno or node.lineno) - 1]
                if SENTENCE.search(node.value) and node.value not in ids and not kept:
                    yield f"{path.relative_to(root)}:{node.lineno}: Chinese outside _(): {_short(node.value)}"


def list_changed_files(root: Path = ROOT) -> set[Path] | None:
    """Return the files that are new or differ from the last commit; None outside a Git checkout."""
    command = ["git", "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all"]
    if not (root / ".git").exists():
        return None
    status = subprocess.run(command, cwd=root, capture_output=True, text=True, check=True)
    return {root / line[3:] for line in status.stdout.split("\0") if line}


def _locate_translations(root: Path, ids: Collection[str]) -> dict[tuple[str | None, str], Path]:
    """Return the catalogue of each of these messages that has one.

    Parsing every entry takes seconds, so Babel gets only those that hold one of the ids.
    """
    wanted = set(map(_quoted, ids))
    known = {}
    for path in sorted((root / ENGLISH).rglob("*.po")):
        stanzas = [
            stanza
            for stanza in path.read_text(encoding="utf-8").split("\n\n")
            if wanted.intersection(MESSAGE_ID.findall(stanza.replace('"\n"', "")))
        ]
        for entry in read_po(BytesIO("\n\n".join(stanzas).encode()), locale="en", abort_invalid=True):
            known[entry.context, _ids(entry)[0]] = path.relative_to(root)
    return known


def missing(root: Path = ROOT, only: Collection[Path] | None = None) -> str:
    """Return the missing entries, of all files or `only` those, as .po text grouped by the file they belong in."""
    if only is not None:  # their neighbours tell which catalogue suits a new file
        only = {beside for path in only for beside in path.parent.glob(f"*{path.suffix}")}
    found = in_code(root, only)
    known = _locate_translations(root, [message.id for message in found.values()])
    beside: dict[Path, Counter[Path]] = defaultdict(Counter)
    for message in found.values():
        for place in message.places if message.key in known else ():
            source = Path(place.rpartition(":")[0])
            for above in (source, *source.parents):
                beside[above][known[message.key]] += 1
    per_file: dict[Path, list[SourceMessage]] = defaultdict(list)
    for message in found.values():
        if message.needs_english and message.key not in known:
            per_file[_choose_po_file(root, Path(message.places[0].rpartition(":")[0]), beside)].append(
                message
            )
    return "\n".join(
        f"# ---- paste into {file}\n\n" + "\n".join(map(_stanza, entries))
        for file, entries in sorted(per_file.items())
    )


def _list_own_catalogues(root: Path, source: Path) -> list[Path]:
    """Return the catalogues of the package that a module or template belongs to, largest first."""
    package = source.parts[1].removesuffix("_work")  # the templates and catalogue of `bulk_work` are `bulk`
    paths = [*(root / ENGLISH).glob(f"{package}.po"), *(root / ENGLISH).glob(f"{package}/*.po")]
    return [path.relative_to(root) for path in sorted(paths, key=lambda path: -path.stat().st_size)]


def _choose_po_file(root: Path, source: Path, beside: dict[Path, Counter[Path]]) -> Path:
    """Return the catalogue of the source's package that holds most translations of the file, or else of its folder.

    Other packages' catalogues count only for a source whose package has none, such as a shared template.
    """
    own = _list_own_catalogues(root, source)
    for near in (source, *source.parents):
        for catalogue, _count in beside[near].most_common():
            if catalogue in own or not own:
                return catalogue
    return own[0] if own else ENGLISH


def _stanza(message: SourceMessage) -> str:
    """Format an untranslated .po entry for a message."""
    lines = [f"#: {place}" for place in message.places[:3]]
    lines += ["#, python-format"] if PLACE.search(message.id) else []
    lines += [f"msgctxt {_quoted(message.context)}"] if message.context else []
    lines.append(f"msgid {_quoted(message.id)}")
    if message.plural:
        lines += [f"msgid_plural {_quoted(message.plural)}", 'msgstr[0] ""', 'msgstr[1] ""']
    else:
        lines.append('msgstr ""')
    return "\n".join(lines) + "\n"


def _quoted(text: str) -> str:
    """Quote and escape text as a .po string."""
    escaped = text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n").replace("\t", "\\t")
    return f'"{escaped}"'


def _ids(entry: Message) -> tuple[str, ...]:
    """Return an entry's singular and any plural id as a tuple."""
    return entry.id if isinstance(entry.id, tuple) else (entry.id,)


def _short(text: str) -> str:
    """Truncate text to 60 characters."""
    return text if len(text) <= 60 else text[:59] + "…"


def main(what: str, every_file: bool = False) -> int:
    """Run the ``check`` or ``missing`` subcommand and return its exit code."""
    if what == "missing":
        changed = None if every_file else list_changed_files()
        nothing = (
            "# Nothing is missing."
            if changed is None
            else "# Nothing is missing in uncommitted files. Try --all."
        )
        print(missing(only=changed) or nothing)
        return 0
    wrong = faults()
    print("\n".join(wrong) if wrong else f"Translations: {len(in_code())} messages, all with their English.")
    return bool(wrong)


if __name__ == "__main__":
    if sys.argv[1:] not in (["check"], ["missing"], ["missing", "--all"]):
        sys.exit(f"{sys.argv[0]} check|missing [--all]")
    sys.exit(main(sys.argv[1], every_file="--all" in sys.argv))
