"""Tables for motions and named votes, with the triggers that enforce invariant 7."""

import json
from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.text_copies import ReadInCouncil, declare_copy
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserJson
from micro_projects.deliberation.council.motions import vote_rules
from micro_projects.deliberation.council.sessions import rules
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Motion(HasState, ReadInCouncil, Base):
    """A motion (动议) has its text fixed once seconded, and its votes counted at the declaration."""

    __tablename__ = "motion"
    __table_args__ = (
        UniqueConstraint("session_id", "number"),
        CheckConstraint("kind IN ('main','amendment','defer','refer','table','recuse')", name="kind"),
        CheckConstraint("form IN ('open','roll_call','secret')", name="form"),
        CheckConstraint("(kind = 'recuse') = (target_id IS NOT NULL)", name="target"),
        CheckConstraint(
            "moved_by IS NULL OR seconded_by IS NULL OR seconded_by <> moved_by", name="seconder"
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id"), index=True)
    number: Mapped[int]
    kind: Mapped[str]
    amends_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))
    target_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """For a ``recuse`` motion, the member concerned, who neither votes on it nor counts towards its quorum base."""
    part: Mapped[str] = mapped_column(default="")
    """Part number within a divided motion, such as ``2``, or ``2.1`` if part 2 was divided again."""
    text: Mapped[str]
    text_facts: Mapped[UserJson]
    text_hash: Mapped[bytes]
    """SHA-256 of the Chinese text voted on."""
    moved_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None for a motion that the system generated."""
    seconded_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    secret_asked_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The member who asked for a secret vote; the chair chooses the form."""
    form: Mapped[str]
    """A key of `vote_rules.FORMS`, chosen when the vote is called."""
    base: Mapped[int | None]
    quorum: Mapped[int | None]
    entitled: Mapped[int | None]
    needed: Mapped[int | None]
    ayes: Mapped[int | None]
    noes: Mapped[int | None]
    abstentions: Mapped[int | None]
    declared_at: Mapped[datetime | None]
    declared_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    reason: Mapped[str]
    """The sub-district's reason for granting or denying a referred motion."""
    due_at: Mapped[datetime | None]
    """Deadline for the sub-district to decide a referred motion."""
    awaits_repeat: Mapped[bool | None] = mapped_column(default=None)
    """Whether it fell with a corrected attendance and has yet to be put again."""
    reduced_to: Mapped[Money | None] = mapped_column(default=None)
    """The amount of a motion to fund fewer things than its proposal asks for."""
    corrected_json: Mapped[str | None] = mapped_column(default=None)
    """Every voter's choice and the `thresholds`, once votes or attendance were corrected. The entered votes stay."""

    @property
    def corrected_choices(self) -> dict[int, str]:
        """The corrected choices by person id; empty if there was no correction."""
        stored = json.loads(self.corrected_json or "{}")
        return {int(person): choice for person, choice in stored.items() if person.isdigit()}

    @property
    def thresholds(self) -> tuple[int, int]:
        """How many could vote, and how many had to be in favour, as corrected."""
        stored = json.loads(self.corrected_json or "{}")
        return stored.get("entitled", self.entitled or 0), stored.get("needed", self.needed or 0)

    @property
    def counts(self) -> tuple[int, int, int]:
        """The votes for, against and abstaining, as corrected."""
        if choices := list(self.corrected_choices.values()):
            return choices.count("yes"), choices.count("no"), choices.count("abstain")
        return self.ayes or 0, self.noes or 0, self.abstentions or 0


declare_copy(Motion.text_facts, key=Motion.item_id)


