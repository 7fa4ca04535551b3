"""Problems in a ``.pb`` file: errors that stop the count (with the line) and warnings (`Note`) that do not."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.voting.counting.round_file import Note

_NEXT_STEP = N_("请改正该处后重新计票，格式说明见 pabulib.org。")


def _define_refusal(code: str, message: str) -> Refusal:
    return Refusal(f"pb_{code}", message, _NEXT_STEP, 422)


NOT_UTF8 = _define_refusal("not_utf8", N_("第 %(line)s 行不是 UTF-8 编码的文字。"))
COMMAS = _define_refusal(
    "commas", N_("该文件以逗号分隔，而 Pabulib 文件须使用分号（;）。表格软件另存时可能更改分隔符。")
)
WHICH_COMMA = _define_refusal(
    "which_comma",
    N_(
        "第 %(line)s 行：无法判断 %(column)s 的值“%(value)s”中的逗号是千位分隔符还是小数点。请改为不含逗号的数字。"
    ),
)
BROKEN_QUOTES = _define_refusal("broken_quotes", N_("第 %(line)s 行的引号未配对，其后内容无法解析。"))
BROKEN_CSV = _define_refusal("broken_csv", N_("第 %(line)s 行无法按分号拆分：%(detail)s。"))
BEFORE_SECTIONS = _define_refusal("before_sections", N_("第 %(line)s 行在第一个段落标题（META）之前。"))
TWO_SECTIONS = _define_refusal("two_sections", N_("第 %(line)s 行：段落 %(section)s 重复。"))
NO_SECTION = _define_refusal("no_section", N_("文件在第 %(line)s 行结束，缺少段落 %(section)s。"))
NO_HEADER = _define_refusal("no_header", N_("第 %(line)s 行：段落 %(section)s 没有表头。"))
NO_COLUMN = _define_refusal("no_column", N_("第 %(line)s 行：段落 %(section)s 的表头缺少 %(column)s 列。"))
TWO_COLUMNS = _define_refusal(
    "two_columns", N_("第 %(line)s 行：段落 %(section)s 的表头中 %(column)s 列重复。")
)
WRONG_CELLS = _define_refusal(
    "wrong_cells", N_("第 %(line)s 行有 %(cells)s 个单元格，但表头有 %(columns)s 列。")
)
TWO_KEYS = _define_refusal("two_keys", N_("第 %(line)s 行：META 中的 %(key)s 重复。"))
NO_KEY = _define_refusal("no_key", N_("自第 %(line)s 行起的 META 中缺少 %(key)s。"))
NOT_A_NUMBER = _define_refusal("not_a_number", N_("第 %(line)s 行：%(column)s 的值“%(value)s”不是数字。"))
NEGATIVE = _define_refusal("negative", N_("第 %(line)s 行：%(column)s 是负数（%(value)s）。"))
UNKNOWN_VOTE_TYPE = _define_refusal("unknown_vote_type", N_("第 %(line)s 行：无法识别投票方式“%(value)s”。"))
EMPTY_ID = _define_refusal("empty_id", N_("第 %(line)s 行没有编号。"))
TWO_PROJECTS = _define_refusal("two_projects", N_("第 %(line)s 行：项目编号“%(project)s”重复。"))
UNKNOWN_PROJECT = _define_refusal(
    "unknown_project", N_("第 %(line)s 行的选票选择了“%(project)s”，但文件中没有该项目。")
)
NO_POINTS = _define_refusal("no_points", N_("第 %(line)s 行：投票方式 %(value)s 须有 points 列。"))
UNEVEN_POINTS = _define_refusal(
    "uneven_points", N_("第 %(line)s 行的选票有 %(projects)s 个项目、%(points)s 个分数，数量不一致。")
)

_BOM = N_("文件以字节顺序标记（BOM）开头，已忽略。")
_WIDE_COMMAS = N_("选票中含有中文逗号，已按项目分隔符读取。")
_COUNTS_DIFFER = N_("META 中的 %(key)s 为 %(value)s，文件中实际为 %(found)s。")
_PROJECT_TWICE = N_(
    "%(ballots)s 张选票重复选择了同一项目（如第 %(line)s 行），已按公布的数据原样计入，未剔除重复项。"
)
_VOTER_TWICE = N_("%(ballots)s 张选票的 voter_id 重复（如第 %(line)s 行），已按公布的数据计入。")
_EMPTY = N_("%(ballots)s 张选票未选择任何项目（如第 %(line)s 行）。")
_NOT_CHOOSE_1 = N_("投票方式为 choose-1，但 %(ballots)s 张选票所选项目数不为 1（如第 %(line)s 行）。")
_COMMA = N_("第 %(line)s 行：%(column)s 中的逗号已按小数点读取。")
_DIFFERS = N_("项目“%(project)s”公布的 %(column)s 为 %(value)s，重新计算的结果为 %(found)s。")
_UNKNOWN_RULE = N_("不支持 META 中的规则“%(rule)s”，已改按 greedy 计票。")
_NO_RULE = N_("META 未指定规则，按 greedy 计票。")
_NO_THRESHOLD = N_("META 未指定最低得分（min_project_score_threshold），按 0 计。")


def note(code: str, **facts: object) -> Note:
    return Note(code, NOTES[code], {key: str(value) for key, value in facts.items()})


NOTES = {
    "bom": _BOM,
    "wide_commas": _WIDE_COMMAS,
    "counts_differ": _COUNTS_DIFFER,
    "project_twice": _PROJECT_TWICE,
    "voter_twice": _VOTER_TWICE,
    "empty_ballot": _EMPTY,
    "not_choose_1": _NOT_CHOOSE_1,
    "decimal_comma": _COMMA,
    "published_differs": _DIFFERS,
    "unknown_rule": _UNKNOWN_RULE,
    "no_rule": _NO_RULE,
    "no_threshold": _NO_THRESHOLD,
}
