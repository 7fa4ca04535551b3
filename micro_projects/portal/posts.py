"""Public uploads as a kind of post, whichever package they belong to."""

from __future__ import annotations

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.files.models import File
from micro_projects.community.places.models import Place
from micro_projects.db.post_source import PostSource
from micro_projects.deliberation.moderation.post_queries import SECTIONS
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.photos.models import ProposalPhoto


def _build_file_source() -> PostSource:
    """Return the source of public uploads. One whose record has no list of posts counts as its area's."""
    record = func.coalesce(SubjectRow.kind, "community")
    code = func.coalesce(SubjectRow.code, Place.code)
    query = (
        select(File.id, File.by_id, File.place_id, File.path, record, code.label("code"), File.alt)
        .join_from(File, Place, Place.id == File.place_id)
        .outerjoin(SubjectRow, (SubjectRow.id == File.subject_id) & SubjectRow.kind.in_(list(SECTIONS)))
    )
    sole_reader = file_hookspecs.select_sole_file_reader
    public = (
        File.public.is_(True),
        File.id.not_in(select(ProposalPhoto.file_id).where(ProposalPhoto.removed_at.is_not(None))),
        *(sole_reader(kind).is_(None) for kind in sole_reader.kinds()),
    )
    return PostSource(N_("照片或文件"), File, File.id, tuple(SECTIONS), query, public)


SOURCES = {"file": _build_file_source()}
