package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.lease.SchemaLeases;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.optimize.Planner;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Who changes the schema waits for the leases of older versions, so a node must not keep any.
final class SchemaLeaseTest {
    @Test
    void aLeaseRenewedWhileANewerVersionComesIsGivenUp() {
        LoneNode node = new LoneNode();
        LeaseBook book = new LeaseBook(node);
        QuorateSql engine = node.engine(book, new Planner());
        try (Session writer = open(engine);
                Session changer = open(engine)) {
            run(changer, "CREATE TABLE a (id int PRIMARY KEY)");
            book.duringNextRenewal = () -> run(changer, "CREATE TABLE b (id int PRIMARY KEY)");
            run(writer, "INSERT INTO a VALUES (1)");
            assertThat(book.duringNextRenewal).as("a commit renews a short lease").isNull();
            assertThat(book.held).hasSize(1);
        }
    }

    @Test
    void aCommitThatRacesWithACatalogThatRefusesItKeepsTheOldLease() throws InterruptedException {
        LoneNode node = new LoneNode();
        try (Session session = open(node.engine())) {
            run(session, "CREATE TABLE a (id int PRIMARY KEY)");
        }
        Catalog old = node.follower().follow();
        TableDescriptor table = old.tables().iterator().next();
        long next = old.version() + 1;
        long database = DatabaseDescriptor.FIRST_OID;
        Catalog refusing =
                old.with(database, old.objects(database).with(table.withBlockedIn(next)))
                        .withVersion(next);
        SchemaLeases leases =
                new SchemaLeases(
                        MachineEnv.of(
                                new NodeId(1),
                                Path.of("no-files-are-kept"),
                                node,
                                (_, reason, cause) -> fail(reason, cause)),
                        node,
                        node);
        leases.install(old);
        leases.renew(old.version());
        SchemaPin pin = new SchemaPin();
        pin.add(table);

        Promise<Timestamp> limit = new Promise<>();
        Thread installer;
        // The pin's monitor stops the commit between reading the catalog and registering.
        synchronized (pin) {
            runUntil(Thread.State.BLOCKED, () -> limit.complete(leases.maxCommit(pin)));
            installer =
                    runUntil(
                            Thread.State.WAITING,
                            () -> {
                                leases.install(refusing);
                                leases.transferOld();
                            });
        }
        installer.join();

        assertThat(limit.await()).isEqualTo(Timestamp.MAX);
        assertThat(leases.giveUpBelow(next)).isFalse();
        leases.endCommit(pin);
        assertThat(leases.giveUpBelow(next)).isTrue();
        assertThat(leases.maxCommit(pin)).isEqualTo(Timestamp.ZERO);
    }

    @Test
    void cachedPlansOutlastALapsedLease() {
        LoneNode node = new LoneNode();
        try (Session session = open(node.engine(new LeaseBook(node), new Planner()))) {
            run(session, "CREATE TABLE a (id int PRIMARY KEY)");
            session.prepare("TABLE a", new int[0]);
            long plans = node.plansMade();

            node.next();
            session.prepare("TABLE a", new int[0]);
            node.next();
            session.prepare(session.parseScript("TABLE a").getFirst());

            assertThat(node.plansMade()).isEqualTo(plans);
        }
    }

    /// Starts a thread, and returns once it is in that state or has ended.
    private static Thread runUntil(Thread.State state, Runnable body) {
        Thread thread = Thread.ofPlatform().start(body);
        while (thread.isAlive() && thread.getState() != state) {
            Thread.yield();
        }
        return thread;
    }

    private static Session open(QuorateSql engine) {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static void run(Session session, String sql) {
        try (Portal portal =
                session.bind(session.prepare(sql, new int[0]), List.of(), new boolean[0])) {
            portal.execute(0, _ -> {});
        }
        session.sync();
    }

    /// The leases of one node, all of them about to end.
    private static final class LeaseBook extends LoneMeta {
        private final LoneNode node;
        private final TreeSet<Long> held = new TreeSet<>();
        private @Nullable Runnable duringNextRenewal;

        LeaseBook(LoneNode node) {
            this.node = node;
        }

        @Override
        public SchemaLease renewSchemaLease(long version) {
            Runnable first = duringNextRenewal;
            duringNextRenewal = null;
            if (first != null) {
                first.run();
            }
            held.add(version);
            return new SchemaLease.Granted(version, node.next());
        }

        @Override
        public void releaseSchemaLeasesBelow(long version) {
            held.headSet(version).clear();
        }

        @Override
        public Timestamp next() {
            return node.next();
        }

        @Override
        public Timestamp lastSeen() {
            return node.lastSeen();
        }

        @Override
        public long allocateIds(int count) {
            return node.allocateIds(count);
        }
    }
}
