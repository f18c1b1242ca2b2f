package io.quorate.server.migrate.side;

import java.sql.SQLException;

/// An event trigger that refuses the DDL of [weaker roles][OwnersCode] in PostgreSQL, while a
/// subscription writes there as the command's user. Otherwise an owner could add a constraint or a
/// trigger, and the subscription would run it with that user's privileges.
///
/// It refuses every statement at its start, because CREATE INDEX CONCURRENTLY commits before its end.
///
/// @param migration begins the name of the trigger, which is also that of its function's schema
public record SchemaGuard(SqlClient postgres, String migration) {
    /// Matches the statements of a dump that define the trigger.
    static final String IN_DUMP =
            "(?s)(CREATE|ALTER) EVENT TRIGGER " + StreamProbe.SCHEMA_PATTERN + " .*";

    private static final String CREATE =
            """
            DROP SCHEMA IF EXISTS %1$s CASCADE; CREATE SCHEMA %1$s;
            CREATE FUNCTION %1$s.refuse() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
            DECLARE writer regrole := (SELECT evtowner FROM pg_event_trigger WHERE evtname = '%1$s');
            BEGIN
                IF NOT pg_has_role(writer, 'MEMBER') THEN
                    RAISE insufficient_privilege USING MESSAGE = format('only %%s may run %%s while this database follows Quorate', writer, tg_tag),
                        HINT = 'Make the change as that role, or end the stream with quorate migrate detach or revert.';
                END IF;
            END$$;
            CREATE EVENT TRIGGER %1$s ON ddl_command_start EXECUTE FUNCTION %1$s.refuse();
            ALTER EVENT TRIGGER %1$s ENABLE ALWAYS
            """;

    /// Whether a weaker role owns a table or a type. Every table has a type of the same owner.
    public boolean isNeeded() throws SQLException {
        return postgres.exists("SELECT 1 FROM pg_type WHERE " + OwnersCode.isWeaker("typowner"));
    }

    /// Whether the user may create the trigger. It changes nothing.
    public boolean isPossible() throws SQLException {
        postgres.execute("BEGIN");
        SQLException failure = postgres.attempt(CREATE.formatted(name()));
        postgres.execute("ROLLBACK");
        return failure == null;
    }

    /// Creates or replaces the trigger. It does not stop a statement that has already begun.
    public void create() throws SQLException {
        postgres.execute(CREATE.formatted(name()));
    }

    public void drop() throws SQLException {
        if (!postgres.isQuorate()
                && postgres.exists("SELECT 1 FROM pg_event_trigger WHERE evtname = ?", name())) {
            postgres.execute("DROP SCHEMA " + name() + " CASCADE");
        }
    }

    private String name() {
        return migration + "_guard";
    }
}
