package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

/// What a row stores in place of a *long value*, whose bytes lie in [pieces][LongPieces] under keys
/// that are attached to the row's.
///
/// ```
/// row       := 03, count (var), reference*, the other columns as in a row of version 1
/// reference := column number (var), length (var), hash (16 bytes)
/// ```
///
/// @param length of the value's stored encoding
/// @param hash the first bytes of that encoding's SHA-256. It names the pieces, so equal values of one
///     row share them
public record LongReference(int columnId, int length, ByteSlice hash) {
    /// The first byte of a row that has references.
    static final int ROW_VERSION = 3;

    static final int HASH_BYTES = 16;

    /// Returns whether a stored row has any reference.
    public static boolean areIn(ByteSlice row) {
        return !row.isEmpty() && row.get(0) == ROW_VERSION;
    }

    /// Returns the references of a stored row.
    public static List<LongReference> allIn(ByteSlice row) {
        return areIn(row) ? readAll(new ByteReader(row.slice(1))) : List.of();
    }

    /// Returns the length of a stored row together with its long values.
    public static long wholeBytes(ByteSlice row) {
        return areIn(row)
                ? row.length() + allIn(row).stream().mapToLong(LongReference::length).sum()
                : row.length();
    }

    /// Reads a list of references. They keep no bytes of the input alive.
    public static List<LongReference> readAll(ByteReader in) {
        int count = in.getCount();
        List<LongReference> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(
                    new LongReference(
                            in.getVarInt(),
                            in.getVarInt(),
                            ByteSlice.wrap(in.getRaw(HASH_BYTES).toByteArray())));
        }
        return all;
    }

    public static void writeAll(List<LongReference> all, ByteWriter out) {
        out.putVarInt(all.size());
        for (LongReference each : all) {
            out.putVarInt(each.columnId);
            out.putVarInt(each.length);
            out.putRaw(each.hash);
        }
    }

    static ByteSlice hashOf(ByteSlice encoded) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(encoded.asByteBuffer());
            return ByteSlice.copyOf(digest.digest(), 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java platform has SHA-256", missing);
        }
    }
}
