"""Pure rules and error messages for viewpoint surveys (conversations) and arguments."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta

from micro_projects.deliberation.discussion.comments.rules import CARD_LINE
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

MACHINE = Machine("conversation", [step("open", "close", "closed", CLOCK, "neighbourhood 5")], {"closed"})

LONGEST = CARD_LINE
LONGEST_QUESTION = 60
LONGEST_ABOUT = 600
OWN_STATEMENTS = 3
OWN_ARGUMENTS = 3
SEEDS = (3, 20)
MOST_STATEMENTS = 200
SHORTEST = timedelta(days=3)
LONGEST_OPEN = timedelta(days=60)
FEWEST = 20
"""Minimum number of participants before any result is shown."""
AGAIN = timedelta(minutes=10)
"""Minimum interval between recomputations of the groups."""
MORE = 5
"""Minimum number of people by which two results differ. While open, this many recent participants are held back."""
SEEN = 10
"""Number of answers after which a statement no longer counts as new."""
VALUES = {"agree": 1, "disagree": -1, "pass": 0}
SIDES = {"for": N_("赞成的理由"), "against": N_("反对的理由")}

NO_CONVERSATION = Refusal(
    "no_conversation", N_("未找到该观点征集。"), N_("请从社区页面的观点征集列表进入。"), 404
)
NO_STATEMENT = Refusal("no_statement", N_("未找到该观点。"), N_("请回到观点征集页面继续。"), 404)
NO_ARGUMENT = Refusal("no_argument", N_("未找到该理由。"), N_("请返回该提案的“赞成和反对的理由”页面。"), 404)
NO_COMMENT = Refusal("no_comment", N_("未找到该评论。"), N_("请返回该提案的“赞成和反对的理由”页面。"), 404)
NOT_OPEN = Refusal(
    "conversation_not_open",
    N_("本次观点征集尚未开始或已结束，无法作答。"),
    N_("起止时间见征集页面，结束后可查看结果。"),
)
NOT_LISTED = Refusal(
    "not_listed",
    N_("只有本社区名册上的居民可以参加。"),
    N_("工作人员代办时，请填写名册上居民的信息。"),
    403,
)
UNKNOWN_ANSWER = Refusal("unknown_answer", N_("该回答无效。"), N_("请选择“同意”“不同意”或“说不准”。"), 422)
NO_ANSWERS = Refusal("no_answers", N_("尚未选择任何回答。"), N_("请至少对一条观点表态。"), 422)
EMPTY = Refusal("empty_text", N_("尚未填写内容。"), N_("请用一句话简要填写。"), 422)
TOO_LONG = Refusal(
    "text_too_long", N_("内容过长，最多 %(most)d 个字。"), N_("请精简内容，只表达一个观点。"), 422
)
SAID_ALREADY = Refusal(
    "said_already", N_("已有完全相同的内容。"), N_("请直接对已有内容表态，或修改表述。"), 422
)
ENOUGH_SAID = Refusal(
    "enough_said",
    N_("每人最多发表 %(most)d 条，您已达到上限。"),
    N_("您仍可对他人发表的内容表态。"),
)
FULL = Refusal(
    "conversation_full", N_("本次征集的观点数量已达上限，无法新增。"), N_("您仍然可以对已有的观点表态。")
)
WRONG_TIME = Refusal(
    "wrong_time",
    N_("征集期须为 3 至 60 天，结束时间须晚于开始时间。"),
    N_("请修改结束日期。"),
    422,
)
WRONG_SEEDS = Refusal(
    "wrong_seeds",
    N_("初始观点须有 3 至 20 条，每行一条，每条不超过 140 个字，且不得重复。"),
    N_("请补充、删减或精简观点，并兼顾正反两方。"),
    422,
)
ELSEWHERE = Refusal(
    "proposal_elsewhere", N_("该提案不属于本社区。"), N_("请填写本社区提案的编号，或者留空。"), 422
)
NOT_DELIBERATING = Refusal(
    "not_deliberating", N_("该提案目前不在商议阶段，无法发表理由或表态。"), N_("您仍可查看已有的理由。")
)
UNKNOWN_SIDE = Refusal(
    "unknown_side", N_("尚未选择该理由属于赞成还是反对。"), N_("请选择立场后再提交。"), 422
)
OWN_ARGUMENT = Refusal("own_argument", N_("不能对自己发表的理由表态。"), N_("您可对他人的理由表态。"))
NOT_YOURS = Refusal(
    "not_yours",
    N_("仅评论人本人或议事会召集人可将评论列为理由。"),
    N_("您可以用自己的话写一条理由。"),
    403,
)
ON_CARD = Refusal("on_card", N_("这条评论已经列为理由。"), N_("每条评论限摘录一次，可在理由页面查看。"))
NOT_IN_COMMENT = Refusal(
    "not_in_comment",
    N_("理由须与评论原文完全一致，可只摘录其中一段。"),
    N_("请按评论原文摘录。如需改变表述，请另行发表理由。"),
    422,
)
HIDDEN = Refusal("hidden", N_("该内容已被隐藏，无法表态。"), N_("隐藏原因和申诉情况见该内容的页面。"))


NOT_WHOLE = Refusal(
    "passage_not_whole",
    N_("召集人摘录他人评论时须保留整句，且须与评论人所选立场一致。"),
    N_("请摘录完整的句子。如评论人表示赞成，请列入赞成的理由。"),
    422,
)
_SENTENCE_ENDINGS = "。！？!?"


def whole_sentences(text: str, passage: str) -> bool:
    """Return whether `passage` occurs in `text` as complete sentences, so that quoting it cannot drop a negation.

    A question must keep its question mark. Semicolons and commas do not end a sentence.
    """
    at = text.find(passage)
    while at >= 0:
        before = text[:at].rstrip()
        after = text[at + len(passage) :]
        begins = not before or before[-1] in _SENTENCE_ENDINGS
        if begins and (
            not after.strip() or passage[-1:] in _SENTENCE_ENDINGS or after.lstrip()[0] in "。！!"
        ):
            return True
        at = text.find(passage, at + 1)
    return False


def open_now(state: str, opens_at: datetime, closes_at: datetime, now: datetime) -> bool:
    return state == "open" and opens_at <= now < closes_at


def right_period(opens_at: datetime, closes_at: datetime, now: datetime) -> bool:
    """Return whether a survey's period is valid: 3 to 60 days long, and starting no more than a day ago."""
    return now - timedelta(days=1) <= opens_at and SHORTEST <= closes_at - opens_at <= LONGEST_OPEN


