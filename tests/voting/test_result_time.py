"""A ballot's receipt says when the result comes."""

from datetime import UTC, datetime

from micro_projects.voting.ballots.result_time import describe_result_time
from micro_projects.voting.rounds.models import Round


def test_the_result_waits_for_paper_ballots_and_trustees(inside):
    round_ = Round(closes_at=datetime(2026, 5, 22, 16, tzinfo=UTC), channels="web", entering_days=2)
    with inside.test_request_context():
        assert describe_result_time(round_) == "投票于2026年5月22日 周五 24:00截止，截止后不久即可查看结果。"
        round_.channels = "web paper"
        assert "2个工作日内" in describe_result_time(round_)
        round_.keepers = True
        round_.public_key = b"key"
        assert "5个工作日内" in describe_result_time(round_)
