"""Steps taken on screen, from quotations to the final account. They write facts; readers use `execution/facts`."""
