"""An audit from opening to follow-up, with the permissions for each step."""

from __future__ import annotations

import json
from datetime import timedelta
from hashlib import sha256

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders.oversight import SupervisionScenario
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.supervision.audits import actions, follow_up_actions, queries, rules, sample_actions
from micro_projects.supervision.audits.flags import unmask_actions
from micro_projects.supervision.audits.flags.unmask_models import Unmasking
from micro_projects.supervision.audits.models import Audit, AuditSample
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.fast]


def open_test_audit(works: SupervisionScenario, **more: object) -> Audit:
    today = works.today()
    dates = {"since": today - timedelta(days=300), "until": today, "ends": today + timedelta(days=60), **more}
    with begin_write() as now:
        return actions.open_audit(
            works.as_("auditor"), works.founded.place(), "合同抽查", "合同有没有拆分？", **dates, now=now
        )


def refusal_code(work, *args, **kwargs) -> str:
    with pytest.raises(Refused) as refused, begin_write() as now:
        work(*args, now=now, **kwargs)
    return refused.value.refusal.code


def read_latest_log_part(kind: str, name: str) -> str:
    """A part of the newest entry of a kind."""
    db.session.rollback()
    query = (
        sa.select(ContentPart.body)
        .join(LogEntry, sa.and_(LogEntry.log_id == ContentPart.log_id, LogEntry.index == ContentPart.index))
        .where(LogEntry.kind == kind, ContentPart.name == name)
        .order_by(LogEntry.index.desc())
        .limit(1)
    )
    return db.session.scalars(query).one().decode()


@pytest.mark.parametrize(
    ("more", "code"),
    [
        ({"since": timedelta(1)}, "backwards"),
        ({"until": timedelta(1)}, "backwards"),
        ({"ends": timedelta(0)}, "term_wrong"),
        ({"ends": timedelta(367)}, "term_wrong"),
    ],
)
def test_audit_with_invalid_scope_or_term_is_refused(
    works: SupervisionScenario, more: dict, code: str
) -> None:
    with pytest.raises(Refused) as refused:
        open_test_audit(works, **{name: works.today() + delta for name, delta in more.items()})
    assert refused.value.refusal.code == code


def test_staff_cannot_audit_their_own_area(works: SupervisionScenario) -> None:
    from micro_projects.community.people import actions as people_actions

    with begin_write() as now:
        people_actions.add_role_holding(
            works.as_("admin"),
            works.founded.place().id,
            works.person("auditor"),
            "worker",
            works.today(),
            None,
            now,
        )
    with pytest.raises(Refused) as refused:
        open_test_audit(works)
    assert refused.value.refusal.code == "not_independent"


def test_unmasking_requires_a_running_audit_of_the_area(works: SupervisionScenario) -> None:
    who, place = works.as_("auditor"), works.founded.place()
    person = works.person("resident05")
    arguments = (who, place, person, "核对合同")
    assert refusal_code(unmask_actions.unmask_person, *arguments) == "out_of_term"
    audit = open_test_audit(works)
    with begin_write() as now:
        assert unmask_actions.unmask_person(*arguments, now)
    assert queries.unmaskings(audit.id) == 1
    other = db.session.get_one(Place, works.founded.other)
    assert refusal_code(unmask_actions.unmask_person, who, other, person, "别处") == "out_of_term"
    works.pass_days(61)
    assert refusal_code(unmask_actions.unmask_person, *arguments) == "out_of_term"
    with begin_write() as now:
        actions.extend(who, queries.audit(audit.code), works.today() + timedelta(days=9), now)
    with begin_write() as now:
        assert unmask_actions.unmask_person(*arguments, now)
    with begin_write() as now:
        actions.end(who, queries.audit(audit.code), "人手不够", now)
    assert refusal_code(unmask_actions.unmask_person, *arguments) == "out_of_term"
    assert json.loads(read_latest_log_part("audit.ended", "facts"))["unmasked"] == 2


