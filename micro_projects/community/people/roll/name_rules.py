"""Pure rules for a cell or line of a list that may name several people, or nobody.

Every character belongs to a name, a phone number, a label, a separator, or a word that says why nobody is listed.
Whatever is none of these is kept as a doubtful `Mention`, which staff are asked about.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field

from micro_projects.community.people.roll.name_characters import COMMON_SURNAMES, SURNAMES, suits_given_name
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.rare_characters import RARE, standardize_characters
from micro_projects.kernel.text import CJK, clean_line, normalize_width
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat

PHONE = re.compile(
    r"(?:(?<!\d)(?:\+?86[ -]?)?|(?<=\D\d{3})|(?<=\D\d{4}))1[3-9]\d[ -]?[\d*]{4}[ -]?\d{4}(?!\d)"
    r"|(?<!\d)(?:\(?0\d{2,3}\)?[ -]?)?\d{7,8}(?!\d)"
)
"""A phone number in running text. Its middle may be masked."""
_HAN = f"[{CJK}{RARE}]"
_COMPOUND = (
    "欧阳|司马|上官|诸葛|司徒|东方|皇甫|尉迟|公孙|慕容|令狐|夏侯|端木|南宫|宇文|长孙|轩辕|闻人|"  # zh only
    "申屠|呼延|淳于"  # zh only
)
_SHORT_NAME = re.compile(f"(?:{_COMPOUND}|[{SURNAMES}{RARE}]){_HAN}{{1,2}}")
_TWO_SURNAMES = re.compile(f"[{COMMON_SURNAMES}]{{2}}{_HAN}{{2}}")
_FOREIGN = "[A-Za-zÀ-ɏ]+(?:[ .'’-]+[A-Za-zÀ-ɏ]+)+"
_TRANSCRIBED = re.compile(f"{_HAN}+(?:[·•・‧.]{_HAN}+)+|{_FOREIGN}|[가-힣]{{2,4}}")
_NO_FULL_NAME = re.compile(
    "先生|女士|小姐|太太|阿姨|师傅|老师|医生|经理|老板|主任|大[爷妈姐哥]|奶奶|爷爷|某|^阿.$|"  # zh only
    "^.[家工公]$|^房[子屋产]$"  # zh only
)
_ROLE = (
    "业主|户主|房主|产权人|共有人?|本人|配偶|爱人|妻子|丈夫|老伴|儿子|女儿|儿媳|女婿|[长次][子女]|"  # zh only
    "孙[子女]|[父母]亲|父母|子女|家属|住户|姓名|(?:联系)?电话|手机号?|[妻夫子女男父母媳婿]"  # zh only
)
_TENANT = "租[户客]|承租人|租给"  # zh only
_HOUSEHOLD_ROLE = re.compile(
    "业主|户主|房主|产权人|共有人?|本人|住户|家属|配偶|爱人|妻子?|丈?夫|夫妻|老伴|"  # zh only
    "[长次二三四养继之]?[子女媳婿]|[子儿]女|儿[子媳]?|女[儿婿]|[曾外]?孙(?:[子女媳婿]|子女)?|"  # zh only
    "(?:岳|外?祖)?(?:[父母]亲?|父母)|[父母][子女]|公[公婆]|婆婆|[兄弟姐妹哥]{1,4}"  # zh only
)
_LABEL = re.compile(f"{_ROLE}|[和及与]")  # zh only
_JOINER = re.compile(f"^[和及与跟]?(?:{_ROLE})?")  # zh only
_LABELLED = re.compile(
    rf"({_ROLE}|{_TENANT}|[\W\d_]*)([^\W\d]{{2,}}?)"
    rf"(业主|户主|本人|{_TENANT}|夫妻|夫妇|[一全]家.*|等.*|[\W\d].*|)"  # zh only
)
_NOBODY = re.compile(
    "[已待招]?(?:空[置房关户闲着]?房?|闲置|出?租|外租|出售|毛坯房?|装修)中?|[未待].{1,3}|"  # zh only
    "[暂查]?无.{0,4}|.*[无没]人.*|不详|未知|自[持用]|租赁|法拍房?|查封|(?:[公危库水泵婚]|[公廉]租|"  # zh only
    "安置)房|车[库位棚]|商[铺用户业]|门[面市卫店].?|仓库|储藏[室间]|单位.{0,2}|办公.{0,2}|"  # zh only
    "样板[房间]|宿舍|(?i:vacant|empty|null)|.*(?:公司|集团|中心|委员会|[居村业]委会|银行|支行|"  # zh only
    "学校|幼儿园|医院|诊所|事务所|[房管理务育政]局|管所|办事处|合作社|物业|置业|地产|开发商|用房|"  # zh only
    "活动室|工作室|超市|商行|.店|.厂)"  # zh only
)
_ABSENT = re.compile(
    r"(?:本人)?(?:已经?|因病)?(?:去世|死亡|过世|逝世|离世|病逝|病故|身故|"  # zh only
    r"[迁搬][出走离至往到去]|注销|退租)了?"  # zh only
    r"|已故|亡故|^[故亡]$|未成年人?|[婴幼]儿|儿童|(?<![\d.])(?:1[0-7]|\d)周?岁"  # zh only
)
_DATE = re.compile(r"于?\d[\d.年月日]*$")  # zh only
_LONGEST_WORD = 60
_LONGEST_CELL = 400
_SOLD = re.compile(
    "过户|转让|继承|不在了|已不在|[卖售][给予出了掉]|已卖|已出售|[原前新现](?:业主|户主)|[原前]住户"  # zh only
)
_OTHER_NAME = re.compile(r"(曾用名|曾名|[原又别]名)[: ]*(?=\w\w)")  # zh only
_SOMEBODY = re.compile(f"(?:{_ROLE}|{_TENANT}|由)[:： ]?[{SURNAMES}]{_HAN}")  # zh only
_BEFORE_HEIR = re.compile(f"^(?:.*由|[给予至到为是])其?(?:{_ROLE})?")  # zh only
_SPREAD_NAME = re.compile(
    rf"(?<!\w)(?:{_COMPOUND}|(?![男女妻夫子无空租和及与]){_HAN}(?! +[{COMMON_SURNAMES}]{_HAN})) +{_HAN}"  # zh only
    rf"(?:{_HAN}| +(?![{SURNAMES}] +{_HAN}|[男女妻夫]){_HAN})?(?!\w)"  # zh only
)
_WORD = re.compile(
    rf"[(\[【](?P<aside>[^()\[\]【】]*)[)\]】]|{_FOREIGN}"
    r"|[^\s,;:|、。/\\+&()\[\]【】~_\"'“”—-]+"
)


@dataclass(frozen=True, slots=True)
class Mention:
    """A word that is, or may be, somebody's name."""

    word: str
    readings: tuple[tuple[str, ...], ...] = ()
    """If the word is doubtful, the names that it may stand for; ``((),)`` if it can be none."""

    def doubt(self) -> Mention:
        """Return this mention as one that staff must confirm."""
        return self if self.readings else Mention(self.word, ((self.word,),))


