package io.quorate.sql.system.view;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The objects whose rows a scan of a system view needs: all of a database, or those that a search by a key found. A view may
/// describe more than these, since the scan filters its rows.
public final class Subjects {
    private final Schema schema;

    /// Sorted; null for all objects.
    private final long @Nullable [] oids;

    private Subjects(Schema schema, long @Nullable [] oids) {
        this.schema = schema;
        this.oids = oids;
    }

    public static Subjects all(Schema schema) {
        return new Subjects(schema, null);
    }

    /// The object that has a part with that oid, if there is one.
    public static Subjects holderOf(Schema schema, long part) {
        CatalogObject holder = schema.holderOf(part);
        return new Subjects(schema, holder == null ? new long[0] : new long[] {holder.oid()});
    }

    static Subjects of(Schema schema, SortedSet<Long> oids) {
        long[] sorted = new long[oids.size()];
        int count = 0;
        for (long oid : oids) {
            sorted[count++] = oid;
        }
        return new Subjects(schema, sorted);
    }

    public Collection<TableDescriptor> tables() {
        return among(schema.objects().tables());
    }

    public Collection<ViewDescriptor> views() {
        return among(schema.objects().views());
    }

    public Collection<SequenceDescriptor> sequences() {
        return among(schema.objects().sequences());
    }

    /// The types that users made.
    public Collection<TypeDescriptor> types() {
        return among(schema.objects().types());
    }

    private <T> Collection<T> among(Map<Long, T> byOid) {
        return select(byOid::values, byOid::get);
    }

    /// Filters a short list of built-in objects.
    public <T> Collection<T> among(Collection<T> builtIn, ToLongFunction<T> oidOf) {
        if (oids == null) {
            return builtIn;
        }
        List<T> found = new ArrayList<>();
        for (T each : builtIn) {
            if (Arrays.binarySearch(oids, oidOf.applyAsLong(each)) >= 0) {
                found.add(each);
            }
        }
        return found;
    }

    /// The subjects of any other kind.
    ///
    /// @param byOid gives null for an oid of another kind
    public <T> Collection<T> select(Supplier<Collection<T>> all, LongFunction<@Nullable T> byOid) {
        if (oids == null) {
            return all.get();
        }
        List<T> found = new ArrayList<>();
        for (long oid : oids) {
            T object = byOid.apply(oid);
            if (object != null) {
                found.add(object);
            }
        }
        return found;
    }
}
