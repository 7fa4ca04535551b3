"""Template context for service request pages, according to the viewer's role."""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from flask import request, url_for
from flask_babel import gettext as _

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.roll.assisted_resident import helped
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.queries import ModerationStatus
from micro_projects.execution.project import hook_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import SubjectLink
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.problem_reports import available_actions, clusters, positions, timeline
from micro_projects.neighbourhood.problem_reports import rules as problem_report_rules
from micro_projects.neighbourhood.problem_reports.forms import CategoryForm
from micro_projects.neighbourhood.problem_reports.joint_handling_actions import may_change_category
from micro_projects.neighbourhood.service_requests import forms, guest_reporters, page_queries, queries, rules
from micro_projects.neighbourhood.service_requests.dispatching import (
    find_paper_provider,
    handles,
    has_repair_time,
)
from micro_projects.neighbourhood.service_requests.handler_actions import is_reported_by_contractor, may_show
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.web.access import may
from micro_projects.web.context import get_actor_or_none
from micro_projects.web.formatting import ZONE, get_place_name, last_minute
from micro_projects.web.optimistic_lock import record_version

SAYS = ("report", "confirm", "deny")
"""Kinds of history entry written by the reporter."""


class HistoryItem(NamedTuple):
    row: ServiceRequestEvent
    who: str
    words: str
    """Empty if the viewer may not read it."""
    photo: File | None
    standing: ModerationStatus | None


class ViewerRoles(NamedTuple):
    reporter: Actor | None
    """The reporter they act as: themselves, the holder of an entered tracking code, or a resident at the counter."""
    helper: Actor | None
    """The signed-in user, when acting for someone else."""
    handles: bool
    shows: bool

    @property
    def reads_all(self) -> bool:
        """Whether the viewer can read all unreviewed text; a reporter reads only their own."""
        return self.handles or self.shows


def find_acting_reporter(matter: ServiceRequest) -> tuple[Actor | None, Actor | None]:
    """Return (reporter, assisting user) if this session acts for a reporter, else (None, None)."""
    actor = get_actor_or_none()
    tracked_reporter = guest_reporters.get_remembered_reporter()
    if actor is None and tracked_reporter is None:
        return None, None
    if actor is not None and (resident := request.values.get("resident")):
        return _find_counter_reporter(matter, actor, resident)
    reporters = queries.reporters(matter)
    if actor is not None and actor.person_id in reporters:
        return actor, None
    return (
        (tracked_reporter, actor)
        if tracked_reporter is not None and tracked_reporter.person_id in reporters
        else (None, None)
    )


def _find_counter_reporter(
    service_request: ServiceRequest, actor: Actor, resident: str
) -> tuple[Actor | None, Actor | None]:
    """Return (reporter, assisting worker) for a resident served at the counter; both None if not permitted."""
    assisted = (
        helped(resident)
        if may(actor, "matter.help", service_request.place_id, service_request.home)
        else None
    )
    if assisted is None or service_request not in page_queries.at_counter(
        assisted.entry.person_id, service_request.place_id, actor.id
    ):
        return None, None
    return (
        (actor, None)
        if assisted.entry.person_id == actor.id
        else (Actor(assisted.entry.person_id, ""), actor)
    )


def get_viewer_roles(matter: ServiceRequest, unseen: bool) -> ViewerRoles:
    """Return the current viewer's relationship to a service request: reporter, assistant, handler or reviewer.

    `unseen` says that it has text awaiting review. Runs no query for an anonymous visitor.
    """
    actor = get_actor_or_none()
    return ViewerRoles(
        *find_acting_reporter(matter),
        handles=matter.state == "dispatched" and handles(actor, matter),
        shows=unseen and may_show(actor, matter),
    )


