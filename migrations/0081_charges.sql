-- What the firm charges or credits by hand.

-- Up Migration
