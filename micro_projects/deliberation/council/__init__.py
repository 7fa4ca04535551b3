"""The residents' council (居民议事会): members, sessions, quorum, recusal, motions, votes and minutes (P8, P12).

Read `sessions` first for the tables and state machines. A session is called in `convening`, votes in `motions` and
is recorded in `minutes`. Other packages put items on its agenda through the `list_due_motions` hook.
"""
