package io.quorate.raftstore.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.metrics.Metrics;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimWorld;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskReserveTest {
    private static final int RESERVE_BYTES = 64 << 10;
    private static final DiskReserve.Demand IDLE = new DiskReserve.Demand(1 << 10, false, false);

    @AutoClose private final SimWorld world = new SimWorld(1);

    @ParameterizedTest
    @ValueSource(doubles = {2.5, 3, 4, 5, 8})
    void nodesOnOneFileSystemDoNotFillItWithTheirBallast(double freeReserves) throws IOException {
        SimDisk shared = new SimDisk(world.random("disk"));
        shared.limitBytes(16 * RESERVE_BYTES);
        try (DiskFile other = shared.open("other")) {
            other.write(ByteBuffer.allocate((int) ((16 - freeReserves) * RESERVE_BYTES)), 0);
        }
        List<DiskReserve> reserves =
                Stream.of("n1/", "n2/", "n3/")
                        .map(folder -> reserveOn(folderOf(shared, folder)))
                        .toList();
        for (int round = 0; round < 3; round++) {
            reserves.forEach(reserve -> reserve.update(IDLE));
        }
        assertThat(reserves).noneMatch(DiskReserve::isLow);
    }

    /// As ramfs, a tmpfs without a limit, and some FUSE file systems.
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileSystemThatReportsNoSizeIsNotFull() {
        DiskReserve reserve = reserveOn(new MachineDisk(Path.of("/proc")));
        reserve.update(IDLE);
        assertThat(reserve.isLow()).isFalse();
    }

    private DiskReserve reserveOn(Disk disk) {
        Env env = world.env();
        return new DiskReserve(
                new MachineEnv(
                        env.node(),
                        env.clock(),
                        env.random(),
                        disk,
                        env.network(),
                        env.tasks(),
                        new Metrics(),
                        (_, reason, cause) -> env.halt(reason, cause)),
                () -> false,
                () -> 0,
                () -> {});
    }

    private static Disk folderOf(Disk disk, String folder) {
        return (Disk)
                Proxy.newProxyInstance(
                        Disk.class.getClassLoader(),
                        new Class<?>[] {Disk.class},
                        (_, method, paths) ->
                                paths == null
                                        ? method.invoke(disk)
                                        : method.invoke(disk, folder + paths[0]));
    }
}
