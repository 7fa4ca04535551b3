"""Real published rounds through import and the result page: official votes, scores, winners."""

from __future__ import annotations

import contextlib
import io
from fractions import Fraction
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from flask.testing import FlaskClient
from pabulib.checker import Checker

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import commands
from micro_projects.voting.counting import Rule, Ties, count
from micro_projects.voting.counting.comparing_command import simulate_command
from micro_projects.voting.counting.file_count import count_file
from micro_projects.voting.counting.pabulib import reading as pabulib_reading
from micro_projects.voting.counting.round_json import Record, write_json
from micro_projects.voting.decryption import explanation_json
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.results import files as result_files
from micro_projects.voting.round_import import actions, batches
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from support.published_rounds import PUBLISHED, needs_published_rounds
from support.voting import VotingScenario, import_round

pytestmark = pytest.mark.integration

SMALL = """META
key;value
budget;100
vote_type;approval
rule;greedy
PROJECTS
project_id;cost;name
a;60;长廊
b;60;健身角
c;30;路灯
VOTES
voter_id;vote
1;a
2;a,b
3;b
4;b,c
"""


def import_file(story: VotingScenario, path: Path) -> str:
    return import_round(path, story.actor("admin"))


@needs_published_rounds
@pytest.mark.parametrize("path", PUBLISHED, ids=lambda p: p.stem)
def test_imported_round_matches_official_votes_and_winners(
    story: VotingScenario, client: FlaskClient, path: Path
) -> None:
    file = pabulib_reading.read(path.read_bytes())
    code = import_file(story, path)
    round_ = queries.round_or_404(code)
    assert (round_.state, round_.imported, round_.cycle_id) == ("counted", True, None)
    _assert_stored_count_matches_file(round_, path)
    assert len(queries.records(round_.id)) == round_.ballots == file.data().cast
    lines = {line.project.code: line for line in queries.result(round_.id)}
    for row in file.published:
        line = lines[row.project.id]
        assert line.tally is not None
        assert row.votes in (None, line.tally.votes)
        assert row.score in (None, explanation_json.figure(line.tally.score))
    winners = {key for key, line in lines.items() if line.allocation and line.allocation.funded}
    official = file.official_winners()
    page = client.get(f"/rounds/{code}/result")
    text = page.get_data(as_text=True)
    assert page.status_code == 200
    if official and file.meta["rule"].startswith("greedy"):
        assert winners == official
        assert "重新计票的入选项目与公布的完全一致" in text
    for key in winners:
        assert f'id="p-{key}"' in text
    assert client.get(f"/rounds/{code}").status_code == 200


def _assert_stored_count_matches_file(round_: Round, path: Path) -> None:
    """What was found before the act is what the stored records give."""
    ahead, stored = (
        actions.prepare_import(actions.read(path)).counted,
        decryption_queries.counted(round_),
    )
    assert (ahead.rule, ahead.data.projects, ahead.data.budget) == (
        stored.rule,
        stored.data.projects,
        stored.data.budget,
    )
    assert dict(ahead.data.ballots) == dict(stored.data.ballots)
    assert (ahead.scores, ahead.order, ahead.winners) == (stored.scores, stored.order, stored.winners)


@needs_published_rounds
@pytest.mark.parametrize("path", PUBLISHED, ids=lambda p: p.stem)
def test_imported_round_exports_with_same_result(
    story: VotingScenario, client: FlaskClient, path: Path
) -> None:
    code = import_file(story, path)
    before = count_file(path.read_bytes())
    written = client.get(f"/rounds/{code}/records.pb").get_data()
    with contextlib.redirect_stdout(io.StringIO()):
        errors = Checker().process_files([written.decode()])[1]["results"]["errors"]
    assert errors == {}
    for again in (count_file(written), count_file(client.get(f"/rounds/{code}/round.json").get_data())):
        assert again.count.rule.name == before.count.rule.name
        assert again.count.votes == before.count.votes
        assert again.count.scores == before.count.scores
        assert again.count.winners == before.count.winners
        assert again.count.data.cast == before.count.data.cast
        assert not again.notes
    table = client.get(f"/rounds/{code}/records.csv").get_data(as_text=True)
    assert len(table.splitlines()) == before.count.data.cast + 1


