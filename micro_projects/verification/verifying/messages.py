"""The verifier's Chinese and English messages. It has its own table because it runs without the catalogues."""

from __future__ import annotations

import os
from collections.abc import Mapping

from micro_projects.verification.verifying.council_messages import COUNCIL
from micro_projects.verification.verifying.figure_messages import FIGURES
from micro_projects.verification.verifying.readable_messages import READABLE
from micro_projects.verification.verifying.succession_messages import REACH, SUCCESSION

LANGUAGES = ("zh", "en")

WORDS: Mapping[str, tuple[str, str]] = {
    # unreadable input
    "bomb": ("解压后大得不合常理，不予读取", "unpacks to far more than it says or may"),
    "cannot_open": ("打不开", "cannot be opened"),
    "encrypted": ("加了密，读不了", "is encrypted"),
    "file_added": (
        "电脑打开或压缩文件夹时会自己加上这样的文件，证据包里本来没有；请删掉它，或者直接核对下载的ZIP文件",
        "a computer adds such a file to a folder that it shows or packs, and no bundle has one; delete it, or check "
        "the ZIP as it was downloaded",
    ),
    "file_too_large": (
        "文件%(size)s字节，超过上限%(most)s",
        "a file of %(size)s bytes; at most %(most)s are read",
    ),
    "index_name": ("公开条目的文件名不是序号", "a disclosure's file is not named by its index"),
    "link": ("是链接或设备，不是普通文件", "is a link or a device, not a file"),
    "list_too_long": ("文件目录过长，上限%(most)s字节", "its list of files is longer than %(most)s bytes"),
    "log_name": ("日志编号不合规定", "not the id of a log"),
    "log_too_long": ("日志超过%(most)s条，本程序读不了", "a log of more than %(most)s entries"),
    "malformed": ("“%(key)s”缺失或格式不对", "“%(key)s” is missing or not of its form"),
    "method": ("压缩方式%(method)s不能读", "packed by method %(method)s, which is not read"),
    "no_logs": ("没有日志，或多于%(most)s本", "no logs in it, or more than %(most)s"),
    "no_manifest": (
        "最上一层没有 manifest.json，不是证据包；请核对下载的ZIP文件本身，或者 manifest.json 所在的文件夹",
        "no manifest.json at its top: not an evidence bundle; check the ZIP as it was downloaded, or the folder "
        "that holds manifest.json",
    ),
    "not_a_zip": ("不是完整的ZIP文件；请重新下载", "not a whole ZIP file; download it again"),
    "path_long": ("路径过长或层次过深", "a path that is too long or too deep"),
    "path_outside": ("路径指向证据包之外", "a path that leads outside"),
    "path_signs": (
        "路径里有不允许的字符；如果重新压缩过，请核对下载的ZIP文件本身",
        "a path with characters that are not allowed; if it was packed again, check the ZIP as it was downloaded",
    ),
    "path_twice": ("同一路径出现两次（或只差大小写）", "the same path twice (or differing in case only)"),
    "too_large": ("总量超过%(most)s字节", "more than %(most)s bytes in all"),
    "too_many_files": ("文件超过%(most)s个", "more than %(most)s files"),
    "too_much": ("公开内容超过%(most)s字节，本程序读不了", "disclosures of more than %(most)s bytes"),
    "version": ("版本%(version)s，本程序只读版本1", "version %(version)s; only version 1 is read"),
    "known_unreadable": (
        "读不懂这个检查点；请给出检查点文件、“条数:根哈希”或公示单二维码的完整网址",
        "not a checkpoint: give a note's file, SIZE:ROOTHEX, or the full URL from a notice's QR code",
    ),
    "unexpected": ("检查中断（%(kind)s），不能算通过", "the check broke off (%(kind)s); nothing is passed"),
    # URLs
    "no_answer": ("没有应答（%(kind)s）", "no answer (%(kind)s)"),
    "no_httpx": (
        "读取网址需要安装 httpx；也可以下载证据包后检查",
        "reading an address needs httpx; or download the bundle and check that",
    ),
    "not_now": (
        "服务器现在不能应答（状态%(status)s），没有核对完；请稍后再核对",
        "the server cannot answer now (status %(status)s), so the check was not finished; check again later",
    ),
    "redirected": ("转到了别的网站，不予跟随", "leads to another site, which is not followed"),
    "status": ("应答状态%(status)s", "answered with status %(status)s"),
    "no_file_list": ("网址没有文件清单，逐个文件核对不适用", "an address has no list of its files"),
    # files
    "damaged": ("文件损坏", "is damaged"),
    "file_hash": ("内容与 manifest.json 里的哈希不符", "is not what manifest.json names"),
    "file_more": ("manifest.json 没有这个文件", "is not named in manifest.json"),
    "left_out": (
        "证据包里没有这个文件：被拿掉了，或者生成它的版本较早；请重新下载",
        "is not in the bundle: it was taken out, or an earlier version made none; download again",
    ),
    "manifest_log": ("关于日志%(log)s的条数或根与检查点不符", "says another size or root of log %(log)s"),
    "manifest_of": ("“%(of)s”在公开条目里找不到", "no disclosure is about “%(of)s”"),
    "missing": ("文件缺失", "is missing"),
    "not_canonical": ("不是规范的JSON写法", "is not canonical JSON of the known keys"),
    # signature
    "bad_checkpoint": ("不是检查点", "is not a checkpoint"),
    "bad_cosignature": ("见证人%(witness)s的签名不对", "the cosignature of %(witness)s is wrong"),
    "bad_key": ("有一行不是公钥", "a line of it is not a verifier key"),
    "bad_signature": ("签名不是这本日志的公钥所签", "is not signed by the log's key"),
    "bad_witness_key": ("不是见证人的公钥", "is not a witness's key"),
    "no_cryptography": (
        "这里不能核对签名：没有安装 cryptography",
        "signature cannot be checked here: cryptography is not installed",
    ),
    "no_key": ("没有公钥", "holds no key"),
    "other_origin": ("签名的公钥不叫%(origin)s", "is signed by a key that is not named %(origin)s"),
    "unknown_witness": (
        "有见证人%(witness)s的签名；没有用 --witness 给出其公钥，不能核对",
        "cosigned by %(witness)s, whose key was not given with --witness",
    ),
    # root
    "bad_proof": ("包含证明不成立", "the proof does not lead to the root"),
    "other_root": (
        "由全部叶子哈希算出的根与检查点不符（%(size)s条）",
        "the root over all %(size)s leaf hashes is another one",
    ),
    "tile_length": ("长度不对", "is not of its length"),
    "tile_other": ("与下层哈希算出的不符", "is not what the leaves below it make"),
    # leaf
    "beyond": ("序号超出检查点（%(size)s条）", "is beyond the checkpoint, which has %(size)s entries"),
    "elsewhere": ("自称是日志%(log)s第%(index)s条", "says it is entry %(index)s of log %(log)s"),
    "entry_keys": ("条目的键不对：%(keys)s", "its entry has other keys: %(keys)s"),
    "entry_not_canonical": ("条目不是规范的JSON", "its entry is not canonical JSON under the profile"),
    "no_leaves": ("缺少日志的哈希，无法对照", "the log's hashes are not there to compare with"),
    "only_hashes": (
        "共%(size)s条，其中%(here)s条在这里；其余只有哈希，内容不能核对",
        "%(here)s of %(size)s entries are here; of the others only the hashes",
    ),
    "other_leaf": ("与日志第%(index)s条的叶子哈希不符", "does not hash to leaf %(index)s of the log"),
    "twice": ("第%(index)s条出现两次", "entry %(index)s is there twice"),
    # content
    "manifest_not_canonical": ("内容清单不是规范的JSON", "its manifest is not canonical JSON"),
    "other_content": ("内容清单与条目里的哈希不符", "its manifest is not the entry's content"),
    "other_part": ("部分“%(part)s”与清单里的哈希不符", "part “%(part)s” is not what the manifest says"),
    "part_elsewhere": ("文件被指到别处：%(file)s", "its file is said to be elsewhere: %(file)s"),
    "part_gone": ("部分“%(part)s”缺失，也没有遮盖记录", "part “%(part)s” is gone and no redaction names it"),
    "part_media": ("部分“%(part)s”的类型与清单不符", "part “%(part)s” is of another media type"),
    "part_more": ("部分“%(part)s”不在清单里", "part “%(part)s” is not in the manifest"),
    "part_redacted": ("部分“%(part)s”已按规定遮盖", "part “%(part)s” was redacted; a redaction says why"),
    "redaction_ahead": ("遮盖了还没有公开的第%(index)s条", "redacts entry %(index)s, which came later"),
    "redaction_offices": ("遮盖没有两个部门共同决定", "was not decided by two offices"),
    # consistency
    "forked": (
        "与已知的检查点（%(known)s条）不是同一本日志：历史被改写",
        "does not extend the known checkpoint of %(known)s entries: history was rewritten",
    ),
    "known_log_missing": ("没有已知检查点所说的日志%(log)s", "the log %(log)s you know of is not in it"),
    "key_unproved": (
        "公钥是随这份材料来的，单凭它不能证明这是真的日志：谁都能用自己的钥匙另做一份。"
        "请把公钥指纹%(fingerprint)s和公示单上印的对照，或用 --at-least 给出公示单二维码里的地址",
        "the key came with what was checked and proves nothing by itself: anybody can sign another log with a key "
        "of their own. Compare its fingerprint %(fingerprint)s with the one printed on a notice, or give the "
        "URL in a notice's QR code as --at-least",
    ),
    "known_other_key": (
        "已知的检查点不是这些公钥签的",
        "the checkpoint you know was not signed by any of these keys",
    ),
    "no_keys_read": ("没有读到公钥，公钥指纹未核对", "no key was read, so its fingerprint was not compared"),
    "nothing_known": (
        "没有用 --at-least 给出已知的检查点，不能排除这是一份旧日志",
        "no known checkpoint was given with --at-least: an old log would not be noticed",
    ),
    "older": (
        "只有%(size)s条，您已知的检查点有%(known)s条：这是旧日志",
        "has %(size)s entries, the checkpoint you know has %(known)s: an old log was replayed",
    ),
    **SUCCESSION,
    "sheet_content": ("与纸上的内容哈希不符", "is not what the printed notice says"),
    "sheet_entry_missing": (
        "纸上的第%(index)s条不在这里",
        "entry %(index)s of the printed notice is not here",
    ),
    "sheet_key": (
        "没有公钥的指纹是纸上的%(fingerprint)s",
        "no key has the printed notice's fingerprint %(fingerprint)s",
    ),
    # corrections
    "corrected_missing": ("被更正的第%(index)s条不在这里", "entry %(index)s, which it corrects, is not here"),
    "corrected_alone": (
        "这项更正没有第二个人确认",
        "this correction was not confirmed by a second person",
    ),
    "other_subject": (
        "更正的第%(index)s条说的是别的事",
        "corrects entry %(index)s, which is of another subject",
    ),
    "points_ahead": ("更正指向后面的第%(index)s条", "corrects entry %(index)s, which is not before it"),
    # facts
    "more": ("另有%(count)s处", "and %(count)s more"),
    "no_facts": ("机读内容缺失或不可信，不能核对", "its facts are redacted or not what was hashed"),
    "rests_withheld": ("所依据的条目缺少机读内容", "rests on facts that are not here"),
    "older_rules": ("按当时的规则公开，还没有这一项", "was disclosed under earlier rules, without this"),
    # period and gate
    "calendar_twice": (
        "日历版本%(version)s有两种内容",
        "calendar version %(version)s was disclosed in two ways",
    ),
    "gate_early": (
        "公示%(notice)s在规定时间%(gate)s之前放行",
        "notice %(notice)s was released before %(gate)s",
    ),
    "paid_early": (
        "公示%(notice)s生效以前就付了款",
        "a payment was made before notice %(notice)s took effect",
    ),
    "gate_unknown": (
        "公示%(notice)s的放行时间没有公开，不能核对",
        "the gate's time of notice %(notice)s is not disclosed here",
    ),
    "held": (
        "公示%(notice)s放行时，异议%(objection)s还没有了结",
        "notice %(notice)s was released while objection %(objection)s held it",
    ),
    "letter_box": (
        "称公示%(notice)s的意见箱已核对，日志里此前没有这一条",
        "says the letter box of notice %(notice)s was confirmed; no entry before says so",
    ),
    "no_calendar": (
        "日历版本%(version)s不在这里，期限不能重算",
        "calendar version %(version)s is not here: not recomputable",
    ),
    "no_notice": ("公示%(notice)s不在这里", "notice %(notice)s is not here"),
    "no_zone": (
        "这台机器没有时区“%(zone)s”的资料；请安装 tzdata 后再核对",
        "this machine does not know the time zone %(zone)s; install tzdata and check again",
    ),
    "provisional": ("“日历未定”的说明不对", "says wrongly whether the calendar is provisional"),
    "period_skipped": ("实施细则应有公示期，却没有", "these rules needed a notice period, but had none"),
    "no_earlier_rules": (
        "这一批沿用的实施细则，其公示和生效记录不在这里",
        "the notice that put these repeated rules into effect is not here",
    ),
    "no_box_rule": (
        "这份公示按不设意见箱计算生效时间，它所依据的实施细则不在这里",
        "this notice assumes that there is no objection box, and the rules that say so are not here",
    ),
    "shortened": ("延长后反而提前结束", "an extension that ends sooner"),
    "time_not_disclosed": ("没有公开“%(what)s”，不能核对", "“%(what)s” is not disclosed: not recomputable"),
    "time_wrong": (
        "“%(what)s”写的是%(said)s，重算是%(right)s",
        "“%(what)s” says %(said)s; counted again it is %(right)s",
    ),
    # lot
    "drawn_before": (
        "这次抽签在之前的日志里已有另一个结果（%(first)s），无法判断哪个算数",
        "has another result in an earlier log (%(first)s); which one holds cannot be told",
    ),
    "drawn_twice": (
        "同一次抽签抽了两遍，前一遍见%(first)s",
        "the same lot was drawn twice; before: %(first)s",
    ),
    "lot_root": (
        "抽签用的根不是日志在第%(size)s条时的根",
        "was not drawn over the log's root at %(size)s entries",
    ),
    "not_drawn": ("签还没有抽", "is not drawn yet"),
    "not_prepared": ("抽签名单的公开不在这里", "the disclosure of its population is not here"),
    "number_early": (
        "在约定的公开号码产生（%(due)s）之前抽签",
        "was drawn before its number was due, %(due)s",
    ),
    "number_known": (
        "公布名单时约定的号码已经产生（%(due)s）",
        "its number was due (%(due)s) before its population",
    ),
    "population": ("名单的哈希不对", "its population has another hash"),
    "redrawn": ("重新抽签得到别的顺序", "drawn again it gives another order"),
    # draw
    "picked": ("照名额重新抽取得到别的人", "drawn again by its quotas it gives others"),
    "quotas": ("每格名额不是名单的比例", "its quotas are not the population's shares"),
    "small_cells": ("有的分格不到5人", "it has cells of fewer than five people"),
    # evaluation
    "asked_others": (
        "称请了%(said)s人回答，抽签请的是%(asked)s人",
        "says that %(said)s were asked; the lot's first were %(asked)s",
    ),
    "few_shown": (
        "回答不到%(least)s人的不应公布比例，够了的应当公布",
        "shows what fewer than %(least)s answered, or hides what enough did",
    ),
    "judged": ("照它自己的数字，结论不是这样", "by its own figures it comes to another result"),
    "not_the_first": ("请的不是抽签顺序里最前面的人", "did not ask the first of the lot's order"),
    "other_rule": (
        "“%(what)s”写的是%(said)s，本年度实施细则定的是%(right)s",
        "“%(what)s” says %(said)s; the rule pack of its cycle says %(right)s",
    ),
    "other_interval": (
        "推算范围应为万分之%(low)s到%(high)s",
        "its interval should be %(low)s to %(high)s hundredths of a per cent",
    ),
    "seated_other": ("照规则重新排位得到别的人", "seated again by the rules it gives others"),
    **COUNCIL,
    **FIGURES,
    **READABLE,
}

