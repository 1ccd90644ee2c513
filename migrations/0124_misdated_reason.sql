-- The reason for a fill that is dated far ahead no longer says where it counts. Orders store a reason as its sentence.

-- Up Migration

set local enable_seqscan = off;

update orders
set attention = case attention when was then becomes else attention end,
    further_attention = array_replace(further_attention, was, becomes)
from (values ('a fill is dated far in the future, so no report has it yet', 'a fill is dated far in the future')) reason (was, becomes)
where attention is not null and (attention = was or was = any (further_attention));

reset enable_seqscan;
