package io.quorate.sql.ddl.schema;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DescriptorSizes;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.parse.ast.TableStatement.OnCommit;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The temporary tables, sequences and views of one session. The cluster's schema knows nothing of them, so
/// that making one takes no version and waits for nobody; and when the session ends, or its node dies,
/// nothing is left of them but keys that nobody reads. For one thread, but for [#rows()].
public final class TemporaryObjects {
    private static final State NOTHING = new State(SchemaObjects.NONE, Map.of());

    private long database;
    private final LongSupplier ids;
    private final String namespace;
    private final Set<Long> written = new TreeSet<>();
    private final TemporaryIndexes indexes = new TemporaryIndexes();
    private volatile State committed = NOTHING;
    private volatile State current = NOTHING;

    /// What [#inDatabase] has put aside.
    private volatile State hidden = NOTHING;

    private @Nullable Picture picture;

    /// The last result of [#withRightsIn]. An older snapshot has the other picture meanwhile.
    private @Nullable Picture ofRights;

    /// The last result of [#sharedIn], for which each statement asks many times.
    private @Nullable Schema lastShared;

    /// Only grows during a transaction, whose savepoints may keep every version of a descriptor.
    private final Reservation memory;

    private long committedBytes;

    /// What there was at one moment.
    ///
    /// @param onCommit of the tables that do not just stay
    public record State(SchemaObjects objects, Map<Long, OnCommit> onCommit) {}

    /// The last schema that was shown with the temporary objects in it.
    private record Picture(Catalog shared, SchemaObjects objects, Schema whole) {}

    /// @param database the oid of the session's
    /// @param ids gives oids
    /// @param session a number that other sessions of the node do not have
    public TemporaryObjects(long database, LongSupplier ids, int session, MemoryAccount account) {
        memory = account.open("a temporary object");
        this.database = database;
        this.ids = ids;
        this.namespace = Schema.TEMPORARY + "_" + session;
    }

    /// What the keys of all rows begin with that the session may come back to. For any thread.
    public List<ByteSlice> rows() {
        List<ByteSlice> prefixes = new ArrayList<>();
        // A state may move between the last two fields meanwhile, in either direction.
        for (State state : List.of(committed, current, hidden, current)) {
            for (TableDescriptor table : state.objects().tables().values()) {
                prefixes.addAll(Keys.prefixesOf(table));
            }
        }
        return prefixes;
    }

    /// The schema they are in; there from now on.
    public String namespace() {
        if (current.objects().namespaces().isEmpty()) {
            NamespaceDescriptor made = new NamespaceDescriptor(ids.getAsLong(), namespace);
            change(objects -> objects.with(made));
        }
        return namespace;
    }

    boolean isNamespace(String schema) {
        return schema.equals(namespace);
    }

    /// Whether the relation of that oid is one of them.
    public boolean hasRelation(long oid) {
        SchemaObjects objects = current.objects();
        return objects.tables().containsKey(oid)
                || objects.views().containsKey(oid)
                || objects.sequences().containsKey(oid);
    }

    boolean hasObject(long oid) {
        return current.objects().descriptor(oid) != null;
    }

    /// Whether one is a sequence with CACHE, whose values no other node could keep for the session.
    public boolean hasCachingSequence() {
        return current != NOTHING
                && current.objects().sequences().values().stream()
                        .anyMatch(each -> each.cache() > 1);
    }

    boolean has(CommentTarget target) {
        return target.classOid() != CommentTarget.NAMESPACE
                && !target.isInDatabaseDescriptor()
                && current.objects().has(target);
    }

    /// The oid of the session's database.
    public long database() {
        return database;
    }

    /// Runs work as if the session were connected to another database, so that it can evaluate the definitions there.
    /// Its temporary objects are hidden meanwhile.
    public void inDatabase(long other, Runnable work) {
        long own = database;
        hidden = current;
        database = other;
        current = NOTHING;
        try {
            work.run();
        } finally {
            database = own;
            current = hidden;
            hidden = NOTHING;
        }
    }

    /// What this session sees of a catalog: its database, with its temporary objects.
    public Schema over(Catalog shared) {
        return over(shared, current);
    }

