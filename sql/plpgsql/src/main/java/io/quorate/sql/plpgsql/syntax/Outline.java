package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.check.Check;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;

/// Numbers the commands of a body in the order of its text, and knows which of them contain COMMIT or ROLLBACK.
public final class Outline {
    private final List<Command> commands = new ArrayList<>();

    /// Looked up by key only.
    private final IdentityHashMap<Command, Span> spans = new IdentityHashMap<>();

    private final BitSet committing = new BitSet();

    /// The numbers of a command and of those inside it. The end is exclusive.
    private record Span(int start, int end) {}

    public Outline(Command.Block block) {
        add(block);
    }

    private void add(Command command) {
        int number = commands.size();
        commands.add(command);
        boolean commits = command instanceof Command.EndTransaction;
        for (List<Command> list : listsOf(command)) {
            for (Command inner : list) {
                add(inner);
                commits |= commits(inner);
            }
        }
        spans.put(command, new Span(number, commands.size()));
        committing.set(
                number,
                commits && !(command instanceof Command.Block block && block.handlers() != null));
    }

    private static List<List<Command>> listsOf(Command command) {
        List<List<Command>> lists = new ArrayList<>();
        if (command instanceof Command.Repeated loop) {
            lists.add(loop.body().commands());
        } else if (command instanceof Command.Block block) {
            lists.add(block.body());
            if (block.handlers() != null) {
                block.handlers().all().forEach(handler -> lists.add(handler.body()));
            }
        } else if (command instanceof Command.Choice choice) {
            choice.branches().forEach(branch -> lists.add(branch.body()));
            if (choice.otherwise() != null) {
                lists.add(choice.otherwise());
            }
        }
        return lists;
    }

    public int numberOf(Command command) {
        return spanOf(command).start();
    }

    public Command command(int number) {
        return commands.get(number);
    }

    /// Whether the body has COMMIT or ROLLBACK anywhere.
    public boolean endsTransactions() {
        return !committing.isEmpty();
    }

    /// Whether a command is or contains COMMIT or ROLLBACK. Those in a block with exception handlers do not count for that block.
    public boolean commits(Command command) {
        return committing.get(numberOf(command));
    }

    /// Whether the rounds of a loop on another node stop before a command: COMMIT, ROLLBACK, or an inner loop that [#commits].
    public boolean isStop(Command command) {
        return command instanceof Command.EndTransaction
                || (command instanceof Command.Repeated && commits(command));
    }

    /// The commands of a block, branch or loop from the one that is or contains `target` on.
    public List<Command> from(Command target, Command outer) {
        int number = numberOf(target);
        for (List<Command> list : listsOf(outer)) {
            for (int i = 0; i < list.size(); i++) {
                if (number < spanOf(list.get(i)).end()) {
                    return list.subList(i, list.size());
                }
            }
        }
        throw Check.unreachable("the outer command contains the target");
    }

    private Span spanOf(Command command) {
        return Check.present(spans.get(command), "the command is of this body");
    }
}
