package io.quorate.sql.session.prepared;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameters of a statement that is parsed and run in one exchange.
///
/// A schema change can come between the Parse and the run where the statement holds no lock: it is
/// a query that cannot write, or it runs again after a deadlock. The new plan then infers the types
/// of the parameters again, and the values are read again from their text. An old type could cut a
/// value without an error, as `date` does with the time of a `timestamp`.
///
/// @param parsedTypes the types that the Parse gave the parameters, on which later runs rely
/// @param values those of the statement's portal, which [#readAgain] replaces
record FirstRun(
        List<SqlType> parsedTypes,
        List<@Nullable ByteSlice> sent,
        boolean[] binary,
        @Nullable Object[] values) {

    /// Returns the types that a new plan must keep: the declared ones, and those of binary values.
    DeclaredParameters fixedTypes(DeclaredParameters declared) {
        List<@Nullable SqlType> types = new ArrayList<>();
        for (int i = 0; i < parsedTypes.size(); i++) {
            boolean isDeclared = i < declared.types().size() && declared.types().get(i) != null;
            types.add(isDeclared || binary[i] ? parsedTypes.get(i) : null);
        }
        return declared.withTypes(types);
    }

    /// Reads the values whose types differ between two plans.
    void readAgain(List<SqlType> before, List<SqlType> after, SessionFormat format) {
        @Nullable Object[] decoded = ParameterValues.decode(after, sent, binary, format);
        for (int i = 0; i < decoded.length; i++) {
            if (!before.get(i).equals(after.get(i))) {
                values[i] = decoded[i];
            }
        }
    }
}
