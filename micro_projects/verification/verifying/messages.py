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
    "bomb": ("解压后大小异常，不予读取", "is larger than declared or allowed when unzipped"),
    "cannot_open": ("无法打开", "cannot be opened"),
    "encrypted": ("文件已加密，无法读取", "is encrypted"),
    "file_added": (
        "该文件由电脑在打开或压缩文件夹时自动生成，不属于证据包；请将其删除，或直接核对下载的ZIP文件",
        "was added by a computer when the folder was opened or zipped; delete it, or check the ZIP as it "
        "was downloaded",
    ),
    "file_too_large": ("文件%(size)s字节，超过上限%(most)s", "is %(size)s bytes, over the limit of %(most)s"),
    "index_name": ("公开条目的文件名不是序号", "a disclosure's file is not named by its index"),
    "link": ("是链接或设备，不是普通文件", "is a link or a device, not a file"),
    "list_too_long": ("文件目录过长，上限%(most)s字节", "its list of files is longer than %(most)s bytes"),
    "log_name": ("日志编号无效", "is not a valid log ID"),
    "log_too_long": ("日志超过%(most)s条，无法读取", "the log exceeds the limit of %(most)s entries"),
    "malformed": ("“%(key)s”缺失或格式有误", "“%(key)s” is missing or in the wrong format"),
    "method": ("不支持压缩方式%(method)s", "compression method %(method)s is not supported"),
    "no_logs": ("没有日志，或多于%(most)s本", "contains no logs, or more than %(most)s"),
    "no_manifest": (
        "最上一层没有 manifest.json，不是证据包；请核对下载的ZIP文件本身，或者 manifest.json 所在的文件夹",
        "no manifest.json at its top: not an evidence bundle; check the ZIP as it was downloaded, or the folder "
        "that holds manifest.json",
    ),
    "not_a_zip": ("不是完整的ZIP文件；请重新下载", "is not a complete ZIP file; download it again"),
    "path_long": ("路径过长或层次过深", "the path is too long or too deep"),
    "path_outside": ("路径指向证据包之外", "the path leads outside the bundle"),
    "path_signs": (
        "路径里有不允许的字符；如果重新压缩过，请核对下载的ZIP文件本身",
        "a path with characters that are not allowed; if it was packed again, check the ZIP as it was downloaded",
    ),
    "path_twice": ("同一路径出现两次（或只差大小写）", "the same path twice (or differing in case only)"),
    "too_large": ("总量超过%(most)s字节", "more than %(most)s bytes in all"),
    "too_many_files": ("文件超过%(most)s个", "more than %(most)s files"),
    "too_much": ("公开内容超过%(most)s字节，无法读取", "the disclosures exceed the limit of %(most)s bytes"),
    "version": (
        "不支持版本%(version)s，仅支持版本1",
        "uses version %(version)s, but only version 1 is supported",
    ),
    "known_unreadable": (
        "无法识别该检查点；请提供检查点文件、“条数:根哈希”或公示单二维码的完整网址",
        "not a checkpoint: give a checkpoint file, SIZE:ROOTHEX, or the full URL from a notice's QR code",
    ),
    "unexpected": (
        "核对中断（%(kind)s），未通过",
        "the check stopped unexpectedly (%(kind)s) and did not pass",
    ),
    # URLs
    "no_answer": ("没有应答（%(kind)s）", "no answer (%(kind)s)"),
    "no_httpx": (
        "读取网址需要安装 httpx；也可以下载证据包后检查",
        "reading an address needs httpx; or download the bundle and check that",
    ),
    "not_now": (
        "服务器暂时无法响应（状态%(status)s），核对未完成；请稍后再核对",
        "the server cannot answer now (status %(status)s), so the check was not finished; check again later",
    ),
    "redirected": ("网址跳转至其他网站，已停止访问", "redirects to another site, which was not opened"),
    "status": ("应答状态%(status)s", "answered with status %(status)s"),
    "no_file_list": ("网址不提供文件清单，无法逐个核对文件", "a website has no file list to check"),
    # files
    "damaged": ("文件损坏", "is damaged"),
    "file_hash": ("内容与 manifest.json 中的校验值不符", "does not match its checksum in manifest.json"),
    "file_more": ("manifest.json 未列出该文件", "is not listed in manifest.json"),
    "left_out": (
        "证据包缺少该文件，可能已被删除或由旧版本生成；请重新下载",
        "was removed, or the bundle was made by an earlier version; download it again",
    ),
    "manifest_log": (
        "日志%(log)s的条数或校验值与检查点不符",
        "the size or checksum of log %(log)s does not match the checkpoint",
    ),
    "manifest_of": ("公开条目中未找到“%(of)s”", "no disclosure is about “%(of)s”"),
    "missing": ("文件缺失", "is missing"),
    "not_canonical": ("不是规范的JSON写法", "is not canonical JSON of the known keys"),
    # signature
    "bad_checkpoint": ("不是检查点", "is not a checkpoint"),
    "bad_cosignature": ("见证人%(witness)s的签名无效", "the signature of witness %(witness)s is not valid"),
    "bad_key": ("有一行不是公钥", "contains a line that is not a public key"),
    "bad_signature": ("签名与该日志的公钥不符", "is not signed by the log's key"),
    "bad_witness_key": ("不是见证人的公钥", "is not a witness's key"),
    "no_cryptography": (
        "这里不能核对签名：没有安装 cryptography",
        "signature cannot be checked here: cryptography is not installed",
    ),
    "no_key": ("没有公钥", "holds no key"),
    "other_origin": ("签名公钥的名称不是%(origin)s", "is signed by a key that is not named %(origin)s"),
    "unknown_witness": (
        "有见证人%(witness)s的签名；没有用 --witness 给出其公钥，不能核对",
        "cosigned by %(witness)s, whose key was not given with --witness",
    ),
    # root
    "bad_proof": ("包含证明不成立", "the inclusion proof does not match the log checksum"),
    "other_root": (
        "根据全部%(size)s条记录算出的日志校验值与检查点不符",
        "the checksum of all %(size)s entries does not match the checkpoint",
    ),
    "tile_length": ("长度有误", "is the wrong length"),
    "tile_other": ("与下层校验值的计算结果不符", "does not match the checksums it is calculated from"),
    # leaf
    "beyond": ("序号超出检查点（%(size)s条）", "is beyond the checkpoint, which has %(size)s entries"),
    "elsewhere": (
        "标注为日志%(log)s第%(index)s条，与实际位置不符",
        "is wrongly labelled as entry %(index)s of log %(log)s",
    ),
    "entry_keys": ("条目字段有误：%(keys)s", "the entry has the wrong fields: %(keys)s"),
    "entry_not_canonical": ("条目不是规范的JSON", "its entry is not canonical JSON under the profile"),
    "no_leaves": ("缺少日志的校验值，无法比对", "the log's checksums are missing and cannot be compared"),
    "only_hashes": (
        "共%(size)s条，已收录%(here)s条；其余仅有校验值，无法核对内容",
        "%(here)s of %(size)s entries are included; the rest have only checksums",
    ),
    "other_leaf": ("与日志第%(index)s条的校验值不符", "does not match the checksum of log entry %(index)s"),
    "twice": ("第%(index)s条出现两次", "entry %(index)s appears twice"),
    # content
    "manifest_not_canonical": ("内容清单不是规范的JSON", "its manifest is not canonical JSON"),
    "other_content": (
        "内容清单与条目中的校验值不符",
        "its manifest does not match the checksum in the entry",
    ),
    "other_part": ("“%(part)s”部分与清单中的校验值不符", "part “%(part)s” does not match the manifest"),
    "part_elsewhere": ("文件指向其他位置：%(file)s", "points to a file in the wrong place: %(file)s"),
    "part_gone": (
        "“%(part)s”部分缺失，且无遮盖记录",
        "part “%(part)s” is missing, with no record of a redaction",
    ),
    "part_media": ("“%(part)s”部分的类型与清单不符", "part “%(part)s” has the wrong media type"),
    "part_more": ("“%(part)s”部分未列入清单", "part “%(part)s” is not in the manifest"),
    "part_redacted": (
        "“%(part)s”部分已按规定遮盖",
        "part “%(part)s” was redacted, and the reason is on record",
    ),
    "part_masked": (
        "“%(part)s”部分有文字被隐藏，已改为核对其副本；副本的措辞无法与原文比对",
        "part “%(part)s” has hidden text, so its masked copy was checked; "
        "its wording cannot be compared with the original",
    ),
    "copy_figures": (
        "“%(part)s”部分有文字被隐藏，且由较早的版本公开；副本中的数字只能与其他条目比对，请审计人员核对原文",
        "part “%(part)s” has hidden text and is from an earlier version, so the figures in its masked copy were "
        "compared only with other entries; ask an auditor to check the original",
    ),
    "other_figures": (
        "“%(part)s”部分的数字、编号或日期与最初签名的不符",
        "part “%(part)s” does not have the figures, codes and dates that were first signed",
    ),
    "copy_forbidden": ("“%(part)s”部分不得以副本代替", "part “%(part)s” may never be masked"),
    "copy_unsigned": (
        "“%(part)s”部分的副本未经日志确认",
        "the log does not sign this masked copy of part “%(part)s”",
    ),
    "copy_reversed": (
        "隐藏已经撤销，“%(part)s”部分却仍以副本代替",
        "part “%(part)s” is still masked, although its hiding was reversed",
    ),
    "hiding_unreviewed": ("隐藏%(review)s尚无他人复核", "nobody else has reviewed hiding %(review)s"),
    "redaction_ahead": ("遮盖的第%(index)s条当时尚未公开", "redacts entry %(index)s, which came later"),
    "redaction_offices": ("遮盖未经两个部门共同决定", "was not decided by two offices"),
    # consistency
    "forked": (
        "与已知的检查点（%(known)s条）不是同一本日志：历史被改写",
        "does not extend the known checkpoint of %(known)s entries: history was rewritten",
    ),
    "known_log_missing": (
        "缺少已知检查点对应的日志%(log)s",
        "log %(log)s, named in your checkpoint, is missing",
    ),
    "key_unproved": (
        "公钥由本材料自带，不足以证明日志真实：任何人均可用自己的密钥另行签署。"
        "请将公钥校验值%(fingerprint)s与公示单比对，或用 --at-least 提供公示单二维码的网址",
        "the key came with these records and proves nothing by itself: anyone can sign another log with "
        "their own key. Compare its checksum %(fingerprint)s with the one printed on a notice, or give "
        "the URL in a notice's QR code as --at-least",
    ),
    "known_other_key": (
        "已知检查点的签名与这些公钥均不符",
        "your checkpoint was not signed by any of these keys",
    ),
    "no_keys_read": ("未读取到公钥，其校验值未核对", "no key was read, so its checksum was not compared"),
    "nothing_known": (
        "没有用 --at-least 给出已知的检查点，不能排除这是一份旧日志",
        "no known checkpoint was given with --at-least: an old log would not be noticed",
    ),
    "older": (
        "只有%(size)s条，您已知的检查点有%(known)s条：这是旧日志",
        "has %(size)s entries, the checkpoint you know has %(known)s: an old log was replayed",
    ),
    **SUCCESSION,
    "sheet_content": ("与公示单上的内容校验值不符", "does not match the printed notice"),
    "sheet_entry_missing": (
        "未收录公示单所载的第%(index)s条",
        "entry %(index)s of the printed notice is not included",
    ),
    "sheet_key": (
        "公钥均与公示单上的校验值%(fingerprint)s不符",
        "no key matches the checksum %(fingerprint)s on the printed notice",
    ),
    # corrections
    "corrected_missing": (
        "未收录被更正的第%(index)s条",
        "entry %(index)s, which it corrects, is not included",
    ),
    "corrected_alone": ("该更正未经第二人确认", "this correction was not confirmed by a second person"),
    "other_subject": (
        "被更正的第%(index)s条属于其他事项",
        "corrects entry %(index)s, which is about a different subject",
    ),
    "points_ahead": ("更正指向后面的第%(index)s条", "corrects entry %(index)s, which is not before it"),
    # facts
    "more": ("另有%(count)s处", "and %(count)s more"),
    "no_facts": ("机读内容缺失或不可信，不能核对", "its data is redacted or does not match its checksum"),
    "rests_withheld": ("所依据的条目缺少机读内容", "depends on data that is not included"),
    "older_rules": ("公开时的规则尚无此项要求", "was published before the rules required this"),
    # period and gate
    "calendar_twice": (
        "日历版本%(version)s有两种内容",
        "calendar version %(version)s was disclosed in two ways",
    ),
    "gate_early": (
        "公示%(notice)s在规定时间%(gate)s之前放行",
        "notice %(notice)s was released before %(gate)s",
    ),
    "paid_early": ("公示%(notice)s生效前已付款", "a payment was made before notice %(notice)s took effect"),
    "gate_unknown": (
        "公示%(notice)s的放行时间没有公开，不能核对",
        "the release time of notice %(notice)s is not published here",
    ),
    "held": (
        "公示%(notice)s放行时，异议%(objection)s尚未办结",
        "notice %(notice)s was released while objection %(objection)s was still open",
    ),
    "letter_box": (
        "公示%(notice)s的意见箱标为已核对，但此前的日志中无此记录",
        "says the objection box for notice %(notice)s was checked, but no earlier entry records this",
    ),
    "no_calendar": (
        "未收录日历版本%(version)s，无法重算期限",
        "calendar version %(version)s is not included, so the deadline cannot be checked",
    ),
    "no_notice": ("未收录公示%(notice)s", "notice %(notice)s is not included"),
    "no_zone": (
        "本机缺少时区“%(zone)s”的数据；请安装 tzdata 后再核对",
        "this machine does not know the time zone %(zone)s; install tzdata and check again",
    ),
    "provisional": ("“日历未定”的标注有误", "the calendar is wrongly marked as provisional or final"),
    "period_skipped": ("实施细则未按规定设置公示期", "these rules needed a notice period, but had none"),
    "no_earlier_rules": (
        "未收录本批次所沿用实施细则的公示和生效记录",
        "the notice that put these repeated rules into effect is not here",
    ),
    "no_box_rule": (
        "该公示按不设意见箱计算生效时间，但未收录所依据的实施细则",
        "this notice assumes that there is no objection box, and the rules that say so are not here",
    ),
    "shortened": ("延长后的截止时间早于原定时间", "the extended period ends before the original one"),
    "time_not_disclosed": (
        "“%(what)s”未公开，无法核对",
        "“%(what)s” is not published, so it cannot be checked",
    ),
    "time_wrong": (
        "“%(what)s”记载为%(said)s，重算结果为%(right)s",
        "“%(what)s” is recorded as %(said)s but should be %(right)s",
    ),
    # lot
    "drawn_before": (
        "本次抽签在此前的日志中另有结果（%(first)s），无法判断以哪个为准",
        "has a different result in an earlier log (%(first)s), so it is unclear which applies",
    ),
    "drawn_twice": (
        "重复抽签，前一次见%(first)s",
        "the same random draw was held twice; the first is at %(first)s",
    ),
    "lot_root": (
        "抽签所用校验值与日志前%(size)s条的校验值不符",
        "the draw did not use the log checksum at %(size)s entries",
    ),
    "not_drawn": ("尚未抽签", "the draw has not been held yet"),
    "not_prepared": ("未收录抽签名单的公开记录", "the published list for the draw is not included"),
    "number_early": (
        "在约定的公开号码产生（%(due)s）之前抽签",
        "was drawn before the public random number was due (%(due)s)",
    ),
    "number_known": (
        "公布名单时约定的号码已经产生（%(due)s）",
        "the public random number was due (%(due)s) before the list was published",
    ),
    "population": ("名单的校验值不符", "the list does not match its checksum"),
    "redrawn": ("重算得出的抽签顺序不一致", "repeating the draw gives a different order"),
    # draw
    "picked": (
        "按名额重新抽取的人选不一致",
        "repeating the draw with the same quotas selects different people",
    ),
    "quotas": ("各组名额与名单中的比例不符", "the quotas do not match the proportions in the list"),
    "small_cells": ("部分分组不足5人", "some groups have fewer than five people"),
    # evaluation
    "asked_others": (
        "记载邀请%(said)s人，实际抽中%(asked)s人",
        "says that %(said)s people were invited, but the draw selected %(asked)s",
    ),
    "few_shown": (
        "回答满%(least)s人时须公布比例，不足时不得公布",
        "results must be shown if at least %(least)s people answered, and hidden otherwise",
    ),
    "judged": ("结论与所列数据不符", "the result does not match its own figures"),
    "not_the_first": ("未按抽签顺序邀请", "people were not invited in the order drawn"),
    "other_rule": (
        "“%(what)s”记载为%(said)s，实施细则规定为%(right)s",
        "“%(what)s” is recorded as %(said)s, but the batch rules say %(right)s",
    ),
    "other_interval": (
        "推算范围应为万分之%(low)s到%(high)s",
        "its interval should be %(low)s to %(high)s hundredths of a per cent",
    ),
    "seated_other": ("按规则重新确定的人选不一致", "applying the rules again selects different people"),
    **COUNCIL,
    **FIGURES,
    **READABLE,
}

CHECKS: Mapping[str, tuple[str, str]] = {
    "files": ("文件", "files"),
    "signature": ("签名", "signature"),
    "root": ("日志校验值", "log checksum"),
    "leaf": ("条目", "entry"),
    "content": ("内容", "content"),
    "consistency": ("前后一致", "consistency"),
    "corrections": ("更正", "corrections"),
    "period": ("公示期", "period"),
    "gate": ("放行", "gate"),
    "lot": ("抽签", "random draw"),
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
        "未发现矛盾，但公钥尚未与其他来源比对，不能证明日志真实。有%(count)d处不能核对，见上。",
        "No contradiction found, but the key was not compared with another source, so this may not be "
        "the real log. Could not be checked: %(count)d, see above.",
    ),
    "key_unproved": (
        "下一步：加上 --at-least '公示单二维码的网址' 再核对一次（每本日志各需一张公示单）。",
        "Next: run it again with --at-least 'URL in the QR code of a printed notice', once for each log.",
    ),
    "page_words": (
        "请重新下载证据包，或以日志条目为准，不要依据 index.html。",
        "Download the bundle again, or rely on its log entries and not on index.html.",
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
    "unreadable": ("无法读取", "unreadable"),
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
