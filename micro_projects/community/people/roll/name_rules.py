"""Pure rules for a cell or line of a list that may name several people, or nobody."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field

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
_COMMON = (
    "王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗郑梁谢宋唐许邓韩冯曹彭曾肖田董潘袁蔡蒋余于杜叶程魏苏吕丁"  # zh only
    "任卢姚沈钟姜崔谭陆范汪廖石金韦贾夏付方邹熊白孟秦邱侯江尹薛闫段雷龙黎史陶贺毛郝顾龚邵万覃武钱戴严"  # zh only
    "欧莫孔向"  # zh only
)
_RARER = (
    "常汤康易乔赖文施洪温牛樊葛邢安齐伍庞颜倪庄聂章鲁岳翟殷詹申耿关兰焦俞左柳甘祝包宁尚符舒阮柯纪梅童"  # zh only
    "凌毕单季裴霍涂成苗谷盛曲翁冉骆蓝路游辛靳管柴蒙鲍华喻祁蒲房滕屈饶解牟艾尤阳时穆农司卓古吉缪简车项"  # zh only
    "连芦麦褚娄窦戚岑景党宫费卜冷晏席卫米柏宗瞿桂全佟应臧闵苟邬边卞姬师和仇栾隋商刁沙荣巫寇桑郎甄丛仲"  # zh only
    "虞敖巩明佘池查麻苑迟邝官封谈匡鞠惠荆乐冀郁胥南班储栗燕楚鄢劳谌奚皮粟冼蔺楼盘闻厉伊仝区郜海阚花权"  # zh only
    "强帅屠豆朴盖练廉禹井祖漆巴丰卿狄索宣晋云容敬扈晁芮普阙浦戈伏鹿薄邸雍辜羊阿乌母裘亓邰赫杭况鲜逯隆"  # zh only
    "茹诸慕玉银亢嵇哈湛宾戎勾茅於呼揭尉冶斯檀昝幸奉衡富尧傅萧阎丘幺禤贝贲鄂凤郗郦钮茆荀糜濮竺钦郄蓟邴"  # zh only
    "祈訾笪莘慎裔乜仉谯骈虎"  # zh only
)
"""Rarer surnames. A word that begins with none of these is asked about."""
_SURNAMES = _COMMON + _RARER
_FREQUENT = 200
"""How many of `_SURNAMES`, which begin with the most frequent, are seldom the start of another word."""
_COMPOUND = (
    "欧阳|司马|上官|诸葛|司徒|东方|皇甫|尉迟|公孙|慕容|令狐|夏侯|端木|南宫|宇文|长孙|轩辕|闻人|"  # zh only
    "申屠|呼延|淳于"  # zh only
)
_SHORT_NAME = re.compile(f"(?:{_COMPOUND}|[{_SURNAMES}{RARE}]){_HAN}{{1,2}}")
_TWO_SURNAMES = re.compile(f"[{_COMMON}]{{2}}{_HAN}{{2}}")
_NO_FULL_NAME = re.compile(
    "先生|女士|小姐|太太|阿姨|师傅|老师|医生|经理|老板|主任|大[爷妈姐哥]|奶奶|爷爷|某|^阿.$|"  # zh only
    ".[总姐哥叔婶妈爸房室库户厅巷弄街区]$"  # zh only
)
_ROLE = (
    "[原前现新]?(?:业主|户主|房主|房东|产权人)|共有人?|本人|配偶|爱人|妻子|丈夫|老伴|儿子|女儿|"  # zh only
    "儿媳|女婿|[长次][子女]|孙[子女]|[父母]亲|父母|子女|家属|租[户客]|承租人|住户|联系人|姓名|"  # zh only
    "(?:联系)?电话|手机号?|[妻夫子女男父母孙媳婿]"  # zh only
)
_FILLER = re.compile(
    rf"同?(?:{_ROLE})|[租和及与]|[常自租暂居]住|常驻|已?入住|党员|高龄|独居|楼长|单元长|[汉回满]族"  # zh only
    r"|[\d一二两三四五六]+[人口]|\W+"  # zh only
)
_AND_OTHERS = re.compile(r"夫妻|夫妇|[一全]家(?:.口)?|等(?:[\d一二两三四五六]+人)?")  # zh only
_LABELLED = re.compile(
    rf"(?:{_ROLE})?[\W\d_]*([^\W\d]{{2,}}?)(?:业主|户主|租户|本人|({_AND_OTHERS.pattern}|\d.*))?[^\w*]*"  # zh only
)
_NOBODY = re.compile(
    "[已待招]?(?:空[置房关户闲着]?房?|闲置|出?租|外租|出售|毛坯房?|装修)中?|[未待].{1,3}|"  # zh only
    "[暂查]?无.{0,4}|.*[无没]人.*|不详|未知|自[持用]|租赁|法拍房?|查封|(?:[公危库水泵婚]|[公廉]租|"  # zh only
    "安置)房|车[库位棚]|商[铺用户业]|门[面市卫店].?|仓库|储藏[室间]|单位.{0,2}|办公.{0,2}|"  # zh only
    "样板[房间]|宿舍|(?i:vacant|empty|null)|.*(?:公司|集团|中心|委员会|[居村业]委会|银行|支行|"  # zh only
    "学校|幼儿园|医院|诊所|事务所|[房管理务育政]局|管所|办事处|合作社|物业|置业|地产|开发商|用房|"  # zh only
    "活动室|工作室|超市|商行|.店|.厂).{0,4}"  # zh only
)
_ABSENT = re.compile(
    r"(?:本人)?(?:已经?|因病)?(?:去世|死亡|过世|逝世|病故|身故|[迁搬][出走离至往到去]|注销|退租)了?"  # zh only
    r"|已故|亡故|^[故亡]$|未成年人?|[婴幼]儿|儿童|(?<![\d.])(?:1[0-7]|\d)周?岁"  # zh only
)
_SOLD = re.compile("过户|转让|[卖售][给予出]|已卖|已出售|[原前新现](?:业主|户主)|[原前]住户")  # zh only
_SOMEBODY = re.compile(f"(?:{_ROLE}|租给|由)[:： ]?[{_COMMON}]{_HAN}")  # zh only
_SPREAD_NAME = re.compile(
    rf"(?<!\w)(?:{_COMPOUND}|(?![男女妻夫子无空和及与]){_HAN}) +{_HAN}"  # zh only
    rf"(?:{_HAN}| +(?![{_SURNAMES}] +{_HAN}|[男女妻夫]){_HAN})?(?!\w)"  # zh only
)
_WORD = re.compile(
    r"[(\[【](?P<aside>[^()\[\]【】]*)[)\]】]|[A-Za-zÀ-ɏ]+(?:[ .'’-]+[A-Za-zÀ-ɏ]+)+"
    r"|[^\s,;:|、。/\\+&()\[\]【】~_\"'“”—-]+"
)


@dataclass(frozen=True, slots=True)
class Mention:
    """A word that is, or may be, somebody's name."""

    word: str
    readings: tuple[tuple[str, ...], ...] = ()
    """If the word is doubtful, the names that it may stand for."""

    def doubt(self) -> Mention:
        """Return this mention as one that staff must confirm."""
        return self if self.readings else Mention(self.word, ((self.word,),))


