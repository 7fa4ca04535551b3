"""The other start of the resident's story: apply by the joining link, then confirm the 接龙 as a worker."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests import applicant_phone, join_actions, join_queries, rules
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.queries import decrypt_form_data
from micro_projects.community.people.roll.resident_actions import Details, add_resident
from micro_projects.community.places.models import Place
from micro_projects.demo import casting
from micro_projects.demo.stories.step import Step
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, require_found


def describe_step(endpoint: str) -> Step | None:
    """Return the step of a visitor who is not signed in, if they are joining."""
    if (held := applicant_phone.find_held()) and held.waits:
        sentence = N_("居民把这行字接在群里的接龙后面。接下来请换成工作人员，看看这条接龙。")
        switch = N_("换成工作人员"), url_for("demo.read_chat")
        return Step(1, 0, sentence, url_for("people.show_application"), "", simulation=switch)
    if endpoint == "people.join":
        return Step(1, 0, N_("居民从群里的链接进入本页。请填写虚构的姓名和房号。"), "", "")
    return None


def describe_workers_step() -> Step:
    """Return the step of a visitor who has applied, and now reads the 接龙 as the worker."""
    held = applicant_phone.find_held()
    sentence = (
        N_("您现在是工作人员，已粘贴群里的接龙。请对照名册，勾选并确认申请人。")
        if held and held.waits
        else N_("申请已办结。居民再次打开链接，即可看到结果。")
    )
    return Step(1, 0, sentence, "", "", simulation=(N_("回到居民的手机"), url_for("demo.confirm_applicant")))


def write_chat(application: JoinApplication) -> str:
    """Return the group's 接龙, with the applicant's line after their nickname."""
    details = decrypt_form_data(application.request)
    line = _(
        "%(name)s %(flat)s 核对号 %(number)s",
        name=details["name"],
        flat=details["household"],
        number=join_queries.get_check_number(application),
    )
    return "\n".join([_("#接龙"), _("1. 发起人"), f"2. 🌸 {line}"])


def find_worker(application: JoinApplication) -> tuple[Place, Account]:
    """Return an applicant's community, and the worker who reads its chat."""
    place = db.session.get_one(Place, application.request.place_id)
    cast = casting.find_cast(place.code)
    account = people_queries.account(cast.login("worker1") if cast else "worker9")
    return place, require_found(account, rules.NO_REQUEST)


def confirm_application(application: JoinApplication, now: datetime) -> None:
    """Confirm an applicant as the community's worker would."""
    place, account = find_worker(application)
    worker = require_found(people_queries.actor(account.person_id, now), rules.NO_REQUEST)
    number = join_queries.get_check_number(application)
    person_id = put_on_roll(application, now)
    join_actions.confirm_one(worker, place, application.request.token, number, person_id, now)


def put_on_roll(application: JoinApplication, now: datetime) -> int:
    """Return the applicant's person id, first listing a made-up name as the real roll would."""
    place, account = find_worker(application)
    worker = require_found(people_queries.actor(account.person_id, now), rules.NO_REQUEST)
    matches = (match for match in join_queries.match_waiting(place, now) if match.application is application)
    match = require_found(next(matches, None), rules.DECIDED)
    person_id = next((candidate.person_id for candidate in match.candidates if candidate.is_exact), None)
    if person_id is None:
        details = Details(match.name, f"DEMO8{application.id:07d}", household=match.flat)
        person_id = add_resident(worker, place, details, now).person_id
    return person_id
