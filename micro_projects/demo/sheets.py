"""Stand in for the printer, the pens and the phone: a photograph of a paper as it comes back signed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from io import BytesIO
from itertools import takewhile
from typing import Any

from PIL import Image

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.encrypted_field_queries import secrets
from micro_projects.demo import casting
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing import contents, placeholders, queries
from micro_projects.execution.papers.printing.filling import Template
from micro_projects.execution.project import parties
from micro_projects.execution.project.models import Project
from micro_projects.web import formatting
from micro_projects.web.pdf import render

_SIGNERS = {"经办人": "worker1", "证明人": "worker2", "财务审核": "finance", "议事会召集人": "moderator"}
_SIGNERS |= {"申报单位": "moderator", "审批单位": "officer"}
_BLANK_DAY = "年\u3000\u3000月\u3000\u3000日"
_WIDTH = 800
"""Enough to read the QR code, and little in the snapshot."""


def photograph_form(
    project: Project, draft: Paper, now: datetime, owner: str = ""
) -> tuple[bytes, dict[int, str]]:
    """Return the first page of a printed draft, and its signers' names by id. `owner` signs for the contractor."""
    code = queries.find_code(draft) or ""
    template = Template(queries.read_standard(draft.kind))
    placeholders.fill(template, contents.gather(contents.Register(project, draft), draft), code)
    page = takewhile(lambda block: not str(block).startswith("附件"), template.read_body())
    return photograph(project, list(page), now, owner, code)


def photograph(
    project: Project, blocks: Sequence[Any], now: datetime, owner: str = "", code: str = ""
) -> tuple[bytes, dict[int, str]]:
    """Date and sign `blocks`, which are shaped like `Template.read_body`'s."""
    cast = casting.find_cast(project.code) or casting.LIANHUA
    accounts = {role: people_queries.account(cast.login(login)) for role, login in _SIGNERS.items()}
    ids = {role: account.person_id for role, account in accounts.items() if account}
    ids |= dict.fromkeys(("居民监督员", "验收人员"), min(parties.supervisors(project), default=ids["证明人"]))
    names = secrets(list(ids.values()), "name")
    signers: dict[int, str] = {}

    def write(text: str) -> str:
        dated = text.replace(_BLANK_DAY, formatting.day(now, lang="zh", weekday=False))
        return dated.replace("□ 合格", "■ 合格")

    def sign(text: str, span: int) -> tuple[str, int, str]:
        role = next((role for role in ids if text.startswith(role)), "")
        if role and span > 4:  # a narrower cell is a label
            return write(text), span, signers.setdefault(ids[role], names[ids[role]])
        return write(text), span, owner if "（签字）：" in text else ""

    signed = [
        write(block) if isinstance(block, str) else [[sign(*cell) for cell in row] for row in block]
        for block in blocks
    ]
    data = {"blocks": signed, "tilt": (now.day % 4 - 1.5) * 0.8}
    drawn = render.picture(
        "demo_sheet", data, dated=now, images=[render.draw_qr_code(code, "q")] if code else ()
    )
    photo, out = Image.open(BytesIO(drawn)).convert("RGB"), BytesIO()
    photo.thumbnail((_WIDTH, 2 * _WIDTH))
    photo.save(out, "JPEG", quality=90)
    return out.getvalue(), signers
