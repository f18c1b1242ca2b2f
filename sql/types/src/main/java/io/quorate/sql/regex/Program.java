package io.quorate.sql.regex;

import java.util.ArrayList;
import java.util.List;

/// The NFA of a term, as instructions that name their successors by index. It ignores groups, and takes the outline
/// of a back reference. Immutable once constructed.
final class Program {
    /// The index of the instruction that ends a match.
    static final int ACCEPT = 0;

    /// With the list's reference to it.
    static final int INSTRUCTION_BYTES = 32;

    sealed interface Instruction {}

    record Accept() implements Instruction {}

    record Consume(CharSet set, int next) implements Instruction {}

    record Fork(int first, int second) implements Instruction {}

    record Assert(Anchor anchor, int next) implements Instruction {}

    record Look(Term.Lookaround condition, int next) implements Instruction {}

    private final List<Instruction> instructions = new ArrayList<>(List.of(new Accept()));
    private final boolean isBackward;
    private final int entry;
    private boolean hasAnchors;

    /// @param isBackward whether it reads a match from its end to its start
    Program(Term term, boolean isBackward) {
        this.isBackward = isBackward;
        this.entry = emit(term, ACCEPT, false);
    }

    int entry() {
        return entry;
    }

    Instruction at(int index) {
        return instructions.get(index);
    }

    int size() {
        return instructions.size();
    }

    boolean hasAnchors() {
        return hasAnchors;
    }

    /// Returns where to begin in order to match the term and continue at `next`.
    private int emit(Term term, int next, boolean isOutline) {
        return switch (term.shape) {
            case Term.Chars chars -> add(new Consume(chars.set(), next));
            case Term.Position position -> {
                hasAnchors = true;
                yield isOutline ? next : add(new Assert(position.anchor(), next));
            }
            case Term.Lookaround look -> isOutline ? next : add(new Look(look, next));
            case Term.Atomic atomic -> emit(atomic.body(), next, isOutline);
            case Term.Group group -> emit(group.body(), next, isOutline);
            case Term.Sequence(List<Term> parts) -> {
                int start = next;
                for (Term part : isBackward ? parts : parts.reversed()) {
                    start = emit(part, start, isOutline);
                }
                yield start;
            }
            case Term.Choice(List<Term> branches) -> {
                int start = emit(branches.getFirst(), next, isOutline);
                for (Term branch : branches.subList(1, branches.size())) {
                    start = add(new Fork(start, emit(branch, next, isOutline)));
                }
                yield start;
            }
            case Term.Repeat repeat ->
                    repeat(repeat.body(), repeat.min(), repeat.max(), next, isOutline);
            case Term.BackReference reference ->
                    repeat(reference.outline(), reference.min(), reference.max(), next, true);
        };
    }

    private int repeat(Term body, int min, int max, int next, boolean isOutline) {
        int start = next;
        int required = min;
        if (max == Term.UNBOUNDED) {
            int loop = add(new Fork(next, next));
            int again = emit(body, loop, isOutline);
            instructions.set(loop, new Fork(again, next));
            start = min == 0 ? loop : again;
            required--;
        } else {
            for (int i = min; i < max; i++) {
                start = add(new Fork(emit(body, start, isOutline), next));
            }
        }
        for (int i = 0; i < required; i++) {
            start = emit(body, start, isOutline);
        }
        return start;
    }

    private int add(Instruction instruction) {
        instructions.add(instruction);
        return instructions.size() - 1;
    }
}
