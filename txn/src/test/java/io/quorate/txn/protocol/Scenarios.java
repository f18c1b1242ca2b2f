package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.key;

import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// What the tests of the protocol's rules share.
final class Scenarios {
    private Scenarios() {}

    /// @param scenario runs in a new world, and returns whether it saw an anomaly
    static boolean hasAnomaly(Set<Rule> disabled, Predicate<ProtocolWorld> scenario) {
        try (ProtocolWorld world = new ProtocolWorld(1, disabled)) {
            AtomicBoolean found = new AtomicBoolean();
            world.run(() -> found.set(scenario.test(world)));
            return found.get();
        }
    }

    static Consumer<Transaction> readAndWrite(String read, String written) {
        return transaction -> {
            transaction.statement().get(key(read));
            transaction.statement().put(key(written), key("1"));
        };
    }

    static Consumer<Transaction> write(String first, String second) {
        return transaction ->
                List.of(first, second)
                        .forEach(each -> transaction.statement().put(key(each), key("1")));
    }
}
