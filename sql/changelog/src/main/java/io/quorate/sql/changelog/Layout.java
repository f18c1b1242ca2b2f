package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A table and its publications as a writer saw them. It is logged with the rows, so a reader needs no catalog of the past.
///
/// @param tables the table itself, then the ancestors as which it is published
public record Layout(List<Table> tables, List<Route> routes) {
    /// Lower oids are those of PostgreSQL's own types.
    public static final int FIRST_DESCRIBED_OID = 10_000;

    private static final int KEY = 1;
    private static final int GENERATED = 2;
    private static final int NAMED = 4;

    /// @param identity as `pg_class.relreplident`
    public record Table(
            long oid, String schema, String name, char identity, List<Column> columns) {}

    /// @param source its position in logged rows
    /// @param typeName null for a type that every consumer knows
    /// @param storedAs the built-in type in whose stored form values are logged; null if they are logged as text
    public record Column(
            String name,
            int source,
            int typeOid,
            int typmod,
            boolean isKey,
            boolean isGenerated,
            @Nullable TypeName typeName,
            @Nullable SqlType storedAs) {}

    /// For a domain, that of its base type.
    public record TypeName(String schema, String name) {}

    /// @param actions a [bit][Publication.Action#bit] for each
    /// @param target a position in `tables`
    /// @param level how far the target is above the table
    /// @param columns positions in the target; empty for all
    /// @param filter bound SQL over the target's columns
    public record Route(
            long publication,
            String name,
            int actions,
            int target,
            int level,
            List<Integer> columns,
            @Nullable String filter) {}

    static Layout of(TableDescriptor table, List<Publication.Route> published, Schema schema) {
        List<Table> tables = new ArrayList<>(List.of(describe(table, table, schema)));
        List<Route> routes = new ArrayList<>();
        for (Publication.Route route : published) {
            TableDescriptor target = route.target();
            int position = tables.stream().map(Table::oid).toList().indexOf(target.oid());
            if (position < 0) {
                position = tables.size();
                tables.add(describe(target, table, schema));
            }
            Publication publication = route.publication();
            routes.add(
                    new Route(
                            publication.oid(),
                            publication.name(),
                            publication.actionBits(),
                            position,
                            route.level(),
                            route.columnIds().stream().map(target::positionOf).toList(),
                            route.filter()));
        }
        return new Layout(tables, routes);
    }

    private static Table describe(TableDescriptor table, TableDescriptor source, Schema schema) {
        Replication.Identity identity = schema.replication().identityOf(table.oid());
        List<Integer> key = identity.columnIdsIn(table);
        List<Column> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.visibleColumns()) {
            SqlType type = column.type();
            int typeOid = column.domain() != 0 ? (int) column.domain() : type.oid();
            columns.add(
                    new Column(
                            column.name(),
                            source.oid() == table.oid()
                                    ? columns.size()
                                    : source.positionOf(
                                            Hierarchy.columnIn(source, table, column.id()).id()),
                            typeOid,
                            column.domain() != 0 ? -1 : type.typmod(),
                            key.contains(column.id()),
                            column.isGenerated(),
                            typeOid < FIRST_DESCRIBED_OID ? null : nameOf(column, schema),
                            isLoggedAsText(type) ? null : type));
        }
        return new Table(table.oid(), table.schema(), table.name(), identity.kind(), columns);
    }

    /// The values of these types mean nothing without the catalog of their time.
    public static boolean isLoggedAsText(SqlType type) {
        SqlType element = Objects.requireNonNullElse(type.element(), type);
        return Types.byOid(type.oid()) == null || element.name().startsWith("reg");
    }

    private static TypeName nameOf(ColumnDescriptor column, Schema schema) {
        int oid = column.type().oid();
        TypeDescriptor element =
                schema.typeOfElements(
                        column.domain() != 0 && schema.domain(column.domain()) == null
                                ? column.domain()
                                : oid);
        if (element != null) {
            return new TypeName(element.schema(), schema.arrayNameOf(element));
        }
        TypeDescriptor made = schema.typeOrRowType(oid);
        return made != null
                ? new TypeName(made.schema(), made.name())
                : new TypeName(Schema.PG_CATALOG, column.type().name());
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putVarInt(tables.size());
        for (Table table : tables) {
            out.putVarLong(table.oid());
            out.putString(table.schema());
            out.putString(table.name());
            out.putByte(table.identity());
            out.putVarInt(table.columns().size());
            table.columns().forEach(column -> write(column, out));
        }
        out.putVarInt(routes.size());
        for (Route route : routes) {
            out.putVarLong(route.publication());
            out.putString(route.name());
            out.putByte(route.actions());
            out.putVarInt(route.target());
            out.putVarInt(route.level());
            out.putVarInt(route.columns().size());
            route.columns().forEach(out::putVarInt);
            out.putString(Objects.requireNonNullElse(route.filter(), ""));
        }
        return out.toSlice();
    }

    private static void write(Column column, ByteWriter out) {
        TypeName typeName = column.typeName();
        SqlType storedAs = column.storedAs();
        out.putString(column.name());
        out.putVarInt(column.source());
        out.putVarInt(column.typeOid());
        out.putVarLong(Integer.toUnsignedLong(column.typmod() + 1));
        out.putVarInt(storedAs == null ? 0 : storedAs.oid());
        out.putByte(
                (column.isKey() ? KEY : 0)
                        | (column.isGenerated() ? GENERATED : 0)
                        | (typeName != null ? NAMED : 0));
        if (typeName != null) {
            out.putString(typeName.schema());
            out.putString(typeName.name());
        }
    }

    public static Layout decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        return new Layout(readList(in, () -> readTable(in)), readList(in, () -> readRoute(in)));
    }

    private static Table readTable(ByteReader in) {
        return new Table(
                in.getVarLong(),
                in.getString(),
                in.getString(),
                (char) in.getByte(),
                readList(in, () -> readColumn(in)));
    }

    private static Column readColumn(ByteReader in) {
        String name = in.getString();
        int source = in.getVarInt();
        int typeOid = in.getVarInt();
        int typmod = (int) in.getVarLong() - 1;
        int storedOid = in.getVarInt();
        SqlType storedAs = Types.byOid(storedOid);
        if (storedOid != 0 && storedAs == null) {
            throw new CorruptBytes("logged values of type " + storedOid);
        }
        int flags = in.getByte();
        return new Column(
                name,
                source,
                typeOid,
                typmod,
                (flags & KEY) != 0,
                (flags & GENERATED) != 0,
                (flags & NAMED) != 0 ? new TypeName(in.getString(), in.getString()) : null,
                storedAs == null ? null : storedAs.withTypmod(typmod));
    }

    private static Route readRoute(ByteReader in) {
        return new Route(
                in.getVarLong(),
                in.getString(),
                in.getByte(),
                in.getVarInt(),
                in.getVarInt(),
                readList(in, in::getVarInt),
                nullIfEmpty(in.getString()));
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    private static <T> List<T> readList(ByteReader in, Supplier<T> element) {
        List<T> all = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            all.add(element.get());
        }
        return all;
    }
}
