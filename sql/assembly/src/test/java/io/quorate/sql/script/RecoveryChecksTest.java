package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.internal.recovery.TableChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The check of all tables that follows a recovery.
final class RecoveryChecksTest {
    @Test
    void listingTheTablesCallsNoOverloadOfAUser() {
        QuorateSql engine = new LoneNode().engine();
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    session,
                    """
                    CREATE ROLE app; GRANT CREATE ON SCHEMA public TO app; SET ROLE app;
                    CREATE FUNCTION quote_ident(name) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'called'; END$$;
                    CREATE FUNCTION helper(n int) RETURNS int IMMUTABLE RETURN n;
                    CREATE FUNCTION indexed(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN helper(n); END';
                    CREATE TABLE t (n int); CREATE INDEX ON t (indexed(n)); INSERT INTO t VALUES (1)
                    """);
        }
        List<TableChecks.Result> results = new ArrayList<>();
        TableChecks.run(engine, results::add);
        assertThat(results)
                .extracting(TableChecks.Result::name, TableChecks.Result::failure)
                .containsExactly(tuple("quorate.public.t", null));
    }
}
