package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.feed.PgOutputReader;
import io.quorate.sql.feed.PgOutputReader.Message;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// The table `hot` with a list of transaction ids in each of its three rows.
final class ListTable {
    static final String CREATE =
            "CREATE TABLE hot (id int PRIMARY KEY, code int UNIQUE,"
                    + " items text NOT NULL DEFAULT 'list:', scratch int)";
    static final String FILL =
            "INSERT INTO hot SELECT id, -id FROM unnest(ARRAY[%d, %d, %d]) id"
                    .formatted(HotWorkload.FIRST, HotWorkload.MIDDLE, HotWorkload.LAST);

    private final Map<Long, List<Long>> finalLists = new TreeMap<>();

    /// Reads the lists by their keys, after all clients have ended.
    Map<Long, List<Long>> readFinal(Function<String, List<List<String>>> query) {
        for (List<String> row : query.apply("SELECT id, items FROM hot")) {
            finalLists.put(Long.valueOf(row.getFirst()), parse(row.getLast()));
        }
        assertThat(finalLists).as("the lists").hasSize(3);
        return finalLists;
    }

    /// Checks that the feed builds the final lists, value by value.
    void judgeFeed(List<List<Message>> transactions) {
        Map<Long, List<Long>> copy = new TreeMap<>();
        finalLists.keySet().forEach(key -> copy.put(key, List.of()));
        for (List<Message> changes : transactions) {
            for (Message change : changes) {
                String items = change.row().getOrDefault("items", "");
                if (!items.equals(PgOutputReader.UNCHANGED)) {
                    List<Long> now = parse(items);
                    List<Long> before = copy.put(Long.valueOf(change.row().get("id")), now);
                    if (!now.equals(before)
                            && !now.subList(0, Math.max(0, now.size() - 1)).equals(before)) {
                        throw new AssertionError("the feed has " + now + " after " + before);
                    }
                }
            }
        }
        assertThat(copy).as("the lists of the feed").isEqualTo(finalLists);
    }

    static List<Long> parse(String items) {
        return Stream.of(items.split(" ", -1)).skip(1).map(Long::valueOf).toList();
    }
}
