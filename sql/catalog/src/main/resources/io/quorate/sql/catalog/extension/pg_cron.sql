-- Names, columns and privileges are pg_cron's, except for job_claim, which has no policy and so
-- shows its rows to superusers only.
CREATE SCHEMA cron;
CREATE SEQUENCE cron.jobid_seq;
CREATE TABLE cron.job (
    jobid int8 DEFAULT nextval('cron.jobid_seq') PRIMARY KEY,
    schedule text NOT NULL,
    command text NOT NULL,
    nodename text NOT NULL DEFAULT 'localhost',
    nodeport int4 NOT NULL DEFAULT inet_server_port(),
    database text NOT NULL DEFAULT current_database(),
    username text NOT NULL DEFAULT current_user,
    active bool NOT NULL DEFAULT true,
    jobname name,
    CONSTRAINT jobname_username_uniq UNIQUE (jobname, username));
CREATE SEQUENCE cron.runid_seq;
CREATE TABLE cron.job_run_details (
    jobid int8, runid int8 DEFAULT nextval('cron.runid_seq') PRIMARY KEY, job_pid int4,
    database text, username text, command text, status text, return_message text,
    start_time timestamptz, end_time timestamptz);
CREATE TABLE cron.job_claim (
    jobid int8 PRIMARY KEY, schedule text, claimed_second int8, runid int8,
    owner_name text, owner_oid int8, database_name text, home_oid int8);

ALTER TABLE cron.job ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_run_details ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_claim ENABLE ROW LEVEL SECURITY;
CREATE POLICY cron_job_policy ON cron.job USING (username = current_user);
CREATE POLICY cron_job_run_details_policy ON cron.job_run_details USING (username = current_user);

CREATE FUNCTION cron.schedule(schedule text, command text)
    RETURNS int8 STRICT LANGUAGE c AS 'cron_schedule';
CREATE FUNCTION cron.schedule(job_name text, schedule text, command text)
    RETURNS int8 LANGUAGE c AS 'cron_schedule_named';
CREATE FUNCTION cron.schedule_in_database(job_name text, schedule text, command text,
        database text, username text = NULL, active bool = true)
    RETURNS int8 LANGUAGE c AS 'cron_schedule_named';
CREATE FUNCTION cron.alter_job(job_id int8, schedule text = NULL, command text = NULL,
        database text = NULL, username text = NULL, active bool = NULL)
    RETURNS void LANGUAGE c AS 'cron_alter_job';
CREATE FUNCTION cron.unschedule(job_id int8)
    RETURNS bool STRICT LANGUAGE c AS 'cron_unschedule';
CREATE FUNCTION cron.unschedule(job_name name)
    RETURNS bool STRICT LANGUAGE c AS 'cron_unschedule_named';

GRANT SELECT ON cron.job, cron.job_run_details TO PUBLIC;
GRANT DELETE ON cron.job_run_details TO PUBLIC;
GRANT SELECT ON SEQUENCE cron.jobid_seq, cron.runid_seq TO PUBLIC;
REVOKE EXECUTE ON FUNCTION cron.schedule_in_database, cron.alter_job FROM PUBLIC;
