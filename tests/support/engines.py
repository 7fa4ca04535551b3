"""Share SQLAlchemy's compiled statement cache between tests."""

from __future__ import annotations

from sqlalchemy import Engine

_FIRST: dict[str, Engine] = {}


def share_compiled(engine: Engine) -> None:
    """Make an engine use the dialect and compiled cache of the first engine of its kind.

    Compiling statements took half of a test's time, and the cache is keyed by dialect object.
    """
    if (
        engine.dialect.name not in _FIRST
    ):  # a dialect learns the server's version at its own engine's first connection
        engine.connect().close()
        engine.dispose()
    first = _FIRST.setdefault(engine.dialect.name, engine)
    engine.dialect = first.dialect
    engine.update_execution_options(compiled_cache=first._compiled_cache)
