-- This file changes nothing, so a script that runs it after "tekil bootstrap" can stay as it is. See docs/database.md.

do $$ begin raise notice '"tekil bootstrap" creates the roles and grants; this step can be left out'; end $$;
