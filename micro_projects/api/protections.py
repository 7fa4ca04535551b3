"""A restore keeps tokens revoked."""

from micro_projects.api.models import ApiToken
from micro_projects.community.people.protection_record import Protection, protect

protect(Protection("API token", [ApiToken.person_id, ApiToken.secret_hash], [ApiToken.epoch]))
