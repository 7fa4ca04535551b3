"""Check invariants 3 to 6 against stored rounds. The query count grows with rounds, never with ballots."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterator
from typing import Any

from sqlalchemy import Select, and_, func, or_, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.ballot_box.models import BoxPart
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.tlog import merkle
from micro_projects.proposals.integrity import RESOLVED
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.voting.codes import integrity as code_integrity
from micro_projects.voting.counting.doubt import list_doubted
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.exclusive_groups import integrity as exclusive_group_integrity
from micro_projects.voting.paper import integrity as paper_integrity
from micro_projects.voting.reconciliation.integrity import reconciled
from micro_projects.voting.rounds import enrolment, queries, record_content, rules
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds.actions import few_voted
from micro_projects.voting.rounds.households import VOTES
from micro_projects.voting.rounds.models import CastVoteRecord, Round, RoundProject, RoundVoter, WinnerMargin
from micro_projects.voting.samples import check_queries
from micro_projects.voting.samples.check_models import VoteCheck
from micro_projects.voting.samples.rules import REST_DECIDED_BY
from micro_projects.voting.trustees import integrity as trustee_integrity

TEXT = "3 text"
ONE_BALLOT = "4 one ballot"
RECOUNT = "5 recount"
SECRECY = "6 secrecy"
IN_A_RECORD = {"choices", "points", "receipt"}
"""The only keys a cast-vote record may contain."""
OF_GROUPS = ("ballot.group", "ballot.ungroup")
"""Audit actions that concern the ballot's project list, not anyone's vote."""


# Invariant 3: text


def texts() -> Iterator[Finding]:
    """Report proposals whose text on their latest ballot is not the current, publicly posted one."""
    newest = (
        select(func.max(RoundProject.round_id))
        .where(RoundProject.proposal_id == Proposal.id)
        .correlate(Proposal)
        .scalar_subquery()
    )
    query = (
        select(RoundProject.code)
        .join(Proposal, Proposal.id == RoundProject.proposal_id)
        .join(
            ProposalVersion,
            and_(ProposalVersion.proposal_id == Proposal.id, ProposalVersion.number == Proposal.version),
        )
        .where(
            RoundProject.round_id == newest,
            Proposal.state.in_(RESOLVED["D2"]),
            or_(RoundProject.text_hash.is_(None), RoundProject.text_hash != ProposalVersion.text_hash),
        )
    )
    for code in db.session.scalars(query):
        yield Finding(TEXT, f"proposal {code}: its text differs from the text on the ballot")


# Invariant 4: one voter, one ballot


def one_ballot() -> Iterator[Finding]:
    """Report a roll size, ballot count or voter root at odds with the rows, and anyone listed twice."""
    voter_counts = _count_rows_by_round(RoundVoter) + Counter(enrolment.waiting())
    record_counts = _count_rows_by_round(CastVoteRecord)
    for round_, code in _list_rounds():
        if round_.imported:
            if round_.ballots != record_counts[round_.id]:
                yield Finding(
                    ONE_BALLOT,
                    f"round {code}: {round_.ballots} ballots were counted, but "
                    f"{record_counts[round_.id]} anonymous ballots are stored",
                )
            continue
        if voter_counts[round_.id] != round_.roll_size:
            yield Finding(
                ONE_BALLOT,
                f"round {code}: its roll has {voter_counts[round_.id]} voters, but had "
                f"{round_.roll_size} when it was frozen",
            )
        if round_.opened_at is not None and round_.ballots != record_counts[round_.id]:
            yield Finding(
                ONE_BALLOT,
                f"round {code}: {round_.ballots} ballots were counted, but {record_counts[round_.id]} "
                "anonymous ballots are stored",
            )
        if round_.mark_root is not None and _compute_mark_root(round_) != round_.mark_root:
            yield Finding(ONE_BALLOT, f"round {code}: the record of who voted changed after closing")
    duplicates = (
        select(SubjectRow.code, RollEntry.person_id)
        .join(RoundVoter, RoundVoter.round_id == SubjectRow.id)
        .join(RollEntry, RollEntry.id == RoundVoter.entry_id)
        .where(VOTES)
        .group_by(SubjectRow.code, RollEntry.person_id)
        .having(func.count() > 1)
    )
    for code, person in db.session.execute(duplicates):
        yield Finding(ONE_BALLOT, f"round {code}: person {person} is on its roll twice")


def _compute_mark_root(round_: Round) -> bytes:
    """Recompute the Merkle root of the round's salted roll marks, which record who voted and through which channel."""
    salted = sorted(
        hashlib.sha256(salt + canonical.dump({"channel": channel, "entry": entry})).digest()
        for entry, channel, salt in queries.marks_for_root(round_.id)
    )
    return merkle.root_of(merkle.leaf_hash(digest) for digest in salted)


