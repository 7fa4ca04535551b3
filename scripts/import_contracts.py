"""Contract types for Import Linter, which `make check` runs with the contracts in pyproject.toml."""

from __future__ import annotations

import ast
from fnmatch import fnmatchcase
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

from grimp import ImportGraph
from importlinter import Contract, ContractCheck, fields, output


class AcyclicModules(Contract):
    """Forbids cycles between modules. The built-in `acyclic_siblings` would also forbid them between folders."""

    def check(self, graph: ImportGraph, verbose: bool) -> ContractCheck:
        """Look for a cycle."""
        importers = {module: set(graph.find_modules_that_directly_import(module)) for module in graph.modules}
        for module in graph.modules:
            # Reaching into a package from outside also runs the imports of its `__init__.py`.
            package = module
            while package := package.rpartition(".")[0]:
                outsiders = {name for name in importers[module] if not f"{name}.".startswith(f"{package}.")}
                importers.setdefault(package, set()).update(outsiders)
        try:
            TopologicalSorter(importers).prepare()
        except CycleError as error:
            return ContractCheck(kept=False, metadata={"cycle": error.args[1]})
        return ContractCheck(kept=True)

    def render_broken_contract(self, check: ContractCheck) -> None:
        """Print the cycle."""
        output.print_error(" -> ".join(check.metadata["cycle"]))
        output.print_error("Move what these modules share into one that imports none of them.")


class ForbiddenByName(Contract):
    """Like `forbidden`, with shell patterns. The built-in wildcards cannot match part of a name, as in `*_rules`."""

    source_modules = fields.ListField(fields.StringField())
    forbidden_modules = fields.ListField(fields.StringField())
    allow_indirect_imports = fields.BooleanField(default=False)

    def check(self, graph: ImportGraph, verbose: bool) -> ContractCheck:
        """Look for sources that import a forbidden module."""
        sources = _match_modules(graph, self.source_modules)
        find_importers = (
            graph.find_modules_that_directly_import
            if self.allow_indirect_imports
            else graph.find_downstream_modules
        )
        chains = [
            graph.find_shortest_chain(source, forbidden)
            for forbidden in _match_modules(graph, self.forbidden_modules)
            for source in sources & find_importers(forbidden)
        ]
        return ContractCheck(kept=not chains, metadata={"chains": chains})

    def render_broken_contract(self, check: ContractCheck) -> None:
        """Print each chain of imports."""
        for chain in sorted(check.metadata["chains"]):
            output.print_error(" -> ".join(chain))


def _match_modules(graph: ImportGraph, patterns: list[str]) -> set[str]:
    return {module for module in graph.modules if any(fnmatchcase(module, pattern) for pattern in patterns)}


class FileImports(Contract):
    """Limits a file outside the root package, and so outside the import graph, to one of its subpackages."""

    file = fields.StringField()
    allowed_package = fields.StringField()

    def check(self, graph: ImportGraph, verbose: bool) -> ContractCheck:
        """Look for imports from the rest of the root package."""
        imported: list[str] = []
        for node in ast.walk(ast.parse(Path(str(self.file)).read_bytes())):
            if isinstance(node, ast.Import):
                imported += [alias.name for alias in node.names]
            elif isinstance(node, ast.ImportFrom):
                imported += [f"{node.module}.{alias.name}" for alias in node.names]
        allowed = f"{self.allowed_package}."
        root = allowed.partition(".")[0]
        forbidden = [
            name for name in imported if name.startswith(f"{root}.") and not f"{name}.".startswith(allowed)
        ]
        return ContractCheck(kept=not forbidden, metadata={"forbidden": forbidden})

    def render_broken_contract(self, check: ContractCheck) -> None:
        """Print the forbidden imports."""
        for name in check.metadata["forbidden"]:
            output.print_error(f"{self.file} imports {name}, which is outside {self.allowed_package}.")