def right_seeds(seeds: Collection[str]) -> bool:
    """Return whether a survey's initial statements are valid.

    There must be 3 to 20 initial statements, distinct, non-empty and short enough.
    """
    fits = all(0 < len(seed) <= LONGEST for seed in seeds)
    return SEEDS[0] <= len(seeds) <= SEEDS[1] and fits and len(set(seeds)) == len(seeds)


@dataclass(frozen=True, slots=True)
class StatementTally:
    """A statement that the user has not answered yet, with the counts of others' answers."""

    number: int
    agree: int
    disagree: int
    passed: int


def next_statement(waiting: Iterable[StatementTally], skipped: Collection[int] = ()) -> StatementTally | None:
    """Return the statement to ask next, or None if `waiting` is empty.

    New statements come first, fewest answers first. Then comes the most informative (answer variance times the
    share that did not pass), then the lowest number. Skipped statements come last, in the order skipped.
    """
    skip_order = {number: position for position, number in enumerate(skipped, 1)}

    def get_sort_key(tally: StatementTally) -> tuple[int, int, float, int]:
        """Return a statement's sort key: skipped ones last, then fewest answers, then most divisive."""
        answers = tally.agree + tally.disagree + tally.passed
        return (
            skip_order.get(tally.number, 0),
            min(answers, SEEN),
            -_score_divisiveness(tally) if answers >= SEEN else 0.0,
            tally.number,
        )

    return min(waiting, key=get_sort_key, default=None)


def _score_divisiveness(tally: StatementTally) -> float:
    """Score how divisive a statement is: 1 for an even split with no passes, 0 if unanimous or unanswered."""
    sided = tally.agree + tally.disagree
    if not sided:
        return 0.0
    mean = (tally.agree - tally.disagree) / sided
    return (1 - mean * mean) * sided / (sided + tally.passed)


def missing(participants: int) -> int:
    """Return how many more participants a survey needs before its result is shown."""
    return max(0, FEWEST - participants)


def tenths(n: int, of: int) -> int:
    """Round `n` out of `of` to tenths.

    Tenths (0 to 10) are too coarse to identify one person. Return 0 if `of` is 0.
    """
    return (20 * n + of) // (2 * of) if of else 0
