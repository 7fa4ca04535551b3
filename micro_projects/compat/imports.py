"""Import hooks that keep old module paths (`moved_modules.txt`) and old names (`moved_names.txt`) working.

An old path gives the current module object itself, so state and monkeypatching are shared. An old name is served by
a module-level ``__getattr__``, which Python consults only for names that the module lacks. Using either issues a
`DeprecationWarning` and changes nothing in the current modules.
"""

from __future__ import annotations

import sys
import warnings
from collections.abc import Iterator, Mapping, Sequence
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any

ROOT = "micro_projects"
_FOLDER = Path(__file__).parent


def _read_table(file: str) -> Iterator[tuple[str, str]]:
    """Yield the (old, new) pairs of an alias file."""
    for line in (_FOLDER / file).read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            old, new = line.split(" -> ")
            yield old, new


MOVED_MODULES = {f"{ROOT}.{old}": f"{ROOT}.{new}" for old, new in _read_table("moved_modules.txt")}


def resolve_module(name: str) -> str:
    """Return a module's current path, following any chain of moves."""
    while name in MOVED_MODULES:
        name = MOVED_MODULES[name]
    return name


def _read_moved_names() -> dict[str, dict[str, tuple[str, str]]]:
    """Parse `moved_names.txt` and return current module -> old name -> (new module, new name)."""
    moved: dict[str, dict[str, tuple[str, str]]] = {}
    for old, new in _read_table("moved_names.txt"):
        old_module, old_name = old.split(":")
        new_module, _, new_name = new.rpartition(":")
        target = resolve_module(f"{ROOT}.{new_module or old_module}"), new_name
        moved.setdefault(resolve_module(f"{ROOT}.{old_module}"), {})[old_name] = target
    return moved


MOVED_NAMES = _read_moved_names()
"""Current module → old name → the module and name that replace it."""


class _MovedModules(MetaPathFinder, Loader):
    """Serves old module paths. It is the last finder, so it sees only paths that have no file."""

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return a spec for an old module path, or None for any other."""
        if name not in MOVED_MODULES:
            return None
        return ModuleSpec(name, self, is_package=_locate(resolve_module(name)).name == "__init__.py")

    def exec_module(self, module: ModuleType) -> None:
        """Replace the empty module in `sys.modules`; the import statement returns what it finds there."""
        from micro_projects.compat.signatures import OLD_SIGNATURES

        old = module.__name__
        current = import_module(resolve_module(old))
        if hasattr(current, "__path__"):
            _forward_package(module, current)
            return
        warnings.warn(f"{old} is now {current.__name__}", DeprecationWarning, stacklevel=2)
        if adapters := OLD_SIGNATURES.get(old):
            current = _adapt_module(current, adapters)
        sys.modules[old] = current

    def get_code(self, name: str) -> CodeType | None:
        """Return the current module's code, so that ``python -m OLD_PATH`` works."""
        current = resolve_module(name)
        return SourceFileLoader(current, str(_locate(current))).get_code(current)


def _locate(name: str) -> Path:
    """Return the source file of one of the application's modules."""
    path = _FOLDER.parent.joinpath(*name.split(".")[1:])
    return path / "__init__.py" if (path / "__init__.py").is_file() else path.with_suffix(".py")


def _forward_package(old: ModuleType, current: ModuleType) -> None:
    """Forward an old package's attributes to the current one.

    It stays a separate module because its submodule names differ.
    """

    def forward(name: str) -> Any:
        """Return an attribute of the moved package; raise `AttributeError` for an old submodule, so that it gets
        imported.
        """
        if f"{old.__name__}.{name}" in MOVED_MODULES:
            raise AttributeError(name)  # `from old import name` then imports the submodule
        return getattr(current, name)

    vars(old).update(__doc__=current.__doc__, __getattr__=forward)


def _adapt_module(current: ModuleType, adapters: Mapping[str, Any]) -> ModuleType:
    """Return a proxy of `current` in which the functions named in `adapters` also accept their old arguments."""

    class AdaptedModule(ModuleType):
        def __getattr__(self, name: str) -> Any:
            """Return the real module's attribute, wrapped to accept its old arguments if it has an adapter."""
            value = getattr(current, name)
            return adapters[name](value) if name in adapters else value

        def __setattr__(self, name: str, value: Any) -> None:
            """Set the attribute on the real module, so that monkeypatching through the proxy works."""
            setattr(current, name, value)

        def __delattr__(self, name: str) -> None:
            """Delete the attribute from the real module behind this proxy."""
            delattr(current, name)

    return AdaptedModule(current.__name__, current.__doc__)


class _MovedNames(MetaPathFinder):
    """Loads the modules that have lost a name with `_AliasLoader`."""

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return an import spec whose loader also serves the module's former attribute names, or None if it has
        none.
        """
        spec = PathFinder.find_spec(name, path) if name in MOVED_NAMES else None
        if spec and spec.origin:
            spec.loader = _AliasLoader(name, spec.origin)
        return spec


class _AliasLoader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        """Execute the module with a ``__getattr__`` that serves its old names."""
        aliases = MOVED_NAMES[module.__name__]

        def find_old_name(name: str) -> Any:
            """Module-level ``__getattr__``: return the replacement of a renamed or moved name with a
            `DeprecationWarning`, or raise `AttributeError`.
            """
            if name == "__all__":  # so that `import *` includes the old names
                return [*(one for one in vars(module) if not one.startswith("_")), *aliases]
            if name not in aliases:
                raise AttributeError(f"module {module.__name__!r} has no attribute {name!r}")
            new_module, new_name = aliases[name]
            message = f"{module.__name__}.{name} is now {new_module}.{new_name}"
            warnings.warn(message, DeprecationWarning, stacklevel=2)
            return getattr(__import__(new_module, fromlist=[new_name]), new_name)  # it may be a submodule

        vars(module)["__getattr__"] = find_old_name
        super().exec_module(module)


def install() -> None:
    """Install the import hooks that keep old module paths and old names working, once per process."""
    if not any(isinstance(finder, _MovedModules) for finder in sys.meta_path):
        sys.meta_path.insert(0, _MovedNames())
        sys.meta_path.append(_MovedModules())
