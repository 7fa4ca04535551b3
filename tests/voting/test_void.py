"""What a void undoes and what it leaves, and what people are told of it."""

from __future__ import annotations

from micro_projects.voting.rounds import queries
from support import voids
from support.voting import Story


def test_an_objection_to_a_void_rounds_result_leaves_the_next_round_alone(voting: Story) -> None:
    a, _b, c = voting.codes
    notice = voids.adopted(voting, [[a]] * 20)
    first, second = voids.object_to(voting, notice), voids.object_to(voting, notice, c, "resident03")
    voids.uphold(voting, first)
    voting.to(second.due_at)  # its handler decided the first: it goes to the next office
    voids.take_up_last(voting, second)
    voids.adopted(voting, [[a]] * 20)
    voids.uphold(voting, second)
    voting.pass_days(1)
    assert second.state == "upheld"
    assert [one.state for one in queries.of_cycle(voting.cycle.id)] == ["void", "adopted"]
