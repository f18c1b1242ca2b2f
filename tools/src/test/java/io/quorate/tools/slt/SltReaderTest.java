package io.quorate.tools.slt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SltReaderTest {
    @Test
    void readsStatementsAndQueriesWithTheirLines() {
        List<SltRecord> records =
                read(
                        """
                        # a remark
                        hash-threshold 8

                        statement ok
                        CREATE TABLE t(a INTEGER,
                          b INTEGER)

                        statement count 2
                        DELETE FROM t

                        query II rowsort label-1
                        SELECT a, b
                          FROM t
                        ----
                        1
                        2
                        """);
        assertThat(records)
                .containsExactly(
                        new SltRecord.Statement(null, "CREATE TABLE t(a INTEGER,\n  b INTEGER)", 4),
                        new SltRecord.Statement(2L, "DELETE FROM t", 8),
                        new SltRecord.Query(
                                "II",
                                SltRecord.Sort.ROWSORT,
                                false,
                                "label-1",
                                "SELECT a, b\n  FROM t",
                                List.of("1", "2"),
                                11));
    }

    @Test
    void leavesOutWhatIsForOtherEngines() {
        SltReader.Contents contents =
                SltReader.read(
                        """
                        skipif postgresql # empty RHS
                        statement ok
                        one

                        onlyif mssql
                        statement ok
                        two

                        onlyif postgresql
                        statement ok
                        three

                        skipif mysql
                        skipif sqlite
                        statement ok
                        four

                        skipif postgresql # PostgreSQL requires AS when renaming output columns
                        statement ok
                        five
                        """);
        assertThat(contents.records())
                .extracting(SltRecord::sql)
                .containsExactly("three", "four", "five");
        assertThat(contents.skipped()).isEqualTo(2);
    }

    @Test
    void haltEndsTheFileForItsEngineOnly() {
        String rest = "halt\n\nstatement ok\nnever\n";
        assertThat(read("onlyif mssql\n" + rest)).hasSize(1);
        assertThat(read("onlyif postgresql\n" + rest)).isEmpty();
    }

    @Test
    void aQueryMayHaveNoValues() {
        assertThat(read("query I nosort\nSELECT 1 WHERE 1 = 0\n----\n"))
                .containsExactly(
                        new SltRecord.Query(
                                "I",
                                SltRecord.Sort.NOSORT,
                                false,
                                null,
                                "SELECT 1 WHERE 1 = 0",
                                List.of(),
                                1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /select 1                              | 2 | unknown directive "select"
                    query X nosort/SELECT 1                | 1 | unknown column types "X"
                    query I partialsort(1)/SELECT 1        | 1 | unknown option "partialsort(1)"
                    query I rowsort retry 3 backoff 5s/x   | 1 | unknown option "retry 3 backoff 5s"
                    onlyif config local/statement ok/x     | 1 | unknown option "config local"
                    control substitution on                | 1 | unknown control "substitution"
                    statement ok con1/x                    | 1 | must be followed by
                    statement count many/x                 | 1 | must be followed by
                    statement ok/SELECT 1/----/2           | 1 | has no expected result
                    statement error f(/x                   | 1 | the expected error cannot be read
                    statement error/x/query I/SELECT 1     | 3 | a blank line is missing
                    statement error/x/query/SELECT 1/----  | 3 | a blank line is missing
                    query I/SELECT 1/----/1/statement ok/x | 5 | a blank line is missing
                    query I nosort alone/SELECT 1          | 1 | no other has its label
                    statement error//SELECT 1              | 1 | the record has no SQL
                    """)
    void whatIsNoRecordIsAFaultWithItsLine(String lines, int line, String reason) {
        SltReport.Failure fault = SltReader.read(lines.replace('/', '\n')).faults().getFirst();
        assertThat(fault.line()).isEqualTo(line);
        assertThat(fault.reason()).contains(reason);
    }

    private static List<SltRecord> read(String text) {
        SltReader.Contents contents = SltReader.read(text);
        assertThat(contents.faults()).isEmpty();
        return contents.records();
    }
}
