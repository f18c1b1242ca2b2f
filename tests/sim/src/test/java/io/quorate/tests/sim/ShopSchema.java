package io.quorate.tests.sim;

import java.util.List;

/// Tables with every kind of part and prerequisite, for tests that bring them back. A semicolon with a space after it ends
/// a statement.
public final class ShopSchema {
    public static final String ROLES = "CREATE ROLE keeper; CREATE ROLE clerk";

    public static final String CREATE =
            String.join(
                    "; ",
                    "CREATE SCHEMA shop AUTHORIZATION keeper",
                    "GRANT USAGE ON SCHEMA shop TO clerk",
                    "SET ROLE keeper",
                    "CREATE TYPE shop.state AS ENUM ('new', 'paid')",
                    "CREATE TYPE shop.place AS (town text, state shop.state)",
                    "CREATE FUNCTION shop.twice(int) RETURNS int IMMUTABLE RETURN $1 * 2",
                    "CREATE DOMAIN shop.amount AS int CHECK (shop.twice(VALUE) >= 0)",
                    "CREATE COLLATION shop.german (provider = icu, locale = 'de')",
                    "CREATE SEQUENCE shop.tickets START 100",
                    "CREATE FUNCTION shop.stamp() RETURNS trigger LANGUAGE plpgsql AS"
                            + " $$BEGIN NEW.note := NEW.note || '!';RETURN NEW;END$$",
                    "CREATE TABLE shop.customer (id serial PRIMARY KEY, name text UNIQUE)",
                    "CREATE TABLE shop.orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
                            + " customer int REFERENCES shop.customer, state shop.state DEFAULT 'new',"
                            + " amount shop.amount, place shop.place, tags text[],"
                            + " note text COLLATE shop.german CHECK (note <> ''),"
                            + " ticket bigint DEFAULT nextval('shop.tickets'))",
                    "CREATE INDEX ON shop.orders (shop.twice(amount)) WHERE state = 'new'",
                    "CREATE INDEX ON shop.orders USING gin (tags)",
                    "CREATE INDEX ON shop.orders (note)",
                    "CREATE TRIGGER stamp BEFORE INSERT ON shop.orders FOR EACH ROW EXECUTE FUNCTION shop.stamp()",
                    "ALTER TABLE shop.orders ENABLE ROW LEVEL SECURITY",
                    "CREATE POLICY paid ON shop.orders TO clerk USING (state = 'paid')",
                    "GRANT SELECT, UPDATE (note) ON shop.orders TO clerk",
                    "ALTER TABLE shop.orders REPLICA IDENTITY FULL",
                    "COMMENT ON COLUMN shop.orders.note IS 'free text'",
                    "CREATE TABLE shop.visit (day int, customer int REFERENCES shop.customer) PARTITION BY RANGE (day)",
                    "CREATE INDEX ON shop.visit (customer)",
                    "CREATE TABLE shop.visit_early PARTITION OF shop.visit FOR VALUES FROM (0) TO (10)",
                    "CREATE TABLE shop.visit_rest PARTITION OF shop.visit DEFAULT",
                    "INSERT INTO shop.customer (name) VALUES ('ann'), ('bob'), ('cy')",
                    "INSERT INTO shop.orders (customer, state, amount, place, tags, note)"
                            + " SELECT n % 2 + 1, (ARRAY['new', 'paid'])[n % 2 + 1]::shop.state, n,"
                            + " ROW('Ulm', 'paid')::shop.place, ARRAY['t' || n % 3], repeat('x', 4 * n)"
                            + " FROM generate_series(1, 60) n",
                    "INSERT INTO shop.visit SELECT n, n % 2 + 1 FROM generate_series(1, 20) n",
                    "RESET ROLE");

    /// Rows and definitions, without oids and without the validity of foreign keys.
    public static final List<String> DESCRIPTION =
            List.of(
                    "SELECT md5(string_agg(o::text, '' ORDER BY id)) FROM shop.orders o",
                    "SELECT tableoid::regclass::text, count(*), sum(day) FROM shop.visit GROUP BY 1 ORDER BY 1",
                    "SELECT count(*) FROM shop.orders WHERE tags @> '{t1}'",
                    "SELECT relname, relkind::text, relreplident::text, relowner::regrole::text, relacl::text, relrowsecurity::text FROM pg_class"
                            + " WHERE relnamespace = 'shop'::regnamespace ORDER BY 1",
                    "SELECT indexdef FROM pg_indexes WHERE schemaname = 'shop' ORDER BY 1",
                    "SELECT conname, replace(pg_get_constraintdef(oid), ' NOT VALID', '') FROM pg_constraint"
                            + " WHERE connamespace = 'shop'::regnamespace ORDER BY 1, 2",
                    "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'shop.orders'::regclass ORDER BY 1",
                    "SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname = 'stamp' AND tgrelid = 'shop.orders'::regclass",
                    "SELECT policyname, roles::text, qual FROM pg_policies WHERE schemaname = 'shop'",
                    "SELECT col_description('shop.orders'::regclass, 7), nspacl::text FROM pg_namespace WHERE nspname = 'shop'",
                    "ADMIN CHECK TABLE shop.customer, shop.orders, shop.visit");

    /// Answers `true`, or `t`, if the sequences are ahead of the rows and the trigger fires.
    public static final String INSERT =
            "INSERT INTO shop.orders (customer, amount, note) VALUES (1, 5, 'a')"
                    + " RETURNING id > 60 AND ticket > 159 AND note = 'a!' AND state = 'new'";

    /// Objects that no table of [#CREATE] needs.
    public static final String OTHERS =
            String.join(
                    "; ",
                    "SET ROLE keeper",
                    "COMMENT ON SCHEMA shop IS 'the shop'",
                    "CREATE TEXT SEARCH CONFIGURATION shop.words (COPY = english)",
                    "COMMENT ON TEXT SEARCH CONFIGURATION shop.words IS 'stems'",
                    "CREATE VIEW shop.paid AS SELECT amount, state, place FROM shop.orders WHERE state = 'paid'",
                    "CREATE MATERIALIZED VIEW shop.counted AS SELECT count(*) AS n, 'shop.words'::regconfig AS words FROM shop.paid",
                    "CREATE FUNCTION shop.total() RETURNS bigint SECURITY DEFINER RETURN (SELECT sum(shop.twice(amount)) FROM shop.paid)",
                    "REVOKE ALL ON FUNCTION shop.total FROM PUBLIC",
                    "CREATE SEQUENCE shop.loose",
                    "SELECT setval('shop.loose', 500)",
                    "ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT SELECT ON TABLES TO clerk",
                    "RESET ROLE");

    private ShopSchema() {}

    /// A query for one value that describes [#OTHERS] in a schema, without naming it.
    public static String describeOthers(String schema) {
        return """
        SELECT concat_ws(' ', shop.total(), n, to_tsvector(words, 'cats'), nextval('shop.loose') > 500, proowner::regrole, proacl,
            cfgowner::regrole, obj_description(c.oid, 'pg_ts_config'), obj_description(cfgnamespace, 'pg_namespace'),
            (SELECT defaclacl FROM pg_default_acl WHERE defaclnamespace = cfgnamespace))
        FROM shop.counted, pg_proc p, pg_ts_config c WHERE p.oid = 'shop.total'::regproc AND c.oid = 'shop.words'::regconfig
        """
                .replace("shop.", schema + ".");
    }
}
