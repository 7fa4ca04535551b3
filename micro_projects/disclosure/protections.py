"""A restore does not bring back a reading code that its objector has replaced."""

from micro_projects.community.people.protection_record import Protection, protect
from micro_projects.disclosure.objections.models import Objection

protect(Protection("reading code", [Objection.person_id, Objection.code], [Objection.reading_code]))
