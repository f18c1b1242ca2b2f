package io.quorate.sql.type.datetime;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.datetime.DateTimeParts.Part;
import io.quorate.sql.type.datetime.DateTimeToken.Kind;
import io.quorate.sql.type.zone.RegionZone;
import io.quorate.sql.type.zone.Zone;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads dates, times and timestamps in the many forms PostgreSQL takes: ISO 8601, `Jan 8, 1999`,
/// `1/8/1999`, `19990108T040506Z`, `J2451187`, `now`, `infinity`, with AM/PM, BC and a zone.
///
/// Every [DateTimeToken] settles one or more parts of a [WrittenDate] or a [WrittenTime], or the zone.
public final class DateTimeParser {
    private final SqlType type;
    private final SessionFormat format;
    private final DateTimeParts parts;
    private final WrittenDate date;
    private final WrittenTime time;

    /// Whether a date is only there to tell the offset of a zone.
    private final boolean isTimeOfDay;

    private final List<DateTimeToken> tokens;

    /// What the word before says that the next number is.
    private DateTimeWord.@Nullable Kind label;

    private DateTimeWord.@Nullable Kind special;

    /// The zone as it was written: east of Greenwich in seconds, or by its name.
    private int offsetSeconds;

    private @Nullable NamedZone zone;

    private DateTimeParser(SqlType type, String text, SessionFormat format) {
        this.type = type;
        this.format = format;
        parts = new DateTimeParts(type, text);
        date = new WrittenDate(parts, format.dateOrder());
        time = new WrittenTime(parts);
        isTimeOfDay = type.kind() == TypeKind.TIME || type.kind() == TypeKind.TIMETZ;
        List<DateTimeToken> cut = DateTimeToken.cut(text);
        if (cut == null || cut.isEmpty()) {
            throw parts.invalid();
        }
        tokens = cut;
        readTokens();
    }

    /// Days since 2000-01-01. 22007 for what is no date, 22008 for one that there is not.
    public static long date(SqlType type, String text, SessionFormat format) {
        long days = IsoDateTime.date(text);
        return days == IsoDateTime.NONE ? new DateTimeParser(type, text, format).toDate() : days;
    }

    /// The wall clock as written, or for timestamptz the instant in UTC.
    public static long timestamp(SqlType type, String text, SessionFormat format) {
        boolean hasZone = type.kind() == TypeKind.TIMESTAMPTZ;
        long micros = IsoDateTime.timestamp(text, hasZone, format);
        return micros == IsoDateTime.NONE
                ? new DateTimeParser(type, text, format).toTimestamp()
                : micros;
    }

    /// Microseconds since midnight.
    public static long time(SqlType type, String text, SessionFormat format) {
        return new DateTimeParser(type, text, format).time.micros();
    }

    /// Without a zone it is the session's.
    public static ZonedTime timetz(SqlType type, String text, SessionFormat format) {
        return new DateTimeParser(type, text, format).toTimetz();
    }

    private long toDate() {
        if (special != null) {
            return switch (special) {
                case INFINITY -> DateTimes.DATE_INFINITY;
                case MINUS_INFINITY -> DateTimes.DATE_MINUS_INFINITY;
                default -> -DateTimes.EPOCH_DAYS;
            };
        }
        long days = date.days();
        if (days < DateTimes.DATE_MIN || days > DateTimes.DATE_MAX) {
            throw parts.overflow("date out of range");
        }
        return days;
    }

    private ZonedTime toTimetz() {
        if (parts.has(Part.ZONE) && zone == null) {
            return new ZonedTime(time.micros(), offsetSeconds);
        }
        if (!parts.hasDate()) {
            Zone written = zone == null ? format.zone() : zone.rules();
            return ZonedTime.today(time.micros(), written, format.transactionMicros());
        }
        long local = DateTimes.timestamp(date.days(), time.micros());
        long offsetMicros = local - toUtc(local);
        return new ZonedTime(time.micros(), (int) (offsetMicros / DateTimes.MICROS_PER_SECOND));
    }

    private long toTimestamp() {
        if (special != null) {
            return switch (special) {
                case INFINITY -> DateTimes.TIMESTAMP_INFINITY;
                case MINUS_INFINITY -> DateTimes.TIMESTAMP_MINUS_INFINITY;
                default -> -DateTimes.EPOCH_SECONDS * DateTimes.MICROS_PER_SECOND;
            };
        }
        try {
            long midnight = Math.multiplyExact(date.days(), DateTimes.MICROS_PER_DAY);
            long local = Math.addExact(midnight, time.micros());
            return DateTimes.checkTimestamp(
                    type.kind() == TypeKind.TIMESTAMPTZ ? toUtc(local) : local);
        } catch (QuorateException | ArithmeticException outOfRange) {
            throw parts.overflow("timestamp out of range");
        }
    }

