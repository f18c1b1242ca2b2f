-- A help desk with UUID keys and tenants of very different sizes, and statements in the style of Hibernate, Prisma and
-- SQLAlchemy. Workload.java describes the format.

-- setup
DROP TABLE IF EXISTS message, ticket, agent, tenant;
CREATE TABLE tenant (id uuid PRIMARY KEY, name text NOT NULL, settings jsonb NOT NULL);
CREATE TABLE agent (
  id uuid PRIMARY KEY, login text NOT NULL UNIQUE, signature text NOT NULL, hourly_rate numeric(8, 2) NOT NULL);
CREATE TABLE ticket (
  id uuid PRIMARY KEY, tenant_id uuid NOT NULL REFERENCES tenant, agent_id uuid REFERENCES agent, state text NOT NULL,
  subject text NOT NULL, body text NOT NULL, fields jsonb NOT NULL, cost numeric(10, 2) NOT NULL,
  version integer NOT NULL, opened_at timestamptz(3) NOT NULL);
CREATE INDEX ON ticket (tenant_id, opened_at, id);
CREATE INDEX ON ticket (agent_id);
CREATE TABLE message (
  id uuid PRIMARY KEY, ticket_id uuid NOT NULL REFERENCES ticket ON DELETE CASCADE,
  author_id uuid NOT NULL REFERENCES agent, body text NOT NULL, sent_at timestamptz(3) NOT NULL);
CREATE INDEX ON message (ticket_id, sent_at);

-- rows tenant 200
${row | uuid} ${text 10 40} ${json 100 800}
-- rows agent 1000
${row | uuid} ${row | format agent%d} ${text 160 300} ${money}
-- rows ticket 10000
${row | uuid} ${skewed tenant | uuid} ${any agent | uuid} ${pick closed*16 waiting*3 open} ${text 20 80} ${text 100 1400} ${json 20 200}
${money} ${int 0 0} ${int 0 500000 | time}
-- rows message 35000
${row | uuid} ${any ticket | uuid} ${any agent | uuid} ${text 150 500} ${int 0 500000 | time}

-- read eager_join
select t1_0.id,t1_0.body,t1_0.cost,t1_0.fields,t1_0.opened_at,t1_0.state,t1_0.subject,t1_0.version,
  a1_0.id,a1_0.hourly_rate,a1_0.login,a1_0.signature,t2_0.id,t2_0.name,t2_0.settings
from ticket t1_0 left join agent a1_0 on a1_0.id=t1_0.agent_id join tenant t2_0 on t2_0.id=t1_0.tenant_id
where t1_0.id=${any ticket | uuid};

-- read in_list_children
SELECT message.ticket_id AS message_ticket_id, message.id AS message_id, message.author_id AS message_author_id,
  message.body AS message_body, message.sent_at AS message_sent_at
FROM message WHERE message.ticket_id IN ($[1 60 ${any ticket | uuid}::UUID]$);

-- read any_array
select t1_0.id,t1_0.agent_id,t1_0.body,t1_0.cost,t1_0.fields,t1_0.opened_at,t1_0.state,t1_0.subject,t1_0.tenant_id,t1_0.version
from ticket t1_0 where t1_0.id = any (${uuids ticket 32});

-- read nested_json
SELECT "t1"."id", "t1"."login", "agent_tickets"."data" AS "tickets" FROM "public"."agent" AS "t1"
LEFT JOIN LATERAL (
  SELECT COALESCE(JSON_AGG(JSON_BUILD_OBJECT('id', "t2"."id", 'subject', "t2"."subject", 'fields', "t2"."fields", 'messages', (
    SELECT COALESCE(JSON_AGG(JSON_BUILD_OBJECT('id', "t3"."id", 'body', "t3"."body", 'sentAt', "t3"."sent_at") ORDER BY "t3"."id"), '[]')
    FROM "public"."message" AS "t3" WHERE "t3"."ticket_id" = "t2"."id")) ORDER BY "t2"."id"), '[]') AS "data"
  FROM (SELECT "t4".* FROM "public"."ticket" AS "t4" WHERE "t4"."agent_id" = "t1"."id" ORDER BY "t4"."id" LIMIT ${int 5 5}) AS "t2"
) AS "agent_tickets" ON true
WHERE "t1"."id" = ${any agent | uuid} LIMIT ${int 1 1};

