package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes descriptors. It reads every version that a release wrote, and writes a version
/// that needs cluster version 8 only for an object that has its parts.
public final class DescriptorCodec {
    /// The oldest version that a release wrote.
    private static final int OLDEST_VERSION = 11;

    /// The version of the objects whose layout has not changed since.
    static final int VERSION = 14;

    // Each version adds one part to a table or view, and has the parts of the versions before.
    private static final int WITH_INHERITANCE = 15;
    private static final int WITH_TRIGGERS = 16;
    private static final int WITH_ROW_SECURITY = 17;
    private static final int WITH_PLACEMENT = 18;
    private static final int WITH_DISABLED_KEYS = 19;
    private static final int WITH_CHANGED_ROWS = 20;
    private static final int WITH_CHECKED_MODIFIERS = 21;
    private static final int WITH_REFERENCE = 22;
    private static final int WITH_NOT_NULLS = 23;
    private static final int WITH_COMPUTED_DATA = 24;
    private static final int WITH_REPLICA_ZONES = 25;
    private static final int WITH_HINTS = 26;

    /// Of an unlogged table or sequence, from cluster version 8 on.
    private static final int WITH_UNLOGGED = 27;

    /// Of a view whose columns have domains, from cluster version 8 on.
    private static final int WITH_VIEW_DOMAINS = 28;

    /// From this version on tables say how many replicas they have.
    private static final int REPLICAS_SINCE = 14;

    /// From this version on indexes have states, constraints may be NOT VALID, and tables tell which
    /// writers they accept.
    private static final int ONLINE_SINCE = 14;

    /// From this version on index columns have an order; before, all were stored ascending.
    private static final int ORDERS_SINCE = 13;

    /// From this version on expressions and queries are bound SQL.
    static final int BOUND_SINCE = 12;

    private static final int VIEW_SECURITY_SINCE = 14;

    /// The flags of an index. The second is set from cluster version 3 on.
    private static final int UNIQUE = 1;

    private static final int NULLS_NOT_DISTINCT = 2;

    /// A list of attributes ends the index. Set from cluster version 3 on.
    private static final int HAS_ATTRIBUTES = 4;

    /// Bits that say what a user's type is.
    private static final int IS_ARRAY = 1;

    private static final int IS_COMPOSITE = 2;
    private static final int IS_RANGE = 4;
    private static final int IS_MULTIRANGE = 8;

    /// Replaces the modifier of a system relation's row type, which is written like a user's type despite its oid.
    private static final int SYSTEM_ROW_TYPE = -2;

    private static final Codec<ComputedData> COMPUTED_DATA = Codecs.of(ComputedData.class);

    /// A comment with what it is about.
    public record Comment(CommentTarget target, String text) {}

    private DescriptorCodec() {}

    public static ByteSlice write(NamespaceDescriptor namespace) {
        ByteWriter out = new ByteWriter(32);
        out.putByte(VERSION);
        out.putVarLong(namespace.oid());
        out.putString(namespace.name());
        return out.toSlice();
    }

    public static NamespaceDescriptor readNamespace(ByteSlice bytes) {
        ByteReader in = open(bytes);
        return new NamespaceDescriptor(in.getVarLong(), in.getString());
    }

