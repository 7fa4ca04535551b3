"""Which notices fall under the frozen rule `no_objection_box`, read from their batch's published rules."""

from __future__ import annotations

from collections import defaultdict

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun


class BoxRules:
    """The rule of each batch and project, collected from notices in log order."""

    def __init__(self, case: VerificationRun) -> None:
        self._is_complete = (
            all(log.whole for log in case.logs.values())
            and not any(case.of("log.begun"))
            and all(entry.facts for entry in case.of("notice.C1"))
        )
        self._by_owner: dict[str, bool] = {}
        self._by_place: defaultdict[str, set[bool]] = defaultdict(set)

    def read_notice(self, entry: Entry) -> None:
        """Note the rule that a notice C1 freezes, or pass it on to the proposals that a notice lists."""
        facts = strict_json.mapping(entry.facts)
        owner = _get_owner(entry)
        ruleset = facts.get("pack")
        proposals = facts.get("proposals")
        if entry.kind == "notice.C1" and isinstance(ruleset, dict):
            self._by_owner.setdefault(owner, ruleset.get("no_objection_box") is True)
            self._by_place[entry.place].add(self._by_owner[owner])
        elif owner in self._by_owner and isinstance(proposals, list):
            for proposal in proposals:
                if isinstance(proposal, dict):
                    self._by_owner[str(proposal.get("proposal"))] = self._by_owner[owner]

    def is_waived(self, entry: Entry) -> bool | None:
        """Return whether a notice needs no box check, or None if the source does not say."""
        if (owner := _get_owner(entry)) in self._by_owner:
            return self._by_owner[owner]
        # No batch's notice lists an urgent or imported project, so all the area's batches must agree.
        in_area = self._by_place[entry.place]
        if in_area == {True}:
            return True
        return False if self._is_complete and True not in in_area else None


def _get_owner(entry: Entry) -> str:
    return strict_json.text(entry.facts, "notice").rpartition("-")[0]
