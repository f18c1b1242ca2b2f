package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.pattern.DatePattern.Element;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.zone.Zone;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// `to_date` and `to_timestamp`: goes through pattern and text side by side and notes the fields;
/// [DateFields] makes a time of them.
public final class DateReader {
    private static final String[] MONTHS = {
        "January",
        "February",
        "March",
        "April",
        "May",
        "June",
        "July",
        "August",
        "September",
        "October",
        "November",
        "December"
    };
    private static final String[] DAYS = {
        "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"
    };

    /// The longest first, so that none is taken for its beginning.
    private static final String[] ROMAN_MONTHS = {
        "XII", "XI", "X", "IX", "VIII", "VII", "VI", "V", "IV", "III", "II", "I"
    };

    private final List<Element> elements;
    private final DateText text;
    private final DateFields fields;
    private boolean fixed;

    private DateReader(String text, String pattern) {
        this.elements = DatePattern.parse(pattern).elements();
        this.text = new DateText(text);
        this.fields = new DateFields(text);
    }

    /// Days since 2000-01-01.
    public static long date(String text, String pattern) {
        DateReader reader = new DateReader(text, pattern);
        reader.read();
        return reader.fields.date();
    }

    /// Microseconds since 2000-01-01 UTC.
    ///
    /// @param zone that the text means unless it names another
    public static long timestamp(String text, String pattern, Zone zone) {
        DateReader reader = new DateReader(text, pattern);
        reader.read();
        return reader.fields.timestamp(zone);
    }

    /// Reads by the rules of standard SQL: the text matches the whole pattern, character for character.
    public static ParsedDateTime exact(String text, String pattern) {
        return new DateReader(text, pattern).readExactly();
    }

    private ParsedDateTime readExactly() {
        for (Element element : elements) {
            if (element instanceof Element.Literal(int character, boolean separator)
                    && separator
                    && "-./,':; ".indexOf(character) < 0) {
                throw DateText.invalid(
                        "invalid datetime format separator: \""
                                + Character.toString(character)
                                + "\"");
            }
        }
        Set<DateField.Part> parts = EnumSet.noneOf(DateField.Part.class);
        for (int i = 0; i < elements.size(); i++) {
            if (text.atEnd()) {
                throw DateText.invalid("input string is too short for datetime format");
            }
            switch (elements.get(i)) {
                case Element.Literal literal -> text.expect(literal);
                case Element.Field field -> {
                    read(field, i);
                    parts.add(field.field().part());
                }
            }
        }
        text.skipBlanks();
        if (!text.atEnd()) {
            throw DateText.invalid(
                    "trailing characters remain in input string after datetime format");
        }
        return fields.parsed(kindOf(parts));
    }

    private static ParsedDateTime.Kind kindOf(Set<DateField.Part> parts) {
        boolean hasDate = parts.contains(DateField.Part.DATE);
        boolean hasZone = parts.contains(DateField.Part.ZONE);
        if (parts.contains(DateField.Part.TIME)) {
            return hasDate
                    ? hasZone ? ParsedDateTime.Kind.TIMESTAMPTZ : ParsedDateTime.Kind.TIMESTAMP
                    : hasZone ? ParsedDateTime.Kind.TIMETZ : ParsedDateTime.Kind.TIME;
        }
        if (!hasDate || hasZone) {
            throw DateText.invalid(
                    "datetime format is "
                            + (hasDate ? "zoned but" : "not dated and")
                            + " not timed");
        }
        return ParsedDateTime.Kind.DATE;
    }

    private void read() {
        for (int i = 0; i < elements.size() && !text.atEnd(); i++) {
            Element element = elements.get(i);
            boolean begins =
                    element instanceof Element.Field field
                            ? field.field() != DateField.FIXED
                            : i == 0;
            if (!fixed && begins) {
                text.skipBlanks();
            }
            switch (element) {
                case Element.Literal literal -> skip(literal);
                case Element.Field field -> {
                    read(field, i);
                    if (!fixed) {
                        text.forgetSkipped();
                        text.skipBlanks();
                    }
                }
            }
        }
    }

    private void skip(Element.Literal literal) {
        if (fixed) {
            text.character();
        } else if (literal.separator()) {
            text.separator();
        } else {
            text.other();
        }
    }

