package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.statistics.StatisticsDrift;
import io.quorate.sql.catalog.statistics.TableStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The lookups that some work made in a [Schema], with what each found, be it nothing. In a schema where they all find
/// the same descriptors, the work would have the same result. Thread-safe.
///
/// Every method of [Schema] that reads an object goes through a [Lookup], so work cannot depend on one unnoticed.
public final class SchemaReads {
    /// Of work that was not recorded: it holds in no schema.
    public static final SchemaReads UNKNOWN =
            new SchemaReads(List.of(new Read(Scope.CATALOG, null)), null);

    private final List<Read> reads;

    /// The identity of the last schema in which they held.
    private volatile @Nullable Object heldIn;

    /// Gives a descriptor, a list of them, or null.
    sealed interface Lookup {}

    record ByOid(long oid) implements Lookup {}

    record RightsOf(long oid) implements Lookup {}

    record InIndex(SchemaIndex.Entry key) implements Lookup {}

    enum Scope implements Lookup {
        /// The database's descriptor and the name of the temporary schema.
        HEADER,
        NAMESPACES,
        /// Everything that the database's sessions see.
        DATABASE,
        /// All databases and the version.
        CATALOG
    }

    private static final class Read {
        final Lookup lookup;
        final @Nullable Object found;

        /// The last answer that was the same as `found`. Statistics that have drifted are thus
        /// compared once, and not in each later version of the schema.
        private volatile @Nullable Object accepted;

        Read(Lookup lookup, @Nullable Object found) {
            this.lookup = lookup;
            this.found = found;
            accepted = found;
        }

        boolean holdsIn(Schema schema) {
            Object answer = schema.answer(lookup);
            if (isSame(accepted, answer, false)) {
                return true;
            }
            boolean holds = isSame(found, answer, true);
            if (holds) {
                accepted = answer;
            }
            return holds;
        }
    }

    /// A result and what it was computed from.
    public record Recorded<T>(T result, SchemaReads reads) {}

    private SchemaReads(List<Read> reads, @Nullable Object heldIn) {
        this.reads = reads;
        this.heldIn = heldIn;
    }

    /// Runs work on a view of the schema that notes each lookup. The view must not be used afterwards.
    public static <T> Recorded<T> record(Schema schema, Function<Schema, T> work) {
        Recorder recorder = new Recorder();
        recorder.note(Scope.HEADER, schema);
        T result = work.apply(schema.recordedBy(recorder));
        recorder.isDone = true;
        List<Read> reads = List.copyOf(recorder.reads.values());
        return new Recorded<>(result, new SchemaReads(reads, schema.identity()));
    }

    /// Whether every lookup finds in this schema what it found then, apart from small changes of statistics.
    public boolean holdIn(Schema schema) {
        if (heldIn == schema.identity()) {
            return true;
        }
        for (Read read : reads) {
            if (!read.holdsIn(schema)) {
                return false;
            }
        }
        heldIn = schema.identity();
        return true;
    }

    /// Whether the work would find the same definitions in this schema. Unlike [#holdIn], this ignores statistics, write
    /// blocks, listings of all objects, and the versions of tables that store rows, which the caller has to compare.
    public boolean definitionsHoldIn(Schema schema) {
        if (heldIn == schema.identity()) {
            return true;
        }
        for (Read read : reads) {
            Lookup lookup = read.lookup;
            if ((lookup == Scope.HEADER || !(lookup instanceof Scope))
                    && !Objects.equals(
                            definition(lookup, read.found),
                            definition(lookup, schema.answer(lookup)))) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable Object definition(Lookup lookup, @Nullable Object found) {
        if (found instanceof TableDescriptor table) {
            return table.isPartitioned()
                    ? List.of(table.oid(), (long) table.version())
                    : table.oid();
        }
        if (!(found instanceof List<?> all && lookup instanceof InIndex(SchemaIndex.Entry key))) {
            return found;
        }
        // The users of a table are looked up for their foreign keys and owned sequences only.
        return all.stream()
                .filter(each ->
                        key.kind() != SchemaIndex.Kind.REFERENCE
                                || each instanceof TableDescriptor
                                || each instanceof SequenceDescriptor)
                .map(each -> definition(lookup, each))
                .toList();
    }

    /// Whether some lookup found a routine.
    public boolean foundRoutine() {
        return foundRoutine(_ -> true);
    }

    /// Whether some lookup found a routine that passes the test.
    public boolean foundRoutine(Predicate<RoutineDescriptor> test) {
        Predicate<@Nullable Object> passes =
                found -> found instanceof RoutineDescriptor routine && test.test(routine);
        return reads.stream()
                .anyMatch(read ->
                        read.found instanceof List<?> all
                                ? all.stream().anyMatch(passes)
                                : passes.test(read.found));
    }

    /// Whether they hold also for a session without the temporary objects of this schema, in which they hold.
    public boolean holdWithoutTemporary(Schema schema) {
        Schema shared = schema.catalog().schema(schema.databaseOid());
        return schema == shared
                || reads.stream()
                        .allMatch(read ->
                                read.lookup == Scope.HEADER
                                        || isSame(
                                                schema.answer(read.lookup),
                                                shared.answer(read.lookup),
                                                true));
    }

    /// @param allowsDrift whether small changes of statistics do not count
    @SuppressWarnings("ReferenceEquality") // Versions of a catalog share what has not changed.
    private static boolean isSame(
            @Nullable Object one, @Nullable Object other, boolean allowsDrift) {
        if (allowsDrift
                && one != other
                && one instanceof TableDescriptor before
                && other instanceof TableDescriptor after) {
            return hasOnlyDrifted(before, after);
        }
        if (!(one instanceof List<?> some && other instanceof List<?> others)) {
            return one == other || (one instanceof String && Objects.equals(one, other));
        }
        for (int i = 0; i < some.size() && i < others.size(); i++) {
            if (!isSame(some.get(i), others.get(i), allowsDrift)) {
                return false;
            }
        }
        return some.size() == others.size();
    }

    /// Whether a table was analyzed again with a similar result, and is otherwise unchanged.
    private static boolean hasOnlyDrifted(TableDescriptor before, TableDescriptor after) {
        TableStatistics old = before.statistics();
        TableStatistics recent = after.statistics();
        return old != null
                && recent != null
                && before.version() == after.version()
                && before.withStatistics(null).equals(after.withStatistics(null))
                && StatisticsDrift.isSmall(
                        old,
                        recent,
                        id -> {
                            int position = after.positionOf(id);
                            return position < 0 ? null : after.columns().get(position).type();
                        });
    }

    /// For one thread.
    static final class Recorder {
        private final Map<Lookup, Read> reads = new HashMap<>();
        private boolean isDone;

        void note(Lookup lookup, Schema schema) {
            Check.that(!isDone, "a recorded schema does not outlive its work");
            if (!reads.containsKey(lookup)) {
                reads.put(lookup, new Read(lookup, schema.answer(lookup)));
            }
        }
    }
}
