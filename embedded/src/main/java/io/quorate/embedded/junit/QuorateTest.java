package io.quorate.embedded.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Injects a [javax.sql.DataSource] and the [io.quorate.embedded.QuorateCluster] into the parameters of
/// constructors, tests and lifecycle methods.
///
/// All test classes of a run share one cluster, and never run in parallel. Each test gets an empty database, unless a
/// `@BeforeAll` method has asked for one: then the tests of that class share it. They also share the
/// database of a [QuorateUrl] field. Faults are undone after each test.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(QuorateExtension.class)
@ResourceLock("io.quorate.embedded")
public @interface QuorateTest {}
