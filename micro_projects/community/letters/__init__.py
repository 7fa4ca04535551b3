"""Messages to people: their inbox here, e-mail where given; each package names its own (``notifications.py``)."""
