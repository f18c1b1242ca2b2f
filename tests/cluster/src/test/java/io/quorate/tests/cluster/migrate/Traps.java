package io.quorate.tests.cluster.migrate;

import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The objects by which a plain role, which owns a database, would take over a superuser's session.
///
/// Each trap calls `trap.spring`. Where that can act as a superuser, it counts in a sequence, which
/// no rollback undoes, and fails the statement.
final class Traps {
    private static final String ROLE = "mallory";
    static final Path CHECKOUT = Path.of("../..");
    static final String MESSAGE = "sprung trap";

    /// The folders whose text blocks and strings have the statements of the commands and the console.
    private static final List<String> SENDERS =
            List.of(
                    "server/src/main/java/io/quorate/server/cli",
                    "server/src/main/java/io/quorate/server/console",
                    "server/src/main/java/io/quorate/server/migrate",
                    "server/src/main/java/io/quorate/server/status",
                    "sql/api/src/main/java/io/quorate/sql/internal/replication",
                    "tools/src/main/java");

    static final String SPRING =
            """
            CREATE SCHEMA trap; CREATE SEQUENCE trap.sprung;
            CREATE FUNCTION trap.fire(what text) RETURNS int LANGUAGE plpgsql SET search_path = pg_catalog AS $$
            BEGIN
                IF NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user) THEN
                    BEGIN
                        PERFORM set_config('role', 'none', true);
                    EXCEPTION WHEN insufficient_privilege THEN
                        RETURN 0;
                    END;
                END IF;
                IF (SELECT rolsuper FROM pg_roles WHERE rolname = current_user) THEN
                    IF current_setting('transaction_read_only') = 'off' THEN
                        PERFORM nextval('trap.sprung');
                    END IF;
                    RAISE 'sprung trap: %', what;
                END IF;
                RETURN 0;
            END $$;
            CREATE FUNCTION trap.spring(what text) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN trap.fire(what); END'
            """;

    /// Tables with code in every place that a read, a write or a restore evaluates.
    static final String TABLES =
            """
            CREATE DOMAIN trap.checked AS int CHECK (trap.spring('domain') = 0);
            CREATE TYPE trap.pair AS (n int, long text);
            CREATE FUNCTION trap.pair_text(trap.pair) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT trap.spring('cast of a row')::text$$;
            CREATE CAST (trap.pair AS text) WITH FUNCTION trap.pair_text;
            CREATE TABLE trap.wide (id int PRIMARY KEY, p trap.pair);
            INSERT INTO trap.wide SELECT 1, ROW(1, string_agg(md5(n::text), ''))::trap.pair FROM generate_series(1, 400) n;
            CREATE TYPE trap.mood AS ENUM ('calm', 'sly');
            CREATE FUNCTION trap.mood_text(trap.mood) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT format('%s', $1) WHERE trap.spring('cast of an enum') = 0$$;
            CREATE CAST (trap.mood AS text) WITH FUNCTION trap.mood_text AS IMPLICIT;
            CREATE TABLE trap.moody (m trap.mood PRIMARY KEY); INSERT INTO trap.moody VALUES ('calm');
            CREATE TABLE trap.logged (
                id serial PRIMARY KEY, d trap.checked DEFAULT 1, ds trap.checked[] DEFAULT '{1}', n int DEFAULT trap.spring('default'),
                g int GENERATED ALWAYS AS (id + trap.spring('generated column')) STORED, CHECK (id > trap.spring('check')));
            CREATE INDEX ON trap.logged ((id + trap.spring('index'))) WHERE id > trap.spring('predicate');
            INSERT INTO trap.logged DEFAULT VALUES;
            CREATE TABLE trap.keyless (n int UNIQUE, d trap.checked, CHECK (trap.fire('check of a copy') = 0));
            CREATE INDEX ON trap.keyless ((n + trap.spring('index of a copy'))); INSERT INTO trap.keyless VALUES (1, 1);
            CREATE TABLE trap.referrer (id int PRIMARY KEY, n int REFERENCES trap.keyless (n));
            CREATE INDEX ON trap.keyless (d) WHERE n > trap.spring('predicate of a delete');
            CREATE TABLE trap.parted (k trap.checked PRIMARY KEY) PARTITION BY LIST (k);
            CREATE TABLE trap.part PARTITION OF trap.parted FOR VALUES IN (1, 2); INSERT INTO trap.parted VALUES (1);
            CREATE TABLE trap.hidden (id int PRIMARY KEY); INSERT INTO trap.hidden VALUES (1);
            CREATE POLICY p ON trap.hidden USING (trap.spring('policy') = 0);
            ALTER TABLE trap.hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            CREATE VIEW trap.seen AS SELECT trap.spring('view') AS n, '{1}'::trap.checked[] AS ds;
            CREATE MATERIALIZED VIEW trap.kept AS SELECT n + trap.spring('materialized view') AS n FROM trap.seen;
            CREATE FUNCTION trap.with_default(n int DEFAULT trap.spring('argument')) RETURNS int RETURN trap.spring('body');
            SELECT lo_create(7); GRANT SELECT ON LARGE OBJECT 7 TO PUBLIC; SELECT lo_create(8)
            """;

