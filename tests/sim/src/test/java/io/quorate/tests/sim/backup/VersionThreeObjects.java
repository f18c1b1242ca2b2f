package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/// The objects that came with cluster version 3, and what they must still do after a restore.
final class VersionThreeObjects {
    private static final String CREATE =
            """
            CREATE DOMAIN positive AS int CHECK (VALUE > 0)
            CREATE DOMAIN even AS positive CHECK (VALUE % 2 = 0)
            CREATE TABLE note (id int PRIMARY KEY, pages even, UNIQUE NULLS NOT DISTINCT (pages))
            CREATE TABLE part (id int) PARTITION BY LIST (id)
            CREATE TABLE part_1 PARTITION OF part DEFAULT
            CREATE VIEW shown AS SELECT id FROM note
            CREATE TABLE slot (during int4range, EXCLUDE USING gist (during WITH &&))
            INSERT INTO slot VALUES (int4range(1, 5))
            CREATE TABLE fired (name text)
            INSERT INTO note VALUES (1, NULL), (2, 2), (3, 4)
            CREATE INDEX terms ON note USING gin ((ARRAY[id, -id]))
            CREATE FUNCTION twice(n int) RETURNS int RETURN 2 * n
            CREATE AGGREGATE product(int) (SFUNC = int4mul, STYPE = int, FINALFUNC = twice)
            CREATE PROCEDURE record(what text) BEGIN ATOMIC INSERT INTO fired VALUES (what);END
            CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN CALL record(TG_NAME);RETURN NEW;END'
            CREATE FUNCTION log_count() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO fired SELECT count(*) FROM added;RETURN NULL;END'
            CREATE TRIGGER edited BEFORE UPDATE OF pages ON note FOR EACH ROW WHEN (twice(NEW.id) = 4) EXECUTE FUNCTION log()
            CREATE TRIGGER counted AFTER UPDATE ON note REFERENCING NEW TABLE added EXECUTE FUNCTION log_count()
            CREATE CONSTRAINT TRIGGER deferred AFTER INSERT ON part INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION log()
            CREATE TRIGGER instead INSTEAD OF INSERT ON shown FOR EACH ROW EXECUTE FUNCTION log()
            CREATE TRIGGER replica AFTER INSERT ON part_1 EXECUTE FUNCTION log()
            ALTER TABLE part_1 ENABLE REPLICA TRIGGER replica
            CREATE COLLATION numbers (provider = icu, locale = 'en-u-kn')
            CREATE TABLE code (name text COLLATE numbers UNIQUE)
            INSERT INTO code VALUES ('a10'), ('a9')
            CREATE EXTENSION hstore
            CREATE EXTENSION unaccent
            CREATE TEXT SEARCH CONFIGURATION prose (COPY = french)
            ALTER TEXT SEARCH CONFIGURATION prose ALTER MAPPING FOR word WITH unaccent, simple
            CREATE TABLE post (body text, language regconfig DEFAULT 'prose', words tsvector, facts hstore)
            CREATE INDEX ON post USING gin (words, facts)
            CREATE TRIGGER words BEFORE INSERT ON post FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger_column(words, language, body)
            INSERT INTO post (body, facts) VALUES ('Les hôtels', 'a=>1')
            CREATE ROLE owner
            CREATE ROLE auditor BYPASSRLS
            CREATE POLICY low ON note USING (twice(id) < 4)
            ALTER TABLE note ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, OWNER TO owner
            GRANT SELECT ON note TO auditor\
            """;

    private VersionThreeObjects() {}

    static void create(BackupCluster cluster) {
        cluster.sql("BEGIN; " + CREATE.replace("\n", "; ") + "; COMMIT");
    }

    static void assertTheyWork(BackupCluster cluster) {
        assertThat(
                        cluster.sql(
                                "BEGIN; UPDATE note SET pages = pages + 10; INSERT INTO shown VALUES (9)"
                                        + "; INSERT INTO part_1 VALUES (1); SELECT name FROM fired ORDER BY 1; COMMIT"))
                .containsExactly("3", "edited", "instead");
        assertThat(
                        cluster.sql(
                                "SET session_replication_role = replica; INSERT INTO part_1 VALUES (2); SELECT name FROM fired ORDER BY 1"))
                .containsExactly("3", "deferred", "edited", "instead", "replica");
        assertThat(
                        cluster.sql(
                                "SET ROLE owner; SELECT product(id) FROM note; SET ROLE auditor; SELECT product(id) FROM note"))
                .containsExactly("2", "12");
        assertThat(
                        cluster.sql(
                                "ADMIN CHECK TABLE note; SELECT id FROM note WHERE ARRAY[id, -id] @> '{-2}'"))
                .containsExactly("2");
        assertThatThrownBy(() -> cluster.sql("INSERT INTO note VALUES (4, NULL)"))
                .hasMessageContaining("note_pages_key");
        assertThat(
                        cluster.sql(
                                "ADMIN CHECK TABLE code; SELECT max(name COLLATE numbers) FROM code"))
                .containsExactly("a10");
        assertThatThrownBy(() -> cluster.sql("INSERT INTO slot VALUES (int4range(4, 6))"))
                .hasMessageContaining("slot_during_excl");
        assertThat(
                        cluster.sql(
                                "INSERT INTO post (body, facts) VALUES ('Hôtels', 'a=>2'); ADMIN CHECK TABLE post"
                                        + "; SELECT facts -> 'a' FROM post WHERE words @@ to_tsquery(language, 'hôtels') ORDER BY 1"))
                .containsExactly("1", "2");
        assertThatThrownBy(() -> cluster.sql("INSERT INTO note VALUES (4, -2)"))
                .hasMessageContaining("positive_check");
    }
}
