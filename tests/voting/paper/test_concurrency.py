"""Concurrent hand-ins for one voter or stub record only one, on both databases."""

from __future__ import annotations

import threading

import pytest
from flask import Flask

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.rounds import queries
from support import papers
from support.concurrency import TIMEOUT
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


@pytest.mark.each_database
def test_concurrent_hand_ins_use_each_voter_and_stub_once(voting: VotingScenario, app: Flask) -> None:
    papers.print_sheets(voting, 8)
    papers.hand_out(voting, 1, 8)
    round_id, a = voting.round.id, voting.codes[0]
    db.session.rollback()
    outcomes: list[str] = []
    together = threading.Barrier(12)

    def come(login: str, number: int) -> None:
        with app.app_context():
            together.wait()
            try:
                if number:
                    papers.hand_in(voting, login, number, f"form {threading.get_ident()}")
                else:
                    voting.cast(login, a)
                outcomes.append("done")
            except Refused as no:
                outcomes.append(no.refusal.code)
            finally:
                db.session.remove()

    same_voter = [("resident01", n) for n in (1, 2, 3, 4)] + [("resident01", 0)] * 2
    same_stub = [(f"resident{n:02d}", 5) for n in range(2, 8)]
    threads = [threading.Thread(target=come, args=arguments) for arguments in (*same_voter, *same_stub)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(TIMEOUT)
    db.session.rollback()
    on_paper = 2 - queries.sealed_count(round_id)
    assert paper_queries.account(round_id).used == sheet_queries.handed_in(round_id) == on_paper
    assert outcomes.count("done") == 2
    assert set(outcomes) <= {"done", "already_voted", "paper_is_in_already", "stub_ended"}
