"""The write lock at ten times a community's size. Target: all-or-nothing imports under 2 s."""

from __future__ import annotations

import sys

import large_crowds as crowds
import large_mishaps as mishaps
import large_plays as large
from acts import LockTimer, print_report

from machine import progress

WHY = {
    "round.unseal": "all records are written by one transaction, so that nothing tells them apart",
    "lot.prepare": "a lot's whole population is disclosed with it",
    "paper.enter_file": "a table of paper ballots is entered whole or not at all",
    "round.count": "each of the projects takes its step, and whoever follows it is told",
    "proposal.ballot": "a round is frozen whole: list and money, the roll is noted, each project takes its step",
    "notice.post": "each of the proposals is put on notice, and whoever it concerns is told",
    "session.convene": "every package is asked what waits; an agenda is called whole, with who stands aside",
    "minutes.sign": "the last signature puts all that was advanced on notice",
    "people.import_roll": "a roll comes in force all at once; written before",
    "bank.import_statement": "a statement is taken over whole or not at all, and its lines are matched",
    "objection.acknowledge": "all that were ticked are taken up, or none; each has its entry in the log",
    "objection.reject": "one answer to all that were ticked, shown first as one; each has its entry in the log",
    "objection.uphold": "what follows for each proposal of the notice is done with the answer",
    "places.add": "the first act of a founding: the calendar of three years, the log, the administrator",
}
"""What an act that takes longer cannot leave to others."""


PLAYED = {
    name.removeprefix("play_"): play
    for name, play in (vars(large) | vars(crowds) | vars(mishaps)).items()
    if name.startswith("play_")
}


def main(kind: str = "sqlite") -> None:
    """All of it, or what is named; the database's files are in memory."""
    watch = LockTimer(kind)
    for name in sys.argv[1:] or PLAYED:
        progress(f"playing {name}")
        PLAYED[name](watch)
    print(
        f"{large.PEOPLE:,} on the roll, {large.PROPOSALS} proposals, {large.PROJECTS} on one agenda; over those "
        f"{large.BALLOTS:,} ballots sealed and {large.PAPER:,} on paper; {large.TALKING:,} people who answer "
        f"{large.STATEMENTS} statements; a bank's statement of {large.LINES:,} lines with {large.PAID} payments; "
        f"a table of {large.STAFF} staff, a workbook with {large.SEATS:,} council seats; "
        f"{crowds.FOLLOWERS} who follow each project, {crowds.ARGUMENTS} arguments marked by {3 * crowds.FOLLOWERS}, "
        f"{crowds.OBJECTIONS} objections; codes, slips and messages for that roll; a published round of "
        f"{crowds.PUBLISHED:,}; a list, a calendar and a map at their limits; objections upheld against whole "
        f"notices, a tie, too few voters, {mishaps.LATE:,} late troubles, {mishaps.VOLUNTEERS} who would supervise; "
        "the demo's whole year on that roll. What takes longer says why."
    )
    print_report(watch, WHY)


if __name__ == "__main__":
    main()
