package io.quorate.tests.sqllogic.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PrivilegeMatrixTest;
import io.quorate.sql.compare.RowSecurityMatrixTest;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.tests.sqllogic.cluster.InProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the matrices of privileges and of row security on real nodes, through one that forwards its
/// statements to the leader.
@Scaled
@DefaultTier
final class ForwardedMatricesTest {
    private int statements;
    private int forwarded;
    private boolean followsBegin;

    @Test
    void refusalsArePostgresqls(@TempDir Path data) throws IOException, InterruptedException {
        compare(PrivilegeMatrixTest::compare, data, 5);
    }

    @Test
    void rolesSeeAndChangeWhatTheyDoInPostgresql(@TempDir Path data)
            throws IOException, InterruptedException {
        compare(RowSecurityMatrixTest::compare, data, 50);
    }

    private interface Matrix {
        void compare(Function<String, List<String>> quorate)
                throws IOException, InterruptedException;
    }

    /// @param percentMin the share of the roles' statements that must be forwarded
    private void compare(Matrix matrix, Path data, int percentMin)
            throws IOException, InterruptedException {
        try (InProcessCluster cluster = Topology.GATEWAY.start(data);
                PostgresConnection connection = cluster.connect()) {
            matrix.compare(sql -> answer(cluster, connection, sql));
        }
        String reach = "%d of %d statements were forwarded".formatted(forwarded, statements);
        System.out.println(reach);
        assertThat(100 * forwarded).as(reach).isGreaterThan(percentMin * statements);
    }

    /// Counts only the statement after a BEGIN, which is the one that a role tries.
    private List<String> answer(
            InProcessCluster cluster, PostgresConnection connection, String sql) {
        long before = Topology.GATEWAY.counter(cluster);
        List<String> answer = connection.transcribe(sql);
        if (followsBegin) {
            statements++;
            forwarded += Topology.GATEWAY.counter(cluster) > before ? 1 : 0;
        }
        followsBegin = sql.startsWith("BEGIN;");
        return answer;
    }
}
