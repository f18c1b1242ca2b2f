package io.quorate.sql.pattern;

/// A field of a date pattern, in the order in which a pattern is searched for them: a longer name
/// stands before its own beginnings.
enum DateField {
    AD_DOTTED("A.D.", Kind.WORD),
    AM_DOTTED("A.M.", Kind.WORD),
    AD("AD", Kind.WORD),
    AM("AM", Kind.WORD),
    BC_DOTTED("B.C.", Kind.WORD),
    BC("BC", Kind.WORD),
    CENTURY("CC", Kind.NUMBER),
    DAY_NAME("DAY", Kind.NAME),
    DAY_OF_YEAR("DDD", Kind.NUMBER, Calendar.GREGORIAN),
    DAY("DD", Kind.NUMBER, Calendar.GREGORIAN),
    DAY_SHORT("DY", Kind.NAME),
    DAY_OF_WEEK("D", Kind.NUMBER, Calendar.GREGORIAN),
    FRACTION_1("FF1", Kind.NUMBER),
    FRACTION_2("FF2", Kind.NUMBER),
    FRACTION_3("FF3", Kind.NUMBER),
    FRACTION_4("FF4", Kind.NUMBER),
    FRACTION_5("FF5", Kind.NUMBER),
    FRACTION_6("FF6", Kind.NUMBER),
    /// Not a field: from here on the text must have the width of the pattern.
    FIXED("FX", Kind.WORD),
    HOUR_24("HH24", Kind.NUMBER),
    HOUR_12("HH12", Kind.NUMBER),
    HOUR("HH", Kind.NUMBER),
    ISO_DAY_OF_YEAR("IDDD", Kind.NUMBER, Calendar.ISO_WEEK),
    ISO_DAY_OF_WEEK("ID", Kind.NUMBER, Calendar.ISO_WEEK),
    ISO_WEEK("IW", Kind.NUMBER, Calendar.ISO_WEEK),
    ISO_YEAR("IYYY", Kind.NUMBER, Calendar.ISO_WEEK),
    ISO_YEAR_3("IYY", Kind.NUMBER, Calendar.ISO_WEEK),
    ISO_YEAR_2("IY", Kind.NUMBER, Calendar.ISO_WEEK),
    ISO_YEAR_1("I", Kind.NUMBER, Calendar.ISO_WEEK),
    JULIAN_DAY("J", Kind.NUMBER),
    MINUTE("MI", Kind.NUMBER),
    MONTH("MM", Kind.NUMBER, Calendar.GREGORIAN),
    MONTH_NAME("MONTH", Kind.NAME, Calendar.GREGORIAN),
    MONTH_SHORT("MON", Kind.NAME, Calendar.GREGORIAN),
    MILLISECOND("MS", Kind.NUMBER),
    OFFSET("OF", Kind.WORD),
    PM_DOTTED("P.M.", Kind.WORD),
    PM("PM", Kind.WORD),
    QUARTER("Q", Kind.NUMBER),
    MONTH_ROMAN("RM", Kind.WORD, Calendar.GREGORIAN),
    SECOND_OF_DAY_5("SSSSS", Kind.NUMBER),
    SECOND_OF_DAY("SSSS", Kind.NUMBER),
    SECOND("SS", Kind.NUMBER),
    OFFSET_HOURS("TZH", Kind.WORD),
    OFFSET_MINUTES("TZM", Kind.NUMBER),
    ZONE("TZ", Kind.WORD),
    MICROSECOND("US", Kind.NUMBER),
    WEEK("WW", Kind.NUMBER, Calendar.GREGORIAN),
    WEEK_OF_MONTH("W", Kind.NUMBER, Calendar.GREGORIAN),
    YEAR_COMMA("Y,YYY", Kind.NUMBER, Calendar.GREGORIAN),
    YEAR("YYYY", Kind.NUMBER, Calendar.GREGORIAN),
    YEAR_3("YYY", Kind.NUMBER, Calendar.GREGORIAN),
    YEAR_2("YY", Kind.NUMBER, Calendar.GREGORIAN),
    YEAR_1("Y", Kind.NUMBER, Calendar.GREGORIAN);

    enum Kind {
        NUMBER,
        WORD,
        /// A word that may also be written with one capital: `Day`.
        NAME
    }

    /// Which way of counting weeks and years a field belongs to; a text read by one pattern must
    /// keep to one of them.
    enum Calendar {
        ANY,
        GREGORIAN,
        ISO_WEEK
    }

    private final String text;
    private final Kind kind;
    private final Calendar calendar;

    DateField(String text, Kind kind) {
        this(text, kind, Calendar.ANY);
    }

    DateField(String text, Kind kind, Calendar calendar) {
        this.text = text;
        this.kind = kind;
        this.calendar = calendar;
    }

    /// In capitals.
    String text() {
        return text;
    }

    /// The part of a timestamp that a field belongs to.
    enum Part {
        NONE,
        DATE,
        TIME,
        ZONE
    }

    Part part() {
        return switch (this) {
            case FIXED -> Part.NONE;
            case OFFSET, OFFSET_HOURS, OFFSET_MINUTES, ZONE -> Part.ZONE;
            case AM, AM_DOTTED, PM, PM_DOTTED, HOUR, HOUR_12, HOUR_24, MINUTE -> Part.TIME;
            case SECOND, SECOND_OF_DAY, SECOND_OF_DAY_5, MILLISECOND, MICROSECOND -> Part.TIME;
            case FRACTION_1, FRACTION_2, FRACTION_3, FRACTION_4, FRACTION_5, FRACTION_6 ->
                    Part.TIME;
            default -> Part.DATE;
        };
    }

    boolean isNumber() {
        return kind == Kind.NUMBER;
    }

    boolean isName() {
        return kind == Kind.NAME;
    }

    Calendar calendar() {
        return calendar;
    }
}
