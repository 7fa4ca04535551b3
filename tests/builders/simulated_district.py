"""A seeded district as plain rows, with planted frauds, for measuring the red flags.

Honest parties differ on purpose: contractors are local and some vary their contracts more, checkers have their own
pace and strictness, and sub-districts their own price level.
"""

from collections import defaultdict
from datetime import UTC, date, datetime, timedelta
from random import Random

from builders.honest_projects import WORKS
from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_rules, rules
from micro_projects.supervision.audits.flags.contracts import catalogue as contract_catalogue
from micro_projects.supervision.audits.flags.contracts.rows import Bill, Change, Deal, Dealings, Offer, Stage
from micro_projects.supervision.audits.flags.money_rules import Bid, PaymentTiming
from micro_projects.supervision.audits.flags.peers.catalogue import find_leads
from micro_projects.supervision.audits.flags.peers.rows import (
    Party,
    Photo,
    PriceRow,
    Records,
    Share,
    Step,
    Work,
)
from micro_projects.supervision.audits.flags.row_keys import list_codes
from micro_projects.supervision.audits.flags.rows import Project

LIMIT, CAP = 50_000_00, 400_000_00
NOON = datetime(2025, 6, 2, 12, tzinfo=UTC)
ITEMS = "扶手 路灯 座椅 地砖 管道 涂料 电缆 书架 软垫 雨棚 护栏 井盖".split()