class CouncilVote(Base):
    """One member's named vote (表决). It can be changed until the result is declared, except in a roll call."""

    __tablename__ = "council_vote"
    __table_args__ = (
        UniqueConstraint("motion_id", "person_id"),
        CheckConstraint("choice IN ('yes','no','abstain')", name="choice"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    motion_id: Mapped[int] = mapped_column(ForeignKey("motion.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    choice: Mapped[str]
    at: Mapped[datetime]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The member, or the moderator who recorded a vote given in the room or by phone."""


class RollPass(Base):
    """Record that a member did not answer in a roll call. They are called once more at the end."""

    __tablename__ = "roll_pass"
    __table_args__ = (CheckConstraint("round IN (1, 2)", name="round"),)

    motion_id: Mapped[int] = mapped_column(ForeignKey("motion.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    round: Mapped[int] = mapped_column(primary_key=True)
    at: Mapped[datetime]


enforce_transitions("motion", rules.MOTION)
never_deleted("motion")

# A voter must be present, not recused and not the motion's target, and a vote of that form must be in
# progress.
_MAY_NOT = (
    "NOT EXISTS (SELECT 1 FROM motion m JOIN attendance a ON a.session_id = m.session_id "
    "WHERE m.id = NEW.motion_id AND m.state = 'voting' AND {form} "
    "AND COALESCE(m.target_id, 0) <> NEW.person_id "
    "AND a.person_id = NEW.person_id AND a.left_at IS NULL) "
    "OR EXISTS (SELECT 1 FROM motion m JOIN recusal r ON r.item_id = m.item_id "
    "WHERE m.id = NEW.motion_id AND r.person_id = NEW.person_id)"
)
_BY_NAME = _MAY_NOT.format(form="m.form <> 'secret'")
_OPENLY = _MAY_NOT.format(form="m.form = 'open'")
_CALLED = _MAY_NOT.format(form="m.form = 'roll_call'")
_SECRETLY = _MAY_NOT.format(form="m.form = 'secret' AND a.channel <> 'phone'")
_MOVED_AWAY = "NEW.motion_id <> OLD.motion_id OR NEW.person_id <> OLD.person_id"
_IS_RUNNING = "EXISTS (SELECT 1 FROM motion m WHERE m.id = OLD.motion_id AND m.state = 'voting')"
add_check_trigger("council_vote_entitled", "council_vote", when="INSERT", sqlite_if=_BY_NAME)
add_check_trigger(
    "council_vote_changed", "council_vote", when="UPDATE", sqlite_if=f"{_MOVED_AWAY} OR {_OPENLY}"
)
add_check_trigger("council_vote_kept", "council_vote", when="DELETE", sqlite_if=f"NOT {_IS_RUNNING}")
add_check_trigger("roll_pass_called", "roll_pass", when="INSERT", sqlite_if=_CALLED)
add_check_trigger("roll_pass_no_update", "roll_pass", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("roll_pass_kept", "roll_pass", when="DELETE", sqlite_if=f"NOT {_IS_RUNNING}")
# Secret votes store the voter register and, while running, the sealed ballots. Phone attendees cannot vote
# secretly.
add_check_trigger("secret_mark_entitled", "secret_mark", when="INSERT", sqlite_if=_SECRETLY)
add_check_trigger("secret_mark_no_update", "secret_mark", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("secret_mark_kept", "secret_mark", when="DELETE", sqlite_if=f"NOT {_IS_RUNNING}")
_NO_SECRET_VOTE = (
    "EXISTS (SELECT 1 FROM council_session WHERE id = NEW.subject_id) AND NOT EXISTS (SELECT 1 FROM motion m "
    "WHERE m.session_id = NEW.subject_id AND m.state = 'voting' AND m.form = 'secret')"
)
add_check_trigger("ballot_box_secret_vote", "ballot_box", when="INSERT", sqlite_if=_NO_SECRET_VOTE)
add_check_trigger("secret_vote_no_update", "secret_vote", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger(
    "secret_ballot_opened",
    "secret_ballot",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM motion m WHERE m.id = NEW.motion_id AND m.state = 'voting' "
        "AND m.form = 'secret')"
    ),
)
append_only("secret_ballot")
# A member's vote in progress must be removed before they can leave or be recused.
_HAS_VOTED = (
    "EXISTS (SELECT 1 FROM council_vote v JOIN motion m ON m.id = v.motion_id "
    "WHERE v.person_id = NEW.person_id AND m.state = 'voting' AND {same}) "
    "OR EXISTS (SELECT 1 FROM secret_mark k JOIN motion m ON m.id = k.motion_id "
    "WHERE k.person_id = NEW.person_id AND m.state = 'voting' AND {same})"
)
add_check_trigger(
    "recusal_unvoted", "recusal", when="INSERT", sqlite_if=_HAS_VOTED.format(same="m.item_id = NEW.item_id")
)
add_check_trigger(
    "attendance_unvoted",
    "attendance",
    when="UPDATE",
    sqlite_if=(
        "OLD.left_at IS NOT NULL OR NEW.person_id <> OLD.person_id OR NEW.channel <> OLD.channel OR "
        + _HAS_VOTED.format(same="m.session_id = NEW.session_id")
    ),
)
# A result must match the stored votes and meet the quorum, so it cannot be entered by hand.
_CAST = (
    "CASE WHEN NEW.form = 'secret' "
    "THEN (SELECT count(*) FROM secret_ballot b WHERE b.motion_id = NEW.id AND b.choice = '{choice}') "
    "ELSE (SELECT count(*) FROM council_vote v WHERE v.motion_id = NEW.id AND v.choice = '{choice}') END"
)
_MAY_VOTE = (
    "a.session_id = NEW.session_id AND a.left_at IS NULL AND a.person_id <> COALESCE(NEW.target_id, 0) "
    "AND a.person_id NOT IN (SELECT r.person_id FROM recusal r WHERE r.item_id = NEW.item_id)"
)
_MARKS = "(SELECT count(*) FROM secret_mark k WHERE k.motion_id = NEW.id)"
_WRONG_RESULT = (
    "COALESCE(NEW.ayes, -1) <> " + _CAST.format(choice="yes"),
    "COALESCE(NEW.noes, -1) <> " + _CAST.format(choice="no"),
    "COALESCE(NEW.abstentions, -1) <> " + _CAST.format(choice="abstain"),
    f"COALESCE(NEW.entitled, -1) <> (SELECT count(*) FROM attendance a WHERE {_MAY_VOTE})",  # noqa: S608 # nosec B608 - our own words
    f"COALESCE(NEW.base, 0) < {rules.SMALLEST_BASE}",
    "NEW.entitled < COALESCE(NEW.quorum, NEW.entitled + 1)",
    "NEW.quorum * 2 <= NEW.base",
    "COALESCE(NEW.needed, 0) * 2 <= NEW.entitled",
    "(NEW.state = 'carried') <> (NEW.ayes >= NEW.needed)",
    # a roll call ends when everyone present has answered or been called twice
    f"(NEW.form = 'roll_call' AND EXISTS (SELECT 1 FROM attendance a WHERE {_MAY_VOTE} "  # noqa: S608 # nosec B608 - our own words
    "AND NOT EXISTS (SELECT 1 FROM council_vote v WHERE v.motion_id = NEW.id AND v.person_id = a.person_id) "
    "AND NOT EXISTS (SELECT 1 FROM roll_pass p WHERE p.motion_id = NEW.id AND p.person_id = a.person_id "
    "AND p.round = 2)))",
    # a secret vote needs one ballot per voter, enough for anonymity, and none still sealed
    f"(NEW.form = 'secret' AND ({_MARKS} < {vote_rules.SMALLEST_SECRET} "  # noqa: S608 # nosec B608 - our own words
    f"OR {_MARKS} <> (SELECT count(*) FROM secret_ballot b WHERE b.motion_id = NEW.id) "
    "OR EXISTS (SELECT 1 FROM ballot_box s WHERE s.subject_id = NEW.session_id)))",
)
add_check_trigger(
    "motion_counted",
    "motion",
    when="UPDATE",
    columns="state",
    sqlite_if="NEW.state IN ('carried', 'lost') AND (" + " OR ".join(_WRONG_RESULT) + ")",
)
# Only a secret vote can be called off, and only after its votes have been deleted.
add_check_trigger(
    "motion_called_off",
    "motion",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "OLD.state = 'voting' AND NEW.state = 'seconded' AND (OLD.form <> 'secret' "  # noqa: S608 # nosec B608 - our own words
        f"OR {_MARKS} > 0 OR EXISTS (SELECT 1 FROM ballot_box s WHERE s.subject_id = NEW.session_id))"
    ),
)
# A vote that ends without a result must leave no sealed ballots.
add_check_trigger(
    "motion_lapsed_unread",
    "motion",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'lapsed' AND OLD.state = 'voting' "
        "AND EXISTS (SELECT 1 FROM ballot_box s WHERE s.subject_id = NEW.session_id)"
    ),
)
_DECLARED = ("ayes", "noes", "abstentions", "entitled", "base", "quorum", "needed")
add_check_trigger(
    "motion_fixed",
    "motion",
    when="UPDATE",
    sqlite_if=(
        "((NEW.text <> OLD.text OR NEW.text_facts <> OLD.text_facts OR NEW.text_hash <> OLD.text_hash) "
        "AND (OLD.state <> 'moved' OR NEW.state <> 'moved')) OR NEW.item_id <> OLD.item_id "
        "OR NEW.session_id <> OLD.session_id OR NEW.kind <> OLD.kind "
        "OR NEW.part <> OLD.part OR COALESCE(NEW.target_id, 0) <> COALESCE(OLD.target_id, 0) "
        "OR (COALESCE(NEW.reduced_to, 0) <> COALESCE(OLD.reduced_to, 0) AND OLD.state <> 'moved') "
        "OR (NEW.form <> OLD.form AND OLD.state <> 'seconded') OR "
        "(OLD.state IN ('carried', 'lost', 'voided', 'granted', 'denied') AND ("
        + " OR ".join(f"COALESCE(NEW.{column}, -1) <> COALESCE(OLD.{column}, -1)" for column in _DECLARED)
        + "))"
    ),
)
