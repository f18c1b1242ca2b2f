package io.quorate.sql.largeobject;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The large objects of one database, as a transaction reads and writes them. It checks no privileges.
///
/// A transaction locks and rewrites an object's header before it changes any row of that object. So writers of one object take
/// turns, and one with an older snapshot conflicts on the header even if it cannot see the other's pages.
public record LargeObjectStore(Transaction transaction, long database) {
    private static final int VERSION = 1;
    private static final int LOCK_BATCH_KEYS = 512;
    private static final int PAGE_BYTES = 64 << 10;

    public record Comment(long oid, String text) {}

    /// @param writer the start of the last transaction that changed the object
    public record Header(LargeObject object, Timestamp writer) {}

    /// Runs work as a statement of the transaction, and again if it meets a newer row.
    public <T> T inStatement(Supplier<T> work) {
        transaction.beginStatement();
        while (true) {
            try {
                T result = work.get();
                transaction.statement().checkWrites();
                return result;
            } catch (QuorateException error) {
                if (Restart.of(error) != Restart.NEWER_ROW) {
                    throw error;
                }
            }
            Cancellation.check();
            transaction.restartStatement();
        }
    }

    public @Nullable LargeObject find(long oid) {
        ByteSlice value = transaction.statement().get(Section.HEADERS.key(database, oid));
        return value == null ? null : decode(value).object();
    }

    /// Returns an object as it was just before its first deletion after `since`, up to this
    /// transaction's start. Returns null if there is no such deletion.
    ///
    /// @param old the object at `since`
    public @Nullable LargeObject beforeDeletion(
            LargeObject old, Timestamp since, Function<VersionQuery, VersionQuery.Result> history) {
        ByteSlice key = Section.HEADERS.key(database, old.oid());
        KeyRange range = new KeyRange(key, key.successor());
        VersionQuery query = new VersionQuery(range, since, transaction.start(), false, PAGE_BYTES);
        LargeObject last = null;
        boolean precedesDeletion = false;
        while (query != null) {
            VersionQuery.Result result = history.apply(query);
            // Versions come newest first.
            for (VersionPage.Cursor version = result.page().cursor(); version.next(); ) {
                Cancellation.step();
                ByteSlice value = version.value();
                if (value == null) {
                    last = old;
                } else if (precedesDeletion) {
                    last = decode(value).object();
                }
                precedesDeletion = value == null;
            }
            query = result.rest();
        }
        return last;
    }

    public LargeObject require(long oid) {
        LargeObject object = find(oid);
        if (object == null) {
            throw LargeObject.missing(oid);
        }
        return object;
    }

    public LargeObjectData data(long oid) {
        return new LargeObjectData(
                transaction, Section.HEADERS.key(database, oid), Section.PAGES.key(database, oid));
    }

    /// @param oid null for all objects
    public Stream<LargeObject> objects(@Nullable Long oid) {
        return scan(Section.HEADERS, oid).map(row -> decode(row.value()).object());
    }

    /// @param oid null for all objects
    public Stream<LargeObjectData.Page> pages(@Nullable Long oid) {
        return scan(Section.PAGES, oid).map(LargeObjectData.Page::of);
    }

    /// @param oid null for all objects
    public Stream<Comment> comments(@Nullable Long oid) {
        return scan(Section.COMMENTS, oid)
                .map(row -> new Comment(Section.oidOf(row.key()), row.value().toUtf8()));
    }

    public boolean isEmpty() {
        try (Stream<LargeObject> all = objects(null)) {
            return all.findAny().isEmpty();
        }
    }

    /// The statement fails with 23505 if the oid is taken.
    public void create(long oid, long owner) {
        transaction
                .statement()
                .insert(
                        Section.HEADERS.key(database, oid),
                        encode(new LargeObject(oid, owner, null)),
                        (key, _) -> duplicate(key));
        transaction.statement().checkWrites();
    }

    /// The start of the last transaction that changed the object, as the statement sees it; null if there is no such object.
    public @Nullable Timestamp lastWriter(long oid) {
        ByteSlice value = transaction.statement().get(Section.HEADERS.key(database, oid));
        return value == null ? null : decode(value).writer();
    }

    /// Locks an existing object for a change, and returns its newest metadata.
    public LargeObject lock(long oid) {
        return lockHeader(oid).object();
    }

    /// As [#lock], and also returns the object's last writer before this call.
    public Header lockHeader(long oid) {
        ByteSlice key = Section.HEADERS.key(database, oid);
        ByteSlice value = transaction.statement().lockNewest(key, RowLock.UPDATE);
        if (value == null) {
            if (transaction.statement().constraints().getNewest(key) != null) {
                transaction.statement().constraints().requireVisible(key);
            }
            throw LargeObject.missing(oid);
        }
        Header header = decode(value);
        if (!header.writer().equals(transaction.start())) {
            put(header.object());
        }
        return header;
    }

    /// Locks the matching objects and hands each to `change`, in one statement.
    public void changeAll(Predicate<LargeObject> matches, Consumer<LargeObject> change) {
        inStatement(() -> {
            try (Stream<LargeObject> all = objects(null)) {
                all.filter(matches)
                        .gather(Gatherers.windowFixed(LOCK_BATCH_KEYS))
                        .forEach(batch -> {
                            transaction
                                    .statement()
                                    .lockInOrder(
                                            batch.stream()
                                                    .map(each ->
                                                            Section.HEADERS.key(
                                                                    database, each.oid()))
                                                    .toList(),
                                            RowLock.UPDATE);
                            batch.forEach(change);
                        });
            }
            return true;
        });
    }

    /// Replaces the metadata of a locked object.
    public void put(LargeObject object) {
        transaction.statement().put(Section.HEADERS.key(database, object.oid()), encode(object));
    }

    /// Sets the comment of a locked object; null or an empty text removes it.
    public void comment(long oid, @Nullable String text) {
        ByteSlice key = Section.COMMENTS.key(database, oid);
        if (text != null && !text.isEmpty()) {
            transaction.statement().put(key, ByteSlice.utf8(text));
        } else if (transaction.statement().get(key) != null) {
            transaction.statement().delete(key);
        }
    }

    /// Deletes a locked object.
    public void delete(long oid) {
        data(oid).deletePagesFrom(0);
        comment(oid, null);
        transaction.statement().delete(Section.HEADERS.key(database, oid));
    }

    private Stream<KeyValue> scan(Section section, @Nullable Long oid) {
        Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(section.key(database, oid)), false, 0);
        return Stream.iterate(
                        Optional.ofNullable(rows.next()),
                        Optional::isPresent,
                        _ -> {
                            Cancellation.step();
                            return Optional.ofNullable(rows.next());
                        })
                .map(Optional::orElseThrow)
                .onClose(rows::close);
    }

    private ByteSlice encode(LargeObject object) {
        ByteWriter out = new ByteWriter(32);
        out.putByte(VERSION);
        out.putLong(transaction.start().value());
        out.putRaw(
                RoleCodec.write(
                        new RightsDescriptor(
                                object.oid(), object.owner(), object.explicitGrants())));
        return out.toSlice();
    }

    private static Header decode(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a large object of version " + version);
        }
        Timestamp writer = new Timestamp(in.getLong());
        RightsDescriptor rights = RoleCodec.readRights(in.getRaw(in.remaining()));
        return new Header(
                new LargeObject(rights.object(), rights.owner(), rights.grants()), writer);
    }

    private static QuorateException duplicate(ByteSlice key) {
        return new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"pg_largeobject_metadata_oid_index\"")
                .withDetail("Key (oid)=(" + Section.oidOf(key) + ") already exists.");
    }
}
