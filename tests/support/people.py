"""A test client wrapper that switches between signed-in users."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from support.founded import PASSWORD

if TYPE_CHECKING:
    from support.client import Client


class People:
    """One client, signed in as whoever acts."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.login = ""

    def as_(self, login: str) -> People:
        """Sign in as `login`, signing out any current user, and return self."""
        if self.login:
            self.client.post("/sign-out")
        answer = self.client.post("/sign-in", data={"login": login, "password": PASSWORD})
        assert answer.status_code == 303, login
        self.login = login
        return self

    def nobody(self) -> People:
        """Sign out."""
        self.client.post("/sign-out")
        self.login = ""
        return self

    def get(self, path: str, status: int = 200) -> str:
        """GET a path, assert its status and return the body."""
        answer = self.client.get(path)
        assert answer.status_code == status, (path, answer.status_code)
        return str(answer.get_data(as_text=True))

    def post(self, path: str, status: int = 303, **data: Any) -> str:
        """POST a form, assert its status and return the body."""
        answer = self.client.post(path, data=data)
        text = str(answer.get_data(as_text=True))
        assert answer.status_code == status, (path, answer.status_code, text[-3000:])
        return text
