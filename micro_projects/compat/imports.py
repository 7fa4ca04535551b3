"""Import hooks that keep old module paths (`moved_modules.txt`) and old names (`moved_names.txt`) working.

An old path gives the current module object itself, so state and monkeypatching are shared. An old name is served by
a module-level ``__getattr__``, which Python consults only for names that the module lacks. Using either issues a
`DeprecationWarning` and changes nothing in the current modules.

An old path gives a proxy instead when it must differ from the current module: it was a package, its functions take
other arguments, or one of its names now means something else, as after a merge.
"""

from __future__ import annotations

import sys
import warnings
from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any

ROOT = "micro_projects"
_FOLDER = Path(__file__).parent

Aliases = dict[str, dict[str, tuple[str, str]]]
"""Module → old name → the module and name that replace it."""


def _read_table(file: str) -> Iterator[tuple[str, str]]:
    """Yield the (old, new) pairs of an alias file."""
    for line in (_FOLDER / file).read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            old, new = line.split(" -> ")
            yield old, new


MOVED_MODULES = {f"{ROOT}.{old}": f"{ROOT}.{new}" for old, new in _read_table("moved_modules.txt")}
_NOW_PACKAGES = {old for old, new in MOVED_MODULES.items() if new.startswith(f"{old}.")}
"""Modules that moved into a package of their own name."""
_OLD_PACKAGES = {old.rpartition(".")[0] for old in MOVED_MODULES}


def _find_next_path(name: str) -> str | None:
    """Return where a module moved next, by its own line or else with its nearest moved package."""
    if name in MOVED_MODULES:
        return MOVED_MODULES[name]
    package = name
    while package := package.rpartition(".")[0]:
        if package in MOVED_MODULES and package not in _NOW_PACKAGES:
            return MOVED_MODULES[package] + name.removeprefix(package)
    return None


@cache
def _list_paths(name: str) -> tuple[str, ...]:
    """Return the paths that a module has had, from `name` to the current one."""
    paths = [name]
    while path := _find_next_path(paths[-1]):
        if path in paths:
            raise ImportError(f"moved_modules.txt leads from {path} back to itself; do not reuse an old path")
        paths.append(path)
    return tuple(paths)


def resolve_module(name: str) -> str:
    """Return a module's current path, following any chain of moves."""
    return _list_paths(name)[-1]


def _read_moved_names() -> Aliases:
    """Parse `moved_names.txt`, keeping the paths as they are written."""
    aliases: Aliases = {}
    for old, new in _read_table("moved_names.txt"):
        old_module, old_name = old.split(":")
        new_module, _, new_name = new.rpartition(":")
        aliases.setdefault(f"{ROOT}.{old_module}", {})[old_name] = (
            f"{ROOT}.{new_module or old_module}",
            new_name,
        )
    return aliases


LISTED_NAMES = _read_moved_names()


def resolve_name(module: str, name: str) -> tuple[str, str]:
    """Return the current module and name of what was `module.name`, following both tables."""
    followed = set()  # a merge can bring a name back to a module that it had left
    while True:
        for path in _list_paths(module):
            if name in LISTED_NAMES.get(path, ()) and (path, name) not in followed:
                followed.add((path, name))
                module, name = LISTED_NAMES[path][name]
                break
        else:
            return resolve_module(module), name


def _group_by_current_module() -> Aliases:
    """Return the old names that each current module serves. Lines under its current path take precedence."""
    aliases: Aliases = {package: {} for package in _NOW_PACKAGES}
    for module in sorted(LISTED_NAMES, key=lambda path: resolve_module(path) == path):
        targets = {name: resolve_name(module, name) for name in LISTED_NAMES[module]}
        aliases.setdefault(resolve_module(module), {}).update(targets)
    return aliases


MOVED_NAMES = _group_by_current_module()


def _locate(name: str) -> Path | None:
    """Return the source file of one of the application's modules, if there is one."""
    path = _FOLDER.parent.joinpath(*name.split(".")[1:])
    return next((file for file in (path / "__init__.py", path.with_suffix(".py")) if file.is_file()), None)


def _load_replacement(old: str, module: str, name: str) -> Any:
    """Warn the caller of a ``__getattr__`` that `old` is deprecated, and return `module.name`."""
    warnings.warn(f"{old} is now {module}.{name}", DeprecationWarning, stacklevel=3)
    return getattr(__import__(module, fromlist=[name]), name)  # it may be a submodule


def _list_public_names(module: ModuleType) -> list[str]:
    """Return the names that ``import *`` takes from a module without ``__all__``."""
    return [name for name in vars(module) if not name.startswith("_")]


def _defines(module: ModuleType, name: str) -> bool:
    """Return whether the module has something other than a module under this name."""
    return name in vars(module) and not isinstance(vars(module)[name], ModuleType)


