package io.quorate.sql.textsearch;

import io.quorate.sql.textsearch.token.TokenType;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Says which dictionaries normalize each type of token.
///
/// @param mappings in the order of the types; a type without dictionaries is absent
public record Configuration(long oid, String name, Map<TokenType, List<Dictionary>> mappings) {
    /// The setting that names the configuration of functions that are given none.
    public static final String DEFAULT_SETTING = "default_text_search_config";

    public Configuration {
        Map<TokenType, List<Dictionary>> ordered = new EnumMap<>(TokenType.class);
        ordered.putAll(mappings);
        mappings = Collections.unmodifiableMap(ordered);
    }

    public List<Dictionary> dictionaries(TokenType type) {
        List<Dictionary> mapped = mappings.get(type);
        return mapped == null ? List.of() : mapped;
    }

    Configuration with(Stemming stemming) {
        Map<TokenType, List<Dictionary>> changed = new EnumMap<>(TokenType.class);
        mappings.forEach((type, mapped) ->
                changed.put(type, mapped.stream().map(each -> each.with(stemming)).toList()));
        return new Configuration(oid, name, changed);
    }

    /// The lexeme of a token. It is empty for a stop word, which takes a position, and null for a token that takes none.
    public @Nullable String lexize(TokenType type, String token) {
        String word = token;
        List<Dictionary> dictionaries = dictionaries(type);
        for (int i = 0; i < dictionaries.size(); i++) {
            Dictionary dictionary = dictionaries.get(i);
            word = dictionary.lexize(word);
            if (!dictionary.isFilter()) {
                return word;
            }
        }
        return null;
    }
}
