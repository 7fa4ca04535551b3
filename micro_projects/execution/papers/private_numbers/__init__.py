"""Bank card, ID and mobile numbers that earlier releases published from papers and imported ledgers.

A migration lists the communities that have any. An officer there says which are private, and those are redacted.
"""
