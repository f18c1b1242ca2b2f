package io.quorate.sql.regex;

import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/// Text that every match of a pattern contains, after its characters are normalized. An index can narrow a search by it.
public final class RequiredText {
    /// Deeper parts of a pattern require nothing.
    private static final int DEPTH_MAX = 24;

    /// A larger set of characters is a wildcard.
    private static final int MEMBERS_MAX = 16;

    private static final int SEVERAL = -1;

    private final IntUnaryOperator normalize;
    private final List<String> parts = new ArrayList<>();
    private final List<List<RequiredText>> choices = new ArrayList<>();
    private final StringBuilder run = new StringBuilder();

    private RequiredText(Term term, IntUnaryOperator normalize, int depth) {
        this.normalize = normalize;
        add(term, depth);
        endRun();
    }

    /// Fails as [Regex#compile] does.
    ///
    /// @param normalize also gives the character that stands for the start or end of a line or of the text, as that of a newline
    public static RequiredText of(String pattern, String flags, IntUnaryOperator normalize) {
        // The result must hold under any collation. Only brackets can narrow a class down to one
        // character.
        boolean isAmbiguous = pattern.contains("[^") && CharClasses.mayAffect(pattern);
        return new RequiredText(
                isAmbiguous
                        ? Term.choice(
                                Stream.of(CharClasses.values())
                                        .map(each -> parse(pattern, flags, each))
                                        .toList())
                        : parse(pattern, flags, CharClasses.DEFAULT),
                normalize,
                0);
    }

    private static Term parse(String pattern, String flags, CharClasses classes) {
        return RegexParser.parse(pattern, RegexOptions.of(flags, classes)).root;
    }

    /// Each of them occurs.
    public List<String> parts() {
        return parts;
    }

    /// Of each, at least one alternative holds.
    public List<List<RequiredText>> choices() {
        return choices;
    }

    private void add(Term term, int depth) {
        Cancellation.step();
        if (depth > DEPTH_MAX) {
            endRun();
            return;
        }
        switch (term.shape) {
            case Term.Chars chars -> add(chars.set());
            case Term.Position position -> add(position.anchor());
            case Term.Lookaround _ -> {}
            case Term.Sequence sequence -> sequence.parts().forEach(part -> add(part, depth + 1));
            case Term.Atomic atomic -> add(atomic.body(), depth + 1);
            case Term.Group group -> add(group.body(), depth + 1);
            case Term.Choice choice -> {
                endRun();
                choices.add(
                        choice.branches().stream()
                                .map(branch -> new RequiredText(branch, normalize, depth + 1))
                                .toList());
            }
            case Term.Repeat repeat -> {
                if (repeat.min() > 0) {
                    add(repeat.body(), depth + 1);
                }
                endRun();
                if (repeat.min() > 0 && repeat.body().shape instanceof Term.Chars last) {
                    add(last.set());
                }
            }
            case Term.BackReference _ -> endRun();
        }
    }

    private void add(Anchor anchor) {
        switch (anchor) {
            case TEXT_START, TEXT_END, LINE_START, LINE_END ->
                    run.appendCodePoint(normalize.applyAsInt('\n'));
            case WORD_START, WORD_END, WORD_BOUNDARY, NO_WORD_BOUNDARY -> {}
        }
    }

    private void add(CharSet set) {
        int character = normalized(set);
        if (character == SEVERAL) {
            endRun();
        } else {
            run.appendCodePoint(character);
        }
    }

    /// The character that all members become.
    private int normalized(CharSet set) {
        int common = SEVERAL;
        int members = 0;
        for (int i = 0; i < set.boundCount(); i += 2) {
            for (int member = set.bound(i); member < set.bound(i + 1); member++) {
                int normal = normalize.applyAsInt(member);
                if (++members > MEMBERS_MAX || (members > 1 && normal != common)) {
                    return SEVERAL;
                }
                common = normal;
            }
        }
        return common;
    }

    private void endRun() {
        if (!run.isEmpty()) {
            parts.add(run.toString());
            run.setLength(0);
        }
    }
}
