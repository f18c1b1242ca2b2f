package io.quorate.sql.regex;

import io.quorate.sql.regex.Anchor.Neighbor;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The deterministic form of a [Program], built one transition at a time.
///
/// An anchor depends on the next character, so whether a match ends at a position is known only from the transition
/// that leaves it: see [State#followsMatch].
///
/// Threads share it without locks. States have only final fields, and their tables are caches: a thread that misses
/// another's write computes an equal transition again.
final class Dfa {
    /// Transitions on later symbols are computed each time.
    private static final int TABLE_SIZE_MAX = 512;

    private static final int STATE_BYTES = 160;
    private static final int NEIGHBORS = Neighbor.values().length;

    enum Mode {
        /// Finds the ends of the matches that start where the scan does.
        FORWARD,
        /// Finds the starts of the matches that end where the scan starts.
        BACKWARD,
        /// Finds the ends of all matches.
        FORWARD_ANYWHERE,
        /// Finds the starts of all matches.
        BACKWARD_ANYWHERE;

        boolean isBackward() {
            return this == BACKWARD || this == BACKWARD_ANYWHERE;
        }

        boolean isAnywhere() {
            return this == FORWARD_ANYWHERE || this == BACKWARD_ANYWHERE;
        }
    }

    /// What identifies a state.
    ///
    /// @param instructions where the NFA continues, ascending
    /// @param previous the character that was read last
    record Kernel(int[] instructions, Neighbor previous, boolean followsMatch) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Kernel kernel
                    && previous == kernel.previous
                    && followsMatch == kernel.followsMatch
                    && Arrays.equals(instructions, kernel.instructions);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(instructions)
                    + 2 * previous.ordinal()
                    + (followsMatch ? 1 : 0);
        }
    }

    /// An entry of a transition table.
    sealed interface Target {}

    /// The transition depends on a lookaround.
    ///
    /// @param outcomes for false and for true
    record Decision(Term.Lookaround condition, @Nullable Target[] outcomes) implements Target {}

    static final class State implements Target {
        final Kernel kernel;

        /// Whether a match ended before the character that led here.
        final boolean followsMatch;

        /// No further match is possible.
        final boolean isDead;

        /// By symbol.
        final @Nullable Target[] table;

        private State(Kernel kernel, int symbols) {
            this.kernel = kernel;
            this.followsMatch = kernel.followsMatch();
            this.isDead = kernel.instructions().length == 0;
            this.table = new Target[symbols];
        }
    }

    final Mode mode;
    private final Program program;
    private final Alphabet alphabet;
    private final CacheBudget budget;
    private final int tableSize;
    private final Map<Kernel, State> states = new ConcurrentHashMap<>();
    private final @Nullable State[] starts = new State[NEIGHBORS];

    Dfa(Term term, Mode mode, Alphabet alphabet, CacheBudget budget) {
        this.mode = mode;
        this.alphabet = alphabet;
        this.budget = budget;
        this.tableSize = Math.min(alphabet.size(), TABLE_SIZE_MAX);
        budget.charge(STATE_BYTES + term.size * Program.INSTRUCTION_BYTES);
        this.program = new Program(term, mode.isBackward());
    }

    /// @param previous the character on the other side of the scan's first position, negative for none
    State start(int previous) {
        Neighbor neighbor = neighbor(previous);
        State state = starts[neighbor.ordinal()];
        if (state == null) {
            state = intern(new Kernel(new int[] {program.entry()}, neighbor, false));
            starts[neighbor.ordinal()] = state;
        }
        return state;
    }

    /// Computes and caches the transition that reads `c`, of the given symbol, at a position.
    State transition(State from, int c, int symbol, int position, Closure closure) {
        Neighbor previous = from.kernel.previous();
        Neighbor next = neighbor(c);
        boolean isBackward = mode.isBackward();
        closure.compute(
                program,
                from.kernel.instructions(),
                isBackward ? next : previous,
                isBackward ? previous : next,
                position);
        IntList successors = closure.successors(program, c);
        if (mode.isAnywhere()) {
            successors.add(program.entry());
        }
        State to = intern(new Kernel(successors.toSortedSet(), next, closure.accepts()));
        if (symbol < tableSize) {
            link(from.table, symbol, closure, to);
        }
        return to;
    }

    /// The closure asks about lookarounds in an order that only their answers determine, so they form a tree.
    private void link(@Nullable Target[] table, int symbol, Closure closure, State to) {
        @Nullable Target[] slots = table;
        int slot = symbol;
        for (Closure.Answer answer : closure.answers()) {
            Decision decision = slots[slot] instanceof Decision known ? known : null;
            if (decision == null) {
                charge(STATE_BYTES / 2);
                decision = new Decision(answer.condition(), new Target[2]);
                slots[slot] = decision;
            }
            slots = decision.outcomes();
            slot = answer.holds() ? 1 : 0;
        }
        slots[slot] = to;
    }

    /// Forgets all states. Scans that are under way keep those that they stand on.
    void clear() {
        Arrays.fill(starts, null);
        states.clear();
    }

    private Neighbor neighbor(int c) {
        return program.hasAnchors() ? alphabet.neighbor(c) : Neighbor.OTHER;
    }

    private State intern(Kernel kernel) {
        State state = states.get(kernel);
        if (state == null) {
            charge(STATE_BYTES + (long) Integer.BYTES * (kernel.instructions().length + tableSize));
            state = states.computeIfAbsent(kernel, _ -> new State(kernel, tableSize));
        }
        return state;
    }

    private void charge(long bytes) {
        if (budget.charge(bytes)) {
            clear();
        }
    }
}
