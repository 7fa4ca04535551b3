"""Outgoing messages by e-mail, SMS, WeChat and WeCom.

Messages are queued in the database and sent by a separate process. Start with `actions.py` (queueing), then
`sending.py` (the sender) and `adapters.py` (the providers).
"""
