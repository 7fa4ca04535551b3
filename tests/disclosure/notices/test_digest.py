"""Every kind of notice says what it decides, also when parts of it are redacted."""

from __future__ import annotations

from micro_projects.disclosure.facts.redactable_parts import WITHHELD
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.notices.digest import build_digest

PASSED = {"proposal": "A-2", "outcome": "screened_in", "text": {"title": "扶手", "estimate": 0}}
REFUSED = {"proposal": "A-1", "outcome": "screened_out", "reason": WITHHELD, "text": {"title": WITHHELD}}
WINNER = {"code": "A-2", "title": "扶手", "cost": 500_00, "funded": True, "votes": 9}
CONTRACTOR = {"name": "青禾公司"}
HEADLINES = [
    ("C1", {"pack": {}}, "本批次的资金、规则和日程已公布"),
    ("D1", {"proposals": [REFUSED, PASSED]}, "2件提案中，1件通过初审"),
    ("D2", {"proposals": [{"proposal": "A-2"}]}, "1件提案经商议交付表决"),
    ("D3", {"projects": [WINNER, WINNER | {"funded": False}]}, "1个项目入选，合计¥500.00"),
    ("D3", {"projects": [WINNER | {"funded": False}]}, "没有项目入选"),
    ("D3", {"proposals": [PASSED], "supplement": "fact"}, "补充公示1件提案"),
    ("E1", {"contractor": CONTRACTOR, "fen": 500_00}, "青禾公司中选，金额¥500.00"),
    ("E2", {"percent": 0}, "已核实的进度为0%"),
    ("E3", {"checks": []}, "项目已通过验收"),
    ("E4", {"paid": 500_00}, "决算完成，已拨付¥500.00"),
    ("E5", {"answers": 14, "yes": 0}, "14人作答，其中0人认为问题已解决"),
    ("E5", {"answers": 3}, "作答人数过少，暂无法得出结论"),
    ("E6", {"fen": 500_00}, "合同变更，金额+¥500.00"),
    ("E6", {"fen": 0}, "合同变更，金额不变"),
    ("E7", {"contractor": CONTRACTOR, "months": 6}, "青禾公司被暂停承接项目6个月"),
    ("E8", {"estimate": 500_00}, "按应急项目办理，估算¥500.00"),
    ("E9", {"imported": []}, "既有项目已通过审核，准予导入"),
]


def test_every_kind_has_a_headline_and_claims_nothing_once_redacted(app):
    assert {kind for kind, *_ in HEADLINES} == set(KINDS)
    with app.test_request_context():
        for kind, facts, headline in HEADLINES:
            assert build_digest(kind, facts).headline == headline
            assert build_digest(kind, None).headline == KINDS[kind].name


def test_advancing_proposals_come_first_and_redacted_text_is_marked(app):
    with app.test_request_context():
        passed, refused = build_digest("D1", {"proposals": [REFUSED, PASSED]}).items
    assert (passed.title, passed.amount) == ("扶手", None)
    assert refused.title == refused.reason == "（已依法遮盖）"
