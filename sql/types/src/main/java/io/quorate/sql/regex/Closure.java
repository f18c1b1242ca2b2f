package io.quorate.sql.regex;

import io.quorate.sql.regex.Anchor.Neighbor;
import java.util.ArrayList;
import java.util.List;

/// The instructions that an NFA reaches at one position without reading a character. Reused by one [Search].
final class Closure {
    record Answer(Term.Lookaround condition, boolean holds) {}

    private final Search search;
    private final IntList reached = new IntList();
    private final IntList successors = new IntList();
    private final List<Answer> answers = new ArrayList<>();

    /// A bit for each member of `reached`.
    private long[] marks = new long[1];

    Closure(Search search) {
        this.search = search;
    }

    void compute(Program program, int[] from, Neighbor before, Neighbor after, int position) {
        reset(program);
        for (int index : from) {
            reach(index);
        }
        for (int i = 0; i < reached.size(); i++) {
            switch (program.at(reached.get(i))) {
                case Program.Consume _, Program.Accept _ -> {}
                case Program.Fork fork -> {
                    reach(fork.first());
                    reach(fork.second());
                }
                case Program.Assert condition -> {
                    if (condition.anchor().holds(before, after)) {
                        reach(condition.next());
                    }
                }
                case Program.Look look -> {
                    boolean holds = search.holds(look.condition(), position);
                    answers.add(new Answer(look.condition(), holds));
                    if (holds) {
                        reach(look.next());
                    }
                }
            }
        }
    }

    boolean accepts() {
        return isReached(Program.ACCEPT);
    }

    /// Where the NFA continues after reading `c`, in no order. Valid until the next call.
    IntList successors(Program program, int c) {
        successors.clear();
        for (int i = 0; i < reached.size(); i++) {
            if (program.at(reached.get(i)) instanceof Program.Consume consume
                    && consume.set().contains(c)) {
                successors.add(consume.next());
            }
        }
        return successors;
    }

    /// The lookarounds that it depended on, in the order asked.
    List<Answer> answers() {
        return answers;
    }

    int size() {
        return reached.size();
    }

    private void reset(Program program) {
        for (int i = 0; i < reached.size(); i++) {
            marks[reached.get(i) / Long.SIZE] = 0;
        }
        if (program.size() > marks.length * Long.SIZE) {
            marks = new long[Math.ceilDiv(program.size(), Long.SIZE)];
        }
        reached.clear();
        answers.clear();
    }

    private void reach(int index) {
        if (!isReached(index)) {
            marks[index / Long.SIZE] |= 1L << index;
            reached.add(index);
        }
    }

    private boolean isReached(int index) {
        return (marks[index / Long.SIZE] & 1L << index) != 0;
    }
}
