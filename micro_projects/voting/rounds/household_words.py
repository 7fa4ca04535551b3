"""Log messages for household rounds: the usual sentences, counting households instead of residents."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

_HOUSEHOLD_MESSAGES = (
    N_(
        "%(place)s%(year)d年第%(number)d轮居民投票已定：%(projects)d个项目，预算%(budget)s，名册%(roll)d户，"
        "从%(opens)s投到%(closes)s。"
    ),
    N_("%(round)s开始投票：名册%(roll)d户，到%(closes)s截止。"),
    N_("%(round)s到截止时有%(voted)d户投票，不到名册%(roll)d户的规定比例，延长一次，到%(closes)s截止。"),
    N_("%(round)s投票截止：名册%(roll)d户，%(voted)d户投票。选票和名册登记的指纹已在开启之前公布。"),
    N_(
        "%(round)s延长后有%(voted)d户投票，仍不到名册%(roll)d户的规定比例：选票不开启，由居民议事会逐项表决。"
    ),
    N_("%(round)s选票核对完毕：名册登记%(marks)d户，选票%(ballots)d张。"),
    N_(
        "%(round)s选票核对完毕：名册登记%(marks)d户，选票%(ballots)d张；有差异，已书面说明，计票后再证明能不能改变结果。"
    ),
    N_(
        "居民投票选出%(winners)d个项目，共%(spent)s，预算%(budget)s；收到选票%(ballots)d张，名册%(roll)d户，投票编号%(round)s。"
        "对结果有异议的，可以在公示期内提出。"
    ),
)
IN_HOUSEHOLDS = {text.replace("户", "人"): text for text in _HOUSEHOLD_MESSAGES}
"""Message id that counts residents → the one that counts households."""
