package io.quorate.sql.feed.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.List;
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

    /// A row in the form of an [Entry].
    ///
    /// @param isOld whether only the replica identity is wanted
    /// @param names for the values that are logged as text
    ByteSlice encode(@Nullable Object[] row, boolean isOld, ObjectNames names) {
        List<Layout.Column> columns = layout().tables().getFirst().columns();
        ByteWriter out = new ByteWriter();
        ByteWriter part = new ByteWriter();
        for (int i = 0; i < columns.size(); i++) {
            Object value = row[i];
            if (value == null || (isOld && !columns.get(i).isKey())) {
                out.putVarInt(0);
                continue;
            }
            SqlType type = table.columns().get(i).type();
            value = Check.present(LazyValue.resolve(value), "a long value is not NULL");
            part.clear();
            if (columns.get(i).storedAs() != null) {
                ValueEncoding.encode(type, value, part);
            } else {
                part.putRaw(
                        ByteSlice.utf8(
                                TypeText.encode(
                                        type, value, SessionFormat.DEFAULT.withNames(names))));
            }
            StatementMemory.need(4L * (out.length() + part.length()));
            out.putVarInt(part.length() + 1);
            out.putRaw(part.backingArray(), 0, part.length());
        }
        return out.intoSlice();
    }
}
