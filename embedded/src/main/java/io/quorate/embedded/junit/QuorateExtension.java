package io.quorate.embedded.junit;

import io.quorate.embedded.QuorateCluster;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

/// Keeps the cluster in JUnit's root store, and each database in the store of the test or class that asked for it.
/// The database of a [QuorateUrl] field belongs to the root store.
final class QuorateExtension
        implements ParameterResolver,
                BeforeAllCallback,
                TestInstancePreConstructCallback,
                AfterEachCallback,
                AfterAllCallback {
    private static final Namespace NAMESPACE = Namespace.create(QuorateExtension.class);

    private record Database(String name, ExtensionContext owner) {}

    /// Constructors get the database of their test.
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == DataSource.class || type == QuorateCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        QuorateCluster cluster = cluster(context);
        Database database =
                context.getStore(NAMESPACE)
                        .getOrComputeIfAbsent(
                                Database.class, _ -> create(cluster, context), Database.class);
        cluster.use(database.name());
        return parameter.getParameter().getType() == DataSource.class
                ? cluster.dataSource()
                : cluster;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IllegalAccessException {
        injectUrl(context);
    }

    /// A class with one instance for all tests is instantiated before [#beforeAll].
    @Override
    public void preConstructTestInstance(
            TestInstanceFactoryContext factory, ExtensionContext context)
            throws IllegalAccessException {
        injectUrl(context);
    }

    private static void injectUrl(ExtensionContext context) throws IllegalAccessException {
        List<Field> fields =
                AnnotationSupport.findAnnotatedFields(
                        context.getRequiredTestClass(), QuorateUrl.class);
        for (Field field : fields) {
            if (fields.size() > 1
                    || field.getType() != String.class
                    || !ModifierSupport.isStatic(field)
                    || ModifierSupport.isFinal(field)) {
                throw new ExtensionConfigurationException(
                        "@QuorateUrl marks one static String field of a class, which is not final: "
                                + field);
            }
            QuorateCluster cluster = cluster(context);
            ExtensionContext root = context.getRoot();
            Database database =
                    root.getStore(NAMESPACE)
                            .getOrComputeIfAbsent(
                                    field, _ -> create(cluster, root), Database.class);
            context.getStore(NAMESPACE).put(Database.class, database);
            cluster.use(database.name());
            field.setAccessible(true);
            field.set(null, cluster.jdbcUrl());
        }
    }

    private static QuorateCluster cluster(ExtensionContext context) {
        return context.getRoot()
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(
                        QuorateCluster.class, _ -> QuorateCluster.start(), QuorateCluster.class);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        cleanUp(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        cleanUp(context);
    }

    private static Database create(QuorateCluster cluster, ExtensionContext owner) {
        String name = "test_" + UUID.randomUUID().toString().replace("-", "");
        administer(cluster, "CREATE DATABASE " + name);
        return new Database(name, owner);
    }

    private static void cleanUp(ExtensionContext context) {
        Database database = context.getStore(NAMESPACE).get(Database.class, Database.class);
        if (database == null) {
            return;
        }
        QuorateCluster cluster =
                context.getStore(NAMESPACE).get(QuorateCluster.class, QuorateCluster.class);
        cluster.recover();
        if (database.owner() == context) {
            administer(cluster, "DROP DATABASE IF EXISTS " + database.name() + " (FORCE)");
        } else {
            cluster.use(database.name());
        }
    }

    private static void administer(QuorateCluster cluster, String sql) {
        cluster.use(QuorateCluster.DATABASE);
        try (Connection connection = cluster.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException failure) {
            throw new IllegalStateException(sql + " failed", failure);
        }
    }
}
