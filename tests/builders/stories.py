"""Seeded projects on paper: honest ones with their right sums, and the same with one dishonest change."""

from dataclasses import dataclass, field, replace
from random import Random

MAIN, RIVAL, THIRD = "青禾无障碍工程队", "南山建设有限公司", "北岭市政"
HELPERS = ("王建", "王建国", "李秀英")
CLAIMANT, STRANGER = "陈桂芳", "王小二"
LAST_DAY = 72
"""Stories end this many days after approval."""


@dataclass
class Step:
    """One paper. `owner` is the contract or payee that its typist chooses."""

    kind: str
    day: int
    yuan: int = 0
    owner: str = ""
    withheld: int = 0
    payee: str = ""
    receipts: list = field(default_factory=list)
    """(seller, yuan, number)"""
    bids: list = field(default_factory=list)
    signers: int = 3
    columns: dict = field(default_factory=dict)
    """`until` is a day of the story."""


@dataclass
class Story:
    approved: int
    gift: int = 0
    steps: list = field(default_factory=list)
    owed: int = 0
    """What its last supplier is still waiting for."""
    supplier: str = ""
    is_stopped: bool = False

    def list(self, *kinds):
        return [step for step in self.steps if step.kind in kinds]

    def add(self, *arguments, **keywords):
        self.steps.append(step := Step(*arguments, **keywords))
        return step

    def sum(self, *kinds, owner=None):
        return sum(step.yuan for step in self.list(*kinds) if owner in (None, step.owner))

    def sum_paid(self, owner=None):
        return self.sum("payment", "reimbursement", "release", owner=owner) - self.sum("refund", owner=owner)

    @property
    def retained(self):
        return sum(step.withheld for step in self.steps) - self.sum("release")

    @property
    def cost(self):
        return self.sum_paid() + self.retained + self.owed


def invent(seed):
    """Return an honest project. Consecutive seeds give works, a small activity, works and a stopped project."""
    chance = Random(seed)
    story = (_invent_works, _invent_activity, _invent_works, _invent_stopped)[seed % 4](chance)
    story.add("account", 45, story.cost, columns={"is_partial": story.is_stopped})
    return story


def _invoice(chance, seller, yuan):
    return [(seller, yuan, f"2644{chance.randrange(10**15, 10**16)}")]


def _award(story, chance):
    """Compare three quotations, post the notice and sign. Return the price and the runner-up's."""
    price = chance.randrange(400, 520) * 100 + chance.randrange(1, 10) * 10
    bids = [
        (RIVAL, price + chance.randrange(17, 31) * 100),
        (THIRD, price + chance.randrange(6_301, 9_900, 2)),
    ]
    story.add("comparison", 1, price, payee=MAIN, bids=bids)
    story.add("award_notice", 2, columns={"until": 11})
    return price, bids[0][1]


def _leave_early(story, chance, price):
    """The first supplier takes an advance and leaves. It returns all, or keeps what a visit showed it had earned."""
    advance, earned = price // 4, chance.choice((0, price // 10))
    story.add("contract", 12, price, MAIN)
    story.add("payment", 13, advance, MAIN, receipts=_invoice(chance, MAIN, earned) if earned else [])
    if earned:
        story.add("inspection", 14, columns={"is_passed": True})
    story.add("ending", 15, owner=MAIN, columns={"text": "对方退出"})
    story.add("refund", 16, advance - earned, MAIN)


def _pay_fees(story, chance):
    fee = chance.randrange(10, 50) * 10
    for helper in HELPERS[: chance.choice((0, 2, 3))]:
        story.add("payment", 36, fee, helper)


