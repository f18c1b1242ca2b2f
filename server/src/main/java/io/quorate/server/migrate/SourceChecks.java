package io.quorate.server.migrate;

import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.TableReads;
import java.sql.SQLException;
import java.util.List;

/// Finds what a dump of the schema does not show: settings, privileges, and data that the stream does not carry.
final class SourceChecks {
    private static final String READS_PASSWORDS =
            "SELECT 1 WHERE has_table_privilege('pg_authid', 'SELECT')";

    private static final int ROW_BYTES_MAX = 256 << 20;

    /// A longer row may not fit the default heap while it is copied.
    private static final int USUAL_ROW_BYTES_MAX = 32 << 20;

    /// @param query lists the objects to which the message applies; it may read `relation`
    private record Rule(Kind kind, String message, String query) {}

    private static final List<Rule> RULES =
            List.of(
                    new Rule(
                            Kind.BLOCKER,
                            "the source must be a primary of PostgreSQL 15 to 18",
                            "SELECT version() WHERE pg_is_in_recovery() OR current_setting('server_version_num')::int / 10000 NOT BETWEEN 15 AND 18"),
                    new Rule(
                            Kind.BLOCKER,
                            "set wal_level to logical, and restart the source",
                            "SELECT 'wal_level = ' || setting FROM pg_settings WHERE name = 'wal_level' AND setting <> 'logical'"),
                    new Rule(
                            Kind.BLOCKER,
                            "the copy needs two free replication slots and WAL senders",
                            """
                            SELECT name || ' = ' || current_setting(name) FROM (
                                SELECT 'max_replication_slots', count(*) FROM pg_replication_slots UNION ALL
                                SELECT 'max_wal_senders', count(*) FROM pg_stat_replication) t (name, used)
                            WHERE current_setting(name)::int < used + 2
                            """),
                    new Rule(
                            Kind.BLOCKER,
                            "the source's user needs REPLICATION, and CREATE on the database",
                            """
                            SELECT current_user WHERE NOT has_database_privilege(current_database(), 'CREATE') OR NOT EXISTS (
                                SELECT FROM pg_roles WHERE (rolname = current_user AND (rolsuper OR rolreplication))
                                    OR (rolname = 'rds_replication' AND pg_has_role(oid, 'MEMBER')))
                            """),
                    new Rule(
                            Kind.BLOCKER,
                            "the source's user must be a member of the owner, to read and publish this; --exclude-schema or --exclude-table leaves a table out",
                            """
                            SELECT name FROM relation WHERE relkind IN ('r', 'S') AND NOT pg_has_role(relowner, 'USAGE') UNION
                            SELECT 'large objects of ' || lomowner::regrole FROM pg_largeobject_metadata WHERE NOT pg_has_role(lomowner, 'USAGE')
                            """),
                    new Rule(
                            Kind.BLOCKER,
                            "row security hides rows from the source's user, who needs BYPASSRLS",
                            "SELECT name FROM relation WHERE relkind = 'r' AND row_security_active(oid)"),
                    new Rule(
                            Kind.REFUSED,
                            "the source's user cannot read passwords, so roles would have none",
                            "SELECT 'pg_authid' WHERE NOT EXISTS (" + READS_PASSWORDS + ")"),
                    new Rule(
                            Kind.REFUSED,
                            "a foreign key of this table refers to a partition that is left out, so its rows may violate that key in the target",
                            """
                            SELECT name FROM relation r JOIN pg_constraint ON conrelid = r.oid JOIN pg_inherits ON inhrelid = confrelid
                            WHERE conparentid <> 0 AND inhparent IN (SELECT oid FROM relation) AND confrelid NOT IN (SELECT oid FROM relation)
                            """),
                    new Rule(
                            Kind.NOTE,
                            "the partition or child is left out, so the moved table lacks its rows",
                            """
                            SELECT format('%s of %s', inhrelid::regclass, name) FROM relation r JOIN pg_inherits ON inhparent = r.oid
                            WHERE relkind IN ('r', 'p') AND inhrelid NOT IN (SELECT oid FROM relation)
                            """),
                    new Rule(
                            Kind.NOTE,
                            "text is converted to UTF-8, and bytes without a conversion stop the copy",
                            "SELECT 'encoding ' || getdatabaseencoding() WHERE getdatabaseencoding() <> 'UTF8'"),
                    new Rule(
                            Kind.NOTE,
                            "the source drops the slot if the copy falls this far behind",
                            "SELECT name || ' = ' || current_setting(name) FROM pg_settings WHERE name = 'max_slot_wal_keep_size' AND setting <> '-1'"),
                    new Rule(
                            Kind.NOTE,
                            "finish refreshes the materialized view, so its rows may be newer than the source's",
                            "SELECT name FROM relation WHERE relkind = 'm' AND relispopulated"),
                    new Rule(
                            Kind.NOTE,
                            "finish hashes all large objects while the application is stopped, and copies those that have changed",
                            "SELECT count(*) || ' objects' FROM pg_largeobject_metadata HAVING count(*) > 0"),
                    new Rule(
                            Kind.NOTE,
                            "the trigger would fire for copied rows, so it is an ordinary trigger in the target until finish",
                            "SELECT format('%I on %s', tgname, name) FROM relation r JOIN pg_trigger ON tgrelid = r.oid WHERE tgenabled IN ('A', 'R')"),
                    new Rule(
                            Kind.NOTE,
                            "the index of an exclusion constraint does not narrow searches by && or @>; add a GiST index for them",
                            "SELECT name FROM relation r JOIN pg_index ON indexrelid = r.oid JOIN pg_am a ON a.oid = relam WHERE indisexclusion AND amname = 'gist'"),
                    new Rule(
                            Kind.ACCESS,
                            "as in PostgreSQL 15, CREATEROLE lets a role change any role that is no superuser",
                            "SELECT rolname FROM pg_roles WHERE rolcreaterole AND NOT rolsuper AND current_setting('server_version_num')::int >= 160000"),
                    new Rule(
                            Kind.NOTE,
                            "constraints or functions may prevent a bulk load, and one transaction holds about five million keys per 2 GiB of heap",
                            """
                            SELECT name FROM relation r WHERE relkind = 'r' AND reltuples > 500000 AND (
                                EXISTS (SELECT FROM pg_index WHERE indrelid = r.oid AND (indisexclusion OR NOT indimmediate))
                                OR EXISTS (SELECT FROM pg_depend part JOIN pg_depend called USING (classid, objid)
                                    WHERE part.refobjid = r.oid AND called.refclassid = 'pg_proc'::regclass
                                        AND classid::regclass::text IN ('pg_class', 'pg_constraint', 'pg_attrdef')))
                            """),
                    new Rule(
                            Kind.NOTE,
                            "without an index, each streamed update or delete scans the table",
                            "SELECT name FROM relation WHERE relkind = 'r' AND relreplident = 'f' AND NOT relhasindex"),
                    new Rule(
                            Kind.NOTE,
                            "this is not moved",
                            """
                            SELECT format('publication %I', pubname) FROM pg_publication UNION ALL
                            SELECT format('slot %I', slot_name) FROM pg_replication_slots WHERE database = current_database() UNION ALL
                            SELECT format('subscription %I', subname) FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
                                WHERE datname = current_database() UNION ALL
                            SELECT format('prepared transaction %L', gid) FROM pg_prepared_xacts WHERE database = current_database() UNION ALL
                            SELECT 'the jobs of pg_cron' FROM pg_extension WHERE extname = 'pg_cron' UNION ALL
                            SELECT format('tablespace %I', spcname) FROM pg_tablespace WHERE oid IN (SELECT reltablespace FROM relation)
                            """));

