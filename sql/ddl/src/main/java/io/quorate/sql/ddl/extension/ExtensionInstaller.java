package io.quorate.sql.ddl.extension;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.SystemSql;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Installation;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.extension.ExtensionControl;
import io.quorate.sql.catalog.extension.ExtensionSource;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// CREATE EXTENSION and ALTER EXTENSION UPDATE, for built-in and registered extensions alike.
///
/// Each version takes two parts. A DDL step records the version, and so locks the database's row
/// against other changes of extensions. Then the script runs as ordinary statements, whose objects
/// [become members][ExtensionMembers].
public final class ExtensionInstaller {
    private final CatalogSession session;
    private final ScriptRunner runner;

    /// The options of CREATE EXTENSION that also apply to required extensions.
    ///
    /// @param dependents the extensions that wait for this one, the nearest last
    private record Request(@Nullable String schema, boolean cascades, List<String> dependents) {}

    public ExtensionInstaller(CatalogSession session, ScriptRunner runner) {
        this.session = session;
        this.runner = runner;
    }

    public void create(ObjectStatement.CreateExtension statement) {
        String name = statement.name().text();
        if (isSkipped(name, statement.ifNotExists())) {
            return;
        }
        refuseNesting("CREATE");
        Map<String, String> options = new HashMap<>();
        statement
                .options()
                .forEach(each -> options.put(each.name(), each.value() == null ? "" : each.text()));
        install(
                name,
                options.get("version"),
                statement.ifNotExists(),
                new Request(options.get("schema"), options.containsKey("cascade"), List.of()));
    }

    public void update(ObjectStatement.UpdateExtension statement) {
        refuseNesting("ALTER");
        String name = statement.name().text();
        Extensions.require(name, known());
        ExtensionSource source = available(name);
        List<String> path = runner.step(() -> lockUpdatePath(source, statement.version()));
        applyUpdates(source, path, new Request(null, false, List.of()));
    }

    private void install(
            String name, @Nullable String wanted, boolean ifNotExists, Request request) {
        ExtensionSource source = available(name);
        String version = versionOf(source, wanted);
        List<String> path = source.installPath(version);
        if (path.isEmpty()) {
            throw invalid(
                    "extension \"%s\" has no installation script nor update path for version \"%s\""
                            .formatted(name, version));
        }
        ExtensionControl control = source.controlOf(path.getFirst());
        long role = scriptRole(source, control, "create");
        String namespace = schemaFor(name, control, request);
        installRequired(name, control, request);

        boolean isNew =
                runner.step(() -> {
                    if (isSkipped(name, ifNotExists)) {
                        return false;
                    }
                    add(source, control, path.getFirst(), namespace);
                    return true;
                });
        if (isNew) {
            runScript(source, source.scriptFile(null, path.getFirst()), control, role);
            applyUpdates(source, path, request);
        }
    }

    private boolean isSkipped(String name, boolean ifNotExists) {
        if (known().database().extension(name) == null) {
            return false;
        }
        String message = "extension \"" + name + "\" already exists";
        if (!ifNotExists) {
            throw new QuorateException(ErrorCode.DUPLICATE_OBJECT, message);
        }
        session.notice("42710", message + ", skipping");
        return true;
    }

