package io.quorate.raftstore.founding;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network;
import io.quorate.raftstore.founding.Answer.Agreed;

/// The service and its bytes: a version, the kind, the fields. Described in
/// `docs/internals/rpc.md`.
public final class FoundingService {
    public static final Network.Service<Question, Answer> SERVICE =
            new Network.Service<>("founding", new Questions(), new Answers());

    private static final int VERSION = 1;

    private FoundingService() {}

    private static final class Questions implements Codec<Question> {
        @Override
        public void write(Question question, ByteWriter out) {
            out.putByte(VERSION);
            switch (question) {
                case Question.Look _ -> out.putByte(1);
                case Question.Prepare(Ballot ballot) -> {
                    out.putByte(2);
                    ballot.write(out);
                }
                case Question.Accept(Ballot ballot, Charter charter) -> {
                    out.putByte(3);
                    ballot.write(out);
                    charter.write(out);
                }
                case Question.Learn(Charter charter) -> {
                    out.putByte(4);
                    charter.write(out);
                }
            }
        }

        @Override
        public Question read(ByteReader in) {
            int kind = kind(in);
            return switch (kind) {
                case 1 -> new Question.Look();
                case 2 -> new Question.Prepare(Ballot.read(in));
                case 3 -> new Question.Accept(Ballot.read(in), Charter.read(in));
                case 4 -> new Question.Learn(Charter.read(in));
                default -> throw new CorruptBytes("no question of a founding has type " + kind);
            };
        }
    }

    private static final class Answers implements Codec<Answer> {
        @Override
        public void write(Answer answer, ByteWriter out) {
            out.putByte(VERSION);
            switch (answer) {
                case Answer.Founded(Charter charter) -> {
                    out.putByte(1);
                    charter.write(out);
                }
                case Answer.Blank _ -> out.putByte(2);
                case Answer.Promised(long disk, Agreed agreed) -> {
                    out.putByte(3);
                    out.putLong(disk);
                    out.putBoolean(agreed != null);
                    if (agreed != null) {
                        agreed.ballot().write(out);
                        agreed.charter().write(out);
                    }
                }
                case Answer.Accepted _ -> out.putByte(4);
                case Answer.Outbid(Ballot by) -> {
                    out.putByte(5);
                    by.write(out);
                }
            }
        }

        @Override
        public Answer read(ByteReader in) {
            int kind = kind(in);
            return switch (kind) {
                case 1 -> new Answer.Founded(Charter.read(in));
                case 2 -> new Answer.Blank();
                case 3 ->
                        new Answer.Promised(
                                in.getLong(),
                                in.getBoolean()
                                        ? new Agreed(Ballot.read(in), Charter.read(in))
                                        : null);
                case 4 -> new Answer.Accepted();
                case 5 -> new Answer.Outbid(Ballot.read(in));
                default -> throw new CorruptBytes("no answer of a founding has type " + kind);
            };
        }
    }

    private static int kind(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a founding of version " + version);
        }
        return in.getByte();
    }
}
