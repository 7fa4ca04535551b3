"""Public log entries for audits: scope and term, each sample's size and digest, and the report."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from hashlib import sha256
from typing import Any

from micro_projects.community.places.models import Place
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits import queries
from micro_projects.supervision.audits.models import Audit, AuditSample
from micro_projects.supervision.oversight.models import Finding
from micro_projects.web.i18n.messages import Sentence, build_message

OPENED = N_("审计%(code)s“%(title)s”开始：审计%(place)s从%(since)s到%(until)s的办理情况，%(ends)s前结束。")
EXTENDED = N_("审计%(code)s延长到%(ends)s。")
SAMPLED = N_("审计%(code)s第%(number)d次抽样：从%(population)d件里随机抽出%(size)d件；抽中哪些随报告公开。")
REPORTED = N_(
    "审计%(code)s“%(title)s”的报告公开：抽查%(items)d件，%(exceptions)d件有例外，"
    "发现事项%(findings)d条；查看实名和不公开的文件%(unmasked)d次。"
)
ENDED = N_("审计%(code)s“%(title)s”终止，没有出报告；查看实名和不公开的文件%(unmasked)d次。")
KEPT = N_("审计%(code)s对发现事项%(finding)s做了后续检查：整改保持住了。")
RELAPSED = N_("审计%(code)s对发现事项%(finding)s做了后续检查：问题又出现了。")


def opened(audit: Audit, place: Place, now: datetime) -> None:
    message = build_message(
        OPENED,
        code=audit.code,
        title=audit.title,
        place=place.name,
        since={"day": audit.since_on.isoformat()},
        until={"day": audit.until_on.isoformat()},
        ends=audit.ends_at,
    )
    facts = {
        "commitment": _compute_commitment(audit),
        "ends_at": audit.ends_at.isoformat(),
        "since": audit.since_on.isoformat(),
        "title": audit.title,
        "until": audit.until_on.isoformat(),
    }
    _disclose_audit(audit, "audit.opened", message, now, facts, {"questions": audit.questions})


def _compute_commitment(audit: Audit) -> str | None:
    """Return the SHA-256 hex digest of the audit's sampling secret, or None if it has none."""
    return sha256(audit.secret).hexdigest() if audit.secret else None


def extended(audit: Audit, now: datetime) -> None:
    message = build_message(EXTENDED, code=audit.code, ends=audit.ends_at)
    _disclose_audit(audit, "audit.extended", message, now, {"ends_at": audit.ends_at.isoformat()})


def sampled(audit: Audit, sample: AuditSample, now: datetime) -> None:
    """Publish a sample's size, population size and digest, but not the items drawn."""
    message = build_message(
        SAMPLED, code=audit.code, number=sample.number, population=sample.population, size=sample.size
    )
    facts = {
        "commitment": _compute_commitment(audit),
        "digest": sample.digest.hex(),
        "number": sample.number,
        "population": sample.population,
        "size": sample.size,
        "what": sample.what,
    }
    _disclose_audit(audit, "audit.sampled", message, now, facts)


def reported(audit: Audit, said: Sequence[queries.ResponseWithAuthor], now: datetime) -> None:
    """Publish the audit report with its findings, samples, sampling secret and the responses `said`."""
    findings = queries.findings(audit.id)
    outcomes = queries.outcomes(queries.papers(audit.id))
    # Count an item drawn twice once. URL and code are both needed: a project shares its URL with its
    # contracts and its code with its proposal.
    items_by_key = {(item.sample, item.rank): (item.url, item.code) for item in queries.items(audit.id)}
    examined = {items_by_key[key] for key in outcomes}
    exceptions = {items_by_key[key] for key, outcome in outcomes.items() if outcome == "exception"}
    unmasked = queries.unmaskings(audit.id)
    message = build_message(
        REPORTED,
        code=audit.code,
        title=audit.title,
        items=len(examined),
        exceptions=len(exceptions),
        findings=len(findings),
        unmasked=unmasked,
    )
    facts = {
        "findings": [
            {"finding": finding.code, "severity": finding.severity, "state": finding.state}
            for finding in findings
        ],
        "samples": _build_sample_facts(audit, outcomes),
        "secret": audit.secret.hex() if audit.secret else None,
        "unmasked": unmasked,
    }
    texts = {"report": audit.report or ""}
    texts |= {f"response-{number}": response.response.text for number, response in enumerate(said, 1)}
    _disclose_audit(audit, "audit.reported", message, now, facts, texts)


def _build_sample_facts(audit: Audit, outcomes: dict[tuple[int, int], str]) -> list[Any]:
    """Return, for each sample, the data needed to reproduce the draw and each drawn item's outcome."""
    items = queries.items(audit.id)
    return [
        {
            "codes": canonical.load(sample.codes.encode()),
            "drawn": [
                {"code": item.code, "outcome": outcomes.get((sample.number, item.rank))}
                for item in items
                if item.sample == sample.number
            ],
            "log_root": sample.log_root.hex(),
            "log_size": sample.log_size,
            "number": sample.number,
            "population": sample.population_hash.hex(),
            "salt": sample.salt.hex(),
            "seed": sample.seed.hex(),
            "what": sample.what,
        }
        for sample in queries.samples(audit.id)
    ]


def ended(audit: Audit, reason: str, now: datetime) -> None:
    unmasked = queries.unmaskings(audit.id)
    message = build_message(ENDED, code=audit.code, title=audit.title, unmasked=unmasked)
    _disclose_audit(audit, "audit.ended", message, now, {"unmasked": unmasked}, {"reason": reason})


def followed_up(
    audit: Audit, finding: Finding, outcome: str, text: str, checked_on: date, now: datetime
) -> None:
    message = build_message(KEPT if outcome == "kept" else RELAPSED, code=audit.code, finding=finding.code)
    facts = {"finding": finding.code, "happened_on": checked_on.isoformat(), "outcome": outcome}
    _disclose_audit(audit, "audit.followed_up", message, now, facts, {"words": text})


def _disclose_audit(
    audit: Audit,
    kind: str,
    message: Sentence,
    now: datetime,
    facts: dict[str, Any],
    texts: dict[str, str] | None = None,
) -> None:
    disclose_about(
        audit,
        kind,
        message,
        at=now,
        facts={"audit": audit.code, **facts},
        # Free text goes in separate parts so that names in it can be redacted.
        attachments={name: ("text/plain", text.encode()) for name, text in (texts or {}).items()},
    )
