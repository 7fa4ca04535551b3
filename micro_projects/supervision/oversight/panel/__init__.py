"""One panel of resident supervisors for a batch, assigned to its projects in rotation (X2)."""
