package io.quorate.sql.type.datetime;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.zone.PosixZone;
import io.quorate.sql.type.zone.Zone;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Time zones by the names that `SET TimeZone`, `AT TIME ZONE` and timestamps know: the JDK's tzdb
/// without regard to case, the usual abbreviations, and [the form of POSIX][PosixZone], in which the sign
/// is reversed: `UTC+3` is three hours west.
public final class Zones {
    public static final int OFFSET_SECONDS_MAX = 16 * 3600;

    private static final Pattern NUMERIC =
            Pattern.compile("([+-])(\\d{1,4}):?(\\d{1,2})?:?(\\d{1,2})?");
    private static final Pattern HOURS = Pattern.compile("[+-]?(?:\\d+(?:\\.\\d*)?|\\.\\d+)");

    private static final Pattern WORD = Pattern.compile("[A-Za-z]{2,}");

    /// The names that tzdb has for older systems and the JDK only by request.
    private static final Map<String, String> OLD_NAMES =
            Map.of(
                    "EST", "America/Panama",
                    "HST", "Pacific/Honolulu",
                    "MST", "America/Phoenix",
                    "ROC", "Asia/Taipei");

    private static final String ABBREVIATIONS_FILE = "zone-abbreviations.tsv";
    private static final NavigableMap<String, Zone> NAMES = names();
    private static final Map<String, NamedZone> ABBREVIATIONS = abbreviations();

    private Zones() {}

    /// What AT TIME ZONE names: an abbreviation before anything else. 22023 where there is no such zone.
    public static NamedZone parse(String name) {
        NamedZone abbreviated = ABBREVIATIONS.get(name);
        return abbreviated == null ? NamedZone.ofFullName(ofName(name)) : abbreviated;
    }

    /// As [#parse(String)], for a function that may depend on the session's time zone.
    public static NamedZone parse(String name, SessionFormat format) {
        NamedZone abbreviated = abbreviated(name, format);
        return abbreviated == null ? NamedZone.ofFullName(ofName(name)) : abbreviated;
    }

    /// As [#parse(String, SessionFormat)], but an offset is meant as timestamps write it: `+3` is three hours east.
    public static NamedZone parseWritten(String name, SessionFormat format) {
        if (!name.isEmpty() && Character.isDigit(name.charAt(0))) {
            throw TypeErrors.invalidParameter(
                            "invalid input syntax for type numeric time zone: \"" + name + "\"")
                    .withHint("Numeric time zones must have \"-\" or \"+\" as first character.");
        }
        Matcher numeric = NUMERIC.matcher(name);
        if (!numeric.matches()) {
            return parse(name, format);
        }
        String first = numeric.group(2);
        boolean isJoined = first.length() > 2;
        int hours = Integer.parseInt(isJoined ? first.substring(0, first.length() - 2) : first);
        int minutes =
                isJoined
                        ? Integer.parseInt(first.substring(first.length() - 2))
                        : number(numeric.group(3));
        int seconds = number(numeric.group(4));
        if (hours > 15 || minutes > 59 || seconds > 59) {
            throw TypeErrors.invalidParameter("numeric time zone \"" + name + "\" out of range");
        }
        int size = (hours * 60 + minutes) * 60 + seconds;
        return NamedZone.ofFullName(
                Zone.of(ZoneOffset.ofTotalSeconds(name.startsWith("-") ? -size : size)));
    }

