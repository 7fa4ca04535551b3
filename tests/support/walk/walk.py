"""People of every role follow the links and press the buttons that pages offer them, while weeks pass.

Nothing here knows a feature: each person takes what their role has tried least. See docs/development/testing.md.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from random import Random

import httpx
from flask import Flask

from micro_projects.community.people.sign_in.phone_limits import SHARED
from micro_projects.demo.browsing import browser
from micro_projects.demo.simulation.pages import Page
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.server.scheduler import tick
from micro_projects.web.access import ANYONE, GUARDED, SIGNED_IN, TABLE
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import BACK, SEEN
from support.walk import checks
from support.walk.judge import DEAD, Judge, Person
from support.walk.offers import Offer, iter_offers
from support.walk.randomness import repeatable
from support.walk.site import choose_members, copy_site, share_phone
from support.walk.typist import Typist

CLICKS_PER_VISIT = 5
ATTEMPTS_PER_FORM = 3
PAUSE = timedelta(minutes=2)
LONGEST_TICK = timedelta(days=4)
SHARED_PHONE = "shared phone"
OWN_PAGES = ("/letters", "/desk")
"""Where somebody who signs in looks first."""


class Walk:
    """One seed's walk. It has one or more legs, each of which prefers what earlier ones have not tried."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.faults: dict[str, str] = {}
        self.trail: list[str] = []
        self.tries: Counter[tuple[str, str]] = Counter()
        """By role and kind of offer. The empty role counts everybody's."""
        self.accepted: set[str] = set()
        """The kinds of button whose form was accepted."""

    def go(
        self,
        app: Flask,
        name: str,
        *,
        steps: int,
        days: int,
        around: str = "",
        phones: Iterable[httpx.Client] = (),
    ) -> None:
        """Walk a copy of the installation for `steps` requests and `days` days, then open its PDFs and run `doctor`.

        `around` is the code of a record that the leg stays close to. `phones` are the browsers of people who have
        no password.
        """
        title = f"Seed {self.seed}, {name}"
        with repeatable(title), copy_site(app) as site:
            judge = Judge(title, site.extensions["clock"], self.trail, self.faults)
            leg = _Leg(self, site, judge, phones)
            with judge.watching_log():
                if around:
                    pages = checks.list_pages_around(site, around)
                    leg.open_pdfs(pages)  # before anybody's next correction can mend them
                    leg.wander(steps, days, pages)
                    findings = checks.examine_data(site)
                else:
                    leg.wander(steps, days, ())
                    leg.open_pdfs(checks.list_record_pages(site))
                    findings = checks.examine_installation(site)
                for finding in findings:
                    judge.report(re.sub(r"\d+", "", finding), f"doctor finds: {finding}")

    def summarise(self) -> str:
        kinds = [kind for role, kind in self.tries if not role]
        buttons = sum(kind.startswith("POST") for kind in kinds)
        return (
            f"Seed {self.seed}: {len(self.trail)} requests; {len(kinds) - buttons} kinds of link and "
            f"{buttons} of button, {len(self.accepted)} of them accepted; faults: {len(self.faults)}"
        )

    def assert_sound(self) -> None:
        if self.faults:
            raise AssertionError("\n\n".join([self.summarise(), *self.faults.values()]))


def walk_after_correction(app: Flask, code: str, kind: str) -> None:
    """Take a short walk around a record that has just been corrected."""
    walk = Walk(1)
    walk.go(app, f"after correcting the {kind} of {code}", steps=15, days=1, around=code)
    walk.assert_sound()