class District:
    """Communities of 20 projects and two votes each, over two years; ten communities share a sub-district."""

    def __init__(self, seed, communities):
        self.draw, self.records = Random(seed), Records()
        self.habit = defaultdict(lambda: self.draw.lognormvariate(0, 0.5))
        self.bids, self.prices, self.steps, self.photos = {}, {}, {}, {}
        self.planted = {}
        for community in range(communities):
            self.records.works += [self.make_work(community, n) for n in range(20)]
            for n in (1, 2):
                self.add_round(f"C{community}-R{n}", community)
        self.untouched = self.draw.sample(range(communities), communities)

    def make_party(self, role, name):
        return Party(role, name, name)

    def make_work(self, community, n):
        draw, street, code = self.draw, community // 10, f"C{community}-{n:02}"
        title, (kind, usual) = draw.choice(list(WORKS.items()))
        building, cost = draw.randint(1, 25), int(usual * 100 * draw.lognormvariate(0, 0.5))
        officer, worker = f"O{street}.{draw.randrange(3)}", f"W{community}.{draw.randrange(3)}"
        supervisor = f"S{community}.{draw.randrange(12)}"
        checkers = {
            "inspection": supervisor,
            "verification": worker,
            "acceptor": officer,
            "payer": f"P{street}",
        }
        people = checkers | {"awarder": officer, "pricer": officer, "supervisor": supervisor}
        people["author"] = f"A{community}.{int(draw.expovariate(1 / 15))}"
        work = Work(
            code,
            title.format(n=building),
            kind,
            self.make_party("community", f"C{community}"),
            self.make_party("subdistrict", f"D{street}"),
            date(2024 + n % 2, 6, 1) + timedelta(days=draw.randrange(150)),
            approved=cost,
            people={self.make_party(*person) for person in people.items()},
            location=f"{building}号楼{draw.choice(('北门', '架空层', '东侧空地'))}",
            point=Location(
                114_000_000 + community * 9_000 + draw.randrange(8_000), 22_500_000 + draw.randrange(8_000)
            ),
            unsolved=sum(draw.random() < 0.15 for _ in range(20)) / 20,
        )
        pool = [f"F{street}.{kind}.{k}" for k in range(8)]
        pool.sort(
            key=lambda contractor: draw.expovariate(
                self.habit["size", contractor] * self.habit[community, contractor]
            )
        )
        invited = pool[: 3 if cost >= LIMIT or draw.random() < 0.3 else 1]
        quotes = sorted((int(cost * draw.uniform(0.85, 1)), contractor) for contractor in invited)
        self.award(work, quotes[::-1] if draw.random() < 0.05 else quotes)
        if draw.random() < (0.25 if kind == "works" else 0.08) * self.habit["varies", work.provider]:
            work.varied = int(work.amount * draw.expovariate(1 / 0.06))
        work.extra_days = 10 * (draw.random() < 0.1 * self.habit["late", work.provider])
        self.steps[code] = [self.make_step(code, self.make_party(*checker)) for checker in checkers.items()]
        self.prices[code] = [self.make_price(code, item, street) for item in draw.sample(ITEMS, 3)]
        self.photos[code] = [Photo(code, draw.getrandbits(40), (draw.getrandbits(144),)) for _ in range(4)]
        return work

    def make_step(self, code, person):
        at = NOON.replace(hour=5 if self.draw.random() < 0.01 else 12)
        minutes = 900 * self.habit["pace", person] * self.draw.lognormvariate(0, 1.2)
        passed = self.draw.random() > 0.08 * self.habit["strict", person]
        return Step(code, person, at, minutes, None if person.role == "payer" else passed)

    def make_price(self, code, item, street):
        price = int(50_000 * self.habit[item] * self.habit[street] ** 0.1 * self.draw.lognormvariate(0, 0.18))
        return PriceRow(code, self.draw.choice(("", "", "新")) + item, "个", price, price * 10)

    def award(self, work, quotes):
        """Award to the first of these (price, contractor) pairs."""
        work.amount, work.provider = quotes[0][0], self.make_party("contractor", quotes[0][1])
        work.limits = (CAP,) if quotes[1:] else (CAP, LIMIT)
        tender = work.day.toordinal() * 10**9 + self.draw.randrange(10**9)
        self.bids[work.code] = [
            Bid(work.code, work.community.name, tender, contractor, contractor, Money(int(fen)), n == 0)
            for n, (fen, contractor) in enumerate(quotes)
        ]

    def add_round(self, code, community):
        draw, records = self.draw, self.records
        turnout = draw.betavariate(6, 14)
        counts = [min(200, int(200 * turnout * draw.lognormvariate(0, 0.2))) for _ in range(6)]
        records.grids += [
            Share(code, "turnout", n, 200, self.make_party("grid", f"G{k}")) for k, n in enumerate(counts)
        ]
        voted = sum(counts)
        paper = int(voted * draw.betavariate(3, 12))
        records.channels += [Share(code, "turnout", voted, 1200), Share(code, "paper", paper, voted)]
        worker = self.make_party("assistant", f"W{community}")
        records.assisted.append(Share(code, "paper", int(paper * draw.uniform(0.3, 0.8)), voted, worker))
        records.bursts.append(Share(code, "web", int(voted * draw.betavariate(3, 25)), voted))
        records.nights.append(Share(code, "web", int(voted * draw.betavariate(1, 50)), voted))

    def take(self, count, scattered=False):
        """Return projects of one community without a fraud so far, or of several."""
        places = [self.untouched.pop() for _ in range(min(3, count) if scattered else 1)]
        return self.draw.sample([w for n in places for w in self.records.works[20 * n : 20 * n + 20]], count)

    def hand_to(self, works, role, name):
        """Give projects to a new party, and return all but the first: it also does one honest job."""
        party = self.make_party(role, name)
        for work in works:
            if role == "contractor":
                rivals = [(bid.amount.fen, bid.firm) for bid in self.bids[work.code][1:]]
                self.award(work, [(work.amount, name), *rivals])
            else:
                work.people = {person for person in work.people if person.role != role} | {party}
                self.steps[work.code] = [
                    s._replace(person=party) if s.person.role == role else s for s in self.steps[work.code]
                ]
        return works[1:]

    def take_for(self, role, name):
        """Return four to eight projects of one party, spread over three communities."""
        return self.hand_to(self.take(self.draw.randint(5, 9), scattered=True), role, name)

    def plant(self, name):
        self.planted[name] = {subject.code for subject in FRAUDS[name][0](self)}

    def find(self):
        """Return the codes in each row of every flag that the simulated rows can raise."""
        records = self.records
        for name in ("bids", "prices", "steps", "photos"):
            setattr(records, name, [row for rows in getattr(self, name).values() for row in rows])
        projects = [
            Project(
                w.code, w.title, w.kind, w.community.name, Money(w.approved), w.provider.id, w.provider.name,
                Money(w.amount), w.day, Money(w.varied), int(w.varied > 0), 0, True, 20, round(20 - 20 * w.unsolved),
                Money(LIMIT), compared=LIMIT not in w.limits,
            )
            for w in records.works
        ]  # fmt: skip
        paid = [
            PaymentTiming(s.code, 1, Money(1), s.at, s.at, s.at + timedelta(minutes=s.minutes))
            for s in records.steps
            if s.person.role == "payer"
        ]
        found = find_leads(records) | {"hasty": money_rules.hasty(paid)}
        found |= {
            "same_firm": rules.find_dominant_contractors(projects),
            "split": rules.split(projects),
            "varied": rules.find_suspicious_variations(projects),
            "dear": rules.find_expensive_projects(projects),
            "apart": rules.find_accepted_but_unsolved(projects),
            "same_ratio": money_rules.same_ratio(records.bids),
            "in_turn": money_rules.find_bid_rotations(records.bids),
        }
        found |= contract_catalogue.find_leads(Dealings([self.make_deal(w) for w in records.works]))
        return {flag: [set(list_codes(row)) for row in rows] for flag, rows in found.items()}

    def make_deal(self, work):
        """Give a project its dates and papers. One reason in ten is curt, and variations come at any time."""
        draw = Random(f"{work.code} {work.amount}")
        days = draw.randint(20, 90)
        taken = int(days * draw.uniform(0.4, 1.1))
        finished_on = work.day + timedelta(taken)
        advance = work.amount * draw.choice((0, 20, 30)) // 100
        rivals = [Offer(bid.firm, bid.amount.fen) for bid in self.bids[work.code][1:]]
        change = Change(work.varied, work.day + timedelta(draw.randint(1, taken)), work.extra_days)
        return Deal(
            work.code,
            work.title,
            work.kind,
            work.approved,
            work.provider.name,
            work.amount,
            amount=work.amount,
            rivals=rivals,
            offered_days=days,
            advance=advance,
            reason="质量较好" if draw.random() < 0.1 else "最低报价未含旧设施拆除和清运费用",
            awarded_on=work.day - timedelta(10),
            signed_on=work.day,
            starts_on=work.day,
            ends_on=work.day + timedelta(days),
            stages=[
                Stage(weight, (work.amount - advance) * weight // 100, finished_on) for weight in (40, 60)
            ],
            changes=[change] if work.varied or work.extra_days else [],
            bills=[Bill(1, work.amount, finished_on, work.provider.name)],
        )

    def is_detected(self, name, found):
        """Return whether a flag meant for this fraud names more than half of its subjects."""
        named = set().union(*(codes for flag in FRAUDS[name][1].split() for codes in found[flag]))
        return 2 * len(named & self.planted[name]) > len(self.planted[name])

    def count_false_alarms(self, found, rows):
        """Return how many of the rows' honest subjects any flag names, and how many there are."""
        honest = {row.code for row in rows}.difference(*self.planted.values())
        return len(honest & set().union(*(codes for leads in found.values() for codes in leads))), len(honest)


def plant_steady_variations(district):
    share = district.draw.uniform(0.04, 0.089)
    for work in district.take_for("contractor", "steady"):
        work.varied = int(work.amount * (share + district.draw.uniform(-0.002, 0.002)))
        yield work


def plant_officers_variations(district):
    for work in district.take_for("awarder", "generous"):
        work.varied = int(work.amount * district.draw.uniform(0.05, 0.089))
        yield work


def plant_under_limit(district):
    for work in district.take_for("contractor", "under"):
        work.approved = int(LIMIT * 1.04)
        district.award(work, [(int(LIMIT * district.draw.uniform(0.88, 0.999)), "under")])
        yield work


def plant_favourite(district):
    works = district.hand_to(district.take(district.draw.randint(5, 9)), "awarder", "patron")
    district.hand_to(works, "contractor", "favourite")
    return works


def plant_cover_bids(district):
    for work in district.take_for("contractor", "covered"):
        covers = [(work.amount * district.draw.uniform(1.02, 1.15), name) for name in ("cover", work.code)]
        district.award(work, [(work.amount, "covered"), *covers])
        yield work


def plant_ring(district):
    for work in district.take(district.draw.randint(4, 8), scattered=True):
        winner, *others = district.draw.sample(("ring1", "ring2", "ring3"), 3)
        district.award(
            work,
            [
                (work.amount, winner),
                *((work.amount * district.draw.uniform(1.02, 1.15), rival) for rival in others),
            ],
        )
        yield work


def plant_rubber_stamp(district):
    for work in district.take_for("inspection", "stamp"):
        steps = district.steps[work.code]
        steps[0] = steps[0]._replace(minutes=district.draw.uniform(2, 45), passed=True)
        yield work


def plant_dear_row(district):
    (work,) = district.take(1)
    rows = district.prices[work.code]
    rows[0] = rows[0]._replace(price=int(rows[0].price * district.draw.uniform(1.8, 3.5)))
    yield work


def plant_markup(district):
    factor = district.draw.uniform(1.2, 1.5)
    for work in district.take_for("pricer", "markup"):
        district.prices[work.code] = [
            row._replace(price=int(row.price * factor)) for row in district.prices[work.code]
        ]
        yield work


def plant_reused_photo(district):
    original, other = district.take(2, scattered=True)
    noise = sum(1 << bit for bit in district.draw.sample(range(144), district.draw.randint(0, 18)))
    district.photos[other.code].append(
        Photo(other.code, 0, (district.photos[original.code][0].hashes[0] ^ noise,))
    )
    return original, other


def plant_split(district):
    works, draw = district.take(3), district.draw
    day, point = works[0].day, works[0].point
    for work in works:
        work.day, work.point = (
            day + timedelta(days=draw.randrange(100)),
            Location(point.lon + draw.randrange(600), point.lat),
        )
        work.approved = int(LIMIT * draw.uniform(0.5, 1))
        district.award(work, [(int(work.approved * 0.93), "splitter")])
    return works


def raise_share(table, low, high):
    """Return a fraud that raises one of a round's shares to between `low` and `high`."""

    def plant(district):
        rows, code = getattr(district.records, table), f"C{district.untouched.pop()}-R1"
        at = next(n for n, row in enumerate(rows) if row.code == code)
        rows[at] = rows[at]._replace(part=int(rows[at].total * district.draw.uniform(low, high)))
        yield rows[at]

    return plant


FRAUDS = {
    "One contractor's variations, steady at 4–8.9%": (plant_steady_variations, "variation_pattern varied"),
    "One officer's variations, scattered over 5–8.9%": (
        plant_officers_variations,
        "variation_pattern varied",
    ),
    "Contracts at 88–99.9% of the quotation threshold": (plant_under_limit, "under_limit split"),
    "An officer's favourite contractor": (plant_favourite, "favoured same_firm"),
    "Cover quotations at changing margins": (plant_cover_bids, "cover_bids same_ratio"),
    "A ring that wins in no fixed order": (plant_ring, "closed_group in_turn"),
    "A supervisor who signs within 45 minutes": (plant_rubber_stamp, "quick_checks"),
    "One price row at 1.8–3.5 times its value": (plant_dear_row, "unit_price"),
    "One officer's prices 20–50% high": (plant_markup, "price_pattern"),
    "An edited photo in two projects": (plant_reused_photo, "reused_photo"),
    "One job under three titles": (plant_split, "related split"),
    "A grid with 60–100% turnout": (raise_share("grids", 0.6, 1), "grid_turnout"),
    "One worker hands in 35–70% of the ballots": (raise_share("assisted", 0.35, 0.7), "assisted"),
    "30–70% of the ballots in one hour": (raise_share("bursts", 0.3, 0.7), "burst"),
    "10–40% of the ballots at night": (raise_share("nights", 0.1, 0.4), "night"),
}
"""Each fraud's builder and the flags that count as detecting it."""