    /// For each table with values out of line, a query for its rows above a limit, which is to be appended.
    /// Text stands in for the stored size. `format` takes it from the output function, where a cast could be a user's.
    private static final String LARGE_ROWS =
            """
            SELECT name, format('SELECT 1 FROM ONLY %s WHERE %s > ', name, string_agg(format(
                CASE WHEN 'bytea'::regtype IN (atttypid, typbasetype) THEN '2 * coalesce(octet_length(%I), 0::int8)'
                    WHEN atttypid IN ('text'::regtype, 'varchar'::regtype) THEN 'coalesce(octet_length(%I), 0::int8)'
                    ELSE 'octet_length(format(''%%s'', %I))::int8' END, attname), ' + '))
            FROM relation r JOIN pg_attribute ON attrelid = r.oid JOIN pg_type t ON t.oid = atttypid
            WHERE relkind = 'r' AND attlen = -1 AND pg_relation_size(reltoastrelid) > 0 GROUP BY name
            """;

    private SourceChecks() {}

    static void run(SqlClient source, Findings findings) throws SQLException {
        for (Rule rule : RULES) {
            source.column(SourceTable.RELATIONS + rule.query)
                    .forEach(object -> findings.add(rule.kind, rule.message, object));
        }
        HostRuleFindings.add(source, findings);
        for (SourceTable table : SourceTable.all(source)) {
            switch (table.streaming()) {
                case ALL -> {}
                case INSERTS ->
                        findings.add(
                                Kind.NOTE,
                                "without a usable replica identity only inserts are streamed; finish copies the table again if it differs",
                                table.name());
                case NONE ->
                        findings.add(
                                Kind.NOTE,
                                "the table is unlogged or lacks a usable replica identity; finish copies it while the application is stopped",
                                table.name());
            }
        }
        for (List<String> table : source.rows(SourceTable.RELATIONS + LARGE_ROWS)) {
            try {
                if (!TableReads.exists(source, table.get(0), table.get(1) + USUAL_ROW_BYTES_MAX)) {
                    continue;
                }
                if (TableReads.exists(source, table.get(0), table.get(1) + ROW_BYTES_MAX)) {
                    findings.add(
                            Kind.BLOCKER, "a row is larger than 256 MiB as text", table.get(0));
                } else {
                    findings.add(
                            Kind.NOTE,
                            "a row is larger than 32 MiB as text, and may need a larger QUORATE_HEAP",
                            table.get(0));
                }
            } catch (SQLException failure) {
                findings.add(Kind.BLOCKER, failure, table.get(0));
            }
        }
    }
}