    public static ByteSlice write(TableDescriptor table) {
        ByteWriter out = new ByteWriter(256);
        out.putByte(table.isUnlogged() ? WITH_UNLOGGED : WITH_HINTS);
        out.putVarLong(table.oid());
        out.putString(table.schema());
        out.putString(table.name());
        out.putVarInt(table.version());
        out.putVarInt(table.compatibleSince());
        writeList(table.columns(), out, DescriptorCodec::writeColumn);
        writeIndex(table.primary(), out);
        writeList(table.secondary(), out, DescriptorCodec::writeIndex);
        writeList(table.checks(), out, DescriptorCodec::writeCheck);
        out.putVarInt(table.nextColumnId());
        out.putVarLong(table.blockedIn());
        writeList(table.foreignKeys(), out, DescriptorCodec::writeForeignKey);
        PartCodecs.TRIGGERS.write(table.triggers(), out);
        MaterializedQuery query = table.query();
        out.putBoolean(query != null);
        if (query != null) {
            PartCodecs.QUERY.write(query.definition(), out);
            out.putBoolean(query.populated());
        }
        TableStatistics statistics = table.statistics();
        out.putBoolean(statistics != null);
        if (statistics != null) {
            StatisticsCodec.write(statistics, table, out);
        }
        PartitionCodec.write(table.partitioning(), out);
        out.putVarInt(table.replicas());
        PartitionCodec.INHERITANCE.write(table.inheritance(), out);
        PartCodecs.ROW_SECURITY.write(table.rowSecurity(), out);
        PartCodecs.PLACEMENT.write(table.placement(), out);
        writeList(table.disabledForeignKeys(), out, (oid, to) -> to.putVarLong(oid));
        out.putVarInt(table.rowsChangedIn());
        out.putBoolean(table.modifiersChecked());
        out.putBoolean(table.isReference());
        PartCodecs.NOT_NULLS.write(table.notNulls(), out);
        COMPUTED_DATA.write(table.computed(), out);
        writeList(table.hints(), out, (hint, to) -> to.putString(hint));
        if (table.isUnlogged()) {
            out.putBoolean(true);
        }
        return out.toSlice();
    }

    public static TableDescriptor readTable(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = version(in);
        long oid = in.getVarLong();
        String schema = in.getString();
        String name = in.getString();
        int tableVersion = in.getVarInt();
        int compatibleSince = version >= ONLINE_SINCE ? in.getVarInt() : tableVersion;
        List<ColumnDescriptor> columns = readList(in, each -> readColumn(each, version));
        IndexDescriptor primary = readIndex(in, version);
        List<IndexDescriptor> secondary = readList(in, each -> readIndex(each, version));
        List<CheckDescriptor> checks = readList(in, each -> readCheck(each, version));
        int nextColumnId =
                columns.stream()
                        .mapToInt(column -> column.id() + 1)
                        .reduce(in.getVarInt(), Math::max);
        long blockedIn = version >= ONLINE_SINCE ? in.getVarLong() : in.getBoolean() ? 1 : 0;
        List<ForeignKeyDescriptor> foreignKeys =
                readList(in, each -> readForeignKey(each, version));
        List<TriggerDescriptor> triggers =
                version >= WITH_TRIGGERS ? PartCodecs.TRIGGERS.read(in) : List.of();
        MaterializedQuery query =
                in.getBoolean()
                        ? new MaterializedQuery(readQuery(in, version), in.getBoolean())
                        : null;
        TableStatistics statistics = in.getBoolean() ? StatisticsCodec.read(columns, in) : null;
        Partitioning parts = PartitionCodec.read(in, version);
        return new TableDescriptor(
                oid,
                schema,
                name,
                tableVersion,
                compatibleSince,
                columns,
                primary,
                secondary,
                checks,
                foreignKeys,
                triggers,
                nextColumnId,
                blockedIn,
                query,
                parts == null ? null : parts.mapKeys(key -> expression(key, version)),
                statistics,
                version >= REPLICAS_SINCE ? in.getVarInt() : 0,
                version >= WITH_INHERITANCE
                        ? PartitionCodec.INHERITANCE.read(in)
                        : Inheritance.NONE,
                version >= WITH_ROW_SECURITY ? PartCodecs.ROW_SECURITY.read(in) : RowSecurity.NONE,
                readPlacement(in, version),
                version >= WITH_DISABLED_KEYS ? readList(in, ByteReader::getVarLong) : List.of(),
                version >= WITH_CHANGED_ROWS ? in.getVarInt() : 0,
                version >= WITH_CHECKED_MODIFIERS && in.getBoolean(),
                version >= WITH_REFERENCE && in.getBoolean(),
                version >= WITH_NOT_NULLS ? PartCodecs.NOT_NULLS.read(in) : List.of(),
                version >= WITH_COMPUTED_DATA ? COMPUTED_DATA.read(in) : ComputedData.UNKNOWN,
                version >= WITH_HINTS ? readList(in, ByteReader::getString) : List.of(),
                version >= WITH_UNLOGGED && in.getBoolean());
    }

