package io.quorate.sql.lock.rpc;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.Network.Topic;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.rpc.LockSync.Decision;
import io.quorate.sql.lock.rpc.LockSync.Marks;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The services of the lock protocol and their encodings.
public final class LockWire {
    private static final int VERSION = 1;

    public static final Service<LockSync, Reply> SYNC =
            new Service<>(
                    "lock-sync",
                    new Versioned<>(LockWire::writeSync, LockWire::readSync),
                    new Versioned<>(LockWire::writeReply, LockWire::readReply));

    /// From the host to a node, which should report soon.
    public static final Topic<LockSpace> WAKE =
            new Topic<>("lock-wake", new Versioned<>(LockWire::writeEnum, LockWire::readSpace));

    public static final Service<WhoBlocks, List<Blocker>> BLOCKERS =
            new Service<>(
                    "lock-blockers",
                    new Versioned<>(
                            (question, out) -> {
                                out.putInt(question.session());
                                out.putBoolean(question.wholeQueue());
                            },
                            in -> new WhoBlocks(in.getInt(), in.getBoolean())),
                    new Versioned<>(LockWire::writeBlockers, LockWire::readBlockers));

    public static final Service<ListLocks, LockListing> LIST =
            new Service<>(
                    "lock-list",
                    new Versioned<>((_, _) -> {}, _ -> new ListLocks()),
                    new Versioned<>(LockWire::writeListing, LockWire::readListing));

    /// Asks the host whom a session waits for.
    ///
    /// @param wholeQueue all conflicting requests ahead, instead of the nearest in each mode
    public record WhoBlocks(int session, boolean wholeQueue) {}

    public record ListLocks() {}

    private record Versioned<T>(BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader)
            implements Codec<T> {
        @Override
        public void write(T message, ByteWriter out) {
            out.putByte(VERSION);
            writer.accept(message, out);
        }

        @Override
        public T read(ByteReader in) {
            int version = in.getByte();
            if (version != VERSION) {
                throw new CorruptBytes("a message about locks has version " + version);
            }
            return reader.apply(in);
        }
    }

    private LockWire() {}

    private static void writeSync(LockSync sync, ByteWriter out) {
        writeEnum(sync.space(), out);
        out.putLong(sync.lease());
        out.putVarLong(sync.term());
        out.putVarLong(sync.sequence());
        out.putVarLong(sync.marksSeen());
        writeEnum(sync.intent(), out);
        writeByTag(sync.claims(), out, claims -> writeAll(claims, out, c -> writeClaim(c, out)));
    }

    private static LockSync readSync(ByteReader in) {
        return new LockSync(
                readSpace(in),
                in.getLong(),
                in.getVarLong(),
                in.getVarLong(),
                in.getVarLong(),
                readEnum(LockSync.Intent.values(), in),
                readByTag(in, () -> readAll(in, () -> readClaim(in))));
    }

    private static void writeClaim(Claim claim, ByteWriter out) {
        out.putVarLong(claim.id());
        out.putInt(claim.session());
        writeEnum(claim.mode(), out);
        writeEnum(claim.state(), out);
    }

    private static Claim readClaim(ByteReader in) {
        return new Claim(
                in.getVarLong(),
                in.getInt(),
                readEnum(TableLockMode.values(), in),
                readEnum(Claim.State.values(), in));
    }

    private static void writeReply(Reply reply, ByteWriter out) {
        switch (reply) {
            case Reply.Renewed renewed -> {
                out.putByte(1);
                out.putLong(renewed.lease());
                out.putVarLong(renewed.term());
                out.putLong(renewed.now().value());
                out.putLong(renewed.until().value());
                Marks marks = renewed.marks();
                out.putBoolean(marks != null);
                if (marks != null) {
                    out.putVarLong(marks.version());
                    out.putBoolean(marks.isComplete());
                    writeByTag(marks.modes(), out, out::putVarInt);
                }
                out.putBoolean(renewed.wantsReport());
                writeAll(renewed.decisions(), out, decision -> writeDecision(decision, out));
            }
            case Reply.NewTerm(long term) -> {
                out.putByte(2);
                out.putVarLong(term);
            }
            case Reply.Revoked() -> out.putByte(3);
            case Reply.NotHost() -> out.putByte(4);
        }
    }

