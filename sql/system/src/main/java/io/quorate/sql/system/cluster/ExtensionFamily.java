package io.quorate.sql.system.cluster;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.extension.ExtensionControl;
import io.quorate.sql.catalog.extension.ExtensionSource;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Lists the installed and the available extensions.
final class ExtensionFamily {
    private ExtensionFamily() {}

    static void register(Contents contents) {
        contents.ofSchema(Schema.PG_CATALOG, "pg_extension", ExtensionFamily::installed);
        contents.ofSchema(Schema.PG_CATALOG, "pg_available_extensions", ExtensionFamily::available);
        contents.ofSchema(
                Schema.PG_CATALOG, "pg_available_extension_versions", ExtensionFamily::versions);
    }

    private static void installed(Schema schema, RowSet rows) {
        for (Extension extension : schema.database().extensions()) {
            Map<Long, String> dumped = dumpedMembers(extension, schema);
            rows.row()
                    .set("oid", extension.oid())
                    .set("extname", extension.name())
                    .set("extowner", extension.ownerIn(schema))
                    .set("extnamespace", extension.namespace())
                    .set("extrelocatable", extension.isRelocatable())
                    .set("extversion", extension.version())
                    .set("extconfig", arrayOrNull(SqlType.OID, dumped.keySet()))
                    .set("extcondition", arrayOrNull(SqlType.TEXT, dumped.values()));
        }
    }

    private static Map<Long, String> dumpedMembers(Extension extension, Schema schema) {
        AvailableExtension builtIn = AvailableExtension.of(extension);
        if (builtIn == null) {
            return Check.present(extension.installation(), "it is registered").dumped();
        }
        Map<Long, String> dumped = new LinkedHashMap<>();
        for (String name : builtIn.dumpedMembers()) {
            for (long oid : extension.members()) {
                CatalogObject member = schema.object(oid);
                if (member != null && member.name().equals(name)) {
                    dumped.put(oid, "");
                }
            }
        }
        return dumped;
    }

    private static void available(Schema schema, RowSet rows) {
        for (ExtensionSource source : ExtensionSource.all(schema.catalog())) {
            ExtensionControl control = source.control();
            rows.row()
                    .set("name", source.name())
                    .set("default_version", control.defaultVersion())
                    .set("installed_version", installedVersion(source, schema))
                    .set("comment", control.comment());
        }
    }

    /// A version that updates lead to has the schema and the comment of the one that is installed first.
    private static void versions(Schema schema, RowSet rows) {
        for (ExtensionSource source : ExtensionSource.all(schema.catalog())) {
            for (String version : source.versions()) {
                List<String> path = source.installPath(version);
                if (path.isEmpty()) {
                    continue;
                }
                ExtensionControl first = source.controlOf(path.getFirst());
                ExtensionControl control = source.controlOf(version);
                rows.row()
                        .set("name", source.name())
                        .set("version", version)
                        .set("installed", version.equals(installedVersion(source, schema)))
                        .set("superuser", control.needsSuperuser())
                        .set("trusted", control.isTrusted())
                        .set("relocatable", control.isRelocatable())
                        .set("schema", first.schema())
                        .set("requires", arrayOrNull(SqlType.NAME, control.requires()))
                        .set("comment", first.comment());
            }
        }
    }

    private static @Nullable String installedVersion(ExtensionSource source, Schema schema) {
        Extension installed = schema.database().extension(source.name());
        return installed == null ? null : installed.version();
    }

    private static @Nullable SqlArray arrayOrNull(SqlType element, Collection<?> values) {
        return values.isEmpty() ? null : SqlArray.of(element, List.copyOf(values));
    }
}
