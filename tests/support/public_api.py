"""Record a release's Python interface, and compare the current code with such a record.

    python tests/support/public_api.py CHECKOUT > tests/compat/release_X_Y_Z/api.txt

Each line is a module, a colon and its entries:

    NAME, Class.member      a name that the module defines or exports; a member of one of its classes
    name(a,/,b=,*,c,**d)    the parameters of a function, method or constructor; ``=`` marks a default
    Class[a,b]              the fields that a named tuple unpacks to
"""

from __future__ import annotations

import ast
import dis
import inspect
import re
import sys
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from inspect import Parameter, Signature
from pathlib import Path
from types import ModuleType
from typing import Any

PACKAGES = ("micro_projects", "config")
ENTRY = re.compile(r"(\w+)(?:\.(\w+))?(?:\((.*)\)|\[(.*)\])?")


def list_defined_names(node: ast.AST, with_imports: bool) -> Iterator[str]:
    """Yield the names that a module's statements define, optionally with those imported from the application."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            yield child.name
        elif isinstance(child, ast.Name) and isinstance(child.ctx, ast.Store):
            yield child.id
        elif isinstance(child, ast.ImportFrom):
            exported = with_imports and (child.module or "").startswith(PACKAGES)
            yield from (
                alias.asname or alias.name for alias in child.names if exported or alias.asname == alias.name
            )
        elif not isinstance(child, ast.For | ast.comprehension):
            yield from list_defined_names(child, with_imports)


@cache
def list_members(cls: type) -> frozenset[str]:
    """Return the methods, fields and constructor-assigned attributes that the application gives a class."""
    members: set[str] = set()
    for base in cls.__mro__:
        if base.__module__.startswith(PACKAGES):
            members.update(vars(base), inspect.get_annotations(base))
            if inspect.isfunction(constructor := vars(base).get("__init__")):
                instructions = dis.get_instructions(inspect.unwrap(constructor))
                members.update(step.argval for step in instructions if step.opname == "STORE_ATTR")
    return frozenset(members)


def find_signature(value: Any) -> Signature | None:
    """Return the signature of one of the application's functions, methods or constructors; otherwise None."""
    if isinstance(value, type):
        has_signature = bool({"__init__", "_fields"} & list_members(value))
    else:
        has_signature = inspect.isroutine(value) and (getattr(value, "__module__", "") or "").startswith(
            PACKAGES
        )
    return inspect.signature(value) if has_signature and callable(value) else None


def get_member(cls: type, name: str) -> Any:
    """Return a class member, binding class methods but running no other descriptor."""
    member = inspect.getattr_static(cls, name, None)
    return getattr(cls, name) if isinstance(member, classmethod | staticmethod) else member


def format_signature(signature: Signature | None) -> str:
    """Return the parameters in brackets, without annotations or the values of defaults."""
    if signature is None:
        return ""
    parameters = [
        Parameter(
            name, parameter.kind, default=Parameter.empty if parameter.default is Parameter.empty else None
        )
        for name, parameter in signature.parameters.items()
    ]
    return str(Signature(parameters)).replace("=None", "=").replace(" ", "")


def list_entries(module: ModuleType, path: Path) -> Iterator[str]:
    """Yield the entries of a module's line."""
    defined = list_defined_names(ast.parse(path.read_bytes()), path.name == "__init__.py")
    for name in sorted({*defined, *vars(module).get("__all__", ())}):
        if name.startswith("_") or not hasattr(module, name):
            continue
        value = getattr(module, name)
        yield name + format_signature(find_signature(value))
        if isinstance(value, type):
            if issubclass(value, tuple) and hasattr(value, "_fields"):
                yield f"{name}[{','.join(value._fields)}]"
            for member in sorted(list_members(value)):
                if not member.startswith("_"):
                    yield f"{name}.{member}{format_signature(find_signature(get_member(value, member)))}"


def record_checkout(root: Path) -> Iterator[str]:
    """Import every module of a checkout and yield its line."""
    sys.path[0] = str(root)
    for path in [root / "config.py", *sorted(root.glob("micro_projects/**/*.py"))]:
        name = ".".join(path.relative_to(root).with_suffix("").parts).removesuffix(".__init__")
        entries = [] if path.stem == "__main__" else list_entries(import_module(name), path)
        yield " ".join([f"{name}:", *entries]) + "\n"


def find_allocator(cls: type) -> Signature | None:
    """Return the signature of the class's `__new__`, if that is written in Python."""
    return inspect.signature(cls.__new__) if inspect.isfunction(cls.__new__) else None


def find_signature_fault(function: Any, recorded: str) -> str | None:
    """Return why a call that fitted the recorded parameters no longer fits `function`, or None if all do."""
    signature = inspect.signature(function)
    current = format_signature(signature)
    if current == f"({recorded})":
        return None
    if isinstance(function, type) and format_signature(find_allocator(function)) == f"(cls,{recorded})":
        return None  # what the recording Python reported for WTForms fields; later ones report `__init__`
    renamed = getattr(function.__init__ if isinstance(function, type) else function, "renamed", {})
    words = recorded.split(",") if recorded else []
    unnamed = words[: words.index("/")] if "/" in words else [word for word in words[:1] if word == "self"]
    words = [word for word in words[len(unnamed) :] if word != "/"]
    names = {word: renamed.get(word.rstrip("="), word.rstrip("=")) for word in words if word[0] != "*"}
    star = next((index for index, word in enumerate(words) if word[0] == "*"), len(words))
    positional = [names[word] for word in words[:star]]
    keywords = {name: name for name in names.values() if name not in positional}
    extra = ["extra"] * len(signature.parameters) + ["extra"] if re.search(r"(^|,)\*\w", recorded) else []
    if "**" in recorded:
        keywords["any_keyword"] = ""
    try:
        required = {name: name for word, name in names.items() if word[-1] != "="}
        signature.bind(*(word for word in unnamed if word[-1] != "="), **required)
        bound = signature.bind(*unnamed, *positional, *extra, **keywords).arguments
    except TypeError as error:
        return f"is now {current}: {error}"
    if any(bound.get(name) != name for name in positional):
        return f"is now {current}: a positional parameter has another name or position"
    return None


def find_entry_fault(module: ModuleType, entry: str) -> str | None:
    """Return what has become of a recorded entry, or None if it still holds."""
    match = ENTRY.fullmatch(entry)
    assert match, entry
    name, member, parameters, fields = match.groups()
    value = getattr(module, name)
    if member:
        if member not in list_members(value) and not hasattr(value, member):
            return "is missing"
        value = get_member(value, member)
    if fields is not None and ",".join(value._fields) != fields:
        return f"now unpacks to [{','.join(value._fields)}]"
    return None if parameters is None else find_signature_fault(value, parameters)


def find_losses(module_name: str, entries: list[str]) -> Iterator[tuple[str, str]]:
    """Yield (entry, fault) for all that a module has lost. Errors count as losses, so one run reports everything."""
    try:
        if module_name.endswith(".__main__"):  # importing it would run the program
            if find_spec(module_name) is None:
                yield "", "is missing"
            return
        module = import_module(module_name)
    except Exception as error:
        yield "", repr(error)
        return
    errors = set()
    for entry in entries:
        try:
            if fault := find_entry_fault(module, entry):
                yield entry, fault
        except Exception as error:
            if repr(error) not in errors:  # a lost class is one loss, not one for each member
                errors.add(repr(error))
                yield entry, repr(error)


if __name__ == "__main__":
    sys.stdout.writelines(record_checkout(Path(sys.argv[1]).resolve()))
