package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The tables that schema changes have dropped, truncated, transformed or brought back, and the dropped schemas and
/// databases, and each DROP OWNED and REASSIGN OWNED. Each such change overwrites one key, so the log is that key's versions, and garbage collection trims it.
public record RemovalLog(TransactionManager transactions, RegionClient regions) {
    static final ByteSlice KEY = ByteSlice.utf8("mi");
    private static final int FORM = 1;

    /// As [#FORM], followed by the [OwnedChange]s.
    private static final int FORM_WITH_OWNED = 2;

    private static final Codec<List<OwnedChange>> OWNED = Codecs.list(OwnedChange.class);
    private static final long TIMEOUT_NANOS = 10_000_000_000L;

    /// The order is that of the stored numbers.
    public enum Kind {
        /// Its storage holds exactly the rows that it had just before the commit.
        DROPPED,
        /// The dropping transaction has written to its storage too.
        DROPPED_AFTER_WRITES,
        TRUNCATED,
        /// The storage of the dropped table is in use again.
        REVIVED,
        /// A USING clause has computed new values for some columns.
        TRANSFORMED,
        SCHEMA_DROPPED,
        /// Its schemas and tables have no entries.
        DATABASE_DROPPED
    }

    /// @param schema and `name` as they were before the change
    /// @param columns the ids of the transformed columns; empty for other kinds
    public record Entry(
            Kind kind,
            long database,
            long object,
            String schema,
            String name,
            List<Integer> columns) {
        public boolean isDrop() {
            return kind == Kind.DROPPED || kind == Kind.DROPPED_AFTER_WRITES;
        }
    }

    /// A DROP OWNED or REASSIGN OWNED of one role, which dropped objects have missed.
    ///
    /// @param heir null for DROP OWNED
    public record OwnedChange(
            long database, Role role, @Nullable Role heir, boolean isBySuperuser) {
        public record Role(long oid, String name) {}
    }

    /// The entries of one transaction.
    public record Commit(Timestamp at, List<Entry> entries, List<OwnedChange> owned) {
        /// The last snapshot that does not see it. Snapshots are even.
        public Timestamp before() {
            return new Timestamp((at.value() - 1) & ~1L);
        }
    }

    /// @param readAt when the previous schema version was the newest
    public static void append(
            Transaction transaction,
            List<Entry> entries,
            List<OwnedChange> owned,
            Timestamp readAt) {
        ByteWriter out = new ByteWriter();
        out.putByte(owned.isEmpty() ? FORM : FORM_WITH_OWNED);
        out.putVarInt(entries.size());
        for (Entry entry : entries) {
            out.putByte(entry.kind().ordinal());
            out.putVarLong(entry.database());
            out.putVarLong(entry.object());
            out.putString(entry.schema());
            out.putString(entry.name());
            if (entry.kind() == Kind.TRANSFORMED) {
                out.putVarInt(entry.columns().size());
                entry.columns().forEach(out::putVarInt);
            }
        }
        if (!owned.isEmpty()) {
            OWNED.write(owned, out);
        }
        transaction.statement().overwrite(KEY, out.toSlice(), readAt);
    }

    /// Offers the commits that are still kept, newest first, and returns the first answer; null if there is none.
    public <T> @Nullable T find(Timestamp now, Function<Commit, @Nullable T> match) {
        KeyRange range = new KeyRange(KEY, KEY.successor());
        VersionQuery query =
                new VersionQuery(range, collected(), now, false, CatalogStore.PAGE_BYTES);
        while (query != null) {
            VersionQuery.Result result = export(query);
            for (VersionPage.Cursor version = result.page().cursor(); version.next(); ) {
                Cancellation.step();
                ByteSlice value = Check.present(version.value(), "the log is never deleted");
                T found = match.apply(decode(version.commit(), value));
                if (found != null) {
                    return found;
                }
            }
            query = result.rest();
        }
        return null;
    }

    /// Leaves out what garbage collection has taken since the query was made.
    private VersionQuery.Result export(VersionQuery query) {
        try {
            return transactions.export(query);
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.SNAPSHOT_TOO_OLD) {
                throw error;
            }
            return transactions.export(
                    new VersionQuery(
                            query.range(),
                            collected(),
                            query.until(),
                            false,
                            query.firstUntil(),
                            query.bytesMax()));
        }
    }

    /// All versions of the key after this timestamp are kept.
    private Timestamp collected() {
        while (true) {
            RegionClient.SendResult sent =
                    regions.send(
                            KEY,
                            TIMEOUT_NANOS,
                            header -> new RegionRequest.Collect(header, Timestamp.ZERO, false));
            if (sent instanceof RegionClient.SendResult.Answered(RegionReply.Collected answer)) {
                return answer.collected();
            }
            Cancellation.check();
            if (!(sent instanceof RegionClient.SendResult.Regroup)) {
                throw new QuorateException(
                        ErrorCode.CANNOT_CONNECT_NOW, "the catalog's region does not answer");
            }
        }
    }

    private static Commit decode(Timestamp at, ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int form = in.getByte();
        if (form != FORM && form != FORM_WITH_OWNED) {
            throw new CorruptBytes("a list of dropped tables in the unknown form " + form);
        }
        Kind[] kinds = Kind.values();
        List<Entry> entries = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            int kind = in.getByte();
            if (kind < 0 || kind >= kinds.length) {
                throw new CorruptBytes("a dropped table of the unknown kind " + kind);
            }
            entries.add(
                    new Entry(
                            kinds[kind],
                            in.getVarLong(),
                            in.getVarLong(),
                            in.getString(),
                            in.getString(),
                            kinds[kind] == Kind.TRANSFORMED ? readColumns(in) : List.of()));
        }
        List<OwnedChange> owned = form == FORM ? List.of() : OWNED.read(in);
        in.expectEnd();
        return new Commit(at, entries, owned);
    }

    private static List<Integer> readColumns(ByteReader in) {
        List<Integer> columns = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            columns.add(in.getVarInt());
        }
        return columns;
    }
}
