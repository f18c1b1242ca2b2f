package io.quorate.sql.function.regex;

import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How long the matches of a regular expression are. `java.util.regex` takes the first way to match that it
/// finds, PostgreSQL the longest of all; or the shortest, where the first quantifier that can choose is a
/// reluctant one. For that all ways are followed at once: an automaton is in a set of states, as in Ken
/// Thompson's search of 1968, and the time grows with the text, not with the number of ways. What the groups
/// hold within the match is left to Java, which gives the first branch that fits where PostgreSQL gives the
/// longest.
final class RegexLength {
    private static final int STATES_MAX = 5_000;
    private static final int TABLE_SIZE = 128;

    /// A part of the expression.
    private sealed interface Node {
        /// Characters that can stand at one place.
        record One(IntPredicate accepted) implements Node {}

        /// A condition for the place itself: an anchor, or a look around.
        record Place(Pattern condition) implements Node {}

        record Sequence(List<Node> parts) implements Node {}

        record Choice(List<Node> branches) implements Node {}

        /// @param most -1 for any number
        /// @param reluctant null for a plain count, which leaves the choice to the part
        record Repeat(Node part, int least, int most, @Nullable Boolean reluctant)
                implements Node {}
    }

    /// A state: it takes a character, looks at the place, or goes on to one or two others at once.
    private sealed interface State {
        record Take(IntPredicate accepted) implements State {}

        record Look(Pattern condition) implements State {}

        /// @param other -1 for none
        record Go(int next, int other) implements State {}

        record Done() implements State {}
    }

