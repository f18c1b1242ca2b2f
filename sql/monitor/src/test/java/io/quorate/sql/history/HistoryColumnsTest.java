package io.quorate.sql.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.system.trace.SlowStatementViews;
import io.quorate.sql.type.HistoryColumns;
import io.quorate.sql.type.RowTypes.Field;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryColumnsTest {
    @Test
    void storedSlowStatementsHaveTheColumnsOfTheViews() {
        assertThat(HistoryColumns.SLOW_STATEMENTS.stream().skip(2).toList())
                .isEqualTo(
                        Stream.concat(
                                        SlowStatementViews.STATEMENT_COLUMNS.stream(),
                                        SlowStatementViews.WAIT_COLUMNS.stream().skip(1))
                                .map(column -> new Field(column.name(), column.type()))
                                .toList());
    }
}
