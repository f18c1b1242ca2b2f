package io.quorate.sql.textsearch.token;

import java.util.List;
import java.util.Locale;

/// The token types, with PostgreSQL's aliases as names and in the order of its ids.
public enum TokenType {
    ASCIIWORD("Word, all ASCII"),
    WORD("Word, all letters"),
    NUMWORD("Word, letters and digits"),
    EMAIL("Email address"),
    URL("URL"),
    HOST("Host"),
    SFLOAT("Scientific notation"),
    VERSION("Version number"),
    HWORD_NUMPART("Hyphenated word part, letters and digits"),
    HWORD_PART("Hyphenated word part, all letters"),
    HWORD_ASCIIPART("Hyphenated word part, all ASCII"),
    BLANK("Space symbols"),
    TAG("XML tag"),
    PROTOCOL("Protocol head"),
    NUMHWORD("Hyphenated word, letters and digits"),
    ASCIIHWORD("Hyphenated word, all ASCII"),
    HWORD("Hyphenated word, all letters"),
    URL_PATH("URL path"),
    FILE("File or path name"),
    FLOAT("Decimal notation"),
    INT("Signed integer"),
    UINT("Unsigned integer"),
    ENTITY("XML entity");

    private static final List<TokenType> ALL = List.of(values());

    private final String description;

    TokenType(String description) {
        this.description = description;
    }

    public static TokenType byId(int id) {
        return ALL.get(id - 1);
    }

    @SuppressWarnings("EnumOrdinal") // The order is fixed by PostgreSQL's ids.
    public int id() {
        return ordinal() + 1;
    }

    public String alias() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String description() {
        return description;
    }

    /// Whether the parser reports the parts of such a token after the token itself.
    public boolean isCompound() {
        return this == URL || this == ASCIIHWORD || this == HWORD || this == NUMHWORD;
    }
}
