package io.quorate.sql.restore;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.backfill.KeyCopies;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.spill.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Gives restored tables the rows of a past snapshot: their old storage if it is intact, or else a copy.
final class FlashbackRows implements ObjectRestore.Rows {
    private final History.Snapshot past;
    private final SchemaTransaction changes;
    private final Workspace workspace;
    private final Predicate<TableDescriptor> adopt;
    private final List<Consumer<KeySink>> copies = new ArrayList<>();

    /// @param adopt claims the old storage of a restored table, or returns false
    FlashbackRows(History.Snapshot past, BuildSession session, Predicate<TableDescriptor> adopt) {
        this.past = past;
        this.adopt = adopt;
        changes = session.changes();
        workspace = session.workspace();
    }

    static FlashbackRows copied(History.Snapshot past, BuildSession session) {
        return new FlashbackRows(past, session, _ -> false);
    }

    @Override
    public TableDescriptor place(TableDescriptor old, TableDescriptor restored) {
        if (adopt.test(restored)) {
            return restored;
        }
        TableDescriptor moved = RestoreSource.movedTo(restored, changes.newId());
        copies.add(sink -> KeyCopies.copy(past.reader(), old, moved, sink));
        return moved;
    }

    /// Returns a new oid for a database, under which [#finish] copies its large objects.
    long copyLargeObjects(long database) {
        long copy = changes.newId();
        copies.add(sink -> KeyCopies.copyLargeObjects(past.reader(), database, copy, sink));
        return copy;
    }

    @Override
    public void finish() {
        changes.loads().placeChanges();
        KeySink sink = changes.loads().newSink(workspace);
        copies.forEach(copy -> copy.accept(sink));
        sink.finish();
    }
}