    private static TablePlacement readPlacement(ByteReader in, int version) {
        if (version >= WITH_REPLICA_ZONES) {
            return PartCodecs.PLACEMENT.read(in);
        }
        return version >= WITH_PLACEMENT
                ? PartCodecs.PLACEMENT_WITHOUT_REPLICA_ZONES.read(in)
                : TablePlacement.NONE;
    }

    public static ByteSlice write(ViewDescriptor view) {
        ByteWriter out = new ByteWriter(256);
        int version =
                view.hasDomains()
                        ? WITH_VIEW_DOMAINS
                        : view.triggers().isEmpty() ? VERSION : WITH_TRIGGERS;
        out.putByte(version);
        out.putVarLong(view.oid());
        out.putString(view.schema());
        out.putString(view.name());
        writeList(
                view.columns(),
                out,
                (column, to) -> {
                    to.putString(column.name());
                    writeType(column.type(), to);
                    CollationCodec.writeFlagged(column.updatable() ? 1 : 0, column.collation(), to);
                    if (version >= WITH_VIEW_DOMAINS) {
                        to.putVarLong(column.domain());
                    }
                });
        PartCodecs.QUERY.write(view.query(), out);
        PartCodecs.CHECK_OPTION.write(view.checkOption(), out);
        out.putBoolean(view.updatable());
        out.putBoolean(view.isSecurityBarrier());
        out.putBoolean(view.isSecurityInvoker());
        if (version >= WITH_TRIGGERS) {
            PartCodecs.TRIGGERS.write(view.triggers(), out);
        }
        return out.toSlice();
    }

    public static ViewDescriptor readView(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = version(in);
        return new ViewDescriptor(
                in.getVarLong(),
                in.getString(),
                in.getString(),
                readList(in, each -> readViewColumn(each, version)),
                readQuery(in, version),
                PartCodecs.CHECK_OPTION.read(in),
                in.getBoolean(),
                version >= VIEW_SECURITY_SINCE && in.getBoolean(),
                version >= VIEW_SECURITY_SINCE && in.getBoolean(),
                version >= WITH_TRIGGERS ? PartCodecs.TRIGGERS.read(in) : List.of());
    }

    private static ViewColumn readViewColumn(ByteReader in, int version) {
        String name = in.getString();
        SqlType type = readType(in);
        CollationCodec.Flagged updatable = CollationCodec.readFlagged(in);
        return new ViewColumn(
                name,
                type,
                updatable.value() != 0,
                updatable.collation(),
                version >= WITH_VIEW_DOMAINS ? in.getVarLong() : 0);
    }

    public static ByteSlice write(CommentTarget target, String text) {
        ByteWriter out = new ByteWriter(32 + text.length());
        out.putByte(VERSION);
        out.putVarLong(target.classOid());
        out.putVarLong(target.objectOid());
        out.putVarInt(target.subId());
        out.putString(text);
        return out.toSlice();
    }

    public static Comment readComment(ByteSlice bytes) {
        ByteReader in = open(bytes);
        CommentTarget target = new CommentTarget(in.getVarLong(), in.getVarLong(), in.getVarInt());
        return new Comment(target, in.getString());
    }

    public static ByteSlice write(SequenceDescriptor sequence) {
        ByteWriter out = new ByteWriter(96);
        if (sequence.isUnlogged()) {
            out.putByte(WITH_UNLOGGED);
            out.putBoolean(true);
        } else {
            out.putByte(VERSION);
        }
        out.putVarLong(sequence.oid());
        out.putString(sequence.schema());
        out.putString(sequence.name());
        writeType(sequence.type(), out);
        out.putLong(sequence.start());
        out.putLong(sequence.increment());
        out.putLong(sequence.minimum());
        out.putLong(sequence.maximum());
        out.putBoolean(sequence.cycles());
        out.putVarLong(sequence.ownerTable());
        out.putVarInt(sequence.ownerColumn());
        SequenceDescriptor.Restart restart = sequence.restart();
        if (sequence.cache() != 1 || restart != null) {
            out.putVarLong(sequence.cache());
        }
        if (restart != null) {
            out.putVarLong(restart.counter());
            out.putLong(restart.first());
        }
        return out.toSlice();
    }

