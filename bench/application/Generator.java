import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fills templates with seeded values. `$[MIN MAX text]$` repeats the text, with commas between. A
/// placeholder is `${source | step | ...}`.
///
/// Sources:
///
/// - `int MIN MAX`, `random` (63 bits), `money`, `row` (the number of the row being loaded).
/// - `any TABLE`, `skewed TABLE`: a row number. Of skewed ones, half are in the first eighth.
/// - `uuids TABLE MAX`: an array of keys.
/// - `text MIN MAX`: words of that total length. `json MIN MAX`: a document with such a text.
/// - `pick a*9 b`: a weighted choice.
/// - A name given by `as`.
///
/// Steps: `uuid`, `time` (from minutes), `plus N`, `div N`, `format PATTERN`, `as NAME`, and lastly
/// `inline`, which makes the value part of the statement's text in both modes.
final class Generator {
    private static final Pattern LIST = Pattern.compile("\\$\\[(\\d+) (\\d+) (.*?)]\\$");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");
    private static final OffsetDateTime EPOCH = OffsetDateTime.parse("2025-01-01T00:00:07.125Z");
    private static final List<String> WORDS = vocabulary();

    private final Workload workload;
    private final SplittableRandom random;
    private final Map<String, Object> named = new HashMap<>();

    Generator(Workload workload, long seed) {
        this.workload = workload;
        this.random = new SplittableRandom(seed);
    }

    List<Object> row(Workload.Table table, long number) {
        named.put("row", number);
        return fill(table.template()).values();
    }

    List<Sql> statements(Workload.Kind kind) {
        return fillAll(kind.templates());
    }

    List<Sql> fillAll(List<String> templates) {
        return templates.stream().map(this::fill).toList();
    }

    private Sql fill(String template) {
        String expanded =
                LIST.matcher(template)
                        .replaceAll(list ->
                                Matcher.quoteReplacement(
                                        String.join(
                                                ", ",
                                                Collections.nCopies(
                                                        between(list.group(1), list.group(2)),
                                                        list.group(3)))));
        List<Object> values = new ArrayList<>();
        String text =
                PLACEHOLDER.matcher(expanded).replaceAll(match -> place(match.group(1), values));
        return new Sql(text, values);
    }

    private String place(String placeholder, List<Object> values) {
        String[] steps = placeholder.split("\\|");
        Object value = source(steps[0].strip().split(" "));
        for (int i = 1; i < steps.length; i++) {
            String[] words = steps[i].strip().split(" ");
            switch (words[0]) {
                case "uuid" -> value = uuid(((Number) value).longValue());
                case "time" -> value = EPOCH.plusMinutes(((Number) value).longValue());
                case "plus" -> value = ((Number) value).longValue() + Long.parseLong(words[1]);
                case "div" -> value = ((Number) value).longValue() / Long.parseLong(words[1]);
                case "format" -> value = String.format(Locale.ROOT, words[1], value);
                case "as" -> named.put(words[1], value);
                case "inline" -> {
                    return Matcher.quoteReplacement(value.toString());
                }
                default -> throw new IllegalArgumentException("unknown step in " + placeholder);
            }
        }
        values.add(value);
        return "?";
    }

    private Object source(String[] words) {
        return switch (words[0]) {
            case "int" -> between(words[1], words[2]);
            case "random" -> random.nextLong(Long.MAX_VALUE);
            case "money" -> BigDecimal.valueOf(random.nextInt(100, 100_000), 2);
            case "any" -> 1 + random.nextLong(rows(words[1]));
            case "skewed" -> 1 + (long) (Math.pow(random.nextDouble(), 3) * rows(words[1]));
            case "uuids" ->
                    random.longs(between("1", words[2]), 1, rows(words[1]) + 1)
                            .mapToObj(Generator::uuid)
                            .toArray(UUID[]::new);
            case "text" -> text(between(words[1], words[2]));
            case "json" -> json(between(words[1], words[2]));
            case "pick" -> pick(Arrays.asList(words).subList(1, words.length));
            default -> {
                Object value = named.get(words[0]);
                if (value == null) {
                    throw new IllegalArgumentException("unknown source " + words[0]);
                }
                yield value;
            }
        };
    }

    private long rows(String name) {
        Workload.Table table = workload.tables().get(name);
        if (table == null) {
            throw new IllegalArgumentException("unknown table " + name);
        }
        return table.rows();
    }

    private int between(String min, String max) {
        return random.nextInt(Integer.parseInt(min), Integer.parseInt(max) + 1);
    }

    private String pick(List<String> choices) {
        String picked = "";
        int total = 0;
        for (String choice : choices) {
            String[] parts = choice.split("\\*");
            int weight = parts.length == 1 ? 1 : Integer.parseInt(parts[1]);
            total += weight;
            if (random.nextInt(total) < weight) {
                picked = parts[0];
            }
        }
        return picked;
    }

    private String json(int textLength) {
        return "{\"region\": \"region-"
                + random.nextInt(1, 51)
                + "\", \"verified\": "
                + random.nextBoolean()
                + ", \"tags\": [\"tag-"
                + random.nextInt(1, 11)
                + "\", \"tag-"
                + random.nextInt(1, 101)
                + "\"], \"details\": {\"score\": "
                + random.nextInt(1000)
                + ", \"remark\": \""
                + text(textLength)
                + "\"}}";
    }

    private String text(int length) {
        var text = new StringBuilder();
        while (text.length() < length) {
            text.append(WORDS.get(random.nextInt(WORDS.size()))).append(' ');
        }
        return text.substring(0, length);
    }

    private static UUID uuid(long number) {
        var bits = new SplittableRandom(number);
        return new UUID(bits.nextLong(), bits.nextLong());
    }

    /// Random words, too many for a storage block to compress well. A few have an apostrophe or a
    /// character outside ASCII.
    private static List<String> vocabulary() {
        var random = new SplittableRandom(0);
        List<String> words = new ArrayList<>();
        for (int i = 0; i < 8192; i++) {
            var word = new StringBuilder();
            random.ints(random.nextInt(4, 11), 'a', 'z' + 1).forEach(word::appendCodePoint);
            words.add(word + (i % 512 == 0 ? "…" : i % 128 == 0 ? "'s" : ""));
        }
        return List.copyOf(words);
    }
}
