/// Jobs in a simulated cluster: tasks, scheduling, their statements, and ANALYZE.
package io.quorate.tests.sim.jobs;
