package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Dependency;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// pg_depend, which lists the [DependencyGraph], and pg_rewrite. pg_dump orders its output by them.
public final class DependFamily {
    private DependFamily() {}

    public static void register(Contents contents) {
        contents.ofDefinitions(Schema.PG_CATALOG, "pg_depend", DependFamily::dependencies);
        contents.ofDefinitions(Schema.PG_CATALOG, "pg_rewrite", DependFamily::rules);
    }

    private static void rules(Schema schema, Definitions definitions, RowSet rows) {
        for (Derived view :
                rows.subjects()
                        .select(() -> Derived.all(schema), oid -> Derived.find(schema, oid))) {
            rows.row()
                    .set("oid", view.oid())
                    .set("rulename", "_RETURN")
                    .set("ev_class", view.oid())
                    .set("ev_type", "1")
                    .set("ev_enabled", "O")
                    .set("is_instead", true)
                    .set("ev_qual", "<>")
                    .set("ev_action", queryTree(definitions.outputs(view.query())));
        }
    }

    /// A query in the syntax of PostgreSQL's node trees, with only the origins of its columns. PostgREST finds the keys of
    /// views by them.
    private static String queryTree(List<OutputColumn> outputs) {
        StringJoiner targets = new StringJoiner(" ", "(", ")").setEmptyValue("<>");
        for (int i = 0; i < outputs.size(); i++) {
            OutputColumn output = outputs.get(i);
            targets.add(
                    "{TARGETENTRY :resno %s :resorigtbl %s :resorigcol %s :resjunk false}"
                            .formatted(i + 1, output.tableOid(), output.columnNumber()));
        }
        return "({QUERY :commandType 1 :targetList " + targets + "})";
    }

    private static void dependencies(Schema schema, Definitions definitions, RowSet rows) {
        DependencyGraph graph = new DependencyGraph(schema);
        List<Dependency> edges = new ArrayList<>();
        DatabaseDescriptor.Extension plpgsql = schema.database().extension("plpgsql");
        if (plpgsql != null) {
            edges.add(
                    new Dependency(
                            plpgsql,
                            new CommentTarget(Oids.PG_LANGUAGE, Oids.PLPGSQL_LANGUAGE, 0),
                            plpgsql.address(),
                            Reference.Type.MEMBER));
        }
        rows.subjects().tables().forEach(table -> edges.addAll(graph.of(table)));
        rows.subjects().select(schema::all, schema::object).stream()
                .filter(object -> !(object instanceof TableDescriptor))
                .forEach(object -> edges.addAll(graph.of(object)));

        for (TableDescriptor table : rows.subjects().tables()) {
            edges.addAll(
                    graph.toPrimaryKey(
                            table,
                            query ->
                                    Sources.exist(query, schema)
                                            && definitions.stored().reliesOnKey(query, table)));
        }
        for (Dependency edge : edges) {
            CommentTarget from = listed(edge.from());
            CommentTarget to = listed(edge.to());
            // pg_identify_object does not know operator classes.
            if (!from.equals(to)
                    && from.classOid() != Reference.OPERATOR_CLASS
                    && to.classOid() != Reference.OPERATOR_CLASS) {
                rows.row()
                        .set("classid", from.classOid())
                        .set("objid", from.objectOid())
                        .set("objsubid", from.subId())
                        .set("refclassid", to.classOid())
                        .set("refobjid", to.objectOid())
                        .set("refobjsubid", to.subId())
                        .set("deptype", edge.type().code());
            }
        }
    }

    /// Translates an address to that of the system tables, where a default has an oid.
    private static CommentTarget listed(CommentTarget address) {
        return address.classOid() == Reference.DEFAULT
                ? new CommentTarget(
                        Reference.DEFAULT,
                        Oids.columnDefault(address.objectOid(), address.subId()),
                        0)
                : address;
    }
}
