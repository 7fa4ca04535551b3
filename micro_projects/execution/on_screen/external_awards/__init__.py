"""Awards made elsewhere, as releases before 2.0 recorded them. Their bids are stored as opened quotations."""
