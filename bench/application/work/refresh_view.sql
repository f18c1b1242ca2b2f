-- A dashboard's materialized view is refreshed and read.

-- setup
CREATE TABLE sale (
  id bigint PRIMARY KEY, shop_id integer NOT NULL, amount numeric(10, 2) NOT NULL, receipt jsonb NOT NULL, sold_at timestamptz NOT NULL);
CREATE MATERIALIZED VIEW shop_total AS
SELECT shop_id, count(*) AS sales, sum(amount) AS amount, max(sold_at) AS last_sale FROM sale GROUP BY shop_id;
CREATE UNIQUE INDEX ON shop_total (shop_id);

-- rows sale ~10000
${row} ${int 1 500} ${money} ${json 150 400} ${row | time}

-- prepare
UPDATE sale SET amount = ${money} WHERE id IN ($[50 50 ${any sale}]$);

-- run 1 1
REFRESH MATERIALIZED VIEW shop_total;
SELECT * FROM shop_total ORDER BY amount DESC, shop_id LIMIT 10;

-- check
SELECT * FROM shop_total;