    private long toUtc(long local) {
        if (parts.has(Part.ZONE) && zone == null) {
            return local - offsetSeconds * DateTimes.MICROS_PER_SECOND;
        }
        return zone == null ? DateTimes.toUtc(local, format.zone()) : zone.toUtc(local);
    }

    private void readTokens() {
        for (int i = 0; i < tokens.size(); i++) {
            DateTimeToken token = tokens.get(i);
            switch (token.kind()) {
                case NUMBER -> readNumber(i, token.text());
                case DATE -> readDateOrZone(i, token);
                case TIME -> {
                    expectTime();
                    time.read(token.text(), !isTimeOfDay);
                }
                case SIGNED -> readOffset(token.text());
                case WORD, SIGNED_WORD -> readWord(i, token.text());
            }
        }
        date.check();
        time.takeHalfOfDay();
        if (isTimeOfDay) {
            time.check();
        }
        boolean hasOffset = parts.has(Part.ZONE) && zone == null;
        boolean lacksZone = !hasOffset && special == null && parts.has(Part.SUMMER_TIME);
        if (lacksZone || !(isTimeOfDay ? isTime(hasOffset) : special != null || parts.hasDate())) {
            throw parts.invalid();
        }
    }

    /// The offset of a zone is that of a day: of one that is written in full, or of today.
    private boolean isTime(boolean hasOffset) {
        boolean isToday = parts.hasNoDate() && (zone == null || !zone.needsDate());
        return parts.hasTime() && (hasOffset || isToday || parts.hasDate());
    }

    /// The word before may have announced a time, and nothing else.
    private void expectTime() {
        if (label != null && label != DateTimeWord.Kind.TIME) {
            throw parts.invalid();
        }
        label = null;
    }

    private void readNumber(int index, String number) {
        DateTimeWord.Kind expected = label;
        if (expected != null) {
            label = null;
            readLabelled(expected, number);
            return;
        }
        int point = number.indexOf('.');
        if (isTimeOfDay) {
            boolean isDate = index == 0 && tokens.size() > 1 && tokens.getLast().is(Kind.DATE);
            if (point >= 0 && isDate) {
                date.read(number);
            } else {
                time.readJoined(number);
            }
        } else if (point >= 0 && parts.hasNoDate()) {
            date.read(number);
        } else if (parts.hasDate()) {
            time.readJoined(number);
        } else if (number.length() >= 6 && (parts.hasNoDate() || parts.hasNoTime())) {
            date.readJoined(number);
        } else {
            date.readNumber(number);
        }
    }

    /// `Y2001M12D27`, `J2451187.5`, `T040506`.
    private void readLabelled(DateTimeWord.Kind expected, String number) {
        switch (expected) {
            case YEARS -> date.setYear(parts.integer(number));
            case MONTHS -> {
                // After an hour it is minutes.
                if (parts.has(Part.MONTH) && parts.has(Part.HOUR)) {
                    time.setMinute(parts.integer(number));
                } else {
                    date.setMonth(parts.integer(number));
                }
            }
            case DAYS -> date.setDay(parts.integer(number));
            case HOURS -> time.setHour(parts.integer(number));
            case MINUTES -> time.setMinute(parts.integer(number));
            case SECONDS -> time.setSecond(number);
            case TIME -> time.readJoined(number);
            default -> {
                int point = number.indexOf('.');
                date.setJulian(parts.integer(point < 0 ? number : number.substring(0, point)));
                if (point >= 0) {
                    double ofDay = Double.parseDouble("0" + number.substring(point));
                    time.setMicros((long) (ofDay * DateTimes.MICROS_PER_DAY));
                }
            }
        }
    }

    /// Behind a day, what looks like a date is a time with its offset (`040506-08`) or the name of a zone.
    private void readDateOrZone(int index, DateTimeToken token) {
        String written = token.text();
        if (label == DateTimeWord.Kind.JULIAN) {
            label = null;
            int minus = signAt(written);
            date.setJulian(parts.integer(written.substring(0, minus)));
            time.setMicros(0);
            readOffset(written.substring(minus));
        } else if (label == null && isDate(index)) {
            date.read(written);
        } else if (token.startsWithDigit()) {
            expectTime();
            int minus = signAt(written);
            time.readJoined(written.substring(0, minus));
            readOffset(written.substring(minus));
        } else if (label != null) {
            throw parts.invalid();
        } else {
            parts.settle(Part.ZONE);
            zone = NamedZone.ofFullName(Zones.ofName(written));
        }
    }

