"""Typeset ballot sheets as a PDF: the stub above, the ballot below, with projects in a random order on each sheet.

Serials are paired with stubs at random here. The pairing is never stored: the PDF is the only copy.
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_
from micro_projects.voting.paper import numbers
from micro_projects.voting.paper.models import PaperRun
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.render import draw_qr_code, typeset

HOW = {
    "approval": N_("请在所选项目前的方框内打勾，最多选%(most)s项。"),
    "budgeted": N_("请在所选项目前的方框内打勾，数量不限，费用合计不超过%(budget)s。"),
    "ranked": N_("最多选%(most)s项。请按支持程度在项目前的方框内填写序号，最支持的填1，其次填2，以此类推。"),
    "points": N_("您共有%(points)s分。请在各项目的方框内填写分数，如不给分，请留空。"),
}
MORE = {
    "approval": N_("选择超过%(most)s项的选票无效。"),
    "budgeted": N_("合计超过%(budget)s的选票无效。"),
    "ranked": N_("如位次重复或所选项目超过%(most)s个，选票无效。"),
    "points": N_("总分超过%(points)s分的选票无效。"),
}
MARK = {"approval": N_("选"), "budgeted": N_("选"), "ranked": N_("位次"), "points": N_("分数")}


def printed(round_: Round, run: PaperRun, serials: Sequence[str], dated: datetime) -> bytes:
    """Assign `serials` to stubs at random. This is slow, so never call it in a write transaction."""
    with force_chinese():
        data = _build_template_data(round_, run, serials, dated)
    with acquire_slot():
        return typeset("ballots", data, dated=dated)


def _build_template_data(
    round_: Round, run: PaperRun, serials: Sequence[str], now: datetime
) -> dict[str, Any]:
    """Return the template data for a print run, shuffling the serial numbers and each ballot's project order."""
    rng = random.SystemRandom()
    shuffled_serials = rng.sample(list(serials), len(serials))
    lines = [line for line in queries.projects(round_.id) if not line.withdrawn]
    facts = {"most": round_.most, "budget": round_.budget, "points": round_.points}
    return {
        "title": str(_("%(round)s选票", round=pages.title_of(round_))),
        "office": queries.place_of(round_).name,
        "round": f"{queries.place_of(round_).name} {round_.code}",
        "mark": round_.code,
        "cut": str(_("交票时由工作人员沿虚线剪开")),
        "serial": str(_("票号")),
        "how": str(_(HOW[round_.form], **facts)),
        "more": str(
            _(
                "%(rule)s如需修改，请向工作人员换领新票。请勿填写姓名或做其他记号。",
                rule=_(MORE[round_.form], **facts),
            )
        ),
        "after": str(
            _(
                "各张选票的项目顺序不同，但项目号码相同。填好后请对折，于%(closes)s前交到社区服务窗口。"
                "工作人员剪下存根登记后，请您自行将选票投入票箱。",
                closes=last_minute(get_closing_time(round_, now)),
            )
        ),
        "columns": [str(_(MARK[round_.form])), str(_("号码")), str(_("项目")), str(_("费用"))],
        "stub": {
            "title": str(_("存根")),
            "text": str(_("交票时剪下登记，作为交票凭证。存根号与下方票号没有对应关系，也无任何关联记录。")),
            "alt": str(_("存根的二维码：")),
        },
        "sheets": [
            {
                "stub": numbers.stub(number),
                "qr": draw_qr_code(numbers.code_of(round_.code, number)),
                "serial": numbers.serial(shuffled_serials[index]),
                "rows": [_build_project_row(line) for line in rng.sample(lines, len(lines))],
            }
            for index, number in enumerate(range(run.first, run.last + 1))
        ],
    }


def _build_project_row(line: RoundProject) -> list[str]:
    return [str(line.place), pages.explain_masked_title(line.title, line.code) or line.title, str(line.cost)]
