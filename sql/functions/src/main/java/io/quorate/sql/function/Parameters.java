package io.quorate.sql.function;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What calls of a function may say by name or leave out.
///
/// @param names of the parameters, empty where they have none
/// @param defaults of the last parameters, as text
/// @param output the name of the only OUT parameter, which is what a column of FROM is called; null
///     where the function has none or several
public record Parameters(List<String> names, List<String> defaults, @Nullable String output) {
    public static final Parameters NONE = new Parameters(List.of(), List.of(), null);

    /// For each argument of a call the parameter it goes to; null where the call does not fit.
    ///
    /// @param count of the function's parameters
    public int @Nullable [] places(WrittenArguments written, int count) {
        int given = written.types().size();
        if (given > count) {
            return null;
        }
        boolean[] taken = new boolean[count];
        int[] places = new int[given];
        for (int i = 0; i < given; i++) {
            String name = written.names().isEmpty() ? null : written.names().get(i);
            places[i] = name == null ? i : names.indexOf(name);
            if (places[i] < 0 || taken[places[i]]) {
                return null;
            }
            taken[places[i]] = true;
        }
        for (int i = 0; i < count - defaults.size(); i++) {
            if (!taken[i]) {
                return null;
            }
        }
        return places;
    }

    /// The arguments of a call in the order of the parameters, null for those left out.
    public <T> List<@Nullable T> arranged(WrittenArguments written, List<T> arguments, int count) {
        @Nullable Object[] arranged = new Object[count];
        int[] places = places(written, count);
        for (int i = 0; places != null && i < places.length; i++) {
            arranged[places[i]] = arguments.get(i);
        }
        @SuppressWarnings("unchecked")
        List<@Nullable T> list = (List<@Nullable T>) (List<?>) Arrays.asList(arranged);
        return list;
    }
}
