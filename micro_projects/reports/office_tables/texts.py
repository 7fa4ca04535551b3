"""Pure rules for the texts around a list: what is old in them, and the placeholders that each download fills in."""

import re
from collections.abc import Collection, Mapping
from datetime import date

from micro_projects.kernel.refusal import N_

PLACEHOLDERS = {
    "单位": N_("下载表格的社区或辖区"),  # zh only
    "街镇": N_("它所属的街镇"),  # zh only
    "年度": N_("项目的预算年度，如 2026"),  # zh only
    "年月": N_("所选月份，如 2026年6月"),  # zh only
    "月": N_("所选月份，如 6"),  # zh only
    "上月": N_("它的上一个月，如 5"),  # zh only
    "季度": N_("所在季度，如 二"),  # zh only
    "开始日期": N_("所列期间的第一天"),  # zh only
    "截止日期": N_("所选月份的最后一天；本月则为今天"),  # zh only
    "填报日期": N_("下载的日期"),  # zh only
    "条数": N_("明细的行数"),  # zh only
    "完工数": N_("其中已完工的项目数"),  # zh only
    "F列合计": N_("F 列的合计；其他列换用相应的字母"),  # zh only
    "F列大写": N_("该合计的人民币大写"),  # zh only
}
_PLACEHOLDER = re.compile(r"\{\{\s*([^{}]*?)\s*\}\}")
_GAP = r"[\s_×Xx*]"
_YEAR = rf"(?:(?:19|20)\d\d\s*|(?:20)?{_GAP}{{1,12}}|^|(?<=[:：(（]))年"  # zh only
_MONTH = rf"(?:\s*(?:\d\d?|[一二三四五六七八九]|十[一二]?)\s*|{_GAP}{{0,12}})月(?![度报])"  # zh only
_DAY = (
    rf"(?:{_YEAR}{_MONTH}(?:\s*\d\d?\s*|{_GAP}{{0,12}})日"  # zh only
    r"|(?:19|20)\d\d[-./]\d\d?[-./]\d\d?|\d\d?月\d\d?日)"  # zh only
)
_PERIODS = (
    (rf"{_DAY}\s*[至到—~～-]+\s*{_DAY}", "{{开始日期}}至{{截止日期}}"),  # zh only
    (_DAY, "{{截止日期}}"),  # zh only
    (r"(?<!\d)1\s*月?\s*([至—~～-])+\s*\d\d?\s*月", r"1\1{{月}}月"),  # zh only
    (rf"{_YEAR}{_MONTH}|(?<!\d)20\d\d[-./]\d\d?(?![\d.])", "{{年月}}"),  # zh only
    (rf"(?:(?:19|20)\d\d\s*|(?:20)?{_GAP}{{2,12}}|20{_GAP}{{1,12}})年", "{{年度}}年"),  # zh only
    (
        rf"(?:(?<![\d每])\d\d?\s*|(?<![每上下])(?:十[一二]?|[一二三四五六七八九])"  # zh only
        rf"|{_GAP}{{2,12}}|(?<=[(（]){_GAP}{{0,12}})月",  # zh only
        "{{月}}月",
    ),  # zh only
    (rf"(?:[一二三四1-4]|(?<=第){_GAP}{{1,12}})季度", "{{季度}}季度"),  # zh only
)
_BLANK_DAY = "    年  月  日"  # zh only
_ONLY_PERIOD = re.compile(r"(\{\{\w+\}\}|[\s截至止到年月度份第季底末1()（）—~～-])*")  # zh only
_SPREAD_LABEL = r"(?:[制填表报审核批复负责联系经办电日单] {1,8}){1,5}\w"  # zh only
_LABEL = re.compile(rf"((?:{_SPREAD_LABEL}|[^\s:：\d，。；;]{{1,16}}) *[:：])")
_ROLES = (
    r"(?:填表|填报|制表|审核|审批|复核|经办|负责|联系)人|联系电话|(?:填表|填报|制表)(?:日期|时间)"  # zh only
)
_AREA_LABEL = re.compile(
    r"((填报|填表|编制|报送|申报|制表|实施|移交)?单位|(填报|所属)?(社区|村居?|居委会))"  # zh only
    r"(名称)?([(（].{1,5}[)）]){0,2}"  # zh only
)
_SUBDISTRICT_LABEL = re.compile(r"(所属)?(街道|镇街|街镇|乡镇)(名称)?([(（].{1,5}[)）])*")  # zh only
_TODAY_LABEL = re.compile(r"(填报|填表|制表|编制|报送|上报|打印)(日期|时间)|^日期")  # zh only
_PERSON_LABEL = re.compile(r"[人员长名字任记话式机箱计纳导表核办)）]$")  # zh only
_NOTE = re.compile(r"\s*((备\s*)?注|(填[表报写])?说\s*明|\d\d?[.、．](?!\d))")  # zh only
_INSTRUCTION = re.compile("填写|填列|填报|报送|前报|保留.位|盖章|本表|一式|请勿")  # zh only
_MONEY_UNIT = re.compile(r"\s*(人民币)?[万千]?元([、,，/]\w{1,3})*\s*")  # zh only
_FIXED = re.compile(
    r"\s*+(附\s*[件表]\s*[\d一二三四五六七八九十-]*|表\s*[\d一二三四五六七八九十-]+|[-—/\\]+"  # zh only
    r"|[(（]?(金额)?单位[:：]?(人民币)?[万千]?元[)）]?"  # zh only
    r"|[(（]?(单位|社区|街道|部门|财务|分管|主要|[居村党监纪议]\w{0,6}[委会部]){0,3}"  # zh only
    r"(负责人|领导|主任|书记|会计|出纳|报账员|联系电话|联系人"  # zh only
    r"|(填表|填报|制表|审核|审批|复核|经办|监督|移交|接收)(人|单位|日期|时间)?)?"  # zh only
    r"[(（]?(签字|签名|盖章|签章|公章|意见)*[)）]?)\s*"  # zh only
)
_COMMUNITY = re.compile(
    rf"(?:^|(?<=街道)|(?<=镇))(?:(?!街道|城乡|民生|各|全)[^\W\d镇年度]){{2,5}}社区"  # zh only
    rf"|{_GAP}{{2,12}}社区|[(（][\w\s]{{0,12}}[)）]社区"  # zh only
)


