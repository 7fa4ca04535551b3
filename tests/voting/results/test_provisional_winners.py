"""A winner is provisional until its result is adopted."""

import pytest

from support.voting import VotingScenario

pytestmark = pytest.mark.integration
PROVISIONAL, CHOSEN = "暂定入选", "入选，待街道审定"


def test_every_page_calls_a_winner_provisional_until_adoption(voting: VotingScenario, client) -> None:
    winner = voting.codes[0]
    voting.cast_many([[winner]] * 25)
    voting.close()
    own_page = f"/proposals/{winner}"
    paths = [own_page, "/c/FT-LH/2026/proposals", "/c/FT-LH/2026", "/"]

    def read_labels():
        texts = [client.get(path).text for path in paths]
        texts.append(client.get(f"/api/v1{own_page}", headers={"Accept-Language": "zh"}).json["state_label"])
        return [(PROVISIONAL in text, CHOSEN in text) for text in texts]

    assert read_labels() == [(True, False)] * 5
    page = client.get(own_page).text
    assert ("先经抽查核实" in page, "决议公开期满" in page) == (True, False)
    assert "暂定结果" in client.get(f"/rounds/{voting.round.code}/result").text
    voting.check()
    assert "正在等待议事会确认结果" in client.get(own_page).text
    voting.adopt()
    assert read_labels() == [(False, True)] * 5
    assert "决议公开期满" in client.get(own_page).text
