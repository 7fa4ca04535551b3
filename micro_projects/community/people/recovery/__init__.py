"""The forgotten password of a top administrator, whom nobody outranks: two colleagues vouch for their request."""
