package io.quorate.sql.algebra;

import java.util.List;
import java.util.stream.IntStream;

/// Which of the group expressions make up the groups: each set groups all the rows anew, and the
/// expressions that are not in it are NULL in its rows.
///
/// @param sets positions among the group expressions, ascending; one set for a plain GROUP BY
/// @param questions what `GROUPING(…)` asks about: for each an int4 follows the aggregates, with a bit
///     per position, the last the lowest, that is set where the position is not in the row's set
public record GroupingSets(List<List<Integer>> sets, List<List<Integer>> questions) {
    public GroupingSets {
        sets = sets.stream().map(List::copyOf).toList();
        questions = questions.stream().map(List::copyOf).toList();
    }

    /// One set of all the expressions.
    public static GroupingSets plain(int groups) {
        return new GroupingSets(List.of(IntStream.range(0, groups).boxed().toList()), List.of());
    }

    public boolean isPlain() {
        return sets.size() == 1 && questions.isEmpty();
    }

    /// What `GROUPING` answers in the rows of a set.
    public static int answer(List<Integer> question, List<Integer> set) {
        int answer = 0;
        for (int position : question) {
            answer = answer << 1 | (set.contains(position) ? 0 : 1);
        }
        return answer;
    }
}
