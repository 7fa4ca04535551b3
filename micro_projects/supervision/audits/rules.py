"""Pure audit rules: dates, sample statistics and business-rule errors."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from hashlib import sha256
from math import comb

from micro_projects.community.people.independence import independent as independent
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import N_, Refusal

LONGEST_TERM = timedelta(days=366)
"""The furthest ahead an audit's end may be set. A longer audit needs a public extension."""
HEARING_DAYS = 10
"""The working days that audited staff have to respond to the draft."""
CONFIDENCE = 95
"""The confidence level of sample statistics, in percent."""
TOLERABLE = 5
"""The exception rate, in percent, that the suggested sample size detects with `CONFIDENCE`."""
HEARD_ARE = ("officer", "worker", "district")
"""The roles heard on a draft report, if held in, above or below the audited area."""
OUTCOMES = {"clean": N_("未发现问题"), "exception": N_("存在例外事项"), "unseen": N_("无法核实")}
KEPT = {"kept": N_("整改持续有效"), "relapsed": N_("问题再次出现")}

NO_AUDIT = Refusal("no_audit", N_("未找到该审计。"), N_("请从审计列表中选择。"), 404)
NO_SAMPLE = Refusal("no_sample", N_("未找到该次抽样。"), N_("请从审计页重新打开。"), 404)
NO_FINDING = Refusal("no_finding", N_("该发现事项不属于本次审计。"), N_("请从审计页重新选择。"), 404)
BACKWARDS = Refusal(
    "backwards",
    N_("审计期间的开始日期晚于截止日期，或截止日期晚于今天。"),
    N_("请核对起止日期，截止日期不得晚于今天。"),
    422,
)
TERM_WRONG = Refusal(
    "term_wrong",
    N_("审计结束日期无效。"),
    N_("请填写自明天起一年内的日期。如需更长时间，可在到期前延长。"),
    422,
)
ONLY_LONGER = Refusal("only_longer", N_("审计期限只能延长，不能缩短。"), N_("请选择更晚的结束日期。"), 422)
OUT_OF_TERM = Refusal(
    "out_of_term",
    N_("该事项不在任何进行中的审计范围内，无法查看实名和不公开的文件。"),
    N_("请先登记审计并写明范围和期限，两者均将公开。"),
    403,
)
NOT_IN_SCOPE = Refusal("not_in_scope", N_("该事项不在您的审计辖区内。"), N_("请在您的审计辖区内选择。"), 404)
NOT_RUNNING = Refusal(
    "not_running", N_("该审计当前不在实施阶段。"), N_("征求意见期间如需补充，请先收回报告草稿。")
)
EMPTY_POPULATION = Refusal(
    "empty_population",
    N_("审计期间内没有此类事项，无法抽样。"),
    N_("请选择其他类别，或核对审计期间。"),
    422,
)
SAMPLE_SIZE = Refusal(
    "sample_size", N_("抽样件数须在1至%(most)s之间。"), N_("共有%(most)s件，请修改抽样件数。"), 422
)
SAYS_NOTHING = Refusal("says_nothing", N_("尚未填写内容。"), N_("请写明检查内容和发现的情况。"), 422)
NOT_DRAWN = Refusal("not_drawn", N_("该事项不在抽中的样本内。"), N_("请从样本中选择。"), 422)
NEEDS_PAPER = Refusal(
    "needs_paper",
    N_("尚有%(left)s件样本未编写底稿，无法征求意见。"),
    N_("请逐件检查并填写结论。如无法检查，请选择“无法核实”。"),
)
STILL_HEARING = Refusal(
    "still_hearing",
    N_("被审计单位尚未提交书面意见，征求意见期也未届满。"),
    N_("请在%(until)s后或被审计单位提交意见后再办理。"),
)
HEARING_ALL = Refusal(
    "still_hearing",
    N_("该审计涉及多个社区，各社区均可答复，征求意见期尚未届满。"),
    N_("请在%(until)s后再办理。"),
)
NO_DRAFT = Refusal(
    "not_running", N_("当前没有正在征求意见的报告草稿。"), N_("如草稿已收回，形成新草稿后将再通知您。")
)
HEARING_OVER = Refusal(
    "hearing_over", N_("征求意见期已结束。"), N_("报告公开后仍可以对其中的发现事项书面答复。")
)
OPEN_ITEM = Refusal(
    "open_item", N_("该发现事项尚未办结，无需另行安排后续检查。"), N_("请在收到书面答复并复查办结后再安排。")
)
FOLLOW_DATE = Refusal("follow_date", N_("后续检查日期须晚于今天。"), N_("请填写今天之后的日期。"), 422)
FOLLOW_SET = Refusal(
    "follow_set", N_("该发现事项已安排后续检查。"), N_("请先完成已安排的检查，再安排下一次。")
)
FOLLOWED = Refusal("followed", N_("本次后续检查已完成。"), N_("如需再次检查，请另定日期。"))
FOLLOW_EARLY = Refusal("follow_early", N_("尚未到后续检查日期。"), N_("请于%(due)s当天或之后检查。"))
REASON_TOO_LONG = Refusal("reason_too_long", N_("理由过长。"), N_("请精简后重新提交。"), 422)
NO_REASON = Refusal("no_reason", N_("尚未填写查看理由。"), N_("请写明与哪项审计有关。"), 422)
NO_PERSON = Refusal("no_person", N_("该记录没有可查看的人员信息。"), N_("请从操作日志中另选一条记录。"), 404)