def test_json_import_and_export_preserve_counting_terms(
    story: VotingScenario, client: FlaskClient, tmp_path: Path
) -> None:
    counted = count_file(SMALL.encode())
    records = [Record(f"r{n}", ballot) for n, (ballot, _) in enumerate(counted.file.ballots)]
    terms = Rule("mes_add1+greedy", None, {"g": frozenset("ab")}, Fraction(1, 10), Fraction(1, 2))
    exact = count(counted.file.data(), terms, Ties("lot", {"c": 0, "b": 1, "a": 2}))
    path = tmp_path / "round.json"
    path.write_text(write_json(exact, {"description": "去年", "currency": "CNY"}, records))
    code = import_file(story, path)
    round_ = queries.round_or_404(code)
    assert (round_.rule, round_.overshoot, round_.add_step.fen) == ("mes_add1+greedy", 1000, 50)
    _assert_stored_count_matches_file(round_, path)
    again = count_file(client.get(f"/rounds/{code}/round.json").get_data())
    assert again.count.rule == exact.rule
    assert again.count.winners == exact.winners
    assert again.count.data.budget == exact.data.budget


@pytest.mark.parametrize(
    ("was", "became", "refused"),
    [
        ('"overshoot":"1/10"', '"overshoot":"1/7"', "not_our_terms"),
        ('"whole":"1"', '"whole":"1/3"', "not_our_terms"),
        ('"budget": "100"', '"budget": "-1"', "json_figure"),
        ('"choices":["a"]', '"choices":["z"]', "json_project"),
        ('"id":"r1"', '"id":"r0"', "json_new"),
        ('"form": "approval"', '"form": "dice"', "json_form"),
        ('"terms": {', '"terms": {"luck":1,', "pb_bad_terms"),
        ('"ballots": [', '"ballots": {', "json_not_json"),
        ("micro-projects round 1", "another 1", "json_format"),
    ],
)
def test_invalid_round_json_is_refused_with_line_number(
    story: VotingScenario, tmp_path: Path, was: str, became: str, refused: str
) -> None:
    counted = count_file(SMALL.encode())
    records = [Record(f"r{n}", ballot) for n, (ballot, _) in enumerate(counted.file.ballots)]
    terms = Rule("mes_add1", None, {}, Fraction(1, 10))
    text = write_json(count(counted.file.data(), terms, Ties("cost")), {}, records)
    assert was in text
    path = tmp_path / "round.json"
    path.write_text(text.replace(was, became))
    with pytest.raises(Refused) as no:
        import_round(path, story.actor("admin"))
    assert no.value.refusal.code == refused
    assert refused == "not_our_terms" or no.value.facts["line"] > 1


@needs_published_rounds
def test_round_commands_import_and_export_every_format(story: VotingScenario) -> None:
    runner = story.app.test_cli_runner()
    path = next(p for p in PUBLISHED if "Gdynia" in p.name)
    done = runner.invoke(commands.round_group, ["import", str(path), "--community", "FT-LH"])
    assert done.exit_code == 0, done.output
    assert done.stdout.startswith("FT-LH-I1\t")  # how far it is goes elsewhere
    for format_ in result_files.FORMATS:
        out = runner.invoke(commands.round_group, ["export", "FT-LH-I1", "--format", format_])
        assert out.exit_code == 0, out.output
        assert out.output
    assert runner.invoke(commands.round_group, ["export", "FT-LH-I9"]).exit_code == 1
    wrong = runner.invoke(
        commands.round_group, ["import", str(path), "--community", "FT-LH", "--by", "resident01"]
    )
    assert wrong.exit_code == 1


def run_import_command(story: VotingScenario, tmp_path: Path, text: str) -> Result:
    (tmp_path / "round.pb").write_text(text)
    asked = ["import", str(tmp_path / "round.pb"), "--community", "FT-LH"]
    return story.app.test_cli_runner().invoke(commands.round_group, asked)


def test_importing_same_file_again_names_existing_round(story: VotingScenario, tmp_path: Path) -> None:
    outputs = [run_import_command(story, tmp_path, text).stderr for text in (SMALL, SMALL + "5;c\n", SMALL)]
    assert ["already imported" in output for output in outputs] == [False, False, True]
    assert "as FT-LH-I1;" in outputs[2]


def test_a_wrong_community_or_account_is_refused_before_counting(
    story: VotingScenario, tmp_path: Path
) -> None:
    (tmp_path / "round.pb").write_text(SMALL)
    for wrong in (["FT-XX"], ["FT-LH", "--by", "resident01"]):
        asked = ["import", str(tmp_path / "round.pb"), "--community", *wrong]
        done = story.app.test_cli_runner().invoke(commands.round_group, asked)
        assert (done.exit_code, "Counted" in done.stderr) == (1, False)


def test_irregular_file_is_imported_or_refused_with_message(story: VotingScenario, tmp_path: Path) -> None:
    apart = "Cafe\u0301"  # as a Mac may save it
    odd = f"description;{apart}\ndate_begin;0000\nmax_length;{10**20}\nrule;"
    text = SMALL.replace("rule;", odd).replace("长廊", apart).replace("approval", "ordinal") + "5;a,b,c,a\n"
    done = run_import_command(story, tmp_path, text)
    assert done.exit_code == 0, done.exception
    assert queries.round_or_404("FT-LH-I1").title == "Caf\xe9"
    for beyond in ("c;1e20;", f"c;30;路灯\n{apart};30;"):
        done = run_import_command(story, tmp_path, SMALL.replace("c;30;", beyond))
        assert (done.exit_code, "无法保存文件中的计票设置" in done.stderr) == (2, True)


