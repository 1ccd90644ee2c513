-- Stops the processes of 0.10.0 and earlier. They would accept what the following migrations refuse, and use columns that those drop.

-- Up Migration
