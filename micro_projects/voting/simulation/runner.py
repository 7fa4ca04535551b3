"""Simulate every counting rule on a community's counted round or an uploaded file.

Nothing is stored or published except an audit entry. Simulation is unavailable while any round of the community is
between opening and the count.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from fractions import Fraction

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.voting.ballots import queries as ballot_queries
from micro_projects.voting.ballots.list import mentions_grid
from micro_projects.voting.counting import RoundData, Rule, Ties
from micro_projects.voting.counting.comparing import Outcome, compare, variants
from micro_projects.voting.counting.file_count import read_declared_rules, read_file
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.round_file import Note
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.freezing import terms as freezing_terms
from micro_projects.voting.results import files as result_files
from micro_projects.voting.rounds import pages, queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import permit

UNDER_WAY = ("open", "closed", "entering", "reconciled")
"""Round states in which a simulation could be suspected of previewing the result."""
LARGEST = 5 * 1024 * 1024
"""Maximum size in bytes of an uploaded file."""
SAMPLE = """\
META
key;value
description;样例  Sample
num_projects;2
num_votes;3
budget;10000
vote_type;approval
rule;greedy
PROJECTS
project_id;cost;votes;name
P1;6000;2;楼梯扶手
P2;5000;2;路灯
VOTES
voter_id;vote
1;P1,P2
2;P1
3;P2
"""  # zh only
"""A sample Pabulib file, offered for download."""
MOST_CHOICES = 200_000
"""Maximum total choices over the distinct ballots, so that a simulation takes seconds."""
MOST_PROJECTS = 300
MOST_THRESHOLDS = 3

ROUND_UNDER_WAY = Refusal(
    "round_under_way",
    N_("本社区的%(round)s正在投票或等待计票，其间无法比较计票规则。"),
    N_("为避免提前推算结果之嫌，请在计票后使用。"),
)
NOT_OF_HERE = Refusal(
    "not_of_here", N_("该轮次不存在或尚未计票。"), N_("请从列表中选择轮次，或上传文件。"), 422
)
TOO_BIG = Refusal(
    "simulation_too_big",
    N_("文件超过 5 MB，无法在网页上比较。"),
    N_("请使用 micro-projects simulate 命令，该命令不限文件大小。"),
    413,
)
TOO_MUCH = Refusal(
    "simulation_too_much",
    N_("本轮有 %(projects)s 个项目，累计被选择 %(choices)s 次，超出网页的计算上限。"),
    N_("请使用 micro-projects simulate 命令，该命令不限文件大小。"),
    422,
)
A_TABLE = Refusal(
    "simulation_of_a_table",
    N_("CSV 文件仅含选票，缺少项目费用和预算，无法计票。"),
    N_("请上传 .pb 文件，或包含整轮数据的 .json 文件。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Source:
    """The input to a simulation.

    `unit`: how many of the data's amounts make one currency unit. `parts`: project → the grid its location names.
    `roll`: the number of eligible voters, 0 if unknown.
    """

    title: str
    data: RoundData
    rule: Rule
    ties: Ties
    currency: str
    unit: int
    least: Sequence[Number]
    roll: int = 0
    parts: Mapping[str, str] | None = None
    notes: Sequence[Note] = ()


def require_may_simulate(by: Actor, place_id: int, path: str) -> None:
    """Comparing rules is refused from the start of voting in the community until the count."""
    permit(by, "round.simulate", place_id, path)
    running = queries.of_place(place_id, *UNDER_WAY)
    require(not running, ROUND_UNDER_WAY, round=running[0].code if running else "")


def choices(place_id: int) -> list[Round]:
    """Return the counted rounds with public records: the community's own, then imported ones."""
    rounds = [*queries.of_place(place_id, *rules.COUNTED), *queries.imported(place_id)]
    return [round_ for round_ in rounds if round_.ballots and result_files.records_public(round_)]


def of_round(place_id: int, code: str, cycle: Cycle) -> Source:
    """Load a round for comparing counting rules. The round must be counted, and its ballots public."""
    round_ = next((candidate for candidate in choices(place_id) if candidate.code == code), None)
    require(round_ is not None, NOT_OF_HERE)
    assert round_ is not None
    data, rule, ties = decryption_queries.what_is_counted(round_)
    threshold = freezing_terms.min_score(cycle.pack.min_score_floor, cycle.pack.min_score_share, data.cast)
    return Source(
        title=f"{pages.title_of(round_)} · {round_.code}",
        data=data,
        rule=rule,
        ties=ties,
        currency=round_.currency,
        unit=result_files.FEN,
        least=[threshold],
        roll=round_.roll_size,
        parts=_map_project_grids(round_) if not round_.imported else None,
    )


def _map_project_grids(round_: Round) -> dict[str, str]:
    """Map each project code to the grid named in its location, or to an empty string."""
    grids = [grid.name for grid in place_queries.grids(round_.place_id)]
    lines = ballot_queries.lines(round_.id)
    return {
        line.code: next((name for name in grids if mentions_grid(line.location, name)), "") for line in lines
    }


def of_file(source: bytes, cycle: Cycle | None = None) -> Source:
    require(not _is_table(source), A_TABLE)
    file = read_file(source)
    rule, ties, notes = read_declared_rules(file)
    data = file.data()
    floor, share = (cycle.pack.min_score_floor, cycle.pack.min_score_share) if cycle else (0, 500)
    return Source(
        title=file.meta.get("description", ""),
        data=data,
        rule=rule,
        ties=ties,
        currency=file.meta.get("currency", "CNY"),
        unit=1,
        least=[freezing_terms.min_score(floor, share, data.cast)],
        notes=notes,
    )


def _is_table(source: bytes) -> bool:
    """Return whether the file is a CSV of cast-vote records rather than a complete round."""
    first_line = source[:200].lstrip(b"\xef\xbb\xbf").split(b"\n")[0]
    return b"record_id" in first_line and b"," in first_line


def require_bounded(data: RoundData) -> None:
    """Raise `Refused` if the data has too many projects or choices to simulate within a web request."""
    choice_count = sum(len(ballot.projects) for ballot, _ in data.ballots)
    fits = len(data.projects) <= MOST_PROJECTS and choice_count <= MOST_CHOICES
    require(fits, TOO_MUCH, projects=len(data.projects), choices=choice_count)


def simulate(source: Source, thresholds: Sequence[Number] = (), budget: Money | None = None) -> list[Outcome]:
    """Count under every rule; `thresholds` and `budget`, if given, replace the source's own."""
    data = source.data
    if budget is not None:
        amount = Fraction(budget.fen * source.unit, result_files.FEN)
        data = replace(data, budget=amount.numerator if amount.denominator == 1 else amount)
    min_scores = list(dict.fromkeys([*(thresholds or source.least)]))[:MOST_THRESHOLDS]
    return compare(data, variants(source.rule, min_scores), source.ties, source.parts)


def record_simulation(by: Actor, cycle: Cycle, source: str, now: datetime) -> None:
    """Audit the comparison, unless a vote is under way; `source` is a round code or `file`."""
    require_may_simulate(by, cycle.place_id, cycle.path)
    audit_trail.write_audit_entry(by, "round.simulate", cycle.ref, now, source=source)
