package io.quorate.embedded.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a static `String` field of a [QuorateTest] class. The field gets the JDBC URL of a database
/// before the first test instance is created, so a static method such as Spring's
/// `@DynamicPropertySource` can read it.
///
/// The tests of the class and of its subclasses share that database. It lasts until the end of the
/// run, as an application context that Spring caches does.
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
public @interface QuorateUrl {}
