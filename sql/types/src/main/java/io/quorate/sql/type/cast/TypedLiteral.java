package io.quorate.sql.type.cast;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Zones;
import io.quorate.sql.type.zone.Zone;
import java.time.ZoneOffset;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A string literal that was read with a session's settings and clock, such as `'today'::date`.
public record TypedLiteral(Object text, Coercion coercion, @Nullable Object value) {
    /// Whether its value depends on neither the clock nor a setting. It is read with each order of dates, under different
    /// zones, times and interval styles.
    ///
    /// @param format with which it was read
    public boolean isFixed(SessionFormat format) {
        // Only a literal that has become a number or a structure can hold a time.
        if (format.prefersOwnAbbreviations()
                && coercion.dependsOnSession()
                && !(value instanceof String)
                && text instanceof String written
                && Zones.hasAbbreviation(written)) {
            return false;
        }
        int step = 0;
        for (SessionFormat.DateOrder order : SessionFormat.DateOrder.values()) {
            SessionFormat probe =
                    new SessionFormat(
                            Zone.of(ZoneOffset.ofHours(step)),
                            SessionFormat.DateStyle.ISO,
                            order,
                            step == 0
                                    ? SessionFormat.IntervalStyle.SQL_STANDARD
                                    : SessionFormat.IntervalStyle.POSTGRES,
                            1,
                            true,
                            step * 200L * DateTimes.MICROS_PER_DAY,
                            format.names());
            if (!readsAlike(probe)) {
                return false;
            }
            step++;
        }
        return true;
    }

    /// Whether it has the same value under this format.
    public boolean readsAlike(SessionFormat format) {
        try {
            return Objects.equals(value, coercion.apply(text, format));
        } catch (QuorateException refused) {
            Cancellation.check();
            return false;
        }
    }
}
