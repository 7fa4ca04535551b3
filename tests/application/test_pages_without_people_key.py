"""Once the personal-data key is declared lost, no page fails for want of it."""

import pytest

from micro_projects.community.people.vault import KEY_LOST, Vault
from micro_projects.server.scheduler import tick
from support.founded import PASSWORD
from support.routes import addresses

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.rotating, pytest.mark.xdist_group("played")]


@pytest.mark.parametrize(
    "login", ["admin", "worker1", "finance", "officer", "moderator", "auditor", "resident01"]
)
def test_every_page_opens_without_the_key(app, login) -> None:
    pages = [path for endpoint, path in addresses(app) if path and endpoint != "front.readyz"]
    settings = app.extensions["settings"]
    (settings.keys / "people-1.key").unlink()
    (settings.common / KEY_LOST).touch()
    app.extensions["vault"] = Vault.at(settings.keys)
    tick(app)
    client = app.test_client()
    client.inspect = False
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303
    wrong = []
    for path in pages:
        try:
            if client.get(path, buffered=True).status_code >= 500:
                wrong.append(path)
        except Exception as error:
            wrong.append(f"{path} {error!r}")
    assert wrong == []
