package io.quorate.sql.system.replication;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `pg_publication` and the relations and functions around it.
public final class PublicationCatalogs {
    private PublicationCatalogs() {}

    public static void register(Contents contents) {
        contents.ofSchema(Schema.PG_CATALOG, "pg_publication", PublicationCatalogs::publications);
        contents.ofSchema(Schema.PG_CATALOG, "pg_publication_rel", PublicationCatalogs::members);
        contents.ofSchema(
                Schema.PG_CATALOG, "pg_publication_namespace", PublicationCatalogs::schemas);
        contents.ofDefinitions(
                Schema.PG_CATALOG, "pg_publication_tables", PublicationCatalogs::tables);
    }

    private static void publications(Schema schema, RowSet rows) {
        for (Publication publication : schema.replication().publications()) {
            rows.row()
                    .set("oid", publication.oid())
                    .set("pubname", publication.name())
                    .set("pubowner", publication.owner())
                    .set("puballtables", publication.isForAllTables())
                    .set("pubinsert", publication.actions().contains(Action.INSERT))
                    .set("pubupdate", publication.actions().contains(Action.UPDATE))
                    .set("pubdelete", publication.actions().contains(Action.DELETE))
                    .set("pubtruncate", publication.actions().contains(Action.TRUNCATE))
                    .set("pubgencols", publication.includesGenerated() ? "s" : "n")
                    .set("pubviaroot", publication.isViaRoot());
        }
    }

    private static void members(Schema schema, RowSet rows) {
        for (Publication publication : schema.replication().publications()) {
            for (Publication.Member member : publication.tables()) {
                rows.row()
                        .set("oid", member.oid())
                        .set("prpubid", publication.oid())
                        .set("prrelid", member.relationOid())
                        .set("prqual", member.expressionSql())
                        .set("prattrs", vector(member.columnIds()));
            }
        }
    }

    private static void schemas(Schema schema, RowSet rows) {
        for (Publication publication : schema.replication().publications()) {
            for (Publication.SchemaMember member : publication.schemas()) {
                rows.row()
                        .set("oid", member.oid())
                        .set("pnpubid", publication.oid())
                        .set("pnnspid", member.namespace());
            }
        }
    }

    private static void tables(Schema schema, Definitions definitions, RowSet rows) {
        for (Publication publication : schema.replication().publications()) {
            for (Publication.Route route : publication.targets(schema)) {
                TableDescriptor table = route.target();
                List<Integer> ids = listedColumns(route, schema);
                List<String> names =
                        table.visibleColumns().stream()
                                .filter(column -> ids.isEmpty() || ids.contains(column.id()))
                                .map(ColumnDescriptor::name)
                                .toList();
                rows.row()
                        .set("pubname", publication.name())
                        .set("schemaname", table.schema())
                        .set("tablename", table.name())
                        .set("attnames", names.isEmpty() ? null : SqlArray.of(SqlType.NAME, names))
                        .set("rowfilter", definitions.expression(route.filter(), table, false));
            }
        }
    }

    private static List<Integer> listedColumns(Publication.Route route, Schema schema) {
        return route.columnIds().isEmpty() && schema.has(Difference.PUBLISHED_COLUMNS_LISTED)
                ? route.target().visibleColumns().stream()
                        .filter(column -> !column.isGenerated())
                        .map(ColumnDescriptor::id)
                        .toList()
                : route.columnIds();
    }

    /// `pg_get_publication_tables`. It leaves out a partition that one of the publications sends as an ancestor.
    public static Iterator<?> targets(Schema schema, List<String> names) {
        List<Publication.Route> routes =
                names.stream()
                        .distinct()
                        .flatMap(
                                name -> schema.replication().require(name).targets(schema).stream())
                        .toList();
        Set<Long> oids =
                routes.stream().map(route -> route.target().oid()).collect(Collectors.toSet());
        return routes.stream()
                .filter(route ->
                        Hierarchy.lineage(route.target(), schema).stream()
                                .skip(1)
                                .noneMatch(above -> oids.contains(above.oid())))
                .map(route ->
                        List.of(
                                new TypedDatum(SqlType.OID, route.target().oid()),
                                new TypedDatum(
                                        SqlType.INT2VECTOR, vector(listedColumns(route, schema))),
                                new TypedDatum(SqlType.PG_NODE_TREE, route.filter())))
                .toList()
                .iterator();
    }

    /// `pg_relation_is_publishable`.
    public static boolean isPublishable(Schema schema, long oid) {
        TableDescriptor table = schema.table(oid);
        return table != null && Publication.isPublishable(table);
    }

    /// `pg_get_replica_identity_index`.
    public static @Nullable Long identityIndex(Schema schema, long oid) {
        TableDescriptor table = schema.table(oid);
        IndexDescriptor index =
                table == null ? null : schema.replication().identityOf(oid).indexIn(table);
        return index == null ? null : index.oid();
    }

    private static @Nullable SqlArray vector(List<Integer> ids) {
        return ids.isEmpty()
                ? null
                : SqlArray.vector(SqlType.INT2, ids.stream().map(Integer::longValue).toArray());
    }
}