def scope_ok(since: date, until: date, today: date) -> bool:
    return since <= until <= today


def term_ok(ends: date, today: date) -> bool:
    return today < ends <= today + LONGEST_TERM


def covers_several_communities(path: str) -> bool:
    """Above community level, one response must not end the comment period for the others."""
    return path.count("/") < 3 and "-" not in path  # only communities and grids have hyphenated codes


def is_hearing_complete(responses: int, hear_until: datetime | None, now: datetime) -> bool:
    return responses > 0 or (hear_until is not None and now >= hear_until)


def offered_size(population: int) -> int:
    """Return the least sample that detects a `TOLERABLE` rate with `CONFIDENCE` (hypergeometric)."""
    good = population - max(1, -(-population * TOLERABLE // 100))
    # the probability of no exception so far, as a fraction
    numerator = 1
    denominator = 1
    for size in range(1, population):
        numerator = numerator * max(0, good - size + 1)
        denominator = denominator * (population - size + 1)
        if numerator * 100 <= denominator * (100 - CONFIDENCE):
            return size
    return population


def most_exceptions(population: int, size: int, seen: int) -> int:
    """Return the 95% upper bound on the number of faulty items in an audited population, given `seen` in a sample
    of `size`.

    It is the largest count for which seeing so few has a hypergeometric probability above 5%.
    """
    ways = comb(population, size)
    low = seen
    high = population - (size - seen)
    while low < high:
        middle = (low + high + 1) // 2
        few = sum(comb(middle, k) * comb(population - middle, size - k) for k in range(seen + 1))
        if few * 100 > ways * (100 - CONFIDENCE):
            low = middle
        else:
            high = middle - 1
    return low


def drawn_with(secret: bytes | None, log_root: bytes) -> bytes:
    """Return the seed input for an audit sample: SHA-256(secret ‖ log root), or the root alone for older audits.

    The auditor does not know the secret, so cannot pick a sample by timing the draw. Its hash was published at
    opening.
    """
    return log_root if secret is None else sha256(secret + log_root).digest()


def sample_digest(salt: bytes, population: bytes, seed: bytes, codes: Sequence[str]) -> bytes:
    """Commit to SHA-256(salt ‖ population hash ‖ seed ‖ canonical JSON of the drawn codes)."""
    return sha256(salt + population + seed + canonical.dump(list(codes))).digest()
