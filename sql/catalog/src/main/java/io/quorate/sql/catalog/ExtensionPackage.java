package io.quorate.sql.catalog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.copy.IdMap;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/// The control files and scripts of an extension that a superuser has registered for the cluster.
///
/// @param files by name, each in UTF-8 and deflated, since every node holds them in memory
public record ExtensionPackage(long oid, String name, Map<String, ByteSlice> files)
        implements CatalogObject {
    /// The oid of `pg_available_extensions`.
    static final long CLASS_OID = 12_081;

    public ExtensionPackage {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    /// Makes a package from the texts of its files.
    public static ExtensionPackage of(long oid, String name, Map<String, String> texts) {
        Map<String, ByteSlice> files = new TreeMap<>();
        texts.forEach((file, text) ->
                files.put(file, filtered(ByteSlice.utf8(text), DeflaterInputStream::new)));
        return new ExtensionPackage(oid, name, files);
    }

    /// Returns the package of an extension; null if none is registered.
    public static @Nullable ExtensionPackage find(String name, Catalog catalog) {
        return all(catalog).filter(each -> each.name.equals(name)).findAny().orElse(null);
    }

    public static Stream<ExtensionPackage> all(Catalog catalog) {
        return catalog.shared().of(CatalogKind.EXTENSION_PACKAGE).values().stream()
                .map(ExtensionPackage.class::cast);
    }

    /// Returns the text of one of the [#files].
    public String text(String file) {
        return filtered(Check.present(files.get(file), "it is listed"), InflaterInputStream::new)
                .toUtf8();
    }

    private static ByteSlice filtered(ByteSlice bytes, UnaryOperator<InputStream> filter) {
        Cancellation.check();
        try (InputStream in = filter.apply(new ByteArrayInputStream(bytes.toByteArray()))) {
            return ByteSlice.wrap(in.readAllBytes());
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /// A package belongs to no database, so no copy of one has it.
    @Override
    public ExtensionPackage renumbered(IdMap ids) {
        return this;
    }
}
