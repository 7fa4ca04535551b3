"""The redaction state machine and pure rules on what can be redacted and by whom (docs/procedure/)."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

MACHINE = Machine(
    "redaction",
    (
        # The scheduler takes these three steps only to replay them after a restore (`external_record.reapply`),
        # and to end the requests for hidden content that somebody has restored.
        step("requested", "confirm", "hidden", f"officer district {CLOCK}", "notices"),
        step("requested", "decline", "declined", f"officer district {CLOCK}", "notices"),
        step("hidden", "restore", "restored", f"officer district {CLOCK}", "notices"),
        step("hidden", "destroy", "destroyed", CLOCK, "notices"),
    ),
    finals=("declined", "restored", "destroyed"),
)
SHOWN_STATES = ("hidden", "restored", "destroyed")
"""The publicly visible states. Showing an unconfirmed request would draw attention to the content."""
IN_FORCE = ("hidden", "destroyed")

GROUNDS = {
    "personal": N_("个人信息"),
    "statute": N_("内容违反具体法律条款"),
    "court": N_("人民法院的裁判"),
}
"""The only permitted grounds for redaction."""
OFFICES = {"officer": N_("街道"), "district": N_("区")}
STATES = {
    "requested": N_("等待另一个部门确认"),
    "declined": N_("未获确认，内容照常公开"),
    "hidden": N_("已遮盖，尚在申诉期内"),
    "restored": N_("申诉成立，已恢复"),
    "destroyed": N_("已遮盖，原文已销毁"),
}
FILE = "file:"
"""The prefix that marks a file token in a list of part names."""
NUMBERS = "numbers-"
"""The prefix of the cause of redactions that remove private numbers."""
APPEAL_DAYS = 10
"""Working days in which anyone may appeal before the content is destroyed (this project's default)."""

DECIDE_DAYS = 10
"""Working days to decide an appeal before it is published as overdue (this project's default)."""

NO_REDACTION = Refusal("no_redaction", N_("未找到该遮盖记录。"), N_("请在遮盖记录列表中查找。"), 404)
NO_GROUND = Refusal(
    "no_ground",
    N_("已公开的内容仅在三种情形下可遮盖：含个人信息、违反具体法律条款、法院裁判要求。"),
    N_("请选择一种理由。如内容有误，应办理更正而非遮盖。"),
    422,
)
NO_REFERENCE = Refusal(
    "no_reference",
    N_("未写明所依据的法律条款或裁判文书。"),
    N_("请写明法律名称和条款，或裁判文书的文号。"),
    422,
)
NEVER = ("redaction", "log.", "mask.")
"""Prefixes of entry kinds that cannot be redacted, because verifying the rest of the log depends on them."""
NOT_THIS = Refusal(
    "not_to_be_withheld",
    N_("本条记录是对遮盖情况或日志本身的说明。如将其遮盖，其他内容将无法核对。"),
    N_("如需遮盖，请打开本条所涉的原公开记录办理。"),
)
NO_PARTS = Refusal(
    "no_parts", N_("尚未选择要遮盖的部分。"), N_("请至少勾选一个部分，且仅限必须遮盖的内容。"), 422
)
NOT_THERE = Refusal(
    "part_not_there",
    N_("所选部分不存在或已遮盖。"),
    N_("请刷新页面，重新选择。"),
)
FILE_WITHHELD = Refusal(
    "file_withheld_already",
    N_("其中有照片或文件已按另一项请求遮盖。"),
    N_("请退回本请求。如仍有其他内容需要遮盖，请重新提出。"),
)
ASKED_ALREADY = Refusal(
    "asked_already",
    N_("本条记录已有一项遮盖请求待确认。"),
    N_("请先由另一个部门确认或退回该请求。"),
)
OTHER_OFFICE = Refusal(
    "other_office",
    N_("遮盖须由两个部门各派一人共同办理，您无法确认该请求。"),
    N_("请交由另一个部门的同事确认。提出请求的人员可自行撤回。"),
    403,
)
OWN_OVERSIGHT = Refusal(
    "redaction_own_oversight",
    N_("该监督记录涉及您的岗位或您经办的工作，您不得驳回申诉。"),
    N_("您可恢复公开该内容，或交由无利害关系的专员或代理人裁决。"),
    403,
)
TOOK_PART = Refusal(
    "redaction_took_part",
    N_("您参与过该项遮盖，不得裁决相关申诉。"),
    N_("请交由街道或区里未参与此事的其他专员裁决。"),
    403,
)
APPEAL_OVER = Refusal(
    "appeal_over",
    N_("该项遮盖已过申诉期限。"),
    N_("原文已经或即将销毁，无法恢复。您可依法申请复议或提起诉讼。"),
)
NO_REASON = Refusal("no_appeal_reason", N_("尚未填写申诉理由。"), N_("请简要填写应当公开的理由。"), 422)
APPEALED = Refusal("appealed_already", N_("您已对该项遮盖提出申诉，目前正在办理。"), N_("请等待裁决结果。"))
NO_APPEAL = Refusal("no_appeal", N_("该项遮盖没有待裁决的申诉。"), N_("请刷新页面，查看最新进展。"))
NOT_LATE = Refusal("appeal_not_late", N_("该项遮盖的申诉尚未逾期。"), N_("请在裁决期限届满后再查看。"))
APPEAL_OPEN = Refusal(
    "appeal_open", N_("对该项遮盖的申诉尚未裁决，不得销毁原文。"), N_("裁决后系统将自动处理。")
)


def may_be_withheld(kind: str) -> bool:
    return not kind.startswith(NEVER)


def state_words(state: str, files: str) -> str:
    """Return the label for a redaction's state. If it covers files, which may stay sealed, it avoids "destroyed"."""
    return N_("已遮盖，不再恢复") if state == "destroyed" and files else STATES[state]


def tokens(names: Iterable[str]) -> list[str]:
    """Return the file tokens in a list of part names to redact, sorted and without their prefix."""
    return sorted({name.removeprefix(FILE) for name in names if name.startswith(FILE)})


def office(roles: Collection[str]) -> str:
    """Return the authority that a person with `roles` acts for: `officer` if they have that role, else `district`."""
    return "officer" if "officer" in roles else "district"


def other(asked: str, roles: Iterable[str]) -> bool:
    """Return whether `roles` belong to the second authority, which confirms what `asked` requested."""
    return any(role in OFFICES and role != asked for role in roles)
