"""The modules, names, members and parameters of every release still work, as recorded in `release_*/api.txt`."""

import inspect
import re
import subprocess
import sys
from collections import defaultdict
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

import pytest

from micro_projects.compat.imports import LISTED_NAMES, MOVED_MODULES, resolve_name
from micro_projects.compat.signatures import OLD_SIGNATURES
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from support.code import ROOT
from support.public_api import find_losses

pytestmark = pytest.mark.filterwarnings("ignore:micro_projects.* is now:DeprecationWarning")
FOLDER = Path(__file__).parent


def read_list(name, release="0_1_0"):
    """Read lines of the form ``module: text``."""
    lines = (FOLDER / f"release_{release}" / f"{name}.txt").read_text("utf-8").splitlines()
    return {module: text for module, _, text in (line.partition(":") for line in lines)}


def load(module):
    return import_module(f"micro_projects.{module}")


def run_python(*arguments):
    return subprocess.run([sys.executable, *arguments], cwd=ROOT, capture_output=True, text=True, check=False)


def test_every_released_module_name_member_and_parameter_still_works():
    released = defaultdict(set)
    for folder in FOLDER.glob("release_*"):
        for module, entries in read_list("api", folder.name.removeprefix("release_")).items():
            released[module].update(entries.split())
    exceptions = set((FOLDER / "exceptions.txt").read_text("utf-8").splitlines())
    losses = [
        f"{module}: {entry} {fault}"
        for module, entries in sorted(released.items())
        for entry, fault in find_losses(module, sorted(entries))
        if f"{module}: {entry}" not in exceptions
    ]
    if losses:
        advice = (
            'See "Rename something that was released" in docs/development/releasing.md. '
            "A named tuple that gains a field needs @unpacks_until (kernel/tuples.py)."
        )
        pytest.fail("\n".join([f"{len(losses)} lost:", *losses, advice]), pytrace=False)


def test_every_release_on_the_compatibility_page_is_recorded():
    page = (ROOT / "docs/reference/compatibility.md").read_text("utf-8")
    releases = re.findall(r"^\| (\d+)\.(\d+)\.(\d+) \| `", page, re.M)
    assert {path.parent.name for path in FOLDER.glob("*/api.txt")} == {
        "_".join(("release", *parts)) for parts in releases
    }


def test_every_old_module_path_leads_to_a_file():
    assert [old for old in MOVED_MODULES if find_spec(old) is None] == []


def test_no_old_module_path_has_been_reused():
    files = {
        name: ROOT.joinpath(*name.split("."))
        for name, new in MOVED_MODULES.items()
        if not new.startswith(f"{name}.")
    }
    reused = [
        n for n, path in files.items() if path.with_suffix(".py").exists() or (path / "__init__.py").exists()
    ]
    assert reused == []


def test_every_old_name_leads_to_its_replacement():
    wrong = []
    for module, names in LISTED_NAMES.items():
        for old in names.keys() - OLD_SIGNATURES.get(module, {}).keys():
            new_module, new = resolve_name(module, old)
            try:
                if getattr(import_module(module), old) is not getattr(import_module(new_module), new):
                    wrong.append(f"{module}:{old} is not {new_module}:{new}")
            except (ImportError, AttributeError) as error:
                wrong.append(f"{module}:{old}: {error}")
    assert wrong == []


@pytest.mark.parametrize("old", ["people.roll_rules", "web.show", "audits.answers", "clockwork"])
def test_an_old_path_gives_the_current_module_unchanged_and_warns(old):
    current = load(old)
    before = dict(vars(current))
    del sys.modules[f"micro_projects.{old}"]
    with pytest.warns(DeprecationWarning, match=f"{old} is now {current.__name__}") as warned:
        assert load(old) is current is sys.modules[current.__name__]
    assert len(warned) == 1
    assert vars(current) == before
    assert current.__spec__.name == current.__name__


def test_an_old_name_warns_and_comes_with_a_star_import():
    from micro_projects.db.types import MoneyType

    with pytest.warns(
        DeprecationWarning, match="extensions.MoneyType is now micro_projects.db.types.MoneyType"
    ):
        assert load("extensions").MoneyType is MoneyType
    assert {"db", "MoneyType", "write_transaction"} <= set(load("extensions").__all__)
    assert {"built_once", "starts_with"} <= set(load("statements").__all__)


def test_an_old_package_prefers_its_own_submodule_to_a_newer_package_of_that_name():
    load("supervision.audits.acts")
    from micro_projects.audits import acts

    assert acts is load("supervision.audits.acts.words")


def test_an_adapted_function_is_seen_only_under_the_old_path(monkeypatch):
    current = load("voting.paper.notifications")
    function = current.handed_in
    old = load("voting.paper_letters")
    assert old.handed_in is not function
    assert current.handed_in is load("voting.paper.letters").handed_in is function
    monkeypatch.setattr(old, "marker", 1, raising=False)
    assert current.marker == 1


def test_the_packages_of_the_first_release_are_listed_and_importable():
    rooms = load("rooms").ROOMS
    assert (rooms[0], rooms[-1]) == ("web", "front")
    assert all(load(name) for name in rooms)


def test_unknown_modules_and_names_still_fail():
    with pytest.raises(ImportError):
        from micro_projects.people import no_such_module  # noqa: F401
    with pytest.raises(ImportError):
        from micro_projects.extensions import no_such_name  # noqa: F401


def test_an_argument_is_accepted_under_its_released_name():
    from micro_projects.execution.funds.rules import split
    from micro_projects.kernel.money import Money

    assert split(Money(30), held=[Money(100), Money(200)]) == [Money(10), Money(20)]


def test_every_named_tuple_unpacks_as_released():
    """Fields added later go after the one named by `@unpacks_until`."""
    for module, entries in read_list("api").items():
        for name, released in re.findall(r"(\w+)\[(\S+)\]", entries):
            kind = getattr(import_module(module), name)
            fields = tuple(released.split(","))
            every = list(inspect.signature(kind).parameters)
            for instance in (kind(*fields), kind(*every), kind._make(every)):
                assert instance == fields == kind._fields, (module, name)
                assert instance._asdict() == dict(zip(fields, fields, strict=True)), (module, name)
            assert [getattr(instance, field) for field in every] == every, (module, name)


def test_open_data_columns_keep_their_released_order():
    for table, columns in read_list("columns").items():
        assert list(TABLES[table].names[: len(columns.split())]) == columns.split()


@pytest.mark.integration
def test_the_old_entry_point_runs_and_prints_the_version():
    from micro_projects import __version__

    run = run_python("-c", "from micro_projects.commands import main; main()", "--version")
    assert (run.returncode, run.stdout) == (0, f"micro-projects {__version__}\n"), run.stderr


@pytest.mark.integration
@pytest.mark.parametrize("module", ["micro_projects.verifying", "micro_projects.verification.verifying"])
def test_the_verifier_runs_as_a_module_under_both_paths(module):
    run = run_python("-m", module, "--help")
    assert run.returncode == 0, run.stderr
    assert "--witness" in run.stdout


@pytest.mark.integration
def test_gunicorn_accepts_the_advertised_configuration():
    run = run_python(
        "-m",
        "gunicorn",
        "-c",
        "python:micro_projects.cores",
        "--check-config",
        "wsgiref.simple_server:demo_app",
    )
    assert run.returncode == 0, run.stderr
