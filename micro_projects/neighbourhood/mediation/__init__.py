"""Confidential mediation (人民调解) and legal advice (一社区一法律顾问).

Cases are encrypted and readable only by their participants. Start with `rules.py`, then `sealing.py`.
"""
