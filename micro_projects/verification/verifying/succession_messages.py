"""Chinese and English messages about successor logs and key rotation, merged into `messages`."""

from __future__ import annotations

from collections.abc import Mapping

SUCCESSION: Mapping[str, tuple[str, str]] = {
    "begun_elsewhere": (
        "标注为接续日志%(log)s，但并非下一本日志的第一条",
        "claims to continue log %(log)s, but is not the first entry of the next log",
    ),
    "log_unsigned": (
        "日志%(log)s标注为尚未签名，其内容未经核对",
        "log %(log)s is marked as not yet signed, so it was not checked",
    ),
    "no_handover": (
        "签名与您已知的公钥不符；日志称密钥已更换，但缺少交接证明。请重新下载证据包，或使用新张贴的公示单核对",
        "is not signed by the key you know. The log says its key was replaced, but the proof is missing. "
        "Download the bundle again, or check against a newer printed notice",
    ),
    "not_moved": (
        "标注为因更换网址而接续日志%(log)s，但两本日志的网址相同",
        "claims to continue log %(log)s after a change of address, but both logs have the same address",
    ),
    "other_log": ("是另一本日志的检查点：%(origin)s", "is the checkpoint of another log: %(origin)s"),
    "predecessor_missing": ("缺少所接续的日志%(log)s", "continues log %(log)s, which is missing"),
    "predecessor_root": (
        "所记录的上一本日志校验值（截至第%(size)s条）有误",
        "gives the wrong checksum for the previous log at %(size)s entries",
    ),
    "signed_lost": (
        "缺少日志%(log)s已签名的第%(first)s到%(last)s条；即使有序号相同的条目，也无法证明是当时签名的内容",
        "signed entries %(first)s to %(last)s of log %(log)s are missing; entries with the same numbers "
        "may not be the originals",
    ),
    "unsigned_missing": (
        "日志%(log)s第%(first)s到%(last)s条未纳入最后的检查点，也未收录；所发现的问题是否与此有关，须另行查明",
        "entries %(first)s to %(last)s of log %(log)s come after its last checkpoint and are missing; "
        "check separately whether this explains any faults",
    ),
    "unsigned_named": (
        "日志%(log)s第%(first)s到%(last)s条未纳入最后的检查点，只能证明其在新日志启用后未被改动",
        "entries %(first)s to %(last)s of log %(log)s come after its last checkpoint, so the check only proves "
        "they have not changed since the next log began",
    ),
}
REACH: Mapping[str, tuple[str, str]] = {
    "only_hashes": (
        "证据包仅含部分日志，无法据此判断是否遗漏条目（如最后一笔付款或某项异议）；"
        "如需核查，请对系统网址运行 verify。",
        "The bundle holds only part of the log, so it cannot show whether an entry was left out, such as a "
        "last payment or an objection. To check, run verify on the website's address.",
    ),
    "unsigned_missing": (
        "旧日志中部分未签名的条目未收录（见上文），无法确定问题是否与此有关；请在网站上逐条查看，并通过其他凭证核实。",
        "Some unsigned entries from an old log are missing (see above), which may explain the faults. "
        "Read them on the website and ask for other evidence to confirm them.",
    ),
}
"""Caveats appended to the verdict, by the code of the report line that triggers them."""