    /// What this cannot follow, or not in reasonable space: back references, and counts that are too large.
    private static final class TooHard extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooHard() {
            super("too hard", null, false, false);
        }
    }

    private final State[] program;
    private final boolean shortest;

    private RegexLength(Node whole) {
        shortest = Boolean.TRUE.equals(isReluctant(whole));
        Writer writer = new Writer();
        writer.write(whole);
        writer.add(new State.Done());
        program = writer.states.toArray(State[]::new);
    }

    /// Null where Java's first match is as long as PostgreSQL's, or this cannot tell.
    ///
    /// @param regex in Java's syntax, as [RegexTranslation] writes it
    static @Nullable RegexLength of(Pattern regex) {
        if ((regex.flags() & (Pattern.COMMENTS | Pattern.LITERAL)) != 0) {
            return null;
        }
        try {
            Reader reader = new Reader(regex);
            Node whole = reader.choice();
            return reader.isChoosy ? new RegexLength(whole) : null;
        } catch (TooHard tooHard) {
            return null;
        }
    }

    /// PostgreSQL's rule, 9.7.3.5: null where there is nothing to choose.
    private static @Nullable Boolean isReluctant(Node node) {
        return switch (node) {
            case Node.One _, Node.Place _ -> null;
            case Node.Choice _ -> false;
            case Node.Repeat repeat ->
                    repeat.reluctant() == null ? isReluctant(repeat.part()) : repeat.reluctant();
            case Node.Sequence sequence -> {
                for (Node part : sequence.parts()) {
                    Boolean reluctant = isReluctant(part);
                    if (reluctant != null) {
                        yield reluctant;
                    }
                }
                yield null;
            }
        };
    }

    /// Makes states of the expression.
    private static final class Writer {
        private final List<State> states = new ArrayList<>();

        int add(State state) {
            if (states.size() >= STATES_MAX) {
                throw new TooHard();
            }
            states.add(state);
            return states.size() - 1;
        }

        /// Adds the states of a part; what follows it comes right behind.
        void write(Node node) {
            switch (node) {
                case Node.One one -> add(new State.Take(one.accepted()));
                case Node.Place place -> add(new State.Look(place.condition()));
                case Node.Sequence sequence -> sequence.parts().forEach(this::write);
                case Node.Choice choice -> {
                    List<Integer> ends = new ArrayList<>();
                    for (Node branch : choice.branches().subList(0, choice.branches().size() - 1)) {
                        int fork = add(new State.Done());
                        write(branch);
                        ends.add(add(new State.Done()));
                        states.set(fork, new State.Go(fork + 1, states.size()));
                    }
                    write(choice.branches().getLast());
                    ends.forEach(end -> states.set(end, new State.Go(states.size(), -1)));
                }
                case Node.Repeat repeat -> {
                    for (int i = 0; i < repeat.least(); i++) {
                        write(repeat.part());
                    }
                    if (repeat.most() < 0) {
                        int fork = add(new State.Done());
                        write(repeat.part());
                        add(new State.Go(fork, -1));
                        states.set(fork, new State.Go(fork + 1, states.size()));
                    }
                    for (int i = repeat.least(); i < repeat.most(); i++) {
                        int fork = add(new State.Done());
                        write(repeat.part());
                        states.set(fork, new State.Go(fork + 1, states.size()));
                    }
                }
            }
        }
    }

    Run over(String text) {
        return new Run(text);
    }

    /// The states that are reached, at one place of a text after the other.
    final class Run {
        private final String text;
        private int[] reached = new int[program.length];
        private int[] before = new int[program.length];
        private int[] open = new int[program.length + 1];
        private int count;
        private final BitSet seen = new BitSet(program.length);

        private Run(String text) {
            this.text = text;
        }

        /// Where the match ends that begins at `start`; -1 if none does.
        int end(int start) {
            count = 0;
            seen.clear();
            enter(0, start);
            int end = -1;
            int position = start;
            while (count > 0) {
                if (seen.get(program.length - 1)) {
                    end = position;
                    if (shortest) {
                        return end;
                    }
                }
                if (position == text.length()) {
                    return end;
                }
                int c = text.codePointAt(position);
                position += Character.charCount(c);
                take(c, position);
                Cancellation.step();
            }
            return end;
        }

        private void take(int c, int position) {
            int[] from = reached;
            int fromCount = count;
            reached = before;
            before = from;
            count = 0;
            seen.clear();
            for (int i = 0; i < fromCount; i++) {
                if (program[from[i]] instanceof State.Take one && one.accepted().test(c)) {
                    enter(from[i] + 1, position);
                }
            }
        }

        private void enter(int first, int position) {
            open[0] = first;
            int openCount = 1;
            while (openCount > 0) {
                int state = open[--openCount];
                if (seen.get(state)) {
                    continue;
                }
                seen.set(state);
                if (openCount + 2 > open.length) {
                    open = Arrays.copyOf(open, 2 * open.length + 2);
                }
                switch (program[state]) {
                    case State.Take _, State.Done _ -> reached[count++] = state;
                    case State.Look look -> {
                        if (holds(look.condition(), position)) {
                            open[openCount++] = state + 1;
                        }
                    }
                    case State.Go go -> {
                        open[openCount++] = go.next();
                        if (go.other() >= 0) {
                            open[openCount++] = go.other();
                        }
                    }
                }
            }
        }

        private boolean holds(Pattern condition, int position) {
            return condition
                    .matcher(text)
                    .useTransparentBounds(true)
                    .useAnchoringBounds(false)
                    .region(position, text.length())
                    .lookingAt();
        }
    }

    /// Reads Java's syntax, as far as [RegexTranslation] uses it.
    private static final class Reader {
        private static final Pattern COUNT = Pattern.compile("\\{(\\d+)(,?)(\\d*)}");

        private final String source;
        private final int flags;
        private int position;

        /// Whether the first match need not be the longest.
        private boolean isChoosy;

        Reader(Pattern regex) {
            source = regex.pattern();
            flags = regex.flags();
        }

        Node choice() {
            List<Node> branches = new ArrayList<>(List.of(sequence()));
            while (accept("|")) {
                isChoosy = true;
                branches.add(sequence());
            }
            return branches.size() == 1 ? branches.getFirst() : new Node.Choice(branches);
        }

        private Node sequence() {
            List<Node> parts = new ArrayList<>();
            while (position < source.length()
                    && source.charAt(position) != '|'
                    && source.charAt(position) != ')') {
                parts.add(quantified());
            }
            return new Node.Sequence(parts);
        }

        private Node quantified() {
            Node atom = atom();
            while (position < source.length()) {
                int least = 0;
                int most = -1;
                boolean isCount = false;
                if (accept("+")) {
                    least = 1;
                } else if (accept("?")) {
                    most = 1;
                } else if (!accept("*")) {
                    Matcher count = COUNT.matcher(source).region(position, source.length());
                    if (!count.lookingAt()) {
                        break;
                    }
                    position = count.end();
                    least = number(count.group(1));
                    isCount = count.group(2).isEmpty();
                    most = isCount ? least : count.group(3).isEmpty() ? -1 : number(count.group(3));
                }
                boolean reluctant = accept("?");
                isChoosy |= reluctant || !(atom instanceof Node.One);
                atom = new Node.Repeat(atom, least, most, isCount ? null : reluctant);
            }
            return atom;
        }

        private static int number(String digits) {
            if (digits.length() > 4) {
                throw new TooHard();
            }
            return Integer.parseInt(digits);
        }

        private Node atom() {
            int start = position;
            if (accept("(")) {
                if (accept("?=") || accept("?!") || accept("?<=") || accept("?<!")) {
                    choice();
                    accept(")");
                    return new Node.Place(part(start));
                }
                if (!accept("?:") && accept("?")) {
                    throw new TooHard();
                }
                Node inner = choice();
                accept(")");
                return inner;
            }
            char c = source.charAt(position);
            if (c == '[') {
                bracket();
            } else if (c == '\\') {
                char escaped = source.charAt(position + 1);
                if (escaped >= '1' && escaped <= '9') {
                    throw new TooHard();
                }
                escape();
                if ("bBAzZ".indexOf(escaped) >= 0) {
                    return new Node.Place(part(start));
                }
            } else {
                position += Character.charCount(source.codePointAt(position));
            }
            return one(part(start));
        }

        private void escape() {
            char escaped = source.charAt(position + 1);
            position += 2;
            switch (escaped) {
                case 'x', 'p', 'P' -> {
                    int end = source.startsWith("{", position) ? source.indexOf('}', position) : -1;
                    position = end >= 0 ? end + 1 : position + 2;
                }
                case 'u' -> position += 4;
                case 'c' -> position++;
                default -> {}
            }
        }

        private void bracket() {
            position++;
            while (source.charAt(position) != ']') {
                if (source.charAt(position) == '\\') {
                    escape();
                } else {
                    position++;
                }
            }
            position++;
        }

        private Pattern part(int start) {
            return Pattern.compile(source.substring(start, position), flags);
        }

        private static Node.One one(Pattern characters) {
            String itself = characters.pattern();
            if (itself.length() == 1
                    && !itself.equals(".")
                    && (characters.flags() & Pattern.CASE_INSENSITIVE) == 0) {
                return new Node.One(c -> c == itself.charAt(0));
            }
            BitSet usual = new BitSet(TABLE_SIZE);
            for (int c = 0; c < TABLE_SIZE; c++) {
                usual.set(c, characters.matcher(Character.toString(c)).matches());
            }
            return new Node.One(c ->
                    c < TABLE_SIZE
                            ? usual.get(c)
                            : characters.matcher(Character.toString(c)).matches());
        }

        private boolean accept(String text) {
            boolean found = source.startsWith(text, position);
            position += found ? text.length() : 0;
            return found;
        }
    }
}