    /// The value of the setting `TimeZone` as SHOW prints it. A number is taken as hours east of
    /// Greenwich. 22023 where there is no such zone.
    public static String setting(String value) {
        if (HOURS.matcher(value).matches()) {
            double seconds = Double.parseDouble(value) * 3600;
            if (Math.abs(seconds) <= OFFSET_SECONDS_MAX) {
                return posixName((int) seconds);
            }
        }
        Zone zone = find(value);
        if (zone == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"TimeZone\": \"" + value + "\"");
        }
        // The name as tzdb writes it.
        return NAMES.containsKey(value) ? NAMES.ceilingKey(value) : value.toUpperCase(Locale.ROOT);
    }

    /// By its full name or in the form of POSIX, such as a value that [#setting] made. 22023 where there is
    /// no such zone.
    public static Zone ofName(String name) {
        Zone zone = find(name);
        if (zone == null) {
            throw TypeErrors.invalidParameter("time zone \"" + name + "\" not recognized");
        }
        return zone;
    }

    /// `<-03>+03`: how the zone is called, and how far west of Greenwich it lies.
    private static String posixName(int offsetSeconds) {
        ByteWriter out = new ByteWriter();
        DateTimeText.writeOffset(offsetSeconds, out);
        String east = out.toUtf8();
        String size = east.substring(1);
        return "<" + east + ">" + (offsetSeconds < 0 ? "+" : "-") + size;
    }

    /// By name or in the form of POSIX; null where there is none.
    static @Nullable Zone find(String name) {
        Zone zone = NAMES.get(name);
        return zone != null ? zone : PosixZone.parse(name);
    }

    /// `PST`, `CEST`; null where it is none.
    static @Nullable NamedZone abbreviated(String name, SessionFormat format) {
        NamedZone own =
                format.prefersOwnAbbreviations()
                        ? OwnAbbreviations.find(name, format.zone())
                        : null;
        return own != null ? own : ABBREVIATIONS.get(name);
    }

    /// Whether a text has a word that is a standard abbreviation.
    public static boolean hasAbbreviation(String text) {
        return WORD.matcher(text)
                .results()
                .anyMatch(word -> ABBREVIATIONS.containsKey(word.group()));
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    /// What a zone's clock is called at an instant: `PST`, or `+03` where it has no name.
    public static String abbreviation(long utcMicros, Zone zone) {
        return zone.abbreviationAt(DateTimes.unixSeconds(utcMicros));
    }

    /// A clock that has a name.
    ///
    /// @param abbreviation what it is called at the moment asked for
    public record Clock(String name, String abbreviation, int offsetSeconds, boolean isSummer) {}

    /// All zones of tzdb as they are at an instant, by name.
    public static List<Clock> clocks(long utcMicros) {
        return NAMES.entrySet().stream()
                .map(zone -> clock(zone.getKey(), zone.getValue(), utcMicros))
                .toList();
    }

    /// All abbreviations with what they mean at an instant, by name.
    public static List<Clock> abbreviations(long utcMicros) {
        List<Clock> clocks = new ArrayList<>();
        for (String line : ResourceLines.of(ResourceLines.class, ABBREVIATIONS_FILE)) {
            String[] fields = line.split("\t");
            NamedZone zone = Check.present(ABBREVIATIONS.get(fields[0]), "read from there");
            Clock clock = clock(fields[0], zone.rules(), utcMicros);
            int offsetSeconds = (int) zone.offsetSeconds(utcMicros);
            boolean isSummer = fields.length > 2 || !zone.isStandard() && clock.isSummer();
            clocks.add(new Clock(fields[0], fields[0], offsetSeconds, isSummer));
        }
        return clocks;
    }

    private static Clock clock(String name, Zone zone, long utcMicros) {
        long seconds = DateTimes.unixSeconds(utcMicros);
        int offset = zone.offsetAt(seconds);
        return new Clock(
                name,
                zone.abbreviationAt(seconds),
                offset,
                offset != zone.standardOffsetAt(seconds));
    }

    private static NavigableMap<String, Zone> names() {
        NavigableMap<String, Zone> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String id : ZoneId.getAvailableZoneIds()) {
            // The JDK has some of its own.
            if (!id.startsWith("SystemV/")) {
                names.put(id, Zone.of(ZoneId.of(id)));
            }
        }
        OLD_NAMES.forEach((name, id) -> names.put(name, Zone.of(ZoneId.of(id))));
        return Collections.unmodifiableNavigableMap(names);
    }

    private static Map<String, NamedZone> abbreviations() {
        Map<String, NamedZone> abbreviations = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line : ResourceLines.of(ResourceLines.class, ABBREVIATIONS_FILE)) {
            String[] fields = line.split("\t");
            ZoneId zone =
                    fields[1].indexOf('/') > 0
                            ? ZoneId.of(fields[1])
                            : ZoneOffset.ofTotalSeconds(Integer.parseInt(fields[1]));
            // The other zones have no names for their clocks any more.
            boolean isStandard = fields[0].equals("MSK");
            abbreviations.put(fields[0], new NamedZone(Zone.of(zone), true, isStandard));
        }
        return Collections.unmodifiableMap(abbreviations);
    }
}