def test_imported_round_page_shows_only_dates_and_tie_rule_from_its_file(
    story: VotingScenario, client: FlaskClient, tmp_path: Path
) -> None:
    assert (
        "改按 greedy 计票" in run_import_command(story, tmp_path, SMALL.replace("greedy", "by-hand")).stderr
    )
    compared = CliRunner().invoke(simulate_command, [str(tmp_path / "round.pb")])
    assert "改按 greedy 计票" in compared.stderr
    run_import_command(
        story, tmp_path, SMALL.replace("rule;greedy", "rule;equalshares\ndate_begin;03.03.2025")
    )
    undated, by_cost = (client.get(f"/rounds/FT-LH-I{n}").text for n in (1, 2))
    assert "1970年" not in undated + client.get("/c/FT-LH/2026/rounds").text
    assert "2025年3月3日" in by_cost
    assert ("按文件里的次序" in undated, "按文件里的次序" in by_cost) == (True, False)


def test_refused_import_stores_nothing(story: VotingScenario, tmp_path: Path) -> None:
    bad = tmp_path / "bad.pb"
    bad.write_text(
        "META\nkey;value\nbudget;100.005\nvote_type;approval\nPROJECTS\nproject_id;cost\na;10\nVOTES\nvoter_id;vote\n1;a\n"
    )
    by = story.actor("admin")
    with pytest.raises(Refused) as refused:
        import_round(bad, by)
    assert refused.value.refusal.code == "fraction_of_fen"
    assert not queries.imported(story.founded.community)
    with pytest.raises(Refused) as refused:
        import_round(tmp_path / "none.pb", by)
    assert refused.value.refusal.code == "cannot_read"
    good = tmp_path / "good.pb"
    good.write_text(SMALL)
    with pytest.raises(Refused) as refused:
        import_round(good, story.actor("resident01"))
    assert refused.value.refusal.code == "not_allowed"


def test_interrupted_import_stays_hidden_and_resumes(
    story: VotingScenario, client: FlaskClient, tmp_path: Path
) -> None:
    """A process that dies in between leaves nothing to see; the same file goes on from there."""
    ballots = "".join(f"{n};{'a' if n % 3 else 'b,c'}\n" for n in range(5, 5001))
    path = tmp_path / "large.pb"
    path.write_text(SMALL + ballots)
    counted = actions.read(path)
    found, place = actions.prepare_import(counted), place_queries.place("FT-LH")
    heard: list[tuple[int, int]] = []

    def dies(done: int, of: int) -> None:
        heard.append((done, of))
        assert "/rounds/FT-LH-I1" not in client.get("/c/FT-LH/2026/rounds").get_data(as_text=True)
        assert client.get("/rounds/FT-LH-I1").status_code == 404
        if done == 2000:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        batches.import_round(story.actor("admin"), place, counted, found, dies)
    round_ = batches.import_round(story.actor("admin"), place, counted, found, dies)
    assert heard == [(done, 5000) for done in (1000, 2000, 3000, 4000, 5000)]
    assert (round_.code, round_.state, len(queries.records(round_.id))) == ("FT-LH-I1", "counted", 5000)
    _assert_stored_count_matches_file(round_, path)
    assert "/rounds/FT-LH-I1" in client.get("/c/FT-LH/2026/rounds").get_data(as_text=True)
    assert client.get("/rounds/FT-LH-I1/result").status_code == 200


@pytest.mark.parametrize(
    ("said", "dates"),
    [
        ("", {}),
        ("date_begin;0000\ndate_end;spring\n", {}),
        ("date_begin;2025\n", {"date_begin": "2025"}),
        (
            "date_begin;2025-03-03\ndate_end;2025-03-12\n",
            {"date_begin": "03.03.2025", "date_end": "12.03.2025"},
        ),
    ],
)
def test_an_export_has_the_dates_of_the_imported_file_and_no_others(
    story: VotingScenario, client: FlaskClient, tmp_path: Path, said: str, dates: dict[str, str]
) -> None:
    run_import_command(story, tmp_path, SMALL.replace("rule;", f"{said}rule;"))
    for name in ("records.pb", "round.json"):
        meta = count_file(client.get(f"/rounds/FT-LH-I1/{name}").data).file.meta
        assert {key: value for key, value in meta.items() if key.startswith("date_")} == dates
    assert ("2025年3月12日" in client.get("/rounds/FT-LH-I1").text) == ("date_end" in dates)
