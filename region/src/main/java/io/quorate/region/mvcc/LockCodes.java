package io.quorate.region.mvcc;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.RowLock;
import java.util.List;

/// The bytes of lock modes and commit protocols, in stored records and in messages.
public final class LockCodes {
    private static final List<RowLock> MODES =
            List.of(RowLock.KEY_SHARE, RowLock.SHARE, RowLock.NO_KEY_UPDATE, RowLock.UPDATE);
    private static final List<CommitProtocol> PROTOCOLS =
            List.of(CommitProtocol.TWO_PHASE, CommitProtocol.VALIDATED, CommitProtocol.ASYNC);

    private LockCodes() {}

    public static void putMode(RowLock mode, ByteWriter out) {
        out.putByte(MODES.indexOf(mode) + 1);
    }

    public static RowLock getMode(ByteReader in) {
        return numbered(MODES, in.getByte(), "row lock mode ");
    }

    public static void putProtocol(CommitProtocol protocol, ByteWriter out) {
        out.putByte(PROTOCOLS.indexOf(protocol) + 1);
    }

    public static CommitProtocol getProtocol(ByteReader in) {
        return numbered(PROTOCOLS, in.getByte(), "commit protocol ");
    }

    private static <T> T numbered(List<T> all, int number, String what) {
        if (number < 1 || number > all.size()) {
            throw new CorruptBytes(what + number);
        }
        return all.get(number - 1);
    }
}
