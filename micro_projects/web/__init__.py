"""For every view: a transaction per act, access refused by default, refusals as pages, paging, language."""
