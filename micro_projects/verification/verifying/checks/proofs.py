"""Check a bundle's inclusion proofs (RFC 9162 §2.1.3). Reported under `root`."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.kernel.tlog import merkle
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Log, VerificationRun
from micro_projects.verification.verifying.limits import MOST_NOTE
from micro_projects.verification.verifying.report import BrokenFile, Checked, ReportLine, fault


def proofs(case: VerificationRun) -> Iterator[ReportLine]:
    """Check every inclusion proof in a bundle. This is skipped when verifying a URL."""
    bundle_files = case.record.files
    if bundle_files is None:
        return
    for log in case.logs.values():
        folder = case.record.where(log.id, "proofs/")
        for path in sorted(path for path in bundle_files.sizes if path.startswith(folder)):
            if log.head is None or log.tree is None:
                return
            try:
                proof = strict_json.load(bundle_files.read(path, MOST_NOTE))
                is_valid = _is_valid_proof(log, proof) and path == f"{folder}{proof['index']}.json"
            except BrokenFile as broken:
                yield broken.fault
                continue
            except strict_json.Malformed as error:
                yield fault(path, "malformed", key=error.key[:64])
                continue
            if is_valid:
                yield Checked(1)
            else:
                yield fault(path, "bad_proof")


def _is_valid_proof(log: Log, proof: object) -> bool:
    assert log.head is not None and log.tree is not None
    index = strict_json.number(proof, "index")
    size = strict_json.number(proof, "size")
    leaf = strict_json.digest(proof, "leaf")
    root = strict_json.digest(proof, "root")
    path = [strict_json.hash_of(node, "proof") for node in strict_json.texts(proof, "proof")]
    is_in_log = index < size <= log.head.size and strict_json.text(proof, "log") == log.id
    return (
        is_in_log
        and leaf == log.tree.leaf(index)
        and root == log.tree.root(size)
        and merkle.verify_inclusion(leaf, index, size, path, root)
    )
