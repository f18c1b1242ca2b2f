package io.quorate.pgwire;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Writes RowDescription messages, and corrects those of a new statement while they are unsent.
///
/// PostgreSQL locks a statement's tables when it parses it, so a migration cannot change the columns of a statement that
/// is parsed and run in one exchange. Here such a statement is planned again after the migration.
final class RowDescriptions {
    private final ReplyWriter reply;
    private final LongSupplier sends;
    private final List<Written> written = new ArrayList<>(2);

    /// The statement that was parsed last, until it has run or the exchange ends.
    private @Nullable Prepared fresh;

    /// How many columns a Bind has given formats for one by one; 0 if none did.
    private int formatCount;

    private record Written(long send, int start, int end, int[] formats) {}

    /// @param sends how often the buffer has been sent
    RowDescriptions(ReplyWriter reply, LongSupplier sends) {
        this.reply = reply;
        this.sends = sends;
    }

    void parsed(Prepared statement) {
        forget();
        fresh = statement;
    }

    void bound(Prepared statement, int[] formats) {
        if (statement == fresh && formats.length > 1) {
            formatCount = formats.length;
        }
    }

    /// @param statement null for a cursor
    void write(@Nullable Prepared statement, List<ResultColumn> columns, int[] formats) {
        int start = reply.buffer().length();
        reply.rowDescription(columns, formats);
        if (statement != null && statement == fresh) {
            written.add(new Written(sends.getAsLong(), start, reply.buffer().length(), formats));
        }
    }

    void forget() {
        fresh = null;
        formatCount = 0;
        written.clear();
    }

    /// False if the client may already rely on the old columns.
    boolean correct(Prepared statement, List<ResultColumn> columns) {
        if (statement != fresh
                || (formatCount != 0 && formatCount != columns.size())
                || written.stream().anyMatch(each -> each.send() != sends.getAsLong())) {
            return false;
        }
        if (written.isEmpty()) {
            return true;
        }
        ByteWriter buffer = reply.buffer();
        ByteSlice old = buffer.toSlice();
        List<Written> outdated = List.copyOf(written);
        written.clear();
        int copied = outdated.getFirst().start();
        buffer.truncate(copied);
        for (Written each : outdated) {
            buffer.putRaw(old.slice(copied).slice(0, each.start() - copied));
            write(statement, columns, each.formats());
            copied = each.end();
        }
        buffer.putRaw(old.slice(copied));
        return true;
    }
}
