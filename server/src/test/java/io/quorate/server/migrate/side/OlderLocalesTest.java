package io.quorate.server.migrate.side;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.migrate.side.OlderLocales.Rules;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OlderLocalesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    CURRENT | English_United States.1252 | icu LOCALE = 'English_United States.1252';
                    CURRENT | en-US | icu LOCALE = 'en-US';
                    CURRENT | en_US.UTF-8 | libc LOCALE = 'en_US.UTF-8';
                    CURRENT | C.UTF-8 | libc LOCALE = 'C.UTF-8';
                    BUILTIN | C.UTF-8 | builtin LOCALE = 'C.UTF-8';
                    INEXACT | C | libc LOCALE = 'C' COLLATION_VERSION = 'quorate 7'
                    INEXACT | en-US | libc LOCALE = 'en-US' COLLATION_VERSION = 'quorate 7'
                    """)
    void aDatabaseKeepsItsRulesOrGetsThoseOfIcu(Rules rules, String locale, String expected) {
        String start =
                "CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE_PROVIDER = ";
        assertThat(
                        new OlderLocales(rules, Map.of())
                                .keptIn(start + "libc LOCALE = '" + locale + "';"))
                .isEqualTo(start + expected);
    }
}