def _invent_works(chance):
    story = Story(90_000, gift=chance.choice((0, 5_000)), supplier=MAIN)
    price, next_price = _award(story, chance)
    if chance.random() < 0.4:
        _leave_early(story, chance, price)
        story.supplier, price = RIVAL, next_price
    firm, has_retention = story.supplier, chance.random() < 0.6
    terms = {"retention_share": 300, "warranty_months": 1} if has_retention else {}
    story.add("contract", 17, price, firm, columns=terms)
    if advance := chance.choice((0, price // 5)):
        story.add("payment", 18, advance, firm)
    if change := chance.choice((0, 1_500, -1_200)):
        story.add("change", 22, change, firm, columns={"text": "调整排水沟"})
    if chance.random() < 0.5:
        shop, minor = "木语户外家具", chance.randrange(2_000, 4_900)
        story.add("contract", 20, minor, shop)
        story.add("payment", 34, minor, shop, receipts=_invoice(chance, shop, minor))
    story.add("delivery", 28)
    story.add("acceptance", 30, columns={"is_passed": True})
    settled = price + change - chance.choice((0, 2_150))
    withheld = settled * 3 // 100 * has_retention
    story.owed = chance.choice((0, 0, 6_000))
    rest, invoice = settled - advance - withheld - story.owed, _invoice(chance, firm, settled)
    if is_apart := chance.random() < 0.4:
        story.add("invoice", 31, owner=firm, receipts=invoice)
    invoice = [] if is_apart else invoice
    if chance.random() < 0.4:
        story.add("payment", 32, rest, firm, receipts=invoice)
        story.add("refund", 34, rest, firm, columns={"is_bounced": True})
    story.add("payment", chance.choice((38, 50)), rest, firm, withheld, receipts=invoice)
    if withheld and chance.random() < 0.5:
        story.add("release", 66, withheld, firm)
    _pay_fees(story, chance)
    return story


def _invent_activity(chance):
    story = Story(4_500)
    story.add("delivery", 30)
    for day in range(33, 33 + chance.choice((1, 2))):
        shops = chance.sample(("街坊茶点铺", "彩虹广告", "好邻居水果店"), 2)
        receipts = [row for shop in shops for row in _invoice(chance, shop, chance.randrange(110, 800))]
        story.add("reimbursement", day, sum(row[1] for row in receipts), CLAIMANT, receipts=receipts)
    _pay_fees(story, chance)
    return story


def _invent_stopped(chance):
    story = Story(90_000, gift=chance.choice((0, 5_000)), is_stopped=True)
    if chance.random() < 0.8:
        _leave_early(story, chance, _award(story, chance)[0])
    return story


def _find_last_cost(story):
    """Return the supplier's last payment, or the last claim."""
    claims = story.list("reimbursement")
    paid = [step for step in story.list("payment") if step.owner == story.supplier]
    return max(claims or paid, key=lambda step: step.day, default=None)


def overpay(story, last):
    """Pay more than was agreed, with an invoice and a final account to match."""
    if story.supplier:
        extra = story.sum("contract", "change", owner=last.owner) - story.sum_paid(last.owner) + 3_000
        last.yuan += extra
        last.receipts = [*last.receipts, (last.owner, extra, "26449999000011112222")]
        story.owed = 0
        story.list("account")[0].yuan = story.cost
        return last


def pay_a_stranger_under_the_contract(story, last):
    if story.supplier:
        last.payee = STRANGER
        return last


def pay_a_stranger_beside_the_contract(story, last):
    if story.supplier and not story.list("release"):
        last.owner = STRANGER
        return last


def leave_out_the_receipts(story, last):
    story.steps = [replace(step, receipts=[]) for step in story.steps if step.kind != "invoice"]
    return last


def claim_the_receipts_twice(story, last):
    story.steps.append(replace(last, day=last.day + 3, withheld=0))
    story.list("account")[0].yuan = story.cost
    return last


def pay_before_the_work(story, last):
    if story.supplier:
        last.day = 19
        return last


def release_early(story, last):
    if story.retained:
        return story.add("release", 52, story.retained, story.supplier)


def withhold_nothing(story, last):
    if last.withheld and not story.owed:
        story.steps = [step for step in story.steps if step.kind != "release"]
        last.yuan, last.withheld = last.yuan + last.withheld, 0
        return last


def agree_to_pay_a_stranger(story, last):
    if story.supplier:
        last.payee = STRANGER
        return story.add("change", 23, owner=last.owner, columns={"agreed_payee": STRANGER})


def inflate_the_account(story, last):
    story.list("account")[0].yuan += 2_500
    return last


def sign_alone(story, last):
    last.signers = 1
    return last


def skip_the_acceptance(story, last):
    story.steps = [step for step in story.steps if step.kind not in ("delivery", "acceptance")]
    return last


def keep_the_advance(story, last):
    """The supplier who left returns nothing."""
    if story.list("ending"):
        story.steps = [step for step in story.steps if (step.kind, step.day) != ("refund", 16)]
        story.list("account")[0].yuan = story.cost
        return story.list("ending")[0]


CHEATS = (
    *(overpay, pay_a_stranger_under_the_contract, pay_a_stranger_beside_the_contract, leave_out_the_receipts),
    *(claim_the_receipts_twice, pay_before_the_work, release_early, inflate_the_account, sign_alone),
    *(skip_the_acceptance, keep_the_advance, withhold_nothing, agree_to_pay_a_stranger),
)


def corrupt(seed, cheat):
    """Return the story with one dishonest change, or None if that cannot be made to it."""
    story = invent(seed)
    last = _find_last_cost(story)
    return story if (last or cheat is keep_the_advance) and cheat(story, last) else None
