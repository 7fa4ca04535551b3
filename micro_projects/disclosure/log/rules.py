"""Pure rules and errors for notice holds. Release requires an ended period and no open objection."""

from __future__ import annotations

from datetime import datetime
from urllib.parse import urlsplit

from micro_projects.kernel.refusal import N_, Refusal

NO_NOTICE = Refusal(
    "no_notice",
    N_("该事项尚未公示，不能进入下一步。"),
    N_("请等待系统按期发布公示，待公示期满且异议全部办结后再办理。"),
)
NOTICE_RUNNING = Refusal(
    "notice_running",
    N_("公示尚未结束，不能进入下一步。"),
    N_("公示将于%(ends)s截止，生效后自动进入下一步。"),
)
# These share the code above: for an API client they all mean "not released yet".
AWAITS_LETTER_BOX = Refusal(
    "notice_running",
    N_("公示期已满，但尚未生效，不能进入下一步。"),
    N_(
        "如已核对意见箱，公示最早可于%(earliest)s生效；如未核对，将于%(gate)s生效。如收到异议，须先作出答复。"
    ),
)
AWAITS_RELEASE = Refusal(
    "notice_running",
    N_("公示期已满，但尚未生效，不能进入下一步。"),
    N_("如无待答复的异议，公示将于%(gate)s自动生效，请届时再办理。"),
)
RELEASE_DUE = Refusal(
    "notice_running",
    N_("公示期已满，但尚未生效，不能进入下一步。"),
    N_("已到生效时间，系统尚未处理，请稍后再试。如问题持续，请联系管理员。"),
)
AWAITS_EXTENSION = Refusal(
    "notice_running",
    N_("公示期尚需顺延，不能进入下一步。"),
    N_("系统会自动顺延并公布新的截止时间。"),
)
HELD = Refusal(
    "held",
    N_("有%(open)d件异议尚未答复，该事项暂缓办理。"),
    N_("请在异议答复后再办理，办理进度见公示页。"),
)
UPHELD = Refusal(
    "upheld",
    N_("因异议成立，该公示不再作为后续办理的依据。"),
    N_("请按答复意见更正或重新办理，并再次公示。"),
)
NO_NOTICE_FOUND = Refusal("no_notice_found", N_("未找到该公示。"), N_("请从社区主页的公示列表查找。"), 404)
NO_LOG = Refusal("no_log", N_("未找到该公开日志。"), N_("请从公开日志列表中选择。"), 404)
NO_ENTRY = Refusal("no_entry", N_("公开日志中没有该条记录。"), N_("请核对编号，或从日志列表查找。"), 404)
NO_CHECKPOINT = Refusal(
    "no_checkpoint", N_("该日志没有与此条数对应的签名。"), N_("请在日志页面查看已签名的条数。"), 404
)
NO_TILE = Refusal(
    "no_tile", N_("所请求的日志数据块不存在或尚未签名。"), N_("请仅请求已签名条目所在的数据块。"), 404
)
NO_LOT = Refusal("no_lot", N_("未找到该次抽签。"), N_("请从公布该次抽签的页面重新进入。"), 404)
NO_PROOF = Refusal(
    "no_proof",
    N_("参数有误，无法生成证明。"),
    N_("所填序号须小于日志总条数，所填条数不得超过日志总条数。请修改后重试。"),
    422,
)
NOT_OVER_YET = Refusal(
    "not_over_yet", N_("公示期尚未结束，暂不能对意见箱作最终核对。"), N_("请在%(ends)s之后再核对。")
)
BOX_TOO_EARLY = Refusal(
    "box_checked_early",
    N_("意见箱须在公示期满后核对，日期不能早于%(earliest)s。"),
    N_("如此后没有核对过，请现在核对，并填写今天的日期。"),
    422,
)
NO_BOX = Refusal(
    "no_objection_box", N_("本批次不设意见箱，无须核对。"), N_("收到书面异议的，请在公示页代为登记。")
)
ALREADY_CONFIRMED = Refusal("already_confirmed", N_("意见箱已完成核对。"), N_("无需再办理。"))
NUMBER_EARLY = Refusal(
    "number_early", N_("事先约定的公开号码尚未产生。"), N_("请在%(due)s之后，按约定的来源录入。")
)
NUMBER_DIFFERS = Refusal(
    "number_differs",
    N_("两人录入的号码不一致，未进行抽签。"),
    N_("第一人录入的号码为%(first)s。请两人对照约定来源重新核对，由录入有误的一方重新录入。"),
    422,
)
SECOND_PERSON = Refusal(
    "second_person", N_("公开号码须由两人分别录入。"), N_("请由另一位有权限的同事再次录入。"), 403
)
NOBODY_TO_DRAW = Refusal("nobody_to_draw", N_("没有可供抽取的人员，无法抽签。"), N_("请先核对居民名册。"))
ALREADY_DRAWN = Refusal("already_drawn", N_("本次抽签已完成。"), N_("请查看抽签结果。"))
NOT_A_NUMBER = Refusal("not_a_number", N_("公开号码只能是数字。"), N_("请按来源逐位录入，仅限数字。"), 422)


def gate_at(
    confirmed_at: datetime | None, unconfirmed_at: datetime | None, letter_box: bool
) -> datetime | None:
    """Return a notice's release time: `confirmed_at` if the letter box was checked, otherwise `unconfirmed_at`.

    These are noon on the first and third working day after the period.
    """
    return confirmed_at if letter_box else unconfirmed_at


ONLY_OVER = N_("公示%(notice)s期满，没有未决的异议；%(subject)s不因此进入下一步。")
"""The log message for a released subject that no longer had a step waiting for the notice."""


def is_named_after(origin: str, base_url: str) -> bool:
    """Return whether a log's origin bears the host and port of `base_url`."""
    return origin.partition("/")[0] == urlsplit(base_url).netloc
