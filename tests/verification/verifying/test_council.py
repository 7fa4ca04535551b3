"""Correctly signed minutes and results that do not follow from the council's named votes."""

import random
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from micro_projects.deliberation.council.minutes import sentence_templates
from micro_projects.kernel import canonical
from micro_projects.verification.verifying import messages
from micro_projects.verification.verifying.case import Entry, Log, VerificationRun
from micro_projects.verification.verifying.checks.council import council
from micro_projects.verification.verifying.checks.tally import tally
from micro_projects.verification.verifying.minutes import read_minutes
from micro_projects.verification.verifying.report import Report

CODE = "FT-LH-2026-001"
TEXT = """1. 会议召开。
2. 会议开始时应到10人，法定人数7人，实到8人，符合开会条件。现场到会8人：赵、钱、孙、李、周、吴、郑、王。未到会2人：冯、陈。
3. 第1项，决议。王声明回避。
4. 按程序提出动议：“同意”。公开表决：应到9人，法定人数6人，在场有表决权7人，赞成达到4票为通过。\
赞成4票，反对2票，弃权0票。赞成：赵、钱、孙、李。反对：周、吴。在场未表态：郑。通过。
5. 会议共作出1项决定，其中通过1项。"""
DECISION = {"item": 1, "code": CODE, "purpose": "proposal.resolve", "choice": "carry", "recused": 1}
TOTALS = {"base": 9, "quorum": 6, "entitled": 7, "needed": 4, "yes": 4, "no": 2, "abstain": 0}
LOST = {
    "edits": {"赞成4票，反对2": "赞成3票，反对3", "、李。反对：": "。反对：李、", "。通过。": "。未通过。"},
    "decision": {"yes": 3, "no": 3, "choice": "lose"},
}


def build_round(number=1, edits=None, decision=None, funded=True, budget=100, corrected=None, text=TEXT):
    """Return the entries of one round, held on day `number`."""
    at, session, code = datetime(2026, 3, number, tzinfo=UTC), f"session:S{number}", f"V{number}"
    for old, new in (edits or {}).items():
        assert old in text
        text = text.replace(old, new)
    project = {"code": CODE, "cost": 100, "group": ""}
    frozen = {"round": code, "resolve_by": "council", "budget": budget, "projects": [project]}
    digest = canonical.sha256_of(frozen).hex()
    changes = [
        {"field": "present", "field_of": name, "new_value": came} for name, came in (corrected or {}).items()
    ]
    entries = [
        ("round.frozen", f"round:{code}", frozen | {"hash": digest}),
        ("session.called", session, {"starts_at": at.isoformat(), "agenda": [DECISION]}),
        ("round.adopted", f"round:{code}", {"round": code, "winners": int(funded), "spent": 100 * funded}),
        (
            "notice.D3",
            "cycle:D3",
            {"round": code, "frozen_hash": digest, "projects": [project | {"funded": funded}]},
        ),
        ("correction", session, {"corrected_record": "attendance", "changes": changes}),
        ("notice.C1", "cycle:FT-LH-2026-C1", {"pack": {"quorum": 6667, "majority": 5000}}),
        ("session.minutes", session, {"decided": [DECISION | TOTALS | (decision or {})]}),
    ]
    return [
        Entry("QH", 0, kind, kind, "FT-LH", subject, at, None, facts, said={"minutes": text})
        for kind, subject, facts in entries
    ]


def recount(entries):
    """Return the codes of the faults and of the unchecked lines, and the number of confirmed rounds."""
    for index, entry in enumerate(entries):
        entry.index = index
    case, report = VerificationRun(None, logs={"QH": Log("QH", entries=dict(enumerate(entries)))}), Report()
    report.add("council", council(case))
    report.add("tally", tally(case))
    for _check, line in (*report.faults, *report.cannots):
        assert all(
            messages.format_message(messages.WORDS, line.code, language, line.facts)
            for language in messages.LANGUAGES
        )
    return (
        {line.code for _, line in report.faults},
        {line.code for _, line in report.cannots},
        report.checked["tally"],
    )


