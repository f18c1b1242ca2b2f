package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Fixed;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node does for `quorate backup` and `quorate restore`. Every call may be
/// repeated on any node. [BackupWire] carries the calls over a client connection.
public interface BackupService {
    /// The catalog's keys. All other ranges of a backup are the keys of one index.
    KeyRange CATALOG = KeyRange.prefix(ByteSlice.utf8("m"));

    /// Draws the timestamp of a backup and holds back garbage collection for `holdMillis`.
    ///
    /// @param parent the backup that an incremental one follows; null for a full one
    Plan begin(long backup, @Nullable Point parent, long holdMillis);

    /// Reads one page, for the drivers of 0.7.0. Throws SNAPSHOT_TOO_OLD if garbage collection may have
    /// removed a part of the answer.
    VersionQuery.Result export(VersionQuery query);

    /// Reads the pages of one file. Throws as [#export] does.
    ///
    /// @param queries at least one, in key order
    ExportedPages exportFile(List<VersionQuery> queries);

    /// Keeps all versions after the point for that long from now, instead of what was held for its backup.
    void hold(Point point, long millis);

    /// Ends the hold of a backup, if it has one.
    void release(long backup);

    /// The encoded periods in which the oracle's time was not the wall time.
    ByteSlice clockHistory();

    /// A backup's catalog without the placement rules that the cluster cannot meet.
    ///
    /// @param messages describe each rule that has changed
    record Lifted(VersionPage catalog, List<String> messages) {}

    /// Changes nothing in the cluster.
    ///
    /// @param catalog the values of [#CATALOG] in a backup
    Lifted liftUnmetRules(VersionPage catalog);

    /// Closes an empty cluster to SQL clients, or finds it closed for the same point. Returns the ranges that the
    /// catalog's indexes have, in key order.
    ///
    /// @param nextId above all object ids in the catalog
    /// @param catalog the values of [#CATALOG] at the point
    List<KeyRange> beginRestore(Point point, long nextId, VersionPage catalog);

    /// Tries to begin a region at the key.
    void split(ByteSlice key);

    /// Writes rows and index entries, each key once.
    void ingest(Point point, VersionPage rows);

    /// Commits the catalog, which makes the rows visible and opens the cluster.
    void finishRestore(Point point, VersionPage catalog);

    /// Carries one encoded call of a restore of a single database or table, and returns its reply.
    ByteSlice restorePart(ByteSlice call);

    /// Carries one encoded call that runs a backup or restore as a job, and returns its reply.
    ByteSlice controlJob(ByteSlice call);

    /// A timestamp that a backup covers.
    record Point(@Fixed long backup, Timestamp at) {}

    /// @param isNew whether no earlier backup has the range, so that its base values are needed
    record Span(KeyRange range, boolean isNew) {}

    /// @param nextId above all object ids at `at`
    /// @param spans what is to be read, in key order
    /// @param boundaries the keys at which regions and the parts of large ones begin, ascending
    record Plan(Timestamp at, long nextId, List<Span> spans, List<ByteSlice> boundaries) {}
}