    private boolean isDate(int index) {
        if (!isTimeOfDay) {
            return !parts.has(Part.MONTH) || !parts.has(Part.DAY);
        }
        return index == 0
                && tokens.size() > 1
                && (tokens.getLast().is(Kind.DATE) || tokens.get(1).is(Kind.TIME));
    }

    private int signAt(String token) {
        int minus = token.indexOf('-');
        if (minus < 0) {
            throw parts.invalid();
        }
        return minus;
    }

    /// `+08`, `-0530`, `+05:30:15`.
    private void readOffset(String written) {
        String[] fields = written.substring(1).split(":", -1);
        boolean isJoined = fields.length == 1 && written.length() > 3;
        if (fields.length > 3) {
            throw parts.invalid();
        }
        int[] numbers = new int[3];
        for (int i = 0; i < fields.length; i++) {
            try {
                numbers[i] = fields[i].isEmpty() ? 0 : Integer.parseInt(fields[i]);
            } catch (NumberFormatException wrong) {
                boolean isNumber = fields[i].chars().allMatch(Character::isDigit);
                throw isNumber ? parts.offsetOverflow() : parts.invalid();
            }
        }
        int hours = isJoined ? numbers[0] / 100 : numbers[0];
        int minutes = isJoined ? numbers[0] % 100 : numbers[1];
        if (hours > 15 || minutes > 59 || numbers[2] > 59) {
            throw parts.offsetOverflow();
        }
        int seconds = (hours * 60 + minutes) * 60 + numbers[2];
        offsetSeconds += written.startsWith("-") ? -seconds : seconds;
        parts.settle(Part.ZONE);
    }

    private void readWord(int index, String name) {
        NamedZone abbreviated = Zones.abbreviated(name, format);
        DateTimeWord word = DateTimeWord.find(name);
        if (abbreviated != null || word == null) {
            readZone(name, abbreviated);
            return;
        }
        switch (word.kind()) {
            case FILLER -> {}
            case MONTH -> date.setNamedMonth(word.value());
            case WEEKDAY -> parts.settle(Part.WEEKDAY);
            case HALF_OF_DAY -> time.setHalfOfDay(word.value() == 1);
            case ERA -> date.setEra(word.value() == 1);
            case SUMMER_TIME -> {
                parts.settle(Part.SUMMER_TIME);
                offsetSeconds += 3600;
            }
            case NOW, TODAY, TOMORROW, YESTERDAY, ALLBALLS, EPOCH, INFINITY, MINUS_INFINITY ->
                    readSpecial(word.kind());
            case YEARS, MONTHS, DAYS, HOURS, MINUTES, SECONDS, JULIAN -> label = word.kind();
            case TIME -> {
                Kind next = index + 1 < tokens.size() ? tokens.get(index + 1).kind() : Kind.WORD;
                boolean fits = next == Kind.NUMBER || next == Kind.TIME || next == Kind.DATE;
                if (!fits || !isTimeOfDay && !parts.hasDate()) {
                    throw parts.invalid();
                }
                label = word.kind();
            }
        }
    }

    private void readZone(String name, @Nullable NamedZone abbreviated) {
        Zone id = abbreviated == null ? Zones.find(name) : abbreviated.rules();
        if (id == null) {
            throw parts.invalid();
        }
        parts.settle(Part.ZONE);
        if (abbreviated != null && id instanceof RegionZone(ZoneOffset offset)) {
            // As good as a written offset, which `dst` may add to.
            offsetSeconds += offset.getTotalSeconds();
        } else {
            zone = abbreviated == null ? NamedZone.ofFullName(id) : abbreviated;
        }
    }

    private void readSpecial(DateTimeWord.Kind word) {
        if (isTimeOfDay && word != DateTimeWord.Kind.NOW && word != DateTimeWord.Kind.ALLBALLS) {
            throw parts.invalid();
        }
        long now = format.transactionMicros();
        long local = DateTimes.toLocal(now, format.zone());
        long today = DateTimes.dayOf(local);
        switch (word) {
            case NOW -> {
                time.setMicros(DateTimes.microsOfDay(local));
                if (!isTimeOfDay) {
                    date.setDays(today);
                    parts.settle(Part.ZONE);
                    offsetSeconds = (int) DateTimes.offsetSeconds(now, format.zone());
                }
            }
            case TODAY -> date.setDays(today);
            case TOMORROW -> date.setDays(today + 1);
            case YESTERDAY -> date.setDays(today - 1);
            case ALLBALLS -> {
                time.setMicros(0);
                parts.settle(Part.ZONE);
            }
            default -> {
                parts.settle(Part.SPECIAL);
                special = word;
            }
        }
    }
}