def build_request_page(matter: ServiceRequest, now: datetime, **sent: Any) -> dict[str, Any]:
    """`sent` holds a rejected form by name, and `extra` holds error lines."""
    rows = queries.load_history(matter)
    has_unreviewed = any(entry.shown_at is None for entry in rows)
    viewer = get_viewer_roles(matter, has_unreviewed)
    history = build_history(rows, viewer)
    others = queries.others_open(matter, queries.MOST_ALIKE) if viewer.handles else ()
    year = now.astimezone(ZONE).year
    neighbours, in_cycle = (
        page_queries.get_merge_count_and_reserve(matter, year) if matter.about_id is None else (0, False)
    )
    available_forms = available_actions.build_available_forms(
        matter, get_actor_or_none(), rows, handles=viewer.handles, in_cycle=in_cycle
    )
    if viewer.handles:
        available_forms |= {
            "answer": forms.Answer(formdata=None),
            "join": forms.Join(formdata=None, others=others),
        }
        if not matter.returned and rules.ABOVE[matter.office] != matter.office:
            available_forms["send_back"] = forms.Reason(formdata=None, prefix="back-")
        if (
            matter.firm_id is not None
            and matter.office != "contractor"
            and not is_reported_by_contractor(matter)
        ):
            available_forms["pass_on"] = forms.Reason(formdata=None, prefix="on-")
    can_reply = viewer.reporter is not None and rules.MACHINE.can(matter.state, "reopen")
    actor = get_actor_or_none()
    answered = actor is not None and actor.person_id in queries.answerers(rows)
    own_answer = can_reply and answered
    if can_reply and not own_answer:
        available_forms["reply"] = reply_form(matter, formdata=None)
    replaceable = not viewer.helper and queries.find_replaceable_reply(viewer.reporter, matter, rows)
    if replaceable:
        available_forms["reply"] = forms.Reply(asked=matter.asked, open_=True, formdata=None)
    last_reply = next((entry for entry in reversed(rows) if entry.act in ("answer", "confirm", "deny")), None)
    if may_change_category(viewer.reporter, matter, rows):
        available_forms["category"] = CategoryForm(
            formdata=None, duties=duty_list_queries.duties(matter.home)
        )
    record_version(queries.get_history_version(rows))
    submitted_name = next((name for name in sent if name in available_forms), "")
    # the base template shows the error and the typed input
    is_form_gone = not submitted_name and bool(sent.keys() - {"extra", "contact"})
    return {
        "service_request": matter,
        "subject": _describe_subject(matter),
        "neighbours": neighbours,
        "positions": positions.load_positions(matter)
        if viewer.handles or "part" in available_forms
        else None,
        "timeline_steps": timeline.build_timeline(matter),
        "in_charge": clusters.in_charge(matter, now) if matter.kind == "signal" else (),
        "steps": list(problem_report_rules.STEPS.values()),
        "step_at": problem_report_rules.step_at(matter.state),
        "sentence": describe_status(matter, mine=viewer.reporter is not None),
        "history": history,
        "replaceable": replaceable,
        "replied_by_staff": last_reply is not None and last_reply.act in SAYS and bool(last_reply.helper_id),
        "paper_provider": find_paper_provider(actor, matter),
        "category": duty_list_queries.line(matter.line_id) if "category" in available_forms else None,
        "dangerous": matter.topic == "danger"
        or any(problem_report_rules.suggests_danger(event.words) for event in history[:1]),
        "viewer": viewer,
        "own_answer": own_answer,
        "answered": answered,
        "resident": helped(request.values.get("resident")) if viewer.helper else None,
        "joined": queries.by_id(matter.joined_id).code if matter.joined_id else "",
        "others": others,
        "others_cut": len(others) >= queries.MOST_ALIKE,
        "has_unreviewed": has_unreviewed,
        "code": guest_reporters.code_of(viewer.reporter.id)
        if _acts_for_other_reporter(viewer) and viewer.reporter
        else "",
        "offers": available_forms | {name: form for name, form in sent.items() if name in available_forms},
        "submitted_form": submitted_name,
        "extra": () if is_form_gone else sent.get("extra", ()),
        "contact": sent.get("contact"),
        "rules": rules,
        "says": SAYS,
        "now": now,
    }


def _describe_subject(service_request: ServiceRequest) -> SubjectLink:
    if service_request.about_id is None:
        place = place_queries.by_id(service_request.place_id)
        return SubjectLink(get_place_name(place), url_for("neighbourhood.of_place", place=place.code))
    descriptions: dict[int, SubjectLink] = inbox_hookspecs.describe_subjects(
        service_request.about_kind, [service_request.about_id]
    )
    return descriptions[service_request.about_id]


def reply_form(matter: ServiceRequest, **kwargs: Any) -> forms.Reply:
    return forms.Reply(asked=matter.asked, open_=matter.state == "answered", **kwargs)


def _acts_for_other_reporter(viewer: ViewerRoles) -> bool:
    actor = get_actor_or_none()
    return viewer.reporter is not None and (actor is None or actor.person_id != viewer.reporter.person_id)