    private void read(Element.Field field, int index) {
        fields.begin(field.field());
        switch (field.field()) {
            case FIXED -> fixed = true;
            case AM, PM -> fields.afternoon(text.word(field, "am", "pm") == 1);
            case AM_DOTTED, PM_DOTTED -> fields.afternoon(text.word(field, "a.m.", "p.m.") == 1);
            case AD, BC -> fields.beforeChrist = text.word(field, "ad", "bc") == 1;
            case AD_DOTTED, BC_DOTTED ->
                    fields.beforeChrist = text.word(field, "a.d.", "b.c.") == 1;
            case MONTH_NAME -> fields.set(DateFields.Slot.MONTH, text.word(field, MONTHS) + 1);
            case MONTH_SHORT ->
                    fields.set(DateFields.Slot.MONTH, text.word(field, shortened(MONTHS)) + 1);
            case MONTH_ROMAN ->
                    fields.set(DateFields.Slot.MONTH, 12 - text.word(field, ROMAN_MONTHS));
            case DAY_NAME -> fields.set(DateFields.Slot.DAY_OF_WEEK, text.word(field, DAYS) + 1);
            case DAY_SHORT ->
                    fields.set(DateFields.Slot.DAY_OF_WEEK, text.word(field, shortened(DAYS)) + 1);
            case ZONE, OFFSET ->
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "formatting field \""
                                    + field.field().text()
                                    + "\" is only supported in to_char");
            case OFFSET_HOURS -> {
                fields.zoneSign = text.sign();
                fields.set(DateFields.Slot.ZONE_HOURS, number(field, index, 2).value());
            }
            case OFFSET_MINUTES -> {
                fields.zoneSign = fields.zoneSign == 0 ? 1 : fields.zoneSign;
                fields.set(DateFields.Slot.ZONE_MINUTES, number(field, index, 2).value());
            }
            case YEAR_COMMA -> {
                Integer year = text.thousands();
                if (year == null) {
                    throw DateText.invalid("invalid input string for \"Y,YYY\"");
                }
                fields.year(year, 4);
            }
            default -> number(field, index);
        }
        // `1st` and the like.
        for (int i = 0; i < field.ordinal().length(); i++) {
            text.character();
        }
    }

    private static String[] shortened(String[] names) {
        String[] shortened = new String[names.length];
        for (int i = 0; i < names.length; i++) {
            shortened[i] = names[i].substring(0, 3);
        }
        return shortened;
    }

    private void number(Element.Field field, int index) {
        switch (field.field()) {
            case HOUR, HOUR_12 -> {
                fields.set(DateFields.Slot.HOUR, number(field, index, 2).value());
                fields.twelveHours = true;
            }
            case HOUR_24 -> fields.set(DateFields.Slot.HOUR, number(field, index, 2).value());
            case MINUTE -> fields.set(DateFields.Slot.MINUTE, number(field, index, 2).value());
            case SECOND -> fields.set(DateFields.Slot.SECOND, number(field, index, 2).value());
            case SECOND_OF_DAY, SECOND_OF_DAY_5 ->
                    fields.set(
                            DateFields.Slot.SECOND_OF_DAY,
                            number(field, index, field.field().text().length()).value());
            case MILLISECOND ->
                    fields.set(DateFields.Slot.MILLISECOND, fraction(field, index, 3, 3));
            case MICROSECOND ->
                    fields.set(DateFields.Slot.MICROSECOND, fraction(field, index, 6, 6));
            case FRACTION_1, FRACTION_2, FRACTION_3, FRACTION_4, FRACTION_5, FRACTION_6 -> {
                int digits = field.field().ordinal() - DateField.FRACTION_1.ordinal() + 1;
                fields.precision = digits;
                fields.set(DateFields.Slot.MICROSECOND, fraction(field, index, digits, 6));
            }
            case MONTH -> set(DateFields.Slot.MONTH, field, index);
            case DAY -> set(DateFields.Slot.DAY, field, index);
            case DAY_OF_YEAR -> set(DateFields.Slot.DAY_OF_YEAR, field, index);
            case ISO_DAY_OF_YEAR ->
                    fields.set(DateFields.Slot.DAY_OF_YEAR, number(field, index, 3).value());
            case DAY_OF_WEEK -> set(DateFields.Slot.DAY_OF_WEEK, field, index);
            case ISO_DAY_OF_WEEK -> {
                int day = number(field, index, 1).value();
                fields.set(DateFields.Slot.DAY_OF_WEEK, day >= 7 ? 1 : day + 1);
            }
            case WEEK, ISO_WEEK -> set(DateFields.Slot.WEEK, field, index);
            case WEEK_OF_MONTH -> set(DateFields.Slot.WEEK_OF_MONTH, field, index);
            case CENTURY -> set(DateFields.Slot.CENTURY, field, index);
            case JULIAN_DAY -> set(DateFields.Slot.JULIAN_DAY, field, index);
            // Which day of the quarter would be meant?
            case QUARTER -> number(field, index, 1);
            case YEAR, ISO_YEAR -> year(field, index, 4);
            case YEAR_3, ISO_YEAR_3 -> year(field, index, 3);
            case YEAR_2, ISO_YEAR_2 -> year(field, index, 2);
            case YEAR_1, ISO_YEAR_1 -> year(field, index, 1);
            default -> throw new IllegalStateException(field.written());
        }
    }

    private void set(DateFields.Slot slot, Element.Field field, int index) {
        fields.set(slot, number(field, index, field.field().text().length()).value());
    }

    private void year(Element.Field field, int index, int width) {
        DateText.Number year = number(field, index, width);
        boolean partial = width < 4 && year.length() < 4;
        fields.year(partial ? closest(year.value()) : year.value(), width);
    }

    /// The year closest to 2020 that ends in these digits.
    private static int closest(int year) {
        if (year < 70) {
            return year + 2000;
        }
        if (year < 100) {
            return year + 1900;
        }
        if (year < 520) {
            return year + 2000;
        }
        return year < 1000 ? year + 1000 : year;
    }

    /// `5` is a half of a second, `05` a twentieth.
    private int fraction(Element.Field field, int index, int width, int scale) {
        DateText.Number number = number(field, index, width);
        int value = number.value();
        for (int i = number.length(); i < scale; i++) {
            value *= 10;
        }
        return value;
    }

    private DateText.Number number(Element.Field field, int index, int width) {
        return text.number(field, width, field.fill() || endsByItself(index));
    }

    /// Whether what follows in the pattern cannot be a digit.
    private boolean endsByItself(int index) {
        if (elements.get(index) instanceof Element.Field field && !field.ordinal().isEmpty()) {
            return true;
        }
        if (index + 1 == elements.size()) {
            return true;
        }
        return switch (elements.get(index + 1)) {
            case Element.Field next -> !next.field().isNumber();
            case Element.Literal next -> next.codePoint() < '0' || next.codePoint() > '9';
        };
    }

    static long microsOf(long hour, long minute, long second, long micros) {
        return hour * DateTimes.MICROS_PER_HOUR
                + minute * DateTimes.MICROS_PER_MINUTE
                + second * DateTimes.MICROS_PER_SECOND
                + micros;
    }
}
