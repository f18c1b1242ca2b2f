package io.quorate.server.internal.fault;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lines by which a parent process controls a node's [FaultInjector]. Times are in milliseconds.
///
/// ```
/// slow-disk NODE TIME
/// stall-disk NODE
/// slow-node NODE TIME
/// delay FROM TO TIME
/// cut FROM TO
/// repair
/// ```
public final class FaultCommands {
    private static final Logger log = LoggerFactory.getLogger(FaultCommands.class);

    private FaultCommands() {}

    /// Wraps an environment, and applies the commands to it until the input ends. That repairs all faults.
    public static MachineEnv follow(InputStream input, MachineEnv env) {
        FaultInjector faults = new FaultInjector();
        BufferedReader reader =
                new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
        env.tasks()
                .startLoop(
                        "fault-commands",
                        () -> {
                            reader.lines().forEach(line -> applyAndLog(line, faults));
                            faults.repairAll();
                        });
        return faults.wrap(env);
    }

    private static void applyAndLog(String line, FaultInjector faults) {
        try {
            apply(line, faults);
            log.warn("fault injection command=\"{}\"", line);
        } catch (IllegalArgumentException invalid) {
            log.error("fault injection refused: {}", invalid.getMessage());
        }
    }

    private static void apply(String line, FaultInjector faults) {
        String[] words = line.split(" ", -1);
        switch (words[0] + "/" + (words.length - 1)) {
            case "slow-disk/2" -> faults.slowDisk(node(words[1]), millis(words[2]));
            case "stall-disk/1" -> faults.stallDisk(node(words[1]));
            case "slow-node/2" -> faults.slowNode(node(words[1]), millis(words[2]));
            case "delay/3" -> faults.delay(node(words[1]), node(words[2]), millis(words[3]));
            case "cut/2" -> faults.cut(node(words[1]), node(words[2]));
            case "repair/0" -> faults.repairAll();
            default -> throw new IllegalArgumentException("unknown command \"" + line + "\"");
        }
    }

    private static NodeId node(String word) {
        int number = Integer.parseInt(word);
        if (number < 1) {
            throw new IllegalArgumentException("a node's number is 1 or more, not " + number);
        }
        return new NodeId(number);
    }

    private static Duration millis(String word) {
        return Duration.ofMillis(Long.parseLong(word));
    }
}