    public static SequenceDescriptor readSequence(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        boolean isUnlogged = version(in) >= WITH_UNLOGGED && in.getBoolean();
        return new SequenceDescriptor(
                in.getVarLong(),
                in.getString(),
                in.getString(),
                readType(in),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getBoolean(),
                in.getVarLong(),
                in.getVarInt(),
                in.remaining() > 0 ? in.getVarLong() : 1,
                in.remaining() > 0
                        ? new SequenceDescriptor.Restart(in.getVarLong(), in.getLong())
                        : null,
                isUnlogged);
    }

    static ByteReader open(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        version(in);
        return in;
    }

    static int version(ByteReader in) {
        int version = in.getByte();
        if (version < OLDEST_VERSION || version > WITH_VIEW_DOMAINS) {
            throw new CorruptBytes(
                    "a descriptor of version %d, this release reads %d to %d"
                            .formatted(version, OLDEST_VERSION, WITH_VIEW_DOMAINS));
        }
        return version;
    }

    private static StoredQuery readQuery(ByteReader in, int version) {
        return version >= BOUND_SINCE
                ? PartCodecs.QUERY.read(in)
                : new StoredQuery(
                        expression(in.getString(), version),
                        List.of(),
                        readList(in, ByteReader::getString));
    }

    private static void writeColumn(ColumnDescriptor column, ByteWriter out) {
        out.putVarInt(column.id());
        out.putString(column.name());
        writeType(column.type(), out);
        CollationCodec.writeFlagged(column.notNull() ? 1 : 0, column.collation(), out);
        writeOptional(
                column.expressionSql() == null ? null : ByteSlice.utf8(column.expressionSql()),
                out);
        PartCodecs.IDENTITY.write(column.identity(), out);
        writeOptional(column.missing(), out);
        out.putVarLong(column.domain());
        PartCodecs.GENERATION.write(column.generation(), out);
        out.putVarInt(column.dimensions());
    }

    private static ColumnDescriptor readColumn(ByteReader in, int version) {
        int id = in.getVarInt();
        String name = in.getString();
        SqlType type = readType(in);
        CollationCodec.Flagged notNull = CollationCodec.readFlagged(in);
        ByteSlice defaultSql = readOptional(in);
        Identity identity = PartCodecs.IDENTITY.read(in);
        ByteSlice missing = readOptional(in);
        return new ColumnDescriptor(
                id,
                name,
                type,
                notNull.value() != 0,
                defaultSql == null ? null : expression(defaultSql.toUtf8(), version),
                identity,
                missing,
                in.getVarLong(),
                PartCodecs.GENERATION.read(in),
                in.getVarInt(),
                notNull.collation());
    }

    private static void writeIndex(IndexDescriptor index, ByteWriter out) {
        out.putVarLong(index.oid());
        out.putVarInt(index.keyId());
        out.putString(index.name());
        out.putByte(
                (index.unique() ? UNIQUE : 0)
                        | (index.nullsNotDistinct() ? NULLS_NOT_DISTINCT : 0)
                        | (index.attributes().isEmpty() ? 0 : HAS_ATTRIBUTES));
        out.putBoolean(index.primary());
        writeList(index.columnIds(), out, (id, to) -> to.putVarInt(id));
        writeOptional(index.constraint() == null ? null : ByteSlice.utf8(index.constraint()), out);
        out.putVarInt(index.predicateId());
        out.putVarLong(index.storage());
        PartCodecs.DEFERRAL.write(index.deferral(), out);
        writeList(index.includedIds(), out, (id, to) -> to.putVarInt(id));
        index.orders()
                .forEach(order ->
                        CollationCodec.writeFlagged(order.options(), order.collation(), out));
        out.putByte(
                switch (index.state()) {
                    case VALID -> 0;
                    case DELETE_ONLY -> 1;
                    case WRITE_ONLY -> 2;
                    case DROPPING -> 3;
                });
        if (!index.attributes().isEmpty()) {
            PartCodecs.INDEX_ATTRIBUTES.write(index.attributes(), out);
        }
    }