CHECKS: Mapping[str, tuple[str, str]] = {
    "files": ("文件", "files"),
    "signature": ("签名", "signature"),
    "root": ("根哈希", "root"),
    "leaf": ("条目", "leaf"),
    "content": ("内容", "content"),
    "consistency": ("前后一致", "consistency"),
    "corrections": ("更正", "corrections"),
    "period": ("公示期", "period"),
    "gate": ("放行", "gate"),
    "lot": ("抽签", "lot"),
    "draw": ("抽取参加人", "drawing participants"),
    "seats": ("监督员就位", "seating supervisors"),
    "council": ("议事会记名表决", "named council votes"),
    "tally": ("计票", "tally"),
    "ledger": ("账簿", "ledger"),
    "quotation": ("报价", "quotation"),
    "payment": ("付款", "payment"),
    "evaluation": ("居民评价", "evaluation"),
    "readable": ("供人阅读的文件", "readable files"),
}
FRAME: Mapping[str, tuple[str, str]] = {
    "cannot": ("不能核对", "cannot be checked"),
    "checked": ("核对了", "checked"),
    "clean": ("没有发现问题。", "No fault found."),
    "clean_but": (
        "没有发现问题；有%(count)d处不能核对，见上。",
        "No fault found; could not be checked: %(count)d, see above.",
    ),
    "clean_unproved": (
        "没有发现自相矛盾的地方；但公钥没有和别处的对照过，还不能证明这就是真的日志。有%(count)d处不能核对，见上。",
        "No contradiction found, but the key was not compared with anything from elsewhere: this is not shown to be "
        "the real log. Could not be checked: %(count)d, see above.",
    ),
    "partly_verified": (
        "只核对了一部分：已签名的条目相互一致；有%(count)d处不能核对，见上。",
        "Only partly verified: the signed entries are consistent. Could not be checked: %(count)d, see above.",
    ),
    "unauthenticated": (
        "这些文件未经认证，可能被改过，不能作为依据：%(files)s。",
        "These files are NOT authenticated and may have been altered; do not rely on them: %(files)s.",
    ),
    "faults": ("发现%(count)d处问题。", "Faults found: %(count)d."),
    "log": (
        "日志%(log)s：%(size)s条，其中%(seen)s条在这里，根%(root)s",
        "log %(log)s: %(size)s entries, %(seen)s of them here, root %(root)s",
    ),
    "unreadable": ("读不了", "unreadable"),
    **REACH,
}


def choose_language(asked: str | None) -> str:
    """Return the language `asked` if supported; otherwise `en` for an English locale and `zh` for any other."""
    if asked in LANGUAGES:
        return asked
    names = ("LC_ALL", "LC_MESSAGES", "LANG")
    locale = next((value for name in names if (value := os.environ.get(name))), "")
    return "en" if locale.lower().startswith("en") else "zh"


def format_message(
    table: Mapping[str, tuple[str, str]], code: str, language: str, facts: Mapping[str, str | int]
) -> str:
    """Return the message `code` from `table` in `language`, filled with terminal-safe `facts`."""
    safe_facts = {
        name: printable(value) if isinstance(value, str) else value for name, value in facts.items()
    }
    return table[code][LANGUAGES.index(language)] % safe_facts


def printable(text: str, most: int = 200) -> str:
    """Return `text` cut to `most` characters, with newlines and terminal control characters escaped."""
    truncated = text if len(text) <= most else text[:most] + "…"
    return "".join(char if char.isprintable() else f"\\u{ord(char):04x}" for char in truncated)
