package io.quorate.sql.internal.job;

/// A running job, as its coordinator sees it.
public final class Job {
    private final long id;
    private final JobSpec spec;
    private final TaskQueue tasks;
    private final JobResources resources;
    private volatile Progress progress = new Progress("starting", 0, 0);

    /// @param done the work of the whole job so far, in any unit that is about proportional to time
    /// @param total an estimate in the same unit; 0 if unknown
    public record Progress(String phase, long done, long total) {}

    Job(long id, JobSpec spec, TaskQueue tasks, JobResources resources) {
        this.id = id;
        this.spec = spec;
        this.tasks = tasks;
        this.resources = resources;
    }

    public long id() {
        return id;
    }

    public JobSpec spec() {
        return spec;
    }

    public TaskQueue tasks() {
        return tasks;
    }

    /// The resources that the tasks on the coordinator's node get.
    public JobResources resources() {
        return resources;
    }

    /// Records the [Progress].
    public void report(String phase, long done, long total) {
        progress = new Progress(phase, done, total);
    }

    public Progress progress() {
        return progress;
    }
}
