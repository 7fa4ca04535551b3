"""The project itself: its model, state machines, tasks, parties and shared queries.

The other subpackages of `execution` build on this one. Start with `machine.py` for the life cycle, then
`task_actions.py` for tasks and deadlines.
"""
