package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// An open file of checksummed steps; see `docs/internals/storage-format.md`. Damaged steps are skipped, and a damaged length ends the
/// file.
record StepFile(Disk.DiskFile file) implements Closeable {
    private static final Codec<List<Entry>> ENTRIES = Codecs.versioned(1, Codecs.list(Entry.class));
    private static final int HEADER_BYTES = 21;
    private static final int STEP_BYTES_MAX = 1 << 20;

    /// @param bytes of the step with its header
    record Header(
            long position, int checksum, int bytes, int series, long startMillis, int millis) {}

    /// Returns the position after the steps. Does not sync.
    long write(List<Step> steps, long position) throws IOException {
        ByteWriter out = new ByteWriter();
        for (Step step : steps) {
            ByteSlice entries = Codecs.encode(ENTRIES, step.entries());
            int start = out.length();
            out.putInt(0);
            out.putInt(HEADER_BYTES + entries.length());
            out.putByte(step.series().ordinal());
            out.putLong(step.startMillis());
            out.putInt((int) step.millis());
            out.putRaw(entries);
            out.setInt(start, checksum(out.backingArray(), start, out.length()));
        }
        file.write(ByteBuffer.wrap(out.backingArray(), 0, out.length()), position);
        return position + out.length();
    }

    /// Passes on the intact steps that the query asks for.
    void read(HistoryQuery query, Consumer<Step> steps) throws IOException {
        if (query.series() != Series.STATEMENTS) {
            read(query.series(), each -> query.overlaps(each.startMillis(), each.millis()), steps);
            return;
        }
        // The texts may be in steps before the period.
        StatementTexts texts = new StatementTexts();
        read(
                Series.STATEMENTS,
                _ -> true,
                stored -> {
                    texts.note(stored);
                    if (query.overlaps(stored.startMillis(), stored.millis())) {
                        steps.accept(texts.unpack(stored));
                    }
                });
    }

    /// Passes on some intact steps of a series, as they are stored.
    void read(Series series, Predicate<Header> isWanted, Consumer<Step> steps) throws IOException {
        for (Header header : headers()) {
            if (header.series() == series.ordinal() && isWanted.test(header)) {
                Step step = stepOf(header);
                if (step != null) {
                    steps.accept(step);
                }
            }
        }
    }

    /// Reads a step. Returns null if it is damaged, or of a series that this release does not know.
    @Nullable Step stepOf(Header header) throws IOException {
        ByteSlice entries = entriesOf(header);
        List<Series> known = List.of(Series.values());
        if (entries == null || header.series() >= known.size()) {
            return null;
        }
        return new Step(
                known.get(header.series()),
                header.startMillis(),
                header.millis(),
                Codecs.decode(ENTRIES, entries));
    }

    /// Cuts off what follows the last intact step, and returns the new size.
    long truncateTornTail() throws IOException {
        long end = 0;
        for (Header header : headers().reversed()) {
            if (entriesOf(header) != null) {
                end = header.position() + header.bytes();
                break;
            }
        }
        file.truncate(end);
        return end;
    }

    /// Their checksums are not verified.
    List<Header> headers() throws IOException {
        List<Header> headers = new ArrayList<>();
        ByteBuffer in = ByteBuffer.allocate(HEADER_BYTES);
        long size = file.size();
        long position = 0;
        while (position < size && file.read(in.clear(), position) == HEADER_BYTES) {
            in.rewind();
            Header header =
                    new Header(
                            position,
                            in.getInt(),
                            in.getInt(),
                            in.get(),
                            in.getLong(),
                            in.getInt());
            if (header.bytes() <= HEADER_BYTES
                    || header.bytes() > Math.min(STEP_BYTES_MAX, size - position)) {
                break;
            }
            headers.add(header);
            position += header.bytes();
        }
        return headers;
    }

    /// Null if the step fails its checksum.
    private @Nullable ByteSlice entriesOf(Header header) throws IOException {
        byte[] bytes = new byte[header.bytes()];
        file.read(ByteBuffer.wrap(bytes), header.position());
        return checksum(bytes, 0, bytes.length) == header.checksum()
                ? ByteSlice.wrap(bytes).slice(HEADER_BYTES)
                : null;
    }

    /// Of a step, without the checksum at its start.
    private static int checksum(byte[] bytes, int start, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start + Integer.BYTES, end - start - Integer.BYTES);
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
