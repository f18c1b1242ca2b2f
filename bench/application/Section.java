import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// A part of a workload file: the words of its heading, and its text on one line without comments.
record Section(List<String> heading, String body) {
    private static final Pattern STATEMENT = Pattern.compile("(?:\\$\\$.*?\\$\\$|[^;$]++|\\$)+");
    private static final Pattern SIZE = Pattern.compile("~(\\d+)");

    /// A heading is a comment line whose start matches the regular expression `headings`.
    static List<Section> read(Path file, String headings) throws IOException {
        return Arrays.stream(Files.readString(file).split("\n-- (?=" + headings + ")"))
                .skip(1)
                .map(Section::parse)
                .toList();
    }

    /// Replaces each size, such as `~5000`, by its quotient with `shrink`.
    Section withSizes(int shrink) {
        UnaryOperator<String> divide =
                text ->
                        SIZE.matcher(text)
                                .replaceAll(size -> "" + Integer.parseInt(size.group(1)) / shrink);
        return new Section(heading.stream().map(divide).toList(), divide.apply(body));
    }

    String type() {
        return heading.getFirst();
    }

    /// Splits the text at semicolons outside `$$` quotes.
    List<String> statements() {
        return STATEMENT.matcher(body).results().map(match -> match.group().strip()).toList();
    }

    private static Section parse(String text) {
        String[] parts = text.split("\n", 2);
        String body = parts[1].replaceAll("(?m)^--.*", "").replaceAll("\\s+", " ").strip();
        return new Section(List.of(parts[0].split(" ")), body);
    }
}
