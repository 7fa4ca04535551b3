"""Pure rules that keep a notice's corrected text from contradicting the record that it announces."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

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


def adds_outcome(published: str, new: str) -> bool:
    """Return whether a reason now states an outcome, such as "rejected", that the published one did not."""
    return not set(_OUTCOME.findall(new)) <= set(_OUTCOME.findall(published))
