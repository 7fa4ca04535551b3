"""Rewording an observation must not reopen the leads that an auditor has examined."""

import re
from hashlib import sha256

from micro_projects.supervision.audits.flags.contracts.award_rules import TIED_BIDDERS
from micro_projects.supervision.audits.flags.row_keys import compute_key
from micro_projects.supervision.audits.flags.spending import delivery_rules, match_rules, receipt_rules
from micro_projects.supervision.audits.flags.spending.catalogue import SpendingLead
from micro_projects.supervision.audits.flags.spending.rows import Observation


def compute_sample_key(message: str) -> str:
    facts = {name: number for number, name in enumerate(sorted(re.findall(r"%\((\w+)\)", message)))}
    return compute_key(SpendingLead("讲座", Observation("FT-LH-2026-001", message, facts)))


def test_spending_leads_keep_the_keys_that_release_1_2_stored() -> None:
    removed = compute_sample_key("从名称看，“%(seller)s”不像是经营“%(title)s”的。")
    keys = [
        compute_sample_key(message)
        for module in (delivery_rules, match_rules, receipt_rules)
        for name, message in vars(module).items()
        if name.isupper()
        and isinstance(message, str)
        and message.endswith("。")
        and name != "EARLIER_RECEIPT"  # newer
    ]
    keys = sorted([*keys, removed])
    assert (len(keys), sha256("".join(keys).encode()).hexdigest()[:16]) == (47, "b7d313524e40fa96")


def test_naming_tied_bidders_keeps_the_key_that_release_1_3_stored() -> None:
    released = "报价单位应相互独立，但本次有单位的负责人、电话或地址相同。"
    assert compute_sample_key(TIED_BIDDERS) == compute_sample_key(released)