@dataclass(slots=True)
class NameCell:
    """What a cell or line says about people."""

    mentions: list[Mention] = field(default_factory=list)
    phones: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    """Everything else but relations and labels. One in brackets after a name begins with that name."""

    @property
    def has_name(self) -> bool:
        """Whether it certainly names somebody."""
        return any(not mention.readings for mention in self.mentions)


def read_names(text: str) -> NameCell:
    """Return the people, phones and remarks in a text, however they are separated."""
    text = normalize_width(standardize_characters(clean_line(re.sub("[\r\n\t]+", ",", text))))
    cell = NameCell(phones=PHONE.findall(text))
    if cell_types.says_none(text):
        return cell
    if _NOBODY.fullmatch(closed := text.replace(" ", "")) and len(closed) < 4:
        return NameCell(remarks=[closed])
    text = _SPREAD_NAME.sub(lambda name: name[0].replace(" ", ""), PHONE.sub(",", text))
    for token in _WORD.finditer(text):
        if token["aside"] is None:
            _add_word(cell, token[0].strip(".·"))
        else:
            _add_aside(cell, token["aside"])
    return cell


def _add_word(cell: NameCell, word: str) -> None:
    simplified = to_simplified(word)
    labelled = _LABELLED.fullmatch(word)
    if remark := _ABSENT.search(simplified) or _SOLD.search(simplified):
        is_age = remark[0].endswith("岁") and not remark.start() and cell.mentions  # zh only
        cell.remarks.append(cell.mentions[-1].word + word if is_age else word)
        rest = word[: remark.start()] or word[remark.end() :]
        cell.mentions += [Mention(rest)] if is_name(rest) else []
    elif not word or _FILLER.fullmatch(simplified):
        return
    elif "." in word and all(map(cell_types.is_usual_name, word.split("."))):
        cell.mentions += map(Mention, word.split("."))
    elif _NOBODY.fullmatch(simplified) or _AND_OTHERS.fullmatch(simplified):
        cell.remarks.append(word)
    elif is_name(word) and not word.endswith("等"):  # zh only
        cell.mentions.append(Mention(word))
    elif labelled and is_name(labelled[1]) and not _TWO_SURNAMES.match(word):
        cell.mentions.append(Mention(labelled[1]))
        cell.remarks += [word] if labelled[2] else []
    else:
        _add_doubtful_word(cell, word)


