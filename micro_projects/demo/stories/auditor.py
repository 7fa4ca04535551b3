"""The auditor's story: from a lead to its evidence, a finding and the answer."""

from __future__ import annotations

from flask import url_for
from sqlalchemy import select

from micro_projects.demo.keywords import mentions_any
from micro_projects.demo.stories.step import Step
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.findings.models import Finding

_TOTAL = 6
_YEAR = 2025
_PAID_IN_HASTE = f"FT-LH-{_YEAR}-003"
_HASTE_ANSWER = (
    "情况属实。当天为赶付款进度，核验和拨付均未查看材料。现已补查，发票和送货单与合同一致；"
    "今后三个环节分别审核。（演示系统自动答复）"
)
_GENERAL_ANSWER = "已调阅原始记录，所提问题属实。现已改为两人复核，并对同类事项开展自查。（演示系统自动答复）"
_READING = {
    "reports.review_project": (2, N_("请对照规定核查实际情况，再点击该疑点下的“登记问题”。")),
    **dict.fromkeys(
        ("oversight.raise_form", "oversight.raise_finding"), (3, N_("请核对事实和答复单位，预览后发布。"))
    ),
}
"""The steps that leave no record, by the page on which they are taken."""


def find_latest_finding() -> Finding | None:
    """Return the latest finding by an auditor. Simulated people raise none."""
    query = select(Finding).where(Finding.raised_as == "auditor")
    return db.session.scalar(query.order_by(Finding.id.desc()).limit(1))


def choose_answer(finding: Finding) -> str:
    """Return what a simulated office answers an auditor."""
    return _HASTE_ANSWER if mentions_any(finding.text, ("分钟", "minute")) else _GENERAL_ANSWER


def describe_step(endpoint: str) -> Step:
    """Return the step of an auditor who is on the page `endpoint`."""
    finding = find_latest_finding()
    queue = url_for("audits.desk", year=_YEAR)
    if finding and finding.state == "raised":
        sentence = N_("发现事项已公开，责任单位须限期书面答复。")
        ask = N_("请责任单位答复"), url_for("demo.simulate", work="answers")
        return Step(4, _TOTAL, sentence, f"/findings/{finding.code}", N_("查看您的发现事项"), simulation=ask)
    if finding and not finding.dropped:
        url = f"/findings/{finding.code}"
        if finding.state != "closed":
            return Step(5, _TOTAL, N_("责任单位已答复。请阅读答复，再决定办结或退回。"), url, N_("查看答复"))
        sentence = N_("发现事项已办结，问题和答复均已公开。")
        return Step(6, _TOTAL, sentence, url, N_("查看答复"), [(N_("查看其他疑点"), queue)])
    if reading := _READING.get(endpoint):
        return Step(reading[0], _TOTAL, reading[1], queue, "")
    sentence = N_("一笔两万多元的付款，三人在一分钟内就办完了。请查看这条疑点，核实后提出问题。")
    lead = url_for("reports.review_project", code=_PAID_IN_HASTE, _anchor="payment-2")
    return Step(1, _TOTAL, sentence, queue if endpoint == "demo.enter_as" else lead, N_("查看这条疑点"))