    private static IndexDescriptor readIndex(ByteReader in, int version) {
        long oid = in.getVarLong();
        int keyId = in.getVarInt();
        String name = in.getString();
        int flags = in.getByte();
        boolean unique = (flags & UNIQUE) != 0;
        boolean primary = in.getBoolean();
        List<Integer> columnIds = readList(in, ByteReader::getVarInt);
        ByteSlice constraint = readOptional(in);
        int predicateId = in.getVarInt();
        long storage = in.getVarLong();
        return new IndexDescriptor(
                oid,
                storage,
                keyId,
                name,
                unique,
                primary,
                columnIds,
                constraint == null ? null : constraint.toUtf8(),
                predicateId,
                PartCodecs.DEFERRAL.read(in),
                readList(in, ByteReader::getVarInt),
                readOrders(in, version, columnIds.size()),
                readState(in, version),
                (flags & NULLS_NOT_DISTINCT) != 0,
                (flags & HAS_ATTRIBUTES) == 0 ? List.of() : PartCodecs.INDEX_ATTRIBUTES.read(in));
    }

    private static IndexDescriptor.State readState(ByteReader in, int version) {
        int code = version < ONLINE_SINCE ? 0 : in.getByte();
        return switch (code) {
            case 0 -> IndexDescriptor.State.VALID;
            case 1 -> IndexDescriptor.State.DELETE_ONLY;
            case 2 -> IndexDescriptor.State.WRITE_ONLY;
            case 3 -> IndexDescriptor.State.DROPPING;
            default -> throw new CorruptBytes("index state " + code);
        };
    }