class _Leg:
    def __init__(self, walk: Walk, site: Flask, judge: Judge, phones: Iterable[httpx.Client]) -> None:
        self.walk, self.site, self.judge, self.clock = walk, site, judge, judge.clock
        self.rng = Random(judge.title)
        shared_phone = browser(site)
        shared_phone.cookies.set("remembered", share_phone(site), shared_phone.base_url.host)
        members = choose_members(site)
        self.typist = Typist(self.rng, [member.name for member in members])
        self.people = [Person("", "visitor", browser(site)), Person("", SHARED_PHONE, shared_phone)]
        self.people += [Person(member.login, member.role, browser(site), member.actor) for member in members]
        for phone in phones:
            self.people.append(Person("", "resident without a password", browser(site)))
            self.people[-1].client.cookies = phone.cookies
        self.opened_pdfs: set[str] = set()
        self._run_server()

    @property
    def now(self) -> datetime:
        return self.clock.now().astimezone(ZONE)

    def wander(self, steps: int, days: int, starts: Sequence[str]) -> None:
        """Let each role visit in turn. After each quarter of the steps, some of the days pass."""
        first_step, hours = self.judge.step, sorted(self.rng.sample(range(24 * days), 3))
        ends = [self.now + timedelta(hours=hour) for hour in (*hours, 24 * days)]
        people = self._iter_people()
        for quarter, end in enumerate(ends, 1):
            while self.judge.step < first_step + steps * quarter / len(ends):
                self._visit(next(people), starts)
                self.clock.forward(PAUSE)
            while self.now < end:
                self.clock.move_to(min(end, self.now + LONGEST_TICK))
                self._run_server()
        self.opened_pdfs.clear()

    def open_pdfs(self, pages: Sequence[str]) -> None:
        """Open the PDFs that these pages offer to a worker, and those that anybody has seen and is still offered."""
        self.clock.forward(timedelta(minutes=10))  # lets the signer cover the last entries
        self._sign_and_print()

        def is_due(offer: Offer) -> bool:
            if not offer.is_pdf or offer.url in self.opened_pdfs:
                return False
            self.opened_pdfs.add(offer.url)
            return True

        reader = next((person for person in self.people if "worker" in person.role), self.people[0])
        for path in pages:
            for offer in filter(is_due, iter_offers(self.site, self._arrive(reader, path))):
                self._take(reader, offer)
        for person in self.people:
            for offer in filter(is_due, list(person.seen.values())):
                self._take_again(person, offer)

    # Choosing

    def _iter_people(self) -> Iterator[Person]:
        by_role = defaultdict(list)
        for person in self.people:
            by_role[person.role].append(person)
        while True:
            for role in self.rng.sample(list(by_role), len(by_role)):
                yield self.rng.choice(by_role[role])

    def _visit(self, person: Person, starts: Sequence[str]) -> None:
        """Start at a given page, one's own pages or something seen earlier, and click on while there is news."""
        own_pages = OWN_PAGES if person.login else ("/",)
        offers: list[Offer] = []
        if not person.seen:
            for path in [self.rng.choice(starts)] if starts else own_pages:
                offers += self._read(person, self._arrive(person, path))
        elif self.rng.random() < 0.25:
            offers = self._read(person, self._arrive(person, own_pages[-1]))
        else:
            offers = self._read(person, self._take_again(person, self._choose(person, person.seen.values())))
        is_on_task = False
        for _click in range(CLICKS_PER_VISIT):
            untried = [
                offer for offer in offers if offer.is_task or not self.walk.tries[person.role, offer.kind]
            ]
            wanted = [offer for offer in offers if offer.is_action and is_on_task] or untried
            if not wanted:
                break
            offer = self._choose(person, wanted)
            is_on_task = offer.is_task
            offers = self._read(person, self._take(person, offer))

    def _choose(self, person: Person, offers: Iterable[Offer]) -> Offer:
        by_kind = defaultdict(list)
        for offer in offers:
            by_kind[offer.kind].append(offer)
        groups = list(by_kind.values())
        (group,) = self.rng.choices(groups, [self._weigh(person, group[0]) for group in groups])
        return self.rng.choice(group)

    def _weigh(self, person: Person, offer: Offer) -> float:
        """Prefer buttons and tasks, what nobody has tried, and what this role has not."""
        own, anybody = (self.walk.tries[role, offer.kind] for role in (person.role, ""))
        appeal = 30 if offer.is_action else 10 if offer.is_task else 1
        return appeal * (1 + 30 / (1 + anybody) ** 4) / (1 + own) ** 5

    def _read(self, person: Person, page: Page) -> list[Offer]:
        if page.response.status_code in DEAD:  # its switches would only lead back to it
            return []
        offers = list(iter_offers(self.site, page))
        person.seen |= {offer.kind: offer for offer in offers}
        for offer in offers:
            if not self.walk.tries[person.role, offer.kind] and self._looks_forbidden(person, offer):
                self._take(person, offer)
        return offers

    def _looks_forbidden(self, person: Person, offer: Offer) -> bool:
        """Guess from its view's permission that an offer is dead, so that it is tried without waiting for chance."""
        allowed = TABLE.get(GUARDED.get(self.site.view_functions.get(offer.endpoint), ""), ANYONE)
        if person.role == SHARED_PHONE and allowed != ANYONE:
            with self.site.app_context():
                return not SHARED.admits(offer.endpoint)
        if person.actor is None or allowed in (ANYONE, SIGNED_IN):
            return False
        return not (person.actor.roles & allowed.roles or (allowed.who != "role" and person.actor.rolls))

    # Acting

    def _arrive(self, person: Person, url: str) -> Page:
        """Open an address that no page has just offered, signing in if need be."""
        if not person.login or person.client.cookies:
            page = self.judge.send(person, "GET", url)
            if not person.login or not _is_signed_out(page):
                return page
        if form := self.judge.send(person, "GET", "/sign-in").find_form("/sign-in"):
            values = {name: field.values for name, field in form.fields.items() if field.kind == "hidden"}
            answers = values | {"login": person.login, "password": PASSWORD}
            person.client.post(form.url, data=answers)
        return self.judge.send(person, "GET", url)

    def _take_again(self, person: Person, old: Offer) -> Page:
        """Take an offer of some time ago. Its refusal counts only if its page makes it again."""
        del person.seen[old.kind]
        if old.form is None:
            page = self.judge.send(person, "GET", old.url, old, is_stale=True)
            if page.response.is_success and page.path != "/sign-in":
                self._count(person, old)
                return page
        page = self._arrive(person, old.page_url)
        fresh = next(filter(old.repeats, iter_offers(self.site, page)), None)
        return self._take(person, fresh) if fresh else page

    def _take(self, person: Person, offer: Offer) -> Page:
        """Take a fresh offer. Try a few times to mend what a form's page says is wrong."""
        self._count(person, offer)
        if offer.form is None:
            return self.judge.send(person, "GET", offer.url, offer)
        attempt: Offer | None = offer
        for _attempt in range(ATTEMPTS_PER_FORM):
            page = self._press(person, attempt)
            if preview := next(filter(_confirms_preview, iter_offers(self.site, page)), None):
                page = self._press(person, preview)
            if not page.response.is_error:
                if offer.method == "POST":
                    self.walk.accepted.add(offer.kind)
                    self.judge.note_press(person, offer)
                    self._sign_and_print()
                break
            if not (attempt := next(filter(offer.repeats, iter_offers(self.site, page)), None)):
                break
        return page

    def _press(self, person: Person, offer: Offer) -> Page:
        values, files = self.typist.fill(offer.form, self.now)
        if name := offer.button.get("name"):
            values[name] = [*values.get(name, ()), offer.button.get("value", "")]
        content = {"params": values} if offer.method == "GET" else {"data": values, "files": files}
        return self.judge.send(person, offer.method, offer.url, offer, **content)

    def _count(self, person: Person, offer: Offer) -> None:
        self.walk.tries.update([(person.role, offer.kind), ("", offer.kind)])

    # What the server does by itself

    def _run_server(self) -> None:
        tick(self.site)
        self._sign_and_print()

    def _sign_and_print(self) -> None:
        sign_due(self.site)
        while make_due(self.site):
            pass
        self.judge.check_log()


def _is_signed_out(page: Page) -> bool:
    return page.path == "/sign-in" or b'href="/sign-in' in page.response.content


def _confirms_preview(offer: Offer) -> bool:
    return offer.form is not None and SEEN in offer.form.fields and offer.button.get("name") != BACK
