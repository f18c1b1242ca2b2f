/// Jobs in a simulated cluster: tasks, scheduling, checkpoints, their statements, and ANALYZE.
package io.quorate.tests.sim.jobs;