    private static Reply readReply(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 ->
                    new Reply.Renewed(
                            in.getLong(),
                            in.getVarLong(),
                            readTimestamp(in),
                            readTimestamp(in),
                            in.getBoolean() ? readMarks(in) : null,
                            in.getBoolean(),
                            readAll(in, () -> readDecision(in)));
            case 2 -> new Reply.NewTerm(in.getVarLong());
            case 3 -> new Reply.Revoked();
            case 4 -> new Reply.NotHost();
            default -> throw new CorruptBytes("no reply of the lock host has kind " + kind);
        };
    }

    private static Marks readMarks(ByteReader in) {
        return new Marks(in.getVarLong(), in.getBoolean(), readByTag(in, in::getVarInt));
    }

    private static void writeDecision(Decision decision, ByteWriter out) {
        writeTag(decision.tag(), out);
        out.putVarLong(decision.claim());
        out.putBoolean(decision.isGranted());
        writeAll(decision.blockers(), out, out::putInt);
    }

    private static Decision readDecision(ByteReader in) {
        return new Decision(readTag(in), in.getVarLong(), in.getBoolean(), readAll(in, in::getInt));
    }

    private static void writeBlockers(List<Blocker> blockers, ByteWriter out) {
        writeAll(
                blockers,
                out,
                blocker -> {
                    out.putBoolean(blocker instanceof Blocker.Queued);
                    out.putInt(sessionOf(blocker));
                });
    }

    private static List<Blocker> readBlockers(ByteReader in) {
        return readAll(
                in,
                () ->
                        in.getBoolean()
                                ? new Blocker.Queued(in.getInt())
                                : new Blocker.Holder(in.getInt()));
    }

    /// The process id in a blocker that the host named.
    public static int sessionOf(Blocker blocker) {
        return switch (blocker) {
            case Blocker.Holder(int session) -> session;
            case Blocker.Queued(int session) -> session;
            case Blocker.RowHolder _ ->
                    throw new IllegalArgumentException("the host knows no row locks");
        };
    }

    private static void writeListing(LockListing listing, ByteWriter out) {
        writeAll(
                listing.locks(),
                out,
                lock -> {
                    writeTag(lock.tag(), out);
                    writeEnum(lock.mode(), out);
                    out.putInt(lock.session());
                    out.putBoolean(lock.isGranted());
                    out.putBoolean(lock.isLocal());
                    out.putLong(lock.waitingSinceMillis());
                });
        writeAll(
                listing.transactions(),
                out,
                running -> {
                    out.putInt(running.session());
                    out.putLong(running.start().value());
                    writeAll(running.waitsFor(), out, start -> out.putLong(start.value()));
                });
    }

    private static LockListing readListing(ByteReader in) {
        return new LockListing(
                readAll(
                        in,
                        () ->
                                new LockListing.Lock(
                                        readTag(in),
                                        readEnum(TableLockMode.values(), in),
                                        in.getInt(),
                                        in.getBoolean(),
                                        in.getBoolean(),
                                        in.getLong())),
                readAll(
                        in,
                        () ->
                                new LockListing.Running(
                                        in.getInt(),
                                        readTimestamp(in),
                                        readAll(in, () -> readTimestamp(in)))));
    }

    private static void writeTag(LockTag tag, ByteWriter out) {
        switch (tag) {
            case LockTag.Relation(long oid) -> {
                out.putByte(1);
                out.putVarLong(oid);
            }
            case LockTag.CatalogObject(String name) -> {
                out.putByte(2);
                out.putString(name);
            }
            case LockTag.Advisory(long database, long key, boolean isPair) -> {
                out.putByte(3);
                out.putVarLong(database);
                out.putLong(key);
                out.putBoolean(isPair);
            }
        }
    }

    private static LockTag readTag(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 -> new LockTag.Relation(in.getVarLong());
            case 2 -> new LockTag.CatalogObject(in.getString());
            case 3 -> new LockTag.Advisory(in.getVarLong(), in.getLong(), in.getBoolean());
            default -> throw new CorruptBytes("no lock tag has kind " + kind);
        };
    }

    private static Timestamp readTimestamp(ByteReader in) {
        return new Timestamp(in.getLong());
    }

    private static LockSpace readSpace(ByteReader in) {
        return readEnum(LockSpace.values(), in);
    }

    @SuppressWarnings("EnumOrdinal")
    private static void writeEnum(Enum<?> value, ByteWriter out) {
        out.putByte(value.ordinal());
    }

    private static <E extends Enum<E>> E readEnum(E[] values, ByteReader in) {
        int ordinal = in.getByte();
        if (ordinal < 0 || ordinal >= values.length) {
            throw new CorruptBytes("a message about locks has the unknown code " + ordinal);
        }
        return values[ordinal];
    }

    private static <T> void writeAll(Collection<T> all, ByteWriter out, Consumer<T> element) {
        out.putVarInt(all.size());
        all.forEach(element);
    }

    private static <T> List<T> readAll(ByteReader in, Supplier<T> element) {
        List<T> all = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            all.add(element.get());
        }
        return Collections.unmodifiableList(all);
    }

    private static <T> void writeByTag(Map<LockTag, T> all, ByteWriter out, Consumer<T> value) {
        out.putVarInt(all.size());
        all.forEach((tag, each) -> {
            writeTag(tag, out);
            value.accept(each);
        });
    }

    private static <T> Map<LockTag, T> readByTag(ByteReader in, Supplier<T> value) {
        Map<LockTag, T> all = new LinkedHashMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            all.put(readTag(in), value.get());
        }
        return Collections.unmodifiableMap(all);
    }
}
