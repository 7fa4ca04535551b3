"""Operations: startup checks, migrations, backups and integrity checks.

The CLI calls these modules. Start with `startup.py`; `backup.py`, `doctor.py` and `sqlite_to_postgresql.py` each
implement the corresponding commands.
"""