    /// Returns the name of the extension's schema. Creates the one that its control file demands.
    private String schemaFor(String name, ExtensionControl control, Request request) {
        String fixed = control.schema();
        String written = request.schema();
        if (fixed == null) {
            return written == null ? session.creationSchema() : written;
        }
        if (written != null && !written.equals(fixed)) {
            if (AvailableExtension.named(name) == AvailableExtension.PG_CRON) {
                // Its members have their own schema, and dropping another must not remove the jobs.
                session.notice(
                        "00000",
                        "extension \"pg_cron\" is always installed in schema \"pg_catalog\"");
            } else if (!request.cascades()) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "extension \"%s\" must be installed in schema \"%s\""
                                .formatted(name, fixed));
            }
        }
        if (!known().hasNamespace(fixed)) {
            runner.execute("CREATE SCHEMA IF NOT EXISTS " + Identifiers.quote(fixed));
        }
        return fixed;
    }

    /// With CASCADE, installs the missing extensions that a version requires.
    private void installRequired(String name, ExtensionControl control, Request request) {
        for (String required : control.requires()) {
            if (request.cascades() && known().database().extension(required) == null) {
                if (request.dependents().contains(required)) {
                    throw new QuorateException(
                            ErrorCode.INVALID_RECURSION,
                            "cyclic dependency detected between extensions \"%s\" and \"%s\""
                                    .formatted(required, name));
                }
                session.notice("00000", "installing required extension \"" + required + "\"");
                List<String> dependents = new ArrayList<>(request.dependents());
                dependents.add(name);
                install(required, null, true, new Request(request.schema(), true, dependents));
            }
        }
    }

    private void add(
            ExtensionSource source, ExtensionControl control, String version, String namespace) {
        String name = source.name();
        SchemaTransaction changes = session.changes();
        Extension extension =
                name.equals(DatabaseDescriptor.PLPGSQL.name())
                        ? DatabaseDescriptor.PLPGSQL
                        : new Extension(
                                session.newId(), name, Extensions.namespaceOid(namespace, known()));
        Extensions.requireFreeTypeNames(name, namespace, known());
        changes.put(source.isBuiltIn() ? extension : atVersion(extension, version, control));
        if (!source.isBuiltIn() && control.comment() != null) {
            changes.comment(extension.address(), control.comment());
        }
        long owner = session.principal().oid();
        if (owner != RoleDescriptor.SUPERUSER) {
            changes.put(new RightsDescriptor(extension.oid(), owner, null));
        }
    }

    /// Returns the versions from the installed one to the wanted one.
    private List<String> lockUpdatePath(ExtensionSource source, @Nullable String wanted) {
        Extension extension = Extensions.require(source.name(), known());
        if (!source.isBuiltIn()) {
            session.principal().requireOwner(Securable.of(extension, known()));
        }
        String version = versionOf(source, wanted);
        List<String> path = source.updatePath(extension.version(), version);
        if (path.isEmpty()) {
            throw invalid(
                    "extension \"%s\" has no update path from version \"%s\" to version \"%s\""
                            .formatted(source.name(), extension.version(), version));
        }
        if (path.size() == 1) {
            session.notice(
                    "00000",
                    "version \"%s\" of extension \"%s\" is already installed"
                            .formatted(version, source.name()));
        } else {
            session.changes().put(extension);
        }
        return path;
    }

    /// @param path begins with the installed version
    private void applyUpdates(ExtensionSource source, List<String> path, Request request) {
        for (int i = 1; i < path.size(); i++) {
            String version = path.get(i);
            ExtensionControl control = source.controlOf(version);
            long role = scriptRole(source, control, "update");
            installRequired(source.name(), control, request);
            change(source.name(), extension -> atVersion(extension, version, control));
            runScript(source, source.scriptFile(path.get(i - 1), version), control, role);
        }
    }

    private Extension atVersion(Extension extension, String version, ExtensionControl control) {
        control.requires().forEach(this::schemaOfRequired);
        Installation old = extension.installation();
        return extension.with(
                new Installation(
                        version,
                        control.isRelocatable(),
                        control.requires(),
                        old == null ? Map.of() : old.dumped(),
                        old == null ? List.of() : old.initialRights()));
    }

    private String schemaOfRequired(String name) {
        Extension required = known().database().extension(name);
        if (required == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "required extension \"" + name + "\" is not installed")
                    .withHint(
                            "Use CREATE EXTENSION ... CASCADE to install required extensions too.");
        }
        return AvailableExtension.schemaOf(required, known());
    }

    /// Returns the role that runs a script. Throws 42501 if the session's role may not have it run.
    private long scriptRole(ExtensionSource source, ExtensionControl control, String verb) {
        Principal caller = session.principal();
        if (!control.needsSuperuser() || (caller.isSuperuser() && !source.isBuiltIn())) {
            return caller.oid();
        }
        if (caller.isSuperuser()
                || (control.isTrusted()
                        && caller.has(Right.CREATE, Securable.of(known().database())))) {
            return RoleDescriptor.SUPERUSER;
        }
        throw Principal.refusal(
                        "permission denied to %s extension \"%s\"".formatted(verb, source.name()))
                .withHint(
                        "Must %s to %s this extension."
                                .formatted(
                                        control.isTrusted()
                                                ? "have CREATE privilege on current database"
                                                : "be superuser",
                                        verb));
    }

    private void runScript(
            ExtensionSource source, String file, ExtensionControl control, long role) {
        String name = source.name();
        String namespace = schemaOfRequired(name);
        String owner = RoleDirectory.name(known(), session.principal().oid());
        String sql = ScriptText.expand(source, file, control, namespace, owner);
        if (sql.isEmpty()) {
            return;
        }
        // A built-in script qualifies its names. Unless pg_catalog is listed, it is searched first.
        String searchPath =
                source.isBuiltIn()
                        ? SystemSql.SEARCH_PATH
                        : Stream.concat(
                                        Stream.of(namespace),
                                        control.requires().stream()
                                                .map(this::schemaOfRequired)
                                                .filter(each -> !each.equals(Schema.PG_CATALOG)))
                                .map(Identifiers::quote)
                                .collect(Collectors.joining(", ", "", ", pg_temp"));
        RunningScript script =
                new RunningScript(name, source.isBuiltIn(), role, new LinkedHashMap<>());
        try {
            runner.execute(script, sql, searchPath);
        } catch (QuorateException error) {
            throw BodyRunner.within(
                    source.isBuiltIn() ? error : ScriptText.explained(error, name, sql),
                    "extension script file \"" + file + "\"");
        }
        if (!script.dumped().isEmpty()) {
            change(name, extension -> withDumped(extension, script.dumped()));
        }
    }

    private static Extension withDumped(Extension extension, Map<Long, String> added) {
        Installation old =
                Check.present(extension.installation(), "no built-in script marks tables");
        Map<Long, String> dumped = new LinkedHashMap<>(old.dumped());
        dumped.putAll(added);
        dumped.keySet().retainAll(extension.members());
        return extension.with(old.with(dumped, old.initialRights()));
    }

    private void change(String name, UnaryOperator<Extension> change) {
        runner.step(() -> {
            session.changes().put(change.apply(Extensions.require(name, known())));
            return name;
        });
    }

    private ExtensionSource available(String name) {
        ExtensionSource source = ExtensionSource.find(name, known().catalog());
        if (source == null) {
            QuorateException error =
                    new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "extension \"" + name + "\" is not available")
                            .withHint(
                                    "The view pg_available_extensions lists those that are. One that is written in SQL can be added with quorate extension register.");
            throw Workaround.suggest(error, "extension", name);
        }
        return source;
    }

    private static String versionOf(ExtensionSource source, @Nullable String wanted) {
        String version = wanted != null ? wanted : source.control().defaultVersion();
        if (version == null) {
            throw invalid("version to install must be specified");
        }
        return version;
    }

    private void refuseNesting(String verb) {
        if (session.script() != null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "nested " + verb + " EXTENSION is not supported");
        }
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }

    private Schema known() {
        return session.changes().known();
    }
}
