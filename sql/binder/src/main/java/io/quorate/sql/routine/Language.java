package io.quorate.sql.routine;

import io.quorate.sql.nested.BodyRunner;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks and runs the bodies of one language. Shared by all sessions; what it keeps of a body goes into
/// [BodyRunner#cached], with the [TypedRoutine] as the key.
///
/// Arguments are the values of the input parameters, in order. They meet their domains, and none is null if the routine is
/// strict. Results must be of [TypedRoutine#result] and meet its domain. A row is a list of
/// [io.quorate.sql.type.TypedDatum], and `void` is the empty string or null.
public interface Language {
    /// Throws what CREATE refuses the body with. Polymorphic types are still unresolved.
    void validate(TypedRoutine routine, BodyRunner runner);

    /// For a procedure, or a function that returns one value.
    @Nullable Object call(TypedRoutine routine, @Nullable Object[] arguments, BodyRunner runner);

    /// For a function that returns a set.
    void callForSet(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            Consumer<@Nullable Object> results);
}
