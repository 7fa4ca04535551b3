"""Sessions that were announced on paper and already held when they are first typed (纸面通知).

Registering the notice creates the session, which then takes an ordinary record (`paper_records`). Start with
`actions.py`.
"""
