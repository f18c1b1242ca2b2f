package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.RowTextSize;
import io.quorate.sql.type.encoding.TextPieces;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// What the publications of a table ask of its writers under one schema. For one thread.
final class PublishedTable {
    private final TableDescriptor table;
    private final Schema schema;
    private final List<Publication.Route> routes;
    private final Replication.Identity identity;
    private final List<Integer> keyIds;

    /// A bit for each action that is logged.
    private final int logged;

    private @Nullable Layout layout;
    private @Nullable ByteSlice encodedLayout;

    PublishedTable(TableDescriptor table, List<Publication.Route> routes, Schema schema) {
        this.table = table;
        this.routes = routes;
        this.schema = schema;
        Replication replication = schema.replication();
        identity = replication.identityOf(table.oid());
        keyIds = identity.columnIdsIn(table);
        int actions = 0;
        for (Publication.Route route : routes) {
            actions |= route.publication().actionBits();
        }
        logged = replication.isCapturing() ? actions : 0;
    }

    @SuppressWarnings("ReferenceEquality") // Descriptors are immutable, and costly to compare.
    boolean isFor(TableDescriptor other) {
        return table == other;
    }

    long oid() {
        return table.oid();
    }

    boolean isPublished() {
        return !routes.isEmpty();
    }

    boolean logs(Action action) {
        return (logged & action.bit()) != 0;
    }

    boolean hasFullIdentity() {
        return identity.kind() == Replication.Identity.FULL;
    }

    Layout layout() {
        if (layout == null) {
            layout = Layout.of(table, routes, schema);
        }
        return layout;
    }

    ByteSlice encodedLayout() {
        if (encodedLayout == null) {
            encodedLayout = layout().encode();
        }
        return encodedLayout;
    }

    /// Throws if a consumer could not tell which row an UPDATE or DELETE means. As in PostgreSQL, no slot is needed for that.
    void requireIdentity(Action action) {
        for (Publication.Route route : routes) {
            if (!route.publication().actions().contains(action)) {
                continue;
            }
            Publication.Member member = route.member();
            if (member != null) {
                requireCovered(action, member, route.target());
            }
            if (keyIds.isEmpty() && !hasFullIdentity()) {
                boolean updates = action == Action.UPDATE;
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                cannot(action)
                                        + " because it does not have a replica identity and publishes "
                                        + (updates ? "updates" : "deletes"))
                        .withHint(
                                "To enable "
                                        + (updates ? "updating" : "deleting from")
                                        + " the table, set REPLICA IDENTITY using ALTER TABLE.");
            }
        }
    }

    private void requireCovered(Action action, Publication.Member member, TableDescriptor target) {
        if (!keyIds.containsAll(ownIds(member.filterColumnIds(), target))) {
            throw new QuorateException(ErrorCode.INVALID_COLUMN_REFERENCE, cannot(action))
                    .withDetail(
                            "Column used in the publication WHERE expression is not part of the replica identity.");
        }
        if (!member.columnIds().isEmpty()
                && (hasFullIdentity() || !ownIds(member.columnIds(), target).containsAll(keyIds))) {
            throw new QuorateException(ErrorCode.INVALID_COLUMN_REFERENCE, cannot(action))
                    .withDetail(
                            "Column list used by the publication does not cover the replica identity.");
        }
    }

    private List<Integer> ownIds(List<Integer> ids, TableDescriptor target) {
        return target.oid() == table.oid()
                ? ids
                : ids.stream().map(id -> Hierarchy.columnIn(table, target, id).id()).toList();
    }

    private String cannot(Action action) {
        return "cannot %s table \"%s\""
                .formatted(action == Action.UPDATE ? "update" : "delete from", table.name());
    }

    /// Returns the positions of the long values that an update keeps, and that a consumer does not
    /// need to find the row.
    BitSet keptValues(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        BitSet kept = new BitSet(0);
        for (int i = 0; i < columns().size(); i++) {
            if (oldRow[i] instanceof LongValue && LongValue.areSame(oldRow[i], newRow[i])) {
                kept.set(i);
            }
        }
        if (!kept.isEmpty() && !hasFullIdentity()) {
            // An ancestor as which the table is published may have another identity.
            layout().tables().stream()
                    .flatMap(each -> each.columns().stream())
                    .filter(Layout.Column::isKey)
                    .forEach(column -> kept.clear(column.source()));
        }
        return kept;
    }

    /// Encodes the replica identity of a row, in the form of an [Entry].
    ByteSlice encodeIdentity(@Nullable Object[] row, ObjectNames names, RowTextSize size) {
        List<Layout.Column> columns = columns();
        return encode(row, position -> columns.get(position).isKey(), names, size);
    }

    /// Encodes a row in the form of an [Entry]. Throws 54000 if a subscriber with this node's heap
    /// could not read it.
    ///
    /// @param isWanted tests a position. The other columns are NULL
    /// @param names for the values that are logged as text
    /// @param size counts the change that the row belongs to
    ByteSlice encode(
            @Nullable Object[] row, IntPredicate isWanted, ObjectNames names, RowTextSize size) {
        List<Layout.Column> columns = columns();
        ByteWriter out = new ByteWriter();
        ByteWriter scratch = new ByteWriter();
        for (int i = 0; i < columns.size(); i++) {
            Object value = row[i];
            if (value == null || !isWanted.test(i)) {
                out.putVarInt(0);
                continue;
            }
            ByteSlice bytes = encodeValue(i, value, names, size, scratch);
            CapturedChanges.count((long) out.length() + bytes.length());
            out.putVarInt(bytes.length() + 1);
            out.putRaw(bytes);
        }
        return out.intoSlice();
    }

    /// @param scratch may hold the result
    private ByteSlice encodeValue(
            int position, Object given, ObjectNames names, RowTextSize size, ByteWriter scratch) {
        SqlType type = table.columns().get(position).type();
        if (given instanceof LongValue stored && TextPieces.isPlain(type)) {
            size.expectPlain(stored.length());
            return stored.encoded();
        }
        Object value = Check.present(LazyValue.resolve(given), "a long value is not NULL");
        if (columns().get(position).storedAs() == null) {
            ByteSlice text =
                    ByteSlice.utf8(
                            TypeText.encode(type, value, SessionFormat.DEFAULT.withNames(names)));
            size.expectText(value, text.length(), text.isAscii());
            return text;
        }
        scratch.clear();
        ValueEncoding.encode(type, value, scratch);
        size.expect(type, value, scratch.length());
        return ByteSlice.wrap(scratch.backingArray(), 0, scratch.length());
    }

    private List<Layout.Column> columns() {
        return layout().tables().getFirst().columns();
    }
}
