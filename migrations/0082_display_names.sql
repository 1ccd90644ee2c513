-- Display names of accounts, and what the console's pages look up.

-- Up Migration
