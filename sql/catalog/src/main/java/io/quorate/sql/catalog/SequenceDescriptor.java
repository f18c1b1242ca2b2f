package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sequence. Its value is a row of its own, not part of the schema.
///
/// @param ownerTable the table whose column owns it (SERIAL, IDENTITY), 0 for none
/// @param ownerColumn that column's id
/// @param cache how many values a session preallocates
/// @param restart the last RESTART; null if the sequence still counts from where it was created
/// @param isUnlogged shown in catalogs and dumps. The sequence is as durable as any other
public record SequenceDescriptor(
        long oid,
        String schema,
        String name,
        SqlType type,
        long start,
        long increment,
        long minimum,
        long maximum,
        boolean cycles,
        long ownerTable,
        int ownerColumn,
        long cache,
        @Nullable Restart restart,
        boolean isUnlogged)
        implements CatalogObject.InSchema {
    /// What a query sees of a sequence.
    public static final List<SystemView.SystemColumn> COLUMNS =
            List.of(
                    new SystemView.SystemColumn("last_value", SqlType.INT8, true),
                    new SystemView.SystemColumn("log_cnt", SqlType.INT8, true),
                    new SystemView.SystemColumn("is_called", SqlType.BOOL, true));

    /// A restart gives the sequence a new counter, so that it takes effect with its transaction.
    ///
    /// @param counter an id that no other sequence has had
    /// @param first the first value of that counter
    public record Restart(long counter, long first) {}

    /// One that was never restarted.
    public SequenceDescriptor(
            long oid,
            String schema,
            String name,
            SqlType type,
            long start,
            long increment,
            long minimum,
            long maximum,
            boolean cycles,
            long ownerTable,
            int ownerColumn,
            long cache) {
        this(
                oid,
                schema,
                name,
                type,
                start,
                increment,
                minimum,
                maximum,
                cycles,
                ownerTable,
                ownerColumn,
                cache,
                null,
                false);
    }

    /// The id under which its position is stored.
    public long counter() {
        return restart == null ? oid : restart.counter();
    }

    /// What a counter that was never used serves first.
    public long first() {
        return restart == null ? start : restart.first();
    }

    /// For FROM: one row with its position. Reading that gives back what was logged ahead, so `log_cnt` is 0.
    public SystemView asRelation() {
        return new SystemView(
                oid,
                schema,
                name,
                COLUMNS,
                context -> {
                    SequencePosition at = context.positions().apply(List.of(this)).getFirst();
                    return Collections.singletonList(new Object[] {at.value(), 0L, at.called()});
                });
    }

    /// Whether it serves an identity column of the table.
    public boolean isIdentityOf(TableDescriptor table) {
        int position = ownerTable == table.oid() ? table.positionOf(ownerColumn) : -1;
        return position >= 0
                && table.columns().get(position).identity() != ColumnDescriptor.Identity.NONE;
    }

    public SequenceDescriptor withRestart(@Nullable Restart newRestart) {
        return RecordCopy.of(this).set(SequenceDescriptor::restart).to(newRestart).build();
    }

    public SequenceDescriptor withUnlogged(boolean unlogged) {
        return RecordCopy.of(this).set(SequenceDescriptor::isUnlogged).to(unlogged).build();
    }

    /// @param table 0 for none
    public SequenceDescriptor withOwner(long table, int column) {
        return RecordCopy.of(this)
                .set(SequenceDescriptor::ownerTable)
                .to(table)
                .set(SequenceDescriptor::ownerColumn)
                .to(column)
                .build();
    }

    /// For values of another type, whose greatest and least take the place of the old type's.
    public SequenceDescriptor withType(SqlType newType, long newMinimum, long newMaximum) {
        return RecordCopy.of(this)
                .set(SequenceDescriptor::type)
                .to(newType)
                .set(SequenceDescriptor::minimum)
                .to(newMinimum)
                .set(SequenceDescriptor::maximum)
                .to(newMaximum)
                .build();
    }

    @Override
    public SequenceDescriptor withName(String newSchema, String newName) {
        return withSchema(newSchema).withName(newName);
    }

    public SequenceDescriptor withName(String newName) {
        return RecordCopy.of(this).set(SequenceDescriptor::name).to(newName).build();
    }

    public SequenceDescriptor withSchema(String newSchema) {
        return RecordCopy.of(this).set(SequenceDescriptor::schema).to(newSchema).build();
    }

    /// Another sequence with the same options, owned by a column.
    public SequenceDescriptor copyFor(long newOid, long table, int column) {
        return RecordCopy.of(withOwner(table, column).withRestart(null))
                .set(SequenceDescriptor::oid)
                .to(newOid)
                .build();
    }

    @Override
    public SequenceDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(SequenceDescriptor::oid, ids::id)
                .map(SequenceDescriptor::type, ids::type)
                .map(SequenceDescriptor::ownerTable, ids::id)
                .map(
                        SequenceDescriptor::restart,
                        old -> new Restart(ids.id(old.counter), old.first))
                .build();
    }
}
