package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The generations that make up a store's history.
///
/// @param all oldest first, with consecutive numbers and ascending [Generation#newest]
record Generations(List<Generation> all) {
    /// The key of this record in STATE.
    static final ByteSlice RECORD = ByteSlice.of('h');

    private static final int VERSION = 1;

    static Generations decode(@Nullable ByteSlice bytes) {
        if (bytes == null) {
            return new Generations(List.of(Generation.FIRST));
        }
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("list of history generations of version " + version);
        }
        int number = in.getVarInt();
        List<Generation> all = new ArrayList<>();
        for (int closed = in.getCount(); closed > 0; closed--) {
            all.add(Generation.numbered(number++, new Timestamp(in.getLong())));
        }
        in.expectEnd();
        all.add(Generation.numbered(number, Timestamp.MAX));
        return new Generations(List.copyOf(all));
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putVarInt(all.getFirst().number());
        out.putVarInt(closed().size());
        closed().forEach(generation -> out.putLong(generation.newest().value()));
        return out.toSlice();
    }

    /// Returns the generation that takes all new history.
    Generation open() {
        return all.getLast();
    }

    List<Generation> closed() {
        return all.subList(0, all.size() - 1);
    }

    /// Returns whether the store has left the first generation.
    boolean isStarted() {
        return !open().isFirst();
    }

    /// Returns the generations that may hold a record from a timestamp on, or a version that was
    /// replaced from then on.
    List<Generation> since(Timestamp oldest) {
        return all.subList(firstSince(oldest), all.size());
    }

    /// Returns the position at which [#since] begins.
    int firstSince(Timestamp oldest) {
        int first = 0;
        while (all.get(first).newest().isBefore(oldest)) {
            first++;
        }
        return first;
    }

    /// Looks up a record. A later generation has the later write of a version key.
    @Nullable ByteSlice get(
            ByteSlice versionKey, BiFunction<Family, ByteSlice, @Nullable ByteSlice> stored) {
        for (Generation generation : since(VersionKey.timestamp(versionKey)).reversed()) {
            ByteSlice value = stored.apply(Family.WRITE, generation.storedKey(versionKey));
            if (value != null) {
                return generation.recordIn(value);
            }
        }
        return null;
    }

    /// Returns the list after the open generation is closed and the next one has begun.
    Generations withNext(Timestamp newest) {
        List<Generation> next = new ArrayList<>(closed());
        Timestamp bound = next.isEmpty() ? newest : Timestamp.max(newest, next.getLast().newest());
        next.add(new Generation(open().prefix(), bound));
        next.add(Generation.numbered(open().number() + 1, Timestamp.MAX));
        return new Generations(List.copyOf(next));
    }

    Generations withoutOldest() {
        Check.that(all.size() > 1, "the open generation is never dropped");
        return new Generations(List.copyOf(all.subList(1, all.size())));
    }
}
