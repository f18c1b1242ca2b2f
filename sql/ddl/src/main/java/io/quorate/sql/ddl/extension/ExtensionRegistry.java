package io.quorate.sql.ddl.extension;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.ExtensionPackage;
import io.quorate.sql.catalog.extension.ExtensionSource;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// ADMIN REGISTER EXTENSION and ADMIN UNREGISTER EXTENSION. Neither changes an installed extension.
public final class ExtensionRegistry {
    private static final int FILES_MAX = 1_000;
    private static final long TEXT_BYTES_MAX = 16 << 20;

    /// The name of an extension or a version.
    private static final String WORD = "(?!-)(?:(?!--)[^/\\\\]){1,63}(?<!-)";

    private ExtensionRegistry() {}

    /// Returns the command tag.
    public static String run(ObjectStatement.RegisterExtension statement, CatalogSession session) {
        String name = statement.name().text();
        SchemaTransaction changes = session.changes();
        if (AvailableExtension.named(name) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "extension \"" + name + "\" is built in");
        }
        ExtensionPackage old = ExtensionPackage.find(name, changes.catalog());
        if (statement.files().isEmpty()) {
            if (old == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT, "extension \"" + name + "\" is not registered");
            }
            changes.remove(old);
            return "ADMIN UNREGISTER EXTENSION";
        }

        ExtensionPackage files =
                ExtensionPackage.of(
                        old == null ? session.newId() : old.oid(),
                        name,
                        texts(name, statement.files()));
        if (!files.files().containsKey(name + ".control")) {
            throw invalid("extension \"%1$s\" lacks the file \"%1$s.control\"".formatted(name));
        }
        // This also parses the control files, so that no later statement meets an invalid one.
        ExtensionSource source = ExtensionSource.of(files);
        source.versions().forEach(source::controlOf);
        String version = source.control().defaultVersion();
        if (version == null ? source.versions().isEmpty() : source.installPath(version).isEmpty()) {
            throw invalid(
                    "extension \"" + name + "\" has no script that installs its default version");
        }
        changes.put(files);
        return "ADMIN REGISTER EXTENSION";
    }

    private static Map<String, String> texts(String name, List<Option> files) {
        Pattern names =
                Pattern.compile(
                        "%1$s(?:(?:--%2$s)?\\.control|--%2$s(?:--%2$s)?\\.sql)"
                                .formatted(Pattern.quote(name), WORD));
        if (!name.matches(WORD)) {
            throw invalid("invalid extension name: \"" + name + "\"");
        }
        Map<String, String> texts = new TreeMap<>();
        long bytes = 0;
        for (Option file : files) {
            if (!names.matcher(file.name()).matches()) {
                throw invalid("\"%s\" is no file of extension \"%s\"".formatted(file.name(), name))
                        .withHint(
                                "The files are NAME.control, NAME--VERSION.control, NAME--VERSION.sql and NAME--OLD--NEW.sql.");
            }
            // Some editors begin a file with a byte order mark.
            if (texts.put(file.name(), file.text().replaceFirst("^\\uFEFF", "")) != null) {
                throw invalid("file \"" + file.name() + "\" is given twice");
            }
            bytes += ByteSlice.utf8(file.text()).length();
            if (texts.size() > FILES_MAX || bytes > TEXT_BYTES_MAX) {
                throw new QuorateException(
                                ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                                "an extension has at most %d files, with %d MiB in all"
                                        .formatted(FILES_MAX, TEXT_BYTES_MAX >> 20))
                        .withHint("Leave out the scripts of old versions.");
            }
        }
        return texts;
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