def _is_submodule(package: ModuleType, name: str, value: Any) -> bool:
    """Return whether `value` is what the import system has loaded as `package.name`."""
    return isinstance(value, ModuleType) and value is sys.modules.get(f"{package.__name__}.{name}")


class _GuardedPackage(ModuleType):
    """A package that exports a function named like an old submodule, whose import would otherwise replace it."""

    def __setattr__(self, name: str, value: Any) -> None:
        if not (_defines(self, name) and _is_submodule(self, name, value)):
            super().__setattr__(name, value)


class _MovedModules(MetaPathFinder, Loader):
    """Serves old module paths. It precedes Python's finder, which takes a leftover folder for an empty package."""

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return a spec for an old module path, or None for any other."""
        if not _find_next_path(name) or _locate(name) or not (file := _locate(resolve_module(name))):
            return None
        is_package = file.name == "__init__.py" or not _OLD_PACKAGES.isdisjoint(_list_paths(name))
        return ModuleSpec(name, self, origin=str(file), is_package=is_package)

    def exec_module(self, module: ModuleType) -> None:
        """Make the empty module a proxy, or replace it in `sys.modules`, from where the import statement takes it."""
        old = module.__name__
        current = import_module(resolve_module(old))
        is_package = hasattr(module, "__path__")
        if not is_package:
            warnings.warn(f"{old} is now {current.__name__}", DeprecationWarning, stacklevel=2)
        adapters = ChainMap()
        overrides = _find_overrides(old, current)
        if is_package or adapters or overrides:
            _make_proxy(module, current, overrides, adapters)
        else:
            sys.modules[old] = current
        parent, _, child = old.rpartition(".")
        if _defines(sys.modules[parent], child):
            sys.modules[parent].__class__ = _GuardedPackage

    def get_code(self, name: str) -> CodeType | None:
        """Return the current module's code, so that ``python -m OLD_PATH`` works."""
        current = resolve_module(name)
        return SourceFileLoader(current, str(_locate(current))).get_code(current)


def _find_overrides(old: str, current: ModuleType) -> dict[str, tuple[str, str]]:
    """Return the names of an old path for which the current module would give something else."""
    overrides = {}
    for path in _list_paths(old)[:-1]:
        for name in LISTED_NAMES.get(path, ()):
            new_module, new_name = target = resolve_name(old, name)
            if name in vars(current):
                differs = vars(current)[name] is not getattr(sys.modules.get(new_module), new_name, None)
            else:
                differs = MOVED_NAMES[current.__name__][name] != target
            if differs:
                overrides[name] = target
    return overrides


def _make_proxy(
    module: ModuleType,
    current: ModuleType,
    overrides: Mapping[str, tuple[str, str]],
    adapters: Mapping[str, Any],
) -> None:
    """Make `module` read and write the attributes of `current`, apart from overrides, adapters and submodules."""

    class Proxy(ModuleType):
        def __getattr__(self, name: str) -> Any:
            path = f"{self.__name__}.{name}"
            if name == "__all__":
                return getattr(current, name, _list_public_names(current))
            if name in overrides:
                value = _load_replacement(path, *overrides[name])
            elif _has_old_submodule(self, current, name):
                value = import_module(path)
            else:
                value = getattr(current, name)
            return adapters[name](value) if name in adapters else value

        def __setattr__(self, name: str, value: Any) -> None:
            if not _is_submodule(self, name, value):
                setattr(current, name, value)

        def __delattr__(self, name: str) -> None:
            delattr(current, name)

    module.__doc__ = current.__doc__
    module.__class__ = Proxy


def _has_old_submodule(old: ModuleType, current: ModuleType, name: str) -> bool:
    """Return whether `old.name` means a submodule. It may differ from the current package's submodule of that name."""
    if "__path__" not in vars(old) or _defines(current, name):
        return False
    path = f"{old.__name__}.{name}"
    is_old_name = name in MOVED_NAMES.get(current.__name__, ())
    return path in MOVED_MODULES or (not is_old_name and _locate(resolve_module(path)) is not None)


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
            path = f"{module.__name__}.{name}"
            if module.__name__ in _NOW_PACKAGES and not _locate(resolve_module(path)):
                inner = import_module(resolve_module(module.__name__))
                if name == "__all__":
                    return getattr(inner, name, _list_public_names(inner))
                if hasattr(inner, name):
                    return _load_replacement(path, inner.__name__, name)
            if name == "__all__":  # so that `import *` includes the old names
                return [*_list_public_names(module), *aliases]
            if name not in aliases or aliases[name] == (module.__name__, name):
                raise AttributeError(f"module {module.__name__!r} has no attribute {name!r}")
            return _load_replacement(path, *aliases[name])

        vars(module)["__getattr__"] = find_old_name
        super().exec_module(module)


def install() -> None:
    """Install the import hooks that keep old module paths and old names working, once per process."""
    if not any(isinstance(finder, _MovedModules) for finder in sys.meta_path):
        sys.meta_path[:0] = [_MovedModules(), _MovedNames()]
