"""A web worker holds what it needs, and gives back the rest."""

import os
import platform
import subprocess
import sys

import pytest

from support.code import ROOT

SIGNING_IN = """
import re
from argon2 import PasswordHasher
from micro_projects import memory

def resident():
    return int(re.search(r"VmRSS:\\s+(\\d+)", open("/proc/self/status").read())[1]) // 1024

memory.keep_small()
before = resident()
for _ in range(3):
    PasswordHasher(time_cost=1, memory_cost=19 * 1024, parallelism=1).hash("a password")
print(resident() - before)
"""


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="other C libraries are left to themselves")
def test_what_checking_a_password_took_is_given_back_at_once():
    kept = subprocess.run(
        [sys.executable, "-c", SIGNING_IN], capture_output=True, check=True, text=True
    ).stdout
    assert int(kept) < 5


def test_a_start_loads_no_library_that_few_pages_need(tmp_path):
    starting = "import sys; from micro_projects.app import create_app; create_app(); print(*sys.modules)"
    told = {name: value for name, value in os.environ.items() if not name.startswith("MICRO_PROJECTS_")}
    told["MICRO_PROJECTS_HOME"] = str(tmp_path)
    said = subprocess.run(
        [sys.executable, "-c", starting], cwd=ROOT, env=told, capture_output=True, check=True, text=True
    )
    assert {"flask", "numpy", "openpyxl", "rjieba", "alembic"} & set(said.stdout.split()) == {"flask"}
