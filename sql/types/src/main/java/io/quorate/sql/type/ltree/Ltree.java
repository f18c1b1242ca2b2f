package io.quorate.sql.type.ltree;

import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A path of labels, from the root of a tree. It may be empty.
public record Ltree(List<String> labels) implements TypedValue, ValueSize.Sized {
    public static final int LEVELS_MAX = 65_535;
    private static final long LABEL_OVERHEAD_BYTES = 48;

    public Ltree {
        LabelScanner.requireAtMost(LEVELS_MAX, labels.size(), "ltree levels");
        labels = List.copyOf(labels);
    }

    public static Ltree parse(String text) {
        LabelScanner in = new LabelScanner(ExtensionTypes.LTREE, text);
        List<String> labels = new ArrayList<>();
        while (!in.isAtEnd()) {
            if (!labels.isEmpty()) {
                in.expect('.');
            }
            labels.add(in.label());
            LabelScanner.requireAtMost(LEVELS_MAX, labels.size(), "ltree labels");
        }
        return new Ltree(labels);
    }

    public int levels() {
        return labels.size();
    }

    /// A path is its own ancestor too.
    public boolean isAncestorOf(Ltree other) {
        return commonLevels(other) == levels();
    }

    /// The length of the longest common prefix.
    public int commonLevels(Ltree other) {
        int count = 0;
        while (count < levels()
                && count < other.levels()
                && labels.get(count).equals(other.labels.get(count))) {
            count++;
        }
        return count;
    }

    public Ltree concat(Ltree other) {
        Ltree joined = new Ltree(Stream.concat(labels.stream(), other.labels.stream()).toList());
        ValueSize.check(joined.characters());
        return joined;
    }

    /// Whether an `ltxtquery` holds for the labels of this path.
    public boolean satisfies(WordQuery<?> query) {
        return query.matches(word -> labels.stream().anyMatch(((LabelPattern) word)::matches));
    }

    @Override
    public SqlType type() {
        return ExtensionTypes.LTREE;
    }

    @Override
    public long heapBytes() {
        return LABEL_OVERHEAD_BYTES * (levels() + 1) + 2 * characters();
    }

    private long characters() {
        long count = 0;
        for (String label : labels) {
            count += label.length() + 1;
        }
        return count;
    }

    @Override
    public String toString() {
        return String.join(".", labels);
    }
}
