package io.quorate.sql.immutable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The texts of the values that built-ins are called with. `inputs.txt` describes its own format.
final class FixedInputs {
    /// The most calls of one signature. More combinations than this are sampled.
    private static final int CALLS_MAX = 500;

    private static final Pattern VALUE = Pattern.compile("`([^`]*)`");

    private final Map<String, List<String>> byType = new LinkedHashMap<>();
    private final List<ForArgument> forArguments = new ArrayList<>();

    /// @param argument matches `function/position:type`
    private record ForArgument(Pattern argument, List<String> values) {}

    FixedInputs(Path file) throws IOException {
        for (String entry : Files.readString(file).split("\n(?! )", -1)) {
            if (entry.isBlank() || entry.startsWith("#")) {
                continue;
            }
            List<String> values = VALUE.matcher(entry).results().map(m -> m.group(1)).toList();
            for (String key : entry.substring(0, entry.indexOf('`')).strip().split("\\s+", -1)) {
                if (key.contains("/")) {
                    forArguments.add(new ForArgument(Pattern.compile(key), values));
                } else {
                    byType.put(key, values);
                }
            }
        }
    }

    boolean has(String type) {
        return byType.containsKey(type);
    }

    List<String> of(String type) {
        List<String> values = byType.get(type);
        if (values == null) {
            throw new AssertionError("add values of the type " + type + " to inputs.txt");
        }
        return values;
    }

    /// Returns the values for each argument of a function.
    List<List<String>> of(String function, List<String> types) {
        List<List<String>> arguments = new ArrayList<>();
        for (String type : types) {
            String argument = function + "/" + (arguments.size() + 1) + ":" + type;
            arguments.add(
                    forArguments.stream()
                            .filter(each -> each.argument().matcher(argument).matches())
                            .map(ForArgument::values)
                            .findFirst()
                            .orElseGet(() -> of(type)));
        }
        return arguments;
    }

    /// Combines the values of the arguments into calls, and adds calls with NULL for each argument.
    static List<@Nullable Object[]> calls(List<? extends List<?>> arguments) {
        long combinations = arguments.stream().mapToLong(List::size).reduce(1, Math::multiplyExact);
        // The specification of Random fixes its algorithm.
        Random random = new Random(1);
        List<@Nullable Object[]> calls = new ArrayList<>();
        for (int i = 0; i < Math.min(combinations, CALLS_MAX); i++) {
            long rest = combinations > CALLS_MAX ? (random.nextLong() >>> 1) : i;
            @Nullable Object[] call = new Object[arguments.size()];
            for (int position = 0; position < call.length; position++) {
                List<?> values = arguments.get(position);
                call[position] = values.get((int) (rest % values.size()));
                rest /= values.size();
            }
            calls.add(call);
        }
        List<@Nullable Object[]> models = List.of(calls.getFirst(), calls.getLast());
        for (int position = 0; position < arguments.size(); position++) {
            for (@Nullable Object[] model : models) {
                @Nullable Object[] call = model.clone();
                call[position] = null;
                calls.add(call);
            }
        }
        calls.add(new Object[arguments.size()]);
        return calls;
    }
}
