package io.quorate.sql.type;

import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.tid.RowPositions;
import io.quorate.sql.type.zone.Zone;
import java.time.ZoneId;

/// What the conversions between values and text take from the session. Immutable; a session makes
/// a new one when a setting changes and when a transaction starts.
///
/// @param zone `TimeZone`: how timestamptz is read and shown
/// @param dateStyle the first half of `DateStyle`: how dates and timestamps are shown
/// @param dateOrder the second half: how `1/2/2003` is read, and in some styles shown
/// @param intervalStyle `IntervalStyle`: how intervals are shown, and `-1 2:03` is read
/// @param extraFloatDigits `extra_float_digits`: above 0 the shortest exact digits, else fewer
/// @param byteaHex `bytea_output` is `hex`, not `escape`
/// @param transactionMicros the transaction's start, for the inputs `now`, `today`, `tomorrow`;
///     microseconds since 2000-01-01 UTC
/// @param names what the `reg…` types are called
/// @param positions how the `tid` of a row is shown
/// @param prefersOwnAbbreviations whether an abbreviation in input first means a clock of `zone`
/// @param currencySymbol that of `lc_monetary`, for the `L` of `to_char`; a blank in the locale `C`
/// @param encoding `client_encoding`, in which binary forms hold their text
public record SessionFormat(
        Zone zone,
        DateStyle dateStyle,
        DateOrder dateOrder,
        IntervalStyle intervalStyle,
        int extraFloatDigits,
        boolean byteaHex,
        long transactionMicros,
        ObjectNames names,
        RowPositions positions,
        boolean prefersOwnAbbreviations,
        char currencySymbol,
        CharacterEncoding encoding) {
    public SessionFormat(
            Zone zone,
            DateStyle dateStyle,
            DateOrder dateOrder,
            IntervalStyle intervalStyle,
            int extraFloatDigits,
            boolean byteaHex,
            long transactionMicros,
            ObjectNames names) {
        this(
                zone,
                dateStyle,
                dateOrder,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                transactionMicros,
                names,
                RowPositions.NONE,
                false,
                ' ',
                CharacterEncoding.UTF8);
    }

    public enum DateStyle {
        ISO,
        POSTGRES,
        SQL,
        GERMAN
    }

    /// The order of day and month in a date of three numbers.
    public enum DateOrder {
        MDY,
        DMY,
        YMD
    }

    public enum IntervalStyle {
        POSTGRES,
        POSTGRES_VERBOSE,
        SQL_STANDARD,
        ISO_8601
    }

    /// UTC and the defaults of the settings; for tests and for conversions that no session asked
    /// for.
    public static final SessionFormat DEFAULT =
            new SessionFormat(
                    Zone.of(ZoneId.of("UTC")),
                    DateStyle.ISO,
                    DateOrder.MDY,
                    IntervalStyle.POSTGRES,
                    1,
                    true,
                    0,
                    ObjectNames.NONE);

    public SessionFormat withDates(DateStyle style, DateOrder order) {
        return new SessionFormat(
                zone,
                style,
                order,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                transactionMicros,
                names,
                positions,
                prefersOwnAbbreviations,
                currencySymbol,
                encoding);
    }

    public SessionFormat withTransactionMicros(long micros) {
        return new SessionFormat(
                zone,
                dateStyle,
                dateOrder,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                micros,
                names,
                positions,
                prefersOwnAbbreviations,
                currencySymbol,
                encoding);
    }

    public SessionFormat withNames(ObjectNames newNames) {
        return new SessionFormat(
                zone,
                dateStyle,
                dateOrder,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                transactionMicros,
                newNames,
                positions,
                prefersOwnAbbreviations,
                currencySymbol,
                encoding);
    }

    public SessionFormat withPositions(RowPositions newPositions) {
        return new SessionFormat(
                zone,
                dateStyle,
                dateOrder,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                transactionMicros,
                names,
                newPositions,
                prefersOwnAbbreviations,
                currencySymbol,
                encoding);
    }

    public SessionFormat preferringOwnAbbreviations() {
        return new SessionFormat(
                zone,
                dateStyle,
                dateOrder,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                transactionMicros,
                names,
                positions,
                true,
                currencySymbol,
                encoding);
    }

    public SessionFormat withEncoding(CharacterEncoding newEncoding) {
        return new SessionFormat(
                zone,
                dateStyle,
                dateOrder,
                intervalStyle,
                extraFloatDigits,
                byteaHex,
                transactionMicros,
                names,
                positions,
                prefersOwnAbbreviations,
                currencySymbol,
                newEncoding);
    }
}