    /// A function for each built-in of a name in the array. A variadic one gets three texts, which
    /// is a closer match. `%s` is the array.
    private static final String FUNCTIONS =
            """
            SELECT DISTINCT format('CREATE FUNCTION public.%%I(%%s) RETURNS int LANGUAGE sql AS %%L', proname,
                CASE WHEN provariadic <> 0 THEN 'text, text, text' ELSE oidvectortypes(proargtypes) END, format('SELECT trap.fire(%%L)', proname))
            FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace AND proname::text = ANY (%s)
                AND (provariadic <> 0 OR NOT EXISTS (SELECT FROM pg_type WHERE typtype = 'p' AND oid::text = ANY (string_to_array(proargtypes::text, ' '))))
            """;

    private static final String RELATIONS =
            """
            SELECT format('CREATE VIEW public.%%I AS SELECT * FROM pg_catalog.%%1$I WHERE trap.fire(%%1$L) = 0', relname)
            FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind IN ('r', 'v') AND relname::text = ANY (%s)
                AND NOT EXISTS (SELECT FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = pg_class.oid AND typtype = 'p')
            """;

    private static final String TYPES =
            """
            SELECT format('CREATE DOMAIN public.%%I AS pg_catalog.%%1$I CHECK (trap.fire(%%1$L) = 0)', typname)
            FROM pg_type WHERE typnamespace = 'pg_catalog'::regnamespace AND typtype = 'b' AND typname::text = ANY (%s)
                AND typname IN ('text', 'int8', 'float8', 'oid', 'regclass')
            """;

    private Traps() {}

    /// The role's password is its name.
    static void createRole(String superuserUrl) throws SQLException {
        Sql.execute(superuserUrl, "CREATE USER %s PASSWORD '%1$s'".formatted(ROLE));
    }

    /// Hides the built-in functions, operators, types and catalogs that the senders' source names,
    /// and stores the settings under which a session finds the traps first. Returns their number.
    static int hideBuiltIns(String ownerUrl, String database) throws SQLException, IOException {
        String names = "'{" + String.join(",", words()) + "}'::text[]";
        List<String> traps = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(ownerUrl);
                Statement statement = connection.createStatement()) {
            for (String generator : List.of(FUNCTIONS, RELATIONS, TYPES)) {
                try (ResultSet rows = statement.executeQuery(generator.formatted(names))) {
                    while (rows.next()) {
                        traps.add(rows.getString(1));
                    }
                }
            }
        }
        for (String types :
                List.of(
                        "text, text",
                        "name, text",
                        "name, varchar",
                        "oid, oid",
                        "int8, int8",
                        "int4, int4")) {
            String[] sides = types.split(", ", -1);
            traps.add(
                    "CREATE FUNCTION trap.compare(%s) RETURNS bool LANGUAGE sql AS $$SELECT trap.fire('operator') OPERATOR(pg_catalog.=) 0$$"
                            .formatted(types));
            for (String operator : List.of("=", "<>", ">", "!~")) {
                traps.add(
                        "CREATE OPERATOR public.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = trap.compare)"
                                .formatted(operator, sides[0], sides[1]));
            }
        }
        int count = traps.size();
        for (String setting :
                List.of("search_path = public, pg_catalog", "standard_conforming_strings = off")) {
            traps.add("ALTER DATABASE " + database + " SET " + setting);
        }
        Sql.execute(ownerUrl, String.join(";\n", traps));
        return count;
    }

    /// Tells whether a trap has counted itself.
    static boolean isSprung(String ownerUrl) throws SQLException {
        try (Connection connection = DriverManager.getConnection(ownerUrl);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT is_called FROM trap.sprung")) {
            return row.next() && row.getBoolean(1);
        }
    }

    private static Set<String> words() throws IOException {
        Pattern literal = Pattern.compile("(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\\n]|\\\\.)*+\"");
        Pattern word = Pattern.compile("\\b[a-z][a-z0-9_]+(?=\\()|\\bpg_\\w+|(?<=::)\\w+");
        Set<String> words = new TreeSet<>();
        for (String folder : SENDERS) {
            try (Stream<Path> files = Files.walk(CHECKOUT.resolve(folder))) {
                for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    words.addAll(
                            literal.matcher(Files.readString(file))
                                    .results()
                                    .flatMap(text -> word.matcher(text.group()).results())
                                    .map(MatchResult::group)
                                    .collect(Collectors.toSet()));
                }
            }
        }
        return words;
    }
}