    /// As [#over(Catalog)], with the temporary objects of a [#mark].
    public Schema over(Catalog shared, State state) {
        SchemaObjects objects = state.objects();
        if (objects == SchemaObjects.NONE) {
            return sharedIn(shared);
        }
        Picture last = picture;
        if (last == null || last.shared() != shared || last.objects() != objects) {
            Schema whole = shared.schemaWith(database, objects);
            SchemaObjects marked =
                    shared.database(database) == null
                            ? objects
                            : indexes.withOutdatedListed(objects, committed.objects(), whole);
            last =
                    new Picture(
                            shared,
                            objects,
                            marked == objects ? whole : shared.schemaWith(database, marked));
            picture = last;
        }
        return last.whole();
    }

    /// As [#over(Catalog)], for looking up owners and privileges in the newest catalog.
    public Schema withRightsIn(Catalog catalog) {
        SchemaObjects objects = current.objects();
        if (objects == SchemaObjects.NONE) {
            return sharedIn(catalog);
        }
        Picture last = ofRights;
        if (last == null || last.shared() != catalog || last.objects() != objects) {
            last = new Picture(catalog, objects, over(catalog));
            ofRights = last;
        }
        return last.whole();
    }

    /// The session's database in a catalog, without its temporary objects.
    private Schema sharedIn(Catalog catalog) {
        Schema last = lastShared;
        if (last == null || last.catalog() != catalog || last.databaseOid() != database) {
            last = catalog.schema(database);
            lastShared = last;
        }
        return last;
    }

    void change(UnaryOperator<SchemaObjects> change) {
        SchemaObjects objects =
                change.apply(current.objects()).withoutOrphans(current.objects(), null);
        memory.grow(DescriptorSizes.added(current.objects(), objects));
        current = new State(objects, current.onCommit());
    }

    /// What ON COMMIT says for a table or partition.
    public OnCommit onCommit(long relation) {
        return current.onCommit().getOrDefault(relation, OnCommit.PRESERVE_ROWS);
    }

    /// For a new table, which may be filled as it is made. That of a partition counts once it is detached.
    public void setOnCommit(long relation, OnCommit action) {
        if (action == OnCommit.NONE || action == onCommit(relation)) {
            return;
        }
        written.add(relation);
        Map<Long, OnCommit> actions = new TreeMap<>(current.onCommit());
        actions.put(relation, action);
        current = new State(current.objects(), actions);
    }

    /// The transaction writes to a table; false if it is none of these.
    public boolean wrote(TableDescriptor table) {
        if (has(table)) {
            written.add(table.oid());
            return true;
        }
        return false;
    }

    /// Whether a table is one of these.
    public boolean has(TableDescriptor table) {
        return isNamespace(table.schema());
    }

    public State mark() {
        return current;
    }

    /// What a [#mark] keeps besides the descriptors.
    public long markBytes() {
        SchemaObjects objects = current.objects();
        return (long) HeapSize.MAP_ENTRY
                * (objects.tables().size()
                        + objects.views().size()
                        + objects.sequences().size()
                        + objects.comments().size());
    }

    public void rollbackTo(State mark) {
        current = mark;
    }

    /// Does what ON COMMIT says.
    public void beforeCommit() {
        current.onCommit()
                .forEach((oid, action) -> {
                    TableDescriptor table = current.objects().tables().get(oid);
                    if (table != null && action == OnCommit.DROP) {
                        change(objects -> withoutTable(objects, table));
                    } else if (table != null
                            && action == OnCommit.DELETE_ROWS
                            && written.contains(oid)
                            && !table.isPartitioned()) {
                        TableDescriptor emptied = table.withStorage(ids.getAsLong());
                        change(objects -> objects.with(emptied));
                    }
                });
    }

    private static SchemaObjects withoutTable(SchemaObjects objects, TableDescriptor table) {
        SchemaObjects rest = objects.without(table);
        for (TableDescriptor child : objects.tables().values()) {
            if (child.inheritance().parents().contains(table.oid())) {
                rest = withoutTable(rest, child);
            }
        }
        for (SequenceDescriptor sequence : List.copyOf(objects.sequences().values())) {
            if (sequence.ownerTable() == table.oid()) {
                rest = rest.without(sequence);
            }
        }
        return rest;
    }

    /// The transaction is over.
    public void end(boolean isCommitted) {
        written.clear();
        if (isCommitted && committed != current) {
            committedBytes +=
                    DescriptorSizes.added(committed.objects(), current.objects())
                            - DescriptorSizes.added(current.objects(), committed.objects());
            committed = current;
        }
        current = committed;
        if (current == NOTHING) {
            picture = null;
            ofRights = null;
            indexes.clear();
        }
        memory.force(committedBytes);
    }

    /// DISCARD TEMP.
    public void discard() {
        current = NOTHING;
    }
}