@pytest.mark.each_database
def test_database_rejects_unmasking_outside_audit_and_shortening_the_term(works: SupervisionScenario) -> None:
    audit = open_test_audit(works)
    row = {
        "by_id": works.person("auditor"),
        "person_id": works.person("resident05"),
        "place_id": works.founded.place().id,
        "path": works.founded.place().path,
        "reason": "x",
    }
    with begin_write() as now:
        db.session.add(Unmasking(audit_id=audit.id, at=now, **row))
        db.session.flush()
    for changed in ({"audit_id": None}, {"path": "QH/"}, {"at": audit.ends_at}):
        with pytest.raises(DatabaseError, match="unmasking_in_term"):
            _insert_unmasking({"audit_id": audit.id, **row, **changed})
    with pytest.raises(DatabaseError, match="audit_fixed"), begin_write():
        db.session.execute(sa.update(Audit).values(ends_at=audit.ends_at - timedelta(days=1)))


def _insert_unmasking(row: dict) -> None:
    with begin_write() as now:
        db.session.execute(sa.insert(Unmasking).values({"at": now, **row}))


def test_audit_runs_from_sampling_to_report_and_follow_up(works: SupervisionScenario) -> None:
    works.drawn()
    who = works.as_("auditor")
    audit = open_test_audit(works)
    code = audit.code
    with begin_write() as now:
        sample = sample_actions.sample(who, queries.audit(code), "notices", 1, now)
    sample_facts = json.loads(read_latest_log_part("audit.sampled", "facts"))
    assert set(sample_facts) == {"audit", "number", "population", "size", "what", "digest", "commitment"}
    committed = json.loads(read_latest_log_part("audit.opened", "facts"))["commitment"]
    assert refusal_code(actions.send_draft_for_comment, who, queries.audit(code), "草稿") == "needs_paper"
    assert refusal_code(
        sample_actions.write_paper, who, queries.audit(code), "a", "b", item=(1, 2), outcome="clean"
    ) == ("not_drawn")
    for outcome in ("exception", "clean"):
        with begin_write() as now:
            sample_actions.write_paper(
                who, queries.audit(code), "看过", "没有问题", now, item=(1, 1), outcome=outcome
            )
    assert queries.outcomes(queries.papers(audit.id)) == {(1, 1): "clean"}
    with begin_write() as now:
        finding = finding_actions.raise_finding(who, works.project.subject, "defect", "合同缺附件", now)
        raised = finding.code
    with begin_write() as now:
        actions.send_draft_for_comment(who, queries.audit(code), "草稿：合同缺附件。", now)
    assert refusal_code(actions.report, who, queries.audit(code), "报告") == "still_hearing"
    assert refusal_code(sample_actions.sample, who, queries.audit(code), "notices", 1) == "not_running"
    assert (
        refusal_code(actions.respond, works.as_("resident05"), queries.audit(code), "我来说") == "not_allowed"
    )
    with begin_write() as now:
        actions.respond(works.as_("officer"), queries.audit(code), "附件已经补上。", now)
    with begin_write() as now:
        actions.report(who, queries.audit(code), "报告：合同缺附件，已补。", now)
    assert read_latest_log_part("audit.reported", "report") == "报告：合同缺附件，已补。"
    assert read_latest_log_part("audit.reported", "response-1") == "附件已经补上。"
    report_facts = json.loads(read_latest_log_part("audit.reported", "facts"))
    assert [f["finding"] for f in report_facts["findings"]] == [raised]
    secret = bytes.fromhex(report_facts["secret"])
    assert sample_facts["commitment"] == committed == sha256(secret).hexdigest()
    _assert_sample_is_reproducible(report_facts["samples"][0], secret, sample_facts["digest"], sample.number)
    _check_follow_up(works, code, raised)


