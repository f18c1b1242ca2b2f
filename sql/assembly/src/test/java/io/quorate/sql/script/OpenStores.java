package io.quorate.sql.script;

import io.quorate.common.internal.Components;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/// Stops each [LoneNode] when the test or test class that created it ends. JUnit loads this
/// extension as a service, and runs one test at a time.
public final class OpenStores
        implements BeforeAllCallback, TestInstancePreConstructCallback, BeforeEachCallback {
    /// The running class and test, the innermost last.
    private static final Deque<Components> SCOPES = new ConcurrentLinkedDeque<>();

    /// Outside JUnit it does nothing, and the node's threads end with the process.
    static void stopAfterTest(Runnable stop) {
        Components scope = SCOPES.peekLast();
        if (scope != null) {
            scope.onStop(stop);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void preConstructTestInstance(
            TestInstanceFactoryContext factory, ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    private static void enter(ExtensionContext context) {
        Components scope = new Components();
        SCOPES.addLast(scope);
        AutoCloseable leave =
                () -> {
                    SCOPES.remove(scope);
                    scope.stop();
                };
        context.getStore(ExtensionContext.Namespace.create(OpenStores.class)).put(scope, leave);
    }
}