@dataclass(slots=True)
class NameCell:
    """What a cell or line says about people."""

    mentions: list[Mention] = field(default_factory=list)
    phones: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    """The words that say that nobody lives there, or that somebody has gone. One in brackets begins with the name."""

    @property
    def has_name(self) -> bool:
        return any(not mention.readings for mention in self.mentions)


def read_names(text: str) -> NameCell:
    """Return the people, phones and remarks in a text, however they are separated."""
    if len(text) > _LONGEST_CELL:
        return NameCell([Mention(text, ((),))])
    text = normalize_width(standardize_characters(clean_line(re.sub("[\r\n\t]+", ",", text))))
    cell = NameCell(phones=PHONE.findall(text))
    if cell_types.says_none(text):
        return cell
    if _NOBODY.fullmatch(closed := text.replace(" ", "")) and len(closed) < 4:
        return NameCell(remarks=[closed])
    text = _SPREAD_NAME.sub(lambda name: name[0].replace(" ", ""), PHONE.sub(",", text))
    text = _OTHER_NAME.sub(r"\1", text)
    for token in _WORD.finditer(text):
        if token["aside"] is None:
            _add_word(
                cell, token[0].strip(".·"), is_listed=text.endswith(("、", "/"), 0, token.start())
            )  # zh only
        else:
            _add_aside(cell, token["aside"])
    if all(_NOBODY.fullmatch(to_simplified(mention.word)) for mention in cell.mentions):
        return NameCell([], cell.phones, [*(mention.word for mention in cell.mentions), *cell.remarks])
    return cell


def _add_word(cell: NameCell, word: str, *, is_listed: bool = False) -> None:
    """Add a word to the cell. If it has parts, every part is added."""
    simplified = to_simplified(word)
    if not word or _LABEL.fullmatch(simplified):
        return
    parts: Sequence[str] = ()
    if len(word) > _LONGEST_WORD or _NOBODY.fullmatch(simplified):
        cell.mentions.append(Mention(word, ((),)))
    elif other_name := _OTHER_NAME.search(word):
        _add_word(cell, word[: other_name.start()])
        cell.mentions.append(Mention(word[other_name.start() :], ((),)))
    elif remark := _ABSENT.search(simplified) or _SOLD.search(simplified):
        is_age = remark[0].endswith("岁") and not remark.start() and cell.mentions  # zh only
        cell.remarks.append(cell.mentions[-1].word + word if is_age else word)
        parts = [_DATE.sub("", word[: remark.start()]), word[remark.end() :]]
    elif "." in word and all(map(cell_types.is_usual_name, word.split("."))):
        parts = word.split(".")
    elif is_name(word):
        # After a name, two characters that begin with a rare surname are as likely a place or a note.
        is_odd = cell.mentions and not is_listed and len(word) == 2 and simplified[0] not in COMMON_SURNAMES
        cell.mentions.append(Mention(word).doubt() if is_odd else Mention(word))
    elif (labelled := _LABELLED.fullmatch(word)) and is_name(labelled[2]):
        parts = labelled.groups()
    else:
        cell.mentions += _read_doubtful_word(word)
    for part in parts:
        _add_word(cell, part)


