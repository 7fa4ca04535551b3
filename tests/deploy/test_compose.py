"""Compose creates its database without reading the checkout, and can repeat that."""

import os
import subprocess

import pytest
import yaml

from support import postgres
from support.code import ROOT

SERVICES = yaml.safe_load((ROOT / "compose.yaml").read_text())["services"]


def test_application_waits_for_its_database_and_no_service_mounts_the_checkout():
    assert SERVICES["app"]["depends_on"] == {
        "create-database": {"condition": "service_completed_successfully"}
    }
    sources = {volume.split(":")[0] for service in SERVICES.values() for volume in service.get("volumes", ())}
    assert sources == {"data", "database"}


@pytest.mark.postgres
def test_database_is_created_once_and_again_after_it_is_set_aside(databases):
    cluster = postgres.start(databases.folder)
    environment = {
        "PATH": f"{postgres.binaries()}:{os.defpath}",
        "PGHOST": str(cluster),
        "PGUSER": postgres.OWNER,
        "DATABASE_PASSWORD": "it's secret",
    }
    owned = "SELECT datname, rolsuper FROM pg_database JOIN pg_roles r ON r.oid = datdba WHERE rolname = 'district'"
    with postgres.connect(cluster) as connection:

        def create():
            subprocess.run(SERVICES["create-database"]["entrypoint"], env=environment, check=True)
            return dict(connection.execute(owned).fetchall())

        assert create() == create() == {"district": False}
        connection.execute("ALTER DATABASE district RENAME TO district_old")
        assert create() == {"district": False, "district_old": False}
        for created in ("DATABASE district", "DATABASE district_old", "ROLE district"):
            connection.execute(f"DROP {created}")
