-- List the nodes, say which losses the cluster survives, and list regions with their leaders.
SHOW NODES;
SHOW HEALTH;
SHOW REGIONS;
SHOW REGIONS FROM TABLE t;

-- Split a table or an index into regions: at these keys, at sampled keys, or at its hash buckets.
ALTER TABLE t SPLIT AT (10), (20);
ALTER TABLE t SPLIT AT RANDOM 5;
ALTER TABLE t SPLIT AT BUCKETS;
ALTER INDEX i SPLIT AT ('m');

-- Spread the leaders of a table's regions over the nodes, or move them all to one node.
ALTER TABLE t SCATTER;
ALTER TABLE t TRANSFER LEADER TO 2;

-- Set the placement of a table: its replicas, the zone of its leaders, or its co-location group.
ALTER TABLE t SET (replicas = 5, replica_zones = 'eu');
ALTER TABLE t SET (leader_zone = 'eu-1');
ALTER TABLE t SET (colocation_group = 'shop');

-- Make a small table a reference table, which every node reads locally.
ALTER TABLE t SET (reference = true);

-- Read the past, by default up to ten minutes back.
SELECT * FROM t AS OF SYSTEM TIME '-30s';
BEGIN AS OF SYSTEM TIME '-30s';

-- Bring back what was dropped, truncated or changed, by default within ten minutes.
FLASHBACK TABLE t TO BEFORE DROP;
FLASHBACK TABLE t TO BEFORE TRUNCATE;
FLASHBACK TABLE t AS OF SYSTEM TIME '-1min' RENAME TO earlier;
FLASHBACK SCHEMA s TO BEFORE DROP;
FLASHBACK DATABASE d TO BEFORE DROP;

-- Move the leaders and clients off a node before you stop it, or cancel that.
ALTER NODE 2 DRAIN;
ALTER NODE 2 RESUME;

-- Remove a node from the cluster for good, or cancel that.
ALTER NODE 2 DECOMMISSION;
ALTER NODE 2 RECOMMISSION;

-- List and cancel long operations, such as index builds and backups.
SHOW JOBS;
CANCEL JOB 7;

-- Check rows against their constraints and indexes, and compare the replicas of each region.
ADMIN CHECK TABLE t;
ADMIN CHECK REPLICAS FROM TABLE t;

-- Free the disk space of deleted rows.
ADMIN COMPACT TABLE t;

-- Confirm a held upgrade, and bind the definitions that an upgrade has left.
ADMIN UPGRADE CLUSTER;
ADMIN UPGRADE CATALOG;

-- Have a database present itself as PostgreSQL 18.
CREATE DATABASE d POSTGRES_VERSION 18;
ALTER DATABASE d POSTGRES_VERSION 18;
