"""a step waits for the notice in force."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0041"
down_revision = "0040"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER proposal_d1_deliberating BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'screened_in' AND NEW.state = 'deliberating' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D1')) BEGIN SELECT RAISE(ABORT, 'proposal_d1_deliberating refused'); END",
        "CREATE TRIGGER proposal_d2_on_ballot BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'advanced' AND NEW.state = 'on_ballot' AND (NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D2')) OR NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D2' JOIN log_entry e ON e.log_id = n.log_id AND e.\"index\" = n.log_index WHERE n.posted_at >= OLD.state_since AND substr(e.sentence, 1, 4) <> '补充公示')) BEGIN SELECT RAISE(ABORT, 'proposal_d2_on_ballot refused'); END",
        "CREATE TRIGGER proposal_d3_approved BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'selected' AND NEW.state = 'approved' AND (NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3')) OR NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3' JOIN log_entry e ON e.log_id = n.log_id AND e.\"index\" = n.log_index WHERE n.posted_at >= OLD.state_since AND substr(e.sentence, 1, 4) <> '补充公示')) BEGIN SELECT RAISE(ABORT, 'proposal_d3_approved refused'); END",
        "CREATE TRIGGER proposal_d3_refused BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'selected' AND NEW.state = 'refused' AND (NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3')) OR NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3' JOIN log_entry e ON e.log_id = n.log_id AND e.\"index\" = n.log_index WHERE n.posted_at >= OLD.state_since AND substr(e.sentence, 1, 4) <> '补充公示')) BEGIN SELECT RAISE(ABORT, 'proposal_d3_refused refused'); END",
        "CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project WHEN OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E1')) BEGIN SELECT RAISE(ABORT, 'project_e1 refused'); END",
        "CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project WHEN OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E3')) BEGIN SELECT RAISE(ABORT, 'project_e3 refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION proposal_d1_deliberating() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'screened_in' AND NEW.state = 'deliberating' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D1')) THEN RAISE EXCEPTION 'proposal_d1_deliberating refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d1_deliberating BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d1_deliberating()",
        "CREATE FUNCTION proposal_d2_on_ballot() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'advanced' AND NEW.state = 'on_ballot' AND (NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D2')) OR NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D2' JOIN log_entry e ON e.log_id = n.log_id AND e.\"index\" = n.log_index WHERE n.posted_at >= OLD.state_since AND substr(e.sentence, 1, 4) <> '补充公示')) THEN RAISE EXCEPTION 'proposal_d2_on_ballot refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d2_on_ballot BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d2_on_ballot()",
        "CREATE FUNCTION proposal_d3_approved() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'selected' AND NEW.state = 'approved' AND (NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3')) OR NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3' JOIN log_entry e ON e.log_id = n.log_id AND e.\"index\" = n.log_index WHERE n.posted_at >= OLD.state_since AND substr(e.sentence, 1, 4) <> '补充公示')) THEN RAISE EXCEPTION 'proposal_d3_approved refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d3_approved BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d3_approved()",
        "CREATE FUNCTION proposal_d3_refused() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'selected' AND NEW.state = 'refused' AND (NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3')) OR NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'D3' JOIN log_entry e ON e.log_id = n.log_id AND e.\"index\" = n.log_index WHERE n.posted_at >= OLD.state_since AND substr(e.sentence, 1, 4) <> '补充公示')) THEN RAISE EXCEPTION 'proposal_d3_refused refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d3_refused BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d3_refused()",
        "CREATE FUNCTION project_e1() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E1')) THEN RAISE EXCEPTION 'project_e1 refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e1()",
        "CREATE FUNCTION project_e3() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E3')) THEN RAISE EXCEPTION 'project_e3 refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e3()",
    ],
}
GUARDED = []
REPLACED = [
    ("proposal_d1_deliberating", "proposal"),
    ("proposal_d2_on_ballot", "proposal"),
    ("proposal_d3_approved", "proposal"),
    ("proposal_d3_refused", "proposal"),
    ("project_e1", "project"),
    ("project_e3", "project"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER proposal_d1_deliberating BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'screened_in' AND NEW.state = 'deliberating' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D1' AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'proposal_d1_deliberating refused'); END",
        "CREATE TRIGGER proposal_d2_on_ballot BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'advanced' AND NEW.state = 'on_ballot' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D2' AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'proposal_d2_on_ballot refused'); END",
        "CREATE TRIGGER proposal_d3_approved BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'selected' AND NEW.state = 'approved' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D3' AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'proposal_d3_approved refused'); END",
        "CREATE TRIGGER proposal_d3_refused BEFORE UPDATE OF state ON proposal WHEN OLD.state = 'selected' AND NEW.state = 'refused' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D3' AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'proposal_d3_refused refused'); END",
        "CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project WHEN OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'E1' AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'project_e1 refused'); END",
        "CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project WHEN OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'E3' AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'project_e3 refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION proposal_d1_deliberating() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'screened_in' AND NEW.state = 'deliberating' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D1' AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'proposal_d1_deliberating refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d1_deliberating BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d1_deliberating()",
        "CREATE FUNCTION proposal_d2_on_ballot() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'advanced' AND NEW.state = 'on_ballot' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D2' AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'proposal_d2_on_ballot refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d2_on_ballot BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d2_on_ballot()",
        "CREATE FUNCTION proposal_d3_approved() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'selected' AND NEW.state = 'approved' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D3' AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'proposal_d3_approved refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d3_approved BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d3_approved()",
        "CREATE FUNCTION proposal_d3_refused() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'selected' AND NEW.state = 'refused' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'D3' AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'proposal_d3_refused refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_d3_refused BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_d3_refused()",
        "CREATE FUNCTION project_e1() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'E1' AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'project_e1 refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e1()",
        "CREATE FUNCTION project_e3() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE s.subject_id = NEW.id AND n.kind = 'E3' AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'project_e3 refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e3()",
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = []


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    # ### end Alembic commands ###
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(GUARDED + REPLACED)
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    # ### commands auto generated by Alembic - please adjust! ###
    # ### end Alembic commands ###
    make(BEFORE)


def make(guards: dict[str, list[str]]) -> None:
    """Guards, in the wording of the dialect."""
    for statement in guards[op.get_context().dialect.name]:
        op.execute(sa.text(statement.replace(":", "\\:")))


def drop(guards: list[tuple[str, str]]) -> None:
    """Guards by name and table."""
    for name, table in reversed(guards):
        if op.get_context().dialect.name == "sqlite":
            op.execute(f"DROP TRIGGER {name}")
        else:
            op.execute(f"DROP TRIGGER {name} ON {table}")
            op.execute(f"DROP FUNCTION {name}()")
