"""Rule comparisons are exact, explained, never stored and unavailable for running rounds."""

from __future__ import annotations

import io
from collections.abc import Callable
from typing import Any

import pytest
import sqlalchemy as sa
from flask.testing import FlaskClient

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.results import files as result_files
from micro_projects.voting.rounds import queries
from micro_projects.voting.simulation import runner as simulation_runner
from support.voting import VotingScenario

PAGE = "/c/FT-LH/2026/simulation"
FILE = """META
key;value
description;去年的投票
country;China
unit;青禾
instance;2025
num_projects;3
num_votes;7
budget;100
vote_type;approval
rule;greedy
date_begin;2025
date_end;2025
currency;CNY
PROJECTS
project_id;cost;name
a;60;长廊
b;50;健身角
c;50;路灯
VOTES
voter_id;vote
1;a
2;a
3;a
4;b,c
5;b,c
6;c
7;a,b
"""


def upload_round(client: FlaskClient, text: str = FILE, name: str = "round.pb", **more: str) -> Any:
    """The form with a file."""
    data = {"file": (io.BytesIO(text.encode()), name), "round": "", **more}
    return client.post(PAGE, data=data, content_type="multipart/form-data")


@pytest.fixture
def counted(frozen: VotingScenario) -> VotingScenario:
    """A counted round of ten ballots, whose records are public."""
    frozen.to(frozen.round.opens_at)
    first, second, third = frozen.codes
    frozen.cast_many([[first, third]] * 9 + [[second]] * 6 + [[third]] * 6)
    frozen.close()
    return frozen


def count_log_and_audit_entries() -> tuple[int, int]:
    """How much is disclosed, and how much was looked at."""
    looked = sa.select(sa.func.count()).where(AuditEntry.act == "round.simulate")
    return db.session.scalar(sa.select(sa.func.count()).select_from(LogEntry)) or 0, db.session.scalar(
        looked
    ) or 0


def test_uploaded_round_is_compared_across_rules_without_disclosure(
    frozen: VotingScenario, client: FlaskClient, sign_in: Callable[[str], None]
) -> None:
    sign_in("moderator")
    assert client.get(PAGE).status_code == 200
    disclosed, looked = count_log_and_audit_entries()
    answer = upload_round(client)
    text = answer.get_data(as_text=True)
    assert answer.status_code == 200, text
    assert answer.headers["Cache-Control"] == "no-store"
    assert "种规则计票，得出" in text
    assert "长廊" in text
    assert "居民的选择可能不同" in text
    db.session.rollback()
    assert count_log_and_audit_entries() == (disclosed, looked + 1)
    entry = db.session.scalars(sa.select(AuditEntry).where(AuditEntry.act == "round.simulate")).one()
    assert entry.facts == '{"source":"file"}'


def test_counted_round_is_simulated_under_every_rule(
    counted: VotingScenario, client: FlaskClient, sign_in: Callable[[str], None]
) -> None:
    code = counted.round.code
    sign_in("officer")
    assert code in client.get(PAGE).get_data(as_text=True)
    answer = client.post(PAGE, data={"round": code, "thresholds": "5 9", "budget": "90000"})
    text = answer.get_data(as_text=True)
    assert answer.status_code == 200, text
    for expected in ("至少 5 票", "至少 9 票", "均等份额", "21张", "¥90,000"):
        assert expected in text
    source = simulation_runner.of_round(counted.founded.community, code, counted.cycle)
    (base, *others) = simulation_runner.simulate(source)
    assert set(base.counted.winners) == {
        line.project.code
        for line in queries.result(counted.round.id)
        if line.allocation and line.allocation.funded
    }
    assert {outcome.rule.name for outcome in [base, *others]} >= {
        "greedy",
        "greedy_no_skip",
        "mes",
        "mes_add1+greedy",
    }
    half = simulation_runner.simulate(source, budget=Money(source.data.budget // 2))
    assert all(outcome.counted.data.budget == source.data.budget // 2 for outcome in half)


def test_simulation_is_refused_while_round_is_under_way(
    voting: VotingScenario, client: FlaskClient, sign_in: Callable[[str], None]
) -> None:
    sign_in("moderator")
    voting.cast("resident01", voting.codes[0])
    for answer in (
        client.get(PAGE),
        upload_round(client),
        client.post(PAGE, data={"round": voting.round.code}),
    ):
        assert answer.status_code == 409
        assert answer.refusal == "round_under_way"
    with pytest.raises(Refused) as refused:
        simulation_runner.of_round(voting.founded.community, voting.round.code, voting.cycle)
    assert refused.value.refusal.code == "not_of_here"
    by = voting.actor("moderator")
    with pytest.raises(Refused) as refused:
        simulation_runner.record_simulation(by, voting.cycle, "file", voting.clock.now())
    assert refused.value.refusal.code == "round_under_way"


def test_simulation_is_available_only_to_round_staff(
    frozen: VotingScenario, client: FlaskClient, sign_in: Callable[[str], None]
) -> None:
    assert client.get(PAGE).status_code == 302
    sign_in("resident01")
    assert client.get(PAGE).status_code == 403
    assert upload_round(client).status_code == 403
    assert "比较不同计票规则" not in client.get("/c/FT-LH/2026/rounds").get_data(as_text=True)
    sign_in("worker1")
    assert "比较不同计票规则" in client.get("/c/FT-LH/2026/rounds").get_data(as_text=True)


@pytest.mark.parametrize(
    ("text", "more", "status", "said"),
    [
        (FILE.replace("a;60", "a;sixty"), {}, 422, "第 17 行"),
        ("record_id,choices,points\n1,a,\n", {}, 422, "缺少项目费用和预算"),
        ("{", {}, 422, "第 1 行不是有效的 JSON"),
        ("x" * (simulation_runner.LARGEST + 1), {}, 413, "超过 5 MB"),
        (FILE, {"thresholds": "many"}, 422, "请填写数字"),
        (FILE, {"thresholds": "1 2 3 4"}, 422, "最多三个"),
        (FILE, {"budget": "lots"}, 422, "金额"),
    ],
)
def test_invalid_simulation_input_is_refused_with_reason(
    frozen: VotingScenario,
    client: FlaskClient,
    sign_in: Callable[[str], None],
    text: str,
    more: dict[str, str],
    status: int,
    said: str,
) -> None:
    sign_in("moderator")
    answer = upload_round(client, text, **more)
    assert answer.status_code == status
    assert said in answer.get_data(as_text=True)


def test_round_with_unpublished_ballots_cannot_be_simulated(
    story: VotingScenario, client: FlaskClient, sign_in: Callable[[str], None]
) -> None:
    story.open_cycle(records_from=30)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    story.to(story.round.opens_at)
    story.cast_many([[story.codes[0]]] * 21)
    story.close()
    assert story.round.state == "counted"
    assert not result_files.records_public(story.round)
    sign_in("moderator")
    answer = client.post(PAGE, data={"round": story.round.code})
    assert answer.status_code == 422
    assert "尚无已公布逐张选票" in answer.get_data(as_text=True)
