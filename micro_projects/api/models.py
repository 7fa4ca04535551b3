"""Access tokens, and the requests remembered for idempotency."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class ApiToken(Base):
    """A resident's consent to an app: first an authorization code, then an access token. Revoking deletes it."""

    __tablename__ = "api_token"

    id: Mapped[int] = mapped_column(primary_key=True)
    secret_hash: Mapped[bytes] = mapped_column(unique=True)
    challenge: Mapped[str]
    """The PKCE challenge while the secret is a code; empty once it is a token."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    epoch: Mapped[int]
    """The account's session version at consent, so that whatever ends its sessions ends the token."""
    app: Mapped[str]
    scope: Mapped[str]
    """Space-separated keys of `tokens.rules.SCOPES`."""
    expires_at: Mapped[datetime] = mapped_column(index=True)


class ApiRequest(Base):
    """A completed write. Both hashes are keyed with the access token, which the server does not store."""

    __tablename__ = "api_request"

    key_hash: Mapped[bytes] = mapped_column(primary_key=True)
    fingerprint: Mapped[bytes]
    """Covers the path and the body; for a ballot or an evaluation, only the path."""
    result: Mapped[str]
    """The code of what was created, if anything."""
    at: Mapped[datetime] = mapped_column(index=True)
