"""The application works under a GBK locale and in folders with Chinese names."""

import ast
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from sqlalchemy import make_url

from micro_projects.settings import WrongSetting, from_environment
from support.code import files, nodes

ROUND = """META
key;value
budget;100
vote_type;approval
PROJECTS
project_id;cost;name
1;60;𠮷祥楼的路灯
2;60;长椅
VOTES
voter_id;vote
1;1
2;1,2
"""


def uses_default_encoding(call: ast.Call) -> bool:
    name, given = getattr(call.func, "attr", ""), len(call.args)
    modes = [argument.value for argument in call.args if isinstance(argument, ast.Constant)]
    opens = (name, given) in (("open", 1), ("fdopen", 2)) and modes in (["r"], ["a"], ["w"], ["x"])
    as_text = opens or (name, given) in (("read_text", 0), ("write_text", 1))
    return as_text and "encoding" not in {word.arg for word in call.keywords}


def test_text_files_are_always_opened_with_explicit_encoding() -> None:
    assert [
        f"{path}:{node.lineno}"
        for path in files(".py", under=("micro_projects", "scripts", "migrations"))
        for node in nodes(path)
        if isinstance(node, ast.Call) and uses_default_encoding(node)
    ] == []


def test_home_folder_with_special_characters_works_or_is_refused(tmp_path: Path) -> None:
    home = tmp_path / "民生 微实事 50%#1"
    assert (
        Path(make_url(from_environment({"MICRO_PROJECTS_HOME": str(home)}).database_url).database).parent
        == home
    )
    for name in ("a?b", "a%41"):
        with pytest.raises(WrongSetting, match=r"MICRO_PROJECTS_HOME has a \?"):
            from_environment({"MICRO_PROJECTS_HOME": str(tmp_path / name)})
    assert list(tmp_path.iterdir()) == [home]
    (tmp_path / "a").touch()  # the path used before such names were rejected
    kept = from_environment({"MICRO_PROJECTS_HOME": str(tmp_path / "a?b")})
    assert make_url(kept.database_url).database == str(tmp_path / "a")


def test_command_escapes_characters_missing_from_gbk(tmp_path: Path) -> None:
    (tmp_path / "round.pb").write_text(ROUND, encoding="utf-8")

    def run_tally(encoding: str, *more: str) -> str:
        command = [Path(sys.executable).with_name("micro-projects"), "tally", tmp_path / "round.pb", *more]
        environment = os.environ | {"PYTHONIOENCODING": encoding}
        return subprocess.run(command, env=environment, capture_output=True, check=True).stdout.decode(
            encoding
        )

    assert "\\ud842\\udfb7祥楼的路灯" in run_tally("gbk")
    assert json.loads(run_tally("gbk", "--json")) == json.loads(run_tally("utf-8", "--json"))