    private static List<ColumnOrder> readOrders(ByteReader in, int version, int count) {
        List<ColumnOrder> orders = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            orders.add(version < ORDERS_SINCE ? ColumnOrder.ASCENDING : readOrder(in));
        }
        return orders;
    }

    private static ColumnOrder readOrder(ByteReader in) {
        CollationCodec.Flagged options = CollationCodec.readFlagged(in);
        return ColumnOrder.ofOptions(options.value()).withCollation(options.collation());
    }

    static void writeCheck(CheckDescriptor check, ByteWriter out) {
        out.putVarLong(check.oid());
        out.putString(check.name());
        out.putString(check.expressionSql());
        PartCodecs.VALIDITY.write(check.validity(), out);
    }

    static CheckDescriptor readCheck(ByteReader in, int version) {
        return new CheckDescriptor(
                in.getVarLong(),
                in.getString(),
                expression(in.getString(), version),
                readValidity(in, version));
    }

    static String expression(String sql, int version) {
        return version < BOUND_SINCE ? UnboundText.mark(sql) : sql;
    }

    private static void writeForeignKey(ForeignKeyDescriptor key, ByteWriter out) {
        out.putVarLong(key.oid());
        out.putString(key.name());
        writeList(key.columnIds(), out, (id, to) -> to.putVarInt(id));
        out.putVarLong(key.referencedTable());
        out.putVarLong(key.referencedIndex());
        writeList(key.referencedColumnIds(), out, (id, to) -> to.putVarInt(id));
        out.putBoolean(key.full());
        out.putString(key.onUpdate().code());
        out.putString(key.onDelete().code());
        writeList(key.onDeleteColumnIds(), out, (id, to) -> to.putVarInt(id));
        PartCodecs.DEFERRAL.write(key.deferral(), out);
        PartCodecs.VALIDITY.write(key.validity(), out);
    }

    private static Validity readValidity(ByteReader in, int version) {
        return version < ONLINE_SINCE ? Validity.VALID : PartCodecs.VALIDITY.read(in);
    }

    private static ForeignKeyDescriptor readForeignKey(ByteReader in, int version) {
        return new ForeignKeyDescriptor(
                in.getVarLong(),
                in.getString(),
                readList(in, ByteReader::getVarInt),
                in.getVarLong(),
                in.getVarLong(),
                readList(in, ByteReader::getVarInt),
                in.getBoolean(),
                readAction(in),
                readAction(in),
                readList(in, ByteReader::getVarInt),
                PartCodecs.DEFERRAL.read(in),
                readValidity(in, version));
    }

    private static ForeignKeyDescriptor.Action readAction(ByteReader in) {
        String code = in.getString();
        for (ForeignKeyDescriptor.Action action : ForeignKeyDescriptor.Action.values()) {
            if (action.code().equals(code)) {
                return action;
            }
        }
        throw new CorruptBytes("referential action " + code);
    }

    /// A user's type tells its name and that of its arrays, and a composite one its fields, so that it can be
    /// read without the other descriptors.
    public static void writeType(SqlType type, ByteWriter out) {
        out.putInt(type.oid());
        boolean isSystemRow =
                type.oid() < SqlType.FIRST_USER_OID && Types.byOid(type.oid()) == null;
        out.putInt(isSystemRow ? SYSTEM_ROW_TYPE : type.typmod());
        if (isSystemRow || type.oid() >= SqlType.FIRST_USER_OID) {
            SqlType element = type.isArray() ? type.element() : null;
            SqlType itself = element == null ? type : element;
            boolean isComposite = itself.kind() == TypeKind.RECORD;
            out.putByte(
                    (element != null ? IS_ARRAY : 0)
                            | (isComposite ? IS_COMPOSITE : 0)
                            | (itself.kind() == TypeKind.RANGE ? IS_RANGE : 0)
                            | (itself.kind() == TypeKind.MULTIRANGE ? IS_MULTIRANGE : 0));
            out.putInt(itself.oid());
            out.putString(itself.name());
            out.putInt(itself.arrayOid());
            if (isComposite) {
                writeList(itself.fields(), out, DescriptorCodec::writeField);
            } else if (RangeTypes.isRangeOrMultirange(itself)) {
                writeType(RangeTypes.elementOf(itself), out);
            }
        }
    }

    static void writeField(SqlType.Field field, ByteWriter out) {
        out.putVarInt(field.number());
        out.putString(field.name());
        writeType(field.type(), out);
    }

    static SqlType.Field readField(ByteReader in) {
        return new SqlType.Field(in.getVarInt(), in.getString(), readType(in));
    }

    public static SqlType readType(ByteReader in) {
        int oid = in.getInt();
        int typmod = in.getInt();
        if (oid >= SqlType.FIRST_USER_OID || typmod == SYSTEM_ROW_TYPE) {
            int kind = in.getByte();
            int ownOid = in.getInt();
            String name = in.getString();
            int arrayOid = in.getInt();
            SqlType itself =
                    switch (kind & ~IS_ARRAY) {
                        case 0 -> SqlType.enumOf(ownOid, name, arrayOid);
                        case IS_COMPOSITE ->
                                SqlType.compositeOf(
                                        ownOid,
                                        name,
                                        arrayOid,
                                        readList(in, DescriptorCodec::readField));
                        case IS_RANGE -> RangeTypes.range(ownOid, name, arrayOid, readType(in));
                        case IS_MULTIRANGE ->
                                RangeTypes.multirange(ownOid, name, arrayOid, readType(in));
                        default -> throw new CorruptBytes("a type of kind " + kind);
                    };
            return (kind & IS_ARRAY) != 0
                    ? Check.present(SqlType.arrayOf(itself), "a user's type has arrays")
                    : itself;
        }
        SqlType type = Types.byOid(oid);
        if (type == null) {
            throw new CorruptBytes("no type has the oid " + oid);
        }
        return type.withTypmod(typmod);
    }

    static void writeOptional(@Nullable ByteSlice bytes, ByteWriter out) {
        out.putBoolean(bytes != null);
        if (bytes != null) {
            out.putBytes(bytes);
        }
    }

    static @Nullable ByteSlice readOptional(ByteReader in) {
        return in.getBoolean() ? in.getBytes() : null;
    }

    static <T> void writeList(List<T> items, ByteWriter out, BiConsumer<T, ByteWriter> writer) {
        out.putVarInt(items.size());
        items.forEach(item -> writer.accept(item, out));
    }

    static <T> List<T> readList(ByteReader in, Function<ByteReader, T> reader) {
        int count = in.getCount();
        List<T> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(reader.apply(in));
        }
        return items;
    }
}