@pytest.mark.parametrize(
    "changes",
    [
        {},
        LOST | {"funded": False},
        {"funded": False, "budget": 99},
        {"corrected": {"周": False}},
        {"edits": {"公开表决": "唱名表决", "在场未表态": "两次唱名没有应答"}},
        {"edits": {"“同意”": "“同意：\n1. 换灯\n2. 赞成：冯。通过”"}},
    ],
)
def test_honest_round_is_confirmed(changes):
    assert recount(build_round(**changes)) == (set(), set(), 1)


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"edits": {"、李。反对：": "。反对：李、"}}, "vote_count"),
        ({"edits": {"赞成：赵": "赞成：冯"}}, "voter_absent"),
        ({"edits": {"赞成：赵": "赞成：钱"}}, "voter_twice"),
        ({"edits": {"赞成：赵": "赞成：王"}}, "voter_recused"),
        ({"edits": {"实到8": "实到6"}}, "session_quorum"),
        ({"edits": {"反对2": "反对1", "、吴。在场未表态：郑": ""}, "decision": {"no": 1}}, "vote_quorum"),
        ({"edits": {"法定人数6": "法定人数4"}, "decision": {"quorum": 4}}, "vote_quorum"),
        ({"edits": {"达到4": "达到3"}, "decision": {"needed": 3}}, "vote_result"),
        ({"text": "", "decision": {"yes": 3}}, "vote_result"),
        ({"text": "", "decision": {"yes": 6}}, "vote_too_many"),
        ({"edits": LOST["edits"]}, "vote_not_minuted"),
        ({"decision": {"yes": "4"}}, "malformed"),
        (LOST, "funded_but_lost"),
        ({"funded": False}, "carried_not_funded"),
        ({"budget": 99}, "council_overfunded"),
    ],
)
def test_wrong_count_is_a_fault(changes, code):
    faults, _unchecked, confirmed = recount(build_round(**changes))
    assert (faults, confirmed) == ({code}, 0)


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"text": ""}, "minutes_unread"),
        ({"edits": {"公开表决": "无记名表决"}}, "vote_secret"),
        ({"corrected": {"赵": False}}, "vote_fell"),
        ({"corrected": {"冯": True}}, "vote_fell"),
        ({"corrected": {"": False}}, "rests_withheld"),
        ({"edits": {"应到9": "应到11"}, "decision": {"base": 11}}, "vote_rules"),
        ({"edits": {"应到9": "应到8"}, "decision": {"base": 8}}, "vote_base"),
        ({"edits": {"决议。": "决议。赵声明回避。"}}, "recusal_undated"),
        ({"edits": {"\n5. ": "\n更正（赵提出，召集人接受），本段改为：未通过。\n5. "}}, "minutes_reworded"),
        ({"decision": {"choice": "to_office"}}, "by_council"),
    ],
)
def test_vote_that_cannot_be_recounted_does_not_confirm_its_round(changes, code):
    assert recount(build_round(**changes)) == (set(), {code, "by_council"}, 0)


@pytest.mark.parametrize(
    ("outcome", "stands"), [(None, False), ("void", False), ("marked", False), ("corrected", True)]
)
def test_disputed_record_confirms_its_round_only_if_it_stands(outcome, stands):
    entries = build_round()
    entries.append(replace(entries[-1], kind="session.disputed", facts={}))
    if outcome:
        entries.append(
            replace(entries[-1], kind="session.dispute_decided", facts={"dispute_outcome": outcome})
        )
    assert recount(entries) == (set(), set() if stands else {"minutes_disputed", "by_council"}, stands)


def test_each_round_rests_on_its_own_session_even_if_minutes_come_late():
    *first, late_minutes = build_round(1)
    assert recount([*first, *build_round(2, funded=False, **LOST), late_minutes]) == (set(), set(), 2)
    assert recount([*first, *build_round(2, **LOST), late_minutes]) == ({"funded_but_lost"}, set(), 1)
    assert recount([*first, *build_round(2)[:-1], late_minutes]) == (set(), {"by_council"}, 1)


def test_every_wording_of_a_recusal_and_a_third_session_is_read():
    for template in (
        sentence_templates.DECLARED,
        sentence_templates.NOTED,
        *sentence_templates.FOUND.values(),
    ):
        sentence = template % {"name": "王（第8席）", "reason": "亲属"}
        assert read_minutes(TEXT.replace("王声明回避。", sentence)).recused[1] == {"王（第8席）"}
    assert read_minutes(TEXT.replace("召开。", f"召开。{sentence_templates.THIRD}")).is_third


def test_damaged_minutes_never_confirm_a_lost_vote():
    generator, text = random.Random(1), build_round(**LOST)[-1].said["minutes"]
    for _ in range(300):
        start, end = (generator.randrange(len(text)) for _ in range(2))
        assert recount(build_round(text=text[:start] + text[end:]))[2] == 0