def _add_doubtful_word(cell: NameCell, word: str) -> None:
    """Add a word that may be several names, a rare one or none. After a name, what looks like none is a remark."""
    divided = _divide_names(word)
    usual = [names for names in divided if all(map(cell_types.is_usual_name, names))][:3]
    whole = [(word,)] if _is_valid(word) else []
    if len(usual) == 1 and len("".join(usual[0])) < len(word):  # joined by "and"
        cell.mentions += map(Mention, usual[0])
    elif not cell.mentions or (whole and (len(word) < 4 or _SHORT_NAME.match(word))) or "*" in word:
        readings = [*usual, *whole] if usual else [*whole, *divided[:3]]
        cell.mentions.append(Mention(word, tuple(readings) or ((),)))
    else:
        cell.remarks.append(word)


def _add_aside(cell: NameCell, aside: str) -> None:
    """Read what stands in brackets. A name there may be a second person's, or another name of the first."""
    inner = read_names(aside)
    last_name = cell.mentions[-1].word if cell.mentions else ""
    for mention in inner.mentions:
        if mention.readings:
            cell.remarks.append(mention.word)
        else:
            cell.mentions.append(mention.doubt())
    cell.remarks += [last_name + remark if _ABSENT.fullmatch(remark) else remark for remark in inner.remarks]


def is_name(word: str) -> bool:
    """Return whether a word can only be one person's full name."""
    name = to_simplified(word)
    if _NO_FULL_NAME.search(name) or _NOBODY.fullmatch(name) or _FILLER.fullmatch(name):
        return False
    if _SHORT_NAME.fullmatch(name) or (_TWO_SURNAMES.fullmatch(name) and not _SHORT_NAME.fullmatch(name[2:])):
        return True
    is_transcribed = re.search(f"{_HAN}[·•・‧.]{_HAN}|^[A-Za-zÀ-ɏ]+[ .'’-]|^[가-힣]{{2,4}}$", name)
    return bool(is_transcribed) and _is_valid(word)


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
        if _SHORT_NAME.fullmatch(to_simplified(word[:end])) and word[end - 1] not in "及与":  # zh only
            for rest in dict.fromkeys((word[end:], re.sub("^[和及与]", "", word[end:]))):  # zh only
                tails = [(rest,)] if is_name(rest) else []
                readings += [(word[:end], *tail) for tail in (*tails, *_divide_names(rest))]
    return readings


def may_be_remark(name: str) -> bool:
    """Return whether a name could as well be an ordinary word: two characters, the first a very rare surname."""
    return len(name) == 2 and to_simplified(name)[0] not in _SURNAMES[:_FREQUENT]


def may_name_somebody(remark: str) -> bool:
    """Return whether a remark mentions a relative or tenant by name."""
    return _SOMEBODY.search(remark) is not None


def find_absent(names: Sequence[str], remark: str) -> list[str] | None:
    """Return whom a remark calls dead, gone or under age; None if it may mean any of them, or somebody else."""
    remark = to_simplified(remark[:200])
    if not (_ABSENT.search(remark) or _SOLD.search(remark)):
        return []
    subject = re.sub(r"[\W\d]|[于年月日]", "", _ABSENT.sub("", remark, count=1))  # zh only
    if not subject:
        return [*names] if len(names) == 1 else None
    return [name for name in names if to_simplified(name).replace("于", "") == subject] or None  # zh only
