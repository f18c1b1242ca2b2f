-- Statements as ORMs send them, in the format of load.sql. :uuid, :amount and :time are random values too.
SELECT * FROM "public"."author" WHERE "author"."id" = :branch AND is_active LIMIT 1 /* action='show' */
SELECT 1 FROM author WHERE handle = :text LIMIT 1
SELECT * FROM document WHERE id IN (:uuid, :uuid, :uuid)
SELECT * FROM document WHERE id = ANY (ARRAY[CAST(:uuid AS uuid), CAST(:uuid AS uuid)])
SELECT * FROM document WHERE id > :uuid ORDER BY id LIMIT :n
SELECT d.*, a.* FROM document d LEFT JOIN author a ON a.id = d.author_id WHERE d.number IN (1, 6, :key, :last)
SELECT d.*, a.handle FROM document d JOIN author a ON a.id = d.author_id ORDER BY d.number DESC LIMIT 10 OFFSET :branch
SELECT * FROM document WHERE author_id = :branch AND (edited_at, id) < (:time, :uuid) ORDER BY edited_at DESC, id DESC FETCH FIRST 5 ROWS ONLY
SELECT count(*) FROM document WHERE number >= :key
SELECT id FROM document WHERE metadata ->> 'language' = 'en' AND fee > :amount AND visibility <> 'draft' ORDER BY id
SELECT metadata #> '{labels,0}' FROM document WHERE metadata -> 'labels' @> '[3]' ORDER BY fee DESC LIMIT 5
SELECT id FROM author WHERE upper(handle) LIKE upper('%or 1%') OR handle ILIKE :text OR lower(handle) = :text OR born IS NULL
SELECT date_trunc('month', edited_at AT TIME ZONE 'UTC'), count(*), sum(fee), avg(fee) FROM document WHERE edited_at < :time GROUP BY 1 ORDER BY 1
SELECT d.id, d.fee, count(DISTINCT n.page), coalesce(sum(d.fee * n.page), 0), array_agg(n.id) FROM document d LEFT JOIN annotation n ON n.document_id = d.id WHERE d.author_id = :branch GROUP BY d.id
SELECT id FROM document d WHERE author_id = :branch AND NOT EXISTS (SELECT 1 FROM annotation n WHERE n.document_id = d.id AND page > 9)
SELECT to_jsonb(a), nested.* FROM author a LEFT JOIN LATERAL (SELECT coalesce(json_agg(json_build_object('id', d.id, 'at', d.edited_at, 'metadata', d.metadata, 'notes', (SELECT jsonb_agg(n) FROM annotation n WHERE n.document_id = d.id)) ORDER BY d.number), '[]') FROM (SELECT * FROM document WHERE author_id = a.id LIMIT 3) d) nested ON true WHERE a.id = :branch
SELECT * FROM (SELECT id, row_number() OVER (PARTITION BY author_id ORDER BY edited_at DESC) FROM document WHERE author_id IN (1, :branch)) d WHERE row_number <= 2
BEGIN
SAVEPOINT outer_block
INSERT INTO document (id, number, author_id, content, metadata, fee, edited_at) VALUES (:uuid, :key, :branch, repeat(:text, 40), '{"pages": 1.5, "labels": [true, null]}', :amount, :time) ON CONFLICT (number) DO UPDATE SET content = excluded.content RETURNING *
UPDATE document SET metadata = jsonb_set(metadata, '{pages}', '2') || '{"seen": true}', fee = fee + :amount WHERE number IN (1, :key)
RELEASE SAVEPOINT outer_block
SAVEPOINT inner_block
DELETE FROM document WHERE number IN (6, :key)
ROLLBACK TO SAVEPOINT inner_block
COMMIT
INSERT INTO annotation (id, page, remark) VALUES (:uuid, :n, :text), (:uuid, :n, :text), (:uuid, :n, NULL) RETURNING id
