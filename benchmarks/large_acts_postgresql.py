"""The write lock at ten times a community's size, on PostgreSQL. Target: all-or-nothing imports under 2 s."""

from __future__ import annotations

from large_acts import main

from support import postgres

if __name__ == "__main__":
    if postgres.binaries() is None:
        print("PostgreSQL is missing.")
    else:
        postgres.SPEED |= {"autovacuum": "on", "autovacuum_naptime": "1s"}  # months pass in seconds here
        main("postgres")
        print(
            "\nThe server is on the same machine, writes nothing through to the disk, and keeps statistics."
        )