def _assert_sample_is_reproducible(sample: dict, secret: bytes, digest: str, number: int) -> None:
    """A stranger draws the sample again by the recipe on the audit's page, with nothing but a hash function."""
    population = canonical.sha256_of(sorted(sample["codes"]))
    mixed = sha256(secret + bytes.fromhex(sample["log_root"])).digest()
    seed = sha256(population + mixed + b"\x00" + bytes([len(str(number))]) + str(number).encode()).digest()
    assert seed.hex() == sample["seed"]
    chosen = [item["code"] for item in sample["drawn"]]
    assert (
        sorted(sample["codes"], key=lambda code: sha256(seed + code.encode()).digest())[: len(chosen)]
        == chosen
    )
    salt = bytes.fromhex(sample["salt"])
    assert rules.sample_digest(salt, population, seed, chosen).hex() == digest
    assert canonical.sha256_of(sorted(sample["codes"])).hex() == sample["population"]


def _check_follow_up(works: SupervisionScenario, code: str, raised: str) -> None:
    who, app = works.as_("auditor"), works.app
    finding = finding_queries.finding(raised)
    soon = works.today() + timedelta(days=5)
    audit = queries.audit(code)
    assert refusal_code(follow_up_actions.set_follow_up, who, audit, finding, soon) == "open_item"
    with begin_write() as now:
        finding_actions.answer(works.as_("worker1"), finding, "已补", now)
    with begin_write() as now:
        finding_actions.close(who, finding, "看过", now)
    assert refusal_code(follow_up_actions.set_follow_up, who, audit, finding, works.today()) == "follow_date"
    with begin_write() as now:
        follow_up = follow_up_actions.set_follow_up(who, audit, finding, soon, now)
        number = follow_up.id
    early = (who, audit, queries.follow_ups(audit.id)[0], "kept", "还在")
    assert refusal_code(follow_up_actions.follow_up, *early) == "follow_early"
    works.pass_days(5)
    tick(app)
    db.session.rollback()
    (follow_up,) = queries.follow_ups(audit.id)
    assert follow_up.reminded_at is not None
    with begin_write() as now:
        follow_up_actions.follow_up(who, audit, follow_up, "relapsed", "附件又不见了", now, soon)
    facts = json.loads(read_latest_log_part("audit.followed_up", "facts"))
    assert (facts["outcome"], facts["happened_on"]) == ("relapsed", soon.isoformat())
    assert (
        refusal_code(follow_up_actions.follow_up, who, audit, queries.follow_ups(audit.id)[0], "kept", "x")
        == "followed"
    )
    assert number == queries.follow_ups(audit.id)[0].id


def test_hearing_deadline_closes_responses_and_allows_report(works: SupervisionScenario) -> None:
    who = works.as_("auditor")
    code = open_test_audit(works).code
    with begin_write() as now:
        actions.send_draft_for_comment(who, queries.audit(code), "草稿", now)
    works.pass_days(20)
    tick(works.app)
    db.session.rollback()
    assert queries.audit(code).reminded_at is not None
    assert refusal_code(actions.respond, works.as_("officer"), queries.audit(code), "迟了") == "hearing_over"
    with begin_write() as now:
        actions.report(who, queries.audit(code), "报告", now)
    assert queries.audit(code).state == "reported"


def test_sample_size_is_validated_and_sample_cannot_be_deleted(works: SupervisionScenario) -> None:
    who = works.as_("auditor")
    code = open_test_audit(works).code
    audit = queries.audit(code)
    assert refusal_code(sample_actions.sample, who, audit, "notices", 0) == "sample_size"
    assert refusal_code(sample_actions.sample, who, audit, "notices", 10_000) == "sample_size"
    assert refusal_code(sample_actions.sample, who, audit, "payments", 1) == "empty_population"
    with begin_write() as now:
        sample_actions.sample(who, queries.audit(code), "notices", 1, now)
    with pytest.raises(DatabaseError, match="audit_sample_no_delete"), begin_write():
        db.session.execute(sa.delete(AuditSample))
