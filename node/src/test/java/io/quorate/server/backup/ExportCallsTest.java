package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.api.BackupWire;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExportCallsTest {
    private static final Timestamp AT = new Timestamp(2);

    @Test
    void aGatewayOfTheLastReleaseFillsAFilePageByPage() {
        InvocationHandler lastRelease =
                (_, method, arguments) -> {
                    if (!method.getName().equals("export")) {
                        throw new QuorateException(
                                ErrorCode.PROTOCOL_VIOLATION, "invalid backup request");
                    }
                    VersionPage.Builder page = new VersionPage.Builder();
                    page.add(((VersionQuery) arguments[0]).range().start(), AT, ByteSlice.EMPTY);
                    return new VersionQuery.Result(page.take(), null);
                };
        BackupService gateway =
                (BackupService)
                        Proxy.newProxyInstance(
                                BackupService.class.getClassLoader(),
                                new Class<?>[] {BackupService.class},
                                lastRelease);
        List<VersionQuery> queries =
                IntStream.range(0, 100)
                        .mapToObj(i ->
                                new VersionQuery(
                                        KeyRange.prefix(ByteSlice.of(i)), AT, AT, true, 10))
                        .toList();

        ExportedPages file =
                new BackupWire(call -> BackupWire.serve(gateway, call)).exportFile(queries);

        int read = file.pages().size();
        assertThat(read).isBetween(2, 99);
        assertThat(file.pages())
                .extracting(CompressedPage::firstKey)
                .isEqualTo(IntStream.range(0, read).mapToObj(ByteSlice::of).toList());
        assertThat(file.rest()).isEqualTo(queries.subList(read, 100));
    }
}
