"""Functions stay small enough to be read at once."""

from support.code import files, functions, parsed

LINES_OF_A_FUNCTION = 60


def test_no_function_is_long() -> None:
    long = {}
    for path in files(".py"):
        if path.parts[0] == "migrations":
            continue
        for node in functions(parsed(path)):
            lines = (node.end_lineno or node.lineno) - node.lineno + 1
            if lines > LINES_OF_A_FUNCTION:
                long[f"{path}:{node.lineno} {node.name}"] = lines
    assert not long
