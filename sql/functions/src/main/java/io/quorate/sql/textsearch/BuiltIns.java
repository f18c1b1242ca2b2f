package io.quorate.sql.textsearch;

import io.quorate.sql.textsearch.token.TokenType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parser, dictionaries and configurations in `pg_catalog`.
public final class BuiltIns {
    public static final long PARSER_OID = 3722;
    public static final String PARSER_NAME = "default";

    private static final long SIMPLE_CONFIGURATION_OID = 3748;

    public static final List<Dictionary> DICTIONARIES = dictionaries();

    public static final List<Configuration> CONFIGURATIONS =
            DICTIONARIES.stream().map(BuiltIns::configurationOf).toList();

    private static final Map<Long, Configuration> BY_OID =
            CONFIGURATIONS.stream()
                    .collect(Collectors.toUnmodifiableMap(Configuration::oid, each -> each));

    private static final Map<Stemming, Map<Long, Configuration>> EDITIONS =
            Stream.of(
                            Stemming.FIRST,
                            new Stemming(false, true),
                            new Stemming(true, false),
                            new Stemming(true, true))
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    each -> each, BuiltIns::configurationsWith));

    private static final Map<String, Configuration> BY_NAME =
            CONFIGURATIONS.stream()
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    each -> "pg_catalog." + each.name(), each -> each));

    private static final Map<Long, Dictionary> DICTIONARIES_BY_OID =
            Stream.concat(DICTIONARIES.stream(), Stream.of(new Dictionary.Unaccenting()))
                    .collect(Collectors.toUnmodifiableMap(Dictionary::oid, each -> each));

    private BuiltIns() {}

    public static @Nullable Configuration configuration(long oid) {
        return BY_OID.get(oid);
    }

    /// @param name as in `pg_catalog.english`; any other spelling needs the catalog
    public static @Nullable Configuration configuration(String name) {
        return BY_NAME.get(name);
    }

    /// Returns what gives any configuration an edition of the stemmers. The built-in ones are ready-made.
    public static UnaryOperator<Configuration> edition(Stemming stemming) {
        Map<Long, Configuration> builtIn = Objects.requireNonNull(EDITIONS.get(stemming));
        return configuration -> {
            Configuration found = builtIn.get(configuration.oid());
            return found != null ? found : configuration.with(stemming);
        };
    }

    private static Map<Long, Configuration> configurationsWith(Stemming stemming) {
        return CONFIGURATIONS.stream()
                .collect(
                        Collectors.toUnmodifiableMap(
                                Configuration::oid, each -> each.with(stemming)));
    }

    /// That of the extension `unaccent` too.
    public static @Nullable Dictionary dictionary(long oid) {
        return DICTIONARIES_BY_OID.get(oid);
    }

    private static List<Dictionary> dictionaries() {
        List<Dictionary> all = new ArrayList<>();
        all.add(new Dictionary.Simple());
        for (Language language : Language.values()) {
            all.add(new Dictionary.Snowball(language));
        }
        return List.copyOf(all);
    }

    private static Configuration configurationOf(Dictionary dictionary) {
        if (!(dictionary instanceof Dictionary.Snowball(Language language, _))) {
            return new Configuration(
                    SIMPLE_CONFIGURATION_OID, dictionary.name(), mappings(dictionary, dictionary));
        }
        Dictionary ascii =
                language == Language.HINDI || language == Language.RUSSIAN
                        ? new Dictionary.Snowball(Language.ENGLISH)
                        : dictionary;
        return new Configuration(
                dictionary.oid() + 1, language.sqlName(), mappings(ascii, dictionary));
    }

    private static Map<TokenType, List<Dictionary>> mappings(Dictionary ascii, Dictionary words) {
        Map<TokenType, List<Dictionary>> mappings = new EnumMap<>(TokenType.class);
        for (TokenType type : TokenType.values()) {
            switch (type) {
                case ASCIIWORD, ASCIIHWORD, HWORD_ASCIIPART -> mappings.put(type, List.of(ascii));
                case WORD, HWORD, HWORD_PART -> mappings.put(type, List.of(words));
                case BLANK, TAG, PROTOCOL, ENTITY -> {}
                default -> mappings.put(type, List.of(new Dictionary.Simple()));
            }
        }
        return mappings;
    }
}
