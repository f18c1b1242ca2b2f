-- One statement moves 1,000 processed events into a table that is partitioned by time.

-- setup
CREATE TABLE event (id bigint PRIMARY KEY, is_processed boolean NOT NULL, payload jsonb NOT NULL, happened_at timestamptz NOT NULL);
CREATE TABLE old_event (LIKE event, PRIMARY KEY (id, happened_at)) PARTITION BY RANGE (happened_at);
CREATE TABLE old_event_1 PARTITION OF old_event FOR VALUES FROM ('2025-01-01') TO ('2025-05-01');
CREATE TABLE old_event_2 PARTITION OF old_event FOR VALUES FROM ('2025-05-01') TO ('2025-09-01');
CREATE TABLE old_event_3 PARTITION OF old_event FOR VALUES FROM ('2025-09-01') TO ('2026-01-01');

-- rows event ~4000
${row} ${pick false} ${json 150 400} ${int 0 500000 | time}

-- prepare
INSERT INTO event SELECT id + ${random | div 2 | as base}, true, payload, happened_at FROM event WHERE id <= ~1000;

-- run 1 1
WITH moved AS (DELETE FROM event WHERE id BETWEEN ${base} AND ${base | plus ~1000} AND is_processed RETURNING *)
INSERT INTO old_event SELECT * FROM moved;

-- check
SELECT * FROM event;
SELECT tableoid::regclass::text, id, md5(payload::text), happened_at FROM old_event;