def _count_rows_by_round(table: Any) -> Counter[int]:
    query = select(table.round_id, func.count()).group_by(table.round_id)
    return Counter({row[0]: row[1] for row in db.session.execute(query)})


def _list_rounds() -> list[tuple[Round, str]]:
    query = select(Round, SubjectRow.code).join(SubjectRow, SubjectRow.id == Round.id).order_by(Round.id)
    return [(row[0], row[1]) for row in db.session.execute(query)]


# Invariant 5: recount


def recount() -> Iterator[Finding]:
    """Recount every counted round and report differences from the stored tally, allocation and published result."""
    published = _load_published_results()
    for round_, code in _list_rounds():
        if round_.state not in rules.COUNTED or round_.ballots is None:
            continue
        lines = queries.result(round_.id)
        raw_votes: Counter[str] = Counter()
        for content, times in queries.contents(round_.id):
            for project in record_content.ballot(content).projects:
                raw_votes[project] += times
        result = decryption_queries.counted(round_)
        for line in lines:
            name = line.project.code
            if (
                line.tally is None
                or line.tally.votes != raw_votes[name]
                or raw_votes[name] != result.votes[name]
            ):
                yield Finding(RECOUNT, f"round {code}: the votes of {name} differ from the recount")
            elif line.tally.score != str(result.scores[name]):
                yield Finding(RECOUNT, f"round {code}: the score of {name} differs from the recount")
            if line.allocation is None or line.allocation.funded != (name in result.winners):
                yield Finding(
                    RECOUNT, f"round {code}: the funding decision for {name} differs from the recount"
                )
        for facts in published.get(round_.id, ()):
            if facts["result"]["votes"] != dict(result.votes) or set(facts["result"]["winners"]) != set(
                result.winners
            ):
                yield Finding(RECOUNT, f"round {code}: the published result differs from the recount")


def check_doubts() -> Iterator[Finding]:
    """Report a vote check whose conclusions do not follow from its answers, or whose doubted winner was adopted."""
    query = select(VoteCheck).where(VoteCheck.doubt.is_not(None)).order_by(VoteCheck.round_id)
    for check in db.session.scalars(query).unique().all():
        round_ = queries.by_id(check.round_id)
        ballots = check_queries.compute_doubt(check)
        margins = select(RoundProject.code, WinnerMargin.margin).join(WinnerMargin)
        rows = db.session.execute(margins.where(RoundProject.round_id == round_.id))
        doubted = list_doubted({row.code: row.margin for row in rows}, ballots)
        stored = sorted(line.project.code for line in queries.result(round_.id) if line.is_in_doubt)
        if (check.doubt, stored, check.outcome in REST_DECIDED_BY) != (ballots, doubted, bool(doubted)):
            yield Finding(RECOUNT, f"round {round_.code}: its vote check does not follow from the answers")
        for proposal in (
            queries.list_own_proposals(round_.id) if doubted and round_.state == "adopted" else ()
        ):
            if proposal.code in doubted and proposal.state in ("selected", "approved"):
                yield Finding(RECOUNT, f"round {round_.code}: {proposal.code} is in doubt, but was adopted")


def _load_published_results() -> dict[int, list[Any]]:
    facts_by_round: dict[int, list[Any]] = {}
    for round_id, _at, facts in _iter_logged_facts("round.counted"):
        if facts is not None:
            facts_by_round.setdefault(round_id, []).append(facts)
    return facts_by_round


def _iter_logged_facts(kind: str) -> Iterator[tuple[int, Any, Any]]:
    """Yield (round id, time, facts), with None for redacted facts; unparsable entries are skipped."""
    query = (
        select(LogEntry.subject_id, LogEntry.issued_at, ContentPart.body)
        .join(ContentPart, and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index))
        .where(LogEntry.kind == kind, ContentPart.name == "facts")
    )
    for round_id, at, body in db.session.execute(query):
        assert round_id is not None
        try:
            yield round_id, at, None if body is None else canonical.load(body)
        except ValueError:
            continue  # Tampered bytes are reported by the check of invariant 12.


