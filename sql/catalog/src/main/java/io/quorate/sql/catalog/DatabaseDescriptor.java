package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.common.codec.Fixed;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.catalog.part.LaterName;
import io.quorate.sql.catalog.part.TablePlacement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A database: a set of schemas that sessions of other databases cannot see. Its owner and its
/// privileges are in the [RightsDescriptor] of its oid.
///
/// @param connectionLimit in the whole cluster; -1 for none
/// @param settings the defaults of new sessions, in the order in which they were set
/// @param hasInitialPublic whether the schema `public` that it began with, which is not stored, is still there
/// @param searchConfigurations in order of oid
/// @param laterNames the objects that are newer than a built-in of their name
public record DatabaseDescriptor(
        long oid,
        String name,
        @Fixed int connectionLimit,
        boolean allowsConnections,
        boolean isTemplate,
        Map<String, String> settings,
        List<Extension> extensions,
        boolean hasInitialPublic,
        List<TextSearchDescriptor> searchConfigurations,
        Replication replication,
        DatabaseLocale locale,
        PostgresVersion postgresVersion,
        ValuesVersion valuesVersion,
        List<LaterName> laterNames)
        implements CatalogObject {
    /// The database that a cluster begins with, named `quorate` unless it was renamed.
    public static final long FIRST_OID = 5;

    public static final String FIRST_NAME = "quorate";

    /// What CREATE DATABASE copies by default.
    public static final String DEFAULT_TEMPLATE = "template1";

    /// The procedural language that every PostgreSQL database has, and that dumps therefore name.
    public static final Extension PLPGSQL = new Extension(13_564, "plpgsql", 11);

    /// The databases that exist until the catalog says otherwise.
    public static final List<DatabaseDescriptor> INITIAL =
            List.of(
                    initial(1, DEFAULT_TEMPLATE, true, true),
                    initial(4, "template0", false, true),
                    initial(FIRST_OID, FIRST_NAME, true, false),
                    initial(6, "postgres", true, false));

    /// @param namespace the oid of the schema that holds its functions
    /// @param members the oids of the objects that its scripts have created
    /// @param altered the built-in member functions that ALTER FUNCTION has changed
    /// @param installation null for a [built-in][AvailableExtension] extension
    public record Extension(
            long oid,
            String name,
            long namespace,
            List<Long> members,
            List<AlteredFunction> altered,
            @Nullable Installation installation)
            implements CatalogObject {
        public Extension {
            members = List.copyOf(members);
            altered = List.copyOf(altered);
        }

        /// Makes a newly installed extension.
        public Extension(long oid, String name, long namespace) {
            this(oid, name, namespace, List.of(), List.of(), null);
        }

        public Extension withAltered(List<AlteredFunction> functions) {
            return new Extension(oid, name, namespace, members, functions, installation);
        }

        public Extension withMembers(List<Long> oids) {
            return new Extension(oid, name, namespace, oids, altered, installation);
        }

        public Extension withNamespace(long schema) {
            return new Extension(oid, name, schema, members, altered, installation);
        }

        public Extension with(Installation changed) {
            return new Extension(oid, name, namespace, members, altered, changed);
        }

        public String version() {
            return installation != null ? installation.version() : builtIn().version();
        }

        public boolean isRelocatable() {
            return installation != null ? installation.isRelocatable() : builtIn().isRelocatable();
        }

        private AvailableExtension builtIn() {
            return Check.present(AvailableExtension.of(this), "it is registered or built in");
        }

        @Override
        public Extension renumbered(IdMap ids) {
            return new Extension(
                    ids.id(oid),
                    name,
                    ids.id(namespace),
                    members.stream().map(ids::id).toList(),
                    altered,
                    installation == null ? null : installation.renumbered(ids));
        }
    }

    /// The attributes that a built-in function of an extension has in this database.
    public record AlteredFunction(int function, RoutineDescriptor.Attributes attributes) {}

    public DatabaseDescriptor {
        settings = Collections.unmodifiableMap(RemovedSettings.dropFrom(settings));
        extensions = List.copyOf(extensions);
        laterNames = List.copyOf(laterNames);
        searchConfigurations =
                searchConfigurations.stream()
                        .sorted(Comparator.comparingLong(TextSearchDescriptor::oid))
                        .toList();
    }

    /// The extension whose script has created an object; null for any other object.
    public @Nullable Extension extensionWith(long member) {
        return extensions.stream()
                .filter(each -> each.members().contains(member))
                .findAny()
                .orElse(null);
    }

    private static DatabaseDescriptor initial(
            long oid, String name, boolean allowsConnections, boolean isTemplate) {
        return new DatabaseDescriptor(
                oid,
                name,
                -1,
                allowsConnections,
                isTemplate,
                Map.of(),
                List.of(PLPGSQL),
                true,
                List.of(),
                Replication.NONE,
                DatabaseLocale.C,
                PostgresVersion.DEFAULT,
                ValuesVersion.DEFAULT,
                List.of());
    }

    public @Nullable Extension extension(String wanted) {
        return extensions.stream()
                .filter(each -> each.name().equals(wanted))
                .findAny()
                .orElse(null);
    }

    public @Nullable TextSearchDescriptor searchConfiguration(long wanted) {
        for (TextSearchDescriptor each : searchConfigurations) {
            if (each.oid() == wanted) {
                return each;
            }
        }
        return null;
    }

    /// Its extensions, text search configurations and publications.
    public List<CatalogObject> embedded() {
        List<CatalogObject> all = new ArrayList<>(extensions);
        all.addAll(searchConfigurations);
        all.addAll(replication.publications());
        return all;
    }

    /// Adds an [embedded][#embedded] object, or replaces the one with its oid.
    public DatabaseDescriptor with(CatalogObject object) {
        List<CatalogObject> all = embedded();
        all.replaceAll(each -> each.oid() == object.oid() ? object : each);
        if (!all.contains(object)) {
            all.add(object);
        }
        return withEmbedded(all, replication.identities());
    }

    public DatabaseDescriptor without(CatalogObject object) {
        return withEmbedded(
                embedded().stream().filter(each -> each.oid() != object.oid()).toList(),
                replication.identities());
    }

    private DatabaseDescriptor withEmbedded(
            List<CatalogObject> all, List<Replication.Identity> identities) {
        return new DatabaseDescriptor(
                oid,
                name,
                connectionLimit,
                allowsConnections,
                isTemplate,
                settings,
                only(Extension.class, all),
                hasInitialPublic,
                only(TextSearchDescriptor.class, all),
                new Replication(replication.capture(), only(Publication.class, all), identities),
                locale,
                postgresVersion,
                valuesVersion,
                laterNames);
    }

    private static <T> List<T> only(Class<T> type, List<CatalogObject> all) {
        return all.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public DatabaseDescriptor with(Replication changed) {
        return RecordCopy.of(this).set(DatabaseDescriptor::replication).to(changed).build();
    }

    public DatabaseDescriptor with(DatabaseLocale newLocale) {
        return RecordCopy.of(this).set(DatabaseDescriptor::locale).to(newLocale).build();
    }

    public DatabaseDescriptor with(PostgresVersion version) {
        return RecordCopy.of(this).set(DatabaseDescriptor::postgresVersion).to(version).build();
    }

    public DatabaseDescriptor with(ValuesVersion version) {
        return RecordCopy.of(this).set(DatabaseDescriptor::valuesVersion).to(version).build();
    }

    public @Nullable LaterName laterName(long object) {
        return laterNames.stream().filter(each -> each.object() == object).findAny().orElse(null);
    }

    public DatabaseDescriptor withLaterNames(List<LaterName> names) {
        return RecordCopy.of(this).set(DatabaseDescriptor::laterNames).to(names).build();
    }

    public DatabaseDescriptor withName(String newName) {
        return RecordCopy.of(this).set(DatabaseDescriptor::name).to(newName).build();
    }

    public DatabaseDescriptor withOptions(int limit, boolean allows, boolean template) {
        return new DatabaseDescriptor(
                oid,
                name,
                limit,
                allows,
                template,
                settings,
                extensions,
                hasInitialPublic,
                searchConfigurations,
                replication,
                locale,
                postgresVersion,
                valuesVersion,
                laterNames);
    }

    public DatabaseDescriptor withSettings(Map<String, String> newSettings) {
        return RecordCopy.of(this).set(DatabaseDescriptor::settings).to(newSettings).build();
    }

    public DatabaseDescriptor withoutInitialPublic() {
        return RecordCopy.of(this).set(DatabaseDescriptor::hasInitialPublic).to(false).build();
    }

    /// A new database with this one as its template: as in PostgreSQL, without its options and settings.
    /// It keeps the placement rule, so that the copied rows stay in their zones.
    public DatabaseDescriptor copyAs(long newOid, String newName) {
        Map<String, String> rule = new LinkedHashMap<>(settings);
        rule.keySet().retainAll(TablePlacement.RULE);
        return new DatabaseDescriptor(
                newOid,
                newName,
                -1,
                true,
                false,
                rule,
                extensions,
                hasInitialPublic,
                searchConfigurations,
                replication.with(Replication.Capture.OFF),
                locale,
                postgresVersion,
                valuesVersion,
                laterNames);
    }

    /// Renumbers the contents. The database gets its own oid from [#copyAs].
    @Override
    public DatabaseDescriptor renumbered(IdMap ids) {
        return withEmbedded(
                        embedded().stream().map(each -> each.renumbered(ids)).toList(),
                        replication.identities().stream()
                                .map(each -> each.renumbered(ids))
                                .toList())
                .withLaterNames(
                        laterNames.stream()
                                .map(each ->
                                        new LaterName(
                                                ids.id(each.object()),
                                                each.version(),
                                                each.isPolyfill()))
                                .sorted(Comparator.comparingLong(LaterName::object))
                                .toList());
    }
}
