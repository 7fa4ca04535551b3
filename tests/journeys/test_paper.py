"""The printouts of a simulated year's sessions, rounds and projects have the required content."""

from __future__ import annotations

from io import BytesIO

import pypdf
import pytest
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.extensions import db

pytestmark = pytest.mark.played
EXPECTED_PDFS = {
    "session": (
        ("agenda.pdf", "居民议事会会议议程 议程 将表决的动议 请在该议题开始前说明并回避"),
        (
            "sign-in-sheet.pdf",
            "居民议事会签到表 应到21人 序号 姓名 席位 签名 回避议题序号 21 第1页，共2页 旁听 20",
        ),
        ("minutes.pdf", "居民议事会会议纪要 1. 法定人数14人 签署 召集人 轮值成员"),
    ),
    "round": (("ballot.pdf", "选票（样票） 最多选3项 费用 ¥ 不能用于投票 预算"),),
    "project": (
        ("contract.pdf", "合同摘要 承接 合同编号 质保金 节点和付款计划 比重（%） 已遮盖"),
        ("acceptance.pdf", "验收清单 序号 合格 不合格 现场已清理 其他情况 居民监督员 管养单位"),
        ("visit.pdf", "监督员现场查看清单 符合 不符合 未看到 公示栏已张贴本项目的公示 查看日期"),
    ),
}
URL_PREFIXES = {"session": "sessions", "round": "rounds", "project": "projects"}


def extract_pdf_text(pdf: bytes) -> str:
    text = "".join(page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf)).pages)
    return "".join(text.replace("\u200b", "").split())


@pytest.mark.parametrize("kind", EXPECTED_PDFS)
def test_printable_pdfs_contain_expected_text_regardless_of_language(inside, client, kind) -> None:
    code = db.session.scalars(
        select(SubjectRow.code).where(SubjectRow.kind == kind).order_by(SubjectRow.id)
    ).first()
    for name, expected in EXPECTED_PDFS[kind]:
        answer = client.get(f"/{URL_PREFIXES[kind]}/{code}/{name}")
        assert answer.status_code == 200, name
        assert len(answer.data) < 150_000
        text = extract_pdf_text(answer.data)
        at = 0
        for word in expected.split():  # one after the other
            at = text.find(word, at) + len(word)
            assert at >= len(word), (name, word)
        assert code in text
        client.set_cookie("lang", "en", domain="127.0.0.1")  # what is signed and hung is Chinese
        assert client.get(f"/{URL_PREFIXES[kind]}/{code}/{name}").data == answer.data
        client.delete_cookie("lang", domain="127.0.0.1")
        page = client.get(f"/{URL_PREFIXES[kind]}/{code}").get_data(as_text=True)
        if name not in ("minutes.pdf", "visit.pdf"):  # those are offered where the minutes and the visit are
            assert f"/{code}/{name}" in page, name
    assert client.get(f"/{URL_PREFIXES[kind]}/none/{EXPECTED_PDFS[kind][0][0]}").status_code == 404
