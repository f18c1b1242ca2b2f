package io.quorate.tests.cluster.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The commands of a guide, and the output that it shows for them.
///
/// In a `console` block, a command follows `$ `. It is one line, a function or a line with a here-document. The lines up
/// to the next command are its output. HTML comments directly before a block say how to treat it:
///
/// - `varies: REGEX` leaves the matches out of the comparison, as for times and sizes.
/// - `eventually` repeats each command until its output is right.
/// - `file: NAME` saves the block, which may be in any language, for the commands to use.
record Guide(Path page, String text, List<Step> steps, Map<String, String> files) {
    private static final Pattern BLOCK =
            Pattern.compile(
                    "(?ms)(?<notes>(?:^<!--[^\n]*\n)*)^```(?<language>\\w*)\n(?<body>.*?)^```$");
    private static final Pattern NOTE = Pattern.compile("<!-- (\\w+)(?:: (.*))? -->");
    private static final String FUNCTION = "[^\n]*\\{\n.*?^  }\n";
    private static final String HERE_DOCUMENT = "[^\n]*<<'SQL'\n.*?^SQL\n";
    private static final Pattern STEP =
            Pattern.compile(
                    "(?ms)^\\$ (?<command>%s|%s|[^\n]*\n)(?<output>.*?)(?=^\\$ |\\z)"
                            .formatted(FUNCTION, HERE_DOCUMENT));

    /// @param offset where the output begins in the page
    record Step(String command, String output, int offset, Pattern varying, boolean isRepeated) {
        boolean accepts(String actual) {
            return comparable(actual).equals(comparable(output));
        }

        /// Removes the varying parts, and the padding that depends on them.
        String comparable(String printed) {
            return varying.matcher(printed)
                    .replaceAll("")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .map(line -> line.strip().replaceAll(" +", " "))
                    .collect(Collectors.joining("\n"));
        }
    }

    static Guide read(Path page) throws IOException {
        String text = Files.readString(page);
        List<Step> steps = new ArrayList<>();
        Map<String, String> files = new HashMap<>();
        for (MatchResult block : BLOCK.matcher(text).results().toList()) {
            Map<String, String> notes = new HashMap<>();
            NOTE.matcher(block.group("notes"))
                    .results()
                    .forEach(note -> notes.put(note.group(1), note.group(2)));
            if (notes.containsKey("file")) {
                files.put(notes.get("file"), block.group("body"));
                continue;
            }
            if (!block.group("language").equals("console")
                    || !block.group("body").startsWith("$ ")) {
                throw new AssertionError(
                        page + " has a block that would not run:\n" + block.group());
            }
            Pattern varying = Pattern.compile(notes.getOrDefault("varies", ""), Pattern.MULTILINE);
            Matcher step = STEP.matcher(text).region(block.start("body"), block.end("body"));
            while (step.find()) {
                steps.add(
                        new Step(
                                step.group("command"),
                                step.group("output"),
                                step.start("output"),
                                varying,
                                notes.containsKey("eventually")));
            }
        }
        return new Guide(page, text, steps, files);
    }

    /// Writes the page with other output for some of its steps.
    void rewrite(Map<Step, String> outputs) throws IOException {
        StringBuilder changed = new StringBuilder(text);
        for (Step step : steps.reversed()) {
            changed.replace(
                    step.offset(),
                    step.offset() + step.output().length(),
                    outputs.getOrDefault(step, step.output()));
        }
        Files.writeString(page, changed);
    }
}
