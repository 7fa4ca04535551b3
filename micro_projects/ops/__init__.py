"""Operations: startup checks, migrations, backups and integrity checks."""
