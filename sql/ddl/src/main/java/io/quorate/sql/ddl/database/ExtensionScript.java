package io.quorate.sql.ddl.database;

import io.quorate.sql.access.SystemSql;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.print.Identifiers;
import java.util.List;
import java.util.function.Consumer;

/// The scripts that create the members of an extension in its schema. The members belong to the
/// first superuser, whichever role installs the extension.
enum ExtensionScript {
    AMCHECK(
            """
            CREATE FUNCTION @schema@.bt_index_check("index" regclass)
                RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_check';
            CREATE FUNCTION @schema@.bt_index_parent_check("index" regclass)
                RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_parent_check';
            CREATE FUNCTION @schema@.bt_index_check("index" regclass, heapallindexed bool)
                RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_check';
            CREATE FUNCTION @schema@.bt_index_parent_check("index" regclass, heapallindexed bool)
                RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_parent_check';
            CREATE FUNCTION @schema@.bt_index_parent_check("index" regclass, heapallindexed bool, rootdescend bool)
                RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_parent_check';
            CREATE FUNCTION @schema@.verify_heapam(relation regclass, on_error_stop bool = false,
                    check_toast bool = false, "skip" text = 'none', startblock int8 = NULL, endblock int8 = NULL,
                    OUT blkno int8, OUT offnum int4, OUT attnum int4, OUT msg text)
                RETURNS SETOF record COST 1 LANGUAGE c AS 'verify_heapam';

            REVOKE EXECUTE ON FUNCTION
                @schema@.bt_index_check(regclass), @schema@.bt_index_check(regclass, bool),
                @schema@.bt_index_parent_check(regclass), @schema@.bt_index_parent_check(regclass, bool),
                @schema@.bt_index_parent_check(regclass, bool, bool),
                @schema@.verify_heapam(regclass, bool, bool, text, int8, int8)
                FROM PUBLIC;
            """),
    LO(
            """
            CREATE DOMAIN @schema@.lo AS pg_catalog.oid;
            CREATE FUNCTION @schema@.lo_oid(@schema@.lo) RETURNS pg_catalog.oid
            LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT $1::pg_catalog.oid';
            CREATE FUNCTION @schema@.lo_manage() RETURNS pg_catalog.trigger
            LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
            DECLARE
                replaced oid;
                kept oid;
            BEGIN
                IF TG_LEVEL <> 'ROW' OR TG_NARGS = 0 THEN
                    RAISE trigger_protocol_violated USING MESSAGE =
                        format('trigger "%s" must call lo_manage for each row, with a column name', TG_NAME);
                END IF;
                EXECUTE format('SELECT ($1).%1$I, ($2).%1$I', TG_ARGV[0]) INTO replaced, kept USING OLD, NEW;
                IF replaced IS DISTINCT FROM kept THEN
                    PERFORM lo_unlink(replaced);
                END IF;
                IF TG_OP = 'DELETE' THEN
                    RETURN OLD;
                END IF;
                RETURN NEW;
            END
            $$;
            """),

    MODDATETIME(
            """
            CREATE FUNCTION @schema@.moddatetime() RETURNS trigger COST 1 LANGUAGE c AS 'moddatetime';
            """),

    TABLEFUNC(
            """
            CREATE FUNCTION @schema@.crosstab(text)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
            CREATE FUNCTION @schema@.crosstab(text, int4)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
            CREATE FUNCTION @schema@.crosstab(text, text)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'crosstab_by_category';
            CREATE TYPE @schema@.tablefunc_crosstab_2 AS (row_name text, category_1 text, category_2 text);
            CREATE FUNCTION @schema@.crosstab2(text) RETURNS SETOF @schema@.tablefunc_crosstab_2
                STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
            CREATE TYPE @schema@.tablefunc_crosstab_3 AS (row_name text, category_1 text, category_2 text, category_3 text);
            CREATE FUNCTION @schema@.crosstab3(text) RETURNS SETOF @schema@.tablefunc_crosstab_3
                STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
            CREATE TYPE @schema@.tablefunc_crosstab_4 AS (row_name text, category_1 text, category_2 text, category_3 text, category_4 text);
            CREATE FUNCTION @schema@.crosstab4(text) RETURNS SETOF @schema@.tablefunc_crosstab_4
                STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
            CREATE FUNCTION @schema@.connectby(text, text, text, text, int4)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby';
            CREATE FUNCTION @schema@.connectby(text, text, text, text, int4, text)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby';
            CREATE FUNCTION @schema@.connectby(text, text, text, text, text, int4)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby_in_order';
            CREATE FUNCTION @schema@.connectby(text, text, text, text, text, int4, text)
                RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby_in_order';
            CREATE FUNCTION @schema@.normal_rand(int4, float8, float8) RETURNS SETOF float8
                STRICT LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
            BEGIN
                IF $1 < 0 THEN
                    RAISE invalid_parameter_value USING MESSAGE = 'number of rows cannot be negative';
                END IF;
                -- The Box-Muller transform.
                RETURN QUERY SELECT $2 + $3 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random())
                    FROM generate_series(1, $1);
            END
            $$;
            """);

    private final String text;

    ExtensionScript(String text) {
        this.text = text;
    }

    /// Returns the extension with its members.
    Extension run(Extension extension, DdlSession session, Consumer<Statement> runner) {
        Schema before = session.changes().known();
        String namespace = Identifiers.quote(AvailableExtension.schemaOf(extension, before));
        runAsSuperuser(text.replace("@schema@", namespace), session, runner);
        List<Long> members =
                session.changes().known().objects().changesSince(before.objects()).stream()
                        .filter(change -> change.before() == null)
                        .map(change -> change.key())
                        .toList();
        keepWithSuperuser(members, session);
        return extension.withMembers(members);
    }

    /// Runs a script as the first superuser, without the search path of the installing role.
    static void runAsSuperuser(String script, DdlSession session, Consumer<Statement> runner) {
        Runnable statements =
                () -> Parser.parseScript(script).forEach(each -> runner.accept(each.statement()));
        session.withSetting(
                "search_path",
                SystemSql.SEARCH_PATH,
                () -> {
                    session.actAs(RoleDescriptor.SUPERUSER, statements);
                    return script;
                });
    }

    /// Records the owner of new members. Without a record they would go to the statement's role.
    static void keepWithSuperuser(List<Long> members, DdlSession session) {
        for (long member : members) {
            if (session.changes().known().rights(member) == null) {
                session.changes().put(new RightsDescriptor(member, RoleDescriptor.SUPERUSER, null));
            }
        }
    }
}
