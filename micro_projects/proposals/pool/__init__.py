"""The project pool (项目库), where proposals made between batches wait for the next one."""
