"""Compare a parsed ledger with the database: which lines are new, and to which community they belong."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from micro_projects.community.places import name_matching
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.imported import queries, review_queries
from micro_projects.execution.imported.ledger_parser import Entry, Ledger, list_notes
from micro_projects.execution.imported.rules import RUNNING, UNDER_CONTRACT, ImportedLine, fold_name
from micro_projects.execution.imported.totals import Total
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.tables import ParsedTable
from micro_projects.tables.rows import Fault

NO_COMMUNITY = N_("未注明项目所属社区，请选择。")
UNKNOWN_COMMUNITY = N_("“%(typed)s”不在您有权导入的社区之列，请选择对应社区或忽略这些行。")
CHANGED = N_(
    "第 %(rows)s 行此前已导入，但与本次内容不同，原记录保持不变。如需更正，请先在项目页面撤回，再重新导入。"
)
RUN_HERE = N_("第 %(rows)s 行与本系统中同年度的项目重名，不予导入。")
CONTRACT_ASSUMED = N_("第 %(rows)s 行为在办项目，但缺少合同金额，暂按预算金额登记，请在确认期初余额时核对。")
ABOVE_CAP = N_("第 %(rows)s 行的金额超过同类项目的上限，请核对。")
FAR_ABOVE_CAP = N_(
    "“%(column)s”的单元格 %(cell)s 识别为%(amount)s，远超同类项目的上限%(cap)s。请确认金额，并注明元或万元。"
)
CAP_FACTOR = 3
"""An amount of more than this many times the cap must be confirmed."""


@dataclass(frozen=True, slots=True)
class Plan:
    """What an import would add. One whose `read` has faults is never applied."""

    new: Sequence[tuple[Place, ImportedLine]]
    known: int
    read: ParsedTable
    totals: Mapping[str, Total] = field(default_factory=dict)
    """The totals of the whole sheet, known projects included."""

    def count_running(self) -> int:
        return sum(line.stage in RUNNING for _, line in self.new)

    def add_up(self, amount: str) -> Money:
        """Return the total `budget`, `contracted` or `paid` of the new projects."""
        return Money.sum(getattr(line, amount) or ZERO for _, line in self.new)


def plan_import(ledger: Ledger, communities: Sequence[Place]) -> Plan:
    """Return what importing the ledger into these communities would add."""
    labels = place_queries.choices(communities)
    ledger = _adopt_subheadings(ledger)
    matched = _match_communities(ledger, communities, labels)
    faults = list(ledger.read.faults)
    options = tuple(labels.values())
    rows_by_note: defaultdict[str, list[int]] = defaultdict(list)
    placed: list[tuple[Place, Entry]] = []
    for entry in ledger.entries:
        line = entry.line
        spelling = entry.community
        if line.stage in UNDER_CONTRACT and not line.contracted:
            line = replace(line, contracted=line.budget)
            rows_by_note[CONTRACT_ASSUMED].append(entry.row)
        if place := matched.get(spelling):
            placed.append((place, entry._replace(line=line)))
        else:
            message = UNKNOWN_COMMUNITY if spelling else NO_COMMUNITY
            faults.append(Fault(entry.row, message, {"typed": spelling[:40]}, "community", spelling, options))
    new = list(_select_new(placed, rows_by_note))
    faults += _check_caps(ledger, new, rows_by_note)
    read = replace(ledger.read, notes=[*ledger.read.notes, *list_notes(rows_by_note)], faults=faults)
    return Plan([(place, entry.line) for place, entry in new], len(placed) - len(new), read, ledger.totals)


def _adopt_subheadings(ledger: Ledger) -> Ledger:
    """Read unexplained subheadings as communities, if one of them is a community's short name."""
    texts = set(ledger.subheadings.values())
    if not texts or texts.isdisjoint(
        place.name.removesuffix("社区") for place in place_queries.communities()
    ):  # zh only
        return ledger
    entries = [
        entry._replace(community=entry.community or ledger.subheadings.get(entry.row, ""))
        for entry in ledger.entries
    ]
    return replace(ledger, entries=entries)


def _check_caps(
    ledger: Ledger, new: Sequence[tuple[Place, Entry]], rows_by_note: defaultdict[str, list[int]]
) -> Iterator[Fault]:
    """Note the projects above the cap of their community's newest batch, and question those far above it."""
    cycles = review_queries.load_cycles({place.id for place, _ in new})
    for place, entry in new:
        cells = ledger.cells.get(entry.row)
        if not cells or not cycles[place.id]:
            continue
        cap = cycles[place.id][0].pack.cap(entry.line.kind)
        highest = max(cells, key=lambda cell: cell.amount)
        if highest.amount > cap * CAP_FACTOR and not highest.confirmed:
            yield highest.build_question(FAR_ABOVE_CAP, cap=cap)
        elif max(highest.amount, entry.line.budget) > cap:
            rows_by_note[ABOVE_CAP].append(entry.row)


def _match_communities(
    ledger: Ledger, communities: Sequence[Place], labels: dict[str, str]
) -> dict[str, Place]:
    """Return the community for each spelling in the ledger that fits exactly one."""
    all_communities = {
        key: community
        for key, community in place_queries.by_names().items()
        if community.level == "community"
    }
    # A community without a district has a shorter key, and the index tells levels by length.
    all_communities = {("", "", *key)[-3:]: community for key, community in all_communities.items()}
    names = name_matching.Names({key: community.code for key, community in all_communities.items()})
    matched = {labels[community.code]: community for community in communities}
    for spelling in {entry.community for entry in ledger.entries} - matched.keys():
        if spelling:
            candidates = [all_communities[key] for key in names.found(spelling)]
        else:
            candidates = [
                community for community in all_communities.values() if community.name in ledger.title
            ] or list(communities)
        if len(allowed := [community for community in candidates if community.code in labels]) == 1:
            matched[spelling] = allowed[0]
    return matched


def _select_new(
    placed: Sequence[tuple[Place, Entry]], rows_by_note: defaultdict[str, list[int]]
) -> Iterator[tuple[Place, Entry]]:
    """Yield the lines that are not in the database, and note those that are there in another form."""
    place_ids = {place.id for place, _ in placed}
    in_file = {(place.id, entry.line.compute_key()): (place, entry) for place, entry in placed}
    unmatched: defaultdict[tuple[int, str], list[ImportedLine]] = defaultdict(list)
    for row in queries.list_current(place_ids):
        if in_file.pop((row.place_id, row.key), None) is None:
            unmatched[row.place_id, fold_name(row.title)].append(row.line)
    native_titles = {
        (place_id, year, fold_name(title)) for place_id, year, title in queries.list_own_titles(place_ids)
    }
    for place, entry in in_file.values():
        title = fold_name(entry.line.title)
        if earlier := next(filter(entry.line.may_update, unmatched[place.id, title]), None):
            unmatched[place.id, title].remove(earlier)
            rows_by_note[CHANGED].append(entry.row)
        elif (place.id, entry.line.year, title) in native_titles:
            rows_by_note[RUN_HERE].append(entry.row)
        else:
            yield place, entry