def list_unknown(text: str) -> list[str]:
    return [
        name for name in _PLACEHOLDER.findall(text) if re.sub("^[A-Z]{1,2}", "F", name) not in PLACEHOLDERS
    ]


def fill(text: str, values: Mapping[str, str]) -> str:
    """A column without a total leaves its placeholder blank."""
    if values["街镇"] == values["单位"]:  # zh only
        text = text.replace("{{街镇}}{{单位}}", "{{单位}}")  # zh only
    if not values["年月"].startswith(values["年度"]):  # zh only
        # Payments run on after the budget year, and a title with that year must not claim their month.
        text = text.replace("{{月}}月", "{{年月}}")  # zh only
    return _PLACEHOLDER.sub(lambda name: values.get(name[1], ""), text)


def show(text: str) -> str:
    """Return a text with its placeholders as a page names them."""
    return _PLACEHOLDER.sub(r"〔\1〕", text)


def describe_period(year: int, first: date, last: date, today: date) -> dict[str, str]:
    """Return the placeholders' values for a table of one budget year, from the day `first` to `last`."""

    def spell(day: date) -> str:
        return f"{day.year}年{day.month}月{day.day}日"  # zh only

    return {
        "年度": str(year),  # zh only
        "年月": f"{last.year}年{last.month}月",  # zh only
        "月": str(last.month),  # zh only
        "上月": str((last.month - 2) % 12 + 1),  # zh only
        "季度": "一二三四"[(last.month - 1) // 3],  # zh only
        "开始日期": spell(first),  # zh only
        "截止日期": spell(last),  # zh only
        "填报日期": spell(today),  # zh only
    }


def replace_periods(text: str) -> str:
    for pattern, placeholder in _PERIODS:
        text = re.sub(pattern, placeholder, text)
    return text


def propose_title(text: str, communities: Collection[str]) -> str:
    """Return a title that suits any month and any of the communities."""
    text = re.sub(rf"{_GAP}{{2,12}}(街道|镇)", "{{街镇}}", text)  # zh only
    for name in communities:
        text = text.replace(name, "{{单位}}")  # zh only
    text = re.sub(r"第\s*\d+\s*期", "第  期", text)  # zh only
    return replace_periods(_COMMUNITY.sub("{{单位}}", text))  # zh only


def propose_capitals(text: str, column: str) -> str:
    """Return the words before an amount in capitals, followed by that of a column's total if there is one."""
    words = re.match(r"(.*大写[)）]?[:：]?)?\s*(人民币[:：]?)?", text)  # zh only
    return (words[0] if words else "") + (column and f"{{{{{column}列大写}}}}")  # zh only


def propose_summary_label(text: str) -> str:
    """Return a total row's words with its old count replaced, and without any other old figure."""
    text = re.sub(r"\d+(?=\s*[个项笔条])", "{{条数}}", replace_periods(text))  # zh only
    return re.split(r"[¥￥\d]|人民币|[零壹贰叁肆伍陆柒捌玖拾]", text)[0]  # zh only


def is_value_of(label: str, text: str) -> bool:
    """Return whether a cell answers the label in the cell on its left."""
    is_label = _LABEL.fullmatch(label.strip()) or _FIXED.fullmatch(label) or _AREA_LABEL.fullmatch(label)
    is_own = _LABEL.search(text) or _FIXED.fullmatch(text) or _NOTE.match(text)
    is_stray_date = replace_periods(text) != text and not re.search("[日月期时止]", label)  # zh only
    return bool(label and text and is_label and not is_own and not is_stray_date)


def propose(
    text: str, *, is_above: bool, old_values: Collection[str], before: str = "", after: str = ""
) -> str:
    """Return any other text without what is old in it.

    `old_values` are those of the list's rows. If there are any, a text is kept only if it is known to be a fixed part
    of the form. `before` and `after` are the texts of the cells beside it.
    """
    if _FIXED.fullmatch(text) or is_value_of(text, after):
        return text
    if is_value_of(before, text):
        return _propose_value(before, text, is_above, bool(old_values)).strip()
    if _NOTE.match(text):
        is_old = not _INSTRUCTION.search(text) or any(value in text for value in old_values)
        return "" if old_values and is_old else text
    start, *parts = _LABEL.split(text)
    if start.strip():
        dated, role = propose_title(start, ()), start.split()[0]
        if dated != start and _ONLY_PERIOD.fullmatch(dated):
            start = dated if is_above else _BLANK_DAY
        elif old_values:
            start = role if _FIXED.fullmatch(role) else ""
        else:
            start = re.sub(rf"(?<=共){_GAP}{{1,12}}(?=[个项笔条])", "{{条数}}", start)  # zh only
    labels, values = parts[::2], parts[1::2]
    for index, label in enumerate(labels[1:], 1):
        # Without a space between them, a name runs into the next label.
        if not values[index - 1] and (known := re.search(f"({_ROLES})[:：]", label)):
            labels[index] = known[0]
    pairs = zip(labels, values, strict=True)
    return start + "".join(
        label + _propose_value(label, value, is_above, bool(old_values)) for label, value in pairs
    )


def _propose_value(label: str, value: str, is_above: bool, is_filled: bool) -> str:
    name = "".join(label.split()).rstrip(":：")
    spaces = value[len(value.rstrip()) :]
    if is_above and _AREA_LABEL.fullmatch(name) and not _MONEY_UNIT.fullmatch(value):
        seal = re.search("[(（][盖公签]章[)）]", value)  # zh only
        return "{{单位}}" + (seal[0] if seal else "") + spaces  # zh only
    if _MONEY_UNIT.fullmatch(value) or (value.strip() and _FIXED.fullmatch(value)):
        return value
    if is_above and _SUBDISTRICT_LABEL.fullmatch(name):
        return "{{街镇}}" + spaces  # zh only
    if _TODAY_LABEL.search(name) and (is_above or name != "日期"):  # zh only
        return "{{填报日期}}" + spaces  # zh only
    if is_above and (dated := replace_periods(value)) != value:
        return dated
    if is_above and re.search("截[至止](日期|时间)?$", name):  # zh only
        return "{{截止日期}}" + spaces  # zh only
    if is_above and re.search("(月份|期间|所属期|报告期)$", name):  # zh only
        return "{{年月}}" + spaces  # zh only
    if dated_seal := re.fullmatch(rf"(\s*+(?:[(（]?[盖签][章字名][)）]?)?)\s*{_DAY}\s*", value):  # zh only
        return dated_seal[1] + _BLANK_DAY + spaces
    if is_filled or _PERSON_LABEL.search(name):
        return re.sub(r"[^\s_]", "  ", value)  # the room for the next signature
    return value
