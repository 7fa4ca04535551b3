"""What SQLAlchemy learns in one test it knows in the next."""

from __future__ import annotations

from sqlalchemy import Engine

_FIRST: dict[str, Engine] = {}


def share_compiled(engine: Engine) -> None:
    """Statements compiled for one test's engine serve the next one's; compiling was half of a test's time.

    They are kept per dialect object, and each new engine has its own: it is given the first one's.
    """
    if (
        engine.dialect.name not in _FIRST
    ):  # a dialect learns the server's version at its own engine's first connection
        engine.connect().close()
        engine.dispose()
    first = _FIRST.setdefault(engine.dialect.name, engine)
    engine.dialect = first.dialect
    engine.update_execution_options(compiled_cache=first._compiled_cache)
