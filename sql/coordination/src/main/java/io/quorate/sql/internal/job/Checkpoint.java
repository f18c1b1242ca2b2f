package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The stored progress of a job, from which another coordinator continues: finished key ranges and a small value.
/// Opening it fences all earlier coordinators. One that is opened before cluster version 4 stays in memory.
/// For the coordinator's thread.
public final class Checkpoint<V> {
    /// The limit for the value, and also for the stored ranges. Ranges beyond it are done again after a takeover.
    static final int BYTES_MAX = 64 << 10;

    private static final long SAVE_INTERVAL_NANOS = 5_000_000_000L;
    private static final Codec<Content> CODEC = Codecs.of(Content.class);

    private final Env env;
    private final JobStore store;
    private final Job job;
    private final String key;
    private final Codec<V> codec;
    private final boolean isStored;

    /// By start. They neither overlap nor touch.
    private final NavigableMap<ByteSlice, KeyRange> finished = new TreeMap<>();

    private @Nullable V value;
    private long savedNanos;

    record Content(List<KeyRange> finished, ByteSlice value) {}

    Checkpoint(Env env, JobStore store, Job job, String key, Codec<V> codec) {
        this.env = env;
        this.store = store;
        this.job = job;
        this.key = key;
        this.codec = codec;
        isStored = store.isActive();
        ByteSlice stored = isStored ? store.claim(key, job.id()) : ByteSlice.EMPTY;
        if (stored.length() > 0) {
            Content content = Codecs.decode(CODEC, stored);
            content.finished().forEach(range -> finished.put(range.start(), range));
            value = Codecs.decode(codec, content.value());
        }
        savedNanos = env.clock().nanos();
    }

    /// The last saved value; null if there is none.
    public @Nullable V value() {
        return value;
    }

    /// The parts of a range that are not finished, in key order.
    public List<KeyRange> remaining(KeyRange range) {
        List<KeyRange> gaps = new ArrayList<>();
        ByteSlice from = ByteSlice.EMPTY;
        for (KeyRange done : finished.values()) {
            gaps.add(new KeyRange(from, done.start()));
            from = done.end();
            if (from == null) {
                break;
            }
        }
        if (from != null) {
            gaps.add(new KeyRange(from, null));
        }
        return gaps.stream().map(range::intersect).filter(gap -> !gap.isEmpty()).toList();
    }

    /// Marks a range as finished, for the next save.
    public void finish(KeyRange range) {
        if (range.isEmpty()) {
            return;
        }
        Map.Entry<ByteSlice, KeyRange> before = finished.floorEntry(range.start());
        ByteSlice start =
                before != null && reaches(before.getValue().end(), range.start())
                        ? before.getKey()
                        : range.start();
        ByteSlice end = range.end();
        for (Iterator<KeyRange> later = finished.tailMap(start).values().iterator();
                later.hasNext(); ) {
            KeyRange next = later.next();
            if (!reaches(end, next.start())) {
                break;
            }
            if (end != null && reaches(next.end(), end)) {
                end = next.end();
            }
            later.remove();
        }
        finished.put(start, new KeyRange(start, end));
    }

    /// Forgets the finished ranges, as for a new phase.
    public void clearRanges() {
        finished.clear();
    }

    /// Stores the value and the ranges atomically. If another coordinator has taken over, it abandons the job and throws.
    public void save(V newValue) {
        ByteSlice encoded = Codecs.encode(codec, newValue);
        if (encoded.length() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the value of a checkpoint has " + encoded.length() + " bytes");
        }
        if (isStored
                && !store.save(
                        key, job.id(), Codecs.encode(CODEC, new Content(firstRanges(), encoded)))) {
            String reason = "another node has taken over the job";
            job.abandon(reason);
            throw new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, reason);
        }
        value = newValue;
        savedNanos = env.clock().nanos();
    }

    /// As [#save], but at most every few seconds.
    public void saveIfDue(V newValue) {
        if (env.clock().nanos() - savedNanos >= SAVE_INTERVAL_NANOS) {
            save(newValue);
        }
    }

    void delete() {
        if (isStored) {
            store.delete(key, job.id());
        }
    }

    private List<KeyRange> firstRanges() {
        List<KeyRange> ranges = new ArrayList<>();
        ByteWriter size = new ByteWriter();
        Codec<KeyRange> rangeCodec = Codecs.of(KeyRange.class);
        for (KeyRange range : finished.values()) {
            rangeCodec.write(range, size);
            if (size.length() > BYTES_MAX) {
                break;
            }
            ranges.add(range);
        }
        return ranges;
    }

    private static boolean reaches(@Nullable ByteSlice end, ByteSlice key) {
        return end == null || end.compareTo(key) >= 0;
    }
}
