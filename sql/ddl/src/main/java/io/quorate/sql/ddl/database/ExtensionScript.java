package io.quorate.sql.ddl.database;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CatalogObject;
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
import java.util.stream.Stream;

/// Creates the members of the extension `lo`. As in PostgreSQL, they belong to the first superuser, whichever role installs it.
final class ExtensionScript {
    private static final String SCHEMA = "@schema@";
    private static final List<String> STATEMENTS =
            List.of(
                    "CREATE DOMAIN @schema@.lo AS pg_catalog.oid",
                    """
                    CREATE FUNCTION @schema@.lo_oid(@schema@.lo) RETURNS pg_catalog.oid
                    LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT $1::pg_catalog.oid'
                    """,
                    """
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
                    $$
                    """);

    private ExtensionScript() {}

    /// Returns the extension with its members.
    static Extension run(Extension extension, DdlSession session, Consumer<Statement> runner) {
        String namespace = AvailableExtension.schemaOf(extension, session.changes().known());
        List<Long> overloads = withMemberNames(namespace, session.changes().known()).toList();
        for (String text : STATEMENTS) {
            Statement statement =
                    Parser.parseStatement(text.replace(SCHEMA, Identifiers.quote(namespace)));
            session.actAs(RoleDescriptor.SUPERUSER, () -> runner.accept(statement));
        }
        List<Long> members =
                withMemberNames(namespace, session.changes().known())
                        .filter(oid -> !overloads.contains(oid))
                        .toList();
        // Objects without a record of rights would go to the statement's role.
        members.forEach(oid ->
                session.changes().put(new RightsDescriptor(oid, RoleDescriptor.SUPERUSER, null)));
        return extension.withMembers(members);
    }

    private static Stream<Long> withMemberNames(String namespace, Schema schema) {
        return Stream.<CatalogObject>concat(
                        Stream.ofNullable(schema.findType(namespace, "lo", List.of())),
                        Stream.of("lo_oid", "lo_manage")
                                .flatMap(name ->
                                        schema.findRoutines(namespace, name, List.of()).stream()))
                .map(CatalogObject::oid);
    }
}
