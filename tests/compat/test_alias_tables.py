"""The import hooks serve each kind of move, shown on a small package with its own alias tables."""

import subprocess
import sys
from pathlib import Path

import pytest

from micro_projects.compat import imports

FILES = {
    "__init__.py": "from sample.compat.imports import install; install()",
    "compat/__init__.py": "",
    "compat/signatures.py": "OLD_SIGNATURES = {'sample.store.prices': {'total': lambda new: lambda n: new([n])}}",
    "compat/moved_modules.txt": """
stall -> store
store -> shop
store.till -> shop.checkout
shop.shelf -> shop.stock
shop.count -> shop.stock
apples -> fruit
pears -> fruit
plums -> fruit
berries -> fruit
berries.red -> fruit
spade -> tools.spade
tools -> tools.general
""",
    "compat/moved_names.txt": """
stall.till:Slip -> Bill
shop.checkout:Bill -> Receipt
shop.prices:total -> add_up
apples:NAME -> APPLE
pears:NAME -> PEAR
apples:SIZE -> APPLE_SIZE
pears:SIZE -> PEAR_SIZE
shop.stock:FAVOURITE -> pears:NAME
fruit:APPLE -> apples:APPLE
tools:MALLET -> HAMMER
""",
    "store/__pycache__/leftover": "",
    "shop/__init__.py": "from sample.shop.stock import count",
    "shop/__main__.py": "print('shop')",
    "shop/checkout.py": "class Receipt: pass\nif __name__ == '__main__': print(__file__[-11:])",
    "shop/prices.py": "add_up = sum",
    "shop/stock.py": "def count(): return 3",
    "shop/till.py": "",
    "fruit.py": "APPLE, PEAR, NAME, APPLE_SIZE, PEAR_SIZE = 'apple', 'pear', 'plum', 1, 2",
    "tools/__init__.py": "",
    "tools/general.py": "HAMMER = 'hammer'",
    "tools/spade.py": "",
}
CASES = {
    "chain of paths and names": ("from sample.stall.till import Slip", "Slip.__name__", "Receipt"),
    "unlisted submodule": ("import sample.stall.stock as old", "old.__name__", "sample.shop.stock"),
    "submodule renamed later": ("from sample.stall import shelf", "shelf.__name__", "sample.shop.stock"),
    "submodule of a current package": ("from sample.shop import shelf", "shelf.count()", "3"),
    "submodule name taken": (
        "import sample.shop.till; from sample.stall import till",
        "till.__name__, sample.shop.till.__name__",
        "sample.shop.checkout sample.shop.till",
    ),
    "function named like an old submodule": (
        "import sample.shop.count, sample.store.count",
        "sample.shop.count(), sample.store.count()",
        "3 3",
    ),
    "merge with shared names": (
        "from sample import apples, pears, plums",
        "apples.NAME, pears.NAME, plums.NAME, apples.SIZE, pears.SIZE",
        "apple pear plum 1 2",
    ),
    "name moved before a merge": ("from sample.shop.stock import FAVOURITE", "FAVOURITE", "pear"),
    "package merged into a module": ("from sample.berries import red", "red.__name__", "sample.fruit"),
    "module in a new package": ("from sample import spade", "spade.__name__", "sample.tools.spade"),
    "module in a package of its name": (
        "from sample.tools import HAMMER, MALLET, spade",
        "HAMMER, MALLET",
        "hammer hammer",
    ),
    "old signature": ("from sample.stall.prices import total", "total(4)", "4"),
    "star import": ("from sample.store import *; from sample.pears import *", "count(), NAME", "3 pear"),
    "patch through a package": ("from sample import shop, store; store.count = 5", "shop.count", "5"),
    "unknown submodule": ("from importlib.util import find_spec", "find_spec('sample.store.other')", "None"),
}


@pytest.fixture(scope="module")
def run_python(tmp_path_factory):
    root = tmp_path_factory.mktemp("aliases")
    hooks = Path(imports.__file__).read_text("utf-8").replace(imports.ROOT, "sample")
    for name, text in (FILES | {"compat/imports.py": hooks}).items():
        path = root / "sample" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, "utf-8")
    return lambda *arguments: subprocess.check_output(
        [sys.executable, "-S", *arguments], cwd=root, text=True
    ).strip()


@pytest.mark.parametrize(("statement", "expression", "expected"), CASES.values(), ids=CASES)
def test_old_import_gives_the_moved_object(run_python, statement, expression, expected):
    assert run_python("-c", f"{statement}; print({expression})") == expected


@pytest.mark.parametrize(
    ("path", "expected"), [("sample.stall", "shop"), ("sample.stall.till", "checkout.py")]
)
def test_old_path_runs_as_a_program(run_python, path, expected):
    assert run_python("-m", path) == expected
