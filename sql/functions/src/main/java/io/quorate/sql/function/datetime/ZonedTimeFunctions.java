package io.quorate.sql.function.datetime;

import static io.quorate.sql.function.registry.Args.intervalAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.datetime.Zones;
import org.jspecify.annotations.Nullable;

/// Operators and functions of `time with time zone`.
public final class ZonedTimeFunctions {
    private ZonedTimeFunctions() {}

    public static void register(Registry registry) {
        Comparisons.ofType(registry, "timetz_", SqlType.TIMETZ);
        registry.function(
                "timetz_pl_interval", (c, a) -> timeAt(a, 0).plusMicros(intervalAt(a, 1).micros()));
        registry.function(
                "timetz_mi_interval",
                (c, a) -> timeAt(a, 0).plusMicros(DateTimeArithmetic.backward(intervalAt(a, 1))));
        registry.function(
                "interval_pl_timetz(interval,timetz)",
                (c, a) -> timeAt(a, 1).plusMicros(intervalAt(a, 0).micros()));
        registry.function("datetimetz_timestamptz", (c, a) -> onDate(longAt(a, 0), timeAt(a, 1)));
        registry.function(
                "timetzdate_pl(timetz,date)", (c, a) -> onDate(longAt(a, 1), timeAt(a, 0)));
        registry.function(
                "extract_timetz", (c, a) -> DateTimeFields.ofTimetz(textAt(a, 0), timeAt(a, 1)));
        registry.function(
                "timetz_part",
                (c, a) -> DateTimeFields.ofTimetz(textAt(a, 0), timeAt(a, 1)).toDouble());
        registry.function(
                "timetz_zone",
                (c, a) ->
                        timeAt(a, 1)
                                .at(
                                        (int)
                                                Zones.parse(textAt(a, 0), c.format())
                                                        .offsetSeconds(c.transactionMicros())));
        registry.function(
                "timetz_izone",
                (c, a) -> timeAt(a, 1).at(DateTimeFunctions.offsetSeconds(intervalAt(a, 0))));
        registry.function("overlaps_timetz", (c, a) -> DateTimeFunctions.overlaps(a));
    }

    private static long onDate(long date, ZonedTime time) {
        if (!DateTimes.isDateFinite(date)) {
            return DateTimeArithmetic.midnight(date);
        }
        return DateTimes.checkTimestamp(DateTimeArithmetic.midnight(date) + time.utcMicros());
    }

    private static ZonedTime timeAt(@Nullable Object[] arguments, int index) {
        return (ZonedTime) Args.present(arguments, index);
    }
}
