"""Pure rules and errors for printing, handing out, handing in, entering and settling paper ballots."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

AT_ONCE = 100
"""Maximum number of sheets in one PDF."""
IN_AN_ORDER = 500
PURPOSES = {"counter": N_("服务窗口"), "visit": N_("上门"), "booth": N_("投票点")}
ENDED = {"used": N_("已投"), "spoiled": N_("写坏"), "returned": N_("未用退回")}
INVALID = {
    "blank": N_("空白票"),
    "over": N_("超出可选上限"),
    "unclear": N_("无法辨认"),
    "torn": N_("撕毁残缺"),
    "signed": N_("有署名或记号"),
}
"""Labels of the reasons why a paper ballot is invalid."""
BY_KEY = {"0": "blank", "01": "over", "02": "unclear", "03": "torn", "04": "signed"}
"""The digits typed for each reason; no project number begins with 0."""

NO_PAPER = Refusal(
    "no_paper_channel", N_("本轮不设纸质投票。"), N_("投票方式已在冻结选票时确定，详见本轮投票页面。")
)
VOID = Refusal(
    "paper_of_void_round",
    N_("本轮投票已作废，选票全部无效。"),
    N_("请封存本轮纸质选票。如重新投票，须另行印制。"),
)
TOO_LATE_TO_PRINT = Refusal(
    "too_late_to_print",
    N_("投票已截止，无法再打印或发放选票。"),
    N_("如有剩余选票，请在登记页面办理退回。"),
)
TOO_MANY_SHEETS = Refusal(
    "too_many_sheets",
    N_("最多还可打印 %(left)s 张。"),
    N_("打印总数上限为名册人数的两倍再加 100 张。如某批打印有误，请先作废，再重新打印。"),
    422,
)
PRINTED_ALREADY = Refusal(
    "printed_already",
    N_("本批已打印或已作废，每批只能打印一次。"),
    N_("如打印有误，请作废本批并重新打印。作废的票号不再使用。"),
)
DRAW_AGAIN = Refusal("draw_again", N_("票号与同时生成的另一批选票重复，本批未能生成。"), N_("请重试。"))
NOT_PRINTED_YET = Refusal(
    "not_printed_yet", N_("本批尚未打印，无法登记张数。"), N_("请先下载并打印本批选票。")
)
COUNTED_ALREADY = Refusal("counted_already", N_("本批已清点或已作废。"), N_("请刷新页面，查看最新情况。"))
WRONG_NUMBER = Refusal(
    "wrong_stub_number",
    N_("“%(typed)s”不是有效的存根号。"),
    N_("请输入存根上的完整号码（含末位校验码），或用扫码枪扫描。"),
    422,
)
OTHER_ROUND = Refusal(
    "stub_of_other_round",
    N_("该选票属于其他轮次（%(other)s）。"),
    N_("该选票无法登记，请妥善保管，并为居民更换本轮选票。"),
)
NO_STUB = Refusal(
    "no_stub",
    N_("本轮未印制 %(number)s 号选票。"),
    N_("请再次核对存根。如号码无误，请保管好选票并报告社区负责人。"),
)
BACKWARDS = Refusal(
    "stubs_backwards", N_("起始号码大于结束号码。"), N_("请按从小到大的顺序填写起止号码。"), 422
)
NOT_READY = Refusal(
    "sheets_not_ready",
    N_("该号段内有 %(count)s 张选票尚未清点、已发出或已作废。"),
    N_("请在登记页面核对号码。新印制的选票须先登记为“已清点”。"),
)
NOT_HANDED_OUT = Refusal(
    "stub_not_handed_out",
    N_("%(number)s 号选票尚未登记发出。"),
    N_("请先登记该号段的领用人，再登记此选票。"),
)
ENDED_ALREADY = Refusal(
    "stub_ended",
    N_("%(number)s 号选票已登记为“%(ended)s”，不得重复登记。"),
    N_("请核对存根号。如号码无误，请保管好该选票并报告社区负责人，不得投入票箱。"),
)
ENTERED_ALREADY = Refusal(
    "serial_entered",
    N_("票号 %(serial)s 已在开箱后录入，无法登记为写坏。"),
    N_("请核对票号和存根号。如确有写坏的选票混入票箱，请报告社区负责人，并写入差异说明。"),
)
NOT_A_HOLDER = Refusal(
    "not_a_holder", N_("选票只能发给本社区的工作人员。"), N_("请从列表中选择经手人。"), 422
)
RETURN_NONE = Refusal(
    "nothing_to_return",
    N_("该号段内没有待登记去向的已发选票。"),
    N_("请核对起止号码。"),
)
RECONCILED = Refusal(
    "paper_reconciled", N_("选票已核对完毕，无法再登记。"), N_("如有差异，按本轮公布的说明处理。")
)
NO_ENTRY = Refusal("no_such_voter", N_("请先选择居民。"), N_("请按证件号码、手机号或户号查找后选择。"), 422)
HAS_VOTED = Refusal(
    "paper_is_in_already",
    N_("该居民或其家人已经投过票，这张选票不能登记。"),
    N_("请收回这张选票，登记为废票，不得投入票箱。如居民表示没有投过票，请点下方按钮。"),
)

# Entry

NOT_ENTERING = Refusal(
    "not_entering",
    N_("当前无法录入纸质选票。"),
    N_("投票截止后方可开箱录入，录入并核对完成后无法修改。"),
)
WRONG_SERIAL = Refusal(
    "wrong_serial",
    N_("“%(typed)s”不是有效的票号。"),
    N_("请对照选票核对。票号为 8 位数字，末位是校验码，任何一位有误均无法通过校验。"),
    422,
)
NO_SERIAL = Refusal(
    "no_serial",
    N_("本轮没有票号为 %(serial)s 的选票。"),
    N_("如票面号码确实如此，则该票并非本轮印制。请单独存放，交社区负责人，并写入差异说明。"),
    422,
)
CANCELLED_BEFORE = Refusal(
    "no_serial",
    N_("票号 %(serial)s 已登记为写坏或退回。"),
    N_("请核对票号和存根号是否属于同一张选票。"),
    422,
)
CANCELLED = Refusal(
    "serial_cancelled",
    N_("票号 %(serial)s 已登记为写坏或退回，不应出现在票箱内。"),
    N_("请单独存放，交社区负责人，并写入差异说明。"),
)
ENTERED_BY_YOU = Refusal(
    "entered_by_you",
    N_("您已录入过票号 %(serial)s。"),
    N_("如刚才录入有误，请点击“撤回上一张”。如票箱内确有两张同号选票，请一并取出单独存放，并写入差异说明。"),
)
ENTERED_BY_TWO = Refusal(
    "entered_by_two", N_("票号 %(serial)s 已由两人录入。"), N_("无需重复录入，请继续下一张。")
)
NO_MARKS = Refusal(
    "no_marks", N_("尚未输入所选项目的号码。"), N_("请按选票输入项目号码，空白票输入 0。"), 422
)
NOT_A_MARK = Refusal(
    "not_a_mark",
    N_("无法识别“%(typed)s”。"),
    N_("请输入项目号码，用空格、加号或逗号分隔。"),
    422,
)
NO_PROJECT = Refusal(
    "no_project_of_that_number", N_("选票上没有 %(number)s 号项目。"), N_("请对照选票重新核对。"), 422
)
NO_POINTS = Refusal(
    "no_points_given",
    N_("尚未输入 %(number)s 号项目的分数。"),
    N_("号码与分数之间请用星号或冒号分隔，例如 3*5 表示 3 号项目得 5 分。"),
    422,
)
TWICE = Refusal(
    "number_twice", N_("“%(number)s”中的项目号码重复。"), N_("请删除重复的号码，每个项目只输入一次。"), 422
)
_INVALID_BALLOT_MESSAGES = {
    "too_many": N_("该选票选择了 %(chosen)s 项，最多可选 %(most)s 项。"),
    "over_budget": N_("该选票所选项目合计 %(cost)s，超过 %(budget)s 的预算。"),
    "too_many_points": N_("该选票合计 %(given)s 分，超过 %(points)s 分的上限。"),
    "nothing_chosen": N_("该选票未选择任何项目。"),
}
_INVALID_BALLOT_NEXT_STEP = N_(
    "如录入有误，请更正。如票面确实如此，请输入代码 01（超出可选上限）或 0（空白票）。"
)
FINISH_FIRST = Refusal(
    "finish_pass_first",
    N_("您的手工录入尚未结束。"),
    N_("请先在录入页面点击“结束本次录入”，再上传表格。"),
)
NOTHING_TO_UNDO = Refusal(
    "nothing_to_undo",
    N_("没有可撤回的录入记录。"),
    N_("只能撤回本人录入的选票，且须在本次录入结束前，从最后一张起依次撤回。"),
)
NOT_NEWEST = Refusal(
    "not_newest",
    N_("页面显示的选票已不是最后录入的一张，未予撤回。"),
    N_("请查看“最近录入”的第一行。如确需撤回该选票，请再次操作。"),
)
NOTHING_ENTERED = Refusal(
    "nothing_entered", N_("您本次尚未录入选票。"), N_("请先录入选票，再点击“结束本次录入”。")
)
NO_DIFFERENCE = Refusal(
    "no_difference",
    N_("票号 %(serial)s 没有等待裁定的差异。"),
    N_("请返回差异列表，查看最新情况。"),
)
INVOLVED = Refusal(
    "involved_in_ballot",
    N_("选票上有您本人或同住人的提案，您不能录入或裁定选票。"),
    N_("请由其他工作人员办理。"),
    403,
)
NOT_A_THIRD = Refusal(
    "not_a_third",
    N_("录入过该选票的人员不得参与裁定。"),
    N_("请由其他工作人员、专员或召集人对照原票裁定。"),
    403,
)
PASSES_OPEN = Refusal(
    "passes_open",
    N_("尚有 %(count)s 人未结束录入。"),
    N_("请通知录入人在录入页面点击“结束本次录入”。如其无法到场，可在“录入进度和差异”页面代为结束。"),
)
NO_OPEN_PASS = Refusal("no_open_pass", N_("该人员没有尚未结束的录入。"), N_("请刷新页面，查看最新情况。"))
ENTERED_ONCE = Refusal(
    "entered_once",
    N_("尚有 %(count)s 张选票仅由一人录入。"),
    N_("请另一名工作人员对照选票再次录入。"),
)
DIFFERENCES_OPEN = Refusal(
    "differences_open",
    N_("尚有 %(count)s 张选票的两次录入不一致。"),
    N_("请由第三人对照原票逐张裁定。"),
)
BOX_DIFFERS = Refusal(
    "box_differs",
    N_("票箱内清点出 %(in_box)s 张，已录入 %(entered)s 张。"),
    N_("请重新清点，如有遗漏请补录。清点张数与录入张数一致后方可结束。"),
    422,
)
LATE_BECAUSE = Refusal(
    "late_because",
    N_("已超过录入时限（%(until)s）。"),
    N_("请写明未按时完成录入的原因，该说明将公开。"),
    422,
)
FINISHED_ALREADY = Refusal("paper_finished", N_("录入已结束，无法修改。"), N_("系统随后将核对票数。"))


ABOUT_MARKS = frozenset(
    refusal.code for refusal in (NO_MARKS, NOT_A_MARK, NO_PROJECT, NO_POINTS, TWICE)
) | frozenset(_INVALID_BALLOT_MESSAGES)
"""Codes of errors in the typed choices. The serial was valid, so the cursor stays in the choices field."""


def may_print(printed: int, roll_size: int) -> int:
    """Return the most sheets that the next order may have; the total is capped at twice the roll plus 100."""
    return min(IN_AN_ORDER, max(0, 2 * roll_size + 100 - printed))


def batches(first: int, sheets: int) -> list[tuple[int, int]]:
    """Split `sheets` stub numbers from `first` into print runs of at most 100; return each run's (first, last)."""
    return [
        (start, min(start + AT_ONCE, first + sheets) - 1) for start in range(first, first + sheets, AT_ONCE)
    ]


def reword_for_worker(no: Refusal) -> Refusal:
    """Return a ballot validation error reworded for a worker who is entering someone else's paper ballot."""
    return Refusal(no.code, _INVALID_BALLOT_MESSAGES.get(no.code, no.why), _INVALID_BALLOT_NEXT_STEP, 422)
