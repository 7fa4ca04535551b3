"""Pure rules that tell a record's own words from the same words of another record, or of the system."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

from micro_projects.db import user_text
from micro_projects.disclosure.masks import rules

DISCUSSED = ("answer", "argument", "comment", "question")
"""The log quotes these posts only in the notice of the deliberation."""
_CODE = r"[A-Z][A-Z0-9]*(?:-[A-Z0-9]+)+"
_FIGURE = re.compile(rf"{_CODE}|¥|\d[,.:]\d|\d ?[年月日票]|通过|入选|同意|表决")  # zh only
_TITLE_BEFORE = re.compile(rf"({_CODE}) ?[《“]$")  # zh only


@dataclass(frozen=True, slots=True)
class Source:
    """The identity of a masked record, as its copies carry it."""

    table_name: str
    row_key: str
    is_titled: bool
    codes: frozenset[str] = frozenset()
    """Its own codes, and those of the records that it belongs to."""
    other_codes: frozenset[str] = frozenset()
    """Those of the community's other records of the same kinds."""
    texts: frozenset[str] = frozenset()
    """Its fields as written."""
    own_title: str | None = None
    """A post's title, unless it only repeats its project's."""
    number: int | None = None
    corrected_as: tuple[str, ...] = ()
    """The kinds of correction that rewrite its row."""

    def is_foreign(self, key: str, facts: Mapping[str, Any], is_foreign: bool) -> bool:
        """Return whether facts are another record's. Those that name none follow `is_foreign`, their parent's."""
        named = {
            value
            for name, value in facts.items()
            if isinstance(value, str) and not rules.is_prose(name, value)
        }
        if self.is_titled and named & self.codes:
            return False
        if not self.is_titled and "quotes" in facts:
            return bool(facts["quotes"] != f"{self.table_name} {self.row_key}")
        if key == "activities" and self.table_name == "activity" and facts.get("number") != self.number:
            return True
        return is_foreign or bool(named & self.other_codes)

    def is_foreign_field(self, path: str, code: str) -> bool:
        """Return whether a corrected field is another record's. `code` is the proposal's, in a batch's notice."""
        key = path.rpartition("-")[2]
        if code in self.other_codes or (self.table_name in DISCUSSED and not code):
            return True
        return _is_proposal_key(key) and not self.is_titled and self.table_name != "activity"

    def may_fill(self, key: str, text: str) -> bool:
        """Return whether the system ever copies this record's text under `key`."""
        if self.table_name == "speech":
            return key == "said"
        if key in ("chair", "mover", "seconder", "firm") or (
            key == "names" and len(text) < rules.DISTINCT_LENGTH
        ):
            return False
        return self.is_titled or not _is_proposal_key(key) or text == self.own_title

    def list_foreign_parts(self, facts: Mapping[str, Any], subject_code: str) -> dict[str, bool]:
        """Return, for each separate text of an entry, whether it is another record's; under "", for the rest."""
        is_foreign = self.is_foreign("", facts, subject_code in self.other_codes)
        return {"": is_foreign, **dict(self._iter_parts("", facts, is_foreign))}

    def _iter_parts(self, key: str, value: Any, is_foreign: bool) -> Iterator[tuple[str, bool]]:
        if isinstance(value, list):
            for item in value:
                yield from self._iter_parts(key, item, is_foreign)
        elif isinstance(value, dict) and value.keys() == {"part"}:
            is_proposal_text = _is_proposal_key(key) and self.table_name != "activity"
            yield value["part"], is_foreign or (is_proposal_text and not self.is_titled)
        elif isinstance(value, dict):
            is_foreign = self.is_foreign(key, value, is_foreign)
            for name, item in value.items():
                yield from self._iter_parts(name, item, is_foreign)


@dataclass(frozen=True, slots=True)
class Quotation:
    """One text of a record, and what is shown for it."""

    source: Source
    phrase: str
    placeholder: str

    def mask_text(self, text: str) -> str:
        """Return prose without the quotation."""
        bare = rules.strip_final_stop(self.phrase)
        if bare not in text:
            return text
        if rules.strip_final_stop(text) == bare:
            return self.placeholder
        if text in self.source.texts:  # a passage of the record's own field
            return rules.replace_phrases(text, [self.phrase], self.placeholder)
        pattern = f"(?:{re.escape(self.phrase)}|{re.escape(bare)})"
        if len(self.phrase) < rules.DISTINCT_LENGTH or (_FIGURE.search(bare) and re.search(_CODE, text)):
            # It could be the system's own wording, so it counts only where it is set off as a quotation.
            lead = "" if self.source.is_titled else "："  # zh only
            pattern = f"(?<![^“《\n{lead}]){pattern}(?![^”》\n：（。；])"  # zh only
        if not self.source.is_titled and self.phrase in self.source.texts:  # a title may say the same
            pattern += "(?![^《]*》)"  # zh only
        return re.sub(pattern, self._mask_match, text)

    def _mask_match(self, match: re.Match[str]) -> str:
        titled = _TITLE_BEFORE.search(match.string, max(match.start() - 64, 0), match.start())
        return match[0] if titled and titled[1] in self.source.other_codes else self.placeholder

    def mask_json(self, stored: str, *, is_foreign: bool = False) -> str:
        """Return JSON without the quotation. Message ids, codes, states, figures and dates are left alone."""
        if not any(
            spelling in stored for spelling in rules.list_spellings(rules.strip_final_stop(self.phrase))
        ):
            return stored
        try:
            value = json.loads(stored)
        except ValueError:
            return stored
        masked = self._mask_value("", value, is_foreign)
        return stored if masked == value else json.dumps(masked, ensure_ascii=False, separators=(",", ":"))

    def _mask_value(self, key: str, value: Any, is_foreign: bool) -> Any:
        if isinstance(value, list):
            return [self._mask_value(key, item, is_foreign) for item in value]
        if isinstance(value, dict):
            is_foreign = self.source.is_foreign(key, value, is_foreign)
            return {
                name: item
                if name == "msgid" or f"{name}_facts" in value
                else self._mask_value(name, item, is_foreign)
                for name, item in value.items()
            }
        if not isinstance(value, str):
            return value
        if key.endswith("facts"):
            return self.mask_json(value, is_foreign=is_foreign)
        is_copy = not is_foreign and rules.is_prose(key, value) and self.source.may_fill(key, value)
        return self.mask_text(value) if is_copy else value

    def mask_part(self, name: str, body: str, foreign: Mapping[str, bool]) -> str:
        """Return a part of a log entry without the quotation. `foreign` is from `Source.list_foreign_parts`."""
        is_foreign = foreign.get(name, foreign[""])
        is_round_file = name == "explanations" or "." in name
        if (
            name.startswith("person-")
            or name == "records.csv"
            or (is_round_file and not self.source.is_titled)
        ):
            return body
        if name in ("facts", rules.ARGUMENTS) or name.endswith(".json"):
            return self.mask_json(body, is_foreign=is_foreign)
        if name == "explanations":
            return body.replace(f"“{self.phrase}”", f"“{self.placeholder}”")  # zh only
        if name == "records.pb":
            return "\n".join(map(self._mask_pabulib_line, body.split("\n")))
        return body if is_foreign else self.mask_text(body)

    def _mask_pabulib_line(self, line: str) -> str:
        if line.partition(";")[0] not in self.source.codes:
            return line
        return self.placeholder.join(
            line.rsplit(self.phrase.replace('"', '""'), 1)
        )  # the name follows the figures


@cache
def _is_proposal_key(key: str) -> bool:
    return key in user_text.list_written_columns("proposal_version")
