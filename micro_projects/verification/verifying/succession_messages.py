"""Chinese and English messages about successor logs and key rotation, merged into `messages`."""

from __future__ import annotations

from collections.abc import Mapping

SUCCESSION: Mapping[str, tuple[str, str]] = {
    "begun_elsewhere": (
        "说的是接续日志%(log)s，却不是紧接着它的那本日志的第一条",
        "says that it continues log %(log)s, and is not the first entry of the log next after it",
    ),
    "log_unsigned": (
        "日志%(log)s据称还没有签过名，它的内容没有核对",
        "log %(log)s is said to have no signed head: nothing in it was checked",
    ),
    "no_handover": (
        "签名的不是您已知的那把钥匙；日志自称换过钥匙，但这里没有交接的证明。请重新下载证据包，或者用新贴出的公示单核对",
        "the key that you know did not sign it; the log says that its key was replaced, and nothing here proves that. "
        "Download the bundle again, or check against a newer printed notice",
    ),
    "other_log": ("是另一本日志的检查点：%(origin)s", "is the checkpoint of another log: %(origin)s"),
    "predecessor_missing": ("它所接续的日志%(log)s不在这里", "log %(log)s, which it continues, is not here"),
    "predecessor_root": (
        "所称前一本日志在第%(size)s条时的根不对",
        "names another root of the log before at %(size)s entries",
    ),
    "signed_lost": (
        "日志%(log)s签过名的第%(first)s到%(last)s条不在这里；同样序号的条目，不能证明就是当时签的",
        "entries %(first)s to %(last)s that log %(log)s signed are not here; any with their numbers are not shown to "
        "be those",
    ),
    "unsigned_missing": (
        "日志%(log)s第%(first)s到%(last)s条不在它最后的检查点之内，不在这里；查出的问题是不是因为缺了它们，要另行查明",
        "entries %(first)s to %(last)s of log %(log)s lie beyond its last checkpoint and are not here; whether they "
        "account for a fault has to be found out otherwise",
    ),
    "unsigned_named": (
        "日志%(log)s第%(first)s到%(last)s条不在它最后的检查点之内：只能证明新日志开始以后没有改过",
        "entries %(first)s to %(last)s of log %(log)s lie beyond its last checkpoint: they are shown to be unchanged "
        "only since the next log began",
    ),
}
REACH: Mapping[str, tuple[str, str]] = {
    "only_hashes": (
        "证据包只有日志的一部分，有没有漏掉该有的条目（比如最后一笔付款、一件异议），单凭它看不出来；"
        "要查这一点，请对系统的网址运行 verify。",
        "Whether an entry that belongs here was left out (a last payment, an objection) cannot be told from a part "
        "of the log: for that, run verify on the application's address.",
    ),
    "unsigned_missing": (
        "旧日志有从未签名的条目不在这里（见上），问题可能由此而来，也可能不是；请到系统的网页上逐条查看，另找凭证核实。",
        "Entries that an old log never signed are not here (see above) and may or may not account for that: read "
        "them on the application's pages, and ask for other evidence of them.",
    ),
}
"""Caveats appended to the verdict, by the code of the report line that triggers them."""
