"""Small reads that several tests need and the application does not."""

from micro_projects.community.files import decoder_sandbox, exif
from micro_projects.deliberation.discussion.opinions import price_rows
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.viewpoints.models import Statement
from micro_projects.extensions import db
from micro_projects.tables.workbook import pasted


def read_exif(photo):
    return exif.parse_tags(decoder_sandbox.decode_photo(photo).exif)


def read_items(typed):
    """Parse pasted price lines; return the items and the numbers of the invalid lines."""
    found = price_rows.read_prices(pasted(typed))
    return [row.cells["row"] for row in found.rows], [fault.line for fault in found.faults]


def may_advance(proposal):
    return opinion_queries.blocked(proposal) is None and not opinion_queries.held(proposal)


def get_statement(conversation_id, number):
    """Return a statement even if it is hidden."""
    query = db.select(Statement).filter_by(conversation_id=conversation_id, number=number)
    return db.session.scalars(query).one()