def describe_status(matter: ServiceRequest, *, mine: bool) -> str:
    """Return a translated status sentence with handler and deadline; `mine` addresses it to the reporter."""
    office = _(rules.OFFICES[matter.office])
    due = last_minute(matter.due_at)
    text = _(WORDS[matter.state]) if matter.state in WORDS else ""
    if (matter.state, matter.office) == ("dispatched", "contractor") and not has_repair_time(matter):
        text = _("已交承接单位修复。合同未约定修复时限，%(due)s仍未修复的，由工作人员跟进。", due=due)
    elif matter.state == "dispatched" and matter.overdue_at is not None:
        text = _("此前到期尚无答复记录，现由%(office)s办理，%(due)s前答复。", office=office, due=due)
    elif matter.state == "dispatched":
        text = _("由%(office)s办理，%(due)s前答复。", office=office, due=due)
    elif matter.state == "proposed" and hook_queries.of_proposal(matter.proposal_id or 0):
        text = _("应急项目已批准，可立即抢修")
    elif matter.state == "answered":
        question = _("%(office)s已答复，请您确认是否解决。", office=office)
        text = question if mine else _("%(office)s已答复，待反映人确认是否解决。", office=office)
    return str(text)


WORDS = {
    "reported": rules.STATES["reported"],
    "costly": N_("该事项需另行安排资金，责任单位无法自行解决。名册上的居民均可将其转为提案，由大家决定。"),
    "proposed": N_("该事项已转为提案，进展见下方办理经过。"),
    "built": N_("该事项已立项，进展见下方办理经过。"),
    "solved": N_("反映人确认已解决。答复满四周后将再次回访，确认正常后办结。"),
    "closed": N_("反映人确认已解决，该事项已办结。"),
    "silent": N_("该事项已答复，但两次询问反映人均未获回复，统计时既不计为已解决，也不计为未解决。"),
    "failed": N_("已重新办理两次，反映人表示仍未解决。可就此提出新的项目提案。"),
    "joined": N_("与另一事项重复，已合并办理。"),
}


def build_history(rows: Any, viewer: ViewerRoles) -> list[HistoryItem]:
    """Prepare a service request's history entries for display, blanking text and photos the viewer may not see."""
    reporter_entry_ids = [entry.id for entry in rows if entry.act in SAYS and entry.text]
    statuses = (
        moderation_queries.load_moderation_status({"matter": reporter_entry_ids})
        if reporter_entry_ids
        else {}
    )
    pictures = file_queries.by_ids(entry.file_id for entry in rows)
    officials = people_queries.names(
        [
            event.by_id
            for event in rows
            if event.by_id and event.act not in SAYS and (event.office != "contractor" or event.helper_id)
        ]
    )
    items = []
    for entry in rows:
        status = statuses.get(("matter", entry.id))
        is_own = viewer.reporter is not None and viewer.reporter.person_id == entry.by_id
        readable = (entry.shown_at is not None or viewer.reads_all or is_own) and not (
            status and status.hidden
        )
        items.append(
            HistoryItem(
                entry,
                _get_author_label(entry, officials),
                entry.text if readable else "",
                _get_visible_photo(pictures.get(entry.file_id or 0), get_actor_or_none())
                if readable
                else None,
                status,
            )
        )
    return items


def _get_visible_photo(photo: File | None, by: Actor | None) -> File | None:
    """Return the photo if the viewer may open it, otherwise None. Unreviewed photos are for community staff only."""
    return photo if photo and (photo.public or (by and by.holds(READERS, photo.path))) else None


def _get_author_label(entry: ServiceRequestEvent, officials: dict[int, str]) -> str:
    """Return the public label for a history entry's author. Reporters stay anonymous."""
    if entry.by_id is None or entry.act == "invite":
        return str(_(rules.OFFICES[entry.office])) if entry.act in ("overdue", "invite") else ""
    if entry.act in SAYS:
        return str(_("反映人"))
    if entry.act == "propose" and not entry.text:  # hide a draft's author, who is often the reporter
        return ""
    if entry.office == "contractor" and entry.helper_id:
        return str(_("承接单位（%(name)s代录）", name=officials.get(entry.by_id, "")))
    return f"{_(rules.OFFICES[entry.office])} {officials.get(entry.by_id, '')}".strip()


def list_page(lines: Any, part: str, here: str, **more: Any) -> dict[str, Any]:
    return {
        "page": lines,
        "status_filter": part,
        "list_url": here,
        "rules": rules,
        "next_url": f"{here}?{'show=' + part + '&' if part else ''}after={lines.next_key}"
        if lines.next_key
        else "",
        "follow_url": url_for("neighbourhood.follow"),
        **more,
    }
