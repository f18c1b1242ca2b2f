package io.quorate.sql.catalog.store;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.ExtensionPackage;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import io.quorate.sql.version.RequiredVersion;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps descriptors out of the catalog until every node can read them. Schema changes and restores share these checks,
/// which throw 0A000. The binder checks the functions of stored SQL.
public final class CatalogVersions {
    /// A constant in bound SQL, up to the oid of its type.
    private static final Pattern CONSTANT = Pattern.compile("pg_bound\\.constant\\((\\d{1,9}),");

    private final RequiredVersion required;

    private CatalogVersions(RequiredVersion required) {
        this.required = required;
    }

    public static void check(Catalog catalog, int clusterVersion) {
        RequiredVersion.check(clusterVersion, required -> over(catalog, required).add(catalog));
    }

    public static void check(CatalogObject object, Catalog catalog, int clusterVersion) {
        RequiredVersion.check(
                clusterVersion, required -> over(catalog, required).addObject(object));
    }

    private static CatalogVersions over(Catalog catalog, RequiredVersion required) {
        required.includeRowTypes(catalog::rowTypeSince);
        return new CatalogVersions(required);
    }

    private void add(Catalog catalog) {
        for (DatabaseDescriptor database : catalog.databases()) {

            database.embedded().forEach(this::addObject);
        }
        for (SchemaObjects objects : catalog.scopes().values()) {
            objects.all().forEach(this::addObject);
        }
    }

    private void addObject(CatalogObject object) {
        switch (object) {
            case TableDescriptor table -> add(table);
            case ViewDescriptor view -> add(view);
            case TypeDescriptor type -> add(type);
            case RoutineDescriptor routine -> add(routine);
            case DatabaseDescriptor.Extension extension -> add(AvailableExtension.of(extension));
            case ExtensionPackage _ -> add(ClusterFeature.REGISTERED_EXTENSIONS);
            default -> {}
        }
    }

    private void add(TableDescriptor table) {
        for (ColumnDescriptor column : table.columns()) {
            required.add(column.type());
            addConstants(column.expressionSql());
        }
        table.checks().forEach(check -> addConstants(check.expressionSql()));
        table.secondary().forEach(this::add);
        for (TriggerDescriptor trigger : table.triggers()) {
            BuiltInTrigger function = BuiltInTrigger.of(trigger);
            if (function != null) {
                required.add(BuiltIn.FUNCTION.since(function.oid()), function.sqlName());
            }
        }
        if (table.query() != null) {
            addConstants(table.query().definition().sql());
        }
    }

    private void add(IndexDescriptor index) {
        if (index.attribute(IndexAttribute.DeclaredMethod.class) != null) {
            add(ClusterFeature.DECLARED_METHODS);
        }
        if (index.attribute(IndexAttribute.Adjacency.class) != null) {
            add(ClusterFeature.ADJACENT_EXCLUSIONS);
        }
        if (index.method() == AccessMethod.INVERTED && !index.includedIds().isEmpty()) {
            add(ClusterFeature.INVERTED_INCLUDES);
        }
    }

    private void add(ClusterFeature feature) {
        required.add(feature.since(), feature.description());
    }

    private void add(ViewDescriptor view) {
        add(view.asTable());
        addConstants(view.query().sql());
    }

    private void add(TypeDescriptor type) {
        required.add(type.type());
        if (type instanceof TypeDescriptor.DomainType domain) {
            addConstants(domain.defaultSql());
            domain.checks().forEach(check -> addConstants(check.expressionSql()));
        }
    }

    private void add(RoutineDescriptor routine) {
        addType(routine.typeOid());
        routine.parameters().forEach(parameter -> addType(parameter.typeOid()));
        if (routine.body() instanceof RoutineDescriptor.Aggregation steps) {
            addType(steps.typeOid());
            for (long function :
                    List.of(
                            steps.transitionFunction(),
                            steps.finalFunction(),
                            steps.combineFunction())) {
                required.add(
                        BuiltIn.FUNCTION.since(function),
                        "a support function of " + routine.name());
            }
        }
    }

    /// @param extension null for a registered one
    private void add(@Nullable AvailableExtension extension) {
        if (extension == null) {
            add(ClusterFeature.REGISTERED_EXTENSIONS);
            return;
        }
        required.add(
                BuiltIn.EXTENSION.since(extension.sqlName()),
                "extension \"" + extension.sqlName() + "\"");
    }

    private void addConstants(@Nullable String sql) {
        if (sql != null) {
            CONSTANT.matcher(sql)
                    .results()
                    .forEach(constant -> addType(Long.parseLong(constant.group(1))));
        }
    }

    private void addType(long oid) {
        required.addRowType(oid);
        SqlType type = Types.byOid((int) oid);
        if (type != null) {
            required.add(type);
        }
    }
}
