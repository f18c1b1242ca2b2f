/// Has `bench/run` pause all systems but one, until this is closed.
final class Alone implements AutoCloseable {
    Alone(String system) {
        request(system);
    }

    @Override
    public void close() {
        request("");
    }

    /// Prints a line that `bench/run` answers when it has paused or resumed the servers.
    private static void request(String system) {
        if (IO.readln("@" + system + "\n") == null) {
            throw new IllegalStateException("bench/run has ended");
        }
    }
}
