package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// An iterator of RocksDB, with the native options and bounds that must live as long as it does. One
/// thread at a time uses it.
final class BoundedIterator {
    private final RocksDB db;
    private final Scope scope;
    private final ReadOptions options;
    private final List<Slice> bounds = new ArrayList<>(2);
    private @Nullable RocksIterator iterator;

    /// The keys that an iterator shows.
    ///
    /// @param deletedMax how many deleted keys one move steps over before it gives up; 0: all
    record Scope(
            ColumnFamilyHandle family, ByteSlice lower, @Nullable ByteSlice upper, int deletedMax) {
        /// Returns whether the other scope differs at most by a higher lower bound.
        @SuppressWarnings("ReferenceEquality") // A handle's `equals` calls RocksDB.
        boolean endsLike(Scope other) {
            return family == other.family
                    && deletedMax == other.deletedMax
                    && Objects.equals(upper, other.upper)
                    && lower.compareTo(other.lower) <= 0;
        }
    }

    /// @param options are completed here, and closed with the iterator
    BoundedIterator(RocksDB db, Scope scope, Snapshot snapshot, ReadOptions options) {
        this.db = db;
        this.scope = scope;
        this.options = options;
        options.setSnapshot(snapshot).setMaxSkippableInternalKeys(scope.deletedMax());
        if (!scope.lower().isEmpty()) {
            options.setIterateLowerBound(bound(scope.lower()));
        }
        if (scope.upper() != null) {
            options.setIterateUpperBound(bound(scope.upper()));
        }
    }

    Scope scope() {
        return scope;
    }

    /// Returns the iterator. The first call creates it, which may read the disk.
    RocksIterator get() {
        if (iterator == null) {
            iterator = db.newIterator(scope.family(), options);
        }
        return iterator;
    }

    void free() {
        if (iterator != null) {
            iterator.close();
        }
        options.close();
        bounds.forEach(Slice::close);
    }

    private Slice bound(ByteSlice key) {
        Slice slice = new Slice(key.asReadOnlyArray());
        bounds.add(slice);
        return slice;
    }
}
