package io.quorate.sql.largeobject;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.type.ValueSize;
import io.quorate.txn.internal.Transaction;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Objects;

/// The bytes of one large object, in the pages that `pg_largeobject` shows. A missing page, and the rest of a short one, read as
/// zeros if a later page exists. Changes need the object's [lock][LargeObjectStore#lock].
public final class LargeObjectData {
    private static final int PAGE_BYTES = 2_048;

    /// The limit of a result row.
    private static final int READ_BYTES_MAX = 256 << 20;

    /// The result, and the buffer that grew while it was read.
    private static final int READ_COPIES = 3;

    public static final long BYTES_MAX = (long) Integer.MAX_VALUE * PAGE_BYTES;

    private final Transaction transaction;
    private final ByteSlice header;
    private final ByteSlice prefix;

    public record Page(long oid, long number, ByteSlice bytes) {
        static Page of(KeyValue row) {
            ByteSlice key = row.key();
            return new Page(
                    Section.oidOf(key),
                    new ByteReader(key.slice(key.length() - Integer.BYTES)).getInt(),
                    row.value());
        }

        long start() {
            return number * PAGE_BYTES;
        }

        long end() {
            return start() + bytes.length();
        }
    }

    LargeObjectData(Transaction transaction, ByteSlice header, ByteSlice prefix) {
        this.transaction = transaction;
        this.header = header;
        this.prefix = prefix;
    }

    public long size() {
        try (Transaction.RowCursor pages = transaction.statement().scan(pagesFrom(0), true, 1)) {
            KeyValue last = pages.next();
            return last == null ? 0 : Page.of(last).end();
        }
    }

    /// Returns fewer bytes only at the end of the object. Throws 54000 if they are too many for one value.
    public ByteSlice read(long position, int length) {
        long first = position / PAGE_BYTES;
        long end = position + length;
        ByteWriter out = new ByteWriter();
        try (Transaction.RowCursor pages =
                transaction
                        .statement()
                        .scan(
                                pagesFrom(first),
                                false,
                                (int) (Math.ceilDiv(end, PAGE_BYTES) - first))) {
            while (out.length() < length) {
                KeyValue row = pages.next();
                if (row == null) {
                    break;
                }
                Page page = Page.of(row);
                long from = position + out.length();
                long to = Math.min(end, page.end());
                if (from < to) {
                    requireRoom(to - position);
                    long stored = Math.clamp(page.start(), from, to);
                    out.putRaw(new byte[(int) (stored - from)]);
                    if (stored < to) {
                        out.putRaw(
                                page.bytes()
                                        .slice(
                                                (int) (stored - page.start()),
                                                (int) (to - page.start())));
                    }
                }
            }
        }
        return out.intoSlice();
    }

    private static void requireRoom(long bytes) {
        if (bytes > READ_BYTES_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "large object read request is too large")
                    .withDetail("One read returns at most " + READ_BYTES_MAX + " bytes.");
        }
        ValueSize.count(READ_COPIES * bytes);
    }

    public void write(long position, ByteSlice bytes) {
        if (position + bytes.length() > BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid large object write request size: " + bytes.length());
        }
        for (int done = 0; done < bytes.length(); ) {
            Cancellation.step();
            ByteSlice key = keyOf((position + done) / PAGE_BYTES);
            int offset = (int) ((position + done) % PAGE_BYTES);
            int count = Math.min(PAGE_BYTES - offset, bytes.length() - done);
            ByteSlice part = bytes.slice(done, done + count);
            transaction
                    .statement()
                    .writeWithRow(
                            key,
                            count == PAGE_BYTES ? part : overlaid(pageAt(key), offset, part),
                            header);
            done += count;
        }
    }

    /// Cuts the object, or extends it with zeros.
    public void truncate(long size) {
        if (size < 0 || size > BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid large object truncation target: " + size);
        }
        ByteSlice key = keyOf(size / PAGE_BYTES);
        byte[] last = Arrays.copyOf(pageAt(key).toByteArray(), (int) (size % PAGE_BYTES));
        transaction.statement().put(key, ByteSlice.wrap(last));
        deletePagesFrom(size / PAGE_BYTES + 1);
    }

    /// Returns a hash of the whole pages that a range of bytes touches.
    public ByteSlice digest(long position, long length) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
        long start = Math.clamp(position, 0, BYTES_MAX);
        long end = Math.min(start + length, BYTES_MAX + 1);
        KeyRange range =
                new KeyRange(keyOf(start / PAGE_BYTES), keyOf(Math.ceilDiv(end, PAGE_BYTES)));
        try (Transaction.RowCursor pages = transaction.statement().scan(range, false, 0)) {
            for (KeyValue row = pages.next(); row != null; row = pages.next()) {
                Cancellation.step();
                ByteWriter page = new ByteWriter();
                page.putRaw(row.key());
                page.putInt(row.value().length());
                page.putRaw(row.value());
                digest.update(page.intoSlice().toByteArray());
            }
        }
        return ByteSlice.wrap(digest.digest());
    }

    void deletePagesFrom(long first) {
        try (Transaction.RowCursor pages =
                transaction.statement().scan(pagesFrom(first), false, 0)) {
            for (KeyValue row = pages.next(); row != null; row = pages.next()) {
                Cancellation.step();
                transaction.statement().delete(row.key());
            }
        }
    }

    private static ByteSlice overlaid(ByteSlice page, int offset, ByteSlice part) {
        byte[] bytes = new byte[Math.max(page.length(), offset + part.length())];
        page.copyTo(bytes, 0);
        part.copyTo(bytes, offset);
        return ByteSlice.wrap(bytes);
    }

    private ByteSlice pageAt(ByteSlice key) {
        return Objects.requireNonNullElse(transaction.statement().get(key), ByteSlice.EMPTY);
    }

    private KeyRange pagesFrom(long first) {
        return new KeyRange(keyOf(first), prefix.prefixEnd());
    }

    private ByteSlice keyOf(long page) {
        ByteWriter out = new ByteWriter(prefix.length() + Integer.BYTES);
        out.putRaw(prefix);
        out.putInt((int) page);
        return out.intoSlice();
    }
}
