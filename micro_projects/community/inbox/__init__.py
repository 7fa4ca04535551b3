"""The notification inbox, and following of proposals and projects.

Start with `send_notification` in `actions.py`. Each package words its own notifications in ``notifications.py``,
and `community.messaging` forwards them by SMS, e-mail or WeCom.
"""
