"""One person records an instalment from its voucher, and it is published once another has compared the two."""

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.funds import notifications, real_days, two_person_rule
from micro_projects.execution.money.funds.instalments import queries, rules
from micro_projects.execution.money.funds.instalments.models import Instalment
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_ARRIVED = N_("%(year)d年度的拨款%(amount)s于%(day)s到账。")
_ABOVE_GRANT = N_("加上这一笔，到账共%(received)s，多于核定的%(granted)s。请核对金额和年度。")
_SCAN = N_("拨款凭证")


def record(
    by: Actor, cycle: Cycle, amount: Money, day: date | None, scan: StoredUpload, now: datetime
) -> Instalment:
    """Record an instalment under the year's first batch, `cycle`. It is not public until it is confirmed."""
    permit(by, "funds.record_instalment", cycle.place_id, cycle.path)
    happened_on = check_values(cycle, amount, day, now)
    _warn_if_above_grant(cycle, amount)
    row = Instalment(
        cycle_id=cycle.id,
        number=queries.find_next_number(cycle.id),
        amount=amount,
        happened_on=happened_on,
        file_id=attach_file(by, scan, cycle.ref, cycle.place_id, cycle.path, _SCAN, now, public=False).id,
        recorded_by=by.id,
        recorded_at=now,
        decided_by=None,
        decided_at=None,
        confirmed=None,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "funds.record_instalment", cycle.ref, now, number=row.number, fen=amount.fen
    )
    return row


def check_values(
    cycle: Cycle, amount: Money, day: date | None, typed_at: datetime, own: Instalment | None = None
) -> date:
    """Return the real day, or raise `Refused`. `own` is the instalment that is being corrected."""
    require(amount > ZERO, NOTHING_TO_MOVE)
    happened_on = real_days.check_day(day, cycle.year, typed_at)
    if (same := queries.find_same(cycle.id, amount, happened_on)) and same is not own:
        raise Refused(rules.KNOWN, number=same.number)
    return happened_on


def _warn_if_above_grant(cycle: Cycle, amount: Money) -> None:
    """Only warn: a top-up may be typed after its money, and a year may open after its first instalment."""
    granted = load_year_totals(cycle.place_id, cycle.year).granted_before_cuts or Money(cycle.pack.pool)
    received = queries.sum_received([cycle.id]) + amount
    if received > granted:
        slips.warn(build_message(_ABOVE_GRANT, received=received, granted=granted))


def confirm(by: Actor, cycle: Cycle, row: Instalment, now: datetime) -> None:
    permit(by, "funds.confirm_instalment", cycle.place_id, cycle.path)
    require(row.decided_at is None, rules.DECIDED)
    second_person.require_independent(by, [row.recorded_by], now, rules.OWN_WORK)
    _warn_if_above_grant(cycle, row.amount)
    row.decided_by, row.decided_at, row.confirmed = by.id, now, True
    db.session.flush()
    audit_trail.write_audit_entry(by, "funds.confirm_instalment", cycle.ref, now, number=row.number)
    names = people_queries.names([row.recorded_by])
    facts = {
        "added_by": mark_person_name(names.get(row.recorded_by, "")),
        "confirmed_by": mark_person_name(by.name),
        "entered_on": real_days.to_day(row.recorded_at).isoformat(),
        "fen": row.amount.fen,
        "happened_on": row.happened_on.isoformat(),
        "number": row.number,
    }
    message = build_message(
        _ARRIVED, year=cycle.year, amount=row.amount, day=to_date_argument(row.happened_on)
    )
    disclose_about(cycle, "money.instalment", message, now, facts)


def decline(by: Actor, cycle: Cycle, row: Instalment, now: datetime) -> None:
    """Send an unconfirmed instalment back or, as its recorder, take it back. Nothing is published."""
    act = "funds.record_instalment" if by.id == row.recorded_by else "funds.confirm_instalment"
    permit(by, act, cycle.place_id, cycle.path)
    require(row.decided_at is None, rules.DECIDED)
    two_person_rule.require_may_send_back(by, row.recorded_by, now)
    row.decided_by, row.decided_at, row.confirmed = by.id, now, False
    db.session.flush()
    audit_trail.write_audit_entry(by, "funds.decline_instalment", cycle.ref, now, number=row.number)
    notifications.notify_instalment_declined(by, cycle, row, now)
