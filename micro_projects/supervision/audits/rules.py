"""Pure audit rules: dates, sample statistics and business-rule errors."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from hashlib import sha256
from math import comb

from micro_projects.community.people.independence import HANDLES as HANDLES
from micro_projects.community.people.independence import NOT_INDEPENDENT as NOT_INDEPENDENT
from micro_projects.community.people.independence import independent as independent
from micro_projects.community.people.independence import overlap as overlap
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
OUTCOMES = {"clean": N_("没有问题"), "exception": N_("有例外"), "unseen": N_("无法核实")}
KEPT = {"kept": N_("整改保持住了"), "relapsed": N_("问题又出现了")}

NO_AUDIT = Refusal("no_audit", N_("没有这项审计。"), N_("请从审计列表里选择。"), 404)
NO_SAMPLE = Refusal("no_sample", N_("没有这次抽样。"), N_("请从审计页重新打开。"), 404)
NO_FINDING = Refusal("no_finding", N_("这条发现事项不属于这项审计。"), N_("请从审计页重新选择。"), 404)
BACKWARDS = Refusal(
    "backwards", N_("审计的期间写反了，或者写到了将来。"), N_("请核对起止日期，止日不晚于今天。"), 422
)
TERM_WRONG = Refusal(
    "term_wrong",
    N_("审计的结束日期不对。"),
    N_("请填明天以后、一年以内的日期；需要更长的，到期前再延长。"),
    422,
)
ONLY_LONGER = Refusal("only_longer", N_("审计期限只能延长，不能缩短。"), N_("请填比原来晚的日期。"), 422)
OUT_OF_TERM = Refusal(
    "out_of_term",
    N_("现在没有哪项正在进行的审计包括它，不能查看实名和不公开的文件。"),
    N_("请先登记一项审计，写明范围和期限；范围和期限会公开。"),
    403,
)
NOT_IN_SCOPE = Refusal("not_in_scope", N_("这不在您审计的辖区里。"), N_("请从您审计的辖区里选择。"), 404)
NOT_RUNNING = Refusal("not_running", N_("这项审计不在进行中。"), N_("征求意见期间要补充的，先收回报告草稿。"))
EMPTY_POPULATION = Refusal(
    "empty_population",
    N_("这一类在审计期间里一件也没有，没有可抽的。"),
    N_("请换一类，或核对审计期间。"),
    422,
)
SAMPLE_SIZE = Refusal(
    "sample_size", N_("抽样件数要在1到%(most)s之间。"), N_("请改件数；总共有%(most)s件。"), 422
)
SAYS_NOTHING = Refusal("says_nothing", N_("还没有写内容。"), N_("请写清楚看了什么、看到什么。"), 422)
NOT_DRAWN = Refusal("not_drawn", N_("这一件不在抽中的样本里。"), N_("请从样本里选一件。"), 422)
NEEDS_PAPER = Refusal(
    "needs_paper",
    N_("还有%(left)s件抽中的没有写底稿，不能征求意见。"),
    N_("请把每一件都看过并写下结论；看不到的写“无法核实”。"),
)
STILL_HEARING = Refusal(
    "still_hearing",
    N_("被审计单位还没有书面意见，征求意见的时间也没有到。"),
    N_("请等到%(until)s，或等对方提交意见。"),
)
HEARING_ALL = Refusal(
    "still_hearing",
    N_("这项审计涉及多个社区，各自都可以答复，征求意见的时间还没有到。"),
    N_("请等到%(until)s。"),
)
NO_DRAFT = Refusal(
    "not_running", N_("现在没有征求意见的报告草稿。"), N_("草稿收回了的，有了新的草稿会再通知您。")
)
HEARING_OVER = Refusal(
    "hearing_over", N_("征求意见的时间已经过了。"), N_("报告公开后仍可以对其中的发现事项书面答复。")
)
OPEN_ITEM = Refusal(
    "open_item", N_("发现事项还没有了结，不需要另定后续检查。"), N_("请等书面答复并复查了结以后再定。")
)
FOLLOW_DATE = Refusal("follow_date", N_("后续检查的日期要在将来。"), N_("请填一个以后的日期。"), 422)
FOLLOW_SET = Refusal(
    "follow_set", N_("这条发现事项已经定了后续检查的日期。"), N_("请先做完那一次，再定下一次。")
)
FOLLOWED = Refusal("followed", N_("这次后续检查已经做过了。"), N_("需要再查的，请另定日期。"))
FOLLOW_EARLY = Refusal("follow_early", N_("后续检查的日期还没有到。"), N_("请在%(due)s当天或以后再查。"))
REASON_TOO_LONG = Refusal("reason_too_long", N_("理由太长了。"), N_("请写短一些再提交。"), 422)
NO_REASON = Refusal("no_reason", N_("还没有写查看的理由。"), N_("请写明与哪项审计有关。"), 422)
NO_PERSON = Refusal("no_person", N_("这一行没有可以查看的人员。"), N_("请从操作日志里另选一行。"), 404)


def scope_ok(since: date, until: date, today: date) -> bool:
    """Return whether the audited period is in order and ends no later than today."""
    return since <= until <= today


def term_ok(ends: date, today: date) -> bool:
    """Return whether an audit's end date `ends` is after today and at most a year (`LONGEST_TERM`) ahead."""
    return today < ends <= today + LONGEST_TERM


def covers_several_communities(path: str) -> bool:
    """Return whether the audited area at `path` is above community level, so that one response to the draft report
    does not end the comment period for the others.
    """
    return path.count("/") < 3 and "-" not in path  # only communities and grids have hyphenated codes


def is_hearing_complete(responses: int, hear_until: datetime | None, now: datetime) -> bool:
    """Return whether the comment period on an audit's draft report is complete: there is a response, or the
    deadline has passed.
    """
    return responses > 0 or (hear_until is not None and now >= hear_until)


def offered_size(population: int) -> int:
    """Return the smallest sample size that detects a `TOLERABLE` exception rate with `CONFIDENCE` (exact
    hypergeometric).
    """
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
    """Return a sample's public commitment: SHA-256(salt ‖ population hash ‖ seed ‖ canonical JSON of the drawn
    codes).
    """
    return sha256(salt + population + seed + canonical.dump(list(codes))).digest()
