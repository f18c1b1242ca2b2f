package io.quorate.raftstore.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RaftBatchTest {
    @Test
    void splittingKeepsEveryMessageInOrderWithinTheLimit() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<GroupMessages> groups = new ArrayList<>();
            for (int group = random.nextInt(1, 6); group > 0; group--) {
                List<Message> messages = new ArrayList<>();
                for (int index = random.nextInt(1, 6); index > 0; index--) {
                    Entry entry =
                            new Entry(
                                    1,
                                    index + 1,
                                    EntryKind.NORMAL,
                                    ByteSlice.wrap(new byte[random.nextInt(3_000)]));
                    messages.add(new Message.Append(1, 2, 1, 1, index, List.of(entry), 0));
                }
                groups.add(new GroupMessages(new GroupId(group), group, messages));
            }
            RaftBatch whole = new RaftBatch(groups);
            List<GroupMessages> sent = new ArrayList<>();
            for (RaftBatch part : whole.split(2_500)) {
                ByteWriter out = new ByteWriter();
                RaftBatch.TOPIC.messages().write(part, out);
                assertThat(out.length() <= 2_500 || flat(part).size() == 1)
                        .as("seed %d", seed)
                        .isTrue();
                sent.addAll(flat(part));
            }
            assertThat(sent).as("seed %d", seed).isEqualTo(flat(whole));
        }
    }

    private static List<GroupMessages> flat(RaftBatch batch) {
        List<GroupMessages> singles = new ArrayList<>();
        for (GroupMessages group : batch.groups()) {
            for (Message message : group.messages()) {
                singles.add(
                        new GroupMessages(group.group(), group.unneededIndex(), List.of(message)));
            }
        }
        return singles;
    }
}
