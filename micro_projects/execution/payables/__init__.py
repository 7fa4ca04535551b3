"""Who is owed what and since when, and each claim on its way to being paid."""