-- read keyset_page
select t1_0.id,t1_0.opened_at,t1_0.state,t1_0.subject,t1_0.fields from ticket t1_0
where t1_0.tenant_id=${skewed tenant | uuid} and (t1_0.opened_at,t1_0.id)<(${int 100000 500000 | time},${random | uuid})
order by t1_0.opened_at desc,t1_0.id desc fetch first ${int 30 30} rows only;

-- read skewed_group
SELECT ticket.state AS ticket_state, count(*) AS count_1, avg(ticket.cost) AS avg_1 FROM ticket
WHERE ticket.tenant_id = ${skewed tenant | uuid}::UUID GROUP BY ticket.state;

-- read json_contains
SELECT COUNT(*) AS "_count" FROM (SELECT "public"."ticket"."id" FROM "public"."ticket"
  WHERE ("public"."ticket"."tenant_id" = ${skewed tenant | uuid}
    AND ("public"."ticket"."fields" #> ARRAY[${pick tags}]::text[])::jsonb @> ${int 1 10 | format ["tag-%d"]}::jsonb)
  OFFSET ${int 0 0}) AS "sub";

-- read exists_filter
SELECT ticket.id, ticket.subject, ticket.state FROM ticket
WHERE ticket.agent_id = ${any agent | uuid}::UUID AND (EXISTS (SELECT 1 FROM message
  WHERE ticket.id = message.ticket_id AND message.sent_at > ${int 0 500000 | time}));

-- read latest_child
SELECT anon_1.id, anon_1.ticket_id, anon_1.body FROM (
  SELECT message.id AS id, message.ticket_id AS ticket_id, message.body AS body,
    row_number() OVER (PARTITION BY message.ticket_id ORDER BY message.sent_at DESC, message.id) AS place
  FROM message JOIN ticket ON ticket.id = message.ticket_id WHERE ticket.agent_id = ${any agent | uuid}::UUID) AS anon_1
WHERE anon_1.place = ${int 1 1} ORDER BY anon_1.ticket_id;

-- write insert_returning
INSERT INTO "public"."ticket" ("id","tenant_id","agent_id","state","subject","body","fields","cost","version","opened_at")
VALUES (${random | uuid},${skewed tenant | uuid},${any agent | uuid},${pick open},${text 20 80},${text 100 3600},
  ${json 20 200}::jsonb,${money},${int 0 0},${int 0 500000 | time})
RETURNING "public"."ticket"."id", "public"."ticket"."subject", "public"."ticket"."body", "public"."ticket"."fields",
  "public"."ticket"."cost", "public"."ticket"."opened_at";

-- write load_and_save
BEGIN;
select t1_0.id,t1_0.agent_id,t1_0.body,t1_0.cost,t1_0.fields,t1_0.state,t1_0.version from ticket t1_0
where t1_0.id=${any ticket | uuid | as ticket};
update ticket set agent_id=${any agent | uuid},body=${text 100 1400},cost=${money},state=${pick closed*16 waiting*3 open},
  version=version+1 where id=${ticket};
COMMIT;

-- write json_update
UPDATE ticket SET fields=jsonb_set(ticket.fields, '{details,score}', ${int 1 1000 | format %d}::JSONB)
WHERE ticket.id = ${any ticket | uuid}::UUID;

-- write insert_values
INSERT INTO message (id, ticket_id, author_id, body, sent_at) VALUES
$[1 100 (${random | uuid}::UUID, ${any ticket | uuid}::UUID, ${any agent | uuid}::UUID, ${text 150 500}, ${int 0 500000 | time})]$;

-- Deletes about as many rows as insert_values adds, so the table keeps its size.
-- write delete_children
DELETE FROM "public"."message" WHERE "public"."message"."ticket_id" IN ($[1 28 ${any ticket | uuid}]$);
