"""What many people, or long tables, bring about in a community ten times as large: for `large_acts.py`."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import date, timedelta
from math import cos, pi, sin

from acts import LockTimer
from counting import generate_pb_file
from large_plays import PROJECTS, cast, community, skip_blind_indexing
from sqlalchemy import insert, select

from micro_projects.community.inbox.models import Follow
from micro_projects.community.messaging import notice_slips, sending
from micro_projects.community.messaging.models import Announcement
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import message_actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import rules as activation_rules
from micro_projects.community.people.models import RollEntry, SignInAttempt
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import map_actions, map_rules
from micro_projects.deliberation.viewpoints.arguments import actions as argument_actions
from micro_projects.deliberation.viewpoints.arguments.models import Argument, ArgumentMark
from micro_projects.demo.founding import again
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor, OnRoll
from micro_projects.neighbourhood.duty_lists import actions as duty_list_actions
from micro_projects.neighbourhood.duty_lists.rules import MOST_LINES
from micro_projects.neighbourhood.duty_lists.table import Entry
from micro_projects.proposals.screening import decision_actions
from micro_projects.server.scheduler import tick
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes.rules import LETTER_LENGTH, MOST_LETTERS
from micro_projects.voting.counting.file_count import count_file
from micro_projects.voting.round_import import actions, batches
from micro_projects.web.models import SentForm
from micro_projects.web.transactions import begin_form_write, begin_write
from support import boards
from support.voting import VotingScenario

FOLLOWERS = 200
ARGUMENTS = 60
OBJECTIONS = 100
PUBLISHED = 20_000
# A busy day's forms and tries; how often a press is measured.
STALE = 50_000
TIMES = 5
LONG_TEXT = "".join(map(chr, range(0x4E00, 0x5200)))


def make_map_file(count: int) -> bytes:
    """A community's map: so many grids, each with sixteen corners."""
    turn = [(cos(n * pi / 8), sin(n * pi / 8)) for n in range(17)]
    features = [
        {
            "type": "Feature",
            "properties": {"grid": f"FT-LH-G{n}"},
            "geometry": {
                "type": "Polygon",
                "coordinates": [
                    [
                        [round(114.5 + n % 20 / 100 + x / 300, 6), round(22.5 + n // 20 / 100 + y / 300, 6)]
                        for x, y in turn
                    ]
                ],
            },
        }
        for n in range(count)
    ]
    return json.dumps({"type": "FeatureCollection", "features": features}).encode()


@contextmanager
def sms_enabled(story: VotingScenario) -> Iterator[None]:
    """Meanwhile the installation has a channel for SMS. Nothing is sent there: `deliver` takes all."""
    settings = story.app.extensions["settings"]
    story.app.extensions["settings"] = replace(settings, sms_url="http://127.0.0.1/")
    yield
    story.app.extensions["settings"] = settings


def deliver(story: VotingScenario) -> None:
    """Some hundred of the messages that wait."""
    for _ in range(TIMES):
        assert sending.send_due(story.app, {"sms": lambda address, message: None})


def play_reaching(watch: LockTimer) -> None:
    """Codes that open an account, on slips and by message; a vote is told by message and at the doors."""
    with community(watch) as story, boards.auto_posting():
        worker = story.actor("worker1")
        place = again().place()
        for _ in range(TIMES):
            issued = activation_actions.generate_codes(
                [
                    resident.person_id
                    for resident in activation_queries.residents(
                        place.id, story.clock.now(), activation_rules.MOST
                    )
                ]
            )
            with begin_write() as now:
                activation_actions.issue(worker, place, issued, now)
        with sms_enabled(story):
            for some in message_actions.batch_waiting_residents(place, story.clock.now())[:TIMES]:
                with begin_write() as now:
                    message_actions.send_to_waiting(worker, place, some, now)
            story.clock.forward(timedelta(hours=24))
            deliver(story)
        with watch.away():
            skip_blind_indexing()
            story.open_cycle()
            story.advance({"项目": 10_000})
            story.freeze()
        with sms_enabled(story):
            story.to(story.round.opens_at + timedelta(hours=10))
            deliver(story)
        began = db.session.scalars(select(Announcement).where(Announcement.but != "")).one()
        for _ in range(TIMES):
            doors = notice_slips.list_next_recipients(began)
            with begin_write() as now:
                notice_slips.record_printed(worker, place, began, doors, now)
            to = code_queries.to_print(story.round.id, None, MOST_LETTERS)
            round_ = story.round
            issued = {recipient.entry_id: base32.generate_code(LETTER_LENGTH) for recipient in to}
            with begin_write() as now:
                code_actions.issue(worker, round_, issued, now)


def play_followed(watch: LockTimer) -> None:
    """Many follow each project of a ballot, from its freezing to its approval; their letters go on by message."""
    with community(watch, 10 * FOLLOWERS) as story, boards.auto_posting():
        with watch.away():
            story.open_cycle()
            advanced = story.advance({f"项目{n}": 10_000 + 700 * n for n in range(PROJECTS)})
            there = db.session.scalars(select(RollEntry.person_id).order_by(RollEntry.id.desc())).all()
            with begin_write() as now:
                rows = [
                    {"person_id": person, "subject_id": proposal.id, "since": now}
                    for n, proposal in enumerate(advanced)
                    for person in there[n % 10 * FOLLOWERS :][:FOLLOWERS]
                ]
                db.session.execute(insert(Follow), rows)
        story.freeze()
        story.to(story.round.opens_at)
        with watch.away():
            cast(story.round)
        with sms_enabled(story):
            story.close()
            story.adopt()
            story.pass_days(1)
        chosen = [proposal for proposal in advanced if proposal.state == "selected"]
        story.wait_for("D3", chosen)
        for proposal in chosen[:TIMES]:
            with begin_write() as now:
                ruling = decision_actions.Ruling(True, "第1次", None, "")
                decision_actions.decide(story.actor("officer"), proposal, ruling, now)


def play_tables(watch: LockTimer) -> None:
    """A published round, a calendar, a list and a map, the last three as long as they may be."""
    with community(watch, 0) as story:
        worker = story.actor("worker1")
        place = again().place()
        counted = count_file(generate_pb_file(PUBLISHED, 4 * PROJECTS, "greedy").encode())
        batches.import_round(worker, place, counted, actions.prepare_import(counted))
        days = [date(2030, 1, 1) + timedelta(days=n) for n in range(10_000)]
        lines = [
            place_actions.DayLine(on, on.weekday() < 5 and on.day > 1, "节", "通知", False) for on in days
        ]
        with begin_write() as now:
            place_actions.import_calendar(story.actor("admin"), lines, now)
        services = [
            Entry(f"服务{n}", LONG_TEXT[n:][:100], whom="居民", how="到窗口") for n in range(MOST_LINES)
        ]
        with begin_write() as now:
            duty_list_actions.publish(worker, place, "services", services, now)
        tick(story.app)
        outlines = map_rules.read(make_map_file(300), map_rules.codes_in(make_map_file(300)))
        with begin_write() as now:
            map_actions.import_map(worker, place, outlines, now)


def play_forgetting(watch: LockTimer) -> None:
    """The first form and the first wrong password, days after a busy one."""
    with community(watch, 0) as story:
        with watch.away(), begin_write() as now:
            db.session.execute(
                insert(SentForm), [{"digest": os.urandom(32), "at": now} for _ in range(STALE)]
            )
            db.session.execute(
                insert(SignInAttempt), [{"key": os.urandom(32), "at": now} for _ in range(STALE)]
            )
        story.clock.forward(timedelta(days=3))
        with story.app.test_request_context(method="POST", data={"once": "1"}), begin_form_write():
            pass
        with begin_write() as now:
            people_actions.record_attempts([os.urandom(32)], now)
        tick(story.app)


def play_arguing(watch: LockTimer) -> None:
    """A proposal that many argue about: each of them has found half of its arguments right or wrong."""
    with community(watch, 3 * FOLLOWERS) as story, boards.auto_posting():
        with watch.away():
            story.open_cycle()
            story.deliberate([proposal := story.propose("项目", 10_000)])
        there = db.session.scalars(select(RollEntry).order_by(RollEntry.id.desc()).limit(3 * FOLLOWERS)).all()
        for n in range(ARGUMENTS):
            with begin_write() as now:
                argument_actions.write(
                    story.actor(f"resident{n + 1:02d}"), proposal, "for", f"理由{LONG_TEXT[n]}", now
                )
        with watch.away(), begin_write():
            argument_ids = db.session.scalars(select(Argument.id)).all()
            marks = [
                {"argument_id": argument_id, "entry_id": entry.id, "agrees": (n + argument_id) % 3 > 0}
                for n, entry in enumerate(there)
                for argument_id in argument_ids[n % 2 :: 2]
            ]
            db.session.execute(insert(ArgumentMark), marks)
        for n in range(TIMES):
            by = story.actor(f"resident{n + 1:02d}")
            with begin_write() as now:
                argument_actions.rate_argument(by, proposal, ARGUMENTS, True, now)


def play_objecting(watch: LockTimer) -> None:
    """Many object to one proposal; an officer takes them all up, and answers them with one answer."""
    with community(watch, OBJECTIONS) as story, boards.auto_posting():
        with watch.away():
            story.open_cycle()
            notice = story.disclose("D1", [proposal := story.propose("项目", 10_000)])
        place = again().place()
        officer = story.actor("officer")
        for entry in db.session.scalars(
            select(RollEntry).order_by(RollEntry.id.desc()).limit(OBJECTIONS)
        ).all():
            by = Actor(entry.person_id, "居民", (), (OnRoll(entry.id, place.id, place.path),))
            with begin_write() as now:
                objection_actions.file_objection(
                    by, notice, objection_actions.ObjectionInput(proposal.ref, LONG_TEXT[:100]), now
                )
        with begin_write() as now:
            objection_decision_actions.acknowledge_together(
                officer, db.session.scalars(select(Objection)).all(), now
            )
        with begin_write() as now:
            objection_decision_actions.decide_together(
                officer, db.session.scalars(select(Objection)).all(), "rejected", LONG_TEXT, now
            )
