package io.quorate.sql.session.service;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.datetime.DateTimeArithmetic;
import io.quorate.sql.parse.ast.SystemTime;
import io.quorate.sql.restore.History;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The texts by which clients name snapshots. None may lie after the oracle's time: commits could still land before
/// it. Odd timestamps belong to commits, so a snapshot is rounded down to an even one.
public final class SnapshotNames {
    private static final Pattern IDENTIFIER = Pattern.compile("([0-9A-F]{8})-([0-7][0-9A-F]{15})");

    /// Shorter numbers are dates, such as 20240131.
    private static final Pattern ORACLE_TIMESTAMP = Pattern.compile("[0-9]{15,18}");

    /// 2000-01-01 in milliseconds since 1970.
    private static final long EPOCH_MILLIS = 946_684_800_000L;

    private static final long MICROS_PER_MILLI = 1_000;

    private SnapshotNames() {}

    /// What `pg_export_snapshot()` returns. It is all that an importer needs, on whichever node.
    public static String identifier(long database, Timestamp snapshot) {
        return "%08X-%016X".formatted(database, snapshot.value());
    }

    public static Timestamp exported(String identifier, long database, Timestamp now) {
        Matcher parts = IDENTIFIER.matcher(identifier);
        if (!parts.matches() || Long.parseLong(parts.group(2), 16) > now.value()) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid snapshot identifier: \"" + identifier + "\"");
        }
        if (Long.parseLong(parts.group(1), 16) != database) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot import a snapshot from a different database");
        }
        return new Timestamp(Long.parseLong(parts.group(2), 16) & ~1L);
    }

    /// A time stands for the start of its millisecond. It is refused if the oracle's time was not the wall time then.
    public static Timestamp systemTime(
            SystemTime time, SessionFormat format, Timestamp now, History past) {
        if (ORACLE_TIMESTAMP.matcher(time.text()).matches()) {
            long value = Long.parseLong(time.text());
            if (value > now.value()) {
                throw refused(time, "is in the future");
            }
            return new Timestamp(value & ~1L);
        }
        long nowMicros = (now.millis() - EPOCH_MILLIS) * MICROS_PER_MILLI;
        Moment moment = momentOf(time, format, nowMicros);
        long millis = Math.floorDiv(moment.micros(), MICROS_PER_MILLI) + EPOCH_MILLIS;
        if (millis <= 0) {
            throw refused(time, "is before 1970");
        }
        ClockHistory history = past.meta().clockHistory();
        ClockHistory.Period skew = history.skewAt(millis);
        // An interval is true as long as the oracle's offset is the same at both of its ends.
        ClockHistory.Period origin = moment.isRelative() ? history.skewAt(now.millis()) : null;
        if (!Objects.equals(skew, origin)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "AS OF SYSTEM TIME \"%s\" cannot be mapped to a timestamp"
                                    .formatted(time.text()))
                    .withDetail(Objects.requireNonNullElse(skew, origin).explanation())
                    .withHint(
                            "Choose another time, or give a value of txid_current(). SHOW NODES has the clock offsets.")
                    .withPosition(time.position());
        }
        if (millis > now.millis()) {
            throw refused(time, "is in the future");
        }
        return Timestamp.of(millis, 0);
    }

    /// @param micros since 2000
    private record Moment(long micros, boolean isRelative) {}

    private static Moment momentOf(SystemTime time, SessionFormat format, long nowMicros) {
        try {
            return new Moment(
                    (Long)
                            TypeText.decode(
                                    SqlType.TIMESTAMPTZ,
                                    time.text(),
                                    format.withTransactionMicros(nowMicros)),
                    false);
        } catch (QuorateException noTime) {
            try {
                Interval offset = (Interval) TypeText.decode(SqlType.INTERVAL, time.text(), format);
                return new Moment(DateTimeArithmetic.add(nowMicros, offset), true);
            } catch (QuorateException noInterval) {
                throw refused(time, "is neither a time nor an interval")
                        .withHint("Write it like '2030-01-31 12:00:00+00' or '-10s'.");
            }
        }
    }

    private static QuorateException refused(SystemTime time, String why) {
        return new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "AS OF SYSTEM TIME \"" + time.text() + "\" " + why)
                .withPosition(time.position());
    }
}