def roots() -> Iterator[Finding]:
    """Report rounds whose Merkle roots were not in the public log before the ballots were decrypted."""
    logged = {round_id: (at, facts) for round_id, at, facts in _iter_logged_facts("round.closed")}
    for round_, code in _list_rounds():
        if round_.imported or round_.opened_at is None:
            continue
        at, facts = logged.get(round_.id, (None, {}))
        stored_roots = tuple(root.hex() if root else None for root in (round_.mark_root, round_.sealed_root))
        if None in stored_roots or (
            facts is not None and stored_roots != (facts.get("mark_root"), facts.get("sealed_root"))
        ):
            yield Finding(RECOUNT, f"round {code}: its Merkle roots differ from those in the public log")
        elif at is None or at > round_.opened_at:
            yield Finding(
                RECOUNT, f"round {code}: ballots were decrypted before their Merkle roots were published"
            )


# Invariant 6: ballot secrecy


def keys() -> Iterator[Finding]:
    """Report sealed ballots left after decryption, surviving destroyed keys, and lost keys in use."""
    boxes = set(db.session.scalars(select(BoxPart.subject_id).distinct()))
    for round_, code in _list_rounds():
        if round_.id in boxes and _is_done_with_sealed_ballots(round_):
            yield Finding(
                SECRECY,
                f"round {code}: {queries.sealed_count(round_.id)} encrypted ballots should have been deleted",
            )
        if round_.key_destroyed_at is not None and round_keys.has_private_key(code):
            yield Finding(
                SECRECY, f"round {code}: its private key is recorded as destroyed, but still exists"
            )
        if round_.state in rules.RUNNING and round_keys.is_lost(round_):
            yield Finding(
                "keys", f"round {code}: its ballot key is missing; without it the round can only be voided"
            )


def _is_done_with_sealed_ballots(round_: Round) -> bool:
    """Return whether the round should have no sealed ballots left.

    After a large round ends undecrypted, the scheduler deletes its ballots later, before the key.
    """
    if round_.opened_at is not None or round_.key_destroyed_at is not None:
        return True
    return round_.state in ("adopted", "void") and few_voted(round_)


def check_ballot_secrecy() -> Iterator[Finding]:
    """Report audit entries, notifications and log entries that reveal a vote, and extra record keys."""
    for label, query in _iter_leak_queries():
        for row_id in db.session.scalars(query):
            yield Finding(SECRECY, f"{label} {row_id} may reveal a ballot")
    for round_id, content in db.session.execute(
        select(CastVoteRecord.round_id, CastVoteRecord.content).distinct()
    ):
        record = canonical.load(content.encode())
        if not isinstance(record, dict) or set(record) - IN_A_RECORD:
            yield Finding(
                SECRECY,
                f"round {round_id}: an anonymous ballot has fields other than choices, points and receipt",
            )


_CHOICES = '"choices":'
"""Matches the JSON key only: a title equal to this word is not followed by a colon."""


def _iter_leak_queries() -> Iterator[tuple[str, Select[Any]]]:
    """Yield (label, query) pairs that find audit entries, notifications and log entries that could reveal a ballot."""
    yield (
        "audit entry",
        select(AuditEntry.id).where(
            AuditEntry.act.like("ballot.%"), AuditEntry.act.not_in(OF_GROUPS), AuditEntry.facts != "{}"
        ),
    )
    yield (
        "audit entry",
        select(AuditEntry.id).where(AuditEntry.facts.contains(_CHOICES)),
    )
    yield "notification", select(Notification.id).where(Notification.facts.contains(_CHOICES))
    yield "log entry", select(LogEntry.index).where(LogEntry.kind.like("ballot%"))


CHECKS = (
    texts,
    one_ballot,
    reconciled,
    recount,
    check_doubts,
    roots,
    keys,
    check_ballot_secrecy,
    *code_integrity.CHECKS,
    *exclusive_group_integrity.CHECKS,
    *trustee_integrity.CHECKS,
    *paper_integrity.CHECKS,
)
