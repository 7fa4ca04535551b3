"""An office's own Excel table, uploaded once and filled in for any month.

Setting up: `opening` admits the file, `layout` finds its list, `survey` and `surroundings` propose what its columns and
texts mean, and `emptying` makes the copy that is stored. Downloading: `records` loads the values, `figures` converts
and totals them, and `filling` writes them. Both copy the sheet with `stacking`.
"""
