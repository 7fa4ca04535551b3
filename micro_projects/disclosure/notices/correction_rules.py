"""Pure rules that keep a notice's corrected text from contradicting the record that it announces."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

from micro_projects.disclosure.corrections.clerical_rules import is_clerical

_TITLE = re.compile("“.*”|《.*》")  # zh only
_OUTCOME = re.compile(
    "(?:[不未没][予能有]?)?(?:通过|同意|合格|可行|入选|中选|立项)|否决|驳回|落选|退回|撤回|终止|暂缓"  # zh only
)


def iter_party_names(arguments: object) -> Iterator[str]:
    """Yield the contractors and people named in a summary's arguments, also in nested sentences."""
    if isinstance(arguments, list):
        for item in arguments:
            yield from iter_party_names(item)
    elif isinstance(arguments, Mapping):
        for key, value in arguments.items():
            if key in ("firm", "name") and isinstance(value, str):
                yield value
            else:
                yield from iter_party_names(value)


def keeps_wording(published: str, summary: str, names: Collection[str]) -> bool:
    """Return whether a summary differs from the published one only by typos, apart from its title and figures.

    Those two follow the corrections of their own records.
    """
    old, new = (re.sub(r"\d+", "0", _TITLE.sub("", text)) for text in (published, summary))
    return is_clerical(old, new, names)


def restore_summary(published: str, current: str) -> str:
    """Return the published summary with the title as it reads now."""
    title = _TITLE.search(current)
    return _TITLE.sub(lambda old: title[0] if title else old[0], published, count=1)


def may_replace_summary(*, published: str, current: str, new: str, names: Collection[str]) -> bool:
    """Return whether `new` mends a typo, or restores a summary that an earlier correction took too far."""
    if not keeps_wording(published, current, names):
        return new in (published, restore_summary(published, current))
    fixed = [*names, *_TITLE.findall(current)]
    return is_clerical(current, new, fixed) and keeps_wording(published, new, names)


def adds_outcome(published: str, new: str) -> bool:
    """Return whether a reason now states an outcome, such as "rejected", that the published one did not."""
    return not set(_OUTCOME.findall(new)) <= set(_OUTCOME.findall(published))
