-- Accounts are valued at the price, in their best case and in their worst case.

-- Up Migration

-- The functions are in alphabetical order, and some call later ones.
set local check_function_bodies = off;
