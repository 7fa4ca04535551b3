"""Start the application, import the modules that it left for later, and print what is wrong with doing so."""

import gc
import sys
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from types import FunctionType, ModuleType

from flask import g

from micro_projects.app import create_app
from micro_projects.extensions import db
from micro_projects.web.forms import Form

_OUTSIDE_PAGES = ("cli", "demo", "ops", "server")
_CACHES = {"micro_projects.db.query_cache._ALIASES"}


def measure_registries(modules: list[ModuleType]) -> dict[str, int]:
    """Return the sizes of the modules' collections, and of those that their objects and classes hold."""
    sizes = {"forms": count_subclasses(Form)}
    for module in modules:
        for name, value in vars(module).items():
            is_ours = type(value).__module__.startswith("micro_projects") or issubclass(type(value), type)
            held = gc.get_referents(value) if is_ours and type(value) is not FunctionType else []
            held += [part for whole in held if type(whole) is dict for part in whole.values()]
            collections = [part for part in (value, *held) if issubclass(type(part), dict | list | set)]
            if collections and not name.startswith("__"):
                sizes[f"{module.__name__}.{name}"] = sum(map(len, collections))
    return sizes


def count_subclasses(kind: type) -> int:
    return sum(1 + count_subclasses(subclass) for subclass in kind.__subclasses__())


def find_faults() -> Iterator[str]:
    app = create_app()  # after which Flask refuses any new route, filter or template global
    loaded = [module for name, module in sys.modules.items() if name.startswith("micro_projects")]
    before = measure_registries(loaded)
    paths = {".".join(path.with_suffix("").parts): path for path in Path("micro_projects").rglob("[!_]*.py")}
    for name in sorted(paths.keys() - sys.modules.keys()):
        if name.split(".")[1] in _OUTSIDE_PAGES:
            continue
        with app.test_request_context():
            import_module(name)
            if list(g) or db.session().in_transaction():
                yield f"{name} keeps the language or data of the request that imports it"
        if "@event.listens_for" in paths[name].read_text():
            yield f"{name} starts listening only when it is first used"
    after = measure_registries(loaded)
    for name in before.keys() - _CACHES:
        if after[name] != before[name]:
            yield f"{name} lacks what a lazily imported module adds"


if __name__ == "__main__":
    sys.stdout.write("\n".join(find_faults()))