def _read_doubtful_word(word: str) -> list[Mention]:
    """Return a word that may be several names, a rare one, one with a remark, or none."""
    divided = _divide_names(word)
    usual = [names for names in divided if all(map(cell_types.is_usual_name, names))][:3]
    if len(usual) == 1 and len("".join(usual[0])) < len(word):  # joined by "and"
        return [*map(Mention, usual[0])]
    whole = [(word,)] if _is_valid(word) and not is_tenant(word) else []
    starts = [(word[:end],) for end in (3, 2) if is_name(word[:end]) and not _NO_FULL_NAME.search(word)]
    readings = [*usual, *whole] if usual else [*whole, *(divided[:3] or starts[:1])]
    return [Mention(word, tuple(readings) or ((),))]


def _add_aside(cell: NameCell, aside: str) -> None:
    """Read what stands in brackets. A name there may be a second person's, or another name of the first."""
    inner = read_names(aside)
    last_name = cell.mentions[-1].word if cell.mentions else ""
    cell.mentions += [mention.doubt() for mention in inner.mentions]
    for remark in inner.remarks:
        if find_absent([last_name], remark) == []:
            cell.mentions.append(Mention(remark, ((),)))
        else:
            cell.remarks.append(last_name + remark if _ABSENT.fullmatch(_DATE.sub("", remark)) else remark)


def is_name(word: str) -> bool:
    """Return whether a word can only be one person's full name."""
    name = word[0] + to_simplified(word[1:]) if word and word[0] in SURNAMES else to_simplified(word)
    if _NO_FULL_NAME.search(name) or _NOBODY.fullmatch(name) or _LABEL.fullmatch(name):
        return False
    if _SHORT_NAME.fullmatch(name) or (_TWO_SURNAMES.fullmatch(name) and not _SHORT_NAME.fullmatch(name[2:])):
        return all(map(suits_given_name, re.sub(f"^(?:{_COMPOUND}|.)", "", name)[-2:]))
    return bool(_TRANSCRIBED.fullmatch(name)) and _is_valid(word)


def _is_valid(word: str) -> bool:
    with suppress(CellError):
        return len(cell_types.NAME.read(word, ColumnFormat(""))) > 1
    return False


def _divide_names(word: str) -> list[tuple[str, ...]]:
    """Return the ways to read a word as several names that were run together."""
    if len(word) > 16:
        return []
    readings: list[tuple[str, ...]] = []
    for end in range(2, min(5, len(word) - 1)):
        if is_name(word[:end]) and word[end - 1] != "及":  # zh only
            for rest in dict.fromkeys((word[end:], _JOINER.sub("", word[end:], count=1))):
                tails = [(rest,)] if is_name(rest) else []
                readings += [(word[:end], *tail) for tail in (*tails, *_divide_names(rest))]
    return readings


def is_role(word: str) -> bool:
    """Return whether a word says that somebody owns a flat or belongs to its family."""
    return _HOUSEHOLD_ROLE.fullmatch(word) is not None


def is_tenant(word: str) -> bool:
    return re.fullmatch(_TENANT, word) is not None


def says_absent(text: str) -> bool:
    """Return whether a text speaks of death, leaving or childhood."""
    return _ABSENT.search(to_simplified(text)) is not None


def may_name_somebody(remark: str) -> bool:
    """Return whether a remark mentions a relative or tenant by name."""
    return _SOMEBODY.search(remark) is not None


def list_named(remark: str) -> list[str]:
    """Return the full names in a remark, such as a buyer's or an heir's."""
    words = (_BEFORE_HEIR.sub("", each.word) for each in read_names(remark).mentions)
    return [*dict.fromkeys(filter(is_name, words))]


def find_absent(names: Sequence[str], remark: str) -> list[str] | None:
    """Return whom a remark calls dead, gone or under age; None if it may mean any of them, or somebody else."""
    remark = to_simplified(remark[:200])
    if not (_ABSENT.search(remark) or _SOLD.search(remark)):
        return []
    subject = re.sub(r"[\W\d]|[于年月日]", "", _ABSENT.sub("", remark, count=1))  # zh only
    if not subject:
        return [*names] if len(names) == 1 else None
    return [name for name in names if to_simplified(name).replace("于", "") == subject] or None  # zh only
