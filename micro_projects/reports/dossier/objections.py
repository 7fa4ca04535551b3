"""The dossier's sheets on objections and their answers. Like the public page, they omit the objector's words."""

from flask_babel import gettext as _

from micro_projects.disclosure.notices import display
from micro_projects.disclosure.objections import rules
from micro_projects.disclosure.objections.answers import Answer, load_answers
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.project.models import Project
from micro_projects.reports.dossier import queries
from micro_projects.reports.dossier.fact_sheets import build_sheet, format_real_day
from micro_projects.reports.rules import group_rows
from micro_projects.web.formatting import ZONE
from micro_projects.web.pdf.documents import Data


def describe_objections(project: Project) -> list[Data]:
    objections = queries.list_objections(project)
    if not objections:
        return []
    answers = load_answers(Objection.id.in_([objection.id for objection, _notice in objections]))
    by_objection = group_rows(answers, lambda answer: answer.objection_id)
    return [
        build_sheet(
            _("异议%(code)s", code=objection.code),
            [
                (_("所涉公示"), f"{display.kind_name(f'notice.{notice.kind}')} {notice.code}"),
                (_("渠道"), _(rules.CHANNELS[objection.channel])),
                _describe_receipt(objection),
                *map(_describe_answer, by_objection[objection.id]),
                (_("办理情况"), _(objection.state_label)),
            ],
        )
        for objection, notice in objections
    ]


def _describe_receipt(objection: Objection) -> tuple[str, str]:
    """Of a visit or a call only the day of entry is known."""
    label = _("收到") if objection.channel in ("web", "letter") else _("登记")
    return label, format_real_day(objection.received_at.astimezone(ZONE).date(), objection.entered_at)


def _describe_answer(answer: Answer) -> tuple[str, str]:
    given = format_real_day(answer.given_on, answer.at)
    verdict = f"{given} · {_(rules.OFFICES[answer.office])} · {_(rules.OUTCOMES[answer.outcome])}"
    return _(rules.LEVELS[answer.level]), f"{verdict}\n{answer.answer}"
