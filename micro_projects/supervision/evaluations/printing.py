"""Printable evaluation questionnaires, two per sheet in large print.

They are generated in memory and never stored.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.evaluations.queries import InviteeRow
from micro_projects.supervision.evaluations.rules import MARKS
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.render import typeset


def slips(project: Project, made: Evaluation, to: Sequence[InviteeRow], now: datetime) -> bytes:
    names = people_queries.secrets([invitee.person_id for invitee in to], "name")
    with force_chinese():
        data = {
            **documents.frame(
                _("居民评价问卷"), db.session.get_one(Place, project.place_id).name, project.code
            ),
            "lead": _("“%(title)s”已完成，请您作出评价。", title=project.title),
            "until": _(
                "请在%(at)s前交给社区工作人员。如设有意见箱，也可投入箱内。",
                at=last_minute(made.closes_at),
            ),
            "solved": [_("问题解决了吗？"), [_("解决了"), _("未解决")]],
            "satisfied": [_("您满意吗？"), [_(word) for word in MARKS.values()]],
            "note": _("只公布汇总结果，不公开个人回答。交回前请沿虚线裁下姓名。"),
            "number": _("编号"),
            "slips": [
                {
                    "name": _("%(name)s 居民", name=names.get(invitee.person_id, invitee.name)),
                    "where": " ".join(part for part in (invitee.grid, invitee.household) if part),
                    "code": invitee.asked.slip,
                }
                for invitee in to
            ],
        }
    with acquire_slot():
        return typeset("evaluation_slips", data, dated=now)
