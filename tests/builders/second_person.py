"""The ways in which a member of staff stops being independent of a colleague."""

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.web.transactions import begin_write


def reset_password(works, login):
    """Record a reset by the administrator. The password stays, so that the test can still sign in."""
    with begin_write() as now:
        audit_trail.write_audit_entry(
            works.as_("admin"),
            "people.reset_password",
            None,
            now,
            on_behalf_of=works.as_(login).id,
            place=works.cycle.place_id,
        )


def make_administrator(works, login):
    with begin_write() as now:
        person_id, place_id = works.as_(login).id, works.cycle.place_id
        people_actions.add_role_holding(
            works.as_("admin"), place_id, person_id, "admin", works.today(), None, now
        )


def move_in_together(works, *logins):
    with begin_write() as now:
        for login in logins:
            people_actions.enrol(works.cycle.place_id, None, works.as_(login).id, "9-909", now)
