"""What a program written against the released modules imports is still there: functions, classes, module names."""

import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from micro_projects.disclosure.open_data.tables.dictionary import TABLES

NAMES = Path(__file__).with_name("public_names.txt")
ASK = """
import sys, warnings
warnings.simplefilter("ignore")
from importlib import import_module
missing = []
for line in open(sys.argv[1]):
    module, names = line.rstrip("\\n").split(": ", 1)
    try:
        found = import_module(f"micro_projects.{module}" if module else "micro_projects")
    except ImportError as error:
        missing.append(f"{module}: {error}")
        continue
    missing += [f"{module}.{name}" for name in names.split() if not hasattr(found, name)]
print("\\n".join(missing))
"""
ARGUMENTS = NAMES.with_name("public_arguments.txt")
"""``name(first,second=,*named=)``: with ``=`` it may be left out, with ``*`` it is given by name only."""
CALL = """
import inspect, re, sys, warnings
warnings.simplefilter("ignore")
from functools import reduce
from importlib import import_module
from micro_projects.compat.signatures import OLD_SIGNATURES
for line in open(sys.argv[1]):
    module, said = line.split(": ", 1)
    found = import_module(f"micro_projects.{module}")
    for name, arguments in re.findall(r"(\\S+)\\((\\S+)\\)", said):
        if name in OLD_SIGNATURES.get(f"micro_projects.{module}", ()) or name in ("pay", "see_through"):
            continue
        one = reduce(getattr, name.split("."), found)
        renamed = getattr(one.__init__ if isinstance(one, type) else one, "renamed", {})
        every = {renamed.get(a.strip("*="), a.strip("*=")): a for a in arguments.split(",")}
        placed = [a for a, how in every.items() if how[0] != "*"]
        try:
            bind, takes = inspect.signature(one).bind, inspect.signature(one).parameters.values()
            first = [a.name for a in takes if a.kind is a.POSITIONAL_ONLY]
            bind(*first, **{a: a for a, how in every.items() if how[-1] != "=" and a not in first})
            bound = bind(*placed, **{a: a for a in every if a not in placed}).arguments
            assert all(bound.get(a) == a for a in placed), "they have other places"
        except (TypeError, AssertionError) as wrong:
            print(module, name, wrong)
"""
TUPLES = NAMES.with_name("public_tuples.txt")
"""Which of them were released as named tuples."""
UNPACK = """
import inspect, re, sys, warnings
warnings.simplefilter("ignore")
from importlib import import_module
takes = dict(line.split(": ", 1) for line in open(sys.argv[1]))
for line in open(sys.argv[2]):
    module, names = line.split(": ", 1)
    said = dict(re.findall(r"(\\S+)\\((\\S+)\\)", takes[module]))
    for name in names.split():
        kind = getattr(import_module(f"micro_projects.{module}"), name)
        fields = tuple(said[name].replace("=", "").split(","))
        every = list(inspect.signature(kind).parameters)
        for one in (kind(*fields), kind(*every), kind._make(every)):
            if not (one == fields == kind._fields and one._asdict() == dict(zip(fields, fields))):
                print(module, name, "has other fields:", *one)
        if [getattr(one, field) for field in every] != every:
            print(module, name, "loses a value")
"""


def test_every_public_name_is_still_there() -> None:
    asked = subprocess.run([sys.executable, "-c", ASK, NAMES], capture_output=True, text=True, check=True)
    assert asked.stdout.split() == []


def test_an_older_module_is_the_same_module_and_says_where_it_went() -> None:
    from micro_projects.community.people.roll import rules

    sys.modules.pop("micro_projects.people.roll_rules", None)
    with pytest.warns(DeprecationWarning, match=r"people\.roll_rules is now .*people\.roll\.rules"):
        from micro_projects.people import roll_rules
    assert roll_rules is rules
    assert rules.__spec__.name == rules.__name__ == "micro_projects.community.people.roll.rules"


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_the_released_packages_are_a_tuple_and_each_is_imported_by_its_name() -> None:
    rooms = import_module("micro_projects.rooms").ROOMS
    assert (rooms[0], rooms[-1]) == ("web", "front")
    assert all(import_module(f"micro_projects.{name}") for name in rooms)


def test_nothing_unknown_is_answered() -> None:
    with pytest.raises(ImportError):
        from micro_projects.people import no_such_module  # noqa: F401


def test_an_argument_answers_to_the_name_it_was_released_with() -> None:
    from micro_projects.execution.funds.rules import split
    from micro_projects.kernel.money import Money

    assert split(Money(30), held=[Money(100), Money(200)]) == [Money(10), Money(20)]


def test_everything_is_called_as_it_was_released() -> None:
    asked = subprocess.run(
        [sys.executable, "-c", CALL, ARGUMENTS], capture_output=True, text=True, check=False
    )
    assert asked.stdout + asked.stderr == ""


def test_every_tuple_unpacks_as_it_was_released() -> None:
    """A further field stands after `@unpacks_until` (`kernel/grown.py`)."""
    asked = subprocess.run(
        [sys.executable, "-c", UNPACK, ARGUMENTS, TUPLES], capture_output=True, text=True, check=False
    )
    assert asked.stdout + asked.stderr == ""


def test_every_column_of_the_open_data_stands_where_it_was_released() -> None:
    for line in NAMES.with_name("public_columns.txt").read_text(encoding="utf-8").splitlines():
        table, *columns = line.replace(":", "").split()
        assert list(TABLES[table].names[: len(columns)]) == columns
