"""What one award, contract or exception can show, and every flag's sentence."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import get_type_hints

import pytest

from micro_projects.execution.facts.outcomes import BREACH_LABELS, DOUBTS, MISSING_LABELS
from micro_projects.execution.money.invoices.identity import Identity
from micro_projects.execution.papers.repeats import REASONS
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.supervision.audits.flags import (
    cap_queries,
    import_queries,
    limit_rules,
    money_rules,
    paper_leads,
    queries,
    role_queries,
    rows,
)
from micro_projects.supervision.audits.flags.catalogue import CHECKS
from micro_projects.supervision.audits.flags.contracts.catalogue import RULES, find_leads
from micro_projects.supervision.audits.flags.contracts.rows import (
    Arrears,
    Bill,
    Change,
    Deal,
    Dealings,
    Document,
    Handling,
    Offer,
    Stage,
    UrgentOrder,
)
from micro_projects.supervision.audits.flags.descriptions import describe_lead
from micro_projects.supervision.audits.flags.earlier_rules import Undone
from micro_projects.supervision.audits.flags.peers.catalogue import RULES as PEER_RULES
from micro_projects.supervision.audits.flags.peers.rows import Lead, Party
from micro_projects.supervision.audits.flags.spending.catalogue import RULES as SPENDING_RULES
from micro_projects.supervision.audits.flags.spending.catalogue import SpendingLead
from micro_projects.supervision.audits.flags.spending.rows import Observation

AT = datetime(2026, 6, 1, 16, tzinfo=UTC)
COPIED = "本报价含灯杆基础、线缆敷设及两年免费维修服务。"


def day(offset):
    return date(2026, 6, 1) + timedelta(offset)


def quote(*yuan, text=""):
    return [Offer(f"第{number}家", amount * 100, text) for number, amount in enumerate(yuan)]


DONE = Stage(100, 58_200_00, day(25), "已安装路灯20盏")
BILL = Bill(1, 58_200_00, day(26), "青禾工程有限公司", "*建筑服务*工程款")
HONEST = Deal(
    "A",
    "东门补装路灯",
    "works",
    66_000_00,
    "青禾工程有限公司",
    58_200_00,
    amount=58_200_00,
    wish="安装路灯二十盏",
    invitation="不指定品牌，不得转包",
    rivals=quote(63_100, 64_750),
    offered_days=30,
    awarded_on=day(-10),
    notice_until=day(-5),
    signed_on=day(0),
    starts_on=day(1),
    ends_on=day(31),
    stages=[DONE],
    bills=[BILL],
    contract_id=1,
    hirer_ids=(7,),
)
CASES = {
    "报价都是¥63,100.00": {"rivals": quote(63_100, 63_100)},
    "¥59,200.00 / ¥60,200.00": {"rivals": quote(59_200, 60_200)},
    "¥59,946.00 / ¥61,110.00": {"rivals": quote(59_946, 61_110)},
    "最多只差¥250.00": {"rivals": quote(58_290, 58_450)},
    "全部超出": {"approved": 60_000_00, "rivals": quote(63_100, 63_250)},
    "一字不差": {"rivals": quote(63_100, 64_750, text=COPIED)},
    "电话或地址相同": {"has_tied_bidders": True},
    "人员有关联": {"has_tied_official": True},
    "最低报价（¥56,000.00）": {"rivals": quote(56_000), "reason": "质量好"},
    "此前已有¥50,000.00": {"earlier_offers": quote(50_000)},
    "仅有1家": {"rivals": [], "needed": 3},
    "直接交给": {"rivals": [], "limit": 60_000_00},
    "撤回了报价": {"rivals": [], "withdrawn": 2},
    "几乎用足": {"rivals": quote(63_100), "approved": 58_300_00},
    "指定明光品牌": {"invitation": "指定明光品牌"},
    "只有¥31,000.00": {"price": 31_000_00},
    "先定标后签约": {"signed_on": day(-11)},
    "期满后才能签约": {"signed_on": day(-5)},
    "先签约后开工": {"starts_on": day(-1)},
    "先定标后施工": {"stages": [DONE._replace(first_photo_on=day(-11))]},
    "完成10%即支付85%": {"stages": [Stage(10, 50_000_00), Stage(90, 8_200_00)]},
    "合同工期为120天": {"ends_on": day(121)},
    "追加到¥63,200.00": {"rivals": [], "limit": 62_000_00, "changes": [Change(5_000_00, day(9))]},
    "超过落选的": {"changes": [Change(5_000_00, day(9))]},
    "分3次": {"changes": [Change(900_00, day(9))] * 3},
    "就申请追加": {"changes": [Change(4_800_00, day(1))]},
    "完工以后": {"changes": [Change(900_00, day(26))]},
    "同一人提出": {"changes": [Change(3_000_00, day(9), is_one_person=True)]},
    "价款却没有减少": {"changes": [Change(0, day(9), reason="取消两处基础")]},
    "逾期后": {"changes": [Change(0, day(40), 10)]},
    "又延长了60天": {"changes": [Change(0, day(9), 60)]},
    "就报告全部完工": {"stages": [DONE._replace(delivered_on=day(2))]},
    "没有任何佐证": {"stages": [DONE._replace(has_files=False)]},
    "仅有12盏": {"completion_text": "共装12盏"},
    "转包": {"stages": [DONE._replace(remarks="工人说是转包的")]},
    "未到现场": {"stages": [DONE._replace(remarks="未到现场，看照片通过")]},
    "2条没有答复": {"open_faults": 2},
    "发票开于2026-05-31": {"bills": [BILL._replace(issued_on=day(-1))]},
    "另一个销售方": {"bills": [BILL._replace(seller="白云商行")]},
    "与发票识别结果不符": {"bills": [BILL._replace(differs=True)]},
    "咨询费": {"bills": [BILL._replace(items="咨询费")]},
    "其他品类": {"bills": [BILL._replace(items="茶叶")]},
    "更换了账户": {"account_changed_on": day(24)},
    "报销账户相同": {"has_staff_account": True},
}


def read_leads(*deals, history=(), **more):
    return [lead.key for leads in find_leads(Dealings(deals, **more), history).values() for lead in leads]


def make_exception(kind, code="A", **more):
    return ExceptionRecord(kind, AT, day(1), "QH/", code=code, amount=Money.yuan(3_400), **more)


@pytest.mark.parametrize("words", CASES)
def test_one_irregularity_raises_one_lead(words):
    (sentence,) = read_leads(replace(HONEST, **CASES[words]))
    assert words in sentence


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"firm": "好味餐饮有限公司", "bills": []},
        {"rivals": quote(56_000), "reason": "最低报价未含旧灯杆拆除和清运费用"},
        {"rivals": [Offer("原单位", 40_000_00, was_replaced=True)]},
        {"changes": [Change(2_000_00, day(12), 5, "挖到旧管线")]},
        {"changes": [Change(-9_000_00, day(12), reason="减少四盏")], "completion_text": "共装16盏"},
        {"stages": [Stage(50, 29_100_00, day(20), "装了10盏")] * 2},
    ],
)
def test_ordinary_contracts_raise_none(changes):
    assert read_leads(replace(HONEST, **changes)) == []


@pytest.mark.parametrize(("scale", "count"), [(1, 0), (0.2, 1)])
def test_thresholds_shrink_with_the_limits_of_the_community(scale, count):
    small = replace(HONEST, amount=8_000_00, stages=[Stage(100, 8_000_00, day(25), has_files=False)])
    assert len(read_leads(replace(small, scale=scale))) == count


def test_correcting_a_date_does_not_remove_its_lead():
    (sentence,) = read_leads(HONEST, history=[Undone("A", "contract", 1, {"starts_on": "2026-05-02"}, {})])
    assert "开工日期为2026-05-02" in sentence


@pytest.mark.parametrize(
    ("words", "exceptions"),
    [
        ("获减免¥3,400.00", [make_exception("penalty_waiver", contract_id=1)]),
        ("定标或签约的人", [make_exception("write_off", contract_id=1, approver_id=7)]),
        ("事后", [make_exception("correction", topic="contract", approver_id=8)]),
        ("更正了3次", [make_exception("correction", topic="receipt")] * 3),
        ("1条被隐藏", [make_exception("hiding", topic="finding")]),
        ("3类例外", [make_exception(kind) for kind in ("overrun", "hiding", "departure")]),
    ],
)
def test_patterns_in_exceptions_are_leads(words, exceptions):
    (sentence,) = read_leads(HONEST, exceptions=exceptions, handling={"A": Handling(relied_at=AT)})
    assert words in sentence


def test_a_corrected_headcount_is_no_lead():
    corrected = [make_exception("correction", topic="quantities", approver_id=8)]
    assert not read_leads(HONEST, exceptions=corrected, handling={"A": Handling(relied_at=AT)})


def test_one_real_emergency_is_no_lead_but_three_by_one_officer_are():
    orders = [
        UrgentOrder(make_exception("urgent", code, title="供水管抢修"), True, False, False, (20_000_00,))
        for code in "ABC"
    ]
    deals = [replace(HONEST, code=code, firm=code, bills=[]) for code in "ABC"]
    assert read_leads(*deals, orders=orders[:2]) == []
    assert ["批准了3项，合计¥10,200.00" in lead for lead in read_leads(*deals, orders=orders)] == [True] * 3


@pytest.mark.parametrize(("written_off_on", "count"), [(day(-10), 1), (None, 0)])
def test_a_debtor_that_wins_again_is_a_lead_unless_it_still_has_time(written_off_on, count):
    assert len(read_leads(HONEST, arrears=[Arrears("B", 2, 0, 4_500_00, day(20), written_off_on)])) == count


@pytest.mark.parametrize(("charged", "count"), [(100_00, 1), (50_00, 0)])
def test_an_invoice_may_be_shared_but_not_paid_twice(charged, count):
    documents = [
        Document(code, key, Identity(number, "白云超市", day(0), Money(100_00)), charged, None)
        for key, code, number in ((1, "A", "0012345678"), (2, "B", "12345678"))
    ]
    assert len(read_leads(HONEST, documents=documents)) == count


FIXED_ROWS = {
    "bank": money_rules.SuspiciousBankLine,
    "explained": money_rules.ExplainedMonth,
    "hasty": money_rules.PaymentTiming,
    "same_ratio": money_rules.ConstantRatio,
    "in_turn": money_rules.BidRotation,
    "hung": money_rules.LatePosting,
    "near_cap": cap_queries.NearCap,
    "limit_split": limit_rules.LimitSplit,
    "same_firm": rows.DominantContractor,
    "split": rows.Split,
    "varied": rows.SuspiciousVariation,
    "dear": rows.ExpensiveProject,
    "paper": rows.HighPaperShare,
    "apart": rows.AcceptedButUnsolved,
    "late": queries.LatePosting,
    "last_minute": queries.LastMinute,
    "same_origin": queries.SameOrigin,
    "combined_roles": role_queries.CombinedRoles,
    "unusual_import": import_queries.UnusualImport,
}


def make_row(check):
    sorts = {
        "marked_papers": ("marks", BREACH_LABELS),
        "missing_papers": ("missing", MISSING_LABELS),
        "doubtful_papers": ("doubts", DOUBTS),
    }
    if check.code in sorts:
        sort, labels = sorts[check.code]
        return paper_leads.OutcomesLead("X", Observation("A", "", {sort: [(1, list(labels))]}))
    if check.code in ("repeated_paper", "unconfirmed_papers"):
        return SpendingLead("X", Observation("A", REASONS["invoice"], {"code": "B", "number": 1}, ("B",)))
    if check in PEER_RULES:
        figure = "45" if check.code == "photo_origin" else "6/8 (75%)"
        return Lead(("A",), figure, "3% (n=9)", parties=(Party("bidder", 1, "X"),) * 2, topic="web")
    samples = {str: "X", int: 2, Money: Money(-500), date: day(0), datetime: AT}
    return FIXED_ROWS[check.code](*map(samples.get, get_type_hints(FIXED_ROWS[check.code]).values()))


@pytest.mark.parametrize(("language", "full_stop"), [("zh", "。"), ("en", ".")])
def test_every_flag_describes_its_lead_in_a_complete_sentence(app, language, full_stop):
    with app.test_request_context(headers={"Cookie": f"lang={language}"}):
        for check in (check for check in CHECKS if check not in RULES | SPENDING_RULES):
            sentence = describe_lead(check, make_row(check)).sentence
            assert sentence.endswith(full_stop)
            assert not any(raw in sentence for raw in ("None", "n=", "{", "%(")), sentence


def test_a_late_notice_is_described_by_its_last_day(app):
    check = next(check for check in CHECKS if check.code == "late")
    with app.test_request_context():
        sentence = describe_lead(
            check, queries.LatePosting("D1", "", AT, AT, AT + timedelta(hours=30))
        ).sentence
    assert all(words in sentence for words in ("6月1日张贴", "6月3日登记", "逾期2天"))


@pytest.mark.parametrize(("usual", "is_quoted"), [("3% (n=0)", False), ("3% (n=12)", True)])
@pytest.mark.parametrize("code", ["night", "assisted"])
def test_a_usual_share_is_quoted_only_if_it_was_measured(app, code, usual, is_quoted):
    check = next(check for check in CHECKS if check.code == code)
    with app.test_request_context():
        sentence = describe_lead(check, Lead(("R",), "20/40 (50%)", usual, topic="web")).sentence
    assert ("3%" in sentence) == is_quoted


@pytest.mark.founded
def test_a_notice_that_took_effect_unposted_is_one_lead(inside):
    released_at = AT + timedelta(days=9)
    late, [hung] = queries.find_late_postings([("D1", "", AT, None, released_at)], released_at)
    assert late == []
    check = next(check for check in CHECKS if check.code == "hung")
    assert "至今未登记张贴" in describe_lead(check, hung).sentence
