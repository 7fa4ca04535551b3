"""Two contract types for Import Linter, which `make check` runs with the contracts in pyproject.toml."""

from __future__ import annotations

import ast
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

from grimp import ImportGraph
from importlinter import Contract, ContractCheck, fields, output


class AcyclicModules(Contract):
    """Forbids cycles between modules. The built-in `acyclic_siblings` would also forbid them between folders."""

    def check(self, graph: ImportGraph, verbose: bool) -> ContractCheck:
        """Look for a cycle."""
        importers = {module: graph.find_modules_that_directly_import(module) for module in graph.modules}
        try:
            TopologicalSorter(importers).prepare()
        except CycleError as error:
            return ContractCheck(kept=False, metadata={"cycle": error.args[1]})
        return ContractCheck(kept=True)

    def render_broken_contract(self, check: ContractCheck) -> None:
        """Print the cycle."""
        output.print_error(" -> ".join(check.metadata["cycle"]))
        output.print_error("Move what these modules share into one that imports none of them.")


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
