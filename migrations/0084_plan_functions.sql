-- The functions that know of plans and of the firm's own entries.

-- Up Migration

-- The functions are in alphabetical order, and some call later ones.
set local check_function_bodies = off;
