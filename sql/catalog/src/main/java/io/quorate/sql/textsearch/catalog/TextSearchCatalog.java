package io.quorate.sql.textsearch.catalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.textsearch.token.TokenType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The text search objects that a database has.
public record TextSearchCatalog(Schema schema) {
    private static final List<TextSearchObject> BUILT_IN = builtIn();

    public List<TextSearchObject> all() {
        List<TextSearchObject> all = new ArrayList<>(BUILT_IN);
        all.addAll(ofUnaccent());
        for (TextSearchDescriptor each : schema.database().searchConfigurations()) {
            all.add(
                    new TextSearchObject(
                            TextSearchKind.CONFIGURATION,
                            each.oid(),
                            each.schemaIn(schema),
                            each.name(),
                            ""));
        }
        return all;
    }

    /// The extension `unaccent`; null unless it is installed.
    public DatabaseDescriptor.@Nullable Extension unaccent() {
        return schema.database().extension(AvailableExtension.UNACCENT.sqlName());
    }

    /// The dictionary and the template of that extension.
    public List<TextSearchObject> ofUnaccent() {
        DatabaseDescriptor.Extension extension = unaccent();
        if (extension == null) {
            return List.of();
        }
        String namespace = AvailableExtension.schemaOf(extension, schema);
        Dictionary dictionary = new Dictionary.Unaccenting();
        return List.of(
                new TextSearchObject(
                        TextSearchKind.DICTIONARY,
                        dictionary.oid(),
                        namespace,
                        dictionary.name(),
                        ""),
                Template.UNACCENT.in(namespace));
    }

    public List<TextSearchObject> all(TextSearchKind kind) {
        return all().stream().filter(each -> each.kind() == kind).toList();
    }

    public @Nullable TextSearchObject byOid(TextSearchKind kind, long oid) {
        return all(kind).stream().filter(each -> each.oid() == oid).findAny().orElse(null);
    }

    /// Throws 3F000 if the name is qualified with a schema that does not exist.
    public @Nullable TextSearchObject find(
            TextSearchKind kind, List<String> name, List<String> searchPath) {
        List<TextSearchObject> candidates = all();
        for (String namespace : searched(name, searchPath)) {
            for (TextSearchObject each : candidates) {
                if (each.kind() == kind
                        && each.name().equals(name.getLast())
                        && each.schema().equals(namespace)) {
                    return each;
                }
            }
        }
        return null;
    }

    public TextSearchObject require(
            TextSearchKind kind, List<String> name, List<String> searchPath) {
        TextSearchObject found = find(kind, name, searchPath);
        if (found == null) {
            throw kind.missing(name);
        }
        return found;
    }

    /// Whether its bare name stands for the object.
    public boolean isVisible(TextSearchObject object, List<String> searchPath) {
        return object.equals(find(object.kind(), List.of(object.name()), searchPath));
    }

    public @Nullable Configuration configuration(long oid) {
        TextSearchDescriptor stored = schema.searchConfiguration(oid);
        if (stored == null) {
            return BuiltIns.configuration(oid);
        }
        Map<TokenType, List<Dictionary>> mappings = new EnumMap<>(TokenType.class);
        for (TextSearchDescriptor.Mapping mapping : stored.mappings()) {
            List<Dictionary> dictionaries = new ArrayList<>();
            for (long dictionary : mapping.dictionaries()) {
                dictionaries.add(Check.present(BuiltIns.dictionary(dictionary), "it is built in"));
            }
            mappings.put(TokenType.byId(mapping.tokenType()), dictionaries);
        }
        return new Configuration(oid, stored.name(), mappings);
    }

    private List<String> searched(List<String> name, List<String> searchPath) {
        if (name.size() == 1) {
            List<String> path = new ArrayList<>(searchPath);
            if (!path.contains(PG_CATALOG)) {
                path.addFirst(PG_CATALOG);
            }
            return path;
        }
        schema.refuseOtherDatabase(name);
        String namespace = name.get(name.size() - 2);
        if (!schema.hasNamespace(namespace)) {
            throw new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "schema \"" + namespace + "\" does not exist");
        }
        return List.of(namespace);
    }

    private static List<TextSearchObject> builtIn() {
        List<TextSearchObject> all = new ArrayList<>();
        for (Configuration each : BuiltIns.CONFIGURATIONS) {
            String description =
                    each.name().equals("simple")
                            ? "simple configuration"
                            : "configuration for " + each.name() + " language";
            all.add(
                    new TextSearchObject(
                            TextSearchKind.CONFIGURATION,
                            each.oid(),
                            PG_CATALOG,
                            each.name(),
                            description));
        }
        for (Dictionary each : BuiltIns.DICTIONARIES) {
            String description =
                    each instanceof Dictionary.Snowball snowball
                            ? "snowball stemmer for " + snowball.language().sqlName() + " language"
                            : Template.SIMPLE.description();
            all.add(
                    new TextSearchObject(
                            TextSearchKind.DICTIONARY,
                            each.oid(),
                            PG_CATALOG,
                            each.name(),
                            description));
        }
        all.add(
                new TextSearchObject(
                        TextSearchKind.PARSER,
                        BuiltIns.PARSER_OID,
                        PG_CATALOG,
                        BuiltIns.PARSER_NAME,
                        "default word parser"));
        all.add(Template.SIMPLE.in(PG_CATALOG));
        all.add(Template.SNOWBALL.in(PG_CATALOG));
        return List.copyOf(all);
    }
}
