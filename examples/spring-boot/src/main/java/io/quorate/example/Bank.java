package io.quorate.example;

import java.util.UUID;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.simple.JdbcClient;

/// Makes concurrent transfers and prints the total, which never changes.
@SpringBootApplication
public class Bank implements CommandLineRunner {
    private final JdbcClient jdbc;
    private final Transactions transactions;

    Bank(JdbcClient jdbc, Transactions transactions) {
        this.jdbc = jdbc;
        this.transactions = transactions;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Bank.class, arguments).close();
    }

    @Override
    public void run(String... arguments) {
        Runnable transfers =
                () ->
                        IntStream.range(0, 100)
                                .parallel()
                                .forEach(i -> transfer(i % 10, (i + 3) % 10, 5));
        new ForkJoinPool(4).submit(transfers).join();
        long count = jdbc.sql("SELECT count(*) FROM transfer").query(Long.class).single();
        long total = jdbc.sql("SELECT sum(balance) FROM account").query(Long.class).single();
        System.out.println(count + " transfers, total " + total);
    }

    private void transfer(int source, int target, long amount) {
        UUID request = UUID.randomUUID();
        transactions.run(() -> {
            int inserted =
                    jdbc.sql("INSERT INTO transfer VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING")
                            .params(request, source, target, amount)
                            .update();
            // Otherwise an earlier attempt has committed.
            if (inserted == 1) {
                add(source, -amount);
                add(target, amount);
            }
        });
    }

    private void add(int account, long amount) {
        jdbc.sql("UPDATE account SET balance = balance + ? WHERE id = ?")
                .params(amount, account)
                .update();
    }
}
