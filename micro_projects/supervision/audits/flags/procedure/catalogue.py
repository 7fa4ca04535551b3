"""The procedure's checks. To add a lead, word it in `rows` and yield it from a rule."""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, Check
from micro_projects.supervision.audits.flags.procedure import rules
from micro_projects.supervision.audits.flags.procedure.queries import load_procedures
from micro_projects.supervision.audits.flags.procedure.rows import ProcedureLead

CHECKS = (
    Check(
        "false_record",
        N_("程序记录可能造假"),
        N_("签字记录或张贴照片重复使用同一文件、记录已查明不实，或本人否认办理过。"),
        (),
        seriousness=HIGH,
    ),
    *(
        Check(f"doubtful_{step}", name, why, ())
        for step, name, why in (
            (
                "proposing",
                N_("提议环节存疑"),
                N_("提案可能并非出自居民、所提事项已先行实施，或金额远高于估算。"),
            ),
            ("support", N_("附议存疑"), N_("除去存疑的附议后，人数达不到实施细则的要求。")),
            ("discussion", N_("讨论存疑"), N_("评论可能是统一安排的，或不同意见未得到回应。")),
            ("meeting", N_("会议存疑"), N_("会议记录与其他记录不符，或表决人员可能不公正。")),
            ("posting", N_("张贴存疑"), N_("公示可能未在公告栏上张贴满规定期限。")),
            ("objections", N_("异议办理存疑"), N_("异议可能未得到认真、公正的办理。")),
        )
    ),
)
_FALSIFIED = ("support.disowned", "meeting.copied", "meeting.void", "posting.copied")


def find_procedure_leads(paths: Sequence[str], only: str = "") -> dict[str, list[ProcedureLead]]:
    leads: dict[str, list[ProcedureLead]] = {check.code: [] for check in CHECKS if only in ("", check.code)}
    found = rules.find_leads(load_procedures(paths)) if leads else ()
    for _, lead in sorted({(lead.url, lead.codes, lead.key): lead for lead in found}.items()):
        leads.get("false_record" if lead.kind in _FALSIFIED else f"doubtful_{lead.step}", []).append(lead)
    return leads
