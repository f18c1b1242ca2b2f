package io.quorate.server.migrate.side;

import java.sql.SQLException;
import java.util.List;

/// Finds the code of weaker roles that PostgreSQL would run with the command's privileges, where a
/// client cannot prevent that: in event triggers, and in the writes of COPY and of subscriptions.
///
/// A role is *weaker* unless it is a superuser or can act as the command's user.
public final class OwnersCode {
    private static final String EVENT_TRIGGERS =
            """
            SELECT format('the event trigger %%I calls %%s, a function of %%s', evtname, evtfoid::regprocedure, proowner::regrole)
            FROM pg_event_trigger JOIN pg_proc p ON p.oid = evtfoid WHERE evtenabled <> 'D' AND %s
            """
                    .formatted(isWeaker("proowner"));

    /// Lists the code that a subscriber's write can run, with the name of its table. The code of
    /// types and of partitioned tables has no such name, and counts for every table.
    ///
    /// A built-in counts too if a weaker role has chosen it, and it has effects or reads tables.
    private static final String IN_WRITES =
            SourceTable.RELATIONS
                    + """
                    , part (relation, tree) AS (
                        SELECT conrelid, conbin::text FROM pg_constraint UNION ALL
                        SELECT indrelid, concat(indexprs, indpred) FROM pg_index UNION ALL
                        SELECT adrelid, adbin::text FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum WHERE attgenerated <> '' UNION ALL
                        SELECT stxrelid, stxexprs::text FROM pg_statistic_ext UNION ALL
                        SELECT partrelid, partexprs::text FROM pg_partitioned_table UNION ALL
                        SELECT tgrelid, concat(':funcid ', tgfoid, tgqual) FROM pg_trigger WHERE tgenabled IN ('A', 'R')),
                    code (written, object, owner, tree) AS (
                        SELECT CASE relkind WHEN 'r' THEN name END, name, relowner, tree FROM relation r JOIN part ON part.relation = r.oid WHERE relkind IN ('r', 'p') UNION ALL
                        SELECT NULL, t.oid::regtype::text, typowner, conbin::text FROM pg_type t JOIN pg_constraint ON contypid = t.oid UNION ALL
                        SELECT NULL, t.oid::regtype::text, typowner, concat(':funcid ', rngsubdiff::oid) FROM pg_type t JOIN pg_range ON rngtypid = t.oid)
                    SELECT written, format('%%s calls %%s', object, p.oid::regprocedure)
                    FROM code, regexp_matches(tree, ':(op)?funcid ([0-9]+)', 'g') called JOIN pg_proc p ON p.oid = called[2]::oid
                    WHERE %s OR (%s AND (provolatile = 'v' OR proname ~ '_to_xml'))
                    UNION SELECT name, format('%%s has the rule %%I', name, rulename) FROM relation r JOIN pg_rewrite ON ev_class = r.oid
                    WHERE ev_enabled IN ('A', 'R') AND %s
                    ORDER BY 2
                    """
                            .formatted(
                                    isWeaker("proowner"), isWeaker("owner"), isWeaker("relowner"));

    private static final String ADVICE =
            ", which PostgreSQL would run with the privileges of the source's user; remove that code, or review it and make that user its owner";

    private OwnersCode() {}

    /// Returns a condition on a column with the oid of a role.
    public static String isWeaker(String role) {
        return """
        NOT pg_has_role(CASE %1$s WHEN 'pg_database_owner'::regrole::oid
            THEN (SELECT datdba FROM pg_database WHERE datname = current_database()) ELSE %1$s END, current_user, 'MEMBER')\
        """
                .formatted(role);
    }

    /// Throws 42501 if the command's own DDL would fire a weaker role's function.
    static void requireNoEventTrigger(SqlClient postgres) throws SQLException {
        refuse(postgres.column(EVENT_TRIGGERS));
    }

    /// Describes the code that a subscription would run if it wrote as the command's user.
    public static List<String> inWrites(SqlClient postgres) throws SQLException {
        return postgres.rows(IN_WRITES).stream().map(row -> row.get(1) + ADVICE).toList();
    }

    /// Throws 42501 if a write of the table would run a weaker role's code as the command's user.
    /// The caller must hold a lock that keeps DDL from the table.
    public static void requireNoneInWrites(SqlClient side, SourceTable table) throws SQLException {
        if (!side.isQuorate()) {
            // The servers may quote a name differently.
            String name = side.value("SELECT ?::regclass", table.sqlName());
            refuse(
                    side.rows(IN_WRITES).stream()
                            .filter(row -> row.get(0).isEmpty() || row.get(0).equals(name))
                            .map(row -> row.get(1))
                            .toList());
        }
    }

    private static void refuse(List<String> code) throws SQLException {
        if (!code.isEmpty()) {
            throw new SQLException(String.join("; ", code) + ADVICE, "42501");
        }
    }
}
