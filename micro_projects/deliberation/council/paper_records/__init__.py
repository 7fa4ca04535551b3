"""Sessions held on paper (纸面会议): the moderator enters the signed record and a second attendee confirms it.

Confirming replays the record through the ordinary session actions, so the same rules and triggers apply. Start with
`actions.py`.
"""
